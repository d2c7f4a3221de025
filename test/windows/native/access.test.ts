import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer, get, type IncomingMessage } from 'node:http';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { unwrapResult } from '../../../shared/domain/failure.ts';
import { openContentStore } from '../../../src-main/adapters/disk/file-content-store.ts';
import { makeHome } from '../../../src-main/hosts/make-home.ts';
import { listenPrivately } from '../../../src-main/hosts/private-socket.ts';
import { hasOwnAccessList, restrictToUser } from '../../../src-main/windows/access-control.ts';
import { win32 } from '../../../src-main/windows/win32.ts';

interface Koffi {
  load(library: string): { func(prototype: string): (...values: readonly unknown[]) => number };
}
const advapi32 = (createRequire(import.meta.url)('@koromix/koffi-win32-x64') as Koffi).load('advapi32.dll');
const getSecurity = advapi32.func('int GetFileSecurityW(const char16_t *, uint32_t, void *, uint32_t, void *)');
const toText = advapi32.func(
  'int ConvertSecurityDescriptorToStringSecurityDescriptorW(void *, uint32_t, uint32_t, _Out_ char16_t **, void *)',
);
const DACL_SECURITY_INFORMATION = 4;
const FILE_ATTRIBUTE_HIDDEN = 2;

/** Returns the trustees in a path's access control list: `SY` is SYSTEM, `BA` is administrators, and `WD` is everyone. */
function trusteesOf(path: string): readonly string[] {
  const descriptor = Buffer.alloc(4_096);
  const text = [''];
  expect(getSecurity(path, DACL_SECURITY_INFORMATION, descriptor, descriptor.length, Buffer.alloc(4))).not.toBe(0);
  toText(descriptor, 1, DACL_SECURITY_INFORMATION, text, null);
  return [...text.join('').matchAll(/;([^;]+)\)/g)].map(([, trustee = '']) => trustee);
}
const user = expect.stringMatching(/^S-1-5-21-/) as unknown;

it('a private pipe has a random name, is accessible only to this user, and serves requests', async () => {
  const listen = () => listenPrivately(createServer((_request, response) => response.writeHead(204).end()));
  const one = await listen();
  const other = await listen();
  onTestFinished(async () => void (await Promise.all([one.close(), other.close()])));
  expect(one.path).toMatch(/skein-[0-9a-f]{32}$/);
  expect(one.path).not.toBe(other.path);
  // Open more connections than libuv has pending pipe instances, because instances created later must have the same
  // permissions.
  for (let count = 0; count < 6; count++) {
    const [answer] = (await once(get({ socketPath: one.path, agent: false }), 'response')) as [IncomingMessage];
    expect(answer.resume().statusCode).toBe(204);
    expect(trusteesOf(one.path)).toEqual([user, 'SY', 'BA']);
  }
});

it('a new home folder is not open to everyone', async () => {
  const parent = await mkdtemp(join(tmpdir(), 'skein-access-'));
  onTestFinished(() => rm(parent, { recursive: true, force: true }));
  await makeHome(join(parent, 'home'));
  expect(trusteesOf(join(parent, 'home'))).toContainEqual(user);
  expect(trusteesOf(join(parent, 'home'))).not.toContain('WD');
});

it('a private, hidden file stays so when it is replaced', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'skein-access-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  const { userFiles } = unwrapResult(await openContentStore(join(folder, 'store')));
  const path = join(folder, 'notes');
  const temporary = join(folder, 'notes.tmp');
  await writeFile(path, 'old');
  await writeFile(temporary, 'new');
  win32()!.SetFileAttributesW(path, FILE_ATTRIBUTE_HIDDEN);
  restrictToUser(path);
  expect(hasOwnAccessList(path)).toBe(true);
  const trustees = trusteesOf(path);
  expect(trustees).not.toEqual(trusteesOf(temporary));

  const [stat] = await userFiles.inspect([path]);
  // No time is set, because under Wine that clears the hidden attribute.
  const results = await userFiles.perform([
    { type: 'finish', path: temporary, like: [path], metadata: {} },
    { type: 'replace', path, temporary, expected: { ...stat!, isRacy: false } },
  ]);
  expect(results).toEqual([{ type: 'done' }, { type: 'done' }]);
  expect([await readFile(path, 'utf8'), trusteesOf(path)]).toEqual(['new', trustees]);
  expect(win32()!.GetFileAttributesW(path) & FILE_ATTRIBUTE_HIDDEN).toBe(FILE_ATTRIBUTE_HIDDEN);
});
