import { failureError, isOutage, makeFailure, type Failure } from '../../../shared/domain/failure.ts';
import { kvKey, type KvKey, type NodeId } from '../../../shared/domain/ids.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { KvOperation } from '../../core/kv/commands.ts';
import { serviceInstancesMax } from '../../formats/swarm-requests.ts';
import type { Clock } from '../../ports/clock.ts';
import type { LocalSockets, LocalTarget } from '../../ports/local-sockets.ts';
import { pause } from '../common/backoff.ts';
import type { Replica } from '../replica/replica.ts';
import type { SessionManager } from '../replica/session-manager.ts';
import { checkServiceHealth } from './health-check.ts';
import type { OwnServiceInstances } from './own-service-instances.ts';
import { serviceInstanceKey, encodeRegistration, type ServiceRegistration } from './registry.ts';

const checkEveryMs = 2_000;
const proposeTimeoutMs = 10_000;

export interface LocalServiceRegistration extends ServiceRegistration {
  readonly service: string;
  readonly target: LocalTarget;
  /** The HTTP path of the health check; null if accepting connections is enough. */
  readonly checkPath: string | null;
  readonly callers: readonly NodeId[] | null;
  /** Whether one of the callers has left the swarm since it was named, even if it is back. */
  readonly hasDeparted?: (caller: NodeId) => boolean;
}

/** The state of a registration. `reason` says why it is not published to the swarm. */
export interface ServiceRegistrationState {
  readonly instance: string;
  readonly isOffered: boolean;
  readonly reason: Text;
  /** The callers that have lost their right. */
  readonly departed: readonly NodeId[];
}

export interface ServiceRegistrarOptions {
  readonly self: NodeId;
  readonly replica: Replica;
  readonly sessionManager: Pick<SessionManager, 'held'>;
  readonly ownInstances: Pick<OwnServiceInstances, 'add' | 'remove'>;
  readonly sockets: LocalSockets;
  readonly clock: Clock;
}

/**
 * Publishes this machine's service instances in the registry and the DHT, for as long as their clients keep them registered and they
 * are healthy.
 */
export class ServiceRegistrar {
  readonly #options: ServiceRegistrarOptions;
  readonly #registrations = new Map<KvKey, LocalServiceRegistration>();
  /** Instances that have refused a connection since their last health check. */
  readonly #suspects = new Set<KvKey>();
  #count = 0;

  constructor(options: ServiceRegistrarOptions) {
    this.#options = options;
  }

  /** Looks up a registration by instance id; null if it is no longer registered here. */
  find(instance: string): LocalServiceRegistration | null {
    return this.#registrations.get(kvKey(instance)) ?? null;
  }

  /** Schedules a health check for an instance that refused a connection. */
  suspect(instance: string): void {
    this.#suspects.add(kvKey(instance));
  }

  /** Keeps a service registered until `signal` aborts, and yields each change of state. Throws `limit-reached`. */
  async *register(
    registration: LocalServiceRegistration,
    signal: AbortSignal,
  ): AsyncGenerator<ServiceRegistrationState> {
    if (this.#registrations.size >= serviceInstancesMax)
      throw failureError('limit-reached', msg('messaging.tooManyServices', { max: serviceInstancesMax }));
    const { self, sockets, clock, ownInstances } = this.#options;
    const number = ++this.#count;
    const instance = serviceInstanceKey(registration.service, self, number);
    this.#registrations.set(instance, registration);
    let last = '';
    let isOffered = false;
    try {
      do {
        // Servers log empty connections, so an instance without a check path is not probed as long as calls succeed.
        const skipsCheck: boolean = registration.checkPath === null && isOffered && !this.#suspects.delete(instance);
        const healthFailure: Failure | null = skipsCheck ? null : await checkServiceHealth(sockets, registration);
        const failure: Failure | null = healthFailure ?? (await this.#publish(instance, registration));
        if (healthFailure !== null) await this.#withdraw(instance);
        // The DHT stands in for a registry that is out of reach, but does not overrule its refusal.
        else if (failure !== null && !isOutage(failure.code)) ownInstances.remove(instance);
        else ownInstances.add({ ...registration, id: instance, node: self, number, since: clock.wall() });
        isOffered = failure === null;
        const departed = (registration.callers ?? []).filter((caller) => registration.hasDeparted?.(caller) === true);
        const state = { instance, isOffered, reason: failure?.message ?? '', departed };
        if (JSON.stringify(state) !== last) yield state;
        last = JSON.stringify(state);
      } while (await pause(clock, checkEveryMs, signal));
    } finally {
      this.#registrations.delete(instance);
      this.#suspects.delete(instance);
      void this.#withdraw(instance);
    }
  }

  /** The key expires with this machine's session, so it is written again under each new session. */
  async #publish(key: KvKey, registration: LocalServiceRegistration): Promise<Failure | null> {
    const { replica, sessionManager } = this.#options;
    // Without a coordinator, callers find the instance through the DHT.
    if (replica.status().coordinator === null) return null;
    const session = sessionManager.held;
    if (session === null) return makeFailure('no-coordinator', msg('messaging.registerWithoutSession'));
    if (replica.state().kv.get(key)?.session === session) return null;
    return this.#propose({ type: 'put', key, value: encodeRegistration(registration), session });
  }

  async #withdraw(key: KvKey): Promise<void> {
    this.#options.ownInstances.remove(key);
    if (this.#options.replica.state().kv.get(key) !== null) await this.#propose({ type: 'delete', key });
  }

  async #propose(operation: KvOperation): Promise<Failure | null> {
    const { self: by, replica } = this.#options;
    const done = await replica.propose(
      { type: 'kv-transacted', by, compares: [], thenOperations: [operation], elseOperations: [] },
      { timeoutMs: proposeTimeoutMs, isWithdrawable: operation.type === 'put' },
    );
    return done.ok ? null : done.failure;
  }
}
