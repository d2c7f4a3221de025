/** The page of job file keys. Most keys are flags of `skein submit` and share their descriptions. */
import type { Command } from 'commander';
import type { FieldKind } from '../../shared/domain/job-fields.ts';
import {
  allKeys,
  eachKeys,
  fieldKeys,
  kindOfKey,
  scheduleKeys,
} from '../../src-main/services/job-files/job-file-keys.ts';
import { describeFlag } from './commands.ts';
import { blocks, code, table } from './markdown.ts';

/** The value and description of each key that is not a flag. */
const structureKeys: Readonly<Record<string, readonly [string, string]>> = {
  command: ['text or list', 'a command line, a list of arguments, or a multi-line shell script'],
  steps: ['map', 'the jobs of a [workflow](../workflows.md#workflows) by name; replaces `command`'],
  fields: ['map', 'parameters by name, each with an optional `default`, `about` and `choices`; used as `{name}`'],
  'each-result': ['text', 'in a step: one task per result of this earlier step, as soon as it exists'],
  title: ['text', 'the heading of the job’s card in the window'],
  about: ['text', 'a description of the job'],
};

const valueNames: Readonly<Record<FieldKind['type'], string>> = {
  text: 'text',
  texts: 'text or list',
  machines: 'machine or list',
  folder: 'path',
  switch: '`true` or `false`',
  variables: 'map, or list of `K=V`',
  duration: 'duration',
  size: 'size',
  count: 'number',
  choice: 'text',
};

function describeValue(key: string): string {
  const kind = fieldKeys.get(key)?.kind;
  const byDefault = kind !== undefined && 'usual' in kind ? ` (default ${code(String(kind.usual))})` : '';
  if (kind?.type === 'count') return `${kind.least} to ${kind.most}${byDefault}`;
  return `${valueNames[kindOfKey(key)]}${byDefault}`;
}

export function jobFilesPage(program: Command): string {
  const keyTable = (keys: Iterable<string>): string =>
    table(
      ['key', 'value', 'description'],
      [...keys].map((key) => [
        code(key),
        ...(structureKeys[key] ?? [describeValue(key), describeFlag(program, 'skein submit', `--${key}`)]),
      ]),
    );
  return blocks(
    'A [job file](../jobs.md#job-files) is YAML or JSON, with up to 4 MiB, about 100,000 values and 16 levels of nesting. Except for those under Structure, its keys are long flags of ' +
      '[skein submit](commands.md#skein-submit). Paths are relative to the file’s folder. Unlike `--env`, the key `env` ' +
      'never takes a value from your environment.',
    '## Structure',
    keyTable(allKeys.filter((key) => ![fieldKeys, eachKeys, scheduleKeys].some((keys) => keys.has(key)))),
    '## Job options',
    'In a workflow, an option next to `steps` is the default for every step. The exceptions are `name`, which names the ' +
      'workflow, and `after` and `gather`, which belong in a step.',
    keyTable(fieldKeys.keys()),
    '## Many tasks',
    '`each-line` also accepts a list of the lines themselves, and `each-row` the table itself as multi-line text. In a job file, `-` does not mean standard input.',
    keyTable(eachKeys.keys()),
    '## Schedules',
    'These keys cannot be used in a workflow.',
    keyTable(scheduleKeys.keys()),
  );
}
