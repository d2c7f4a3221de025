/** Conversions between multiaddrs, socket endpoints and `HOST[:PORT]` user input. */
import { isIP } from 'node:net';
import { fail, ok, type Result } from '../../../shared/domain/failure.ts';
import { msg } from '../../../shared/language/msg.ts';

export interface Endpoint {
  /** A name or an IP address. A link-local IPv6 address may end in `%zone`. */
  readonly host: string;
  readonly port: number;
}

export const withoutZone = (host: string): string => host.replace(/%.*$/, '');

export const isLinkLocal6 = (host: string): boolean => /^fe[89ab][0-9a-f]:/i.test(host);

export const isLoopback = (host: string): boolean => host.startsWith('127.') || host === '::1';

export function formatMultiaddr({ host, port }: Endpoint): string {
  const [name = '', zone] = host.split('%');
  const protocol = isIP(name) === 0 ? 'dns' : `ip${isIP(name)}`;
  return `${zone === undefined ? '' : `/ip6zone/${zone}`}/${protocol}/${name}/tcp/${port}`;
}

/** Returns null for a multiaddr that does not start with a host and a TCP port. */
export function parseMultiaddr(address: string): Endpoint | null {
  const [, zone, host, port] = /^(?:\/ip6zone\/([^/]+))?\/(?:ip[46]|dns[46]?)\/([^/]+)\/tcp\/(\d+)/.exec(address) ?? [];
  return host === undefined ? null : { host: zone === undefined ? host : `${host}%${zone}`, port: Number(port) };
}

/**
 * Parses `desk.local`, `192.168.1.20:41731`, `fd00::1`, `[fe80::1%eth0]:41731`, or a multiaddr as Skein displays them.
 * A zone is dropped, because link-local addresses are tried on every interface.
 */
export function parseHostAndPort(input: string): Result<{ readonly host: string; readonly port: number | null }> {
  const text = input.trim();
  const [, name = text, digits] = /^\[(.+)\](?::(\d+))?$/.exec(text) ?? /^([^:]+):(\d+)$/.exec(text) ?? [];
  const { host, port } = parseMultiaddr(text) ?? { host: name, port: digits === undefined ? null : Number(digits) };
  // Reject all-numeric names: the resolver would read an incomplete address such as 192.168.1 as a different one.
  const isName = /^(?![\d.]+$)\w[\w.-]{0,149}$/.test(host);
  if ((isName || isIP(host) !== 0) && (port === null || (port > 0 && port < 65_536)))
    return ok({ host: withoutZone(host), port });
  return fail(
    'bad-input',
    msg('network.invalidEndpoint', { text: text.slice(0, 100) }),
    msg('network.endpointExamples'),
  );
}
