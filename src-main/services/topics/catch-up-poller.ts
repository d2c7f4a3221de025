import type { NodeId, SwarmId } from '../../../shared/domain/ids.ts';
import type { Instant } from '../../core/machine/time.ts';
import { requests } from '../../formats/requests.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import type { PeerRpc } from '../common/peer-rpc.ts';
import { marksToSend } from './missed-posts.ts';
import { parseSignedPosts, type AddressedPost } from './post-codec.ts';
import type { TopicTable } from './topic-table.ts';

/** The poll interval while a post waits for its predecessors. */
const gapPollMs = 200;
/** The delay of the first poll, and the interval while no other machine is connected. */
const firstPollMs = 500;
const idlePollMs = 5_000;
/**
 * For this long after the last post, every idle poll asks another machine for missed posts; afterwards only one poll
 * per such period does. A lost post may have no successor that reveals the gap.
 */
const activeWindowMs = 60_000;
/** How many machines are asked about a gap, since any one of them may lack some posts too. */
const peersPerGap = 2;

export interface CatchUpPollerOptions {
  readonly swarm: SwarmId;
  readonly rpc: PeerRpc;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly connected: () => readonly NodeId[];
  readonly table: TopicTable;
  /** Receives each fetched post that has a valid signature. */
  readonly onFetched: (post: AddressedPost) => void;
  /** Called after each poll, also after one that has failed or had no machine to ask. */
  readonly onPolled: (poll: { readonly startedAt: Instant; readonly wasAlone: boolean }) => void;
}

/**
 * Fetches the posts that this machine has missed. It asks each machine that connects, asks at short intervals while a
 * topic has a gap, and otherwise asks one machine now and then.
 */
export class CatchUpPoller {
  readonly #options: CatchUpPollerOptions;
  /** Members that may have posts that no other machine has. */
  readonly #toAsk = new Set<NodeId>();
  #connectedAtLastPoll: readonly NodeId[] = [];
  #lastActivityAt: Instant;
  #lastAskedAt: Instant;
  #roundRobin = 0;
  #isPollingFast = false;
  #isStopped = false;
  #cancelTimer: (() => void) | null = null;

  constructor(options: CatchUpPollerOptions) {
    this.#options = options;
    this.#lastActivityAt = options.clock.now();
    this.#lastAskedAt = this.#lastActivityAt;
  }

  start(): void {
    this.#schedulePoll(firstPollMs);
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelTimer?.();
  }

  /** Makes the next poll ask this member, if it is connected then. */
  askInNextPoll(node: NodeId): void {
    this.#toAsk.add(node);
  }

  /** Called for every delivered item, which restarts `activeWindowMs`. */
  recordActivity(): void {
    this.#lastActivityAt = this.#options.clock.now();
  }

  /** Called when a post has to wait for its predecessors. */
  pollSoon(): void {
    if (!this.#isPollingFast) this.#schedulePoll(gapPollMs);
  }

  #schedulePoll(afterMs: number): void {
    this.#cancelTimer?.();
    this.#isPollingFast = afterMs === gapPollMs;
    this.#cancelTimer = this.#options.clock.setTimer(afterMs, () => this.#poll());
  }

  #poll(): void {
    const { clock, connected, table, onPolled } = this.#options;
    const nodes = connected();
    const wasAlone = nodes.length === 0;
    const startedAt = clock.now();
    void this.#fetchFrom(this.#chooseNodes(nodes, startedAt)).finally(() => {
      onPolled({ startedAt, wasAlone });
      if (this.#isStopped) return;

      const hasGap = [...table.retained.values()].some(({ orderBuffer }) => orderBuffer.isWaiting);
      if (hasGap) this.#schedulePoll(gapPollMs);
      else this.#schedulePoll(wasAlone ? firstPollMs : idlePollMs);
    });
  }

  /** Chooses the connected machines that this poll asks, starting with those most likely to have missed posts. */
  #chooseNodes(connected: readonly NodeId[], now: Instant): ReadonlySet<NodeId> {
    for (const node of connected) if (!this.#connectedAtLastPoll.includes(node)) this.#toAsk.add(node);
    this.#connectedAtLastPoll = connected;
    if (connected.some((node) => this.#toAsk.has(node))) this.#lastActivityAt = now;

    const topics = [...this.#options.table.retained.values()];
    const waitingSenders = new Set(topics.flatMap(({ orderBuffer }) => orderBuffer.waitingSenders));
    const likelyNodes = connected.filter((node) => this.#toAsk.has(node) || waitingSenders.has(node));
    this.#toAsk.clear();
    if (waitingSenders.size > 0) return new Set([...likelyNodes, ...this.#nextInTurn(connected, peersPerGap)]);

    const isActive = now - this.#lastActivityAt < activeWindowMs;
    const isRoutineCheckDue = now - this.#lastAskedAt >= (isActive ? idlePollMs : activeWindowMs);
    return new Set(isRoutineCheckDue ? [...likelyNodes, ...this.#nextInTurn(connected, 1)] : likelyNodes);
  }

  /** Returns `count` of the machines, in round-robin order. */
  #nextInTurn(nodes: readonly NodeId[], count: number): readonly NodeId[] {
    const first = this.#roundRobin % Math.max(1, nodes.length);
    this.#roundRobin += 1;
    return [...nodes.slice(first), ...nodes.slice(0, first)].slice(0, count);
  }

  /** Asks these machines for missed posts, one after the other. One that fails is asked again with the next poll. */
  async #fetchFrom(nodes: ReadonlySet<NodeId>): Promise<void> {
    const { rpc, swarm, clock, logger, table, onFetched } = this.#options;
    for (const node of nodes) {
      this.#lastAskedAt = clock.now();
      try {
        const { posts: messages } = await rpc.ask(requests.missedPosts, node, { marks: marksToSend(table) });
        for (const post of messages.flatMap((message) => parseSignedPosts(swarm, message))) onFetched(post);
      } catch (cause) {
        this.#toAsk.add(node);
        logger.debug('could not fetch missed posts', { cause: String(cause) });
      }
    }
  }
}
