export const featureNames = [
  'values',
  'keys',
  'changes',
  'locks',
  'queues',
  'topics',
  'mail',
  'table',
  'services',
  'forwarding',
  'jobs',
  'projects',
  'on-demand',
  'splitting',
  'pipes',
  'workflows',
  'schedules',
  'watching',
  'sending',
] as const;
export type FeatureName = (typeof featureNames)[number];

/** The window comes last, because an open page takes processor time from everything else. */
export const interfaceNames = ['typescript', 'http', 'python', 'cli', 'window'] as const;
export type InterfaceName = (typeof interfaceNames)[number];

export const breadthRowNames = [...featureNames, ...interfaceNames] as const;

export interface BreadthOptions {
  readonly features: readonly FeatureName[];
  readonly interfaces: readonly InterfaceName[];
  readonly rounds: number;
  readonly seed: number;
  /** Folder for CPU profiles of the node processes, or null for no profiling. */
  readonly profiles: string | null;
}

/** The features and interfaces among `rows`. If none of a kind is named, all of that kind are meant. */
export function selectRows(rows: readonly string[]): Pick<BreadthOptions, 'features' | 'interfaces'> {
  const among = <Name extends string>(names: readonly Name[]): readonly Name[] => {
    const named = names.filter((name) => rows.includes(name));
    return named.length > 0 ? named : names;
  };
  return { features: among(featureNames), interfaces: among(interfaceNames) };
}
