import type { Clock } from '../../ports/clock.ts';

/** After a crash, the age is overstated by at most this much. */
const saveEveryMs = 60_000;
/** A longer gap between two ticks means that the machine has slept. */
const sleepMs = 6_000;
/** After a sleep, the coordinator still seems present until its silence is noticed. */
const doubtMs = 15_000;

export interface CoordinatorContactOptions {
  readonly clock: Pick<Clock, 'wall'>;
  /** The last contact before this process started. */
  readonly lastAt: number;
  readonly save: (at: number) => Promise<void>;
}

/**
 * When this machine's copy of the swarm's state was last known to be current. It uses the wall clock and is stored, so
 * that the time in which the machine was off or asleep counts.
 */
export class CoordinatorContact {
  readonly #options: CoordinatorContactOptions;
  #isHeard = false;
  #lastAt: number;
  #savedAt: number;
  #tickedAt: number;
  #doubtfulUntil = 0;
  #saving = Promise.resolve();

  constructor(options: CoordinatorContactOptions) {
    this.#options = options;
    this.#lastAt = options.lastAt;
    this.#savedAt = options.lastAt;
    this.#tickedAt = options.clock.wall();
  }

  /** 0 while there is a coordinator. */
  get ageMs(): number {
    return this.#isHeard ? 0 : Math.max(0, this.#options.clock.wall() - this.#lastAt);
  }

  setHeard(isHeard: boolean): void {
    this.tick();
    this.#isHeard = isHeard;
    if (isHeard) this.#lastAt = this.#options.clock.wall();
    this.#save();
  }

  /** Must be called every few seconds. */
  tick(): void {
    const now = this.#options.clock.wall();
    if (now - this.#tickedAt > sleepMs) this.#doubtfulUntil = now + doubtMs;
    this.#tickedAt = now;
    if (this.#isHeard && now >= this.#doubtfulUntil) this.#lastAt = now;
    if (Math.abs(this.#lastAt - this.#savedAt) >= saveEveryMs) this.#save();
  }

  stop(): Promise<void> {
    this.tick();
    this.#save();
    return this.#saving;
  }

  #save(): void {
    if (this.#savedAt === this.#lastAt) return;
    this.#savedAt = this.#lastAt;
    this.#saving = this.#options.save(this.#lastAt);
  }
}
