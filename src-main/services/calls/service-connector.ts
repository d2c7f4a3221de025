import { FailureError, toFailure, toResult, failureError } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import { requests } from '../../formats/requests.ts';
import type { LocalSocket, LocalSockets } from '../../ports/local-sockets.ts';
import type { BulkConnections } from '../../ports/bulk-connections.ts';
import type { Exchange } from '../common/exchange.ts';
import type { PeerRpc } from '../common/peer-rpc.ts';
import { streamOverBulkConnection } from './bulk-stream.ts';
import type { ServiceRegistrar } from './service-registrar.ts';
import type { ServiceInstance } from './registry.ts';
import { pipeBothWays } from './tunnel.ts';

const openWithinMs = 5_000;

export interface ServiceConnectorOptions {
  readonly self: NodeId;
  readonly rpc: PeerRpc;
  /** Used for forwarded connections, which may carry any amount of data. */
  readonly bulk: BulkConnections;
  readonly sockets: LocalSockets;
  readonly serviceRegistrar: Pick<ServiceRegistrar, 'find' | 'suspect'>;
  readonly nameOf: (node: NodeId) => string;
}

/** Connects to service instances: a stream between two members, which the far member joins to a local socket. */
export class ServiceConnector {
  readonly #options: ServiceConnectorOptions;
  readonly #bulkRpc: PeerRpc;

  constructor(options: ServiceConnectorOptions) {
    const { rpc, bulk } = options;
    this.#options = options;
    this.#bulkRpc = rpc.over({
      open: async (to, service) =>
        streamOverBulkConnection(await bulk.open(to, service, AbortSignal.timeout(openWithinMs))),
      handle: (service, handler) => bulk.handle(service, (connection) => handler(streamOverBulkConnection(connection))),
    });
  }

  start(): void {
    this.#options.rpc.serve(requests.connectToService, ({ instance }, exchange) =>
      this.#serve(instance, exchange, false),
    );
    this.#bulkRpc.serve(requests.connectToService, ({ instance }, exchange) => this.#serve(instance, exchange, true));
  }

  /** Throws a FailureError if the machine or its instance is unreachable or refuses. No data has been sent in that case. */
  async open({ id, node }: Pick<ServiceInstance, 'id' | 'node'>, isBulk: boolean): Promise<LocalSocket> {
    const { self, rpc, nameOf } = this.#options;
    if (node === self) return this.#connectLocal(id, self);
    let isOpen = false;
    const connect = async (exchange: Exchange): Promise<LocalSocket> => {
      isOpen = true;
      const { failure } = await exchange.read(requests.connectToService.response);
      if (failure !== undefined) throw new FailureError(failure);
      return socketOf(exchange);
    };
    try {
      return await (isBulk ? this.#bulkRpc : rpc).exchange(
        requests.connectToService,
        node,
        { instance: id },
        undefined,
        connect,
      );
    } catch (cause) {
      if (isOpen) throw cause;
      // The network's error names the machine only by its id, which means nothing to the caller.
      const message = msg('messaging.unreachable', { machine: nameOf(node) });
      throw failureError(toFailure(cause).code, message, msg('messaging.checkOrListServices'), cause);
    }
  }

  async #serve(instance: string, exchange: Exchange, isBulk: boolean): Promise<void> {
    const socket = await toResult(() => this.#connectLocal(instance, exchange.peer, isBulk));
    await exchange.send(requests.connectToService.response, socket.ok ? {} : { failure: socket.failure });
    if (socket.ok) await pipeBothWays(socketOf(exchange), socket.value);
  }

  /** Connects to a local instance, after checking that the caller may use it. */
  async #connectLocal(instance: string, caller: NodeId, isBulk = false): Promise<LocalSocket> {
    const { self, serviceRegistrar, sockets } = this.#options;
    const registration = serviceRegistrar.find(instance);
    if (registration === null) throw failureError('not-found', msg('messaging.serviceWithdrawn'));
    const { callers, hasDeparted } = registration;
    if (caller !== self && callers !== null && (!callers.includes(caller) || hasDeparted?.(caller) === true))
      throw failureError('refused-by-owner', msg('messaging.callerNotAllowed'));
    try {
      return await sockets.connect(registration.target, openWithinMs, isBulk);
    } catch (error) {
      serviceRegistrar.suspect(instance);
      throw error;
    }
  }
}

const socketOf = (exchange: Exchange): LocalSocket => ({
  chunks: exchange.rest(),
  write: (bytes) => exchange.write(bytes),
  closeWrite: () => exchange.closeWrite(),
  abort: (reason) => exchange.abort(reason),
});
