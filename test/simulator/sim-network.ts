import type { NodeId } from '../../shared/domain/ids.ts';
import type { Random } from '../../src-main/core/machine/random.ts';
import type { FrameTransport } from '../../src-main/ports/transport.ts';
import type { EventQueue } from './event-queue.ts';
import { between, chance, exponential } from './random-streams.ts';
import type { SimOptions } from './options.ts';

interface Endpoint {
  readonly generation: number;
  readonly up: Set<NodeId>;
  onFrame: (from: NodeId, frame: Uint8Array) => void;
  onPeer: (peer: NodeId, connected: boolean) => void;
  /** The time until which the machine is asleep. Frames for it wait until then. */
  readonly asleepUntil: () => number;
}

const noFrame = (): void => undefined;
const noPeer = (): void => undefined;

/** Frames wait this long for a sleeping machine. If it sleeps longer, its connections break. */
const brokenAfterMs = 8_000;

/**
 * A simulated network that loses, duplicates, delays and reorders frames, and cuts links in one or both directions. It
 * is harsher than the transport's contract: a real connection neither duplicates nor reorders.
 */
export class SimNetwork {
  /** Picks frames to lose on purpose during the fault phase. */
  loses: (from: NodeId, frame: Uint8Array) => boolean = () => false;
  readonly #queue: EventQueue;
  readonly #random: Random;
  readonly #options: SimOptions['network'];
  readonly #endpoints = new Map<NodeId, Endpoint>();
  /** Directed links that are cut. */
  readonly #cut = new Set<string>();
  /** A counter per pair, incremented when their connection breaks, so that frames in flight are lost. */
  readonly #connection = new Map<string, number>();
  /** Machines in a long sleep, to which no peer can connect. */
  readonly #suspended = new Set<NodeId>();
  #isReliable = false;
  #generations = 0;
  readonly #observe: (from: NodeId, to: NodeId, frame: Uint8Array) => void;

  constructor(
    queue: EventQueue,
    random: Random,
    options: SimOptions['network'],
    observe: (from: NodeId, to: NodeId, frame: Uint8Array) => void,
  ) {
    this.#queue = queue;
    this.#random = random;
    this.#options = options;
    this.#observe = observe;
  }

  /** From now on, no frame is lost, duplicated or reordered, and no link is cut. */
  stopFaults(): void {
    this.#isReliable = true;
    this.#cut.clear();
    this.reconnectAll();
  }

  attach(self: NodeId, asleepUntil: () => number): FrameTransport {
    const endpoint: Endpoint = {
      generation: ++this.#generations,
      up: new Set(),
      onFrame: noFrame,
      onPeer: noPeer,
      asleepUntil,
    };
    this.#endpoints.set(self, endpoint);
    for (const peer of this.#endpoints.keys()) if (peer !== self) this.#connectSoon(self, peer);
    return {
      self,
      send: (to, frame) => {
        this.#send(self, endpoint, to, frame);
      },
      connected: () => [...endpoint.up],
      onFrame: (handler) => {
        endpoint.onFrame = handler;
      },
      onPeer: (handler) => {
        endpoint.onPeer = handler;
      },
    };
  }

  /**
   * Removes a stopped process. A killed process closes its connections at once; after a power loss, peers find out by
   * timeout.
   */
  detach(self: NodeId, powerLost: boolean): void {
    this.#endpoints.delete(self);
    for (const [peer, endpoint] of this.#endpoints) {
      this.#breakConnection(self, peer);
      const { generation } = endpoint;
      this.#queue.after(powerLost ? between(this.#random, 2_000, brokenAfterMs) : between(this.#random, 0, 50), () => {
        const current = this.#endpoints.get(peer);
        if (current?.generation === generation && !this.#endpoints.has(self))
          this.#notifyPeerState(peer, current, self, false);
      });
    }
  }

  /** Starts a long sleep. Peers find out by timeout, and the machine finds out on waking that its connections are gone. */
  suspend(self: NodeId): void {
    this.#suspended.add(self);
    for (const [peer, endpoint] of this.#endpoints) {
      if (peer === self) continue;
      this.#breakConnection(self, peer);
      this.#queue.after(between(this.#random, 500, brokenAfterMs), () => {
        if (this.#endpoints.get(peer) === endpoint && this.#suspended.has(self))
          this.#notifyPeerState(peer, endpoint, self, false);
      });
    }
  }

  resume(self: NodeId): void {
    if (!this.#suspended.delete(self)) return;
    const endpoint = this.#endpoints.get(self);
    if (endpoint === undefined) return;
    for (const peer of [...endpoint.up]) this.#notifyPeerState(self, endpoint, peer, false);
    for (const peer of this.#endpoints.keys()) if (peer !== self) this.#connectSoon(self, peer);
  }

  /** Cuts the links between two groups, both ways or only from the first to the second. */
  partition(first: readonly NodeId[], second: readonly NodeId[], oneWay: boolean): void {
    for (const from of first) {
      for (const to of second) {
        this.#cut.add(linkOf(from, to));
        if (!oneWay) this.#cut.add(linkOf(to, from));
        this.#queue.after(between(this.#random, 0, brokenAfterMs), () => {
          if (this.#cut.has(linkOf(from, to)) || this.#cut.has(linkOf(to, from))) this.drop(from, to);
        });
      }
    }
  }

  /** Disconnects a machine so that both sides notice at once, as when a cable is pulled or Wi-Fi drops with a reset. */
  unplug(self: NodeId): void {
    for (const other of this.#endpoints.keys()) {
      if (other === self) continue;
      this.#cut.add(linkOf(self, other)).add(linkOf(other, self));
      this.drop(self, other);
    }
  }

  /**
   * Disconnects a machine so that only its peers notice at once. Their resets never arrive, so for a while it carries
   * on as if still connected.
   */
  cutOff(self: NodeId): void {
    for (const [other, endpoint] of this.#endpoints) {
      if (other === self) continue;
      this.#cut.add(linkOf(self, other)).add(linkOf(other, self));
      this.#breakConnection(self, other);
      this.#notifyPeerState(other, endpoint, self, false);
      this.#queue.after(between(this.#random, 500, brokenAfterMs), () => {
        if (this.#cut.has(linkOf(self, other))) this.drop(self, other);
      });
    }
  }

  plugIn(self: NodeId): void {
    for (const other of this.#endpoints.keys()) {
      this.#cut.delete(linkOf(self, other));
      this.#cut.delete(linkOf(other, self));
      if (other !== self) this.#connectSoon(self, other);
    }
  }

  heal(): void {
    this.#cut.clear();
    this.reconnectAll();
  }

  /** Breaks one connection. It is re-established soon, unless the link is cut. */
  drop(left: NodeId, right: NodeId): void {
    this.#breakConnection(left, right);
    const first = this.#endpoints.get(left);
    const second = this.#endpoints.get(right);
    if (first !== undefined) this.#notifyPeerState(left, first, right, false);
    if (second !== undefined) this.#notifyPeerState(right, second, left, false);
    this.#connectSoon(left, right);
  }

  reconnectAll(): void {
    const all = [...this.#endpoints.keys()];
    for (const left of all) for (const right of all) if (left < right) this.#connectSoon(left, right);
  }

  #connectSoon(left: NodeId, right: NodeId): void {
    this.#queue.after(between(this.#random, 5, 600), () => {
      const first = this.#endpoints.get(left);
      const second = this.#endpoints.get(right);
      if (first === undefined || second === undefined) return;
      if (this.#suspended.has(left) || this.#suspended.has(right)) return;
      if (this.#cut.has(linkOf(left, right)) || this.#cut.has(linkOf(right, left))) return;
      if (first.up.has(right) && second.up.has(left)) return;
      // A new connection replaces a half-open one.
      this.#breakConnection(left, right);
      this.#notifyPeerState(left, first, right, false);
      this.#notifyPeerState(right, second, left, false);
      this.#notifyPeerState(left, first, right, true);
      this.#notifyPeerState(right, second, left, true);
    });
  }

  #notifyPeerState(self: NodeId, endpoint: Endpoint, peer: NodeId, connected: boolean): void {
    const awakeAt = endpoint.asleepUntil();
    if (awakeAt > this.#queue.now) {
      const pair = pairOf(self, peer);
      const connection = this.#connection.get(pair);
      this.#queue.at(awakeAt, () => {
        const current = this.#endpoints.get(self) === endpoint && this.#connection.get(pair) === connection;
        if (!current) return;
        this.#notifyPeerState(self, endpoint, peer, connected);
        // Reconnect attempts during the sleep saw the old connection as still up, so try again now that it has ended.
        if (!connected) this.#connectSoon(self, peer);
      });
      return;
    }
    if (endpoint.up.has(peer) === connected) return;
    if (connected) endpoint.up.add(peer);
    else endpoint.up.delete(peer);
    endpoint.onPeer(peer, connected);
  }

  #breakConnection(left: NodeId, right: NodeId): void {
    const pair = pairOf(left, right);
    this.#connection.set(pair, (this.#connection.get(pair) ?? 0) + 1);
  }

  #send(from: NodeId, endpoint: Endpoint, to: NodeId, frame: Uint8Array): void {
    if (this.#endpoints.get(from) !== endpoint) return;
    this.#observe(from, to, frame);
    if (!endpoint.up.has(to) || this.#cut.has(linkOf(from, to))) return;
    const { loss, duplicate } = this.#options;
    if (!this.#isReliable && (chance(this.#random, loss) || this.loses(from, frame))) return;
    this.#deliver(from, to, frame);
    if (!this.#isReliable && chance(this.#random, duplicate)) this.#deliver(from, to, frame);
  }

  readonly #lastArrival = new Map<string, number>();

  #deliver(from: NodeId, to: NodeId, frame: Uint8Array): void {
    const pair = pairOf(from, to);
    const connection = this.#connection.get(pair) ?? 0;
    const { delayMs, jitterMs, reorder } = this.#options;
    const link = linkOf(from, to);
    let arrival = this.#queue.now + delayMs + exponential(this.#random, this.#isReliable ? 1 : jitterMs);
    const overtakes = !this.#isReliable && chance(this.#random, reorder);
    if (!overtakes) {
      arrival = Math.max(arrival, this.#lastArrival.get(link) ?? 0);
      this.#lastArrival.set(link, arrival);
    }
    this.#queue.at(arrival, () => this.#arrive(from, to, frame, connection));
  }

  #arrive(from: NodeId, to: NodeId, frame: Uint8Array, connection: number): void {
    const endpoint = this.#endpoints.get(to);
    if (endpoint === undefined || (this.#connection.get(pairOf(from, to)) ?? 0) !== connection) return;
    if (this.#cut.has(linkOf(from, to))) return;
    const awakeAt = endpoint.asleepUntil();
    if (awakeAt > this.#queue.now) {
      if (awakeAt - this.#queue.now < brokenAfterMs)
        this.#queue.at(awakeAt, () => this.#arrive(from, to, frame, connection));
      return;
    }
    endpoint.onFrame(from, frame);
  }
}

const linkOf = (from: NodeId, to: NodeId): string => `${from}>${to}`;
const pairOf = (left: NodeId, right: NodeId): string => (left < right ? `${left}|${right}` : `${right}|${left}`);
