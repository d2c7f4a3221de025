import type { NodeId } from '../../../shared/domain/ids.ts';
import { requests } from '../../formats/requests.ts';
import type { Clock } from '../../ports/clock.ts';
import type { PeerRpc } from '../common/peer-rpc.ts';
import { encodeRegistration, type ServiceInstance } from './registry.ts';

/** Members that connect within this time share one round of announcements. */
const announceAgainMs = 10_000;

export interface OwnServiceInstancesOptions {
  /** The DHT. Null stands for any service. */
  readonly table: {
    provideService(service: string | null): Promise<void>;
    withdrawService(service: string | null): Promise<void>;
  };
  readonly transport: { watchPeers(watcher: (node: NodeId, isConnected: boolean) => void): void };
  readonly rpc: PeerRpc;
  readonly clock: Clock;
  readonly slots: () => number;
}

/** This machine's healthy service instances. Their names are announced in the DHT, and any member may ask for the rest. */
export class OwnServiceInstances {
  readonly #options: OwnServiceInstancesOptions;
  readonly #instances = new Map<string, ServiceInstance>();
  #cancel: (() => void) | null = null;

  constructor(options: OwnServiceInstancesOptions) {
    this.#options = options;
  }

  start(): void {
    const { rpc, transport, clock } = this.#options;
    rpc.serve(requests.offeredServices, ({ service }) => ({
      slots: this.slots,
      instances: this.list(service).map((instance) => ({
        service: instance.service,
        number: instance.number,
        since: instance.since,
        registration: encodeRegistration(instance),
      })),
    }));
    // Members keep announcements only in memory, and the one that connects may be closest to a key.
    transport.watchPeers((_node, isConnected) => {
      if (isConnected && this.#instances.size > 0)
        this.#cancel ??= clock.setTimer(announceAgainMs, () => void this.#announceAgain());
    });
  }

  stop(): void {
    this.#cancel?.();
    this.#instances.clear();
  }

  /** This machine's weight in load balancing. */
  get slots(): number {
    return this.#options.slots();
  }

  /** The instances of one service; all if it is null. */
  list(service: string | null): readonly ServiceInstance[] {
    return [...this.#instances.values()].filter((instance) => service === null || instance.service === service);
  }

  /** Does nothing if the instance has been added already. */
  add(instance: ServiceInstance): void {
    if (this.#instances.has(instance.id)) return;
    for (const service of [instance.service, null])
      if (this.list(service).length === 0) void this.#options.table.provideService(service);
    this.#instances.set(instance.id, instance);
  }

  remove(id: string): void {
    const instance = this.#instances.get(id);
    if (instance === undefined) return;
    this.#instances.delete(id);
    for (const service of [instance.service, null])
      if (this.list(service).length === 0) void this.#options.table.withdrawService(service);
  }

  async #announceAgain(): Promise<void> {
    this.#cancel = null;
    for (const service of new Set([null, ...this.list(null).map((instance) => instance.service)]))
      if (this.list(service).length > 0) await this.#options.table.provideService(service);
  }
}
