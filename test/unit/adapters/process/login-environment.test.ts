import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { findSystemTool } from '../../../../scripts/tools/system-tools.ts';
import { systemLoginEnvironment } from '../../../../src-main/adapters/process/login-environment.ts';
import { loginShellVariables } from '../../../../src-main/adapters/process/login-shell.ts';

async function homeWith(profile: string) {
  const HOME = await mkdtemp(join(tmpdir(), 'login-'));
  onTestFinished(() => rm(HOME, { recursive: true }));
  await writeFile(join(HOME, '.profile'), profile);
  return { HOME, SHELL: '/bin/bash', PATH: process.env['PATH'] };
}

describe.skipIf(process.platform === 'win32')('the login shell', () => {
  it('runs again only after its files have changed or it has failed, and its last variables stay meanwhile', async () => {
    let now = 0;
    let version = 'first';
    const printed: Record<string, string>[] = [{}, { THEME: 'dark' }, {}, { THEME: 'light' }];
    const login = systemLoginEnvironment(
      { now: () => now as never },
      async () => printed.shift() ?? expect.unreachable(),
      async () => version,
    );
    const themeLater = async (): Promise<string | undefined> => {
      now += 3_600_000;
      await login.read();
      return (await login.read())?.('THEME');
    };
    expect(await login.read()).toBeNull();
    expect([await themeLater(), await themeLater(), printed.length]).toEqual(['dark', 'dark', 2]);
    version = 'second';
    expect((await login.read())?.('THEME')).toBe('dark');
    expect(await themeLater()).toBe('light');
  });

  it('gives a value with several lines whole', async () => {
    const env = await homeWith('export KEY="a\nb=c"');
    expect(await loginShellVariables(env, 60_000)).toMatchObject({ KEY: 'a\nb=c', HOME: env.HOME });
  });

  it('gives its variables although the profile ends in `exec` of another shell', async () => {
    const env = await homeWith('export DB_HOST=db; exec sh');
    expect(await loginShellVariables(env, 60_000)).toMatchObject({ DB_HOST: 'db' });
  });

  it.skipIf(findSystemTool('ssh-agent') === null)(
    'leaves no ssh-agent behind, and the user’s own running',
    async () => {
      const conditional = await homeWith('[ -n "$SSH_AUTH_SOCK" ] || eval $(ssh-agent)');
      expect(await loginShellVariables(conditional, 60_000)).not.toHaveProperty('SSH_AGENT_PID');

      const always = await homeWith('eval $(ssh-agent -a ~/socket)');
      expect(await loginShellVariables(always, 60_000)).toHaveProperty('SSH_AGENT_PID');
      await expect.poll(() => existsSync(join(always.HOME, 'socket')), { timeout: 30_000 }).toBe(false);

      const shared = await homeWith('. ~/agent');
      execFileSync('sh', ['-c', 'ssh-agent -s -a ~/socket > ~/agent; touch -t 202001010000 ~/socket'], { env: shared });
      const pid = Number(/PID=(\d+)/.exec(await readFile(join(shared.HOME, 'agent'), 'utf8'))?.[1]);
      onTestFinished(() => void process.kill(pid));
      const { SSH_AUTH_SOCK } = await loginShellVariables(shared, 60_000);
      expect(() =>
        execFileSync('ssh-add', ['-D'], { env: { ...shared, SSH_AUTH_SOCK }, stdio: 'ignore' }),
      ).not.toThrow();
    },
  );
});
