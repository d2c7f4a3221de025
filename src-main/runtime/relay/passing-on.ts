import type { NodeId } from '../../../shared/domain/ids.ts';
import { tallyLevel } from '../../core/levels/feature-levels.ts';
import type { NodeMessage } from '../../core/node/messages.ts';
import { relayedMachinesMax, type Parcel, type RelayMessage } from '../../wire/relayed.ts';
import { isOfAnswer, isOfBeat, type Surroundings } from './surroundings.ts';
import { tallied, type Heartbeat } from './tally.ts';

/** How long answers wait for those that are missing: half of the coordinator's patience. */
export const gatherMs = 200;

/**
 * A voter's part: it gives the coordinator's sign of life to its share of the crowd, and their answers back in one packet with its own.
 */
export class PassingOn {
  readonly #around: Surroundings;
  /** Each may answer once. */
  readonly #awaited = new Set<NodeId>();
  /** The one that was passed on last. */
  #heartbeat: Heartbeat | null = null;
  #gathered: Parcel[] = [];
  #own: readonly NodeMessage[] = [];
  #cancelWait: (() => void) | null = null;

  constructor(around: Surroundings) {
    this.#around = around;
  }

  receive(from: NodeId, { to, messages }: Extract<RelayMessage, { type: 'pass-on' }>): void {
    const { view, clock, send } = this.#around;
    if (from === view.coordinator?.node && messages.every(isOfBeat)) {
      if (this.#cancelWait === null) this.#awaited.clear();
      this.#heartbeat = messages.find((message) => message.type === 'heartbeat') ?? null;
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

  /**
   * Whether these wait for the answers of the crowd. Only the own answer to the same sign of life does: nobody waits for that one, for
   * a read gets another. Whatever else is said to the coordinator takes it along.
   */
  takes(to: NodeId, messages: readonly NodeMessage[]): boolean {
    if (this.#cancelWait === null || to !== this.#around.view.coordinator?.node) return false;
    const own = [...this.#own, ...messages];
    const waits = own.every((message) => message.type === 'heartbeat-ack' && message.beat === this.#heartbeat?.beat);
    this.#own = waits ? own : [];
    if (!waits) this.#around.send([to], own);
    return true;
  }

  stop(): void {
    this.#cancelWait?.();
    this.#cancelWait = null;
  }

  #giveBack(): void {
    const { view, send } = this.#around;
    const messages = [...this.#own, ...this.#packed(this.#gathered)];
    [this.#own, this.#gathered] = [[], []];
    this.stop();
    if (messages.length > 0 && view.coordinator !== null) send([view.coordinator.node], messages);
  }

  #packed(parcels: readonly Parcel[]): readonly RelayMessage[] {
    if (this.#heartbeat !== null && this.#heartbeat.level >= tallyLevel) return tallied(this.#heartbeat, parcels);
    return parcels.length === 0 ? [] : [{ type: 'passed-on', parcels }];
  }
}
