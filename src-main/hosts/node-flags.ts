import { parseArgs } from 'node:util';

const text = { type: 'string' } as const;

/** The flags that configure a node. Both the node process and `skein daemon start` take them. */
export const nodeFlags = {
  name: text,
  port: text,
  listen: text,
  'web-port': text,
  'no-mdns': { type: 'boolean' },
  slots: text,
  'session-ttl-ms': text,
  'log-level': text,
} as const;

/** Returns the node flags in `args`, with their values. */
export function extractNodeFlags(args: readonly string[]): readonly string[] {
  const { values } = parseArgs({ args: [...args], options: nodeFlags, strict: false });
  return Object.entries(values).flatMap(([name, value]) =>
    name in nodeFlags ? (value === true ? `--${name}` : `--${name}=${String(value)}`) : [],
  );
}
