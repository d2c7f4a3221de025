import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { ProcessRequest } from '../../../../../src-main/ports/process-runner.ts';
import { withTemporaryProfile } from '../../../../../src-main/services/jobs/run/execute/temporary-profile.ts';
import { libreOfficeProgram } from '../../../../../src-main/services/programs/libreoffice/libreoffice.ts';
import { ProgramRegistry } from '../../../../../src-main/services/programs/program-registry.ts';

const programs = new ProgramRegistry([libreOfficeProgram]);
let config: string;

beforeAll(async () => {
  config = await mkdtemp(join(tmpdir(), 'skein-config-'));
  await mkdir(join(config, 'libreoffice/4/user'), { recursive: true });
  await writeFile(join(config, 'dotfile'), 'PDF/A');
  await symlink(join(config, 'dotfile'), join(config, 'libreoffice/4/user/settings'));
});
afterAll(() => rm(config, { recursive: true }));

function convert<Value>(isOwnTask: boolean, inProfile: (folder: string) => Promise<Value>): Promise<Value> {
  const request: ProcessRequest = {
    argv: ['soffice', '--convert-to', 'pdf', 'a.odt'],
    cwd: config,
    env: { XDG_CONFIG_HOME: config },
    stdoutPath: '',
    stderrPath: '',
    outputBytesMax: 0,
    timeoutMs: null,
  };
  return withTemporaryProfile(request, { programs, isOwnTask }, ({ env }) =>
    inProfile(fileURLToPath(env['UserInstallation'] ?? '')),
  );
}

it('the user’s own tasks each get a copy of their profile, which ends with the task', async () => {
  const change = async (folder: string): Promise<string> => {
    expect(await readFile(join(folder, 'user/settings'), 'utf8')).toBe('PDF/A');
    await writeFile(join(folder, 'user/settings'), 'changed');
    return folder;
  };
  const [one, other] = await Promise.all([convert(true, change), convert(true, change)]);
  expect(one).not.toBe(other);
  expect([one, other].filter(existsSync)).toEqual([]);
  expect(await readFile(join(config, 'dotfile'), 'utf8')).toBe('PDF/A');
});

it('another member’s task gets nothing of the owner’s profile', async () => {
  expect(await convert(false, (folder) => readdir(folder))).toEqual([]);
});

it.each([
  [['/usr/bin/libreoffice7.4', '--headless', '--cat', 'a.odt'], true],
  [['sh', '-c', 'cd out&&lowriter --convert-to pdf ../a.odt'], true],
  [['C:\\Program Files\\LibreOffice\\program\\soffice.com', '--convert-to', 'pdf', 'a.odt'], true],
  [['soffice', 'a.odt'], false],
  [['soffice', '-env:UserInstallation=file:///p', '--headless'], false],
  [['chromium', '--headless', 'libreoffice.html'], false],
])('%j gets a profile: %s', (argv, expected) => {
  expect(programs.profileUsedBy(argv, {}) !== undefined).toBe(expected);
});
