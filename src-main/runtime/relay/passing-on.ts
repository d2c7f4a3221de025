import type { NodeId } from '../../../shared/domain/ids.ts';
import { relayedMachinesMax, type Parcel, type RelayMessage } from '../../wire/relayed.ts';
import { isOfAnswer, isOfBeat, type Surroundings } from './surroundings.ts';

/** How long answers wait for those that are missing: half of the coordinator's patience. */
export const gatherMs = 200;

/** A voter's part: it gives the coordinator's sign of life to its share of the crowd, and their answers back in one message. */
export class PassingOn {
  readonly #around: Surroundings;
  /** Each may answer once. */
  readonly #awaited = new Set<NodeId>();
  #gathered: Parcel[] = [];
  #cancelWait: (() => void) | null = null;

  constructor(around: Surroundings) {
    this.#around = around;
  }

  receive(from: NodeId, { to, messages }: Extract<RelayMessage, { type: 'pass-on' }>): void {
    const { view, clock, send } = this.#around;
    if (from === view.coordinator?.node && messages.every(isOfBeat)) {
      if (this.#cancelWait === null) this.#awaited.clear();
      const reached = to.filter((machine) => view.connected.has(machine));
      for (const machine of reached) this.#awaited.add(machine);
      send(reached, [{ type: 'passed-on', parcels: [{ from, messages }] }]);
      this.#cancelWait ??= clock.setTimer(gatherMs, () => this.#giveBack());
    } else if (to[0] === view.coordinator?.node && messages.every(isOfAnswer) && this.#awaited.delete(from)) {
      this.#gathered.push({ from, messages });
      if (this.#awaited.size === 0 || this.#cancelWait === null || this.#gathered.length === relayedMachinesMax)
        this.#giveBack();
    }
  }

  stop(): void {
    this.#cancelWait?.();
    this.#cancelWait = null;
  }

  #giveBack(): void {
    const { view, send } = this.#around;
    const parcels = this.#gathered;
    this.#gathered = [];
    this.stop();
    if (parcels.length > 0 && view.coordinator !== null)
      send([view.coordinator.node], [{ type: 'passed-on', parcels }]);
  }
}
