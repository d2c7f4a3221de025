import { byteAmount } from '../../../../../shared/domain/byte-sizes.ts';
import { FailureError } from '../../../../../shared/domain/failure.ts';
import type { JobSpec } from '../../../../../shared/domain/task.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { traitsOf } from '../../../../core/tasks/job-kinds.ts';
import type { Clock } from '../../../../ports/clock.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';
import { pause } from '../../../common/backoff.ts';
import { ConcurrencyLimiter } from '../../../common/concurrency.ts';

/** Smaller amounts are not checked, because they fit into the space that the machine keeps free anyway. */
const uncheckedBytes = 1_024 ** 2;
const pollMs = 500;
/** How often a task that does not fit checks again before it gives up, since results may be about to leave the disk. */
const rechecksMax = 4;

/** The task does not fit on this machine's disk. That is no fault of the machine. */
export class NoDiskSpaceError extends FailureError {
  constructor(bytes: number) {
    super({ code: 'limit-reached', message: msg('run.noRoom', { size: byteAmount(bytes) }) });
  }
}

interface Reservation {
  readonly spec: JobSpec;
  /** The size of the task's own inputs, which is the lowest estimate for its results. */
  readonly ownBytes: number;
  /** The inputs that have not been written yet. */
  inputBytes: number;
  /** Whether the reservation was large enough to be checked against the disk. */
  readonly isLarge?: boolean;
  stage: 'preparing' | 'running' | 'ended';
}

export interface InputSizes {
  /** The least space that the inputs can take. */
  readonly least: number;
  /** The space that they take if none can be moved out of the store, or is already in a reused folder. */
  readonly most: number;
  /** The size of the task's own inputs, from which that of its results is estimated. */
  readonly own: number;
}

interface Options {
  readonly clock: Clock;
  /** Whether the disk has space for `bytes`, after evicting cached blobs. */
  readonly hasSpaceFor: (bytes: number) => Promise<boolean>;
}

/** Lets an attempt wait until this machine's other attempts have left disk space for its inputs and expected results. */
export class TaskDiskSpace {
  readonly #options: Options;
  readonly #reservations = new Map<AttemptWork, Reservation>();
  /** The largest results of each job so far. */
  readonly #resultBytes = new WeakMap<JobSpec, number>();
  /** Serialises the checks, so that two attempts are not given the same space. */
  readonly #checks = new ConcurrencyLimiter(1);
  readonly #waiting = new Set<AbortController>();

  constructor(options: Options) {
    this.#options = options;
  }

  /** Call before fetching. Throws a NoDiskSpaceError if the inputs do not fit even when no other attempt is left. */
  async reserve(work: AttemptWork, { least, most, own }: InputSizes, signal: AbortSignal): Promise<void> {
    // An attempt whose inputs are refreshed has a slot, and must not wait for those that need it.
    if (this.#reservations.has(work)) return;
    const { hasSpaceFor } = this.#options;
    const reservation: Reservation = { spec: work.spec, ownBytes: own, inputBytes: most, stage: 'preparing' };
    if (this.#unwrittenBytes([reservation]) < uncheckedBytes) {
      this.#reservations.set(work, reservation);
      return;
    }

    let rechecks = 0;
    await this.#waitUntil(signal, async () => {
      const others = this.#worthAwaiting();
      // With no other attempt to wait for, it is enough that the inputs fit in the best case.
      const isAlone = others.length === 0;
      const fits =
        (await hasSpaceFor(this.#unwrittenBytes([...others, reservation]))) || (isAlone && (await hasSpaceFor(least)));
      if (fits) {
        this.#reservations.set(work, { ...reservation, isLarge: true });
      } else if (isAlone) {
        rechecks += 1;
        if (rechecks > rechecksMax) throw new NoDiskSpaceError(least);
      }
      return fits;
    });
  }

  /** Call when the inputs are in the task's folder. */
  prepared(work: AttemptWork): void {
    this.#update(work, { inputBytes: 0 });
  }

  /**
   * Call before the process starts. Waits for space for its results: by now their size may be known from earlier tasks,
   * whose results may also still be on the disk.
   */
  async start(work: AttemptWork, signal: AbortSignal): Promise<void> {
    const reservation = this.#reservations.get(work);
    if (reservation === undefined || this.#unwrittenBytes([reservation]) < uncheckedBytes)
      return this.#update(work, { stage: 'running' });
    await this.#waitUntil(signal, async () => {
      // Attempts that have not started may be waiting for this one's slot.
      const others = this.#worthAwaiting().filter(({ stage }) => stage !== 'preparing');
      const fits =
        (await this.#options.hasSpaceFor(this.#unwrittenBytes([...others, reservation]))) || others.length === 0;
      if (fits) reservation.stage = 'running';
      return fits;
    });
  }

  /** Call with the size of a task's results, which becomes the estimate for the job's other tasks. */
  produced(work: AttemptWork, bytes: number): void {
    this.#resultBytes.set(work.spec, Math.max(bytes, this.#resultBytes.get(work.spec) ?? 0));
    this.#update(work, { stage: 'ended' });
  }

  /** Call when the attempt's folder is gone. */
  release(work: AttemptWork): void {
    if (this.#reservations.delete(work)) this.#wake();
  }

  #update(work: AttemptWork, change: Partial<Reservation>): void {
    const reservation = this.#reservations.get(work);
    if (reservation !== undefined) Object.assign(reservation, change);
    this.#wake();
  }

  /** The attempts that will free a noticeable amount of space. */
  #worthAwaiting(): readonly Reservation[] {
    return [...this.#reservations.values()].filter(
      ({ spec, isLarge }) =>
        !traitsOf(spec).isService && (isLarge === true || (this.#resultBytes.get(spec) ?? 0) >= uncheckedBytes),
    );
  }

  /** How many bytes these attempts are still expected to write, as inputs and results. */
  #unwrittenBytes(reservations: readonly Reservation[]): number {
    let bytes = 0;
    for (const { spec, ownBytes, inputBytes, stage } of reservations) {
      if (stage === 'ended') continue;
      const expectedResultBytes = Math.max(ownBytes, this.#resultBytes.get(spec) ?? 0);
      bytes += inputBytes + expectedResultBytes;
    }
    return bytes;
  }

  /** Repeats `check` until it passes: after each poll interval, and whenever a reservation changes. */
  async #waitUntil(signal: AbortSignal, check: () => Promise<boolean>): Promise<void> {
    for (;;) {
      signal.throwIfAborted();
      const woken = new AbortController();
      this.#waiting.add(woken);
      try {
        if (await this.#checks.run(check)) return;
        await pause(this.#options.clock, pollMs, AbortSignal.any([signal, woken.signal]));
      } finally {
        this.#waiting.delete(woken);
      }
    }
  }

  #wake(): void {
    for (const woken of this.#waiting) woken.abort();
  }
}
