import { chmod, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { createPosixSpawner } from '../../src-main/adapters/process/posix-spawn.ts';
import { spawnWithNode, type SpawnSpec, type SpawnedProcess } from '../../src-main/adapters/process/spawned-process.ts';

const quick = createPosixSpawner();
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

/** Returns a process's exit status, stdout and stderr, or the error code if it cannot be started. */
async function outcome(start: () => Promise<SpawnedProcess>, input?: string): Promise<unknown> {
  try {
    const program = await start();
    if (input !== undefined) program.stdin?.end(input);
    const exited = program.exit.then((exit) => (exit.type === 'exited' ? [exit.exitCode, null] : [null, exit.signal]));
    return await Promise.all([exited, ...(program.outputs(false) ?? []).map((stream) => text(stream))]);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code;
  }
}

test.runIf(process.platform === 'linux')('the posix_spawn fast path is available on Linux', () => {
  expect(quick).not.toBeNull();
});

describe.skipIf(quick === null)('a process started with posix_spawn', () => {
  const start = quick?.start.bind(quick) ?? spawnWithNode;
  const usual = process.env['PATH'] ?? '';
  const cases: readonly (readonly [string, Partial<SpawnSpec>, unknown])[] = [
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
    expect(await outcome(() => spawnWithNode(program))).toEqual(expected);
  });

  test('reads its stdin', async () => {
    const program = { argv: ['cat'], cwd: folder, env: { PATH: usual }, stdin: 'pipe' } as const;
    const much = 'line\n'.repeat(100_000);
    expect(await outcome(() => start(program), much)).toEqual([[0, null], much, '']);
  });

  test('is not confused with hundreds of others that start and exit at the same time', async () => {
    const numbers = Array.from({ length: 300 }, (_, at) => at);
    const programs = numbers.map(
      (at) => ({ argv: ['sh', '-c', `echo ${at}; exit ${at % 200}`], cwd: folder, env: {}, stdin: 'ignore' }) as const,
    );
    expect(await Promise.all(programs.map((program) => outcome(() => start(program))))).toEqual(
      numbers.map((at) => [[at % 200, null], `${at}\n`, '']),
    );
  });

  test('has its executable looked up again in each task folder, and when the cached one is gone', async () => {
    const one = join(folder, 'one');
    const other = join(folder, 'other');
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

  test('is refused if an argument contains a NUL byte', async () => {
    const program = { argv: ['echo', 'a\0b'], cwd: folder, env: {}, stdin: 'ignore' } as const;
    expect(await outcome(() => start(program))).toBe('EINVAL');
  });
});
