import { failureIn, valueOf } from '../../../shared/domain/failure.ts';
import {
  contentHash,
  queueName,
  type ContentHash,
  type JobId,
  type NodeId,
  type QueueName,
} from '../../../shared/domain/ids.ts';
import { finalTaskStates } from '../../../shared/domain/task.ts';
import type { NodeEvent } from '../../core/node/messages.ts';
import type { NewMessage } from '../../core/queues/commands.ts';
import type { Job, Task } from '../../core/tasks/job.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import { pause } from '../common/backoff.ts';
import { labelOf } from '../common/placeholders.ts';
import { resultName } from '../files/attempt-numbers.ts';
import type { Manifests } from '../files/manifests.ts';
import { JobResults, type ResultsParts } from '../files/results.ts';
import { exitCodeOf } from './views/jobs-view.ts';
import { itemOf } from '../files/long-list.ts';

/** Results that are on their way to their folder are looked for again after this long. */
const lookMs = 250;
const firstRetryMs = 1_000;
const longestRetryMs = 60_000;
const putWithinMs = 30_000;
/** Tasks told of after one look at the record of their job, and in one entry of the log. */
const tasksPerLook = 1_024;
const tasksPerEntry = 32;
const elementCharsMax = 1_000;
const reasonCharsMax = 400;
/** Of the names of files in one message; it says how many there are in all. */
const filesCharsMax = 4_000;
/** What a message is retried where nobody said otherwise. */
const retries = 5;

export interface ResultMessagesOptions extends ResultsParts {
  readonly manifests: Manifests;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly nameOf: (node: NodeId) => string;
}

/** What is still to be told of a job: these tasks, or whatever of it is over. */
type Due = ReadonlySet<number> | 'all';

/**
 * For jobs of this machine that name a queue: a message for each task that is over, once its results lie in their folder. What was
 * told is on record; a message that was put right before a crash is known again by its key.
 */
export class ResultMessages {
  readonly #options: ResultMessagesOptions;
  /** Jobs that name a queue, and the attempts that it was told of. */
  readonly #followed = new Map<JobId, { readonly queue: QueueName; readonly told: Set<string> }>();
  readonly #expected = new Set<ContentHash>();
  readonly #due = new Map<JobId, Due>();
  readonly #stopping = new AbortController();
  #unsubscribe: (() => void) | null = null;
  #isWorking = false;

  constructor(options: ResultMessagesOptions) {
    this.#options = options;
  }

  start(): void {
    this.#unsubscribe = this.#options.replica.onJobEvent((event) => this.#heard(event));
    this.#followAll();
  }

  stop(): void {
    this.#stopping.abort();
    this.#unsubscribe?.();
  }

  /** A job with this list of tasks names a queue, and may come into the log from now on. */
  expect(manifest: ContentHash): void {
    this.#expected.add(manifest);
  }

  async #follow(id: JobId): Promise<void> {
    const { replica, submissions, self } = this.#options;
    const job = replica.state().tasks.job(id);
    if (job?.submitter !== self || this.#followed.has(id)) return;
    const history = await submissions.read(job.manifest);
    if (history?.resultsTo === undefined || this.#followed.has(id)) return;
    this.#followed.set(id, { queue: queueName(history.resultsTo), told: new Set(history.told) });
    this.#note(id, 'all');
  }

  /** After a restart, or when the log went on without this machine. */
  #followAll(): void {
    const { replica, logger } = this.#options;
    const all = async (): Promise<void> => {
      for (const { id } of replica.state().tasks.jobs()) await this.#follow(id);
    };
    all().catch((error: unknown) => logger.warn('the record of a job could not be read', { reason: String(error) }));
    for (const id of this.#followed.keys()) this.#note(id, 'all');
  }

  #heard(event: NodeEvent): void {
    if (event.type === 'state-replaced') this.#followAll();
    if (event.type !== 'applied' || this.#followed.size + this.#expected.size === 0) return;
    for (const change of event.events) {
      if (change.type === 'job-submitted') this.#submitted(change.job);
      if (change.type === 'attempt-ended') this.#note(change.key.job, new Set([change.key.index]));
      if (change.type === 'job-removed') this.#followed.delete(change.job);
    }
    const command = event.request?.command;
    if (command?.type === 'tasks-cancelled') this.#note(command.job, 'all');
  }

  #submitted(id: JobId): void {
    const { replica, logger } = this.#options;
    if (!this.#expected.delete(replica.state().tasks.job(id)?.manifest ?? contentHash(''))) return;
    this.#follow(id).catch((error: unknown) =>
      logger.warn('the record of a job could not be read', { job: id, reason: String(error) }),
    );
  }

  /** With the end of a job also those are over that nobody ran. */
  #note(id: JobId, more: Due): void {
    const job = this.#options.replica.state().tasks.job(id);
    if (job === null || !this.#followed.has(id)) return;
    const before = this.#due.get(id) ?? new Set();
    const isWhole = more === 'all' || before === 'all' || job.endedAt !== null;
    this.#due.set(id, isWhole ? 'all' : new Set([...before, ...more]));
    if (!this.#isWorking) void this.#work();
  }

  async #work(): Promise<void> {
    const { clock, logger } = this.#options;
    const { signal } = this.#stopping;
    this.#isWorking = true;
    let retryMs = firstRetryMs;
    while (this.#due.size > 0 && !signal.aborted) {
      const jobs = [...this.#due];
      this.#due.clear();
      try {
        const left: boolean[] = [];
        for (const [id, due] of jobs) left.push(await this.#tell(id, due));
        retryMs = firstRetryMs;
        if (left.includes(true)) await pause(clock, lookMs, signal);
      } catch (error) {
        // What was told already is passed over.
        for (const [id] of jobs) this.#note(id, 'all');
        logger.warn('results could not be put into their queue', { reason: failureIn(error).message });
        await pause(clock, retryMs, signal);
        retryMs = Math.min(2 * retryMs, longestRetryMs);
      }
    }
    this.#isWorking = false;
  }

  /** Answers whether some are left: their results are on their way, or there were too many. */
  async #tell(id: JobId, due: Due): Promise<boolean> {
    const { replica, submissions, delivery } = this.#options;
    const job = replica.state().tasks.job(id);
    const followed = this.#followed.get(id);
    if (job === null || followed === undefined) return false;
    const { queue, told } = followed;
    const found =
      due === 'all'
        ? replica.state().tasks.tasksPage(id, 0, job.taskCount).tasks
        : [...due].map((index) => replica.state().tasks.task(id, index));
    const open = found
      .filter((task) => task !== null)
      .filter((task) => finalTaskStates.has(task.state) && !told.has(resultName(task)));
    const ready = open.filter((task) => !delivery.isPending(id, resultName(task))).slice(0, tasksPerLook);
    const results = ready.length === 0 ? null : await JobResults.of(this.#options, job);
    for (let at = 0; at < ready.length; at += tasksPerEntry) {
      const tasks = ready.slice(at, at + tasksPerEntry);
      await this.#put(queue, await Promise.all(tasks.map((task) => this.#messageOf(job, task, results))));
      for (const task of tasks) told.add(resultName(task));
      await submissions.noteTold(job.manifest, tasks.map(resultName));
    }
    if (open.length > ready.length) this.#note(id, due);
    return open.length > ready.length;
  }

  async #put(queue: QueueName, messages: readonly NewMessage[]): Promise<void> {
    const { replica, self } = this.#options;
    valueOf(await replica.propose({ type: 'messages-put', queue, by: self, messages }, { timeoutMs: putWithinMs }));
  }

  async #messageOf(job: Job, task: Task, results: JobResults | null): Promise<NewMessage> {
    const manifest = await this.#options.manifests.read(job.manifest);
    const item = manifest === null ? undefined : itemOf(manifest, task.index);
    const latest = task.attempts.at(-1);
    const brought = (await results?.placesOf(resultName(task))) ?? { places: [], count: 0 };
    const body = {
      ...{ job: job.id, task: task.index },
      element: item === undefined ? null : labelOf(item).slice(0, elementCharsMax),
      ...{ state: task.state, reason: task.reason.slice(0, reasonCharsMax) },
      exitCode: exitCodeOf(latest?.outcome ?? null),
      machine: latest === undefined ? null : this.#options.nameOf(latest.node),
      ...{ files: firstOf(brought.places, filesCharsMax), fileCount: brought.count },
    };
    const key = `result ${job.id}.${resultName(task)} ${job.manifest.slice(0, 16)}`;
    return { body: JSON.stringify(body), priority: 0, key, retries, delayMs: 0 };
  }
}

function firstOf(texts: readonly string[], charsMax: number): readonly string[] {
  let chars = 0;
  return texts.filter((text) => (chars += text.length) <= charsMax);
}
