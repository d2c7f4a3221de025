import { isDeferred, returnsFiles } from '../../../shared/domain/created-files.ts';
import { FailureError } from '../../../shared/domain/failure.ts';
import type { ContentHash, NodeId } from '../../../shared/domain/ids.ts';
import type { StagedEntry } from '../../../shared/domain/task.ts';
import type { KnownState } from '../../core/state-machine/state.ts';
import { decidingNumber, isOpen, type Job } from '../../core/tasks/job.ts';
import { isLong } from '../../core/tasks/long-jobs.ts';
import type { Clock } from '../../ports/clock.ts';
import type { ContentStore, KeptContents } from '../../ports/content-store.ts';
import { isBrought } from '../files/delivery.ts';
import type { PromisedCopies } from '../files/promised-copies.ts';
import { failedMsMax } from '../common/keeping-times.ts';
import { readManifest, readOutputList } from '../files/manifest.ts';
import { attemptNamed } from '../files/attempt-numbers.ts';
import type { RecordedAttempt, ResultList, SubmissionHistory, SubmissionRecords } from '../files/submission-records.ts';

/** Contents that stay for the same reason, and how many jobs give it. */
export interface Group {
  jobs: number;
  readonly contents: Set<ContentHash>;
}

/**
 * What the store must keep for this machine's own jobs, and why. Goes by records on disk, for the log may have told this
 * machine less than it has promised: a job that it does not know of yet keeps everything. Whatever else is in the store came
 * from another machine, which still has it, or was sent to one, which said so.
 */
export interface Reasons {
  /** Files of jobs that are not over. Losing one would lose work, as with `results`. */
  readonly unfinished: Group;
  /** Results that do not lie in their folder yet. */
  readonly results: Group;
  /** Messages of queues, whose only copies these may be. */
  readonly messages: ReadonlySet<ContentHash>;
  /** Files of jobs that have failed lately, to run them again. */
  readonly again: Group;
  /** What jobs were about and what they brought: shown to people, and used to know results in their folders again. */
  readonly lists: ReadonlySet<ContentHash>;
}

export const keptContents = ({ unfinished, results, messages, again, lists }: Reasons): KeptContents => ({
  needed: new Set([...unfinished.contents, ...results.contents, ...messages]),
  useful: new Set([...again.contents, ...lists]),
});

/** Where there is no need for room: whatever somebody may still want stays. */
export function wantedContents(reasons: Reasons): KeptContents {
  const { needed, useful } = keptContents(reasons);
  return { needed: new Set([...needed, ...useful]), useful: new Set() };
}

interface Keeping {
  readonly self: NodeId;
  readonly store: ContentStore;
  readonly records: SubmissionRecords;
  readonly copies: Pick<PromisedCopies, 'all'>;
  /** As it is at that moment. */
  readonly tasks: () => KnownState['tasks'] | null;
  readonly clock: Clock;
}

/** Throws what the disk answers: from half of the records nothing follows. `besides`: whose results are no reason. */
export async function reasonsToKeep(parts: Keeping, besides: RecordedAttempt | null = null): Promise<Reasons> {
  const { self, store, records, copies, tasks, clock } = parts;
  const [unfinished, results, again] = [newGroup(), newGroup(), newGroup()];
  const lists = new Set<ContentHash>();
  const jobs = new Map<ContentHash, Job>();
  for (const job of tasks()?.jobs() ?? []) if (job.submitter === self) jobs.set(job.manifest, job);
  for (const manifest of new Set([...(await records.all()), ...jobs.keys()])) {
    const record = await records.read(manifest);
    const job = jobs.get(manifest) ?? null;
    const ended = job === null ? record?.ended === true : job.endedAt !== null && !awaitsResults(tasks(), job, record);
    lists.add(manifest);
    if (record?.sharedIn !== undefined) lists.add(record.sharedIn);
    if (!ended) join(unfinished, [manifest, ...(await inputsOf(store, manifest))]);
    else if (job === null || mayRunAgain(job, clock.wall())) join(again, await inputsOf(store, manifest));
    // Where its outputs go is lost: they stay in the store for as long as the job is known.
    const waiting: ResultList[] = record === null && job !== null ? [...outputListsOf(tasks(), job)] : [];
    if (record !== null && record.listsResults !== true)
      for await (const { list } of records.lists(manifest)) if (typeof list === 'string') lists.add(list);
    for (const name of record?.received.names() ?? []) {
      if (record?.delivered.has(name) === true || (manifest === besides?.manifest && name === besides.name)) continue;
      const list = isDiscarded(tasks(), job, name) ? null : await records.listOf(manifest, name);
      if (list !== null) waiting.push(list);
    }
    const outputs: ContentHash[] = [];
    for (const list of waiting)
      outputs.push(...(typeof list === 'string' ? [list] : []), ...(await outputsOf(store, list)));
    join(results, outputs);
    // For a start on a full disk, which knows no log. Without room for the note nothing is wrong.
    if (record !== null && ended !== record.ended) await records.noteEnded(manifest, ended).catch(() => undefined);
  }
  const messages = new Set((await copies.all()).map(({ hash }) => hash));
  return { unfinished, results, messages, again, lists };
}

/** Results that are still on other machines may get lost there, and their tasks then need their inputs again. */
function awaitsResults(tasks: KnownState['tasks'] | null, job: Job, record: SubmissionHistory | null): boolean {
  if (record === null || !returnsFiles(job.spec)) return false;
  const arrived = Math.max(record.received.size, record.delivered.size);
  if (arrived >= job.counts.succeeded) return false;
  if (job.spec.createdFiles !== true || isLong(job)) return true;
  // Only some of its tasks may have created files.
  const expected = resultCounts.get(job) ?? outputListsOf(tasks, job).length;
  resultCounts.set(job, expected);
  return arrived < expected;
}

const resultCounts = new WeakMap<Job, number>();

const newGroup = (): Group => ({ jobs: 0, contents: new Set() });

function join(group: Group, contents: readonly ContentHash[]): void {
  if (contents.length > 0) group.jobs += 1;
  for (const hash of contents) group.contents.add(hash);
}

const mayRunAgain = ({ counts, taskCount, endedAt }: Job, now: number): boolean =>
  counts.succeeded < taskCount && endedAt !== null && now - endedAt < failedMsMax;

async function inputsOf(store: ContentStore, manifest: ContentHash): Promise<readonly ContentHash[]> {
  const found = await readManifest(store, manifest).catch(unlessDiskFailed);
  if (found === null) return [];
  const { shared, sharedIn, items } = found;
  const files = [...shared, ...items.flatMap((item) => item.inputs)].flatMap(hashesOf);
  return sharedIn === undefined ? files : [sharedIn, ...files];
}

const outputsOf = async (store: ContentStore, list: ResultList): Promise<readonly ContentHash[]> =>
  ((await readOutputList(store, list).catch(unlessDiskFailed)) ?? []).flatMap(hashesOf);

const hashesOf = (entry: StagedEntry): readonly ContentHash[] => (entry.type === 'file' ? [entry.hash] : []);

const outputListsOf = (tasks: KnownState['tasks'] | null, job: Job): readonly ContentHash[] =>
  (!returnsFiles(job.spec) || isLong(job)
    ? []
    : (tasks?.tasksPage(job.id, 0, job.taskCount, 'succeeded').tasks ?? [])
  ).flatMap(({ outputs }) => (outputs === null || isDeferred(job.spec, outputs) ? [] : outputs.manifest));

/** A document that is gone or damaged names nothing that could still be used. */
function unlessDiskFailed(error: unknown): null {
  if (error instanceof FailureError && error.failure.code !== 'disk-failed') return null;
  throw error;
}

/** Whether the log has settled that the outputs of this attempt will never be asked for. */
function isDiscarded(tasks: KnownState['tasks'] | null, job: Job | null, name: string): boolean {
  const { index, number } = attemptNamed(name);
  const task = job === null ? null : (tasks?.task(job.id, index) ?? null);
  if (task === null) return false;
  // An attempt that this machine has not heard of yet has a higher number than all it knows.
  if (number > task.attemptCount || task.attempts.some((attempt) => attempt.number === number && isOpen(attempt)))
    return false;
  return number !== decidingNumber(task) || !isBrought(task);
}
