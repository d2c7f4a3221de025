import type { JobId, NodeId } from '../../../shared/domain/ids.ts';
import { CostModel, type RunningWork } from './cost-model.ts';
import type { LiveAttempt } from './job.ts';
import { transferOrder } from './measurements.ts';
import { addResources, fitsCapacity, noResources, subtractResources } from './task-resources.ts';
import { capacityFor, resourcesOn, type WorkerAllocation } from './worker-choosers.ts';

/** The expected course of one task on one machine, in milliseconds from now. */
export interface TaskTimes {
  readonly node: NodeId;
  /** When a slot is free for it. */
  readonly slotMs: number;
  /** When its inputs have arrived. */
  readonly readyMs: number;
  /** When its process has ended. */
  readonly exitMs: number;
  /** When its results have reached the submitter. */
  readonly doneMs: number;
}

/** A link, as the transfers that are queued on it: when the first can start, and how long they take together. */
interface LinkQueue {
  readonly fromMs: number;
  readonly busyMs: number;
}

const emptyQueue: LinkQueue = { fromMs: Infinity, busyMs: 0 };
const enqueue = (queue: LinkQueue, fromMs: number, ms: number): LinkQueue =>
  ms === 0 ? queue : { fromMs: Math.min(queue.fromMs, fromMs), busyMs: queue.busyMs + ms };
const endAfter = (queue: LinkQueue, fromMs: number, ms: number): number =>
  ms === 0 ? fromMs : Math.max(fromMs, Math.min(queue.fromMs, fromMs) + queue.busyMs) + ms;

interface Links {
  readonly inputRate: number;
  readonly resultRate: number;
  inputs: LinkQueue;
  results: LinkQueue;
}

interface MachineTimeline extends Links {
  /** When each of the slots that the job can use is free, in ascending order. */
  slots: readonly number[];
  /** When the shared inputs have arrived and the job's programs are installed; null until a task needs them. */
  sharedMs: number | null;
}

/** What a task has yet to download. */
interface Download {
  readonly bytes: number;
  /** The part of `bytes` that is shared input. */
  readonly sharedBytes: number;
  readonly notBeforeMs: number;
}

/** A worker reports a download within this time of the assignment. Otherwise it needs none. */
const fetchReportMs = 1_000;

/** An installation counts as stuck once it takes this many times as long as expected. */
const slowInstallFactor = 4;

export const isUnstarted = ({ state }: LiveAttempt): boolean => state === 'assigned' || state === 'fetching';

/**
 * A simulation of the rest of one job. Each task takes a slot, and its files pass through two links: the submitter's,
 * which all machines share, and its worker's.
 */
export class Timeline {
  readonly model: CostModel;
  readonly #attempts = new Map<LiveAttempt, TaskTimes>();
  readonly #machines = new Map<NodeId, MachineTimeline>();
  readonly #submitter: Links;
  /** Workers pass the shared inputs on to each other, so that they cross the submitter's link about once. */
  #isSharedSent = false;

  /** Starts with the attempts that the machines have now, except for those in `without`. */
  constructor(
    work: RunningWork,
    model: CostModel,
    allocations: readonly WorkerAllocation[],
    without: ReadonlySet<LiveAttempt> = new Set(),
  ) {
    this.model = model;
    const leftMs = runLeftMsOf(work, model);
    const idle = { inputs: emptyQueue, results: emptyQueue };
    for (const allocation of allocations) {
      const { node } = allocation.worker;
      const rates = { inputRate: model.inputRate(node), resultRate: model.resultRate(node) };
      const slots = slotTimes(work, model, allocation, leftMs);
      this.#machines.set(node, { ...idle, ...rates, slots, sharedMs: null });
    }
    const remote = [...this.#machines].flatMap(([node, links]) => (node === model.job.submitter ? [] : links));
    const best = (rate: 'inputRate' | 'resultRate'): number => Math.max(1, ...remote.map((links) => links[rate]));
    const inputRate = model.sharedInputRate() === Infinity ? best('inputRate') : model.sharedInputRate();
    this.#submitter = { ...idle, inputRate, resultRate: best('resultRate') };
    const attempts = model.attempts.filter((attempt) => !without.has(attempt));
    for (const attempt of attempts) if (!isUnstarted(attempt)) this.#addStarted(work, attempt);
    this.#addUnstarted(work, attempts.filter(isUnstarted));
  }

  /** The expected course of the job's current attempts. */
  get attempts(): ReadonlyMap<LiveAttempt, TaskTimes> {
    return this.#attempts;
  }

  /** The course of a task if it were the next to be assigned to the machine. */
  timesOn(node: NodeId, index: number | null, download = this.#downloadFor(node, index)): TaskTimes {
    const machine = this.#machines.get(node);
    if (machine === undefined) return never(node);
    const slotMs = machine.slots[0] ?? Infinity;
    const installMs = machine.sharedMs === null ? this.model.installMs(node) : 0;
    const arrivedMs = Math.max(
      machine.sharedMs ?? 0,
      download.notBeforeMs,
      endAfter(machine.inputs, 0, download.bytes / machine.inputRate),
      endAfter(this.#submitter.inputs, 0, this.#submitterMs(download)),
    );
    const readyMs = arrivedMs + installMs;
    const exitMs = Math.max(slotMs, readyMs) + this.model.runMs(node, index);
    const doneMs = this.#uploadedMs(machine, exitMs, this.model.resultBytes(node, index));
    return { node, slotMs, readyMs, exitMs, doneMs };
  }

  /** The course of a task on the machine that would finish it first; null if none is expected to. */
  soonest(index: number | null, mayTake: (node: NodeId) => boolean = () => true): TaskTimes | null {
    let best: TaskTimes | null = null;
    for (const node of this.#machines.keys()) {
      const times = mayTake(node) ? this.timesOn(node, index) : null;
      if (times !== null && times.doneMs < (best?.doneMs ?? Infinity)) best = times;
    }
    return best;
  }

  add(node: NodeId, index: number | null, download = this.#downloadFor(node, index)): TaskTimes {
    const times = this.timesOn(node, index, download);
    const machine = this.#machines.get(node);
    if (machine === undefined) return times;
    machine.slots = [...machine.slots.slice(1), times.exitMs].sort((left, right) => left - right);
    machine.inputs = enqueue(machine.inputs, 0, download.bytes / machine.inputRate);
    this.#submitter.inputs = enqueue(this.#submitter.inputs, 0, this.#submitterMs(download));
    machine.sharedMs ??= download.sharedBytes + this.model.installMs(node) === 0 ? 0 : times.readyMs;
    this.#isSharedSent ||= download.sharedBytes > 0;
    this.#addUpload(machine, times.exitMs, this.model.resultBytes(node, index));
    return times;
  }

  #downloadFor(node: NodeId, index: number | null): Download {
    const sharedBytes = this.#machines.get(node)?.sharedMs === null ? this.model.sharedBytes(node) : 0;
    return { bytes: sharedBytes + this.model.inputBytes(node, index), sharedBytes, notBeforeMs: 0 };
  }

  #submitterMs({ bytes, sharedBytes }: Download): number {
    return (bytes - (this.#isSharedSent ? sharedBytes : 0)) / this.#submitter.inputRate;
  }

  #uploadedMs(machine: Links, exitMs: number, bytes: number): number {
    const through = ({ results, resultRate }: Links): number => endAfter(results, exitMs, bytes / resultRate);
    return Math.max(through(machine), through(this.#submitter));
  }

  #addUpload(machine: Links, exitMs: number, bytes: number): void {
    for (const links of [machine, this.#submitter])
      links.results = enqueue(links.results, exitMs, bytes / links.resultRate);
  }

  #addStarted({ measured }: RunningWork, attempt: LiveAttempt): void {
    const { node, key, state } = attempt;
    const { submitter } = this.model.job;
    const machine = this.#machines.get(node) ?? this.#submitter;
    const exitMs = state === 'running' ? this.model.runLeftMs(attempt) : 0;
    const upload = state === 'running' || node === submitter ? null : measured.transferTo(submitter, key);
    const bytes = upload === null ? this.model.resultBytes(node, key.index) : upload.total - upload.bytes;
    const doneMs = Math.max(this.#uploadedMs(machine, exitMs, bytes), upload?.stalledMs ?? 0);
    this.#addUpload(machine, exitMs, bytes);
    this.#attempts.set(attempt, { node, slotMs: 0, readyMs: 0, exitMs, doneMs });
  }

  /** A download that has stalled is assumed to stall as long again. */
  #addUnstarted({ measured }: RunningWork, attempts: readonly LiveAttempt[]): void {
    const { model } = this;
    const downloads = attempts.map((attempt) => {
      const { node, key, state } = attempt;
      const transfer = measured.transferTo(node, key);
      const needsNone = state === 'assigned' && model.elapsedMs(attempt, 'assignedAt') > fetchReportMs;
      const expected = needsNone ? 0 : model.sharedBytes(node) + model.inputBytes(node, key.index);
      const left = transfer === null ? expected : transfer.total - transfer.bytes;
      const order = transferOrder(left, model.elapsedMs(attempt, 'assignedAt'));
      // Without a download, an attempt that leaves a slot idle is stuck on something else, such as a full disk.
      const isStuck = node !== model.job.submitter && this.#machines.get(node)?.slots[0] === 0 && state === 'fetching';
      const stuckMs = isStuck
        ? model.elapsedMs(attempt, 'assignedAt') - fetchReportMs - slowInstallFactor * model.installMs(node)
        : 0;
      return { attempt, left, order, notBeforeMs: transfer?.stalledMs ?? stuckMs };
    });
    downloads.sort((one, other) => one.order - other.order || one.attempt.key.token - other.attempt.key.token);
    for (const { attempt, left, notBeforeMs } of downloads) {
      const { node, key } = attempt;
      const sharedLeft = Math.min(model.sharedBytes(node), Math.max(0, left - model.inputBytes(node, key.index)));
      const sharedBytes = this.#machines.get(node)?.sharedMs === null ? sharedLeft : 0;
      const bytes = left - sharedLeft + sharedBytes;
      this.#attempts.set(attempt, this.add(node, key.index, { bytes, sharedBytes, notBeforeMs }));
    }
  }
}

const never = (node: NodeId): TaskTimes => ({ node, slotMs: Infinity, readyMs: 0, exitMs: Infinity, doneMs: Infinity });

/** Returns how long an attempt of any job still needs its slot. Nobody waits for another job of unknown duration. */
function runLeftMsOf(work: RunningWork, own: CostModel): (attempt: LiveAttempt) => number {
  const models = new Map<JobId, CostModel | null>([[own.job.id, own]]);
  return (attempt) => {
    const job = models.has(attempt.key.job) ? null : work.tasks.job(attempt.key.job);
    if (job !== null) models.set(job.id, work.tasks.expected(job).isCertain ? new CostModel(work, job) : null);
    return models.get(attempt.key.job)?.runLeftMs(attempt) ?? Infinity;
  };
}

/** When the machine has room for one, two and more of the job's tasks, not counting those that have yet to start. */
function slotTimes(
  { tasks }: RunningWork,
  { job }: CostModel,
  { worker, used }: WorkerAllocation,
  leftMs: (attempt: LiveAttempt) => number,
): readonly number[] {
  const releases = tasks
    .runningOn(worker.node)
    .map((attempt) => ({
      takes: { ...attempt.takes, peakBytes: worker.memory?.heldBy(attempt) ?? 0 },
      atMs: attempt.key.job === job.id && isUnstarted(attempt) ? 0 : leftMs(attempt),
    }))
    .sort((left, right) => left.atMs - right.atMs);
  const capacity = capacityFor(worker, job.submitter);
  const request = resourcesOn(worker, job);
  const slots: number[] = [];
  let taken = used;
  for (const { takes, atMs } of [{ takes: noResources, atMs: 0 }, ...releases]) {
    taken = subtractResources(taken, takes);
    for (; fitsCapacity(capacity, taken, request); taken = addResources(taken, request)) slots.push(atMs);
  }
  return slots;
}
