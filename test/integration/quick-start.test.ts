import { chmod, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { quickStart } from '../../src-main/adapters/process/quick-start.ts';
import {
  startByNode,
  type ProgramToStart,
  type StartedProgram,
} from '../../src-main/adapters/process/started-program.ts';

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

/** All that a program leaves; the code of the error where there is none. */
async function outcome(start: () => Promise<StartedProgram>, input?: string): Promise<unknown> {
  try {
    const program = await start();
    if (input !== undefined) program.stdin?.end(input);
    const exited = program.exit.then((exit) => (exit.type === 'exited' ? [exit.exitCode, null] : [null, exit.signal]));
    return await Promise.all([exited, ...(program.outputs(false) ?? []).map((stream) => text(stream))]);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code;
  }
}

test.runIf(process.platform === 'linux')('programs are started quickly on Linux', () => {
  expect(quick).not.toBeNull();
});

describe.skipIf(quick === null)('a program that is started quickly', () => {
  const start = quick?.start.bind(quick) ?? startByNode;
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
    [
      'may have very many words',
      { argv: ['sh', '-c', 'echo $#', 'sh', ...Array.from({ length: 20_000 }, (_, at) => `word number ${at}`)] },
      [[0, null], '20000\n', ''],
    ],
    ['may not be there', { argv: ['no-such-program'] }, 'ENOENT'],
    ['may not be one', { argv: ['closed/here'] }, 'EACCES'],
    ['needs its folder', { argv: ['true'], cwd: '/no/such/folder' }, 'ENOENT'],
  ];

  test.each(cases)('%s', async (_name, more, expected) => {
    const program = { argv: [], cwd: folder, env: { PATH: usual }, stdin: 'ignore', ...more } as const;
    expect(await outcome(() => start(program))).toEqual(expected);
    expect(await outcome(() => startByNode(program))).toEqual(expected);
  });

  test('reads what it is given', async () => {
    const program = { argv: ['cat'], cwd: folder, env: { PATH: usual }, stdin: 'pipe' } as const;
    const much = 'line\n'.repeat(100_000);
    expect(await outcome(() => start(program), much)).toEqual([[0, null], much, '']);
  });

  test('is not mistaken for any of hundreds that begin and end at the same time', async () => {
    const numbers = Array.from({ length: 300 }, (_, at) => at);
    const programs = numbers.map(
      (at) => ({ argv: ['sh', '-c', `echo ${at}; exit ${at % 200}`], cwd: folder, env: {}, stdin: 'ignore' }) as const,
    );
    expect(await Promise.all(programs.map((program) => outcome(() => start(program))))).toEqual(
      numbers.map((at) => [[at % 200, null], `${at}\n`, '']),
    );
  });

  test('is looked for anew in the folder of each task, and when it has gone', async () => {
    const [one, other] = [join(folder, 'one'), join(folder, 'other')];
    for (const place of [one, other]) {
      await mkdir(place);
      await writeFile(join(place, 'which'), `#!/bin/sh\necho ${place}\n`, { mode: 0o755 });
    }
    const says = async (cwd: string, PATH: string) =>
      outcome(() => start({ argv: ['which'], cwd, env: { PATH }, stdin: 'ignore' }));
    const saying = (place: string) => [[0, null], `${place}\n`, ''];
    expect(await says(folder, `.:${other}`)).toEqual(saying(other));
    expect(await says(one, `.:${other}`)).toEqual(saying(one));
    expect(await says(folder, `${one}:${other}`)).toEqual(saying(one));
    await rm(join(one, 'which'));
    expect(await says(folder, `${one}:${other}`)).toEqual(saying(other));
  });

  test('is refused where a word would be cut off', async () => {
    const program = { argv: ['echo', 'a\0b'], cwd: folder, env: {}, stdin: 'ignore' } as const;
    expect(await outcome(() => start(program))).toBe('EINVAL');
  });
});
