import { whyLimited } from '../../../shared/domain/accept-limits.ts';
import type { JobId, LockName, NodeId, SessionId } from '../../../shared/domain/ids.ts';
import { roughTime } from '../../../shared/domain/rough-time.ts';
import type { JobSpec } from '../../../shared/domain/task.ts';
import type { Assignment } from './commands.ts';
import { awaitedEnd } from './following.ts';
import type { Job, Task } from './job.ts';
import type { MutableJob } from './mutable-job.ts';
import { asksFor, hasRoom } from './job.ts';
import { isPreferred, lacksFor, lackWords, PreferredFirst } from './needs.ts';
import { nowhere, Reckoning, type Reckoned, type RunningWork } from './reckoning.ts';
import {
  CheapestFirst,
  freeSlots,
  FullestFirst,
  InTurn,
  NearestFirst,
  offerFor,
  OwnMachine,
  seatsOf,
} from './seats.ts';
import type { Chooser, Seat, Worker } from './seats.ts';
import { hasSpace, plus, shareOf, wishOf, type Share } from './share.ts';
import { SoonestFirst } from './soonest-first.ts';
import type { TaskTable } from './task-table.ts';
import { Turns, urgencyOf } from './turns.ts';
import { whyUnfit } from './unfit.ts';

export type { Worker } from './seats.ts';

export interface PlacementView extends RunningWork {
  readonly tasks: RunningWork['tasks'] & Pick<TaskTable, 'waitingJobs' | 'attemptsUnder' | 'takenOn' | 'coresUsedFor'>;
  readonly workers: readonly Worker[];
  isLockFree(name: LockName): boolean;
  /** The worker's session in the log that holds the job; null if that log can assign nothing to it now. */
  sessionFor(job: Job, worker: Worker): SessionId | null;
  /** The waiting tasks of a job that may be assigned now, in order. */
  candidates(job: MutableJob): Iterator<Task>;
  /** How busy a machine says it is, 0 to 1; null when nothing was heard. */
  loadOf(node: NodeId): number | null;
  /** How many tasks of a job a machine may have for each slot: where they end soon, the next ones wait there. */
  perSlot(job: JobId, worker: Worker): number;
  /** Where the round of `round-robin` jobs goes on: what the last call answered as `roundRobinNext`; 0 at first. */
  readonly roundRobinFrom: number;
}

export interface Placement {
  readonly assignments: readonly Assignment[];
  readonly roundRobinNext: number;
}

/** Waiting tasks of one job looked at per call that only wait for another machine than the free ones. */
const skippedTasksMax = 256;

/** Where the tasks of a job may go. Made when its turn comes: most jobs get none in a full swarm. */
interface Plan {
  /** Machines that may run the job, free or not. */
  readonly mayRun: ReadonlySet<NodeId>;
  readonly seats: readonly Seat[];
  readonly chooser: Chooser;
  readonly reckoning: Reckoning | null;
  readonly tasks: Iterator<Task>;
  skipped: number;
}

/**
 * Chooses machines for waiting tasks, `limit` at most, in the order of `turns.ts`; within a job, tasks that wait again go before
 * untouched ones.
 *
 * While nothing but brief tasks waits, a machine gets the next ones before it is free: else it would be idle while the
 * log hears of each end, and while files come.
 */
export function place(view: PlacementView, limit: number, waiting = waitingFor(view)): Placement {
  if (waiting.length === 0) return { assignments: [], roundRobinNext: view.roundRobinFrom };
  const perSlot = (worker: Worker): number => perSlotOf(view, waiting, worker);
  const seats = seatsOf(view.workers, (node) => view.tasks.takenOn(node), view.loadOf, perSlot);
  let slotsFree = seats.reduce((sum, seat) => sum + freeSlots(seat), 0);
  let roundRobinNext = view.roundRobinFrom;
  const assignments: Assignment[] = [];
  const locksTaken = new Set<LockName>();
  const given = new Map<JobId, number>();
  const plans = new Map<JobId, Plan>();
  const turns = new Turns(waiting, (submitter) => view.tasks.coresUsedFor(submitter));
  const placeOne = (job: MutableJob): number => {
    const { lock, policy } = job.spec;
    if (isLockTaken(view, lock, locksTaken) || !hasRoom(job, given.get(job.id))) return 0;
    const plan = plans.get(job.id) ?? planFor(view, job, seats, waiting);
    plans.set(job.id, plan);
    const chosen = next(plan, roundRobinNext);
    if (chosen === null) return 0;
    assignments.push(assignmentOf(view, job, plan, chosen.seat, chosen.task));
    const takes = shareOf(job.spec);
    chosen.seat.used = plus(chosen.seat.used, takes);
    slotsFree -= takes.slots;
    if (policy === 'round-robin') roundRobinNext = (chosen.seat.order + 1) % seats.length;
    if (lock !== null) locksTaken.add(lock);
    given.set(job.id, (given.get(job.id) ?? 0) + 1);
    return takes.cores;
  };
  while (assignments.length < limit && slotsFree > 0 && turns.next(placeOne));
  return { assignments, roundRobinNext };
}

/** The least that any of these jobs allows. */
function perSlotOf(view: PlacementView, waiting: readonly Job[], worker: Worker): number {
  let least = Number.POSITIVE_INFINITY;
  for (const { id } of waiting) {
    least = Math.min(least, view.perSlot(id, worker));
    if (least === 1) break;
  }
  return least;
}

/** Jobs with waiting tasks that are neither held nor waiting for other jobs. */
export const waitingFor = ({ tasks }: Pick<PlacementView, 'tasks'>): readonly MutableJob[] =>
  [...tasks.waitingJobs()].filter(
    ({ spec, arranged, blocked }) => arranged?.held !== true && blocked !== true && awaitedEnd(tasks, spec) === null,
  );

/** A job, or one that is yet to be submitted. */
type Askable = Pick<Job, 'spec' | 'submitter' | 'rejectedBy' | 'lacking'> & Partial<Pick<Job, 'manifest' | 'tallies'>>;

/** Whether a machine has room for one task more of a job. */
export const isFreeFor = (job: Pick<Job, 'spec' | 'submitter'>, worker: Worker, taken: Share): boolean =>
  hasSpace(offerFor(worker, job.submitter), taken, shareOf(job.spec));

/** Why a machine may not run a job however free it is, in words; null when it may. */
export function whyNot(job: Askable, worker: Worker): string | null {
  const { slots } = job.spec;
  if (!asksFor(job.spec, worker.node))
    return job.spec.notOn?.includes(worker.node) === true
      ? 'the job is kept off it'
      : 'the job asks for another machine';
  const lacks = lacksFor(job.spec, worker.facts);
  if (lacks.length > 0) return lacks.join(', ');
  if (worker.slots === 0) return 'runs no tasks';
  if (worker.slots < slots)
    return `has ${worker.slots} ${worker.slots === 1 ? 'slot' : 'slots'}, a task of this job takes ${slots}`;
  if (!isAccepted(job.submitter, worker)) return 'its owner does not accept work from the submitting machine';
  if (job.lacking.has(worker.node)) return lackWords(job.spec);
  const why = job.rejectedBy.get(worker.node) ?? whyUnfit(job, worker.node);
  if (why !== null || worker.limits === undefined || worker.node === job.submitter) return why;
  return whyLimited(worker.limits, job);
}

/** The same machine if its owner let everybody run everything. */
export const withoutOwner = (worker: Worker): Worker => ({
  ...worker,
  accepts: { from: 'everyone' },
  limits: undefined,
});

function isAccepted(submitter: NodeId, { node, accepts }: Worker): boolean {
  if (node === submitter || accepts.from === 'everyone') return true;
  return accepts.from === 'listed' && accepts.members.includes(submitter);
}

function isLockTaken(view: PlacementView, lock: LockName | null, taken: ReadonlySet<LockName>): boolean {
  if (lock === null) return false;
  return taken.has(lock) || view.tasks.attemptsUnder(lock) > 0 || !view.isLockFree(lock);
}

function planFor(view: PlacementView, job: MutableJob, seats: readonly Seat[], waiting: readonly Job[]): Plan {
  const able = seats.filter(({ worker }) => view.sessionFor(job, worker) !== null && whyNot(job, worker) === null);
  const reckoned = reckon(view, job, able, waiting);
  return {
    mayRun: new Set(able.map((seat) => seat.worker.node)),
    seats: able,
    chooser: chooserFor(job, able, reckoned),
    reckoning: reckoned?.reckoning ?? null,
    tasks: view.candidates(job),
    skipped: 0,
  };
}

function chooserFor(job: Job, able: readonly Seat[], reckoned: Reckoned | null): Chooser {
  const { spec } = job;
  if (spec.eachMachine === true) return new OwnMachine(able, wishOf(job), spec.among ?? []);
  const preferred = able.filter(({ worker }) => isPreferred(spec, worker));
  if (preferred.length === 0 || preferred.length === able.length) return plainChooserFor(job, able, reckoned);
  const others = able.filter(({ worker }) => !isPreferred(spec, worker));
  const withoutWait = reckoned === null ? null : { ...reckoned, tooSlow: nowhere };
  return new PreferredFirst(plainChooserFor(job, preferred, withoutWait), plainChooserFor(job, others, reckoned));
}

function plainChooserFor(job: Job, able: readonly Seat[], reckoned: Reckoned | null): Chooser {
  const { spec } = job;
  const takes = wishOf(job);
  if (spec.assign === 'decentralized') return new NearestFirst(able, takes, spec.name);
  if (reckoned !== null) return new SoonestFirst(able, takes, reckoned);
  if (spec.policy === 'round-robin') return new InTurn(able, takes);
  if (spec.policy === 'pack') return new FullestFirst(able, takes);
  return new CheapestFirst(able, takes, spec.policy === 'spread' ? ({ used }) => used.slots : undefined);
}

/** When tasks of a job would be done at each machine that may run it; null where that does not count. */
export function reckon(view: RunningWork, job: Job, able: readonly Seat[], waiting: readonly Job[]): Reckoned | null {
  const { assign, eachMachine, policy } = job.spec;
  if (policy !== 'fastest' || assign === 'decentralized' || eachMachine === true) return null;
  const reckoning = new Reckoning(view, job);
  return { reckoning, tooSlow: reckoning.tooSlow(able, job, rivalsOf(job, waiting)) };
}

/** Those that may get the places that a job waits for. One by one: a few are enough to know that there is no point in waiting. */
function* rivalsOf(job: Job, waiting: readonly Job[]): Generator<Job, undefined> {
  for (const other of waiting) if (other.id !== job.id && urgencyOf(other) >= urgencyOf(job)) yield other;
}

/** The next task of a job that has a machine now; null when none has, for the rest of this call. */
function next(plan: Plan, roundRobinFrom: number): { readonly seat: Seat; readonly task: Task } | null {
  while (plan.skipped < skippedTasksMax && !plan.chooser.isExhausted()) {
    const step = plan.tasks.next();
    if (step.done === true) return null;
    const seat = plan.chooser.choose(avoidedFor(plan, step.value), roundRobinFrom, step.value);
    if (seat !== null) return { seat, task: step.value };
    plan.skipped += 1;
  }
  return null;
}

/** Machines the task failed on, unless it failed on every one that may run it: then it starts over. */
function avoidedFor({ mayRun, seats }: Plan, task: Task): ReadonlySet<NodeId> {
  // A task that was handed back must not be queued behind others again.
  if (task.attempts.at(-1)?.outcome?.type === 'returned')
    return new Set(seats.flatMap(({ worker, used }) => (used.slots < worker.slots ? [] : worker.node)));
  if (task.avoided.length === 0) return nowhere;
  const avoided = new Set(task.avoided);
  for (const node of mayRun) if (!avoided.has(node)) return avoided;
  return nowhere;
}

function assignmentOf({ tasks, sessionFor }: PlacementView, job: Job, plan: Plan, seat: Seat, task: Task): Assignment {
  const { worker } = seat;
  const attempt = task.attemptCount + 1;
  return {
    job: job.id,
    index: task.index,
    attempt,
    node: worker.node,
    session: sessionFor(job, worker) ?? worker.session,
    reason: `${isPreferred(job.spec, worker) ? 'preferred by the job, ' : ''}${reasonFor(job, plan, seat, task)}${tasks.filesOf(job)?.words(worker.node) ?? ''}`,
  };
}

/** Tasks that wait for a slot there use none. */
export const usageOf = ({ slots }: Worker, used: Share): string =>
  `${Math.min(used.slots, slots)} of ${slots} slots used`;

function wayOf({ assign, policy }: JobSpec, isReckoned: boolean): string {
  if (assign === 'decentralized') return 'nearest with room';
  if (policy === 'round-robin') return 'next in turn';
  if (policy === 'pack') return 'fullest with room';
  if (policy === 'spread') return 'fewest tasks';
  return isReckoned ? 'soonest done' : 'least busy';
}

function reasonFor(job: Job, { mayRun, reckoning }: Plan, { worker, used, foreignLoad }: Seat, task: Task): string {
  const runMs = reckoning?.knownMs(worker.node) ?? null;
  const choice =
    job.spec.eachMachine === true
      ? 'the task of this machine'
      : job.spec.on !== null
        ? 'the job asks for this machine'
        : mayRun.size === 1
          ? 'the only machine that may run it'
          : `${wayOf(job.spec, runMs !== null)} of ${mayRun.size} machines`;
  const time = runMs === null ? '' : `, in about ${roughTime(runMs)}`;
  const load = foreignLoad > 0 ? `, other load ${Math.round(foreignLoad * 100)} %` : '';
  const away = task.avoided.length > 0 ? '; kept away from machines it failed on where possible' : '';
  return `${choice}${time} (${usageOf(worker, used)}${load})${away}`;
}
