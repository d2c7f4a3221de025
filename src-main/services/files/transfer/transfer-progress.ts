import { evictOldest } from '../../../../shared/domain/collections.ts';
import type { JobId, NodeId } from '../../../../shared/domain/ids.ts';
import { byteAmount } from '../../../../shared/domain/byte-sizes.ts';
import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { TaskKey } from '../../../../shared/domain/task.ts';
import type { TransferState } from '../../../core/tasks/measurements.ts';
import { decodeMessage } from '../../../formats/request-type.ts';
import { messages, progressRowsMax } from '../../../formats/requests.ts';
import type { Broadcast } from '../../../ports/broadcast.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { AttemptKey } from '../../../core/tasks/commands.ts';

export const transferTopic = 'skein/transfers/1';
/** Interval between a machine's progress reports during transfers. */
const publishMs = 500;
/** Completed transfers are remembered, since a task may then wait for a slot. Small ones are not worth a report. */
const completed = { countMax: 1_000, bytesMin: 128 * 1_024 };
/** A report older than this is from a transfer that has finished, or a machine that has gone. */
const staleMs = 5_000;
/** Weight of the latest second in the moving average of the rate. */
const smoothingFactor = 0.3;

/** Progress of files being sent to a task's worker, or back from it. */
export interface TaskTransferProgress {
  readonly bytes: number;
  readonly total: number;
  readonly bytesPerSecond: number;
}

/**
 * Formats progress as “1.2 GiB of 3.0 GiB, 30.1 MiB/s, 60 s left”. A transfer that has just started has no rate yet.
 */
export function transferText({ bytes, total, bytesPerSecond }: TaskTransferProgress): Text {
  const far = msg('files.bytesOfTotal', { bytes: byteAmount(bytes), total: byteAmount(total) });
  if (bytesPerSecond === 0) return far;
  const seconds = Math.ceil((total - bytes) / bytesPerSecond);
  const left = seconds < 120 ? `${String(seconds)} s` : `${String(Math.ceil(seconds / 60))} min`;
  return msg('files.transferProgress', { progress: far, rate: byteAmount(Math.round(bytesPerSecond)), left });
}

/** A byte counter whose rate is recomputed periodically by `updateTransferRate`. */
export interface RateSample {
  bytes: number;
  bytesPerSecond: number;
  /** The time and byte count at which the rate was last computed. */
  rated: { readonly at: number; readonly bytes: number };
}

interface Tracked extends RateSample {
  readonly job: JobId;
  readonly index: number;
  readonly total: number;
  heardAt: number;
  /** When bytes last arrived. */
  movedAt: number;
}

export interface TransferProgressOptions {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly broadcast: Broadcast;
  readonly isMember: (node: NodeId) => boolean;
  readonly changed: () => void;
}

/** Tracks the progress of file transfers in the whole swarm. Machines broadcast their own, best effort. */
export class TransferProgressTracker {
  readonly #options: TransferProgressOptions;
  readonly #own = new Set<Tracked>();
  readonly #remote = new Map<string, Tracked>();
  /** The sizes of the latest completed transfers, by receiver and task. */
  readonly #completed = new Map<string, number>();
  /** This machine's completed transfers that have yet to be reported. */
  #unreported: Tracked[] = [];
  #cancel: (() => void) | null = null;

  constructor(options: TransferProgressOptions) {
    this.#options = options;
    options.broadcast.subscribe(transferTopic, (from, bytes) => this.#receive(from, bytes));
  }

  /** Tracks a local transfer until `end` is called. */
  track(
    { job, index }: Pick<AttemptKey, 'job' | 'index'>,
    total: number,
  ): { readonly arrived: (bytes: number) => void; readonly end: () => void } {
    const own = startTracking({ job, index }, 0, total, this.#options.clock.now());
    const name = nameOf(this.#options.self, own);
    this.#completed.delete(name);
    this.#own.add(own);
    this.#cancel ??= this.#options.clock.setTimer(publishMs, () => this.#publish());
    return {
      arrived: (bytes) => {
        own.bytes = Math.max(0, Math.min(total, own.bytes + bytes));
        own.movedAt = this.#options.clock.now();
      },
      end: () => {
        this.#own.delete(own);
        if (own.bytes < total || total < completed.bytesMin) return;
        this.#complete(name, total);
        this.#unreported = [...this.#unreported, own].slice(-progressRowsMax);
      },
    };
  }

  /** The state of a task's transfer to `receiver`: its inputs to a worker, or its results to the submitter. */
  transferTo(receiver: NodeId, task: TaskKey): TransferState | null {
    const { self, clock } = this.#options;
    const total = this.#completed.get(nameOf(receiver, task));
    if (total !== undefined) return { bytes: total, total, stalledMs: 0 };
    const tracked =
      receiver === self
        ? [...this.#own].find(({ job, index }) => job === task.job && index === task.index)
        : this.#remote.get(nameOf(receiver, task));
    if (tracked === undefined || clock.now() - tracked.heardAt >= staleMs) return null;
    return { bytes: tracked.bytes, total: tracked.total, stalledMs: Math.max(0, tracked.heardAt - tracked.movedAt) };
  }

  #complete(name: string, total: number): void {
    this.#remote.delete(name);
    this.#completed.set(name, total);
    evictOldest(this.#completed, completed.countMax);
  }

  /** Returns the progress of one task, or of all the job's tasks if `index` is null. Null if no transfer is known. */
  progressOf(job: JobId, index: number | null): TaskTransferProgress | null {
    const now = this.#options.clock.now();
    const found = [...this.#own, ...this.#remote.values()].filter(
      (other) => other.job === job && (index === null || other.index === index) && now - other.heardAt < staleMs,
    );
    const sum = (progressOf: (tracked: Tracked) => number): number =>
      found.reduce((total, tracked) => total + progressOf(tracked), 0);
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

  #publish(): void {
    const { clock, broadcast, changed } = this.#options;
    this.#cancel = this.#own.size === 0 ? null : clock.onTick(publishMs, () => this.#publish());
    for (const own of this.#own) {
      own.heardAt = clock.now();
      updateTransferRate(own, own.heardAt);
    }
    const published = [...this.#own, ...this.#unreported.splice(0)].slice(0, progressRowsMax);
    if (published.length > 0)
      broadcast.publish(
        transferTopic,
        Buffer.from(JSON.stringify(published.map(({ job, index, bytes, total }) => [job, index, bytes, total]))),
      );
    changed();
  }

  #receive(from: NodeId, bytes: Uint8Array): void {
    const { clock, isMember, changed } = this.#options;
    const report = isMember(from) ? decodeMessage(messages.transferProgress, bytes) : undefined;
    if (report === undefined) return;
    const now = clock.now();
    for (const [name, tracked] of this.#remote) if (now - tracked.heardAt >= staleMs) this.#remote.delete(name);
    for (const [job, index, done, total] of report) {
      const name = nameOf(from, { job, index });
      this.#completed.delete(name);
      const known = this.#remote.get(name);
      const tracked = known?.total === total ? known : startTracking({ job, index }, done, total, now);
      if (done !== tracked.bytes) tracked.movedAt = now;
      tracked.bytes = Math.min(done, total);
      tracked.heardAt = now;
      updateTransferRate(tracked, now);
      if (done < total) this.#remote.set(name, tracked);
      else this.#complete(name, total);
    }
    changed();
  }
}

const nameOf = (receiver: NodeId, { job, index }: TaskKey): string => `${receiver} ${job}.${index}`;

export function updateTransferRate(tracked: RateSample, now: number): void {
  const seconds = (now - tracked.rated.at) / 1_000;
  if (seconds < 0.75) return;
  const latest = Math.max(0, tracked.bytes - tracked.rated.bytes) / seconds;
  tracked.bytesPerSecond =
    tracked.bytesPerSecond === 0 ? latest : smoothingFactor * latest + (1 - smoothingFactor) * tracked.bytesPerSecond;
  tracked.rated = { at: now, bytes: tracked.bytes };
}

function startTracking({ job, index }: TaskKey, bytes: number, total: number, now: Tracked['heardAt']): Tracked {
  return { job, index, bytes, total, bytesPerSecond: 0, rated: { at: now, bytes }, heardAt: now, movedAt: now };
}
