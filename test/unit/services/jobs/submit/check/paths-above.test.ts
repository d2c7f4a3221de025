import { mkdir, mkdtemp, realpath, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { planOnDisk } from '../plan-on-disk.ts';

const top = await realpath(await mkdtemp(join(tmpdir(), 'skein-above-')));
const cwd = join(top, 'src');
for (const name of ['data', 'lib', 'my photos', 'src/build', 'src/bin', 'src/lib'])
  await mkdir(join(top, name), { recursive: true });
await writeFile(join(top, 'a.csv'), '');
afterAll(() => rm(top, { recursive: true }));

const plan = (command: string) => planOnDisk({ cwd, argv: ['sh', '-c', command], project: true });

it.each([
  ['cat ../data/*.csv | wc -l', '../data/*.csv'],
  ['convert a.png ../data/s.jpg', '../data/s.jpg'],
  ['echo ../*.csv', '../*.csv'],
  ['date >> ../a.csv', '../a.csv'],
  ['tool --from="../my photos"', '../my photos'],
  ['cat bin/../../a.csv', '../a.csv'],
  ['cd ../data && ls', '../data'],
  ['cd build && ls ../../data', '../../data'],
])('refuses `%s`', async (command, path) => {
  await expect(plan(command)).rejects.toThrow(`names ${path}, which is outside`);
});

it.each([
  'cd build && cmake .. && ls ../lib',
  'for d in build; do cd $d; ls ../lib; done',
  'echo see ../data',
  'cat ../missing ../data2 ../*.txt bin/../lib',
])('accepts `%s`', async (command) => {
  await expect(plan(command)).resolves.toBeDefined();
});

it('refuses a job that sends only some files too', async () => {
  await expect(planOnDisk({ cwd, argv: ['cat', '../a.csv'] })).rejects.toThrow('names ../a.csv');
  await expect(planOnDisk({ cwd, argv: ['ls', '../data'], inputs: ['../data'] })).rejects.toThrow('names ../data');
});

it('accepts a path that stays in the project', async () => {
  await mkdir(join(cwd, '.git'));
  await writeFile(join(cwd, '.git/HEAD'), '');
  await expect(planOnDisk({ cwd: join(cwd, 'bin'), argv: ['ls', '../lib'], project: true })).resolves.toBeDefined();
});
