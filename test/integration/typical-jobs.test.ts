import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { LocalSwarm } from '../../scripts/swarm/local-swarm.ts';
import { NodeProcess, until } from '../../scripts/swarm/node-process.ts';
import { launcher } from '../launcher.ts';

const run = promisify(execFile);
let swarm: LocalSwarm;
let toolbox: string;
let folder: string;

beforeAll(async () => {
  toolbox = await mkdtemp(join(tmpdir(), 'skein-toolbox-'));
  await writeFile(join(toolbox, 'loom'), '#!/bin/sh\necho woven\n', { mode: 0o755 });
  const environment = { PATH: [process.env['PATH'] ?? '', toolbox].join(delimiter) };
  swarm = await LocalSwarm.found({
    name: 'studio',
    machines: ['ada', 'ben', 'cleo'],
    build: (name, home) => new NodeProcess({ name, home, environment: name === 'cleo' ? environment : {} }),
  });
  folder = join(swarm.folder, 'work');
}, 60_000);

afterAll(async () => {
  await swarm?.dispose();
  await rm(toolbox, { recursive: true, force: true });
});

/** Runs the CLI in the user's working folder, and returns its stdout. */
async function skein(...words: readonly string[]): Promise<string> {
  const env = { ...process.env, SKEIN_HOME: swarm.nodes[0]?.home ?? '' };
  return (await run(process.execPath, [launcher, ...words], { cwd: folder, env })).stdout;
}

async function write(files: Readonly<Record<string, string>>): Promise<void> {
  for (const [path, text] of Object.entries(files)) {
    await mkdir(join(folder, path, '..'), { recursive: true });
    await writeFile(join(folder, path), text);
  }
}

const numbered = (count: number, name: (at: number) => string): Record<string, string> =>
  Object.fromEntries(Array.from({ length: count }, (_, at) => [name(at), `picture ${at}\n`]));
const countFiles = async (path: string): Promise<number> => (await readdir(join(folder, path))).length;

it('ten typical jobs run on three machines, each with one command', async () => {
  await write({
    ...numbered(100, (at) => `photos/${at}.jpg`),
    ...numbered(6, (at) => `clips/${at}.mov`),
    'sizes.csv': 'width,height\r\n3,4\r\n5,6\r\n',
    'tree/a/one.txt': 'one',
    'tree/b/c/two.txt': 'two',
    'merge.yaml': `steps:
  count:
    command: sh -c 'wc -c < "$0" > "$1"' {file} {stem}.count
    each-file: clips/*.mov
    only-named: true
    output: '{stem}.count'
    into: counts
  sum:
    gather: count
    command: sh -c 'cat {results} | wc -l > sum.txt'
    output: sum.txt
`,
  });
  const shrink = ['--only-named', '--wait', '--', 'sh', '-c', 'head -c 9 "$0" > "$1"', '{file}', '{stem}.webp'];
  const pictures = ['submit', '--each-file', 'photos/*.jpg', '--output', '{stem}.webp', '--into', 'thumbs', ...shrink];
  await skein(...pictures);
  expect(await countFiles('thumbs')).toBe(100);

  const film = [
    '--slots',
    '2',
    '--output',
    '{stem}.mp4',
    '--into',
    'films',
    '--wait',
    '--',
    'cp',
    '{file}',
    '{stem}.mp4',
  ];
  await skein('submit', '--each-file', 'clips/*.mov', ...film);
  expect(await countFiles('films')).toBe(6);

  const area = ['sh', '-c', 'echo $(($0 * $1)) > "$0x$1.txt"', '{width}', '{height}'];
  await skein(
    'submit',
    '--each-row',
    'sizes.csv',
    '--only-named',
    '--output',
    '{width}x{height}.txt',
    '--into',
    'areas',
    '--wait',
    '--',
    ...area,
  );
  expect(await readFile(join(folder, 'areas/5x6.txt'), 'utf8')).toBe('30\n');

  await skein('submit', '--name', 'tests', '--array', '1-4', '--wait', '--', 'echo', 'shard {index} of 4');
  expect((await skein('logs', 'last')).match(/shard \d of 4/g)?.sort()).toHaveLength(4);

  await skein('submit', '-f', 'merge.yaml', '--wait');
  expect((await readFile(join(folder, 'sum.txt'), 'utf8')).trim()).toBe('6');

  await skein('submit', '--each-machine', '--wait', '--', 'echo', 'updated {machine}');
  expect((await skein('logs', 'last')).match(/updated \w+/g)?.sort()).toEqual([
    'updated ada',
    'updated ben',
    'updated cleo',
  ]);

  await write(numbered(3, (at) => `photos/new-${at}.jpg`));
  await skein(...pictures.toSpliced(1, 0, '--new-only'));
  expect([await countFiles('thumbs'), JSON.parse(await skein('show', 'last', '--json'))]).toMatchObject([
    103,
    { job: { taskCount: 3 } },
  ]);

  await skein('submit', '--every', 'day at 02:00', '--name', 'nightly', '--', 'true');
  await skein('plan', 'now', 'nightly');
  await until('the nightly job to have run', 20_000, async () =>
    /nightly.*succeeded/.test(await skein('ps')) ? true : null,
  );

  expect(await skein('run', '--only-named', '--', 'loom')).toBe('woven\n');

  const packed = [
    '--only-named',
    '--output',
    '{noext}.gz',
    '--into',
    'packed',
    '--wait',
    '--',
    'sh',
    '-c',
    'gzip < "$0" > "$1"',
  ];
  await skein('submit', '--each-file', 'tree/**/*.txt', ...packed, '{file}', '{noext}.gz');
  expect(
    (await readdir(join(folder, 'packed'), { recursive: true })).filter((path) => path.endsWith('.gz')),
  ).toHaveLength(2);
}, 180_000);
