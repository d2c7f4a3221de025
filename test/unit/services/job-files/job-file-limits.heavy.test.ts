import { expect, it } from 'vitest';
import { tasksPerJobMax } from '../../../../src-main/core/machine/limits.ts';
import { parseEnvironmentFile } from '../../../../src-main/services/environments/environment-file.ts';
import { parseJobFile } from '../../../../src-main/services/job-files/read-job.ts';
import { describeSavedJob } from '../../../../src-main/services/job-files/saved-jobs.ts';

const read = (text: string) => parseJobFile({ text, folder: '/', name: 'job.yaml' });
const nested = `${'['.repeat(5_000)}${']'.repeat(5_000)}`;

it.each([
  ['too large', `command: ${'a'.repeat(5 * 1_024 ** 2)}`, 'job.yaml is too large: a job file may have 4 MiB.'],
  ['nested', `name: a\ncommand: ${nested}`, 'job.yaml, line 2: values are nested more than 16 levels deep.'],
  ['endless', 'name: a\ncommand: &a [*a]', 'job.yaml, line 2: aliases (*name) repeat too much of the text.'],
  [
    'huge once it is filled in',
    `fields: {v: ${'x'.repeat(100_000)}}\ncommand: "${'{v} '.repeat(10_000)}"`,
    'job.yaml, line 2: the job becomes too large when its fields are filled in.',
  ],
  [
    'of too many steps',
    `steps:\n${Array.from({ length: 101 }, (_, step) => `  s${step}: {command: a}\n`).join('')}`,
    'job.yaml, line 1: there are more than 100 steps.',
  ],
])('names a job file that is %s', async (_, text, message) => {
  await expect(read(text)).rejects.toThrow(message);
});

it('accepts a line for each task of the largest job, in YAML and in JSON', async () => {
  const lines = Array.from({ length: tasksPerJobMax }, (_, index) => `line ${index}`);
  const yaml = `command: echo {}\neach-line:\n${lines.map((line) => `  - ${line}\n`).join('')}`;
  for (const text of [yaml, JSON.stringify({ command: 'echo {}', 'each-line': lines }, null, 2)])
    expect((await read(text)).steps[0]?.submission.each).toEqual({ type: 'lines', lines });
});

it('lists a saved job that exceeds a limit without a description', () => {
  expect(describeSavedJob('bad', `about: &a [*a]\ncommand: ${nested}`)).toMatchObject({ name: 'bad', about: '' });
});

it('refuses an environment file that exceeds a limit', async () => {
  const text = `dependencies: [python]\nother: ${'['.repeat(50)}${']'.repeat(50)}`;
  await expect(parseEnvironmentFile(text, 'environment.yml')).rejects.toThrow('environment.yml');
});
