import { parseArgs } from 'node:util';
import { usageError } from '../../../shared/domain/failure.ts';
import { parseIntegerOption } from '../../../shared/domain/parse-integer.ts';
import { homeFolder } from '../home-folder.ts';
import { nodeFlags } from '../node-flags.ts';
import { absolutePath } from '../working-folder.ts';

export const logLevels = ['debug', 'info', 'warn', 'error'] as const;

/** The command-line options of a node process. */
export interface NodeOptions {
  readonly home: string;
  readonly name: string | undefined;
  /** The port for other machines; undefined for the last one used, or any free one. */
  readonly port: number | undefined;
  readonly listenHost: string | undefined;
  readonly webPort: number | null;
  readonly uiFolder: string | undefined;
  readonly mdns: boolean;
  readonly slots: number | undefined;
  readonly sessionTtlMs: number | undefined;
  readonly logLevel: (typeof logLevels)[number];
  readonly json: boolean;
}

export const nodeUsage = `The Skein node process, normally started by “skein daemon start”. Options:
  --home DIR           folder for the node’s identity and data
  --name NAME          name of this machine in the swarm
  --port N             port for other machines (default: the last one used, 41731, or the next free)
  --listen ADDRESS     address to listen on for other machines (default: all)
  --web-port N         port of the web interface on 127.0.0.1 (default: the last one, or any free)
  --ui DIR             folder that contains the built user interface
  --no-mdns            do not discover machines on the local network
  --slots N            number of tasks to run at the same time
  --session-ttl-ms N   time offline after which this machine’s locks and tasks are reassigned
  --log-level LEVEL    ${logLevels.join(', ')}
  --json               print the ready message as JSON`;

/** Reads the flags of a node process. Throws `bad-input`, naming the flag. */
export function parseNodeOptions(
  args: readonly string[],
  env: Readonly<Record<string, string | undefined>>,
): NodeOptions {
  const { values } = parse(args);
  const level = values['log-level'] ?? env['SKEIN_LOG'] ?? 'info';
  const logLevel = logLevels.find((known) => known === level);
  if (logLevel === undefined)
    throw usageError(`--log-level cannot be “${level}”`, `Give one of ${logLevels.join(', ')}.`);
  return {
    home: homeFolder(values.home, env),
    name: values.name,
    port: parseIntegerOption('--port', values.port, 0, 65_535),
    listenHost: values.listen,
    webPort: parseIntegerOption('--web-port', values['web-port'], 0, 65_535) ?? null,
    uiFolder: values.ui === undefined ? undefined : absolutePath(values.ui),
    mdns: values['no-mdns'] !== true,
    slots: parseIntegerOption('--slots', values.slots, 0, 1_024),
    sessionTtlMs: parseIntegerOption('--session-ttl-ms', values['session-ttl-ms'], 500, 3_600_000),
    logLevel,
    json: values.json === true,
  };
}

function parse(args: readonly string[]) {
  const text = { type: 'string' } as const;
  try {
    return parseArgs({
      args: [...args],
      strict: true,
      allowPositionals: false,
      options: { ...nodeFlags, home: text, ui: text, json: { type: 'boolean' } },
    });
  } catch (error) {
    throw usageError(error instanceof Error ? error.message : String(error), nodeUsage);
  }
}
