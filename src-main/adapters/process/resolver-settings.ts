/** Lets a task in a network of its own use this machine's name server, which often listens only on the loopback interface. */
import { readFileSync } from 'node:fs';
import { isIPv4 } from 'node:net';

/** `pasta` forwards the queries to this link-local address to the machine's first IPv4 name server. */
export const dnsAddress = '169.254.1.1';

/** For a network without a way out. A query then counts as a packet without a route, and not as one to the task's own loopback. */
export const unreachableResolver = `nameserver ${dnsAddress}`;

/** Returns the error if the machine's settings cannot be read. */
export function resolverSettings(): string | Error {
  try {
    return withForwardedServer(readFileSync('/etc/resolv.conf', 'utf8'));
  } catch (error) {
    return error as Error;
  }
}

export function withForwardedServer(settings: string): string {
  const lines = settings.split('\n').filter((line) => /^[a-z]/.test(line));
  const serverOf = (line: string): string => /^nameserver\s+(\S+)/.exec(line)?.[1] ?? '';
  const forwarded = lines.findIndex((line) => isIPv4(serverOf(line)));
  return lines
    .map((line, at) => (at === forwarded ? `nameserver ${dnsAddress}` : line))
    .filter((line) => !/^(127\.|::1$)/.test(serverOf(line)))
    .join('\n');
}
