import { spawnSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { existsSync, fsyncSync } from 'node:fs';
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest';
import { contentHash } from '../../../../shared/domain/ids.ts';
import { handleRequest } from '../../../../src-main/adapters/disk/blobs/file-worker.ts';
import { libSystem } from '../../../../src-main/os/libsystem.ts';
import type * as StandIn from '../../../integration/macos/koffi.ts';
import { folderWith, finish, metadataLost, perform } from './file-worker-here.ts';

vi.mock('node:fs', async (original) => ({ ...(await original<object>()), fsyncSync: vi.fn() }));
vi.mock('../../../../src-main/os/koffi.ts', () => ({ bindWithKoffi: (bind: (koffi: object) => unknown) => bind(mac) }));
vi.mock('../../../../src-main/os/libsystem.ts', { spy: true });
vi.mock('node:child_process', async (original) => ({ ...(await original<object>()), spawnSync: vi.fn() }));

let mac: typeof StandIn;

describe.runIf(process.platform === 'linux')('the file worker on macOS', () => {
  const tagged = { 'user.tags': 'Red', 'user.acl': 'anna allow read' };

  beforeAll(async () => {
    mac = await import('../../../integration/macos/koffi.ts');
    Object.defineProperty(process, 'platform', { value: 'darwin' });
  });
  afterAll(() => void Object.defineProperty(process, 'platform', { value: 'linux' }));
  afterEach(() => {
    vi.restoreAllMocks();
    vi.resetAllMocks();
  });

  it('gives a new file the tags and the access list of the last source that exists', () => {
    const path = folderWith('first', 'old', 'new');
    mac.setAttributes(path('first'), { 'user.tags': 'Blue' });
    mac.setAttributes(path('old'), tagged);
    expect(finish(path('new'), path('first'), path('old'), path('gone'))).toEqual({ type: 'done' });
    expect(mac.attributesOf(path('new'))).toEqual(tagged);
  });

  it('leaves a restored original its own tags', () => {
    const path = folderWith('current', 'original');
    mac.setAttributes(path('original'), tagged);
    finish(path('original'), path('current'), path('original'));
    expect(mac.attributesOf(path('original'))).toEqual(tagged);
  });

  it('makes no link or copy that it could not delete again', () => {
    const path = folderWith('old');
    const copy = folderWith('copy')('copy');
    mac.setAttributes(path('old'), { 'user.tags': 'Red', 'user.acl': 'everyone deny delete' });
    perform({ type: 'hard-link', path: path('link'), source: path('old') });
    expect(finish(copy, path('old'))).toEqual({ type: 'done' });
    expect([existsSync(path('link')), mac.attributesOf(copy)]).toEqual([false, { 'user.tags': 'Red' }]);
  });

  it('does not replace a file without its access list because that forbids deleting', () => {
    const path = folderWith('old', 'new');
    mac.setAttributes(path('old'), { 'user.acl': 'everyone deny delete' });
    expect(finish(path('new'), path('old'))).toEqual(metadataLost(path('old')));
    expect(mac.attributesOf(path('new'))).toEqual({});
  });

  it('does not replace a file whose tags are refused', () => {
    const path = folderWith('old', 'new');
    mac.setAttributes(path('old'), tagged);
    vi.spyOn(mac.functions, 'fcopyfile').mockImplementationOnce(() => mac.failWith('EPERM'));
    expect(finish(path('new'), path('old'))).toEqual(metadataLost(path('old')));
  });

  it('does not replace a file whose access list is refused, which fcopyfile does not report', () => {
    const path = folderWith('old', 'new');
    mac.setAttributes(path('old'), { 'user.acl': 'staff inherited allow read,anna allow read' });
    mac.setAttributes(path('new'), { 'user.acl': 'staff inherited allow read' });
    vi.spyOn(mac.functions, 'fcopyfile').mockReturnValue(0);
    expect(finish(path('new'), path('old'))).toEqual(metadataLost(path('old')));
  });

  it.each([
    ['no metadata', {}, {}],
    ['only attributes of the system', { 'user.com.apple.macl': 'x' }, {}],
    ['only inherited entries', { 'user.acl': 'staff inherited allow read' }, {}],
    [
      'the list that a share makes up for its owner',
      { 'user.acl': 'anna allow read' },
      { 'user.acl': 'ben allow read' },
    ],
  ])('replaces a file with %s on a disk that refuses all metadata', (_, old, fresh) => {
    const path = folderWith('old', 'new');
    mac.setAttributes(path('old'), old);
    mac.setAttributes(path('new'), fresh);
    vi.spyOn(mac.functions, 'fcopyfile').mockImplementation(() => mac.failWith('ENOTSUP'));
    expect(finish(path('new'), path('old'))).toEqual({ type: 'done' });
  });

  it('makes an undo copy on a disk that refuses the tags, and still sets its access list', () => {
    const old = folderWith('old')('old');
    const copy = folderWith('copy')('copy');
    mac.setAttributes(old, tagged);
    vi.spyOn(mac.functions, 'fcopyfile').mockImplementationOnce(() => mac.failWith('EPERM'));
    expect(finish(copy, old)).toEqual({ type: 'done' });
    expect(mac.attributesOf(copy)).toEqual({ 'user.acl': 'anna allow read' });
  });

  it('gives a file that is restored from a copy the access list of the file that it replaces', () => {
    const path = folderWith('current', 'restored');
    mac.setAttributes(path('current'), tagged);
    expect(finish(path('restored'), path('current'), folderWith('copy')('copy'))).toEqual({ type: 'done' });
    expect(mac.attributesOf(path('restored'))).toEqual({ 'user.acl': 'anna allow read' });
  });

  it.each([
    ['done', '\tcom.apple.provenance\t11 '],
    ['done', ' 0: group:staff inherited allow read'],
    ['failed', '\tcom.apple.metadata:_kMDItemUserTags\t50 '],
    ['failed', ' 0: user:anna deny read'],
  ])('without koffi, replies %s if ls lists %j', (type, line) => {
    const path = folderWith('old', 'new');
    vi.mocked(libSystem).mockReturnValue(null);
    vi.mocked(spawnSync, { partial: true }).mockImplementation((_, args) => ({
      stdout: `-rw-r--r-- 1 anna staff 3 Jan 1 12:00 file\n${args?.includes(path('old')) ? line : ''}\n`,
    }));
    expect(finish(path('new'), path('old'))).toEqual(type === 'done' ? { type } : metadataLost(path('old')));
  });

  it('fails if the disk has no space for the tags', () => {
    const path = folderWith('old', 'new');
    vi.spyOn(mac.functions, 'fcopyfile').mockImplementation(() => mac.failWith('ENOSPC'));
    expect(finish(path('new'), path('old'))).toMatchObject({ type: 'failed', error: { code: 'ENOSPC' } });
  });

  it.each(['sync', 'take-out'] as const)('flushes the drive once, after all files of a %s request', (type) => {
    const names = ['a', 'b', 'c'];
    const path = folderWith(...names, 'blob');
    const calls: string[] = [];
    vi.spyOn(mac.functions, 'fsync').mockImplementation(() => calls.push('file'));
    vi.mocked(fsyncSync).mockImplementation(() => calls.push('drive'));
    const files = names.map(path).map((to) => ({ at: 0, bytes: 1, to, temporary: to, mode: 0o600, modifiedMs: null }));
    const reply = handleRequest(
      0,
      type === 'sync'
        ? { type, files: names.map(path), folders: [] }
        : { type, source: path('blob'), hash: contentHash(hash('sha256', 'blob')), files, flush: true },
    );
    expect([reply.ok, calls]).toEqual([true, ['file', 'file', 'file', 'drive']]);
  });

  it('reports a file that could not be synced', () => {
    const path = folderWith('a');
    vi.spyOn(mac.functions, 'fsync').mockImplementation(() => mac.failWith('EIO'));
    const reply = handleRequest(0, { type: 'sync', files: [path('a')], folders: [] });
    expect(reply).toMatchObject({ ok: false, error: { code: 'EIO' } });
  });
});
