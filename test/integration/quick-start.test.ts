import { spawn } from 'node:child_process';
import { chmod, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { quickStart, type ProgramToStart, type StartedProgram } from '../../src-main/adapters/process/quick-start.ts';

const quick = quickStart();
let folder: string;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'skein-quick-'));
  await mkdir(join(folder, 'bin'));
  await mkdir(join(folder, 'closed'));
  const programs = { plain: 'echo plain "$@"', 'bin/here': '#!/bin/sh\necho here', 'closed/here': 'echo never' };
  for (const [name, script] of Object.entries(programs)) await writeFile(join(folder, name), `${script}\n`);
  for (const name of ['plain', 'bin/here']) await chmod(join(folder, name), 0o755);
});
afterAll(() => rm(folder, { recursive: true, force: true }));

function withNode({ argv: [program = '', ...rest], cwd, env, stdin }: ProgramToStart): StartedProgram {
  return spawn(program, rest, { cwd, env, stdio: [stdin, 'pipe', 'pipe'], detached: true });
}

/** All that a program leaves; the code of the error where there is none. */
async function outcome(start: () => StartedProgram, input?: string): Promise<unknown> {
  try {
    const program = start();
    const failed = new Promise((_resolve, reject) => program.on('error', reject));
    const exited = new Promise((resolve) => program.once('exit', (code, signal) => resolve([code, signal])));
    if (input !== undefined) program.stdin?.end(input);
    const streams = [program.stdout, program.stderr].map((stream) => (stream === null ? '' : text(stream)));
    return await Promise.race([failed, Promise.all([exited, ...streams])]);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code;
  }
}

test.runIf(process.platform === 'linux')('programs are started quickly on Linux', () => {
  expect(quick).not.toBeNull();
});

describe.skipIf(quick === null)('a program that is started quickly', () => {
  const start = quick?.start.bind(quick) ?? withNode;
  const usual = process.env['PATH'] ?? '';
  const cases: readonly (readonly [string, Partial<ProgramToStart>, unknown])[] = [
    ['says how it ended', { argv: ['sh', '-c', 'echo a; echo b >&2; exit 3'] }, [[3, null], 'a\n', 'b\n']],
    ['may be ended by a signal', { argv: ['sh', '-c', 'kill -9 $$'] }, [[null, 'SIGKILL'], '', '']],
    [
      'gets each word as it is',
      { argv: ['printf', '%s|', '', "it's", 'a  b', 'é\n'] },
      [[0, null], "|it's|a  b|é\n|", ''],
    ],
    ['has its own variables alone', { argv: ['/usr/bin/env'], env: { A: 'é=1' } }, [[0, null], 'A=é=1\n', '']],
    ['leads a session', { argv: ['sh', '-c', 'test "$(ps -o sid= -p $$ | tr -d " ")" = $$'] }, [[0, null], '', '']],
    [
      'ends as others do when nobody reads',
      { argv: ['sh', '-c', 'yes | head -1; kill -PIPE $$'] },
      [[null, 'SIGPIPE'], 'y\n', ''],
    ],
    ['may be a script that says nothing of a shell', { argv: ['./plain', 'x y'] }, [[0, null], 'plain x y\n', '']],
    [
      'is looked for where its variables say',
      { argv: ['here'], env: { PATH: 'closed:bin' } },
      [[0, null], 'here\n', ''],
    ],
    ['may not be there', { argv: ['no-such-program'] }, 'ENOENT'],
    ['may not be one', { argv: ['closed/here'] }, 'EACCES'],
    ['needs its folder', { argv: ['true'], cwd: '/no/such/folder' }, 'ENOENT'],
  ];

  test.each(cases)('%s', async (_name, more, expected) => {
    const program = { argv: [], cwd: folder, env: { PATH: usual }, stdin: 'ignore', ...more } as const;
    expect(await outcome(() => start(program))).toEqual(expected);
    expect(await outcome(() => withNode(program))).toEqual(expected);
  });

  test('reads what it is given', async () => {
    const program = { argv: ['cat'], cwd: folder, env: { PATH: usual }, stdin: 'pipe' } as const;
    const much = 'line\n'.repeat(100_000);
    expect(await outcome(() => start(program), much)).toEqual([[0, null], much, '']);
  });

  test('is refused where a word would be cut off', async () => {
    const program = { argv: ['echo', 'a\0b'], cwd: folder, env: {}, stdin: 'ignore' } as const;
    expect(await outcome(() => start(program))).toBe('EINVAL');
  });
});
