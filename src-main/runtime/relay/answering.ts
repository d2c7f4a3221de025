import type { NodeId } from '../../../shared/domain/ids.ts';
import type { NodeMessage } from '../../core/node/messages.ts';
import { relayedMessagesMax, type Passable } from '../../wire/relayed.ts';
import { isOfAnswer, type Surroundings } from './surroundings.ts';

/** How long an answer waits for the renewal that mostly follows it within the same turn of the program. */
const renewalWithinMs = 20;

/** How the coordinator was last heard. */
interface Way {
  readonly coordinator: NodeId;
  readonly voter: NodeId;
  /**
   * It was asked something directly, and has said nothing directly since. Then answers go directly, too: where only that link is
   * cut, they must not keep a session alive with which nothing can be done.
   */
  waits: boolean;
  /** To the sign of life that came this way. */
  answer: readonly Passable[];
}

/** The part of a machine of the crowd: it answers a sign of life the way it came. */
export class Answering {
  readonly #around: Surroundings;
  #way: Way | null = null;
  /** While an answer waits here. */
  #cancelWait: (() => void) | null = null;

  constructor(around: Surroundings) {
    this.#around = around;
  }

  heardThrough(voter: NodeId, coordinator: NodeId): void {
    const waits = this.#way?.coordinator === coordinator && this.#way.waits;
    this.#leave();
    this.#way = { coordinator, voter, waits, answer: [] };
  }

  /** A node answers each sign of life once: if the same one comes again, that answer was lost on its way. */
  heardDirectly(from: NodeId, message: NodeMessage): void {
    const way = this.#way;
    if (from !== way?.coordinator) return;
    way.waits = false;
    if (message.type !== 'heartbeat') return;
    this.#leave();
    if (message.beat === beatIn(way.answer)) this.#around.send([from], way.answer);
  }

  /** Whether these go to a voter. */
  takes(to: NodeId, messages: readonly NodeMessage[]): boolean {
    const way = this.#way;
    if (to !== way?.coordinator) return false;
    way.waits ||= messages.some(isQuestion);
    const answer = this.#cancelWait === null ? messages : [...way.answer, ...messages];
    if (way.waits || beatIn(answer) === undefined) return false;
    if (answer.length > relayedMessagesMax || !answer.every(isOfAnswer)) return false;
    way.answer = answer;
    if (answer.length === relayedMessagesMax) this.#pass(way);
    else this.#cancelWait = this.#around.clock.setTimer(renewalWithinMs, () => this.#pass(way));
    return true;
  }

  stop(): void {
    this.#cancelWait?.();
    this.#cancelWait = null;
  }

  #leave(): void {
    if (this.#way !== null && this.#cancelWait !== null) this.#pass(this.#way);
    this.#way = null;
  }

  #pass({ voter, coordinator, answer }: Way): void {
    this.stop();
    this.#around.send([voter], [{ type: 'pass-on', to: [coordinator], messages: answer }]);
  }
}

const beatIn = (messages: readonly NodeMessage[]): number | undefined =>
  messages.find((message) => message.type === 'heartbeat-ack')?.beat;

const isQuestion = (message: NodeMessage): boolean =>
  message.type === 'read-index' || (message.type === 'propose' && !isOfAnswer(message));
