import type { NodeId } from '../../../shared/domain/ids.ts';
import type { NodeMessage } from '../../core/node/messages.ts';
import { relayedMachinesMax, relayedMessagesMax, type Passable, type WireMessage } from '../../wire/relayed.ts';
import { isOfBeat, votes, type Surroundings } from './surroundings.ts';

/** Whoever has not answered by then is told directly: before it misses the coordinator, which it does after 700 ms at the earliest. */
export const answeredWithinMs = 400;

/** The log says at most this often how many had to be told directly. */
const reportEveryMs = 600_000;

/** Machines that get the same. */
interface Alike {
  readonly messages: readonly Passable[];
  readonly machines: NodeId[];
}

/** The coordinator's part: it shares the crowd out among the voters, and tells directly whom they do not reach. */
export class HandingOut {
  readonly #around: Surroundings;
  /** As they are until the next `flush`: each machine of the crowd would ask anew. */
  #relays: readonly NodeId[] | null = null;
  #taken: Alike[] = [];
  /** In one frame with its share, a voter knows that its own answer may wait for theirs. */
  #forVoters = new Map<NodeId, readonly WireMessage[]>();
  /** A new one for each round: the garbage of a map that has grown old is old at once. */
  #unanswered = new Map<NodeId, readonly Passable[]>();
  #cancelWait: (() => void) | null = null;
  #reported = { at: -Infinity, toldSince: 0 };

  constructor(around: Surroundings) {
    this.#around = around;
  }

  /** Whether these are kept until `flush`. */
  takes(to: NodeId, messages: readonly NodeMessage[]): boolean {
    const { view } = this.#around;
    if (messages.at(-1)?.type !== 'heartbeat') return false;
    // An earlier sign of life must not follow this one.
    this.settle(to);
    if ((this.#relays ??= view.relays).length === 0) return false;
    if (votes(view, to)) {
      this.#forVoters.set(to, messages);
      return true;
    }
    if (messages.length > relayedMessagesMax || !messages.every(isOfBeat)) return false;
    const alike = this.#taken.find((other) => areAlike(other.messages, messages));
    if (alike === undefined) this.#taken.push({ messages, machines: [to] });
    else alike.machines.push(to);
    return true;
  }

  flush(): void {
    const relays = this.#relays;
    this.#relays = null;
    if (relays === null || relays.length === 0) return;
    if (this.#unanswered.size === 0) this.#unanswered = new Map();
    for (const alike of this.#taken) this.#handOut(alike, relays);
    for (const [voter, messages] of this.#forVoters) this.#around.send([voter], messages);
    [this.#taken, this.#forVoters] = [[], new Map()];
    if (this.#unanswered.size > 0)
      this.#cancelWait ??= this.#around.clock.setTimer(answeredWithinMs, () => this.#tellUnanswered());
  }

  /** This machine need not be told again. */
  settle(machine: NodeId): void {
    if (this.#unanswered.delete(machine) && this.#unanswered.size === 0) this.stop();
  }

  stop(): void {
    this.#cancelWait?.();
    this.#cancelWait = null;
  }

  #handOut({ messages, machines }: Alike, voters: readonly NodeId[]): void {
    // A voter that passes on to one machine saves nothing.
    const relays = voters.slice(0, Math.floor(machines.length / 2));
    if (relays.length === 0 || machines.length > relayedMachinesMax) return this.#around.send(machines, messages);
    for (const machine of machines) this.#unanswered.set(machine, messages);
    for (const [place, relay] of relays.entries()) {
      const to = machines.filter((_, at) => at % relays.length === place);
      this.#forVoters.set(relay, [...(this.#forVoters.get(relay) ?? []), { type: 'pass-on', to, messages }]);
    }
  }

  #tellUnanswered(): void {
    const { self, view, send } = this.#around;
    this.#cancelWait = null;
    if (view.coordinator?.node === self) {
      for (const [machine, messages] of this.#unanswered) send([machine], messages);
      this.#report([...this.#unanswered.keys()]);
    }
    this.#unanswered.clear();
  }

  #report(machines: readonly NodeId[]): void {
    const { clock, logger } = this.#around;
    const times = (this.#reported.toldSince += machines.length);
    if (clock.now() - this.#reported.at < reportEveryMs) return;
    this.#reported = { at: clock.now(), toldSince: 0 };
    logger.info('no answer through a voter: told directly', { machines, times });
  }
}

const areAlike = (left: readonly Passable[], right: readonly Passable[]): boolean =>
  left.length === right.length && left.every((message, at) => isAlike(message, right[at]));

/** Chosen entries are known by their slots. */
function isAlike(left: Passable, right: Passable | undefined): boolean {
  if (left.type === 'learn-reply' && right?.type === 'learn-reply')
    return (
      left.firstSlot === right.firstSlot &&
      left.entries.length === right.entries.length &&
      left.committed === right.committed
    );
  if (left.type !== 'heartbeat' || right?.type !== 'heartbeat') return false;
  return (Object.keys(left) as (keyof typeof left)[]).every((field) => left[field] === right[field]);
}
