import type { JobId } from '../../../../../shared/domain/ids.ts';
import type { NodeEvent } from '../../../../core/node/messages.ts';
import type { MutableJob } from '../../../../core/tasks/mutable-job.ts';
import type { Clock } from '../../../../ports/clock.ts';
import type { Logger } from '../../../../ports/logger.ts';
import { forEachConcurrently, KeyedMutex } from '../../../common/concurrency.ts';
import { identityOf } from '../../../files/ledger/runs.ts';
import { recordJob } from './record-job.ts';
import { RecordedResults, type ResultLookupDependencies } from './recorded-results.ts';

/** How long a stop waits for jobs to be recorded. The rest follows after the next start. */
const stopGraceMs = 3_000;
const concurrentJobs = 4;
/** The progress summary of a job that has done nothing yet. */
const noProgress = '0,0,0';

interface JobRecorderOptions extends ResultLookupDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Copies this machine's jobs into the ledger, which remembers finished tasks and their results after the swarm's log
 * has dropped them. A job is copied when it has ended, when `newOnly` needs it, and before the job or the machine
 * leaves the log. Its submission record notes how much has been copied, so the jobs of earlier releases need no other
 * migration.
 */
export class JobRecorder {
  readonly #options: JobRecorderOptions;
  readonly #mutex = new KeyedMutex();
  readonly #stopping = new AbortController();
  /**
   * This machine's jobs. They are kept here because a job is gone from the log by the time that its removal is
   * reported.
   */
  readonly #jobs = new Map<JobId, MutableJob>();
  /** The jobs that may have done more than the ledger knows. */
  readonly #unrecorded = new Set<JobId>();
  #unsubscribe: (() => void) | null = null;

  constructor(options: JobRecorderOptions) {
    this.#options = options;
  }

  start(): void {
    this.#unsubscribe = this.#options.replica.onJobEvent((event) => this.#onEvent(event));
    this.#scan();
  }

  async stop(): Promise<void> {
    const { clock, ledger } = this.#options;
    this.#unsubscribe?.();
    const cancel = clock.setTimer(stopGraceMs, () => {
      this.#stopping.abort();
      void ledger.close();
    });
    await forEachConcurrently([...this.#unrecorded], concurrentJobs, (id) => this.#record(id).catch(this.#warn));
    cancel();
    this.#stopping.abort();
    await ledger.close();
  }

  /** Resolves when the ledger has all that the jobs with this command have done. Throws on disk errors. */
  async catchUp(command: string): Promise<void> {
    for (const id of [...this.#unrecorded]) {
      const job = this.#jobs.get(id);
      if (job !== undefined && identityOf(job.spec).command === command) await this.#record(id, { isForNewOnly: true });
    }
  }

  /** Resolves when the jobs that are being recorded now are in the ledger. It records no others. */
  async idle(): Promise<void> {
    await Promise.all([...this.#unrecorded].map((id) => this.#mutex.run(String(id), () => Promise.resolve())));
  }

  /** Called when a task of the job may have ended, or its results have been delivered. */
  changed(id: JobId): void {
    if (this.#track(id) && this.#isSettled(id)) this.#record(id).catch(this.#warn);
  }

  /** Records a job that has left the log, and deletes its submission record. */
  async release(id: JobId): Promise<void> {
    const job = this.#jobs.get(id);
    if (job === undefined) return;
    await this.#record(id).catch(this.#warn);
    this.#untrack(id);
    await this.#options.submissions.forget(job.manifest);
  }

  #onEvent(event: NodeEvent): void {
    if (event.type === 'state-replaced') this.#scan();
    if (event.type !== 'applied') return;
    const jobs = new Set<JobId>();
    const command = event.request?.command;
    if (command !== undefined && 'job' in command) jobs.add(command.job);
    for (const change of event.events)
      if (change.type === 'attempt-ended') jobs.add(change.key.job);
      else if (change.type === 'job-submitted') jobs.add(change.job);
    for (const id of jobs) this.changed(id);
  }

  #scan(): void {
    const { replica, ledger, submissions } = this.#options;
    const { tasks } = replica.state();
    for (const id of this.#jobs.keys())
      if (tasks.job(id) === null)
        void this.#record(id)
          .catch(this.#warn)
          .then(() => this.#untrack(id));

    const jobs: MutableJob[] = [];
    for (const job of tasks.records()) {
      const isTracked = this.#jobs.get(job.id) === job;
      if (!isTracked && this.#track(job.id)) jobs.push(job);
    }

    // Lookups in the ledger wait for the jobs of releases that had none. Other ended jobs are recorded afterwards.
    const ended: JobId[] = [];
    const migrate = async ({ id, manifest }: MutableJob): Promise<void> => {
      const record = await submissions.read(manifest);
      if (record?.newOnly === undefined && record?.inLedger === undefined) await this.#record(id);
      else if (this.#isSettled(id)) ended.push(id);
    };
    ledger.files.migrated = ledger.files.migrated.then(() =>
      forEachConcurrently(jobs, concurrentJobs, (job) => migrate(job).catch(this.#warn)),
    );
    void ledger.files.migrated.then(() =>
      forEachConcurrently(ended, concurrentJobs, (id) => this.#record(id).catch(this.#warn)),
    );
  }

  /** Marks a job as possibly ahead of the ledger. Returns false if it is not a job of this machine. */
  #track(id: JobId): boolean {
    const job = this.#options.replica.state().tasks.record(id);
    if (job?.submitter !== this.#options.self) return false;
    this.#jobs.set(id, job);
    this.#unrecorded.add(id);
    return true;
  }

  #untrack(id: JobId): void {
    if (this.#options.replica.state().tasks.job(id) !== null) return;
    this.#jobs.delete(id);
    this.#unrecorded.delete(id);
  }

  #isSettled(id: JobId): boolean {
    return this.#jobs.get(id)?.endedAt !== null && (this.#options.delivery.stateOf(id)?.pending ?? 0) === 0;
  }

  #record(id: JobId, { isForNewOnly = false } = {}): Promise<void> {
    const { submissions } = this.#options;
    const { signal } = this.#stopping;
    return this.#mutex.run(String(id), async () => {
      const job = this.#jobs.get(id);
      const record = job === undefined || signal.aborted ? null : await submissions.read(job.manifest);
      if (job === undefined || record === null) return;

      // A summary of the job's progress. If it equals the stored one, the ledger is up to date.
      const progressOf = async (): Promise<string> => {
        const reports = record.view === undefined ? 0 : (await submissions.served.summaryOf(job.manifest)).attempts;
        return [
          job.counts.succeeded,
          record.delivered.size,
          job.extraAttempts,
          ...(record.settlement?.isUndone === true ? ['undone'] : []),
          ...(reports > 0 ? [reports] : []),
        ].join();
      };
      const progress = await progressOf();
      if (progress !== (record.inLedger ?? noProgress)) {
        // A single command that left no files is not recorded, unless `newOnly` asks for it while it is in the log. But
        // if the ledger already knows the command, it must be kept current, or `newOnly` would compare with an earlier
        // run.
        const isOneOff =
          !isForNewOnly && record.isSingle === true && record.newOnly === false && record.delivered.size === 0;
        if (isOneOff && !(await this.#options.ledger.tasks.hasTasksOf(identityOf(job.spec).command))) return;
        const recorded = await RecordedResults.of(this.#options, job);
        if (recorded !== null) await recordJob(this.#options, recorded, signal);
        await submissions.recordInLedger(job.manifest, progress);
      }
      const isCurrent = progress === (await progressOf());
      if (job.endedAt !== null && this.#jobs.get(id) === job && isCurrent) this.#unrecorded.delete(id);
    });
  }

  readonly #warn = (error: unknown): void => {
    if (!this.#stopping.signal.aborted)
      this.#options.logger.warn('could not record what a job has done', { reason: String(error) });
  };
}
