/** Names the subjects of answers. It stands apart from the schemas because clients do not load those. */
import type { Answer, Question, QuestionItem, Subject } from './questions.ts';
import type { Submission } from './submission.ts';

/** Equal for equal subjects. */
export function subjectKey(subject: Subject): string {
  if (subject.type === 'pattern') return `pattern\0${subject.folder}\0${subject.line}`;
  if (subject.type === 'folder' && subject.program !== undefined) return `folder\0${subject.program}`;
  if ('name' in subject) return `${subject.type}\0${subject.name}`;
  return subject.type === 'secret' ? `secret\0${subject.path}` : subject.type;
}

/** The name by which a user refers to a subject. */
export function subjectLabel(subject: Subject): string {
  if (subject.type === 'pattern') return subject.folder === '.' ? subject.line : `${subject.folder}/: ${subject.line}`;
  if (subject.type === 'secret') return subject.path;
  if ('name' in subject) return `$${subject.name}`;
  return subject.type === 'git' ? '.git' : (subject.program ?? '.');
}

/** `.git` is only offered. Passing it over is no answer, so a task that asks git for the repository still fails with the remedy. */
export function answersTo(
  items: readonly QuestionItem[],
  travels: (item: QuestionItem, index: number) => boolean,
): Answer[] {
  return items
    .map((item, index) => ({ subject: item.subject, travels: travels(item, index) }))
    .filter((answer) => answer.travels || answer.subject.type !== 'git');
}

export type FolderChoice = 'on-demand' | 'project' | 'named';

/** "Only the named files" overrules the machines that fetch on demand only if the user could have chosen those. */
export function answersToFolder({ items, offersOnDemand }: Question, choice: FolderChoice): Answer[] {
  const answers = answersTo(items, () => choice === 'project');
  if (choice === 'project' || offersOnDemand !== true) return answers;
  return answers.map((answer) => ({ ...answer, workers: choice === 'named' ? 'all' : choice }));
}

export const sendsWholeFolder = ({ subject, travels }: Answer): boolean => subject.type === 'folder' && travels;

/** Whether the answers hold only for the submission that raised the question. They are then given by `withWholeFolder`. */
export const holdsOnce = ({ isWide }: Pick<Question, 'isWide'>, answers: readonly Answer[]): boolean =>
  isWide === true && answers.some(sendsWholeFolder);

export const withWholeFolder = <Step extends { readonly submission: Submission }>(step: Step): Step => ({
  ...step,
  submission: { ...step.submission, project: true, isProjectAnswered: true },
});
