import type { BalancePolicy } from '../../../shared/domain/balance.ts';
import { FailureError, fail } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { Balancer, type Tally } from '../../core/balancer/balancer.ts';
import type { Clock } from '../../ports/clock.ts';
import type { LocalSocket } from '../../ports/local-sockets.ts';
import type { Replica } from '../log/replica.ts';
import type { Lines } from './lines.ts';
import { instancesIn, type Instance } from './registry.ts';

export interface Wanted {
  readonly service: string;
  readonly policy: BalancePolicy;
  /** Only there; null: anywhere. */
  readonly on: NodeId | null;
}

/** A chosen instance. Whoever chose it says once how it went. */
export interface Place {
  readonly instance: Instance;
  readonly reason: string;
  /** No other instance could take the call. */
  readonly isOnlyOne: boolean;
  /** Null: it was busy. */
  end(succeeded: boolean | null): void;
}

export interface SwitchboardOptions {
  readonly replica: Replica;
  readonly lines: Lines;
  readonly clock: Clock;
  readonly roundTripMs: (node: NodeId) => number | null;
  readonly changed: () => void;
}

/** Finds who does the next call, and goes on to another when one cannot be reached. */
export class Switchboard {
  readonly #options: SwitchboardOptions;
  readonly #balancer = new Balancer();

  constructor(options: SwitchboardOptions) {
    this.#options = options;
  }

  tally(instance: Instance): Tally {
    return this.#balancer.tally(instance.id, this.#options.clock.now());
  }

  /** Null when nobody is left beside those that were tried. Throws `not-found` when nobody offers the service at all. */
  choose({ service, policy, on }: Wanted, tried: ReadonlySet<string>): Place | null {
    const { replica, clock, changed } = this.#options;
    const state = replica.state();
    const instances = instancesIn(state, service);
    const there = instances.filter(({ node }) => on === null || node === on);
    if (there.length === 0) throw new FailureError(nobody(service, instances.length > 0));
    const slots = new Map(state.sessions.list().map(({ node, capacity }) => [node, capacity.slots]));
    const candidates = there
      .filter(({ id }) => !tried.has(id))
      .map(({ id, node }) => ({
        id,
        weight: Math.max(1, slots.get(node) ?? 1),
        distanceMs: this.#options.roundTripMs(node),
      }));
    const choice = this.#balancer.choose(candidates, policy, clock.now(), Math.random);
    const instance = there.find(({ id }) => id === choice?.id);
    if (choice === null || instance === undefined) return null;
    this.#balancer.began(instance.id);
    let isOpen = true;
    return {
      instance,
      reason: choice.reason,
      isOnlyOne: there.length === 1,
      end: (succeeded) => {
        if (isOpen) this.#balancer.ended(instance.id, succeeded, clock.now());
        isOpen = false;
        changed();
      },
    };
  }

  /** A line to the first that can be reached. Throws why the last one could not. */
  async connect(wanted: Wanted): Promise<{ readonly place: Place; readonly line: LocalSocket }> {
    const tried = new Set<string>();
    let failure: unknown = new FailureError(nobody(wanted.service, false));
    for (;;) {
      const place = this.choose(wanted, tried);
      if (place === null) throw failure;
      tried.add(place.instance.id);
      try {
        return { place, line: await this.#options.lines.open(place.instance, true) };
      } catch (error) {
        place.end(false);
        failure = error;
      }
    }
  }

  open(instance: Instance): Promise<LocalSocket> {
    return this.#options.lines.open(instance, false);
  }
}

const nobody = (service: string, isElsewhere: boolean) =>
  isElsewhere
    ? fail('not-found', `That machine does not offer “${service}”.`, 'See who does: skein services').failure
    : fail('not-found', `Nobody offers “${service}” now.`, 'See what there is: skein services').failure;
