export const jobPageTabs = ['progress', 'output', 'details'] as const;
export type JobPageTab = (typeof jobPageTabs)[number];

export const detailSections = ['explain', 'timeline', 'tasks', 'definition'] as const;

/** The tab that a link's `tab` names. It may also name a section of the details, or the results. */
export function linkedTab(name: string | undefined): JobPageTab | undefined {
  if (detailSections.some((section) => section === name)) return 'details';
  return name === 'results' ? 'progress' : jobPageTabs.find((tab) => tab === name);
}
