/**
 * When a project runs a list of tasks, every machine gets the whole project. This planning step finds the files that `newOnly` does
 * not compare. For a job whose inputs Skein does not infer, it also takes out the tasks' own files and earlier results if they are too large.
 */
import { formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { SelectedEntry, SelectedFile } from '../../../files/inputs/folder-walk.ts';
import { identityOf } from '../../../files/ledger/runs.ts';
import { type InputSet, type SharedInput, filesOfItem } from '../plan/submission-plan.ts';
import type { ResultLookupDependencies } from '../record/recorded-results.ts';
import { ResultIndex } from '../record/result-index.ts';

/**
 * Items or results beyond either limit are costly to send to every machine. Each task checks all its files for changes, so
 * the time for sharing items grows with the square of their number.
 */
const sharedMax = { bytes: 64 * 1_024 ** 2, files: 2_000 };

/**
 * The files that exceed the limits, counting from the smallest. Small results are sent, since one may be a database
 * that the tasks build on.
 */
function beyondLimits(files: readonly SelectedFile[]): readonly SelectedFile[] {
  const smallestFirst = files.toSorted((one, other) => one.bytes - other.bytes);
  let totalBytes = 0;
  for (const [index, file] of smallestFirst.entries()) {
    totalBytes += file.bytes;
    if (totalBytes > sharedMax.bytes || index >= sharedMax.files) return smallestFirst.slice(index);
  }
  return [];
}

/** Whether an input is shared only because its folder is sent, and not because an option asks for it. */
export const comesWithFolder = ({ reason }: SharedInput): boolean => reason === 'folder' || reason === 'task-file';

export async function limitSharedFiles(peer: ResultLookupDependencies, plan: InputSet): Promise<InputSet> {
  const { upstream, rules } = plan.job;
  const itemPaths = new Set(plan.items.flatMap(filesOfItem).map(({ path }) => path));
  const files = plan.shared.filter(comesWithFolder).filter((entry) => entry.type === 'file');
  const { items = [], others = [] } = Object.groupBy(files, ({ path }) => (itemPaths.has(path) ? 'items' : 'others'));
  // The results of this run's earlier steps are inputs of this step, so they are always sent.
  const upstreamRuns = new Set<string>();
  for (const step of upstream) for (const { run } of (await step.results()).producers) upstreamRuns.add(run.id);
  const earlierResults = await ResultIndex.of(peer, others, ({ id }) => !upstreamRuns.has(id));
  const results = others.filter((file) => earlierResults.find(file) !== undefined && !earlierResults.wasAppended(file));
  // Run here, a task would see every earlier result, and the items of the others.
  const largeResults = rules.infersInputs ? [] : beyondLimits(results);
  const areItemsLarge = itemPaths.size > 1 && beyondLimits(items).length > 0;
  const resultsStayed = largeResults.length > 0;
  const unsent = new Set<SelectedEntry>([...(areItemsLarge && !rules.infersInputs ? items : []), ...largeResults]);

  // For `newOnly`, a change of another task's item or of this command's own results does not make a task outdated.
  const { command } = identityOf(plan.spec);
  const ownResults = await ResultIndex.of(
    peer,
    others.filter((file) => earlierResults.wasWritten(file)),
    (run) => run.command === command,
  );
  const uncompared = [...items, ...others.filter((file) => ownResults.wasCreated(file))]
    .filter((file) => !unsent.has(file))
    .map(({ path }) => path);

  const remarks = [
    ...(areItemsLarge ? [rules.infersInputs ? msg('submit.itemsGoEverywhere') : msg('submit.itemsStayApart')] : []),
    ...(resultsStayed
      ? [msg('submit.resultsStay', { names: formatNameList(largeResults.map(({ path }) => path)) })]
      : []),
  ];
  return {
    ...plan,
    shared: plan.shared.filter((entry) => !unsent.has(entry)),
    workspace: plan.workspace && { ...plan.workspace, uncompared, resultsStayed },
    remarks: [...plan.remarks, ...remarks],
  };
}
