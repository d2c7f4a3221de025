import type { NodeId, WallTime } from '../../../shared/domain/ids.ts';
import type { Attempt } from '../../../shared/domain/task.ts';
import { failedMin, failureOf, isSuspect, judgeSuspect, mayRepeat, tallyOf } from './faulty-workers.ts';
import { liveCount, type MutableTask, type Task, type WorkerStanding } from './job.ts';
import type { MutableJob } from './mutable-job.ts';
import { whyIneligible, type Worker } from './placement.ts';
import { isOccupied } from './resident-tasks.ts';
import type { TaskTable } from './task-table.ts';

/** A machine's first failures are not final while further ones follow this quickly. */
const quickFailureMs = 5_000;
/**
 * Witnesses that have not started a task of the job for this long count as unable to. The more the results suggest that
 * the command fails everywhere, the shorter the wait.
 */
const witnessWaitMs = { commandWorks: 600_000, failedOnOne: 180_000, failedOnSeveral: 45_000 };
/** The most machines that a harmless task is tried on before any of them is suspect. */
const trialMachinesMax = 3;

/** What becomes of a task whose attempt has failed. */
type Fate = NonNullable<Task['doubt']> | 'requeued' | 'failed';

export interface BlameChanges {
  readonly standings: readonly (readonly [NodeId, WorkerStanding | undefined])[];
  readonly fates: readonly (readonly [MutableTask, Fate])[];
}

interface Circumstances {
  readonly tasks: Pick<TaskTable, 'job' | 'runningOn'>;
  readonly workers: () => readonly Worker[];
  readonly at: WallTime;
}

/**
 * Decides whether a job's failures are due to its tasks or to their machines, as far as the results so far show.
 * Returns what must change, or null. It runs in the state machine, so it depends on nothing but the log.
 */
export function assessBlame(job: MutableJob, circumstances: Circumstances): BlameChanges | null {
  if (![...job.tallies.values()].some(({ failed }) => failed > 0)) return null;
  const changes = new Assessment(job, circumstances).changes();
  return changes.standings.length + changes.fates.length === 0 ? null : changes;
}

function witnessWaitMsOf({ spec, counts, tallies }: MutableJob): number {
  if (counts.succeeded > 0) return witnessWaitMs.commandWorks;
  if (tallies.size > 1) return witnessWaitMs.failedOnSeveral;
  return spec.repeatable === true ? witnessWaitMs.commandWorks : witnessWaitMs.failedOnOne;
}

class Assessment {
  readonly #job: MutableJob;
  readonly #at: WallTime;
  readonly #waitMs: number;
  /** The machines that could show who is to blame: they can take tasks, and are not suspect themselves. */
  readonly #witnesses: readonly NodeId[];
  readonly #liveCounts = new Map<NodeId, number>();
  #latelySuccessful: ReadonlySet<NodeId> | undefined;
  readonly #tasks: Circumstances['tasks'];
  readonly #standings = new Map<NodeId, WorkerStanding>();
  readonly #failed: readonly MutableTask[];
  /** The number of waiting tasks whose last attempt has not failed. */
  readonly #ordinaryCount: number;
  /** The one task that is repeated to find out, if the job has no others left. */
  readonly #probe: Task | undefined;

  constructor(job: MutableJob, { tasks, workers, at }: Circumstances) {
    this.#job = job;
    this.#tasks = tasks;
    this.#at = at;
    this.#waitMs = witnessWaitMsOf(job);
    const isSubmitterAway = !workers().some(({ node }) => node === job.submitter);
    const unjudged = { ...job, tallies: new Map() };
    this.#witnesses = workers()
      .filter((worker) => !isSuspect(tallyOf(job, worker.node)) && whyIneligible(unjudged, worker) === null)
      .filter((worker) => !isOccupied(tasks, worker, job))
      .map(({ node }) => node);
    // Nobody waits for the job while its submitter is away, and a laptop that has run its tasks will do so again.
    const hasSubstitute = this.#witnesses.length > 0 || (isSubmitterAway && tallyOf(job, job.submitter).done > 0);
    for (const [node, tally] of job.tallies) {
      const verdict = isSuspect(tally) ? judgeSuspect(job, tally) : 'cleared';
      if (verdict === 'faulty' && hasSubstitute) this.#standings.set(node, 'excluded');
      else if (verdict === 'faulty' && (tally.standing === 'excluded' || this.#isRecent(tally.failedAt)))
        this.#standings.set(node, 'held');
      if (verdict === 'open' && this.#mayAwait(this.#witnesses, tally.failedAt)) this.#standings.set(node, 'held');
    }
    const doubted = [...job.waiting].flatMap((index) => job.touched.get(index) ?? []).filter(({ doubt }) => doubt);
    this.#ordinaryCount = job.counts.waiting - doubted.length;
    this.#failed = [...doubted, ...this.#reopenable()].sort((left, right) => left.index - right.index);
    const isDrained = this.#ordinaryCount + liveCount(job.counts) === 0;
    this.#probe = isDrained
      ? this.#failed.find((task) => this.#isBlamedOn(task, 'held') && this.#hopefulFor(task).length > 0)
      : undefined;
  }

  changes(): BlameChanges {
    return {
      standings: [...this.#job.tallies]
        .filter(([node, { standing }]) => standing !== this.#standings.get(node))
        .map(([node]) => [node, this.#standings.get(node)]),
      fates: this.#failed
        .map((task) => [task, this.#fateOf(task)] as const)
        .filter(([task, fate]) => fate !== (task.doubt ?? 'failed')),
    };
  }

  /** Tasks that ended before their machine was suspect. The messages of such tasks are already back in their queue. */
  *#reopenable(): Generator<MutableTask, undefined> {
    const { spec, counts, touched } = this.#job;
    if (this.#standings.size === 0 || counts.failed + counts['timed-out'] === 0 || spec.messages !== undefined) return;
    for (const task of touched.values()) {
      if (task.state !== 'failed' && task.state !== 'timed-out') continue;
      if (task.avoided.some((node) => this.#standings.has(node)) && mayRepeat(spec, task)) yield task;
    }
  }

  #fateOf(task: Task): Fate {
    const failure = failureOf(this.#job.spec, task);
    // A merge has brought a later attempt.
    if (failure === null) return 'requeued';
    if (this.#isBlamedOn(task, 'excluded')) {
      if (this.#standings.get(failure.node) === 'excluded') return 'requeued';
      if (this.#untriedBy(task).length > 0) return 'trial';
    }
    if (this.#isHarmlessToTry(task, failure)) return 'trial';
    if (this.#isBlamedOn(task, 'held')) return this.#fateWhileHeld(task);
    return this.#mayBecomeSuspect(task, failure) ? 'parked' : 'failed';
  }

  /** Tasks that have not run yet are the better test, because they repeat no side effects. */
  #fateWhileHeld(task: Task): Fate {
    if (this.#ordinaryCount > 0) return 'parked';
    const isLikelyToSucceed = this.#hopefulFor(task).some((node) => {
      const { done, failed } = tallyOf(this.#job, node);
      return done > failed;
    });
    if (isLikelyToSucceed || task === this.#probe) return 'trial';
    return liveCount(this.#job.counts) > 0 || this.#probe !== undefined ? 'parked' : 'failed';
  }

  #isHarmlessToTry(task: Task, { outcome, endedAt }: Attempt): boolean {
    const isHarmless = this.#job.spec.repeatable === true || (outcome?.type === 'broken' && outcome.inSetup === true);
    const machinesMax = this.#failedOnProven(task) ? 2 : trialMachinesMax;
    return isHarmless && task.avoided.length < machinesMax && this.#mayAwait(this.#untriedBy(task), endedAt);
  }

  /** A final failure has consequences that are hard to undo: partial results, published outcomes, a pipe that stops. */
  #mayBecomeSuspect(task: Task, { node }: Attempt): boolean {
    const { failed, failedAt = 0 } = tallyOf(this.#job, node);
    return (
      task.doubt !== undefined &&
      this.#job.spec.stopAfter === undefined &&
      !this.#failedOnProven(task) &&
      failed < failedMin &&
      Math.abs(this.#at - failedAt) < quickFailureMs &&
      failed + this.#liveOn(node) + this.#ordinaryCount >= failedMin &&
      this.#untriedBy(task).length > 0
    );
  }

  #isBlamedOn(task: Task, standing: WorkerStanding): boolean {
    return !this.#failedOnProven(task) && task.avoided.some((node) => this.#standings.get(node) === standing);
  }

  #failedOnProven({ avoided }: Task): boolean {
    return avoided.some((node) => tallyOf(this.#job, node).done > 0);
  }

  /** Empty once a trial has come back to a machine where the task had failed, because the scheduler found no other. */
  #untriedBy({ avoided, failures, broken, attempts }: Task): readonly NodeId[] {
    const runs = failures + (attempts.at(-1)?.outcome?.type === 'broken' ? broken : 0);
    if (runs > this.#job.spec.retries + avoided.length) return [];
    return this.#witnesses.filter((node) => !avoided.includes(node));
  }

  /** Leaves out machines that have only failed so far, so that a command that fails everywhere is not repeated. */
  #hopefulFor(task: Task): readonly NodeId[] {
    return this.#untriedBy(task).filter((node) => {
      const { done, failed } = tallyOf(this.#job, node);
      return done > 0 || failed === 0;
    });
  }

  #mayAwait(witnesses: readonly NodeId[], since: WallTime | null | undefined): boolean {
    return witnesses.some((node) => this.#isRecent(since) || this.#liveOn(node) > 0 || this.#hasJustSucceeded(node));
  }

  #isRecent(at: WallTime | null | undefined): boolean {
    return Math.abs(this.#at - (at ?? 0)) < this.#waitMs;
  }

  #hasJustSucceeded(witness: NodeId): boolean {
    this.#latelySuccessful ??= new Set(
      [...this.#job.touched.values()]
        .flatMap(({ attempts }) => attempts)
        .flatMap(({ node, state, endedAt }) => (state === 'succeeded' && this.#isRecent(endedAt) ? node : [])),
    );
    return this.#latelySuccessful.has(witness);
  }

  #liveOn(node: NodeId): number {
    const count =
      this.#liveCounts.get(node) ?? this.#tasks.runningOn(node).filter(({ key }) => key.job === this.#job.id).length;
    this.#liveCounts.set(node, count);
    return count;
  }
}
