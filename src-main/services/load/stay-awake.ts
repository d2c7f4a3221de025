import { ok } from '../../../shared/domain/failure.ts';
import type { Clock } from '../../ports/clock.ts';
import type { BulkConnections } from '../../ports/bulk-connections.ts';
import { watchConnections } from '../common/watch-connections.ts';
import type { Logger } from '../../ports/logger.ts';
import type { ProcessRunner, RunningProcess } from '../../ports/process-runner.ts';

const pollMs = 5_000;
/**
 * The sleep inhibitor is taken only if there was activity this shortly before a poll, so a single short task starts no
 * inhibitor process.
 */
const recentMs = 2_000;
/**
 * The sleep inhibitor is kept this long across gaps between tasks: a machine that is overdue for sleep would suspend in
 * the first gap.
 */
const lingerMs = 30_000;

export interface StayAwakeOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly isEnabled: () => boolean;
  /** Null means unknown, and counts as mains power. */
  readonly isOnBattery: () => Promise<boolean | null>;
  /** Prevents idle sleep and returns the function that allows it again. */
  readonly inhibit: (onFailure: (reason: string) => void) => () => void;
}

/** Keeps the machine awake while it runs tasks or transfers files. An idle machine has no timer. */
export class StayAwake {
  readonly #options: StayAwakeOptions;
  readonly #running = new Set<RunningProcess>();
  #activeAt = -Infinity;
  #cancelPoll: (() => void) | null = null;
  #release: (() => void) | null = null;
  #hasWarned = false;
  #isStopped = false;

  constructor(options: StayAwakeOptions) {
    this.#options = options;
  }

  /** Wraps a runner so that its processes count as activity, except while they are suspended. */
  watchRunner(runner: ProcessRunner): ProcessRunner {
    return {
      start: async (request) => {
        const started = await runner.start(request);
        return started.ok ? ok(this.#watchProcess(started.value)) : started;
      },
      acknowledgeOutput: (path, offset) => runner.acknowledgeOutput(path, offset),
      stop: () => runner.stop(),
    };
  }

  /** Wraps bulk connections so that their traffic counts as activity. Pooled or stalled connections do not count. */
  watchTransfers(connections: BulkConnections): BulkConnections {
    return watchConnections(connections, () => this.#touch());
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelPoll?.();
    this.#allowSleep();
  }

  #watchProcess(process: RunningProcess): RunningProcess {
    let hasExited = false;
    const setRunning = (isRunning: boolean): void => {
      if (isRunning && !hasExited) this.#running.add(process);
      else this.#running.delete(process);
      this.#touch();
    };
    setRunning(true);
    void process.exit.then(() => {
      hasExited = true;
      setRunning(false);
    });
    return {
      pid: process.pid,
      exit: process.exit,
      kill: (graceMs, interruptMs) => process.kill(graceMs, interruptMs),
      setWaiting: (isWaiting) => process.setWaiting(isWaiting),
      hold: (isHeld) => {
        process.hold(isHeld);
        if (isHeld === this.#running.has(process)) setRunning(!isHeld);
      },
    };
  }

  #touch(): void {
    this.#activeAt = this.#options.clock.now();
    if (this.#cancelPoll === null) this.#pollLater();
  }

  #pollLater(): void {
    if (this.#isStopped) return;
    this.#cancelPoll = this.#options.clock.setTimer(pollMs, async () => {
      await this.#poll().catch((error: unknown) => this.#warn(String(error)));
      this.#cancelPoll = null;
      if (this.#release !== null || this.#wasActiveWithin(lingerMs)) this.#pollLater();
    });
  }

  async #poll(): Promise<void> {
    const { isEnabled, isOnBattery, inhibit } = this.#options;
    const isActive = this.#wasActiveWithin(this.#release === null ? recentMs : lingerMs);
    const isWanted = isActive && isEnabled() && (await isOnBattery()) !== true;
    if (isWanted && !this.#isStopped) this.#release ??= inhibit((reason) => this.#warn(reason));
    else this.#allowSleep();
  }

  #wasActiveWithin(ms: number): boolean {
    return this.#running.size > 0 || this.#options.clock.now() - this.#activeAt < ms;
  }

  #allowSleep(): void {
    this.#release?.();
    this.#release = null;
  }

  /** Warns only once: on a server without a sleep inhibitor, every try fails. */
  #warn(reason: string): void {
    if (!this.#hasWarned) this.#options.logger.warn('cannot keep this machine awake', { reason });
    this.#hasWarned = true;
  }
}
