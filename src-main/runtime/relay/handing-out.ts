import type { NodeId } from '../../../shared/domain/ids.ts';
import type { NodeMessage } from '../../core/node/messages.ts';
import { relayedMachinesMax, relayedMessagesMax, type Passable } from '../../wire/relayed.ts';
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
  readonly #taken = new Map<string, Alike>();
  readonly #unanswered = new Map<NodeId, readonly Passable[]>();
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
    if (messages.length > relayedMessagesMax || !messages.every(isOfBeat)) return false;
    if (votes(view, to) || view.relays.length === 0) return false;
    const key = messages.map(keyOf).join();
    const alike = this.#taken.get(key) ?? { messages, machines: [] };
    this.#taken.set(key, alike);
    alike.machines.push(to);
    return true;
  }

  flush(): void {
    if (this.#taken.size === 0) return;
    for (const alike of this.#taken.values()) this.#handOut(alike);
    this.#taken.clear();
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

  #handOut({ messages, machines }: Alike): void {
    const { view, send } = this.#around;
    // A voter that passes on to one machine saves nothing.
    const relays = view.relays.slice(0, Math.floor(machines.length / 2));
    if (relays.length === 0 || machines.length > relayedMachinesMax) return send(machines, messages);
    for (const machine of machines) this.#unanswered.set(machine, messages);
    for (const [place, relay] of relays.entries())
      send([relay], [{ type: 'pass-on', to: machines.filter((_, at) => at % relays.length === place), messages }]);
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

/** The same for messages that say the same. Chosen entries are known by their slots. */
const keyOf = (message: Passable): string =>
  JSON.stringify(message.type === 'learn-reply' ? { ...message, entries: message.entries.length } : message);
