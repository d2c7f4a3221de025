/** Chooses a listening port, and lists the addresses at which a started node is reachable. */
import type { Libp2p } from '@libp2p/interface';
import { isLoopbackOnly } from '../../../shared/domain/address.ts';
import { fail, ok, type Result } from '../../../shared/domain/failure.ts';
import { msg } from '../../../shared/language/msg.ts';
import { isLoopback } from './endpoint.ts';

export interface ListenAt {
  /** Undefined: all IPv4 and IPv6 addresses. */
  readonly host: string | undefined;
  /** 0: any free port. */
  readonly port: number;
}

/**
 * The ports to try: `ports`, then any free port. A node that listens only on loopback, which no firewall filters,
 * leaves the fixed ports to other nodes.
 */
export const withFallback = (host: string | undefined, ports: readonly number[]): readonly number[] =>
  host !== undefined && isLoopback(host) ? [0] : [...ports, 0];

/** Builds a node and starts it on the first of `ports` that is available. */
export async function startOnFirstFree<Node extends Libp2p>(
  host: string | undefined,
  [port = 0, ...others]: readonly number[],
  build: (listen: ListenAt) => Promise<Node>,
): Promise<Result<Node>> {
  const node = await build({ host, port });
  try {
    await node.start();
    return ok(node);
  } catch (cause) {
    await node.stop();
    const failed = listenFailure(cause, host ?? '0.0.0.0', port);
    // Windows denies access to ports that it reserves for itself, and not always the same ones.
    const isTaken = failed.failure.code === 'port-in-use' || failed.failure.code === 'not-authorised';
    return isTaken && others.length > 0 ? startOnFirstFree(host, others, build) : failed;
  }
}

/** The node's multiaddrs without the peer id. Loopback is listed only if there is nothing else. */
export function outwardAddresses(node: Libp2p): readonly string[] {
  const all = node.getMultiaddrs().map(String);
  const outward = all.filter((address) => !isLoopbackOnly([address]));
  return outward.length > 0 ? outward : all;
}

/** Extracts the system's error from libp2p's message, which repeats it with a stack trace for every address. */
function listenFailure(cause: unknown, host: string, port: number): ReturnType<typeof fail> {
  const text = cause instanceof Error ? cause.message : String(cause);
  const reason = /Error: ([^\n]+)/.exec(text)?.[1] ?? text;
  const where = msg('network.portOnHost', { port: String(port), host });
  if (reason.includes('EADDRINUSE'))
    return fail('port-in-use', msg('network.addressInUse', { where }), msg('network.chooseOtherPort'));
  if (reason.includes('EACCES'))
    return fail('not-authorised', msg('network.listenDenied', { where }), msg('network.chooseHighPort'));
  if (reason.includes('EADDRNOTAVAIL'))
    return fail('bad-input', msg('network.noSuchAddress', { host }), msg('network.chooseOwnAddress'));
  return fail('internal', msg('network.startFailed', { where, reason }));
}
