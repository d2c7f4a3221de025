import type { NodeId } from '../../../shared/domain/ids.ts';
import type { CrowdAnswer, NodeMessage } from '../../core/node/messages.ts';
import { voterIn, type VoterConfig } from '../../core/paxos/voters.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import type { Passable, WireMessage } from '../../wire/relayed.ts';

/** What the node believes of the others just now. */
export interface RelayView {
  /** As coordinator: the voters that pass its signs of life on; none where it gives them itself. */
  readonly relays: readonly NodeId[];
  readonly config: VoterConfig | null;
  readonly coordinator: { readonly node: NodeId } | null;
  readonly connected: ReadonlySet<NodeId>;
}

export interface Surroundings {
  readonly self: NodeId;
  readonly view: RelayView;
  readonly clock: Pick<Clock, 'now' | 'setTimer'>;
  readonly logger: Pick<Logger, 'info'>;
  /** The same to each of these machines, over the own connection with it. */
  readonly send: (to: readonly NodeId[], messages: readonly WireMessage[]) => void;
}

export const votes = ({ config }: RelayView, node: NodeId): boolean =>
  config !== null && voterIn(config, node) !== undefined;

/** What a coordinator gives a machine without a vote, with every sign of life. */
export const isOfBeat = (message: NodeMessage): message is Passable =>
  message.type === 'heartbeat' || message.type === 'learn-reply';

/** What such a machine answers while nobody there waits for anything. None of it counts towards a quorum. */
export const isOfAnswer = (message: NodeMessage): message is CrowdAnswer =>
  message.type === 'propose'
    ? message.requests.length === 1 && message.requests[0]?.command.type === 'session-renewed'
    : message.type === 'heartbeat-ack' && !message.seated;
