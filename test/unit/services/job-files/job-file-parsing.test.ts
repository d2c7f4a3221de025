import { describe, expect, it } from 'vitest';
import { parseJobFile } from '../../../../src-main/services/job-files/read-job.ts';

async function read(text: string, values: Record<string, string> = {}) {
  return (await parseJobFile({ text, folder: '/', values })).steps[0]?.submission;
}

it('keeps YAML scalars such as numbers and booleans as they are written', async () => {
  const words = ['1.10', '007', 'no', 'on', '1e3', '0x1F', 'null', '~', '12:30'];
  const text = `fields: {v: 1.10}\ncommand: [x, '{v}', ${words.join(', ')}]\nenv: {A: 007, command: a  b}\neach-line: [no, 1.0]`;
  expect(await read(text)).toMatchObject({
    argv: ['x', '1.10', ...words],
    env: { A: '007', command: 'a  b' },
    each: { lines: ['no', '1.0'] },
  });
});

it('quotes the value of a field in a script, unless it is the script', async () => {
  const argv = async (command: string, v: string) => (await read(`fields: {v: }\n${command}`, { v }))?.argv.at(-1);
  expect(await argv(`command: sh -c 'echo {v} "{v}" {{v}}'`, 'a; $b')).toBe(`echo 'a; $b' "a; \\$b" {v}`);
  expect(await argv(`steps: {a: {command: [pwsh, -c, 'echo {v}']}}`, "it's")).toBe("echo 'it''s'");
  expect(await argv(`command: cmd /c 'type {v}'`, 'a&b')).toBe('type "a&b"');
  expect(await argv(`command: sh -c 'cp {file} {v}'`, '{stem}.bak')).toBe('cp {file} {stem}.bak');
  expect(await argv('command: sh -c {v}', 'a | b')).toBe('a | b');
});

describe('a command of several lines', () => {
  const block = (text: string, end = '\n'): string =>
    `command: |\n${text.replace(/^/gm, '  ')}\n`.replaceAll('\n', end);

  it.each(['echo one\necho two', "# it's one\necho one", 'cat a |\n  sort', 'for n in 1 2; do\n  echo $n\ndone'])(
    'is a script that stops at the first failure: %j',
    async (script) => {
      expect((await read(block(script)))?.argv).toEqual(['sh', '-e', '-c', `${script}\n`]);
      expect((await read(block(script, '\r\n')))?.argv).toEqual(['sh', '-e', '-c', `${script}\n`]);
    },
  );

  it.each([
    ['tool a \\\nb', ['tool', 'a', 'b']],
    ['tool\n  a\n-b', ['tool', 'a', '-b']],
    ["python3 -c '\nimport os\nprint(1 > 0)'", ['python3', '-c', '\nimport os\nprint(1 > 0)']],
  ])('is one command if the lines continue each other: %j', async (text, argv) => {
    expect((await read(block(text)))?.argv).toEqual(argv);
  });

  it('names its shell in a #! line', async () => {
    expect((await read(block('#!/usr/bin/env bash\necho')))?.argv.slice(0, 3)).toEqual(['bash', '-e', '-c']);
    await expect(read(block('#!/usr/bin/python3\nprint()'))).rejects.toThrow('not by python3');
  });
});

/** `¶` marks the line with the mistake. */
it.each([
  '¶name: x',
  '¶- x',
  "¶command: 'echo a\nretries: 2\nname: x",
  'name: a\n¶command: [a, b\nretries: 2\nonce: true',
  'command: echo\n¶  retries: 2',
  'name: a\n¶command: echo a: b\nretries: 2',
  'command: x\n¶retrys:\n  - 1',
  'command:\n  - x\n\n  # why\n¶  - {file}',
  "command: x\noutput:\n  - 'a'\n¶  - *.png",
  'command: x\nenv:\n  A: 1\n¶  B: [1]',
  'command: x\nenv:\n  - A=1\n¶  - B',
  `command: x\ninput:\n  - a\n¶  - ${'a'.repeat(5_000)}`,
  'command: x\n¶each-file: []',
  'command: x\nencoding: utf-8\n¶each-line: not-there.txt',
  'command: x\nevery: hour\n¶missed: maybe',
  'command: x\nfields:\n  a:\n    about: b\n¶    default: [1]',
  'steps:\n  a:\n    command: x\n  b:\n    command: y\n¶    retries: many',
  'steps:\n  a:\n    command: x\n¶    input: *.png',
  'steps:\n  a:\n    command: x\n¶    every: hour',
  'steps:\n  a: {command: x}\n  b:\n    command: y\n    after:\n      - a\n¶      - c:failed',
  '{\n  "command": "x",\n¶  "retries": "many"\n}',
  '{\n¶  "command": ["x",\n  "retries": 2\n}',
])('an error in a job file names the line of the mistake: %#', async (marked) => {
  const text = `# A job\n\n${marked}\n`;
  const line = text.slice(0, text.indexOf('¶')).split('\n').length;
  for (const saved of [text, `\uFEFF${text.replaceAll('\n', '\r\n')}`])
    await expect(read(saved.replace('¶', '')), text.slice(0, 200)).rejects.toThrow(new RegExp(`^Line ${line}: `));
});
