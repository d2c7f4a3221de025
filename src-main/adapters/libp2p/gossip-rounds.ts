import type { GossipsubMessage } from '@libp2p/gossipsub';
import type { SkeinNode } from './create-node.ts';

interface RawMessage {
  readonly topic: string;
  readonly seqno: Uint8Array;
}

interface IHave {
  readonly topicID: string;
  readonly messageIDs: readonly Uint8Array[];
}

/** Members of gossipsub that its interface leaves out. */
interface Internals {
  /** The messages with which IWANT is answered. Each heartbeat drops the oldest. */
  readonly mcache: { put(id: unknown, message: RawMessage, isValidated: boolean): boolean };
  /** The IHAVE lists that the next heartbeat sends, by peer. */
  readonly gossip: Map<string, IHave[]>;
  heartbeat(): Promise<void>;
  handleIWant(peer: string, wanted: unknown): RawMessage[];
  sendRpc(peer: string, rpc: { subscriptions: []; messages: RawMessage[] }): boolean;
}

/** A received message that is still to be announced. */
interface Arrival {
  readonly topic: string;
  readonly id: Uint8Array;
  readonly publisher: string;
  /** The peer that sent it here. */
  readonly via: string;
}

const roundMs = 250;
/** One would do, but it may have died without anyone knowing yet. */
const successorsMax = 3;

/**
 * The peers that are told of a message. Members form a ring in the order of their ids, and each tells its successors: if
 * any member lacks the message, one that lacks it follows one that has it. A member that got the message second-hand
 * knows that the publisher's own sending has failed, and tells everyone.
 */
export function audienceOf(
  { publisher, via }: Pick<Arrival, 'publisher' | 'via'>,
  ring: readonly string[],
): readonly string[] {
  const others = ring.filter((peer) => peer !== publisher && peer !== via);
  return via === publisher ? others.slice(0, successorsMax) : others;
}

/** The peers in the order of their ids, starting after `self`. */
export function ringAfter(self: string, peers: readonly string[]): readonly string[] {
  const sorted = peers.toSorted();
  return [...sorted.filter((peer) => peer > self), ...sorted.filter((peer) => peer < self)];
}

export interface GossipRoundsOptions {
  readonly isPassedOn: (topic: string) => boolean;
  /** The peers that may be sent IHAVE. */
  readonly peers: () => readonly string[];
}

/**
 * Passes messages on by gossipsub's IHAVE and IWANT. Gossipsub would announce every topic, to random peers, at a fixed
 * rate. Here its heartbeat runs fast only while there is something to announce, and `audienceOf` chooses the peers.
 */
export class GossipRounds {
  readonly #self: string;
  readonly #pubsub: Internals;
  readonly #options: GossipRoundsOptions;
  #fresh: Arrival[] = [];
  /** Messages wait for one whole round, or an announcement would overtake the publisher's copy and cause a duplicate. */
  #due: Arrival[] = [];
  #timer: NodeJS.Timeout | null = null;

  constructor(node: SkeinNode, options: GossipRoundsOptions) {
    this.#self = node.peerId.toString();
    this.#pubsub = node.services.pubsub as unknown as Internals;
    this.#options = options;
    this.#cacheOnlyWhatIsPassedOn();
    this.#answerInSeparateFrames();
    node.services.pubsub.addEventListener('gossipsub:message', ({ detail }) => this.#received(detail));
  }

  stop(): void {
    if (this.#timer !== null) clearTimeout(this.#timer);
  }

  #received({ msg: message, msgId, propagationSource }: GossipsubMessage): void {
    if (message.type !== 'signed' || !this.#options.isPassedOn(message.topic)) return;
    this.#fresh.push({
      topic: message.topic,
      id: Buffer.from(msgId, 'base64'),
      publisher: message.from.toString(),
      via: propagationSource.toString(),
    });
  }

  /** A publisher has rounds too, since they empty its cache. */
  #cacheOnlyWhatIsPassedOn(): void {
    const { mcache } = this.#pubsub;
    const put = mcache.put.bind(mcache);
    mcache.put = (id, message, isValidated) => {
      if (!this.#options.isPassedOn(message.topic)) return false;
      this.#scheduleRound();
      return put(id, message, isValidated);
    };
  }

  /** Gossipsub would answer IWANT in random order and in one frame, which may be larger than the peer accepts. */
  #answerInSeparateFrames(): void {
    const pubsub = this.#pubsub;
    const findWanted = pubsub.handleIWant.bind(pubsub);
    pubsub.handleIWant = (peer, wanted) => {
      const messages = findWanted(peer, wanted).sort((one, other) => Buffer.compare(one.seqno, other.seqno));
      for (const message of messages) pubsub.sendRpc(peer, { subscriptions: [], messages: [message] });
      return [];
    };
  }

  #scheduleRound(): void {
    this.#timer ??= setTimeout(() => this.#round(), roundMs).unref();
  }

  #round(): void {
    this.#timer = null;
    this.#announce(this.#due);
    this.#due = this.#fresh;
    this.#fresh = [];
    if (this.#due.length > 0) this.#scheduleRound();
    // The heartbeat also renews each peer's allowance of ten IHAVE and ten IWANT frames.
    this.#pubsub.heartbeat().catch(() => undefined);
  }

  #announce(arrivals: readonly Arrival[]): void {
    const ring = ringAfter(this.#self, this.#options.peers());
    const notices = arrivals.flatMap((arrival) => audienceOf(arrival, ring).map((peer) => ({ peer, arrival })));
    for (const [peer, forPeer] of Map.groupBy(notices, (notice) => notice.peer)) {
      const lists = [...Map.groupBy(forPeer, ({ arrival }) => arrival.topic)].map(([topicID, ofTopic]) => ({
        topicID,
        messageIDs: ofTopic.map(({ arrival }) => arrival.id),
      }));
      this.#pubsub.gossip.set(peer, lists);
    }
  }
}
