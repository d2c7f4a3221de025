import { globSync } from 'node:fs';
import { cp, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { readFromTarGzip } from '../../../scripts/package/package-archives.ts';
import { clone, inClone, mountClone } from '../clone.ts';
import { succeed } from './mixed-swarm.ts';

const run = (line: string) => succeed(inClone(line.split(' ')));

beforeAll(mountClone);

describe('in a fresh clone on Windows', { timeout: 20 * 60_000 }, () => {
  it('npm run demo installs the packages and runs its job', async () => {
    expect(await run('npm run demo -- --once examples')).toMatch(/tasks=(\d+) verified=\1 lost=0/);
  });

  it('npm test passes', async () => {
    expect(await run('npm test')).toMatch(/^[1-9]\d* passed, 0 failed/m);
  });

  it('npm run package builds archives, and the one for Linux has no CRLF', async () => {
    const output = await run('npm run package -- --headless --platform windows-x64 --platform linux-x64');
    expect(output).toMatch(/^D:\\.*windows-x64\.zip/m);
    const folder = join(clone, 'dist', 'headless');
    const [name = ''] = globSync('*.tar.gz', { cwd: folder });
    const launcher = await readFromTarGzip(await readFile(join(folder, name)), name.replace('.tar.gz', '/skein'));
    expect(launcher?.toString()).toMatch(/^#!\/bin\/sh\n/);
  });

  it('npm run package packs the app, whose node passes the smoke test', async () => {
    // electron-builder edits the resources of Electron's executable. Any unsigned program with a version will do.
    const electron = join(clone, '.cache', 'electron');
    await mkdir(join(electron, 'locales'), { recursive: true });
    await writeFile(join(electron, 'locales', 'en-US.pak'), '');
    await cp(join(clone, 'node_modules/electron-winstaller/vendor/rcedit.exe'), join(electron, 'electron.exe'));
    await run('npm run package -- --dir --electron-dist .cache/electron');
    expect(await run('node scripts/install/smoke.ts --package dist/win-unpacked/resources/skein')).toContain(
      'ran on peer',
    );
  });
});
