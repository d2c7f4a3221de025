/** The page of settings. The tables are typed, so a new setting does not compile until it has a row. */
import type { Command } from 'commander';
import type { SandboxConfig } from '../../shared/contract/sandbox.ts';
import type { AcceptLimits } from '../../shared/domain/accept-limits.ts';
import type { OwnerPolicy } from '../../src-main/formats/owner-policy.ts';
import type { nodeFlags } from '../../src-main/hosts/node-flags.ts';
import { logLevels } from '../../src-main/hosts/node/node-options.ts';
import { describeFlag } from './commands.ts';
import { blocks, code, table } from './markdown.ts';

type Settings<Name extends string> = Readonly<Record<Name, readonly [meaning: string, byDefault: string, set: string]>>;

const policy: Settings<Exclude<keyof OwnerPolicy, 'limits'> | keyof AcceptLimits> = {
  accepts: ['whose jobs this machine runs, besides its own', 'nobody', 'skein accept commands --from everyone'],
  lastListed: [
    'the last list of accepted machines, which the window offers again; it permits nothing',
    'none',
    'skein accept commands --from laptop',
  ],
  fullRights: [
    'the machines whose tasks run outside the sandbox',
    'none',
    'skein accept commands --full-rights laptop',
  ],
  only: ['the only programs that other members may run', 'any', 'skein accept commands --only ffmpeg,lame'],
  saved: ['the allowed saved jobs, as they were when allowed', 'none', 'skein accept commands --only saved:thumbs'],
  asks: ['whether each job of another member needs approval', 'no', 'skein accept commands --ask'],
  answers: ['remembered approvals and refusals', 'none', 'skein accept 81 --always'],
  when: ['when other members’ tasks may run', 'always', "skein accept commands --when 'on mains'"],
  cores: ['total cores for other members’ tasks', 'no limit', 'skein accept commands --cores 4'],
  memoryBytes: ['total memory for other members’ tasks', 'no limit', 'skein accept commands --memory 8G'],
  slots: ['tasks at a time, including your own', 'number of cores', 'skein accept commands --slots 2'],
  filesPerSecond: ['bytes per second for file transfers, each way', 'no limit', 'skein accept commands --network 5M'],
  wakes: ['whether others may wake this machine for work', 'no', 'skein accept commands --wake'],
  staysAwake: ['whether work prevents idle sleep on mains power', 'yes', 'skein stay-awake off'],
  paused: ['whether new tasks are refused, and until when', 'no', 'skein pause 2h'],
  keepBytes: ['disk quota for cached inputs and results', '25% of free space, at most 20 GiB', 'skein keep 50G'],
  managedBy: ['whether the admins of this swarm may manage the machine from theirs', 'no', 'skein accept management'],
  tags: ['tags by which jobs can select this machine', 'none', 'skein tag studio'],
};

const sandbox: Settings<keyof SandboxConfig> = {
  on: ['whether other members’ tasks run in a sandbox', 'yes, where it works', 'skein sandbox off'],
  network: ['whether sandboxed tasks may use the network', 'yes', 'skein sandbox --no-network'],
  sharesNetwork: ['whether they also reach this machine’s local servers', 'no', 'skein sandbox --share-network'],
};

const nodeFlagValues: Readonly<Record<keyof typeof nodeFlags, readonly [values: string, byDefault: string]>> = {
  name: ['text', 'the host name, up to its first dot'],
  port: ['0 to 65535', 'see [ports](ports.md)'],
  listen: ['IP address', 'all addresses'],
  'web-port': ['0 to 65535', 'the previous port, or any free one'],
  'no-mdns': ['none', 'mDNS is on'],
  slots: ['0 to 1024', 'the `slots` setting'],
  'session-ttl-ms': ['500 to 3600000', '20000'],
  'log-level': [logLevels.map(code).join(', '), '`SKEIN_LOG`, or `info`'],
};

const settingsTable = (settings: Settings<string>): string =>
  table(
    ['setting', 'meaning', 'default', 'example'],
    Object.entries(settings).map(([name, [meaning, byDefault, set]]) => [code(name), meaning, byDefault, code(set)]),
  );

export const settingsPage = (program: Command): string =>
  blocks(
    'Settings apply to one machine, and only its owner can change them, on the command line or on the Settings page of ' +
      'the window. They persist across restarts. See [Sharing your machine](../lending.md) for how to use them.',
    '## Sharing and resources',
    'Stored in `policy.json` in the [home folder](files.md). The names are those that the API procedure `policy/get` returns.',
    settingsTable(policy),
    '## Sandbox',
    'Linux only. Stored in `sandbox.json`.',
    settingsTable(sandbox),
    '## Node flags',
    '`skein daemon start`, `skein daemon run` and the desktop app accept these flags.',
    table(
      ['flag', 'description', 'value', 'default'],
      Object.entries(nodeFlagValues).map(([name, values]) => [
        code(`--${name}`),
        describeFlag(program, 'skein daemon start', `--${name}`),
        ...values,
      ]),
    ),
  );
