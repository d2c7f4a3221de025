import { spawnSync } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { defaultProgram } from '../../../scripts/swarm/node-process.ts';
import { win32 } from '../../../src-main/windows/win32.ts';

const GENERIC_WRITE = 0x4000_0000;
const CREATE_NEW = 1;
const HANDLE_FLAG_INHERIT = 1;

it('a background node keeps no inheritable handle of the program that started it', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'skein-handles-'));
  const cli = [join(defaultProgram, '../../cli/main.cjs'), '--home', join(folder, 'home')];
  const skein = (...args: string[]) => spawnSync(process.execPath, [...cli, ...args], { stdio: 'ignore' }).status;
  onTestFinished(async () => {
    skein('daemon', 'stop');
    await rm(folder, { recursive: true, force: true, maxRetries: 10 });
  });

  // The file is not shared, so it cannot be opened while any process holds this handle.
  const file = join(folder, 'private');
  const handle = win32()?.CreateFileW(file, GENERIC_WRITE, 0, null, CREATE_NEW, 0, 0);
  expect(win32()?.SetHandleInformation(handle, HANDLE_FLAG_INHERIT, HANDLE_FLAG_INHERIT)).toBe(1);
  expect(skein('daemon', 'start', '--listen', '127.0.0.1', '--no-mdns')).toBe(0);
  await expect(readFile(file)).rejects.toMatchObject({ code: 'EBUSY' });
  win32()?.CloseHandle(handle);
  expect(await readFile(file, 'utf8')).toBe('');
});
