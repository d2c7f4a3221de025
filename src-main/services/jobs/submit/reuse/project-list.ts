/** Decides which files of a project every task of a list gets. */
import { formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { SelectedEntry, SelectedFile } from '../../../files/inputs/folder-walk.ts';
import { identityOf } from '../../../files/ledger/runs.ts';
import { withFiles } from '../plan/planned-files.ts';
import { type SubmissionPlan, filesOfItem } from '../plan/submission-plan.ts';
import type { ResultsPeer } from '../record/recorded-results.ts';
import { ResultIndex } from '../record/result-index.ts';
import type { UpstreamStep } from './upstream-steps.ts';

/**
 * Items or results beyond either limit are not sent to every machine. Each task checks all its files for changes, so sharing many
 * items would take time in the square of their number.
 */
const sharedMax = { bytes: 64 * 1_024 ** 2, files: 2_000 };

/** The files that are left when the smallest have used up a limit. A small result may be a database that the tasks build on. */
function beyondLimits(files: readonly SelectedFile[]): readonly SelectedFile[] {
  let bytes = 0;
  return files
    .toSorted((one, other) => one.bytes - other.bytes)
    .filter((file, at) => (bytes += file.bytes) > sharedMax.bytes || at >= sharedMax.files);
}

export async function withProjectList(
  peer: ResultsPeer,
  plan: SubmissionPlan,
  upstream: readonly UpstreamStep[],
): Promise<SubmissionPlan> {
  if (plan.projectList === undefined) return plan;
  const { named } = plan.projectList;
  const itemPaths = new Set(plan.items.flatMap(filesOfItem).map(({ path }) => path));
  const files = plan.shared.filter((entry) => entry.type === 'file').filter(({ path }) => !named.has(path));
  const { items = [], others = [] } = Object.groupBy(files, ({ path }) => (itemPaths.has(path) ? 'items' : 'others'));
  // What earlier steps of this run have made is meant for this one.
  const runs = new Set<string>();
  for (const step of upstream) for (const { run } of (await step.results()).producers) runs.add(run.id);
  const index = await ResultIndex.of(peer, others, ({ id }) => !runs.has(id));
  const results = beyondLimits(others.filter((file) => index.find(file) !== undefined && !index.wasAppended(file)));
  const areItemsLarge = itemPaths.size > 1 && beyondLimits(items).length > 0;
  const resultsStayed = results.length > 0;
  const unsent = new Set<SelectedEntry>([...(areItemsLarge ? items : []), ...results]);
  const { command } = identityOf(plan.spec);
  const own = await ResultIndex.of(
    peer,
    others.filter((file) => index.wasWritten(file)),
    (run) => run.command === command,
  );
  const uncompared = [...items, ...others.filter((file) => own.wasCreated(file))].flatMap((file) =>
    unsent.has(file) ? [] : file.path,
  );
  const remarks = [
    ...(areItemsLarge ? [msg('submit.itemsStayApart')] : []),
    ...(resultsStayed ? [msg('submit.resultsStay', { names: formatNameList(results.map(({ path }) => path)) })] : []),
  ];
  return withFiles(
    { ...plan, remarks: [...plan.remarks, ...remarks], projectList: { named, uncompared, resultsStayed } },
    { shared: plan.shared.filter((entry) => !unsent.has(entry)) },
  );
}
