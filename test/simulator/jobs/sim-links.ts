import type { NodeId } from '../../../shared/domain/ids.ts';
import type { TaskKey } from '../../../shared/domain/task.ts';
import type { Measurements } from '../../../src-main/core/tasks/measurements.ts';
import type { Broadcast } from '../../../src-main/ports/broadcast.ts';
import type { Clock } from '../../../src-main/ports/clock.ts';
import { LinkScheduler } from '../../../src-main/services/files/transfer/link-scheduler.ts';
import type { TransferPriority } from '../../../src-main/formats/transfer-priority.ts';
import { TransferProgressTracker } from '../../../src-main/services/files/transfer/transfer-progress.ts';

const latencyMs = 2;

interface Endpoint {
  readonly link: LinkScheduler;
  readonly transferProgress: TransferProgressTracker;
  /** When the machine's link has carried all that is queued on it, in each direction. */
  readonly freeAt: { out: number; in: number };
}

export interface SimTransfer {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly bytes: number;
  readonly priority: () => TransferPriority;
  readonly task?: TaskKey;
  readonly signal?: AbortSignal;
}

/**
 * The machines' links to a switch, with unlimited buffers. The real link scheduler sends over them, and schedulers only learn
 * what it and the real progress reports tell them.
 */
export class SimLinks {
  readonly #clock: Clock;
  readonly #bytesPerMs: (node: NodeId) => number;
  readonly #endpoints = new Map<NodeId, Endpoint>();
  readonly #rates = new Map<NodeId, Map<NodeId | null, number>>();
  readonly #listeners = new Map<string, Map<NodeId, (from: NodeId, bytes: Uint8Array) => void>>();

  constructor(clock: Clock, bytesPerMs: (node: NodeId) => number) {
    this.#clock = clock;
    this.#bytesPerMs = bytesPerMs;
  }

  measuredBy(self: NodeId): Omit<Measurements, 'speedOf' | 'memoryOf'> {
    const { transferProgress } = this.endpoint(self);
    return {
      transferTo: (receiver, task) => transferProgress.transferTo(receiver, task),
      rateOf: (from, to) => {
        const rates = this.#rates.get(from);
        const bytesPerMs = rates && (to === undefined ? Math.max(...rates.values()) : rates.get(to));
        return bytesPerMs === undefined ? null : { bytesPerMs, ageMs: 0 };
      },
    };
  }

  /** How long a heartbeat to or from the machine would wait in a buffer now. */
  queueMs(node: NodeId): number {
    const { freeAt } = this.endpoint(node);
    return Math.max(0, Math.max(freeAt.out, freeAt.in) - this.#clock.now());
  }

  /** Resolves when the bytes have arrived, or the signal aborts. */
  async transfer({ from, to, bytes, priority, task, signal }: SimTransfer): Promise<void> {
    if (bytes === 0 || from === to || signal?.aborted === true) return;
    const sender = this.endpoint(from);
    const receiver = this.endpoint(to);
    const clock = this.#clock;
    const flow = sender.link.open(to);
    const progress = task && receiver.transferProgress.track(task, bytes);
    const ended = Promise.withResolvers<void>();
    signal?.addEventListener('abort', () => ended.resolve());
    let left = bytes;
    let cancelPoll = (): void => undefined;
    const report = (): void => {
      cancelPoll();
      flow.setDemand(receiver.link.demandFor(priority(), left));
      cancelPoll = clock.setTimer(100, report);
    };
    const arrive = (length: number): void => {
      if (signal?.aborted === true) return;
      left -= length;
      progress?.onProgress(length);
      receiver.link.recordTraffic(priority());
      report();
      flow.acknowledge();
      if (left === 0) ended.resolve();
    };
    report();
    void flow.schedule(bytes, (length) => {
      const now = clock.now();
      sender.freeAt.out = Math.max(now, sender.freeAt.out) + length / this.#bytesPerMs(from);
      receiver.freeAt.in = Math.max(now, receiver.freeAt.in) + length / this.#bytesPerMs(to);
      clock.setTimer(Math.max(sender.freeAt.out, receiver.freeAt.in) + 2 * latencyMs - now, () => arrive(length));
    });
    await ended.promise;
    cancelPoll();
    flow.close();
    progress?.end();
  }

  broadcastOf(self: NodeId): Broadcast {
    return {
      subscribe: (topic, listener) =>
        void this.#listeners.set(topic, (this.#listeners.get(topic) ?? new Map()).set(self, listener)),
      publish: (topic, bytes) => {
        for (const [node, listener] of this.#listeners.get(topic) ?? [])
          if (node !== self) this.#clock.setTimer(latencyMs + this.queueMs(self), () => listener(self, bytes));
      },
    };
  }

  endpoint(self: NodeId): Endpoint {
    const clock = this.#clock;
    const endpoint = this.#endpoints.get(self) ?? {
      freeAt: { out: 0, in: 0 },
      link: new LinkScheduler(clock, (to, rate) =>
        this.#rates.set(self, (this.#rates.get(self) ?? new Map()).set(to, rate)),
      ),
      transferProgress: new TransferProgressTracker({
        self,
        clock,
        isMember: () => true,
        changed: () => undefined,
        broadcast: this.broadcastOf(self),
      }),
    };
    this.#endpoints.set(self, endpoint);
    return endpoint;
  }
}
