import { TopicValidatorResult } from '@libp2p/gossipsub';
import { nodeId } from '../../../shared/domain/ids.ts';
import type { NodeId, SwarmId } from '../../../shared/domain/ids.ts';
import type { Broadcast, SubscribeOptions } from '../../ports/broadcast.ts';
import type { Logger } from '../../ports/logger.ts';
import type { SkeinNode } from './create-node.ts';
import { GossipRounds } from './gossip-rounds.ts';
import { keepGossipStreamsOpen } from './gossip-streams.ts';
import { gossipBytesMax } from './limits.ts';

type GossipHandler = (from: NodeId, bytes: Uint8Array) => void;

/** Nothing is published on this topic. A member subscribes to say that it takes IHAVE, and gets none until it has. */
const takesAnnouncements = 'skein/ihave/1';

/** Broadcast over gossipsub. Every message is signed by its publisher, who must be a member when it arrives. */
export class Libp2pGossip implements Broadcast {
  readonly #prefix: string;
  readonly #isMember: (id: NodeId) => boolean;
  readonly #logger: Logger;
  readonly #allowed: Set<string>;
  readonly #handlers = new Map<string, GossipHandler[]>();
  /** With the swarm's prefix. */
  readonly #passedOn = new Set<string>();
  #node: SkeinNode | null = null;
  #rounds: GossipRounds | null = null;

  constructor(options: {
    readonly swarm: SwarmId;
    readonly topics: readonly string[];
    readonly isMember: (id: NodeId) => boolean;
    readonly logger: Logger;
  }) {
    this.#prefix = `/skein/${options.swarm.slice(0, 16)}/`;
    this.#isMember = options.isMember;
    this.#logger = options.logger;
    this.#allowed = new Set([...options.topics, takesAnnouncements]);
  }

  /** The topic names with the swarm's prefix. Read once, when the libp2p node is created. */
  topics(): readonly string[] {
    return [...this.#allowed].map((topic) => this.#prefix + topic);
  }

  publish(topic: string, bytes: Uint8Array): void {
    if (this.#node === null) return;
    if (bytes.length > gossipBytesMax)
      return this.#logger.warn('a broadcast was too large to send', { topic, bytes: bytes.length });
    void this.#node.services.pubsub.publish(this.#prefix + topic, bytes).catch((cause: unknown) => {
      this.#logger.debug('a broadcast was not sent', { topic, cause: String(cause) });
    });
  }

  /** A topic that was not listed in the options must be subscribed to before `start`. */
  subscribe(topic: string, handler: GossipHandler, options?: SubscribeOptions): void {
    this.#allowed.add(topic);
    if (options?.passOn === true) this.#passedOn.add(this.#prefix + topic);
    this.#handlers.set(topic, [...(this.#handlers.get(topic) ?? []), handler]);
    if (this.#node !== null) this.#join(this.#node, topic);
  }

  attach(node: SkeinNode): void {
    this.#node = node;
    keepGossipStreamsOpen(node);
    this.#rounds = new GossipRounds(node, {
      isPassedOn: (topic) => this.#passedOn.has(topic),
      peers: () => node.services.pubsub.getSubscribers(this.#prefix + takesAnnouncements).map(String),
    });
    for (const topic of this.#allowed) this.#join(node, topic);
    node.services.pubsub.addEventListener('message', ({ detail }) => {
      if (detail.type !== 'signed' || !detail.topic.startsWith(this.#prefix)) return;
      const from = nodeId(detail.from.toString());
      if (!this.#isMember(from)) return;
      for (const handler of this.#handlers.get(detail.topic.slice(this.#prefix.length)) ?? [])
        handler(from, detail.data);
    });
  }

  detach(): void {
    this.#rounds?.stop();
    this.#node = null;
  }

  #join(node: SkeinNode, topic: string): void {
    const name = this.#prefix + topic;
    node.services.pubsub.topicValidators.set(name, (_relay, message) => {
      if (message.type !== 'signed' || !this.#isMember(nodeId(message.from.toString())))
        return TopicValidatorResult.Reject;
      return message.data.length <= gossipBytesMax ? TopicValidatorResult.Accept : TopicValidatorResult.Ignore;
    });
    node.services.pubsub.subscribe(name);
  }
}
