import { execFileSync } from 'node:child_process';
import { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { untilSettled } from '../../scripts/swarm/local-swarm.ts';
import { NodeProcess } from '../../scripts/swarm/node-process.ts';
import { logBytesMax } from '../../src-main/hosts/node/trim-log.ts';

const oldLine = 'skein is ready\n';
let folder: string;
let ada: NodeProcess;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'skein-aged-'));
  execFileSync('tar', ['-xzf', join(import.meta.dirname, '../fixtures/home-3e81837d.tar.gz'), '-C', folder]);
  const home = join(folder, 'ada');
  for (const path of (await readdir(join(home, 'submissions'))).map((name) => join(home, 'submissions', name)))
    await writeFile(path, (await readFile(path, 'utf8')).replaceAll('@WORK@', join(folder, 'work')));
  await writeFile(join(home, 'node.log'), oldLine.repeat(logBytesMax / 10));
  ada = new NodeProcess({ name: 'ada', home, inside: ['sh', '-c', 'exec "$@" 2>>"$0"', join(home, 'node.log')] });
  await ada.start();
  await untilSettled([ada]);
}, 60_000);
afterAll(() => ada.stop().then(() => rm(folder, { recursive: true, force: true })), 30_000);

it('what the jobs of Skein 0.2 have done is still known in the next swarm', async () => {
  await ada.api.swarm.leave({ force: true });
  await ada.api.swarm.create({ name: 'next' });
  await untilSettled([ada]);
  await ada.api.disk.free();
  const preview = (into: string) =>
    ada.api.tasks.preview({
      argv: ['sh', '-c', 'cat header "$1.txt" | tee "$1.out"', 'sh', '{stem}'],
      cwd: join(folder, 'work'),
      inputs: ['header'],
      each: { type: 'files', globs: ['*.txt'] },
      outputs: ['{stem}.out'],
      outputFolder: join(folder, 'work', into),
      newOnly: true,
    });
  for (const assign of ['balanced', 'coordinator'])
    await expect(preview(`finished-${assign}`)).rejects.toThrow('Nothing is new');
}, 60_000);

it('a running node drops the older part of a long log', async () => {
  await ada.stop();
  const log = join(ada.home, 'node.log');
  expect((await stat(log)).size).toBeLessThan(logBytesMax);
  const text = await readFile(log, 'utf8');
  expect([text.startsWith(oldLine), text.includes('\0'), text.includes('"stopping"')]).toEqual([true, false, true]);
}, 30_000);
