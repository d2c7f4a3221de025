import type { NodeId } from '../../../shared/domain/ids.ts';
import type { CrowdAnswer, NodeInput, NodeMessage } from '../../core/node/messages.ts';
import type { Parcel, WireMessage } from '../../wire/relayed.ts';
import { Answering } from './answering.ts';
import { HandingOut } from './handing-out.ts';
import { PassingOn } from './passing-on.ts';
import { isOfAnswer, isOfBeat, votes, type Surroundings } from './surroundings.ts';
import { parcelsOf } from './tally.ts';

/**
 * Between a node and its connections. A packet costs an idle machine more than what is in it, so the coordinator of a calm crowd
 * speaks with the other voters only, and each of those with a share of the crowd, as ZooKeeper's followers serve its observers. The
 * node knows nothing of that: to it such messages are a moment late, or come twice.
 */
export class Relay {
  readonly #around: Surroundings;
  readonly #hear: (input: NodeInput) => void;
  readonly #handingOut: HandingOut;
  readonly #passingOn: PassingOn;
  readonly #answering: Answering;

  /** `hear` gets what is for the node. */
  constructor(around: Surroundings, hear: (input: NodeInput) => void) {
    this.#around = around;
    this.#hear = hear;
    this.#handingOut = new HandingOut(around);
    this.#passingOn = new PassingOn(around);
    this.#answering = new Answering(around);
  }

  /** All that the node has for one machine just now. Some of it leaves only with `flush`. */
  send(to: NodeId, messages: readonly NodeMessage[]): void {
    const isTaken =
      this.#handingOut.takes(to, messages) ||
      this.#passingOn.takes(to, messages) ||
      this.#answering.takes(to, messages);
    if (!isTaken) this.#around.send([to], messages);
  }

  flush(): void {
    this.#handingOut.flush();
  }

  receive(from: NodeId, message: WireMessage): void {
    switch (message.type) {
      case 'pass-on':
        this.#passingOn.receive(from, message);
        break;
      case 'passed-on':
        this.#open(from, message.parcels);
        break;
      case 'tally':
        this.#open(from, parcelsOf(message));
        break;
      default:
        if (message.type === 'heartbeat-ack') this.#handingOut.settle(from);
        this.#answering.heardDirectly(from, message);
        this.#hear({ type: 'received', from, message });
    }
  }

  stop(): void {
    this.#handingOut.stop();
    this.#passingOn.stop();
    this.#answering.stop();
  }

  /** Only a voter is believed that another has said something, and only between the crowd and a machine that it can reach. */
  #open(voter: NodeId, parcels: readonly Parcel[]): void {
    const { self, view } = this.#around;
    if (!votes(view, voter)) return;
    const reachable = parcels.filter(({ from }) => view.connected.has(from));
    if (self === view.coordinator?.node) this.#openAnswers(reachable);
    else if (!votes(view, self)) for (const parcel of reachable) this.#openBeat(voter, parcel);
  }

  #openAnswers(parcels: readonly Parcel[]): void {
    const answers = parcels.filter(
      (parcel): parcel is Parcel & { messages: readonly CrowdAnswer[] } =>
        !votes(this.#around.view, parcel.from) && parcel.messages.every(isOfAnswer),
    );
    for (const { from } of answers) this.#handingOut.settle(from);
    this.#hear({ type: 'crowd-answered', answers });
  }

  #openBeat(voter: NodeId, { from, messages }: Parcel): void {
    if (from !== this.#around.view.coordinator?.node || !messages.every(isOfBeat)) return;
    this.#answering.heardThrough(voter, from);
    for (const message of messages) this.#hear({ type: 'received', from, message });
  }
}
