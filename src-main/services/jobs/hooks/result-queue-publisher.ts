import { backoffMs } from '../../../../shared/domain/backoff.ts';
import { inBatches } from '../../../../shared/domain/collections.ts';
import { toFailure, unwrapResult } from '../../../../shared/domain/failure.ts';
import { queueName, type ContentHash, type JobId, type NodeId, type QueueName } from '../../../../shared/domain/ids.ts';
import { finalTaskStates } from '../../../../shared/domain/task.ts';
import { english } from '../../../../shared/language/message.ts';
import type { NodeEvent } from '../../../core/node/messages.ts';
import type { NewMessage } from '../../../core/queues/commands.ts';
import type { Job, Task } from '../../../core/tasks/job.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { Logger } from '../../../ports/logger.ts';
import { pause } from '../../common/backoff.ts';
import { labelOf } from '../../common/placeholders.ts';
import { hasFailedForChanges } from '../../files/results/accept-results.ts';
import type { SubmissionHistory } from '../../files/results/records/submission-history.ts';
import { decidingAttemptName } from '../../files/results/records/attempt-names.ts';
import type { ManifestStore } from '../../files/manifests/manifest-store.ts';
import { JobResults, type JobResultsDependencies } from '../../files/results/records/job-results.ts';
import { exitCodeOf } from '../views/jobs-view.ts';
import { taskItemAt } from '../../files/manifests/long-list.ts';
import { currentWording } from '../../../../shared/language/stored-text.ts';
import { lineMark } from '../../../core/state-machine/queue-schema.ts';

/** How often to check for results that are still being delivered to their folder. */
const pollMs = 250;
const publishRetry = { firstMs: 1_000, longestMs: 60_000 };
const putTimeoutMs = 30_000;
/** The most tasks published in one pass over a job. */
const tasksPerPass = 1_024;
/** The most messages in one log entry. */
const tasksPerEntry = 32;
const elementCharsMax = 1_000;
const reasonCharsMax = 400;
/** The limit on file names in one message. The message also carries the total number of files. */
const filesCharsMax = 4_000;
/** The default number of retries for a queue message. */
const retries = 5;

export interface ResultQueuePublisherOptions extends JobResultsDependencies {
  readonly manifests: ManifestStore;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly nameOf: (node: NodeId) => string;
}

interface FollowedJob {
  readonly queue: QueueName;
  readonly history: SubmissionHistory;
  /** The outcomes that have been published; see `outcomeName`. */
  readonly published: Set<string>;
}

/** The tasks of a job that are still to be published: the given indices, or all that have ended. */
type Due = ReadonlySet<number> | 'all';

/**
 * For local jobs that name a result queue, puts one message per ended task once its results are in their folder, and its changes are made.
 * Published tasks are recorded on disk, and a message put just before a crash is deduplicated by its key.
 */
export class ResultQueuePublisher {
  readonly #options: ResultQueuePublisherOptions;
  /** The jobs that name a queue. */
  readonly #followed = new Map<JobId, FollowedJob>();
  /** The manifests of jobs that name a queue and are being submitted. */
  readonly #expected = new Set<ContentHash>();
  readonly #due = new Map<JobId, Due>();
  readonly #stopping = new AbortController();
  #unsubscribe: (() => void) | null = null;
  #isWorking = false;

  constructor(options: ResultQueuePublisherOptions) {
    this.#options = options;
  }

  start(): void {
    this.#unsubscribe = this.#options.replica.onJobEvent((event) => this.#onEvent(event));
    this.#followAll();
  }

  stop(): void {
    this.#stopping.abort();
    this.#unsubscribe?.();
  }

  /** Registers a manifest whose job names a queue and is about to be submitted. */
  expect(manifest: ContentHash): void {
    this.#expected.add(manifest);
  }

  /** Starts to publish a job's results, if it is this machine's job and names a queue. */
  async #follow(id: JobId): Promise<void> {
    const { replica, submissions, self } = this.#options;
    const job = replica.state().tasks.job(id);
    if (job?.submitter !== self || this.#followed.has(id)) return;
    const history = await submissions.read(job.manifest);
    if (history?.resultsTo === undefined || this.#followed.has(id)) return;
    this.#followed.set(id, { queue: queueName(history.resultsTo), history, published: new Set(history.published) });
    this.#markDue(id, 'all');
  }

  /** Rescans all jobs, after a restart or after the state was replaced by a snapshot. */
  #followAll(): void {
    const { replica, logger } = this.#options;
    const followEach = async (): Promise<void> => {
      for (const { id } of replica.state().tasks.jobs()) await this.#follow(id);
    };
    followEach().catch((error: unknown) =>
      logger.warn('the record of a job could not be read', { reason: String(error) }),
    );
    for (const id of this.#followed.keys()) this.#markDue(id, 'all');
  }

  #onEvent(event: NodeEvent): void {
    if (event.type === 'state-replaced') this.#followAll();
    if (event.type !== 'applied' || this.#followed.size + this.#expected.size === 0) return;
    for (const change of event.events) {
      if (change.type === 'job-submitted') this.#onSubmitted(change.job);
      if (change.type === 'attempt-ended') this.#markDue(change.key.job, new Set([change.key.index]));
      if (change.type === 'job-removed') this.#followed.delete(change.job);
    }
    const command = event.request?.command;
    if (command?.type === 'tasks-cancelled' || command?.type === 'results-accepted') this.#markDue(command.job, 'all');
  }

  #onSubmitted(id: JobId): void {
    const { replica, logger } = this.#options;
    const job = replica.state().tasks.job(id);
    if (job === null || !this.#expected.has(job.manifest)) return;
    this.#expected.delete(job.manifest);
    this.#follow(id).catch((error: unknown) =>
      logger.warn('the record of a job could not be read', { job: id, reason: String(error) }),
    );
  }

  /** Schedules tasks for publishing. Once a job has ended all its tasks are due, including those that never ran. */
  #markDue(id: JobId, newlyDue: Due): void {
    const job = this.#options.replica.state().tasks.job(id);
    if (job === null || !this.#followed.has(id)) return;
    const before = this.#due.get(id) ?? new Set();
    const isWhole = newlyDue === 'all' || before === 'all' || job.endedAt !== null;
    this.#due.set(id, isWhole ? 'all' : new Set([...before, ...newlyDue]));
    if (!this.#isWorking) void this.#publishAllDue();
  }

  /** Publishes until no task is due, and backs off after errors. */
  async #publishAllDue(): Promise<void> {
    const { clock, logger } = this.#options;
    const { signal } = this.#stopping;
    this.#isWorking = true;
    let failures = 0;
    while (this.#due.size > 0 && !signal.aborted) {
      const jobs = [...this.#due];
      this.#due.clear();
      try {
        let hasRemainingTasks = false;
        for (const [id, due] of jobs) {
          if (await this.#publish(id, due)) hasRemainingTasks = true;
        }
        failures = 0;
        if (hasRemainingTasks) await pause(clock, pollMs, signal);
      } catch (error) {
        // Tasks that were already published are skipped on the retry.
        for (const [id] of jobs) this.#markDue(id, 'all');
        logger.warn('results could not be put into their queue', { reason: toFailure(error).message });
        failures += 1;
        await pause(clock, backoffMs(publishRetry, failures), signal);
      }
    }
    this.#isWorking = false;
  }

  /**
   * Publishes a job's due tasks. Returns whether some remain, because their results are still being delivered or there
   * were too many for one pass.
   */
  async #publish(id: JobId, due: Due): Promise<boolean> {
    const { replica, submissions, delivery } = this.#options;
    const job = replica.state().tasks.job(id);
    const followed = this.#followed.get(id);
    if (job === null || followed === undefined) return false;
    const { queue, history, published } = followed;
    const nameOf = (task: Task): string => outcomeName(task, history);
    const dueTasks =
      due === 'all'
        ? replica.state().tasks.tasksPage(id, 0, job.taskCount).tasks
        : [...due].map((index) => replica.state().tasks.task(id, index));
    const unpublished = dueTasks
      .filter((task) => task !== null)
      .filter((task) => finalTaskStates.has(task.state) && !published.has(nameOf(task)));
    const ready = unpublished
      .filter((task) => !delivery.isPending(id, decidingAttemptName(task)) && !delivery.mayStillFail(task))
      .slice(0, tasksPerPass)
      // The log changes its tasks in place, and a message must describe the state that has been checked.
      .map((task) => ({ ...task }));
    const results = ready.length === 0 ? null : await JobResults.of(this.#options, job);
    for (const tasks of inBatches(ready, tasksPerEntry)) {
      await this.#put(queue, await Promise.all(tasks.map((task) => this.#messageOf(job, task, nameOf(task), results))));
      for (const task of tasks) published.add(nameOf(task));
      await submissions.recordPublished(job.manifest, tasks.map(nameOf));
    }
    if (unpublished.length > ready.length) this.#markDue(id, due);
    return unpublished.length > ready.length;
  }

  async #put(queue: QueueName, reports: readonly NewMessage[]): Promise<void> {
    const { replica, self } = this.#options;
    const messages = reports.map((report) => ({ ...report, ...lineMark(replica.state().levels.level) }));
    unwrapResult(
      await replica.propose({ type: 'messages-put', queue, by: self, messages }, { timeoutMs: putTimeoutMs }),
    );
  }

  async #messageOf(job: Job, task: Task, outcome: string, results: JobResults | null): Promise<NewMessage> {
    const manifest = await this.#options.manifests.read(job.manifest);
    const item = manifest === null ? undefined : taskItemAt(manifest, task.index);
    const latest = task.attempts.at(-1);
    const delivered = (await results?.pathsOf(decidingAttemptName(task))) ?? { places: [], count: 0 };
    const body = {
      job: job.id,
      task: task.index,
      element: item === undefined ? null : labelOf(item).slice(0, elementCharsMax),
      state: task.state,
      reason: english(currentWording(task.reason)).slice(0, reasonCharsMax),
      exitCode: exitCodeOf(latest?.outcome ?? null),
      machine: latest === undefined ? null : this.#options.nameOf(latest.node),
      files: takeUpToChars(delivered.places, filesCharsMax),
      fileCount: delivered.count,
    };
    const key = `result ${job.id}.${outcome} ${job.manifest.slice(0, 16)}`;
    return { body: JSON.stringify(body), priority: 0, key, retries, delayMs: 0 };
  }
}

/** Each outcome is published once. A task that has failed for its changes gets a second message if `skein apply` makes them. */
const outcomeName = (task: Task, history: SubmissionHistory): string =>
  decidingAttemptName(task) + (hasFailedForChanges(task, history) ? '-unfinished' : '');

/** The leading texts whose total length is at most `charsMax`. */
function takeUpToChars(texts: readonly string[], charsMax: number): readonly string[] {
  const taken: string[] = [];
  let chars = 0;
  for (const text of texts) {
    chars += text.length;
    if (chars > charsMax) break;
    taken.push(text);
  }
  return taken;
}
