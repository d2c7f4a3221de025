import { evictOldest } from '../../../shared/domain/collections.ts';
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
const lookupsMax = 256;

/** What a machine said that it offers. */
interface Offer {
  readonly slots: number;
  readonly instances: readonly ServiceInstance[];
}

export interface ServiceDirectoryOptions {
  readonly self: NodeId;
  readonly replica: Replica;
  readonly sessionManager: Pick<SessionManager, 'held'>;
  readonly ownInstances: Pick<OwnServiceInstances, 'list' | 'slots'>;
  /** The DHT. */
  readonly table: { serviceProviders(service: string | null): Promise<readonly NodeId[]> };
  readonly rpc: Pick<PeerRpc, 'askAll'>;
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
  readonly #answers = new Map<string | null, { readonly at: number; readonly offers: ReadonlyMap<NodeId, Offer> }>();
  readonly #running = new Map<string | null, Promise<void>>();

  constructor(options: ServiceDirectoryOptions) {
    this.#options = options;
  }

  get #isRegistryCurrent(): boolean {
    const { replica, sessionManager } = this.#options;
    return replica.status().coordinator !== null && sessionManager.held !== null;
  }

  /** Whether a lookup that finds nothing on a machine, or on all, shows that there is nothing. */
  isComplete(on: NodeId | null): boolean {
    const isInReach = this.#options.peers().every(({ id, connected }) => connected || (on !== null && id !== on));
    return this.#isRegistryCurrent || isInReach;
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
      if (instances.length > 0 && this.#ageMs(service) > freshMs) void this.lookUp(service);
    }
    return instances.map((instance) => ({ ...instance, slots: slots.get(instance.node) ?? 1 }));
  }

  /** The instances of all services. */
  async list(): Promise<readonly ServiceInstance[]> {
    if (this.#isRegistryCurrent) return listServiceInstances(this.#options.replica.state());
    if (this.#ageMs(null) > freshMs) await this.lookUp(null);
    return this.#merged(null).toSorted((left, right) => compareText(left.id, right.id));
  }

  /** Asks the machines that may offer the service. Calls that overlap share one lookup. */
  lookUp(service: string | null): Promise<void> {
    const running = this.#running.get(service) ?? this.#ask(service).finally(() => this.#running.delete(service));
    this.#running.set(service, running);
    return running;
  }

  async #ask(service: string | null): Promise<void> {
    const { table, rpc, clock, peers, roleOf } = this.#options;
    const named = new Set([
      ...(await table.serviceProviders(service)),
      ...this.#merged(service).map(({ node }) => node),
    ]);
    const nodes = peers()
      .filter(({ id, connected }) => connected && named.has(id) && (roleOf(id) ?? 'observer') !== 'observer')
      .map(({ id }) => id);
    const answers = await rpc.askAll(requests.offeredServices, nodes, { service });
    const offers = new Map([...answers].map(([node, answer]) => [node, offerOf(node, answer)]));
    this.#answers.delete(service);
    this.#answers.set(service, { at: clock.now(), offers });
    evictOldest(this.#answers, lookupsMax);
  }

  /** A machine's own word replaces its entries in the registry. Those of others stay, since versions up to 0.7 cannot answer. */
  #merged(service: string | null): readonly ServiceInstance[] {
    const { replica, roleOf } = this.#options;
    const offers = this.#offers(service);
    return [
      ...listServiceInstances(replica.state(), service ?? undefined).filter(({ node }) => !offers.has(node)),
      ...[...offers.values()].flatMap(({ instances }) => instances),
    ].filter(
      (each) => (service === null || each.service === service) && (roleOf(each.node) ?? 'observer') !== 'observer',
    );
  }

  #offers(service: string | null): ReadonlyMap<NodeId, Offer> {
    const { self, ownInstances } = this.#options;
    const offers = new Map(this.#ageMs(service) <= usableMs ? this.#answers.get(service)?.offers : []);
    return offers.set(self, { slots: ownInstances.slots, instances: ownInstances.list(service) });
  }

  #ageMs(service: string | null): number {
    return this.#options.clock.now() - (this.#answers.get(service)?.at ?? -Infinity);
  }
}

/** The ids are made here, so that no machine can answer for another. */
const offerOf = (node: NodeId, { slots, instances }: ResponseOf<typeof requests.offeredServices>): Offer => ({
  slots,
  instances: instances.flatMap(({ service, number, since, registration }) => {
    const parsed = parseRegistration(registration);
    const id = serviceInstanceKey(service, node, number);
    return parsed === null ? [] : [{ ...parsed, id, service, node, number, since }];
  }),
});
