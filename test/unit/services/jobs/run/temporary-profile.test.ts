import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import type { ProcessRequest } from '../../../../../src-main/ports/process-runner.ts';
import { withTemporaryProfile } from '../../../../../src-main/services/jobs/run/execute/temporary-profile.ts';
import { libreOfficeProgram } from '../../../../../src-main/services/programs/libreoffice/libreoffice.ts';
import { ProgramRegistry } from '../../../../../src-main/services/programs/program-registry.ts';

const programs = new ProgramRegistry([libreOfficeProgram]);
let config: string;

beforeAll(async () => {
  config = await mkdtemp(join(tmpdir(), 'skein-config-'));
  // A copy that no task has used outlives the test.
  for (const name of ['TMPDIR', 'TEMP']) vi.stubEnv(name, config);
  await mkdir(join(config, 'libreoffice/4/user'), { recursive: true });
  await writeFile(join(config, 'dotfile'), 'PDF/A');
  await symlink(join(config, 'dotfile'), join(config, 'libreoffice/4/user/settings'));
});
afterAll(async () => {
  vi.unstubAllEnvs();
  await rm(config, { recursive: true });
});

function convert<Value>(isOwnTask: boolean, inProfile: (folder: string) => Promise<Value>, env = {}): Promise<Value> {
  const request: ProcessRequest = {
    argv: ['sh', 'convert.sh'],
    cwd: config,
    env: { XDG_CONFIG_HOME: config, ...env },
    stdoutPath: '',
    stderrPath: '',
    outputBytesMax: 0,
    timeoutMs: null,
  };
  return withTemporaryProfile(
    request,
    { programs, isOwnTask, isConfined: false, logger: { warn: () => expect.unreachable() } },
    (ready) => inProfile(fileURLToPath(ready.env['UserInstallation'] ?? '')),
  );
}

/** As LibreOffice does when it starts. */
async function lock(folder: string): Promise<void> {
  await writeFile(join(folder, '.lock'), '');
}

it('the user’s own tasks each get a copy of their profile, which ends with the task', async () => {
  const change = async (folder: string): Promise<string> => {
    expect(await readFile(join(folder, 'user/settings'), 'utf8')).toBe('PDF/A');
    await writeFile(join(folder, 'user/settings'), 'changed');
    await lock(folder);
    return folder;
  };
  const [one, other] = await Promise.all([convert(true, change), convert(true, change)]);
  expect(one).not.toBe(other);
  expect([one, other].filter(existsSync)).toEqual([]);
  expect(await readFile(join(config, 'dotfile'), 'utf8')).toBe('PDF/A');
});

it('a copy that was not used serves the next task, until the settings change', async () => {
  const folderOf = () => convert(true, async (folder) => folder);
  expect(await folderOf()).toBe(await folderOf());
  await writeFile(join(config, 'libreoffice/4/user/macros'), 'new');
  const read = (folder: string) => lock(folder).then(() => readFile(join(folder, 'user/macros'), 'utf8'));
  expect(await convert(true, read)).toBe('new');
});

it('another member’s task gets nothing of the owner’s profile, and leaves none behind', async () => {
  const folder = await convert(false, (path) => mkdir(path).then(() => path));
  expect(existsSync(folder)).toBe(false);
});

it('a job keeps the profile that it has chosen', async () => {
  expect(await convert(true, async (folder) => folder, { UserInstallation: pathToFileURL(config).href })).toBe(config);
});
