import { cp, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { zstdDecompressSync } from 'node:zlib';
import { expect, it } from 'vitest';
import { windowsPath } from '../wine.ts';
import { succeed, useMixedSwarm, writeFiles } from './mixed-swarm.ts';

const swarm = useMixedSwarm('Jürgen Groß');

it('Windows runs zstd from conda-forge, sent by a Linux member', async () => {
  await writeFiles(swarm.linFolder, { 'a.txt': 'text\n'.repeat(100) });
  await succeed(swarm.onWin('--with', 'zstd', '--', 'zstd', 'a.txt'));
  expect(zstdDecompressSync(await readFile(join(swarm.linFolder, 'a.txt.zst'))).toString()).toBe('text\n'.repeat(100));
});

it('Windows and Linux get the same minor version of Python', { timeout: 600_000 }, async () => {
  const program = [
    '--with',
    'python',
    '--',
    'python',
    '-c',
    'import ssl, sys; print(sys.platform, *sys.version_info[:2])',
  ];
  const onWindows = await succeed(swarm.onWin(...program));
  expect(onWindows).toMatch(/^win32 3 \d+$/);
  expect(await succeed(swarm.lin('run', '--only-named', '--on', 'lin', ...program))).toBe(
    onWindows.replace('win32', 'linux'),
  );
});

it('a Python command starts although the home has a space and an umlaut', { timeout: 600_000 }, async () => {
  expect(await succeed(swarm.onWin('--with', 'python', '--', 'pip', '--version'))).toMatch(/^pip \d/);
});

it('the Python package finds its home, and submits and runs functions on Windows', { timeout: 600_000 }, async () => {
  await cp(join(import.meta.dirname, '../../../python/skein'), join(swarm.linFolder, 'skein'), { recursive: true });
  await writeFiles(swarm.linFolder, {
    'main.py': `import os, sys, skein
os.environ.pop("SKEIN_HOME", None)
assert str(skein.client.home_folder()) == os.path.join(os.environ["LOCALAPPDATA"], "skein")
os.environ["SKEIN_HOME"] = ${JSON.stringify(windowsPath(swarm.winHome))}
with skein.Skein().lock("a"), skein.Executor(1, needs="os=windows", env={"PATH": os.environ["PATH"]}) as pool:
    print(*pool.map(lambda data: (sys.platform, data.hex()), [bytes([10, 13, 26])]))`,
  });
  expect(
    await succeed(
      swarm.onWin('--with', 'python', '--with', 'cloudpickle', '--input', 'skein', '--', 'python3', 'main.py'),
    ),
  ).toBe("('win32', '0a0d1a')");
});
