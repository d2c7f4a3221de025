import { execFile } from 'node:child_process';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { listAsar } from '../../scripts/package/asar-listing.ts';
import { languageNames } from '../../shared/language/languages.ts';

const run = promisify(execFile);
const root = join(import.meta.dirname, '../..');

// electron-builder validates the configuration against its schema before it packs.
it.skipIf(process.platform !== 'linux')(
  'the packaged app contains a working headless package next to its archive, and the locales that Skein supports',
  async () => {
    const output = await mkdtemp(join(tmpdir(), 'skein-package-'));
    onTestFinished(() => rm(output, { recursive: true, force: true }));
    // With a path that names no Electron, none is downloaded.
    const env = { ...process.env, ELECTRON_PATH: join(output, 'none') };
    await run(process.execPath, [join(root, 'scripts/package/package.ts'), '--dir', '--output', output], { env });

    const app = join(output, process.arch === 'x64' ? 'linux-unpacked' : `linux-${process.arch}-unpacked`);
    const { version } = JSON.parse(await readFile(join(root, 'package.json'), 'utf8')) as { version: string };
    expect((await run(join(app, 'resources/skein/skein'), ['version'])).stdout).toContain(version);
    expect(await readdir(join(app, 'resources/skein/lib/node_modules/@koromix'))).toEqual([
      `koffi-linux-${process.arch}`,
    ]);
    const packed = listAsar(join(app, 'resources/app.asar')).map(({ path }) => path);
    expect(packed.filter((path) => !/^(out\/(main|preload|renderer)|assets)\//.test(path))).toEqual(['package.json']);
    const languages = (await readdir(join(app, 'locales'))).map((file) => /^[a-z]+/.exec(file)?.[0]);
    expect(new Set(languages)).toEqual(new Set(languageNames));
  },
  240_000,
);
