import type { JobId, NodeId } from '../../../shared/domain/ids.ts';
import { bytesText } from '../../../shared/domain/sizes.ts';
import type { Broadcast } from '../../ports/broadcast.ts';
import type { Clock } from '../../ports/clock.ts';
import type { AttemptKey } from '../../core/tasks/commands.ts';
import { parseJson } from '../common/node-record.ts';

export const transferTopic = 'skein/transfers/1';
/** Between two statements of a machine while something is under way. What is over before the first is not worth one. */
const tellMs = 1_000;
const toldMax = 50;
const messageBytesMax = 8 * 1_024;
/** A statement older than this is of a machine that has gone, or is done. */
const staleMs = 5_000;
/** How much of the rate shown is of the last second. */
const newest = 0.3;

/** How far files are on their way: to the machine that runs a task, or back from it. */
export interface Transfer {
  readonly bytes: number;
  readonly total: number;
  readonly bytesPerSecond: number;
}

/** “1.2 GiB of 3.0 GiB, 30.1 MiB/s, 60 s left”. What is only beginning has no rate yet. */
export function transferText({ bytes, total, bytesPerSecond }: Transfer): string {
  const far = `${bytesText(bytes)} of ${bytesText(total)}`;
  if (bytesPerSecond === 0) return far;
  const seconds = Math.ceil((total - bytes) / bytesPerSecond);
  const left = seconds < 120 ? `${String(seconds)} s` : `${String(Math.ceil(seconds / 60))} min`;
  return `${far}, ${bytesText(Math.round(bytesPerSecond))}/s, ${left} left`;
}

/** Something whose speed is worked out from time to time. */
export interface Rated {
  bytes: number;
  bytesPerSecond: number;
  /** When, and with how many bytes, the rate was last worked out. */
  rated: { readonly at: number; readonly bytes: number };
}

interface Tracked extends Rated {
  readonly job: JobId;
  readonly index: number;
  readonly total: number;
  heardAt: number;
}

export interface TransfersOptions {
  readonly clock: Clock;
  readonly broadcast: Broadcast;
  readonly isMember: (node: NodeId) => boolean;
  readonly changed: () => void;
}

/** What is under way in the whole swarm. Machines tell each other, without any promise. */
export class Transfers {
  readonly #options: TransfersOptions;
  readonly #own = new Set<Tracked>();
  readonly #heard = new Map<string, Tracked>();
  #cancel: (() => void) | null = null;

  constructor(options: TransfersOptions) {
    this.#options = options;
    options.broadcast.subscribe(transferTopic, (from, bytes) => this.#hear(from, bytes));
  }

  /** Follows one until `end`. */
  begin(
    { job, index }: Pick<AttemptKey, 'job' | 'index'>,
    total: number,
  ): { readonly arrived: (bytes: number) => void; readonly end: () => void } {
    const at = this.#options.clock.now();
    const own: Tracked = { job, index, bytes: 0, total, bytesPerSecond: 0, rated: { at, bytes: 0 }, heardAt: at };
    this.#own.add(own);
    this.#cancel ??= this.#options.clock.setTimer(tellMs, () => this.#tell());
    return {
      arrived: (bytes) => {
        own.bytes = Math.max(0, Math.min(total, own.bytes + bytes));
      },
      end: () => void this.#own.delete(own),
    };
  }

  /** Of one task, or of all tasks of a job together; null when nothing is known to be under way. */
  of(job: JobId, index: number | null): Transfer | null {
    const now = this.#options.clock.now();
    const found = [...this.#own, ...this.#heard.values()].filter(
      (other) => other.job === job && (index === null || other.index === index) && now - other.heardAt < staleMs,
    );
    const sum = (of: (tracked: Tracked) => number): number => found.reduce((total, tracked) => total + of(tracked), 0);
    if (found.length === 0) return null;
    return {
      bytes: sum((tracked) => tracked.bytes),
      total: sum((tracked) => tracked.total),
      bytesPerSecond: sum((tracked) => tracked.bytesPerSecond),
    };
  }

  stop(): void {
    this.#cancel?.();
  }

  #tell(): void {
    const { clock, broadcast, changed } = this.#options;
    this.#cancel = this.#own.size === 0 ? null : clock.setTimer(tellMs, () => this.#tell());
    for (const own of this.#own) {
      own.heardAt = clock.now();
      rate(own, own.heardAt);
    }
    const told = [...this.#own].slice(0, toldMax);
    if (told.length > 0)
      broadcast.publish(
        transferTopic,
        Buffer.from(JSON.stringify(told.map(({ job, index, bytes, total }) => [job, index, bytes, total]))),
      );
    changed();
  }

  #hear(from: NodeId, bytes: Uint8Array): void {
    const { clock, isMember, changed } = this.#options;
    if (bytes.length > messageBytesMax || !isMember(from)) return;
    const said = parseJson(Buffer.from(bytes).toString('utf8'));
    if (!Array.isArray(said) || said.length > toldMax) return;
    const now = clock.now();
    for (const [name, tracked] of this.#heard) if (now - tracked.heardAt >= staleMs) this.#heard.delete(name);
    for (const entry of said as readonly unknown[]) {
      const numbers = Array.isArray(entry) ? (entry as readonly unknown[]) : [];
      const [job, index, done, total] = numbers.filter(
        (number) => typeof number === 'number' && number >= 0,
      ) as number[];
      if (job === undefined || index === undefined || done === undefined || total === undefined) continue;
      const name = `${from} ${String(job)}.${String(index)}`;
      const known = this.#heard.get(name);
      const tracked: Tracked =
        known !== undefined && known.total === total
          ? known
          : {
              job: job as JobId,
              index,
              bytes: done,
              total,
              bytesPerSecond: 0,
              rated: { at: now, bytes: done },
              heardAt: now,
            };
      tracked.bytes = Math.min(done, total);
      tracked.heardAt = now;
      rate(tracked, now);
      this.#heard.set(name, tracked);
    }
    changed();
  }
}

export function rate(tracked: Rated, now: number): void {
  const seconds = (now - tracked.rated.at) / 1_000;
  if (seconds < 0.5) return;
  const latest = Math.max(0, tracked.bytes - tracked.rated.bytes) / seconds;
  tracked.bytesPerSecond =
    tracked.bytesPerSecond === 0 ? latest : newest * latest + (1 - newest) * tracked.bytesPerSecond;
  tracked.rated = { at: now, bytes: tracked.bytes };
}
