import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Instant } from '../machine/time.ts';
import type { Command, Request } from '../state-machine/command.ts';

/** For this long after a request, its sender is assumed to be waiting for the result. */
export const requesterWaitMs = 1_000;

/** Task reports. The worker's next task may follow at once, but with many workers it seldom does. */
const taskReportTypes: ReadonlySet<Command['type']> = new Set(['attempts-progressed', 'attempts-finished']);

/** Tracks the machines that may be waiting for a log entry. They receive entries and commit notices without batching. */
export class WaitingNodes {
  readonly #lastRequestAt = new Map<NodeId, Instant>();
  #affected = new Set<NodeId>();

  /**
   * Session renewals are periodic and nobody waits for their result. Task reports of a batched learner do not count
   * either, or every machine would be notified at once of every other machine's tasks.
   */
  recordRequests(now: Instant, node: NodeId, requests: readonly Request[], isBatchedLearner: boolean): void {
    const waits = ({ command }: Request): boolean =>
      command.type !== 'session-renewed' && !(isBatchedLearner && taskReportTypes.has(command.type));
    if (requests.some(waits)) this.recordRequest(now, node);
  }

  recordRequest(now: Instant, node: NodeId): void {
    this.#lastRequestAt.set(node, now);
  }

  /** Marks machines as affected by the entries just chosen. */
  markAffected(nodes: Iterable<NodeId>): void {
    for (const node of nodes) this.#affected.add(node);
  }

  /** Returns and clears the machines marked since the last call. */
  takeAffected(): ReadonlySet<NodeId> {
    const taken = this.#affected;
    if (taken.size > 0) this.#affected = new Set();
    return taken;
  }

  forget(node: NodeId): void {
    this.#lastRequestAt.delete(node);
  }

  waits(now: Instant, node: NodeId): boolean {
    const askedAt = this.#lastRequestAt.get(node);
    return askedAt !== undefined && now - askedAt < requesterWaitMs;
  }
}
