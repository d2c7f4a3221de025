import { FailureError, fail, toFailure, isFailure, type Failure } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Role } from '../../../shared/domain/member.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { LocalSocket, LocalSockets } from '../../ports/local-sockets.ts';
import type { BulkConnections } from '../../ports/bulk-connections.ts';
import type { ByteStream, ByteStreams } from '../../ports/streams.ts';
import { isRecord, malformed, StreamReader, writeMessage } from '../common/stream-messages.ts';
import { streamOverBulkConnection } from './bulk-stream.ts';
import type { ServiceRegistrar } from './service-registrar.ts';
import type { ServiceInstance } from './registry.ts';
import { pipeBothWays } from './tunnel.ts';

const streamName = 'service';
const helloBytesMax = 4_096;
const openWithinMs = 5_000;

export interface ServiceConnectorOptions {
  readonly self: NodeId;
  readonly streams: ByteStreams;
  /** Used for forwarded connections, which may carry any amount of data. */
  readonly bulk: BulkConnections;
  readonly sockets: LocalSockets;
  readonly offers: Pick<ServiceRegistrar, 'find' | 'suspect'>;
  readonly roleOf: (node: NodeId) => Role | null;
  readonly nameOf: (node: NodeId) => string;
}

/** Connects to service instances: a stream between two members, which the far member joins to a local socket. */
export class ServiceConnector {
  readonly #options: ServiceConnectorOptions;

  constructor(options: ServiceConnectorOptions) {
    this.#options = options;
  }

  start(): void {
    const { streams, bulk } = this.#options;
    streams.handle(streamName, (stream) => this.#serve(stream, false));
    bulk.handle(streamName, (connection) => this.#serve(streamOverBulkConnection(connection), true));
  }

  /** Throws a FailureError if the machine or its instance is unreachable or refuses. No data has been sent in that case. */
  async open({ id, node }: Pick<ServiceInstance, 'id' | 'node'>, isBulk: boolean): Promise<LocalSocket> {
    const { self } = this.#options;
    if (node === self) return this.#connectLocal(id, self);
    const stream = await this.#openStream(node, isBulk);
    try {
      await writeMessage(stream, { instance: id });
      const reader = new StreamReader(stream);
      const answer = await reader.message(helloBytesMax);
      if (!isRecord(answer)) throw malformed('no answer to a call');
      if (isFailure(answer['failure'])) throw new FailureError(answer['failure']);
      return {
        chunks: reader.rest(),
        write: (bytes) => stream.write(bytes),
        closeWrite: () => stream.closeWrite(),
        abort: (reason) => stream.abort(reason),
      };
    } catch (error) {
      stream.abort('refused');
      throw error;
    }
  }

  async #openStream(node: NodeId, isBulk: boolean): Promise<ByteStream> {
    const { streams, bulk, nameOf } = this.#options;
    try {
      return isBulk
        ? streamOverBulkConnection(await bulk.open(node, streamName, AbortSignal.timeout(openWithinMs)))
        : await streams.open(node, streamName, { timeoutMs: openWithinMs });
    } catch (cause) {
      // The network's error names the machine only by its id, which means nothing to the caller.
      const message = msg('messaging.unreachable', { machine: nameOf(node) });
      const hint = msg('messaging.checkOrListServices');
      throw new FailureError({ code: toFailure(cause).code, message, hint }, { cause });
    }
  }

  async #serve(stream: ByteStream, isBulk: boolean): Promise<void> {
    const reader = new StreamReader(stream);
    const hello = await reader.message(helloBytesMax);
    if (!isRecord(hello) || typeof hello['instance'] !== 'string') throw malformed('no name of a service');
    try {
      const socket = await this.#connectLocal(hello['instance'], stream.peer, isBulk);
      await writeMessage(stream, {});
      await pipeBothWays({ ...toLocalSocket(stream), chunks: reader.rest() }, socket);
    } catch (error) {
      if (!(error instanceof FailureError)) throw error;
      await writeMessage(stream, { failure: error.failure });
    }
  }

  /** Connects to a local instance, after checking that the caller may use it. */
  async #connectLocal(instance: string, caller: NodeId, isBulk = false): Promise<LocalSocket> {
    const { offers, sockets } = this.#options;
    const registration = offers.find(instance);
    if (registration === null) throw new FailureError(fail('not-found', msg('messaging.serviceWithdrawn')).failure);
    const refusal = this.#refusal(registration.callers, caller);
    if (refusal !== null) throw new FailureError(refusal);
    try {
      return await sockets.connect(registration.target, openWithinMs, isBulk);
    } catch (error) {
      offers.suspect(instance);
      throw error;
    }
  }

  #refusal(callers: readonly NodeId[] | null, caller: NodeId): Failure | null {
    const { self, roleOf } = this.#options;
    if (caller === self) return null;
    const role = roleOf(caller);
    if (role === null || role === 'observer')
      return fail('not-authorised', msg('messaging.observersMayNotCall'), msg('node.askForOtherRole')).failure;
    if (callers === null || callers.includes(caller)) return null;
    return fail('refused-by-owner', msg('messaging.callerNotAllowed')).failure;
  }
}

const toLocalSocket = (stream: ByteStream): LocalSocket => ({
  chunks: stream.chunks,
  write: (bytes) => stream.write(bytes),
  closeWrite: () => stream.closeWrite(),
  abort: (reason) => stream.abort(reason),
});
