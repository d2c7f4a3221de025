import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Submission } from '../../../../../shared/contract/submission.ts';
import { planOnDisk } from './plan-on-disk.ts';

let cwd: string;

beforeAll(async () => {
  cwd = await mkdtemp(join(tmpdir(), 'skein-effects-'));
  await writeFile(join(cwd, 'a.txt'), 'a');
});
afterAll(() => rm(cwd, { recursive: true, force: true }));

const specOf = async (options: Partial<Submission>) =>
  (await planOnDisk({ argv: ['echo'], cwd, onlyNamed: true, ...options })).spec;

it.each<Partial<Submission>>([
  {},
  { retries: 0 },
  { inputs: ['a.txt'] },
  { lock: 'printer' },
  { stdoutTo: 'out' },
  { each: { type: 'lines', lines: ['one'] } },
  { each: { type: 'lines', lines: ['one'] }, stdoutTo: '{line}.log' },
  { each: { type: 'rows', text: 'name\nAnna\n' }, argv: ['send', '{name}'] },
  { each: { type: 'rows', text: 'name\nAnna\n' }, argv: ['send', '{name}', '{n}'], matrix: ['n=1,2'] },
  { recipe: { name: 'my-invoices', title: 'A saved job', values: {} } },
])('a command may have side effects with %j', async (options) => {
  expect((await specOf(options)).mayHaveEffects).toBe(true);
});

it.each<Partial<Submission>>([
  { each: { type: 'files', globs: ['*.txt'] } },
  { each: { type: 'lines', lines: ['one'] }, outputs: ['{line}.pdf'] },
  { each: { type: 'rows', text: 'name\nAnna\n' }, argv: ['send', '{name}'], repeatable: true },
  { each: { type: 'range', from: 1, to: 1 } },
  { outputs: ['out'] },
  { outputs: ['out'], stdoutTo: 'log' },
  { isPiece: true },
  { isHarmless: true },
  { repeatable: true },
  { retries: 1 },
  { race: true },
  { state: 'saved' },
  { keepRunning: true },
])('a task may be repeated with %j', async (options) => {
  expect((await specOf(options)).mayHaveEffects).toBeUndefined();
});

it('does not take the word “repeatable” as a reason to try a failed command on other machines', async () => {
  expect((await specOf({ repeatable: true })).repeatable).toBeUndefined();
});

it('counts the outputs of skein.yaml only for its own command, also when the job is submitted again', async () => {
  const root = join(cwd, 'project');
  await mkdir(join(root, '.git'), { recursive: true });
  await writeFile(join(root, 'skein.yaml'), 'command: make\noutput: dist\n');
  const marksOf = async (options: Partial<Submission>) => {
    const first = await planOnDisk({ argv: [], cwd: root, project: true, ...options });
    const again = await planOnDisk(first.job.asked);
    return [first, again].map(({ spec }) => spec.mayHaveEffects === true);
  };
  expect(await marksOf({})).toEqual([false, false]);
  expect(await marksOf({ argv: ['send-invoice'] })).toEqual([true, true]);
  expect(await marksOf({ argv: ['cc'], outputs: ['dist'] })).toEqual([false, false]);
});
