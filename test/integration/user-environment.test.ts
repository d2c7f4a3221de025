import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { userEnvironment } from '../../src-main/hosts/electron/node/user-environment.ts';

describe.skipIf(process.platform === 'win32')('the PATH of the desktop app’s node', () => {
  let home: string;
  beforeEach(async () => void (home = await mkdtemp(join(tmpdir(), 'skein-shell-'))));
  afterEach(() => rm(home, { recursive: true }));

  async function pathWith(profile: string, shell = '/bin/sh', timeoutMs = 30_000): Promise<string[]> {
    await writeFile(join(home, '.profile'), profile);
    const { PATH = '' } = await userEnvironment({ HOME: home, SHELL: shell, PATH: '/dock:/usr/bin:/bin' }, timeoutMs);
    return PATH.split(':');
  }

  it('starts with the PATH of the login shell, whatever its start-up files print or leave running', async () => {
    const path = await pathWith('printf "PATH=/wrong"; sleep 5 & PATH="/opt/my tööls:/usr/bin"');
    expect(path).toEqual(['/opt/my tööls', '/usr/bin', '/dock', '/bin']);
  });

  it('comes with the variables by which the login shell hides graphics cards, and no others', async () => {
    await writeFile(join(home, '.profile'), 'export CUDA_VISIBLE_DEVICES= OTHER=1');
    const { CUDA_VISIBLE_DEVICES, OTHER } = await userEnvironment({ HOME: home, SHELL: '/bin/sh' }, 30_000);
    expect([CUDA_VISIBLE_DEVICES, OTHER]).toEqual(['', undefined]);
  });

  it.each([
    ['exits', 'exit 1', '/bin/sh'],
    ['hangs', 'exec sleep 600', '/bin/sh'],
    ['is missing', '', '/no/such/shell'],
  ])('is unchanged if the shell %s', async (_what, profile, shell) => {
    expect(await pathWith(profile, shell, 300)).toEqual(['/dock', '/usr/bin', '/bin']);
  });
});
