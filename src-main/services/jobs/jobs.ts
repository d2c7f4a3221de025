import { fail, ok, type Failure, type Result } from '../../../shared/domain/failure.ts';
import type { JobId, NodeId } from '../../../shared/domain/ids.ts';
import type { JobSpec } from '../../../shared/domain/task.ts';
import { signedJobsLevel } from '../../core/levels/feature-levels.ts';
import { firstLocalJob } from '../../core/machine/limits.ts';
import type { Command, CommandOf, CommandResult } from '../../core/state-machine/command.ts';
import { rulesOf } from '../../core/state-machine/state.ts';
import { awaitedEnd } from '../../core/tasks/following.ts';
import { isLeased } from '../../core/tasks/job.ts';
import { checkJob } from '../../core/tasks/submission.ts';
import { untilAnsweredMs, type ProposeOptions } from '../log/replica.ts';
import { CatchUp } from './assign/catch-up.ts';
import { abandonment, Housekeeping } from './assign/housekeeping.ts';
import { Scheduler } from './assign/scheduler.ts';
import { SwarmView } from './assign/swarm-view.ts';
import { JobLogs, type JobLogsOptions } from './log/job-logs.ts';
import type { JobStore, JobStores } from './log/job-store.ts';

/** How long an ordinary job waits for a short number before it takes a long one. */
const numberMs = 1_500;

export interface JobsOptions extends JobLogsOptions {
  readonly consensus: JobStore;
  readonly sessionTtlMs: number;
  readonly loadOf: (node: NodeId) => number | null;
  readonly isOnline: () => boolean;
  readonly isOnlyMember: () => boolean;

  readonly nameOf: (node: NodeId) => string;
  /** Whether enough voters are reachable that there is a coordinator, or soon will be. */
  readonly hasMajority: () => boolean;
  /** Why nothing new may be written now; null as a rule. */
  readonly refusal: () => Failure | null;
}

/** Stores jobs and gets their tasks assigned. */
export class Jobs {
  readonly stores: JobStores;
  readonly logs: JobLogs;
  readonly view: SwarmView;
  readonly catchUp: CatchUp;
  readonly #options: JobsOptions;
  readonly #scheduler: Scheduler;
  readonly #housekeeping: Housekeeping;

  constructor(options: JobsOptions) {
    this.#options = options;
    this.stores = options.stores;
    this.logs = new JobLogs(options);
    this.view = new SwarmView(options);
    this.catchUp = new CatchUp(options);
    this.#scheduler = new Scheduler({ ...options, view: this.view, catchUp: this.catchUp });
    this.#housekeeping = new Housekeeping(options);
  }

  /** Starts assigning. `logs` must have been started. */
  start(): void {
    this.catchUp.start(Math.max(...this.logs.all.map(({ storedAt }) => storedAt)));
    this.#housekeeping.start();
    this.#scheduler.start();
  }

  stop(): void {
    this.#scheduler.stop();
    this.#housekeeping.stop();
  }

  /** Whether results of this job should wait on disk now. Older submitters only take those of decentralized jobs late. */
  keepsResults(id: JobId): boolean {
    const store = this.stores.of(id);
    const job = store?.state.tasks.job(id);
    if (!job || this.view.isSubmitterPresent(job)) return false;
    return this.view.isResilient(job) || job.spec.assign === 'decentralized';
  }

  /** Numbers a job and appends it to the log that it belongs in. */
  async submit(job: CommandOf<'job-submitted'>, options: ProposeOptions = {}): Promise<Result<CommandResult>> {
    const { consensus, refusal } = this.#options;
    const { own } = this.logs;
    const { spec } = job;
    const failure = checkJob(job) ?? refusal();
    if (failure !== null) return { ok: false, failure };
    if (!rulesOf(consensus.state).isResilient && !rulesOf(own.state).isResilient)
      return this.#submitLegacy(job, options);
    const [number] = await Promise.all([this.#reserveNumber(spec, options), own.prepare()]);
    if (!number.ok) return number;
    // With a majority, --once tasks can start while the submitter is away. Its job log could not allow that.
    const prefersConsensus = spec.once === true && spec.assign !== 'balanced' && job.attended !== true;
    const isAgreed = needsConsensus(spec) || (prefersConsensus && number.value !== undefined);
    const store = isAgreed || own.writer === null || !rulesOf(own.state).isResilient ? consensus : own;
    if (store === consensus && (spec.assign === 'balanced' || number.value === undefined))
      return own.failure === null ? this.#submitLegacy(job, options) : { ok: false, failure: own.failure };
    const elsewhere = {
      job: (id: JobId) => (this.stores.of(id) === store ? null : (this.stores.of(id)?.state.tasks.job(id) ?? null)),
    };
    const blocked = awaitedEnd(elsewhere, spec) !== null || undefined;
    const command = { ...job, number: number.value, blocked };
    return job.attended === true ? submitAttended(store, command, options) : store.propose(command, options);
  }

  async #reserveNumber(spec: JobSpec, options: ProposeOptions): Promise<Result<JobId | undefined>> {
    const { consensus, hasMajority } = this.#options;
    const isRequired = needsConsensus(spec);
    if (!isRequired && !hasMajority()) return ok(undefined);
    let above = 0;
    for (const { state } of this.stores.all)
      for (const { id } of state.tasks.records()) if (id < firstLocalJob) above = Math.max(above, id);
    const answer = await consensus.propose(
      { type: 'job-numbered', above },
      isRequired ? options : { ...options, timeoutMs: numberMs },
    );
    if (answer.ok) return ok(answer.value.type === 'job-accepted' ? answer.value.job : undefined);
    if (!isRequired) return ok(undefined);
    if (answer.failure.code !== 'no-coordinator') return answer;
    return fail(
      'no-coordinator',
      'The job was not submitted: locks, queues and --at-once need a majority of the voters.',
      'Wait until a majority of the voters is reachable.',
    );
  }

  /** Below feature level 33 only some jobs with an explicit way of assigning go to the job log. */
  async #submitLegacy(
    { attended, ...job }: CommandOf<'job-submitted'>,
    options: ProposeOptions,
  ): Promise<Result<CommandResult>> {
    const { consensus } = this.#options;
    const { assign, once, after } = job.spec;
    const propose = (store: JobStore, command: Command) =>
      attended === true ? submitAttended(store, command, options) : store.propose(command, options);
    if (
      assign === 'balanced' ||
      (assign !== undefined && !needsConsensus(job.spec) && once !== true && after === undefined)
    ) {
      const log = assign === 'balanced' ? await this.logs.legacy() : this.logs.own;
      await log.prepare();
      return propose(log, job);
    }
    const isSigned = (): boolean => consensus.state.levels.level >= signedJobsLevel;
    if (isSigned()) return propose(consensus, job);
    // The last machine may be updated while the unsigned job is on its way.
    const answer = await propose(consensus, { ...job, signature: undefined });
    return !answer.ok && answer.failure.code === 'precondition-failed' && isSigned() ? propose(consensus, job) : answer;
  }
}

const needsConsensus = (spec: JobSpec): boolean => isLeased(spec) || spec.messages !== undefined;

/** A proposal cannot be withdrawn, so a job whose caller has left in the meantime is cancelled as soon as it is accepted. */
async function submitAttended(
  store: JobStore,
  command: Command,
  { signal }: ProposeOptions,
): Promise<Result<CommandResult>> {
  const hasLeft = (): boolean => signal?.aborted === true;
  if (hasLeft()) return fail('cancelled', 'The request was given up before it was sent.');
  const answer = await store.propose(command, { timeoutMs: untilAnsweredMs });
  if (hasLeft() && answer.ok && answer.value.type === 'job-accepted') void store.propose(abandonment(answer.value.job));
  return answer;
}
