import type { BalancePolicy } from '../../../shared/domain/balance-policies.ts';
import { FailureError, makeFailure } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { Balancer, type BalancerStats } from '../../core/balancer/balancer.ts';
import type { Clock } from '../../ports/clock.ts';
import type { LocalSocket } from '../../ports/local-sockets.ts';
import type { Replica } from '../replica/replica.ts';
import type { ServiceConnector } from './service-connector.ts';
import { listServiceInstances, type ServiceInstance } from './registry.ts';

export interface ServiceQuery {
  readonly service: string;
  readonly policy: BalancePolicy;
  /** Restricts the choice to this machine; null for any machine. */
  readonly on: NodeId | null;
}

/** The instance chosen for a call. The caller must report the outcome once, with `end`. */
export interface SelectedInstance {
  readonly instance: ServiceInstance;
  readonly reason: Text;
  /** Set if no other service instance could take the call. */
  readonly isOnlyOne: boolean;
  /** Reports the outcome; null means that the instance was busy. */
  end(succeeded: boolean | null): void;
}

export interface ServiceRouterOptions {
  readonly replica: Replica;
  readonly connector: ServiceConnector;
  readonly clock: Clock;
  readonly roundTripMs: (node: NodeId) => number | null;
  readonly changed: () => void;
}

/** Load-balances calls across a service's instances, and fails over when one is unreachable. */
export class ServiceRouter {
  readonly #options: ServiceRouterOptions;
  readonly #balancer = new Balancer();

  constructor(options: ServiceRouterOptions) {
    this.#options = options;
  }

  callStats(instance: ServiceInstance): BalancerStats {
    return this.#balancer.stats(instance.id, this.#options.clock.now());
  }

  /** Returns null if all instances have been tried. Throws `not-found` if the service has no matching instance at all. */
  choose({ service, policy, on }: ServiceQuery, tried: ReadonlySet<string>): SelectedInstance | null {
    const { replica, clock, changed } = this.#options;
    const state = replica.state();
    const instances = listServiceInstances(state, service);
    const matching = instances.filter(({ node }) => on === null || node === on);
    if (matching.length === 0) throw new FailureError(notOffered(service, instances.length > 0));
    const slots = new Map(state.sessions.list().map(({ node, capacity }) => [node, capacity.slots]));
    const candidates = matching
      .filter(({ id }) => !tried.has(id))
      .map(({ id, node }) => ({
        id,
        weight: Math.max(1, slots.get(node) ?? 1),
        distanceMs: this.#options.roundTripMs(node),
      }));
    const choice = this.#balancer.choose(candidates, policy, clock.now(), Math.random);
    const instance = matching.find(({ id }) => id === choice?.id);
    if (choice === null || instance === undefined) return null;
    this.#balancer.recordStart(instance.id);
    let isOpen = true;
    return {
      instance,
      reason: choice.reason,
      isOnlyOne: matching.length === 1,
      end: (succeeded) => {
        if (isOpen) this.#balancer.recordEnd(instance.id, succeeded, clock.now());
        isOpen = false;
        changed();
      },
    };
  }

  /** Connects to the first reachable instance. Throws the error of the last attempt. */
  async connect(
    query: ServiceQuery,
  ): Promise<{ readonly selection: SelectedInstance; readonly connection: LocalSocket }> {
    const tried = new Set<string>();
    let failure: unknown = new FailureError(notOffered(query.service, false));
    for (;;) {
      const selection = this.choose(query, tried);
      if (selection === null) throw failure;
      tried.add(selection.instance.id);
      try {
        return { selection, connection: await this.#options.connector.open(selection.instance, true) };
      } catch (error) {
        selection.end(false);
        failure = error;
      }
    }
  }

  open(instance: ServiceInstance): Promise<LocalSocket> {
    return this.#options.connector.open(instance, false);
  }
}

const notOffered = (service: string, isElsewhere: boolean) =>
  isElsewhere
    ? makeFailure('not-found', msg('messaging.notOfferedThere', { service }), msg('messaging.listProviders'))
    : makeFailure('not-found', msg('messaging.notOffered', { service }), msg('messaging.listServices'));
