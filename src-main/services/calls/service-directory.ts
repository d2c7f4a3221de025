import { evictOldest } from '../../../shared/domain/collections.ts';
import { fallbackOnFailure } from '../../../shared/domain/failure.ts';
import { compareText, type NodeId } from '../../../shared/domain/ids.ts';
import type { Role } from '../../../shared/domain/member.ts';
import type { ResponseOf } from '../../formats/request-type.ts';
import { requests } from '../../formats/requests.ts';
import type { Clock } from '../../ports/clock.ts';
import type { PeerRpc } from '../common/peer-rpc.ts';
import type { Replica } from '../replica/replica.ts';
import type { SessionManager } from '../replica/session-manager.ts';
import type { OwnServiceInstances } from './own-service-instances.ts';
import { listServiceInstances, parseRegistration, serviceInstanceKey, type ServiceInstance } from './registry.ts';

/** Answers that are older than this are asked for again when they are used. */
const freshMs = 2_000;
/** Answers are not used beyond this age. */
const usableMs = 10_000;
/** How long a call waits for a lookup if it could also use an instance that is known already. */
const refreshWaitMs = 1_000;
const lookupsMax = 256;

/** What a machine said that it offers. */
interface Offer {
  readonly slots: number;
  readonly instances: readonly ServiceInstance[];
}

/** The answers about one service. Each counts as soon as it arrives, so that a silent machine delays no other. */
interface Answers {
  /** When the latest lookup ended; null during the first. */
  at: number | null;
  readonly offers: Map<NodeId, Offer>;
}

export interface ServiceDirectoryOptions {
  readonly self: NodeId;
  readonly replica: Replica;
  readonly sessionManager: Pick<SessionManager, 'held'>;
  readonly ownInstances: Pick<OwnServiceInstances, 'list' | 'slots'>;
  /** The DHT. */
  readonly table: { serviceProviders(service: string | null): Promise<readonly NodeId[]> };
  readonly rpc: Pick<PeerRpc, 'ask'>;
  readonly clock: Clock;
  readonly peers: () => readonly { readonly id: NodeId; readonly connected: boolean }[];
  readonly roleOf: (node: NodeId) => Role | null;
}

/**
 * Knows the instances of services. They come from the registry in the consensus log, which stands still without a majority.
 * Then the DHT names the machines that have announced a service, and each is asked what it offers now. In the methods, a
 * null service stands for all.
 */
export class ServiceDirectory {
  readonly #options: ServiceDirectoryOptions;
  readonly #answers = new Map<string | null, Answers>();
  readonly #running = new Map<string, Promise<void>>();

  constructor(options: ServiceDirectoryOptions) {
    this.#options = options;
  }

  get #isRegistryCurrent(): boolean {
    const { replica, sessionManager } = this.#options;
    return replica.status().coordinator !== null && sessionManager.held !== null;
  }

  /** Whether a lookup that finds nothing on a machine, or on all, shows that there is nothing. */
  isComplete(service: string, on: NodeId | null): boolean {
    if (this.#isRegistryCurrent) return true;
    const offers = this.#offers(service);
    const relevant = on === null ? this.#options.peers().map(({ id }) => id) : [on];
    return relevant.every((node) => offers.has(node) || !this.#mayOffer(node));
  }

  /** Whether a call should await `refresh` first. If no instance is known at all, it needs a whole lookup anyway. */
  isStale(service: string, on: NodeId | null): boolean {
    return !this.#isRegistryCurrent && this.#ageMs(service) > usableMs && this.known(service, on).length > 0;
  }

  /** Waits for a lookup, but only briefly. */
  refresh(service: string, on: NodeId | null): Promise<void> {
    return new Promise((resolve, reject) => {
      const cancel = this.#options.clock.setTimer(refreshWaitMs, resolve);
      this.lookUp(service, on).finally(cancel).then(resolve, reject);
    });
  }

  /** The instances that are known without waiting, on one machine or on all, with the slots of their machines. */
  known(service: string, on: NodeId | null): readonly (ServiceInstance & { readonly slots: number })[] {
    const matches = ({ node }: ServiceInstance): boolean => on === null || node === on;
    const state = this.#options.replica.state();
    const slots = new Map(state.sessions.list().map(({ node, capacity }) => [node, capacity.slots]));
    let instances = listServiceInstances(state, service).filter(matches);
    // A current registry lacks an instance whose machine has not reached the coordinator yet.
    if (!this.#isRegistryCurrent || instances.length === 0) {
      instances = this.#merged(service).filter(matches);
      for (const [node, offer] of this.#offers(service)) slots.set(node, offer.slots);
      if (instances.length > 0 && this.#ageMs(service) > freshMs) void this.lookUp(service, on);
    }
    return instances.map((instance) => ({ ...instance, slots: slots.get(instance.node) ?? 1 }));
  }

  /** The instances of all services. */
  async list(): Promise<readonly ServiceInstance[]> {
    if (this.#isRegistryCurrent) return listServiceInstances(this.#options.replica.state());
    if (this.#ageMs(null) > freshMs) await this.lookUp(null, null);
    return this.#merged(null).toSorted((left, right) => compareText(left.id, right.id));
  }

  /** Asks the machines that may offer the service, and `on` in any case. Calls that overlap share one lookup. */
  lookUp(service: string | null, on: NodeId | null): Promise<void> {
    const key = JSON.stringify([service, on]);
    const running = this.#running.get(key) ?? this.#ask(service, on).finally(() => this.#running.delete(key));
    this.#running.set(key, running);
    return running;
  }

  async #ask(service: string | null, on: NodeId | null): Promise<void> {
    const { table, clock } = this.#options;
    const answers = this.#usableAnswers(service) ?? { at: null, offers: new Map<NodeId, Offer>() };
    this.#answers.delete(service);
    this.#answers.set(service, answers);
    evictOldest(this.#answers, lookupsMax);
    const known = new Set([...answers.offers.keys(), ...this.#merged(service).map(({ node }) => node)]);
    if (on !== null) known.add(on);
    const askEach = (nodes: readonly NodeId[]) =>
      Promise.all(
        nodes.map(async (node) => {
          const offer = await this.#askMachine(service, node);
          if (offer === null) answers.offers.delete(node);
          else answers.offers.set(node, offer);
        }),
      );
    await Promise.all([
      askEach([...known]),
      table.serviceProviders(service).then((named) => askEach(named.filter((node) => !known.has(node)))),
    ]);
    answers.at = clock.now();
  }

  /** Null if the machine is offline, slow or unwilling. */
  async #askMachine(service: string | null, node: NodeId): Promise<Offer | null> {
    const { rpc, peers } = this.#options;
    if (!this.#mayOffer(node) || !peers().some(({ id, connected }) => id === node && connected)) return null;
    const answer = await rpc.ask(requests.offeredServices, node, { service }).catch(fallbackOnFailure(null));
    return answer === null ? null : offerOf(node, answer);
  }

  #mayOffer(node: NodeId): boolean {
    return (this.#options.roleOf(node) ?? 'observer') !== 'observer';
  }

  /** A machine's own word replaces its entries in the registry. Those of machines that have not answered stay. */
  #merged(service: string | null): readonly ServiceInstance[] {
    const offers = this.#offers(service);
    const registered = listServiceInstances(this.#options.replica.state(), service ?? undefined);
    return [
      ...registered.filter(({ node }) => !offers.has(node)).map(unconfirmed),
      ...[...offers.values()].flatMap(({ instances }) => instances),
    ].filter((each) => (service === null || each.service === service) && this.#mayOffer(each.node));
  }

  #offers(service: string | null): ReadonlyMap<NodeId, Offer> {
    const { self, ownInstances } = this.#options;
    const offers = new Map(this.#usableAnswers(service)?.offers);
    return offers.set(self, { slots: ownInstances.slots, instances: ownInstances.list(service) });
  }

  #usableAnswers(service: string | null): Answers | undefined {
    const answers = this.#answers.get(service);
    return answers?.at === null || this.#ageMs(service) <= usableMs ? answers : undefined;
  }

  #ageMs(service: string | null): number {
    return this.#options.clock.now() - (this.#answers.get(service)?.at ?? -Infinity);
  }
}

/** Numbers start again when a node restarts, so a stale entry may lead to another instance, which may not be safe to repeat. */
const unconfirmed = (instance: ServiceInstance): ServiceInstance => ({
  ...instance,
  isRepeatable: false,
  isCommand: undefined,
});

/** The ids are made here, so that no machine can answer for another. */
const offerOf = (node: NodeId, { slots, instances }: ResponseOf<typeof requests.offeredServices>): Offer => ({
  slots,
  instances: instances.flatMap(({ service, number, since, registration }) => {
    const parsed = parseRegistration(registration);
    const id = serviceInstanceKey(service, node, number);
    return parsed === null ? [] : [{ ...parsed, id, service, node, number, since }];
  }),
});
