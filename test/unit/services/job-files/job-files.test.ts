import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it, onTestFinished } from 'vitest';
import { submissionSchema, type Submission } from '../../../../shared/contract/submission.ts';
import { describeJobFile, parseJobFile } from '../../../../src-main/services/job-files/read-job.ts';
import { formatJobFile } from '../../../../src-main/services/job-files/write-job.ts';
import { failingInEnglish } from '../../failing-in-english.ts';

const read = (text: string) => parseJobFile({ text, folder: '/home/ada/jobs', name: 'thumbs.yaml' });

async function readOne(text: string): Promise<{ submission: Submission | undefined; later: unknown }> {
  const { steps, later } = await read(text);
  expect(steps).toMatchObject([{ name: '', after: [] }]);
  return { submission: steps[0]?.submission, later };
}

describe('a job file', () => {
  it('supports the long flags of submit as keys', async () => {
    const text = `
# Small pictures
name: thumbs
command: convert {file} -resize '800 x 800' {stem}.webp
each-file: ['*.png', '*.jpg']
output: '{stem}.webp'
into: small
needs: [gpu, ram>=8G]
on: desk
retries: 2
timeout: 1h30m
env: { VERSION: 1.10, DEBUG: true }
private: true
every: day at 02:00
missed: skip`;
    const { submission, later } = await readOne(text);
    expect(submission).toMatchObject({
      name: 'thumbs',
      cwd: '/home/ada/jobs',
      outputFolder: '/home/ada/jobs/small',
      on: 'desk',
      private: true,
      argv: ['convert', '{file}', '-resize', '800 x 800', '{stem}.webp'],
      each: { type: 'files', globs: ['*.png', '*.jpg'] },
      outputs: ['{stem}.webp'],
      needs: 'gpu, ram>=8G',
      retries: 2,
      timeoutMs: 5_400_000,
      env: { VERSION: '1.10', DEBUG: 'true' },
    });
    expect(later).toEqual({ when: { type: 'every', text: 'day at 02:00' }, missed: 'skip', overlap: false });
    expect((await readOne('{"command": ["echo", "a b"], "array": [1, 3]}')).submission).toMatchObject({
      argv: ['echo', 'a b'],
      each: { type: 'numbers', numbers: [1, 3] },
    });
  });

  it('reads its lists from files next to it', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'skein-job-file-'));
    onTestFinished(() => rm(folder, { recursive: true }));
    await writeFile(join(folder, 'hosts.txt'), 'one\r\ntwo\r\n');
    const { steps } = await parseJobFile({ text: 'command: ping {}\neach-line: hosts.txt', folder });
    expect(steps[0]?.submission.each).toEqual({ type: 'lines', lines: ['one', 'two'] });
  });

  it.each([
    ['command: x\nretrys: 2', 'thumbs.yaml, line 2: there is no key “retrys”', 'Did you mean “retries”?'],
    ['run: make', 'thumbs.yaml, line 1: there is no key “run”', 'Did you mean “command”?'],
    ['command: x\n\nretries: many', 'thumbs.yaml, line 3: retries cannot be “many”', 'from 0 to 100'],
    ['command: x\noutput: {stem}', 'thumbs.yaml, line 2: output needs quotes', "'{stem}'"],
    ['command: x\noutput: {stem}.png', 'thumbs.yaml, line 2: ', 'Put quotes'],
    ['command: x\neach-file: *.png', 'thumbs.yaml, line 2: ', 'Put quotes'],
    ["command: echo 'x", "thumbs.yaml, line 1: The ' at character 6 is never closed.", 'list'],
    [`command: x\nname: ${'n'.repeat(121)}`, 'thumbs.yaml, line 2: name: ', ''],
    ['command: x\narray: 1-3\neach-file: a', 'thumbs.yaml, line 2: each-file and array cannot be used together', ''],
    ['name: x', 'thumbs.yaml, line 1: there is no command.', 'command: echo hello'],
    ['steps:\n  a: {comand: x}', 'thumbs.yaml, line 2: there is no key “comand”', 'Did you mean “command”?'],
    ['steps: {a: {command: x}}\ncommand: x', 'thumbs.yaml, line 2: command belongs in a step.', ''],
    ['- x', 'thumbs.yaml, line 1: this is not a job definition.', ''],
  ])('names what is wrong in %j', async (text, message, hint) => {
    await expect(failingInEnglish(read(text))).rejects.toMatchObject({
      failure: { code: 'bad-input', message: expect.stringContaining(message), hint: expect.stringContaining(hint) },
    });
  });

  it('can have several steps, with top-level keys applying to all', async () => {
    const { name, steps } = await read(`
env: { MOOD: calm, DEBUG: 0 }
retries: 2
steps:
  shrink: { command: 'convert {file} {stem}.jpg', each-file: '*.png', output: '*.jpg', retries: 5 }
  sheet:
    gather: shrink
    command: montage {results} sheet.png
    env: { MOOD: wild }
  tell: { command: './tell.sh {}', after: ['sheet:ended', 81], each-line: made/names.txt }`);
    expect(name).toBe('thumbs');
    expect(steps).toMatchObject([
      { name: 'shrink', after: [], submission: { retries: 5, env: { MOOD: 'calm', DEBUG: '0' } } },
      { name: 'sheet', after: [], submission: { retries: 2, gather: ['shrink'], env: { MOOD: 'wild', DEBUG: '0' } } },
      {
        name: 'tell',
        after: ['sheet:ended', '81'],
        submission: { list: { type: 'lines', path: '/home/ada/jobs/made/names.txt' } },
      },
    ]);
  });

  it('can have fields, whose values stay a single argument and inject nothing', async () => {
    const text = `
about: Small pictures
fields: { width: { default: 800, about: Pixels }, title: , names: '*.png' }
command: convert {file} -resize {width}x -label {title} '{stem} {width}.jpg'
each-file: '{names}'`;
    const values = { title: "it's {width}; rm -rf / #" };
    const { steps } = await parseJobFile({ text, folder: '/home/ada', values });
    expect(steps[0]?.submission).toMatchObject({
      argv: ['convert', '{file}', '-resize', '800x', '-label', values.title, '{stem} 800.jpg'],
      each: { type: 'files', globs: ['*.png'] },
    });
    await expect(read(text)).rejects.toThrow('The field “title” needs a value');
    await expect(failingInEnglish(parseJobFile({ text, folder: '/', values: { witdh: '3' } }))).rejects.toMatchObject({
      failure: { hint: 'Did you mean “width”?' },
    });
    await expect(read('fields: { file: 3 }\ncommand: x')).rejects.toThrow('a field cannot be called “file”');
  });

  it('in examples/jobs is valid and has a description', async () => {
    const folder = fileURLToPath(new URL('../../../../examples/jobs', import.meta.url));
    const files = (await readdir(folder)).filter((file) => file.endsWith('.yaml'));
    expect(files.length).toBeGreaterThan(4);
    for (const file of files) {
      const text = await readFile(join(folder, file), 'utf8');
      const { about, fields } = describeJobFile(text);
      const values = Object.fromEntries(fields.flatMap(({ name, value }) => (value === null ? [[name, 'x']] : [])));
      const { steps } = await parseJobFile({ text, folder, name: file, values });
      expect([about, steps.length > 0]).toEqual([expect.stringMatching(/^[A-Z]/), true]);
    }
  });

  it.each([
    ["command: wc {file}\neach-file: '*.TXT'", ['txt']],
    ["command: wc {file}\neach-file: ['*.{jpg,png}', 'scan-*.png']", ['jpg', 'png']],
    ["fields: {pictures: '*.jpg'}\ncommand: wc {file}\neach-file: '{pictures}'", ['jpg']],
    ["steps:\n  one: {command: ls}\n  two: {command: 'wc {file}', each-file: '*.csv'}", ['csv']],
    ["command: wc {file}\neach-file: '*'", []],
    ['command: ls', []],
  ])('reports the file extensions that it applies to: %j', (text, endings) => {
    expect(describeJobFile(text).endings).toEqual(endings);
  });

  const each: Submission['each'][] = [
    { type: 'once' },
    { type: 'files', globs: ['*.png'] },
    { type: 'lines', lines: ['only'] },
    { type: 'lines', lines: ['one', ' two', '- 3: {x}'] },
    { type: 'rows', text: '{"name": "Anna"}\n' },
    { type: 'rows', text: 'name,city\nAnna,Rome\n' },
    { type: 'range', from: 1, to: 9, step: 2 },
    { type: 'machines' },
    { type: 'messages', queue: 'new' },
  ];
  it.each(each)('round-trips the job that it was generated from: %j', async (one) => {
    const submission = submissionSchema.parse({
      name: '2024',
      cwd: '/srv/a b',
      each: one,
      env: { A: '1=2', B: 'true' },
      inputs: ['lib'],
      retries: 3,
      argv: ['sh', '-c', 'echo "$A"\necho it\'s {}'],
      outputs: ['*.gz', '{stem}'],
      outputFolder: '/srv/out',
      on: ['desk', 'attic'],
      timeoutMs: 90_500,
      assign: 'decentralized',
      priority: 'low',
      stopAfter: '10%',
      after: ['81:ended'],
      private: true,
    });
    const later = { when: { type: 'at', text: 'tomorrow 7:00' }, missed: 'run', overlap: true } as const;
    expect(await readOne(formatJobFile(submission, later))).toEqual({ submission, later });
  });
});
