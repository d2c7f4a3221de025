/**
 * New results that git ignores become a part of the project. If they are large, or were made on another system or processor, they are
 * held back until the user asks for them with `skein apply`.
 */
import type { StagedEntry } from '../../../../../shared/domain/task.ts';
import { totalFileBytes } from '../../../../formats/staged-entries.ts';
import { leadsOutside } from './accepted-changes.ts';
import type { PlacingContext } from './placing-context.ts';
import type { TaskDelivery } from './task-delivery.ts';

/** Records the results that are held back, and returns their paths. */
export async function holdIgnoredResults(
  { records, caches }: PlacingContext,
  { job, task, policy, run, subfolder, manifest, given, entries, namedOutputs, changes, kept, view }: TaskDelivery,
): Promise<ReadonlySet<string>> {
  const { workspace, shared } = manifest;
  if (!policy.holdsIgnoredResults || subfolder !== null || workspace === undefined) return new Set();
  const needsConsent = (results: readonly StagedEntry[]): boolean =>
    results.length > 0 && (task.isForeign === true || totalFileBytes(results) > (policy.ignoredBytesMax ?? Infinity));

  const isNew = (name: string): boolean =>
    given.get(name) === undefined && !view.appended.has(name) && !leadsOutside(name);
  // Checked first, because it saves most tasks from reading the ignore files.
  const unasked = entries.filter((entry) => !kept.has(entry) && isNew(entry.path) && !namedOutputs.has(entry.path));
  if (!needsConsent(unasked)) return new Set();
  const { entries: ignored, patterns } = caches.newIgnoredOf(job, run.folder, workspace, shared).among(unasked);
  if (!needsConsent(ignored)) return new Set();

  const paths = ignored.map(({ path }) => path);
  const reason = task.isForeign === true ? 'foreign' : 'large';
  await changes.report([{ kind: 'held', task: task.index, attempt: task.name, paths, reason, patterns }]);
  await records.recordPostponed(job.manifest, task.name);
  return new Set(paths);
}
