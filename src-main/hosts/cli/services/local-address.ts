import { usageError } from '../../../../shared/domain/failure.ts';
import { parseIntegerOption } from '../../../../shared/domain/parse-integer.ts';

export interface LocalAddress {
  readonly port: number;
  /** Omitted if either loopback address works. */
  readonly host?: '127.0.0.1' | '::1';
}

/** Servers print the wildcard addresses too, as in “Serving HTTP on http://0.0.0.0:8000/”. */
const hosts = new Map<string, LocalAddress['host']>([
  ['', undefined],
  ['localhost', undefined],
  ['[::]', undefined],
  ['0.0.0.0', '127.0.0.1'],
  ['127.0.0.1', '127.0.0.1'],
  ['[::1]', '::1'],
]);

/** Parses PORT, HOST:PORT or the URL of a server on this machine. */
export function parseLocalAddress(flag: '--http' | '--tcp', input: string): LocalAddress {
  const refuse = (reason: string, hint: string): Error => usageError(`${flag} cannot be “${input}”: ${reason}`, hint);
  const parsePort = (text: string): number => parseIntegerOption(flag, text, 1, 65_535) ?? 0;
  if (!input.includes(':')) return { port: parsePort(input) };
  const [, scheme, name = '', port, path = ''] =
    /^(?:([a-z]+):\/\/)?(\[[^\]]*\]|[^:/]*)(?::(\d+))?(\/.*)?$/.exec(input.toLowerCase()) ?? [];
  if (flag === '--http' && scheme !== undefined && scheme !== 'http')
    throw refuse(
      'only plain HTTP can be called',
      'Offer any other server with --tcp PORT, and reach it with skein forward.',
    );
  if (port === undefined && scheme !== 'http') throw refuse('the port is missing', 'Give PORT or localhost:PORT.');
  if (!hosts.has(name))
    throw refuse(
      'only servers on localhost can be offered',
      'Run skein serve on the machine of that server, and give PORT.',
    );
  if (path.length > 1) throw refuse('a path is not allowed', 'Remove the path; callers provide it.');
  const host = hosts.get(name);
  return { port: parsePort(port ?? '80'), ...(host === undefined ? {} : { host }) };
}
