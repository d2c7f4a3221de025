import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { writeAutostartChoice } from '../../../../../src-main/hosts/autostart-choice.ts';
import { ensureAutostart } from '../../../../../src-main/hosts/cli/daemon/ensure-autostart.ts';

const systemctl = `#!/bin/sh
cd "\${0%/*}"
echo "$XDG_RUNTIME_DIR $DBUS_SESSION_BUS_ADDRESS" >> calls
case $2 in is-enabled) [ -e enabled ] ;; enable) : > enabled ;; esac
`;

describe.runIf(process.platform === 'linux')('start at login for a new schedule', () => {
  let folder: string;
  const at = (path: string): string => join(folder, path);
  const unit = 'systemd/user/skein.service';
  const ensure = (home = 'one', env = {}) =>
    ensureAutostart(at(home), { PATH: folder, XDG_CONFIG_HOME: folder, XDG_DATA_HOME: folder, ...env }, []);

  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), 'skein-autostart-'));
    await writeFile(at('systemctl'), systemctl, { mode: 0o700 });
    await Promise.all(['one', 'two'].map((home) => mkdir(at(home))));
  });
  afterEach(() => rm(folder, { recursive: true, force: true }));

  it('is turned on once, and not again after the user has disabled or deleted the unit', async () => {
    expect(await ensure()).toMatchObject({ type: 'turned-on' });
    expect(await ensure()).toEqual({ type: 'already-on' });
    await rm(at('enabled'));
    expect(await ensure('two')).toEqual({ type: 'turned-off' });
    await rm(at(unit));
    expect(await ensure()).toEqual({ type: 'turned-off' });
  });

  it.each([
    ['off', 'turned-off'],
    ['app', 'already-on'],
  ] as const)('follows the recorded choice “%s”', async (choice, type) => {
    await writeAutostartChoice(at('one'), choice);
    expect([await ensure(), existsSync(at(unit))]).toEqual([{ type }, false]);
  });

  it('replaces the entry of another home only if that home is gone', async () => {
    await ensure();
    expect(await ensure('two')).toEqual({ type: 'other-home', home: at('one') });
    await rm(at('one'), { recursive: true });
    expect(await ensure('two')).toMatchObject({ type: 'turned-on' });
    expect(await readFile(at(unit), 'utf8')).toContain(at('two'));
  });

  it('fails without a service manager, and is tried again for the next schedule', async () => {
    await expect(ensure('one', { PATH: at('two') })).rejects.toThrow('systemctl');
    expect(await ensure()).toMatchObject({ type: 'turned-on' });
  });

  it('does not register a temporary home in a lasting profile', async () => {
    const outcome = await ensure('one', { XDG_CONFIG_HOME: '/dev/null/config' });
    expect([outcome, existsSync(at('calls'))]).toEqual([{ type: 'temporary-home' }, false]);
  });

  it('keeps a temporary profile from the service manager of the account', async () => {
    await ensure('one', { XDG_RUNTIME_DIR: at('account'), DBUS_SESSION_BUS_ADDRESS: at('account') });
    expect(await readFile(at('calls'), 'utf8')).not.toContain('account');
  });
});
