import type { NodeId } from '../../../shared/domain/ids.ts';
import type { NodeMessage } from '../../core/node/messages.ts';
import { relayedMessagesMax, type Passable } from '../../wire/relayed.ts';
import { isOfAnswer, type Surroundings } from './surroundings.ts';

/** How the coordinator was last heard. */
interface Way {
  readonly coordinator: NodeId;
  readonly voter: NodeId;
  /**
   * It was asked something directly, and has said nothing directly since. Then answers go directly, too: where only that link is
   * cut, they must not keep a session alive with which nothing can be done.
   */
  waits: boolean;
  answer: { readonly beat: number; readonly messages: readonly Passable[] } | null;
}

/** The part of a machine of the crowd: it answers a sign of life the way it came. */
export class Answering {
  readonly #around: Surroundings;
  #way: Way | null = null;

  constructor(around: Surroundings) {
    this.#around = around;
  }

  heardThrough(voter: NodeId, coordinator: NodeId): void {
    const waits = this.#way?.coordinator === coordinator && this.#way.waits;
    this.#way = { coordinator, voter, waits, answer: null };
  }

  /** A node answers each sign of life once: if the same one comes again, that answer was lost on its way. */
  heardDirectly(from: NodeId, message: NodeMessage): void {
    if (from !== this.#way?.coordinator) return;
    this.#way.waits = false;
    if (message.type !== 'heartbeat') return;
    const { answer } = this.#way;
    this.#way = null;
    if (message.beat === answer?.beat) this.#around.send(from, answer.messages);
  }

  /** Whether these have gone to a voter. */
  takes(to: NodeId, messages: readonly NodeMessage[]): boolean {
    const way = this.#way;
    if (to !== way?.coordinator) return false;
    way.waits ||= messages.some(isQuestion);
    const beat = messages.find((message) => message.type === 'heartbeat-ack')?.beat;
    if (way.waits || beat === undefined) return false;
    if (messages.length > relayedMessagesMax || !messages.every(isOfAnswer)) return false;
    way.answer = { beat, messages };
    this.#around.send(way.voter, [{ type: 'pass-on', to: [to], messages }]);
    return true;
  }
}

const isQuestion = (message: NodeMessage): boolean =>
  message.type === 'read-index' || (message.type === 'propose' && !isOfAnswer(message));
