import type { BalancePolicy } from '../../../shared/domain/balance-policies.ts';
import type { CallOutcome } from '../../../shared/domain/call-outcome.ts';
import { failureError, type FailureError } from '../../../shared/domain/failure.ts';
import { formatNameList } from '../../../shared/domain/format-name-list.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { Balancer, type BalancerStats } from '../../core/balancer/balancer.ts';
import type { Clock } from '../../ports/clock.ts';
import type { LocalSocket } from '../../ports/local-sockets.ts';
import type { ServiceConnector } from './service-connector.ts';
import { areInterchangeable, openTo, pinnedTo, pinOf, type GroupPin } from './instance-groups.ts';
import type { ServiceDirectory } from './service-directory.ts';
import type { ServiceInstance } from './registry.ts';

export interface ServiceQuery {
  readonly service: string;
  /** Asks to balance over all instances. Without it, only interchangeable ones are balanced. */
  readonly policy?: BalancePolicy | undefined;
  readonly pin?: GroupPin | undefined;
  /** Restricts the choice to this machine; null for any machine. */
  readonly on: NodeId | null;
}

/** The instance chosen for a call. The caller must report the outcome once, with `end`. */
export interface SelectedInstance {
  readonly instance: ServiceInstance;
  readonly reason: Text;
  /** Set if no other service instance could take the call. */
  readonly isOnlyOne: boolean;
  end(outcome: CallOutcome): void;
}

export interface ServiceRouterOptions {
  readonly self: NodeId;
  readonly nameOf: (node: NodeId) => string;
  readonly directory: ServiceDirectory;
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

  instances(): Promise<readonly ServiceInstance[]> {
    return this.#options.directory.list();
  }

  /** Whether to await `refresh` before the first choice. */
  isStale({ service, on }: ServiceQuery): boolean {
    return this.#options.directory.isStale(service, on);
  }

  refresh({ service, on }: ServiceQuery): Promise<void> {
    return this.#options.directory.refresh(service, on);
  }

  /** The instances that may take the call. Throws `precondition-failed` if the caller has to say which are meant. */
  matching({ service, policy, on, pin }: ServiceQuery): ReturnType<ServiceDirectory['known']> {
    const { self, directory, nameOf } = this.#options;
    const known = openTo(self, directory.known(service, on));
    if (policy !== undefined) return known;
    const instances = pin === undefined ? known : pinnedTo(pin, known);
    if (areInterchangeable(instances)) return instances;
    const names = [...new Set(instances.map(({ node }) => nameOf(node)))].sort();
    throw failureError(
      'precondition-failed',
      msg('messaging.differentOffers', { service, machines: formatNameList(names) }),
      msg(names.length > 1 ? 'messaging.chooseOffer' : 'messaging.renameOffer'),
    );
  }

  /** Returns null if all known instances have been tried. Throws like `matching`. */
  choose(query: ServiceQuery, tried: ReadonlySet<string>): SelectedInstance | null {
    const { clock, changed } = this.#options;
    const { policy = 'two-random' } = query;
    const matching = this.matching(query);
    const candidates = matching
      .filter(({ id }) => !tried.has(id))
      .map(({ id, node, slots }) => ({ id, weight: Math.max(1, slots), distanceMs: this.#options.roundTripMs(node) }));
    const choice = this.#balancer.choose(candidates, policy, clock.now(), Math.random);
    const instance = matching.find(({ id }) => id === choice?.id);
    if (choice === null || instance === undefined) return null;
    this.#balancer.recordStart(instance.id);
    let isOpen = true;
    return {
      instance,
      reason: choice.reason,
      isOnlyOne: matching.length === 1,
      end: (outcome) => {
        if (isOpen) this.#balancer.recordEnd(instance.id, outcome, clock.now());
        isOpen = false;
        changed();
      },
    };
  }

  /** Looks for instances that `choose` does not know, after those that it knows could not be reached. */
  lookUp({ service, on }: ServiceQuery): Promise<void> {
    return this.#options.directory.lookUp(service, on);
  }

  /** The error for a query that matches no instance even after a lookup. */
  notOffered({ service, on, pin }: ServiceQuery): FailureError {
    const { directory } = this.#options;
    if (!directory.isComplete(service, on))
      return failureError('peer-unreachable', msg('messaging.notOfferedInReach', { service }));
    if (pin !== undefined && directory.known(service, on).length > 0)
      return failureError('not-found', msg('messaging.pinnedOfferGone', { service }), msg('messaging.listProviders'));
    return directory.known(service, null).length > 0 || !directory.isComplete(service, null)
      ? failureError('not-found', msg('messaging.notOfferedThere', { service }), msg('messaging.listProviders'))
      : failureError('not-found', msg('messaging.notOffered', { service }), msg('messaging.listServices'));
  }

  /** Connects to the first reachable instance. Throws the error of the last attempt. */
  async connect(
    wanted: ServiceQuery,
  ): Promise<{ readonly selection: SelectedInstance; readonly connection: LocalSocket }> {
    const query = { ...wanted };
    const tried = new Set<string>();
    let failure: unknown = null;
    let hasLookedUp = false;
    if (this.isStale(query)) await this.refresh(query);
    for (;;) {
      const selection = this.choose(query, tried);
      if (selection === null) {
        if (hasLookedUp) throw tried.size > 0 ? failure : this.notOffered(query);
        await this.lookUp(query);
        hasLookedUp = true;
        continue;
      }
      tried.add(selection.instance.id);
      query.pin ??= pinOf(selection.instance);
      try {
        return { selection, connection: await this.#options.connector.open(selection.instance, true) };
      } catch (error) {
        selection.end('broken');
        failure = error;
      }
    }
  }

  open(instance: ServiceInstance): Promise<LocalSocket> {
    return this.#options.connector.open(instance, false);
  }
}
