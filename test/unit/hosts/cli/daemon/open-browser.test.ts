import { chmod, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { cliHarness, type CliHarness } from '../cli-harness.ts';

let userHome: string;
let cli: CliHarness;

beforeAll(async () => {
  userHome = await mkdtemp(join(tmpdir(), 'skein-user-'));
  vi.stubEnv('HOME', userHome);
  cli = await cliHarness({});
});
afterAll(async () => {
  await cli.stop();
  vi.unstubAllEnvs();
  await rm(userHome, { recursive: true, force: true });
});

it.skipIf(process.platform !== 'linux')(
  'skein daemon open starts the browser with a private redirect page, so that the token is not in the process list',
  async () => {
    const opener = join(userHome, 'xdg-open');
    await writeFile(opener, `#!/bin/sh\necho "$@" > '${userHome}/part' && mv '${userHome}/part' '${userHome}/given'\n`);
    await chmod(opener, 0o700);
    const desktop = { DISPLAY: ':7', PATH: `${userHome}:${process.env['PATH'] ?? ''}` };
    const { code, out, err } = await cli.start(['daemon', 'open'], undefined, desktop).result;
    expect([code, err]).toEqual([0, expect.stringContaining('it works once')]);
    expect(out).toContain('#token=');

    const given = (await vi.waitFor(() => readFile(join(userHome, 'given'), 'utf8'), 10_000)).trim();
    expect(given).toMatch(/^file:\/\/\S+$/);
    const page = fileURLToPath(given);
    expect((await stat(page)).mode & 0o777).toBe(0o600);
    expect((await stat(dirname(page))).mode & 0o777).toBe(0o700);
    // Sandboxed browsers can read the user's files, but not hidden ones.
    expect(dirname(dirname(page))).toBe(userHome);
    expect(dirname(page)).not.toContain('/.');
    const address = /url=(\S+)"/.exec(await readFile(page, 'utf8'))?.[1] ?? '';
    expect(address).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/#token=[\w-]{43}$/);
    expect(given).not.toContain(new URL(address).hash.slice('#token='.length));
    // The printed address has its own token, so it still works if the wrong browser opened.
    expect(out).not.toContain(address);
  },
);

it('skein daemon open prints the address where there is no desktop, and leaves no page behind', async () => {
  const before = await readdir(userHome);
  const { code, out, err } = await cli.start(['daemon', 'open'], undefined, {}).result;
  expect([code, out, err]).toEqual([
    0,
    expect.stringContaining('#token='),
    expect.stringMatching(/^Open this address/),
  ]);
  expect(await readdir(userHome)).toEqual(before);
});

it.skipIf(process.platform !== 'linux')(
  'skein open shows the UI in an app window, or in a tab if no browser supports app windows',
  async () => {
    const folder = await mkdtemp(join(userHome, 'browsers-'));
    const opened = async (browser: string): Promise<string> => {
      await writeFile(
        join(folder, browser),
        `#!/bin/sh\necho "$@" > '${folder}/part' && /bin/mv '${folder}/part' '${folder}/${browser}.given'\n`,
      );
      await chmod(join(folder, browser), 0o700);
      const { code, err } = await cli.start(['open'], undefined, { DISPLAY: ':7', PATH: folder }).result;
      expect([code, err]).toEqual([0, '']);
      return vi.waitFor(() => readFile(join(folder, `${browser}.given`), 'utf8'), 10_000);
    };
    expect(await opened('xdg-open')).toMatch(/^file:\/\/\S+\n$/);
    expect(await opened('chromium')).toMatch(/^--app=file:\/\/\S+\n$/);
  },
);
