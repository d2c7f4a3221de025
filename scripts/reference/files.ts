/** The page of files in a home folder. Tests compare it with the source and with the home of a running node. */
import { compareText } from '../../shared/domain/ids.ts';
import { entriesOfOthers, topLevelNames, machineEntries, swarmEntries } from '../../src-main/formats/home-contents.ts';
import { homeFiles } from '../../src-main/hosts/home-folder.ts';
import type { HomeEntry, RecordType } from '../../src-main/store/record.ts';
import { blocks, table } from './markdown.ts';

const runtimeEntries: readonly HomeEntry[] = [
  {
    file: homeFiles.log,
    about: 'the log of a node that was started in the background; at 8 MiB its older half is dropped',
  },
  {
    file: 'control.sock',
    about:
      'the control socket, which serves the API without a token. It is in the temporary folder if the path would be too long, and is a named pipe on Windows',
  },
  { file: homeFiles.controlLock, about: 'Windows only: held open for as long as `control.json` is valid' },
  { file: homeFiles.lock, about: 'the node’s process ID; prevents a second node on this home' },
  { file: 'state.lock', about: 'locked by the running node, so that no other process opens the same state' },
  { file: 'state.lock.holder', about: 'identifies the process that holds `state.lock`' },
];

/** The top-level entries of a home folder. */
export const documentedFiles = topLevelNames([...machineEntries, ...swarmEntries, ...runtimeEntries]);

function ifDamaged(entry: HomeEntry | RecordType<unknown>): string {
  if (!('ifDamaged' in entry)) return '';
  if (typeof entry.ifDamaged === 'object') return 'strictest setting';
  return entry.ifDamaged === 'refuse' ? 'node does not start' : 'ignored';
}

const tableOf = (entries: readonly HomeEntry[]): string =>
  table(
    ['name', 'contents', 'if damaged'],
    entries
      .toSorted((one, other) => compareText(one.file, other.file))
      .map((entry) => [`\`${entry.file}\``, entry.about, ifDamaged(entry)]),
  );

export const filesPage = (): string =>
  blocks(
    'A node stores its state in one folder, its home. This is `--home`, else `SKEIN_HOME`, else `$XDG_DATA_HOME/skein`, ' +
      'else the default for the platform:',
    table(
      ['platform', 'home'],
      [
        ['Linux', '`~/.local/share/skein`'],
        ['macOS', '`~/Library/Application Support/skein`'],
        ['Windows', '`%LOCALAPPDATA%\\skein`'],
      ],
    ),
    'Most files are created when first needed. Change them through Skein’s commands, not by hand. ' +
      'If [one of your folders](../home.md#a-home-with-other-files) has one of these names, Skein’s gets the prefix `skein-`.',
    '## Machine files',
    'These stay when the machine leaves a swarm.',
    tableOf(machineEntries),
    '## Swarm files',
    `These move to \`left/\` when the machine leaves its swarm. If that has had other members, these are then deleted: ${topLevelNames(
      entriesOfOthers,
    )
      .map((name) => `\`${name}\``)
      .join(', ')}.`,
    tableOf(swarmEntries),
    '## Files of the running node',
    table(
      ['name', 'contents'],
      runtimeEntries.map(({ file, about }) => [`\`${file}\``, about]),
    ),
  );
