import { expect } from 'vitest';
import { UndoStore } from '../../../src-main/services/files/history/undo-store.ts';
import type { BlobProvidersOptions } from '../../../src-main/services/files/transfer/blob-providers.ts';
import { systemClock } from '../../../src-main/adapters/system/system-clock.ts';
import { LinkScheduler } from '../../../src-main/services/files/transfer/link-scheduler.ts';
import { TransferProgressTracker } from '../../../src-main/services/files/transfer/transfer-progress.ts';
import { ok, type Result } from '../../../shared/domain/failure.ts';
import { nodeId, slot, wallTime, type NodeId, type Slot, type WallTime } from '../../../shared/domain/ids.ts';
import type { JobSpec } from '../../../shared/domain/task.ts';
import { instant, type Instant } from '../../../src-main/core/machine/time.ts';
import type { NodeEvent } from '../../../src-main/core/node/messages.ts';
import { apply } from '../../../src-main/core/state-machine/apply.ts';
import type { Command, CommandResult } from '../../../src-main/core/state-machine/command.ts';
import { createState, type SwarmState } from '../../../src-main/core/state-machine/state.ts';
import { ThreadedStat } from '../../../src-main/adapters/disk/blobs/threaded-stat.ts';
import { FileWorkerPool } from '../../../src-main/adapters/disk/blobs/file-worker-pool.ts';
import type { Clock } from '../../../src-main/ports/clock.ts';
import type { FileToStore, RetainedBlobs, ContentStore } from '../../../src-main/ports/content-store.ts';
import type { Logger } from '../../../src-main/ports/logger.ts';
import type { PeerHolder } from '../../../src-main/services/common/peer-holder.ts';
import type { ProposeOptions, Replica, ReplicaStatus } from '../../../src-main/services/replica/replica.ts';

/** A job with one command that returns all its files as outputs. */
export const plainJob: JobSpec = {
  name: 'job',
  argv: ['true'],
  env: {},
  outputs: ['*'],
  lock: null,
  retries: 0,
  timeoutMs: null,
  on: null,
  policy: 'least-loaded',
  slots: 1,
};

/** A retention callback for a content store in which no blob is needed. */
export const nothingRetained = (): Promise<RetainedBlobs> => Promise.resolve({ needed: new Set(), useful: new Set() });

/** Reads the `stat` data of a test's files. */
export const testFileStats = new ThreadedStat(new FileWorkerPool());

export async function chosenFiles(...paths: readonly string[]): Promise<readonly FileToStore[]> {
  const found = await testFileStats.stat(paths);
  return paths.map((absolute, at) => ({
    ...(found[at] ?? expect.unreachable(`${absolute} is there`)),
    absolute,
  }));
}

/** A disk space check that accepts everything. */
export const unlimitedDiskSpace = { hasSpaceFor: () => Promise.resolve(true), setWaitReason: () => undefined };

/** A holder whose running peer is never replaced. */
export const holderOf = <Peer extends { readonly self: NodeId }>(peer: Peer): PeerHolder<Peer> => ({
  self: peer.self,
  current: peer,
  replaced: new AbortController().signal,
});

/** A distributed hash table with no records. */
export const emptyTable: Pick<BlobProvidersOptions, 'dht' | 'ping'> = {
  dht: {
    provide: () => Promise.resolve(ok(null)),
    providers: () => Promise.resolve({ nodes: [], isAnswered: true }),
  },
  ping: () => Promise.resolve(ok(0)),
};

export const silentLogger: Logger = {
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
};

/** A clock that advances only when told to. The wall clock can also be moved independently. */
export class ManualClock implements Clock {
  #now = 1_000;
  #wallAheadMs = 1_000_000;
  #timers: { at: number; fire: () => void }[] = [];

  now(): Instant {
    return instant(this.#now);
  }

  wall(): WallTime {
    return wallTime(this.#now + this.#wallAheadMs);
  }

  moveWall(byMs: number): void {
    this.#wallAheadMs += byMs;
  }

  onTick(withinMs: number, fire: () => void): () => void {
    return this.setTimer(withinMs, fire);
  }

  setTimer(afterMs: number, fire: () => void): () => void {
    const timer = { at: this.#now + afterMs, fire };
    this.#timers.push(timer);
    return () => {
      this.#timers = this.#timers.filter((other) => other !== timer);
    };
  }

  /** Advances time, firing due timers in order and letting the promises that follow from each one run. */
  async advance(byMs: number): Promise<void> {
    const until = this.#now + byMs;
    for (;;) {
      const next = this.#timers.filter((timer) => timer.at <= until).sort((one, other) => one.at - other.at)[0];
      if (next === undefined) break;
      this.#timers = this.#timers.filter((timer) => timer !== next);
      this.#now = Math.max(this.#now, next.at);
      next.fire();
      await settled();
    }
    this.#now = until;
    await settled();
  }
}

/** Waits until all pending promise callbacks have run. */
export const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** A single-machine log without a network. It uses the real state machine, and applies commands at once or on `release`. */
export class LocalReplica implements Replica {
  readonly self = nodeId('self');
  readonly commands: Command[] = [];
  /** While true, proposals wait as they do without a quorum. */
  held = false;
  readonly #state = createState();
  readonly #listeners = new Set<(event: NodeEvent) => void>();
  #waiting: (() => void)[] = [];
  #slot = 0;

  state(): SwarmState {
    return this.#state;
  }

  hasReached({ token }: Parameters<Replica['hasReached']>[0]): boolean {
    return token <= this.#slot;
  }

  status(): ReplicaStatus {
    const at = slot(this.#slot);
    return {
      role: 'coordinator',
      coordinator: this.self,
      ballot: null,
      config: null,
      committed: at,
      isSeatKept: false,
      singleCopies: null,
      comparedSlot: null,
      outdated: null,
      applied: at,
    };
  }

  readIndex(): Promise<Result<Slot>> {
    return Promise.resolve(ok(slot(this.#slot)));
  }

  progress(): ReadonlyMap<NodeId, Slot> {
    return new Map();
  }

  leaseLeftMs(): null {
    return null;
  }

  delayLeftMs(): null {
    return null;
  }

  onJobEvent(listener: (event: NodeEvent) => void): () => void {
    return this.onEvent(listener);
  }

  onEvent(listener: (event: NodeEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  propose(command: Command, options?: ProposeOptions): Promise<Result<CommandResult>> {
    return new Promise((resolve) => {
      options?.signal?.addEventListener('abort', () =>
        resolve({ ok: false, failure: { code: 'cancelled', message: 'given up' } }),
      );
      const go = (): void => {
        const result = this.apply(command);
        resolve(result.type === 'refused' ? { ok: false, failure: result.failure } : ok(result));
      };
      if (this.held) this.#waiting.push(go);
      else go();
    });
  }

  /** Applies the held proposals in order. */
  release(): void {
    this.held = false;
    for (const go of this.#waiting.splice(0)) go();
  }

  /** Drops the held proposals. */
  forget(): void {
    this.held = false;
    this.#waiting = [];
  }

  /** Emits `state-replaced`, as when a snapshot replaces missed entries. */
  emitStateReplaced(): void {
    this.emit({ type: 'state-replaced', slot: slot(this.#slot) });
  }

  emit(event: NodeEvent): void {
    for (const listener of [...this.#listeners]) listener(event);
  }

  apply(command: Command): CommandResult {
    this.commands.push(command);
    const at = slot(++this.#slot);
    const request = { client: 'self#run', sequence: this.#slot, answeredBelow: this.#slot, command };
    const { result, events } = apply(this.#state, at, { request, at: wallTime(this.#slot) });
    this.emit({ type: 'applied', slot: at, request, result, events });
    return result;
  }
}

/** The options with which a blob exchange paces all its transfers. */
export const pacing = (clock: Clock = systemClock) => ({ link: new LinkScheduler(clock), supportsPacing: () => true });

/** A transfer tracker that publishes nothing. */
export const quietTransfers = (clock: Clock): TransferProgressTracker =>
  new TransferProgressTracker({
    self: nodeId('self'),
    clock,
    broadcast: { publish: () => undefined, subscribe: () => undefined },
    isMember: () => true,
    changed: () => undefined,
  });

/** Copies for undo in `home`, with room for `limitBytes` of them. */
export const undoStoreIn = (
  home: string,
  store: ContentStore,
  limitBytes = Infinity,
  clock: Clock = systemClock,
): UndoStore =>
  new UndoStore({ home, store, limitBytes: () => limitBytes, makeRoom: async () => true, clock, logger: silentLogger });
