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

const transferTopic = 'skein/transfers/1';
/** Interval between a machine's progress reports during transfers. */
const publishMs = 500;
/** Completed transfers are remembered, since a task may then wait for a slot. Small ones are not worth a report. */
const completed = { countMax: 1_000, bytesMin: 128 * 1_024 };
/** A report older than this is from a transfer that has finished, or a machine that has gone. */
const staleMs = 5_000;
/** The rate is not recomputed over a shorter time than this. */
const rateSampleSecondsMin = 0.75;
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
  const progress = msg('files.bytesOfTotal', { bytes: byteAmount(bytes), total: byteAmount(total) });
  if (bytesPerSecond === 0) return progress;
  const seconds = Math.ceil((total - bytes) / bytesPerSecond);
  const left = seconds < 120 ? `${String(seconds)} s` : `${String(Math.ceil(seconds / 60))} min`;
  return msg('files.transferProgress', { progress, rate: byteAmount(Math.round(bytesPerSecond)), left });
}

/** A byte counter whose rate is recomputed periodically by `updateTransferRate`. */
export interface RateSample {
  bytes: number;
  bytesPerSecond: number;
  /** The time and byte count at which the rate was last computed. */
  lastSample: { readonly at: number; readonly bytes: number };
}

interface TrackedTransfer extends RateSample {
  readonly job: JobId;
  readonly index: number;
  readonly total: number;
  reportedAt: number;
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
  readonly #local = new Set<TrackedTransfer>();
  readonly #remote = new Map<string, TrackedTransfer>();
  /** The sizes of the latest completed transfers, by receiver and task. */
  readonly #completed = new Map<string, number>();
  /** This machine's completed transfers that have yet to be reported. */
  #unreported: TrackedTransfer[] = [];
  #cancel: (() => void) | null = null;

  constructor(options: TransferProgressOptions) {
    this.#options = options;
    options.broadcast.subscribe(transferTopic, (from, bytes) => this.#receive(from, bytes));
  }

  /** Tracks a local transfer until `end` is called. */
  track(
    { job, index }: Pick<AttemptKey, 'job' | 'index'>,
    total: number,
  ): { readonly onProgress: (bytes: number) => void; readonly end: () => void } {
    const transfer = startTracking({ job, index }, 0, total, this.#options.clock.now());
    const key = keyOf(this.#options.self, transfer);
    this.#completed.delete(key);
    this.#local.add(transfer);
    this.#cancel ??= this.#options.clock.setTimer(publishMs, () => this.#publish());
    return {
      onProgress: (bytes) => {
        transfer.bytes = Math.max(0, Math.min(total, transfer.bytes + bytes));
        transfer.movedAt = this.#options.clock.now();
      },
      end: () => {
        this.#local.delete(transfer);
        if (transfer.bytes < total || total < completed.bytesMin) return;
        this.#complete(key, total);
        this.#unreported = [...this.#unreported, transfer].slice(-progressRowsMax);
      },
    };
  }

  /** The state of a task's transfer to `receiver`: its inputs to a worker, or its results to the submitter. */
  transferTo(receiver: NodeId, task: TaskKey): TransferState | null {
    const { self, clock } = this.#options;
    const total = this.#completed.get(keyOf(receiver, task));
    if (total !== undefined) return { bytes: total, total, stalledMs: 0 };
    const tracked =
      receiver === self
        ? [...this.#local].find(({ job, index }) => job === task.job && index === task.index)
        : this.#remote.get(keyOf(receiver, task));
    if (tracked === undefined || clock.now() - tracked.reportedAt >= staleMs) return null;
    return { bytes: tracked.bytes, total: tracked.total, stalledMs: Math.max(0, tracked.reportedAt - tracked.movedAt) };
  }

  #complete(key: string, total: number): void {
    this.#remote.delete(key);
    this.#completed.set(key, total);
    evictOldest(this.#completed, completed.countMax);
  }

  /** Returns the progress of one task, or of all the job's tasks if `index` is null. Null if no transfer is known. */
  progressOf(job: JobId, index: number | null): TaskTransferProgress | null {
    const now = this.#options.clock.now();
    const found = [...this.#local, ...this.#remote.values()].filter(
      (other) => other.job === job && (index === null || other.index === index) && now - other.reportedAt < staleMs,
    );
    const sum = (progressOf: (tracked: TrackedTransfer) => number): number =>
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
    this.#cancel = this.#local.size === 0 ? null : clock.onTick(publishMs, () => this.#publish());
    for (const transfer of this.#local) {
      transfer.reportedAt = clock.now();
      updateTransferRate(transfer, transfer.reportedAt);
    }
    const published = [...this.#local, ...this.#unreported.splice(0)].slice(0, progressRowsMax);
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
    for (const [key, tracked] of this.#remote) if (now - tracked.reportedAt >= staleMs) this.#remote.delete(key);
    for (const [job, index, done, total] of report) {
      const key = keyOf(from, { job, index });
      this.#completed.delete(key);
      const previous = this.#remote.get(key);
      const tracked = previous?.total === total ? previous : startTracking({ job, index }, done, total, now);
      if (done !== tracked.bytes) tracked.movedAt = now;
      tracked.bytes = Math.min(done, total);
      tracked.reportedAt = now;
      updateTransferRate(tracked, now);
      if (done < total) this.#remote.set(key, tracked);
      else this.#complete(key, total);
    }
    changed();
  }
}

const keyOf = (receiver: NodeId, { job, index }: TaskKey): string => `${receiver} ${job}.${index}`;

export function updateTransferRate(tracked: RateSample, now: number): void {
  const seconds = (now - tracked.lastSample.at) / 1_000;
  if (seconds < rateSampleSecondsMin) return;
  const latest = Math.max(0, tracked.bytes - tracked.lastSample.bytes) / seconds;
  tracked.bytesPerSecond =
    tracked.bytesPerSecond === 0 ? latest : smoothingFactor * latest + (1 - smoothingFactor) * tracked.bytesPerSecond;
  tracked.lastSample = { at: now, bytes: tracked.bytes };
}

function startTracking({ job, index }: TaskKey, bytes: number, total: number, now: number): TrackedTransfer {
  return { job, index, bytes, total, bytesPerSecond: 0, lastSample: { at: now, bytes }, reportedAt: now, movedAt: now };
}
