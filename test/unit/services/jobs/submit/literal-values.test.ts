import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { submissionSchema, type Submission } from '../../../../../shared/contract/submission.ts';
import { parseArrayOption } from '../../../../../shared/contract/each-options.ts';
import { manifestSchema } from '../../../../../src-main/formats/manifest.ts';
import { taskItemAt } from '../../../../../src-main/services/files/manifests/long-list.ts';
import { parseJobFile } from '../../../../../src-main/services/job-files/read-job.ts';
import { formatJobFile } from '../../../../../src-main/services/job-files/write-job.ts';
import { taskCommand } from '../../../../../src-main/services/jobs/run/attempt/task-command.ts';
import { taskPlaceholderValues } from '../../../../../src-main/services/jobs/submit/plan/task-values.ts';
import { planOnDisk } from './plan-on-disk.ts';

const parseLongList = (value: unknown) => manifestSchema.shape.long.safeParse(value).data ?? null;

type Job = Omit<Submission, 'cwd'>;

const cwd = await mkdtemp(join(tmpdir(), 'literal-values-'));
afterAll(() => rm(cwd, { recursive: true }));

const plan = (job: Job) => planOnDisk({ cwd, namedFiles: false, noOutput: job.outputs === undefined, ...job });

/** The arguments of each task, joined by `|`. */
async function commands(job: Job): Promise<string[]> {
  const planned = await plan(job);
  return taskPlaceholderValues(planned).map((values) =>
    taskCommand(planned.spec.argv, values, 'linux').slice(1).join('|'),
  );
}

const lines = (...all: string[]): Job['each'] => ({ type: 'lines', lines: all });
const fromText = async (text: string) => (await parseJobFile({ text, folder: cwd })).steps[0]?.submission;

it('keeps numbers in JSON rows as they are written, at any depth', async () => {
  const text = '{"a":1.10,"b":{"id":9007199254740993,"c":[1e3,-0,2.50]},"toString":1}\n{"a":1E400}';
  expect(await commands({ argv: ['x', '{a}', '{b}', '{toString}'], each: { type: 'rows', text } })).toEqual([
    '1.10|{"id":9007199254740993,"c":[1e3,-0,2.50]}|1',
    '1E400||',
  ]);
});

describe('leading zeros', () => {
  it.each([
    ['008-010', '008 009 010'],
    ['98..0100..2', '0098 0100'],
    ['0-1', '0 1'],
    ['07,8,009-010', '07 8 009 010'],
  ])('are preserved in %s, also in the generated job file', async (array, expected) => {
    const job = submissionSchema.parse({ argv: ['x', '{}'], cwd, each: parseArrayOption(array, '--array') });
    expect((await commands(job)).join(' ')).toBe(expected);
    expect((await fromText(formatJobFile(job, undefined)))?.each).toEqual(job.each);
  });

  it('are preserved in a range that is too large for an explicit task list', async () => {
    const { long } = await plan({ argv: ['x'], each: parseArrayOption('000001-200000', '--array') });
    const item = taskItemAt({ items: [], long: parseLongList(JSON.parse(JSON.stringify(long))) ?? undefined }, 41);
    expect(taskCommand(['{index}'], item ?? { index: 0 })).toEqual(['000042']);
  });
});

it('treats double braces as literal braces in every kind of job, except in a single command', async () => {
  const argv = ['jq', '{{name}}', '{{line}}', '{{}}'];
  expect(await commands({ argv, each: lines('a') })).toEqual(['{name}|{line}|{}|a']);
  expect(await commands({ argv: ['x', '{{file}}', '{{index}}'] })).toEqual(['{{file}}|{{index}}']);
  expect(await commands({ argv })).toEqual(['{{name}}|{{line}}|{{}}']);
  const each = { type: 'rows', text: 'name,b\n1,2' } as const;
  expect(await commands({ argv: ['x', '{b}', '{{name}}', 'a{{2}}'], each })).toEqual(['2|{name}|a{2}']);
});

it('passes the element as "$1" to a script without a placeholder, or refuses a script that ignores it', async () => {
  const withScript = (script: string): Job => ({ argv: ['sh', '-c', script], each: lines('a b') });
  expect(await commands(withScript('wc "$1"'))).toEqual(['-c|wc "$1"|sh|a b']);
  expect(await commands(withScript(`awk '{print $0}' "$@"`))).toEqual([`-c|awk '{print $0}' "$@"|sh|a b`]);
  expect(await commands(withScript('wc "$0"'))).toEqual(['-c|wc "$0"|a b']);
  expect(await commands({ argv: ['sh', '-c'], each: lines('a | b') })).toEqual(['-c|a | b']);
  await expect(plan(withScript('wc'))).rejects.toThrow('neither {line} nor "$1"');
});

describe('a table without a header', () => {
  const each = { type: 'rows', text: 'lake.png,640\nhill.png,800\n' } as const;

  it('is refused when no column is used by its name', async () => {
    await expect(plan({ argv: ['x', '{1}'], each })).rejects.toThrow('lake.png');
    expect((await plan({ argv: ['x', '{1}', '{640}'], each })).remarks).toEqual([]);
    expect((await plan({ argv: ['x', '{1}'], each: { type: 'rows', text: '{"a":1}' } })).remarks).toEqual([]);
  });

  it('has a task for every row with no-header', async () => {
    const job = submissionSchema.parse({ argv: ['x', '{2}', '{1}'], cwd, each: { ...each, header: false } });
    expect(await commands(job)).toEqual(['640|lake.png', '800|hill.png']);
    expect((await fromText(formatJobFile(job, undefined)))?.each).toEqual(job.each);
    expect((await fromText('steps: {a: {command: x, each-row: t.csv, no-header: true}}'))?.list?.header).toBe(false);
  });
});
