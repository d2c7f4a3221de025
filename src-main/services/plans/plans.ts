import type { Plan, PlanRun, PlanTime } from '../../../shared/contract/plans.ts';
import type { CheckedSubmission } from '../../../shared/contract/tasks.ts';
import {
  FailureError,
  fail,
  failureIn,
  valueOf,
  type Failure,
  type FailureCode,
} from '../../../shared/domain/failure.ts';
import { wallTime, type ContentHash, type JobId, type NodeId, type WallTime } from '../../../shared/domain/ids.ts';
import type { MissedRuns } from '../../../shared/domain/plan.ts';
import { shellWords } from '../../../shared/domain/shell-words.ts';
import { rulesOf } from '../../core/state-machine/state.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import { pause, withBackoff } from '../common/backoff.ts';
import { NothingNew } from '../jobs/submit/done-before.ts';
import { untilAnsweredMs, type Replica } from '../log/replica.ts';
import type { KeptPlan, KeptPlans } from './kept-plans.ts';
import type { Times } from './cron-times.ts';
import { isSameSchedule } from './duplicates.ts';
import { hasNoMachineLeft } from './removed-machines.ts';
import { isOpen, stateInLog } from './run-state.ts';
import { Steps, type NewSteps } from './steps.ts';
import { readTimes, timesToCome } from './times.ts';
import type { Turn } from './turns.ts';

/** Between looks at the clock, which may stand still or be set while the machine sleeps. */
const lookMs = 20_000;
/** What begins later than this was not begun by a machine that was awake. */
const lateMs = 60_000;
/** About an hour: a full disk may have room again, and a drive may be put in. */
const tries = { firstMs: 5_000, longestMs: 600_000, triesMax: 13 };
/** Until something that happened is looked at, for steps that follow it. */
const soonMs = 100;
/** For a step that follows others, no time mends these. */
const lastingFailures: ReadonlySet<FailureCode> = new Set(['bad-input', 'not-found', 'precondition-failed']);
const runsKept = 20;
/** Whoever asks for a run now is told after this long that it has to wait. */
const nowMs = 30_000;
/** Plans for one time are shown for so long after it. */
const overMs = 7 * 24 * 3_600_000;
const doneStepMs = 3_600_000;
const waitsWords = 'It waits until a majority of the machines can accept it.';
const offWords = 'This machine was off or asleep when it was due.';

interface Submitted {
  readonly job: number;
  readonly warnings?: string[] | undefined;
}

export interface PlansOptions {
  readonly self: NodeId;
  readonly kept: KeptPlans;
  readonly replica: Replica;
  readonly clock: Clock;
  readonly logger: Logger;
  submit(
    submission: CheckedSubmission,
    options: {
      readonly signal: AbortSignal;
      readonly timeoutMs: number;
      readonly recorded: (manifest: ContentHash) => Promise<void>;
    },
  ): Promise<Submitted>;
  /** Whether results of an ended job are still on their way into their folder. */
  readonly isDelivering: (job: JobId) => boolean;
  /** Asks workers for the large results of a job that they have kept. Throws a FailureError if one cannot send them. */
  readonly fetchResults: (job: JobId, signal: AbortSignal) => Promise<unknown>;
  readonly changed: () => void;
  /** Tells whoever looks at what happened lately. */
  readonly say: (text: string) => void;
}

export interface NewPlan {
  readonly submission: CheckedSubmission;
  readonly when: PlanTime;
  readonly missed: MissedRuns;
  readonly overlap: boolean;
}

/**
 * Submits the jobs of this machine when their time comes. A run is on disk before its job is asked for, and so is the list of tasks by
 * which the log knows it: a restart at any moment neither loses a run nor has it twice.
 */
export class Plans {
  readonly #options: PlansOptions;
  readonly #end = new AbortController();
  /** Those whose turn is being dealt with. */
  readonly #busy = new Set<number>();
  readonly #steps: Steps;
  #cancelLook: (() => void) | null = null;
  #stopHearing: (() => void) | null = null;
  /** Whether a step waits for its turn, which comes with something that happens, not with time. */
  #hasSteps = false;
  #willLook = false;

  constructor(options: PlansOptions) {
    this.#options = options;
    this.#steps = new Steps(options);
  }

  start(): void {
    for (const { shown } of this.#options.kept.list()) {
      const run = shown.runs.find(({ state }) => state === 'submitting');
      if (run !== undefined) void this.#bring(shown.id, wallTime(run.dueAt), tries.triesMax);
    }
    this.#stopHearing = this.#options.replica.onJobEvent(() => this.#lookSoon());
    this.#look();
  }

  async stop(): Promise<void> {
    this.#end.abort();
    this.#stopHearing?.();
    this.#cancelLook?.();
    await this.#options.kept.close();
  }

  /** As they stand now, the oldest first. */
  list(): readonly Plan[] {
    return this.#options.kept.list().map((plan) => this.#shownNow(plan));
  }

  /** By its number, or its name. Throws `not-found`, or `bad-input` where several have the name. */
  find(selector: string): { readonly plan: Plan; readonly submission: CheckedSubmission } {
    const all = this.#options.kept.list();
    const numbered = all.filter(({ shown }) => String(shown.id) === selector);
    const [found, second] = numbered.length > 0 ? numbered : all.filter(({ shown }) => shown.name === selector);
    if (found === undefined)
      throw new FailureError(fail('not-found', `There is no plan ${selector} here.`, 'See: skein plans').failure);
    if (second !== undefined)
      throw new FailureError(
        fail('bad-input', `Several plans are called ${selector}.`, 'Give the number: skein plans').failure,
      );
    return { plan: this.#shownNow(found), submission: found.submission };
  }

  /** `existing`: the same was planned already, and nothing is added. Throws `bad-input` for a time that cannot be read or does not come. */
  async add({ submission, when, missed, overlap }: NewPlan): Promise<{ plan: Plan; existing: boolean }> {
    const { kept, clock } = this.#options;
    const since = clock.wall();
    const next = valueOf(timesToCome(when, since)).after(since);
    const { name = '', argv, cwd } = submission;
    const shown = { name, command: shellWords(argv), folder: cwd, when, nextAt: next, missed, overlap };
    const twin = kept.list().find((plan) => isSameSchedule(plan, { shown, submission }));
    if (twin !== undefined) return { plan: this.#shownNow(twin), existing: true };
    const added = await kept.add({ shown: { ...shown, state: 'active', runs: [] }, submission, since, manifest: null });
    this.#look();
    return { plan: added.shown, existing: false };
  }

  /** Jobs that follow others. `going`: the same are still going, and nothing was made. */
  async follow(steps: NewSteps): Promise<{ readonly plans: readonly Plan[]; readonly going: boolean }> {
    const { plans, going } = await this.#steps.add(steps, this.#options.clock.wall());
    this.#options.changed();
    this.#look();
    return { plans: plans.map((plan) => this.#shownNow(this.#options.kept.get(plan.shown.id) ?? plan)), going };
  }

  /** A submission made no job, because earlier jobs have made all its results. */
  noteUpToDate({ reused }: NothingNew): void {
    this.#steps.noteUpToDate(reused);
  }

  async pause(selector: string): Promise<Plan> {
    const { plan } = this.find(selector);
    if (plan.state === 'over') throw isOver(plan);
    return this.#changed(plan.id, { state: 'paused', nextAt: null });
  }

  async resume(selector: string): Promise<Plan> {
    const { plan } = this.find(selector);
    const kept = this.#options.kept.get(plan.id);
    const next = plan.nextAt ?? (kept && timesOf(kept).after(this.#options.clock.wall()));
    const isStep = kept !== null && this.#steps.turn(kept) !== null;
    if (next === null && !isStep) throw isOver(plan);
    return this.#changed(plan.id, { state: 'active', nextAt: next });
  }

  /** Submits its job at once. Throws why that is not possible; `no-coordinator` where the job comes later. */
  async now(selector: string): Promise<{ readonly job: number }> {
    const { plan } = this.find(selector);
    const hindrance = hindranceOf(plan);
    if (hindrance !== null || this.#busy.has(plan.id))
      throw new FailureError(
        fail('precondition-failed', hindrance ?? 'Its turn is just now.', `See: skein plan show ${plan.id}`).failure,
      );
    const due = this.#options.clock.wall();
    await this.#note(plan.id, {
      runs: withRun(plan.runs, { dueAt: due, state: 'submitting', job: null, reason: '' }),
      ...(plan.step === undefined ? {} : { state: 'over' }),
    });
    const answered = new AbortController();
    const failure = await Promise.race([this.#bring(plan.id, due, 1), this.#unheard(answered.signal)]);
    answered.abort();
    if (failure !== null) throw new FailureError(failure);
    const run = this.#runOf(plan.id, due);
    if (run === undefined || run.job === null)
      throw new FailureError(fail('already-exists', run?.reason ?? 'The plan was removed.').failure);
    return { job: run.job };
  }

  /** What runs already goes on. */
  async remove(selector: string): Promise<Plan> {
    const { plan } = this.find(selector);
    await this.#options.kept.remove(plan.id);
    this.#options.changed();
    return plan;
  }

  /** Many things happen at once. */
  #lookSoon(): void {
    if (!this.#hasSteps || this.#willLook) return;
    this.#willLook = true;
    this.#options.clock.setTimer(soonMs, () => {
      this.#willLook = false;
      this.#look();
    });
  }

  #look(): void {
    if (this.#end.signal.aborted) return;
    const { kept, clock } = this.#options;
    this.#cancelLook?.();
    const now = clock.wall();
    let waitMs = lookMs;
    this.#hasSteps = false;
    for (const plan of kept.list()) {
      this.#tidy(plan, now);
      const turn = plan.shown.state === 'active' ? this.#steps.turn(plan) : null;
      if (turn !== null) {
        this.#hasSteps = true;
        if (turn.type === 'waits' && turn.isDelivering) waitMs = Math.min(waitMs, soonMs);
        else void this.#takeStep(plan.shown, turn, now);
        continue;
      }
      const next = this.#nextOf(plan, now);
      if (next === null || this.#busy.has(plan.shown.id)) continue;
      if (next <= now) void this.#takeTurn(plan.shown.id, next);
      else waitMs = Math.min(waitMs, next - now);
    }
    if (kept.list().length > 0) this.#cancelLook = clock.setTimer(waitMs, () => this.#look());
  }

  /** Notes how runs have ended before the log forgets it, and takes away what is over for long. */
  #tidy(plan: KeptPlan, now: WallTime): void {
    const { id, state, runs } = plan.shown;
    const known = runs.map((run) => ({ ...run, state: stateInLog(this.#options.replica, run) ?? run.state }));
    const isOver = state === 'over' || this.#steps.turn(plan)?.type === 'missed';
    // Whoever looks for a step that has its job finds that.
    const shownMs = plan.shown.step !== undefined && known[0]?.state === 'succeeded' ? doneStepMs : overMs;
    const isOld = now - (runs[0]?.dueAt ?? now) > shownMs;
    const isStale = isOver && isOld && !known.some(isOpen) && !this.#steps.isNeeded(plan);
    // A file that stays is found again at the next start.
    if (isStale) void this.#options.kept.remove(id).catch(() => undefined);
    else if (known.some((run, at) => run.state !== runs[at]?.state)) void this.#note(id, { runs: known });
  }

  #shownNow(plan: KeptPlan): Plan {
    const { shown, manifest } = plan;
    const turn = this.#steps.turn(plan);
    const isWaiting = manifest !== null && this.#options.replica.status().coordinator === null;
    const runs = shown.runs.map((run) => {
      const state = stateInLog(this.#options.replica, run) ?? (run.state === 'going' ? 'unknown' : run.state);
      const reason = state === 'submitting' && run.reason === '' && isWaiting ? waitsWords : run.reason;
      return { ...run, state, reason };
    });
    if (shown.step === undefined) return { ...shown, runs };
    const waits =
      turn?.type === 'missed' ? `${turn.reason} ${turn.hint}`.trim() : turn?.type === 'waits' ? turn.reason : '';
    return { ...shown, runs, step: { ...shown.step, waits } };
  }

  /** Its next time. One that is further away than it should be was reckoned while the clock was wrong. */
  #nextOf(plan: KeptPlan, now: WallTime): WallTime | null {
    const { id, runs } = plan.shown;
    if (plan.shown.nextAt === null) return null;
    const next = wallTime(plan.shown.nextAt);
    if (next <= now) return next;
    const sooner = timesOf(plan).after(now);
    if (sooner === null || sooner >= next || runs.some(({ dueAt }) => dueAt === sooner)) return next;
    void this.#note(id, { nextAt: sooner });
    return sooner;
  }

  async #takeStep({ id, name, runs }: Plan, turn: Turn, now: WallTime): Promise<void> {
    if (turn.type === 'waits' || (turn.type === 'missed' && runs.length > 0)) return;
    const isMissed = turn.type === 'missed';
    const run: PlanRun = {
      ...{ dueAt: now, state: isMissed ? 'left-out' : 'submitting', job: null },
      reason: isMissed ? turn.reason : '',
    };
    const noted = this.#note(id, { state: isMissed ? 'active' : 'over', runs: [run] });
    if (isMissed) this.#options.say(`${name === '' ? `Plan ${id}` : name} was left out: ${turn.reason}`);
    await noted;
    if (!isMissed) await this.#bring(id, now, tries.triesMax);
  }

  async #takeTurn(id: number, due: WallTime): Promise<void> {
    const { kept, replica, clock, say } = this.#options;
    const isLate = clock.wall() - due > lateMs;
    this.#busy.add(id);
    // After a sleep this machine does not know yet how the run before has ended.
    if (this.#hindranceOf(id) !== null) await replica.readIndex(this.#end.signal);
    this.#busy.delete(id);
    const plan = kept.get(id);
    if (plan === null || plan.shown.nextAt !== due || this.#end.signal.aborted) return;
    const hindrance = this.#hindranceOf(id) ?? (isLate && plan.shown.missed === 'skip' ? offWords : null);
    const run: PlanRun = {
      dueAt: due,
      state: hindrance === null ? 'submitting' : 'left-out',
      job: null,
      reason: hindrance ?? '',
    };
    const next = timesOf(plan).after(clock.wall());
    await this.#note(id, {
      nextAt: next,
      state: next === null ? 'over' : 'active',
      runs: withRun(plan.shown.runs, run),
    });
    if (hindrance === null) void this.#bring(id, due, tries.triesMax);
    // Many in a row are one piece of news.
    else if (plan.shown.runs[0]?.state !== 'left-out') say(`${nameOf(plan.shown)} was left out: ${hindrance}`);
    this.#look();
  }

  /** Submits the job of a run, however long nobody can accept it. Answers why not when it has been refused so many times. */
  async #bring(id: number, due: WallTime, triesMax: number): Promise<Failure | null> {
    const { kept, clock, logger, say } = this.#options;
    const begun = clock.wall();
    const tried: { last: Failure | null } = { last: null };
    const isDone = await withBackoff(clock, { ...tries, triesMax }, this.#end.signal, async () => {
      tried.last = await this.#submit(id, due, begun);
      if (tried.last === null) return true;
      if (hasNoMachineLeft(tried.last)) return false;
      if (kept.get(id)?.shown.step !== undefined && lastingFailures.has(tried.last.code)) return false;
      await this.#noteRun(id, due, { reason: `${tried.last.message} It is tried again.` });
      return null;
    });
    const { last } = tried;
    if (isDone === true || last === null || this.#end.signal.aborted) return null;
    await this.#noteRun(id, due, { state: 'refused', reason: [last.message, last.hint].join(' ').trim() });
    const plan = kept.get(id);
    if (plan !== null) say(`${nameOf(plan.shown)} could not be submitted: ${last.message}`);
    logger.warn('a planned job could not be submitted', { plan: id, reason: last.message });
    return last;
  }

  /** Null when its job is in the log, or when nobody wants it any more. */
  async #submit(id: number, due: WallTime, begun: WallTime): Promise<Failure | null> {
    const { kept, clock } = this.#options;
    const plan = kept.get(id);
    if (plan === null) return null;
    try {
      const known = await this.#knownJob(plan);
      const { job, warnings = [] }: Submitted = known === null ? await this.#newJob(plan) : { job: known };
      const waited = clock.wall() - begun > lateMs ? 'It came late: nobody could accept it when it was due.' : '';
      const reason = begun - due > lateMs ? offWords : waited;
      await this.#noteRun(id, due, { state: 'going', job, reason, ...(warnings.length > 0 && { warnings }) });
      return null;
    } catch (error) {
      if (!(error instanceof NothingNew)) return failureIn(error);
      const reason = error.failure.message;
      if (plan.shown.step === undefined) await this.#noteRun(id, due, { state: 'left-out', reason });
      else {
        // The steps after it go on, with the results of earlier runs.
        this.noteUpToDate(error);
        await this.#noteRun(id, due, { state: 'succeeded', reason }, { reused: error.reused });
      }
      return null;
    }
  }

  async #newJob(plan: KeptPlan): Promise<Submitted> {
    const { kept, submit, fetchResults, isDelivering, clock } = this.#options;
    const { signal } = this.#end;
    const sources = this.#steps.sourcesOf(plan);
    for (const job of sources) await fetchResults(job, signal);
    while (sources.some(isDelivering) && !signal.aborted) await pause(clock, soonMs, signal);
    // Fetching may take long.
    if (signal.aborted || kept.get(plan.shown.id) === null)
      throw new FailureError(fail('cancelled', 'The step was stopped while it waited for results.').failure);
    const recorded = (manifest: ContentHash): Promise<void> => kept.change(plan.shown.id, { manifest });
    const submission = plan.shown.step === undefined ? plan.submission : this.#steps.submission(plan);
    return submit({ ...submission, skipOwnResults: true }, { signal, timeoutMs: untilAnsweredMs, recorded });
  }

  /** The job that was asked for before a restart, if it has come to the log. Throws while nobody can say. */
  async #knownJob({ manifest, submission }: KeptPlan): Promise<JobId | null> {
    if (manifest === null) return null;
    const { replica, self } = this.#options;
    const { assign, lock, atOnce, once, each } = submission;
    const isOrdinary = (lock ?? atOnce) === undefined && once !== true && each.type !== 'messages';
    // This machine's own job log is always up to date. Only the consensus log may hold more than is known here.
    if (assign !== 'balanced' && !(isOrdinary && rulesOf(replica.state()).isResilient))
      valueOf(await replica.readIndex(this.#end.signal));
    const jobs = replica.state().tasks.jobs();
    return jobs.find((job) => job.submitter === self && job.manifest === manifest)?.id ?? null;
  }

  /** A person does not wait for a majority for as long as a plan does. */
  async #unheard(answered: AbortSignal): Promise<Failure> {
    const { clock, replica } = this.#options;
    const hasCoordinator = (): boolean => replica.status().coordinator !== null;
    while ((await pause(clock, nowMs, answered)) && hasCoordinator());
    return fail('no-coordinator', 'Nobody can accept the job now.', 'It begins as soon as a majority is back.').failure;
  }

  #hindranceOf(id: number): string | null {
    const plan = this.#options.kept.get(id);
    return plan === null ? null : hindranceOf(this.#shownNow(plan));
  }

  #runOf(id: number, due: WallTime): PlanRun | undefined {
    return this.#options.kept.get(id)?.shown.runs.find((run) => run.dueAt === due);
  }

  async #noteRun(
    id: number,
    due: WallTime,
    change: Partial<PlanRun>,
    more: Pick<KeptPlan, 'reused'> = {},
  ): Promise<void> {
    const { kept } = this.#options;
    const runs = kept.get(id)?.shown.runs.map((run) => (run.dueAt === due ? { ...run, ...change } : run));
    if (runs !== undefined)
      await this.#note(id, { runs }, change.state === undefined ? {} : { ...more, manifest: null });
  }

  /** In force at once. What a full disk does not take comes with the next change; no job is asked for before that. */
  async #note(id: number, shown: Partial<Plan>, more: Partial<Omit<KeptPlan, 'shown'>> = {}): Promise<void> {
    const { kept, logger, changed } = this.#options;
    const written = kept.change(id, { ...more, shown });
    changed();
    await written.catch((error: unknown) =>
      logger.warn('a plan could not be noted', { plan: id, reason: failureIn(error).message }),
    );
  }

  async #changed(id: number, shown: Partial<Plan>): Promise<Plan> {
    await this.#options.kept.change(id, { shown });
    this.#options.changed();
    this.#look();
    return this.find(String(id)).plan;
  }
}

const never: Times = { after: () => null };

const timesOf = ({ shown, since }: KeptPlan): Times =>
  shown.when.type === 'after' ? never : valueOf(readTimes(shown.when, since));

const nameOf = ({ id, name }: Plan): string => (name === '' ? `Plan ${id}` : `“${name}”`);

/** Those that are not over stay: others wait for them. */
const withRun = (runs: readonly PlanRun[], run: PlanRun): PlanRun[] => [
  run,
  ...runs.filter((earlier, at) => at < runsKept - 1 || isOpen(earlier)),
];

/** What keeps a plan from running another time. */
function hindranceOf({ runs, overlap }: Plan): string | null {
  if (runs.some(({ state }) => state === 'submitting')) return 'The run before is not submitted yet.';
  const going = overlap ? undefined : runs.find(({ state }) => state === 'going');
  return going === undefined ? null : `Job ${going.job ?? ''} of the run before is still going.`;
}

const isOver = ({ id }: Plan): FailureError =>
  new FailureError(
    fail('precondition-failed', `Plan ${id} is over: its time does not come again.`, 'Submit it anew.').failure,
  );
