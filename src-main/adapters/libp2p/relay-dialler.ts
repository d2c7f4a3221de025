import { setTimeout as sleep } from 'node:timers/promises';
import type { Connection } from '@libp2p/interface';
import { peerIdFromString } from '@libp2p/peer-id';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { bestConnection, peerOf, relayOf } from './connections.ts';
import type { SkeinNode } from './create-node.ts';

const attemptsAtOnce = 2;
/**
 * After each attempt, the dialler pauses for that attempt's duration once per this many waiting targets. When a whole
 * swarm connects through one slow relay, this keeps handshakes from timing out and being retried endlessly.
 */
const waitingPerPause = 4;
const pauseMsMax = 20_000;
const relaysPerAttempt = 3;
/** When a machine returns to the network, its other direct connections follow the first within this time. */
const settleMs = 600;
/**
 * A relay that has no connection to the target is asked again after this time, multiplied by the number of relays. That
 * is only a safety net: once the target connects to the relay, the target dials us.
 */
const retryRefusedMs = 60_000;

interface Relay {
  readonly openedAt: number;
  readonly failures: Map<NodeId, { readonly at: number; readonly refused: boolean }>;
}

/** Finds a member that can relay to a target, by asking the directly connected ones in turn. */
export class RelayDialler {
  readonly #node: SkeinNode;
  readonly #relays = new Map<Connection, Relay>();
  readonly #waiting = new Set<NodeId>();
  readonly #dialling = new Set<NodeId>();

  constructor(node: SkeinNode) {
    this.#node = node;
    const opened = (connection: Connection): void => {
      if (connection.direct) this.#relays.set(connection, { openedAt: performance.now(), failures: new Map() });
      for (const { failures } of this.#relays.values()) failures.delete(peerOf(connection));
    };
    node.getConnections().forEach(opened);
    node.addEventListener('connection:open', ({ detail }) => opened(detail));
    node.addEventListener('connection:close', ({ detail }) => this.#relays.delete(detail));
  }

  /** Queues an attempt, and processes the queue unless enough attempts are already running. */
  async dial(target: NodeId): Promise<void> {
    if (this.#dialling.has(target)) return;
    this.#waiting.add(target);
    if (this.#dialling.size >= attemptsAtOnce) return;
    for (const next of this.#waiting) {
      this.#waiting.delete(next);
      this.#dialling.add(next);
      const startedAt = performance.now();
      await this.#attempt(next);
      const pauseMs = (performance.now() - startedAt) * Math.floor(this.#waiting.size / waitingPerPause);
      await sleep(Math.min(pauseMs, pauseMsMax), undefined, { ref: false });
      this.#dialling.delete(next);
    }
  }

  async #attempt(target: NodeId): Promise<void> {
    const node = this.#node;
    for (const [connection, { failures }] of this.#candidates(target).slice(0, relaysPerAttempt)) {
      const isInHandshake = node.getDialQueue().some(({ peerId }) => peerId?.toString() === target);
      if (isInHandshake || bestConnection(node.getConnections(peerIdFromString(target))) !== undefined) return;
      await node.services.relay.dialThrough(peerOf(connection), target).catch((cause: unknown) => {
        const refused = /NO_RESERVATION|UnsupportedProtocolError/.test(String(cause));
        failures.set(target, { at: performance.now(), refused });
      });
    }
  }

  /**
   * The relays to try, least recently failed first. Among equals, those already in use come first, then the longest
   * connected.
   */
  #candidates(target: NodeId): readonly (readonly [Connection, Relay])[] {
    const now = performance.now();
    const inUse = new Set(this.#node.getConnections().map(relayOf));
    const order = ([connection, { failures }]: readonly [Connection, Relay]): number =>
      failures.get(target)?.at ?? (inUse.has(peerOf(connection)) ? -1 : 0);
    return [...this.#relays]
      .filter(([, { openedAt, failures }]) => {
        const failure = failures.get(target);
        const hasRefused = failure?.refused === true && now - failure.at < retryRefusedMs * this.#relays.size;
        return now - openedAt >= settleMs && !hasRefused;
      })
      .sort((left, right) => order(left) - order(right));
  }
}
