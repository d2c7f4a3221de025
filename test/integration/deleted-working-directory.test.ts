import { spawnSync } from 'node:child_process';
import { mkdir, mkdtemp, readFile, rm, rmdir, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';

const cli = join(import.meta.dirname, '../../scripts/skein.cjs');

it.skipIf(process.platform === 'win32')('the node and the CLI work after their start folder is deleted', async () => {
  const root = await mkdtemp(join(tmpdir(), 'skein-start-folder-'));
  const env = { ...process.env, SKEIN_HOME: join(root, 'home') };
  const skein = (prelude: string, args: string) =>
    spawnSync('sh', ['-c', `${prelude} && exec "$@" ${args} </dev/null`, 'sh', process.execPath, cli], {
      cwd: root,
      env,
      encoding: 'utf8',
      timeout: 30_000,
    });
  const inDeletedFolder = 'mkdir gone && cd gone && rmdir ../gone';
  const start = 'daemon start --listen 127.0.0.1 --no-mdns';
  onTestFinished(async () => {
    skein('true', 'daemon stop');
    await rm(root, { recursive: true, force: true });
  });

  await mkdir(join(root, 'download'));
  expect(skein('cd download', `--home ../home ${start}`)).toMatchObject({ status: 0 });
  await rmdir(join(root, 'download'));
  expect(skein(inDeletedFolder, 'init home')).toMatchObject({ status: 0 });
  // Large enough to be hashed in a worker thread.
  await writeFile(join(root, 'in'), Buffer.alloc(5_000_000));
  expect(skein('true', 'submit --wait --input in --output out -- cp in out')).toMatchObject({ status: 0 });
  expect((await readFile(join(root, 'out'))).length).toBe(5_000_000);

  const refused = { status: 2, stderr: expect.stringContaining('the current folder no longer exists') };
  expect(skein(inDeletedFolder, 'run -- true')).toMatchObject(refused);
  expect(skein(inDeletedFolder, '--home ../home status')).toMatchObject(refused);
  expect(skein(inDeletedFolder, 'daemon stop')).toMatchObject({ status: 0 });
  expect(skein(inDeletedFolder, start)).toMatchObject({ status: 0 });
});
