/** Chooses the subfolder of the job's folder that gets a task's results. */
import { posix } from 'node:path';
import type { JobManifest } from '../../../../../shared/domain/task.ts';
import { english, phrase } from '../../../../../shared/language/message.ts';
import { placeholdersIn } from '../../../common/placeholders.ts';
import { formatProducer } from '../../ledger/runs.ts';
import { taskItemAt } from '../../manifests/long-list.ts';
import { sanitizePath } from '../../manifests/portable-paths.ts';
import { longJobFolderName, longOutputsCollide, outputsCollide, taskFolderNames } from './per-task-folders.ts';
import type { PlacingContext } from './placing-context.ts';
import type { EndedTask, ResultsJob } from './results-job.ts';

type Context = Pick<PlacingContext, 'manifests' | 'caches'>;
type Job = Omit<ResultsJob, 'submittedAt'>;
export type PlacedTask = Pick<EndedTask, 'index' | 'failed' | 'isCancelled'> & Partial<Pick<EndedTask, 'name'>>;

const namesByManifest = new WeakMap<JobManifest, readonly string[]>();

/** Returns null if the results go directly into the job's folder. */
export async function taskSubfolderOf(
  context: Context,
  job: Job,
  { index, name: attempt = '', failed, isCancelled }: PlacedTask,
): Promise<string | null> {
  if (!failed && job.record.inJobFolder.has(attempt)) return null;
  const own = job.record.perTask ? await ownFolderOf(context, job, index) : null;
  if (!failed) return own === null ? null : sanitizePath(own, process.platform);
  if (own === null && (await context.caches.policyOf(job)).placesFailedResults) return null;
  // The jobs of releases up to 0.9, which have no stored policy, have the files of cancelled tasks under `failed` too.
  const outcome = isCancelled === true && job.record.policy !== undefined ? 'cancelled' : 'failed';
  const name = phrase`${own ?? formatProducer({ job: job.id, taskCount: job.taskCount }, index)} (${outcome})`;
  return sanitizePath(english(name), process.platform);
}

const collidingByManifest = new WeakMap<JobManifest, readonly string[]>();

/** Whether a task needs no folder of its own after all, since it has `appended` to each output that other tasks return too. */
export function appendsToSharedOutputs({ spec }: Job, manifest: JobManifest, appended: readonly string[]): boolean {
  const { long, items } = manifest;
  // With `--new-only`, the manifest may have only one of the job's tasks.
  const collides = (output: string): boolean =>
    placeholdersIn([output]).length === 0 ||
    (long === undefined ? outputsCollide([output], items) : longOutputsCollide([output], long));
  const colliding = collidingByManifest.getOrInsertComputed(manifest, () => spec.outputs.filter(collides));
  return colliding.length > 0 && colliding.every((output) => appended.includes(posix.normalize(output)));
}

/** In a job whose tasks each have a folder, it is named after the task's item if possible, and otherwise after its index. */
async function ownFolderOf({ manifests }: Context, { record, manifest }: Job, index: number): Promise<string> {
  if (record.named !== true) return String(index);
  return record.taskFolders?.[index] ?? nameAfterItem(await manifests.read(manifest), index) ?? String(index);
}

/** `manifest` is null if it is no longer in the store. */
function nameAfterItem(manifest: JobManifest | null, index: number): string | undefined {
  if (manifest === null) return undefined;
  const item = manifest.long === undefined ? undefined : taskItemAt(manifest, index);
  if (item !== undefined) return longJobFolderName(item);
  const names = namesByManifest.get(manifest) ?? taskFolderNames(manifest.items);
  namesByManifest.set(manifest, names);
  return names[index];
}
