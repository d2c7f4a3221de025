import { FailureError, type Failure } from '../../../shared/domain/failure.ts';
import type { Text } from '../../../shared/language/message.ts';
import type { ListeningPort, LocalSocket, LocalSockets } from '../../ports/local-sockets.ts';
import { pinOf, type GroupPin } from './instance-groups.ts';
import type { ServiceRouter, ServiceQuery } from './service-router.ts';
import { pipeBothWays } from './tunnel.ts';

/** An event on a forwarded port. */
export type PortForwardEvent =
  | { readonly type: 'listening'; readonly port: number; readonly pin: GroupPin | undefined }
  | { readonly type: 'connected'; readonly machine: string; readonly reason: Text; readonly pin: GroupPin }
  | { readonly type: 'failed'; readonly failure: Failure };

const queuedEventsMax = 100;

/** Forwards connections on a local port to a service, until `signal` aborts. The port stays with its first instance's group. */
export async function* forwardPort(
  {
    sockets,
    connect,
    nameOf,
  }: {
    readonly sockets: LocalSockets;
    readonly connect: ServiceRouter['connect'];
    readonly nameOf: (node: ServiceQuery['on'] & string) => string;
  },
  wanted: ServiceQuery & { readonly port: number },
  signal: AbortSignal,
): AsyncGenerator<PortForwardEvent> {
  const events: PortForwardEvent[] = [];
  let { pin } = wanted;
  let wake = (): void => undefined;
  const emit = (event: PortForwardEvent): void => {
    // A slow reader loses the oldest events.
    if (events.push(event) > queuedEventsMax) events.shift();
    wake();
  };
  const open = new Set<LocalSocket>();
  const handleConnection = async (socket: LocalSocket): Promise<void> => {
    open.add(socket);
    try {
      const { selection, connection } = await connect({ ...wanted, pin });
      pin ??= pinOf(selection.instance);
      emit({ type: 'connected', machine: nameOf(selection.instance.node), reason: selection.reason, pin });
      await pipeBothWays(socket, connection);
      selection.end('done');
    } catch (error) {
      socket.abort('nobody answers');
      if (!(error instanceof FailureError)) throw error;
      emit({ type: 'failed', failure: error.failure });
    } finally {
      open.delete(socket);
    }
  };
  const listening: ListeningPort = await sockets.listen(
    wanted.port,
    (socket) => void handleConnection(socket),
    (failure) => emit({ type: 'failed', failure }),
  );
  const stop = (): void => wake();
  signal.addEventListener('abort', stop, { once: true });
  try {
    yield { type: 'listening', port: listening.port, pin };
    while (!signal.aborted) {
      for (let next = events.shift(); next !== undefined; next = events.shift()) yield next;
      if (!signal.aborted) await new Promise<void>((resolve) => (wake = resolve));
    }
  } finally {
    signal.removeEventListener('abort', stop);
    listening.close();
    for (const socket of open) socket.abort('the port is closed');
  }
}
