import { randomBytes } from 'node:crypto';
import { mkdir, readdir, readFile, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { UserTransfer } from '../../../../shared/contract/sending.ts';
import { FailureError, ok, unwrapResult } from '../../../../shared/domain/failure.ts';
import { nodeId, type NodeId } from '../../../../shared/domain/ids.ts';
import { describeTransferContent } from '../../../../shared/domain/user-transfer.ts';
import type { Role } from '../../../../shared/domain/member.ts';
import type { StagedEntry } from '../../../../shared/domain/task.ts';
import { english } from '../../../../shared/language/message.ts';
import { openContentStore } from '../../../../src-main/adapters/disk/file-content-store.ts';
import { systemClock } from '../../../../src-main/adapters/system/system-clock.ts';
import { pieceBytes } from '../../../../src-main/core/machine/limits.ts';
import { BlobExchange } from '../../../../src-main/services/files/transfer/blob-exchange.ts';
import { downloadsFolder } from '../../../../src-main/services/files/paths/downloads-folder.ts';
import { selectFiles } from '../../../../src-main/services/files/inputs/file-selection.ts';
import { stagedFile } from '../../../../src-main/formats/staged-entries.ts';
import { BrowserUploads } from '../../../../src-main/services/files/inputs/browser-uploads.ts';
import { placeDownloads } from '../../../../src-main/services/sending/place-downloads.ts';
import { sanitizeEntries } from '../../../../src-main/services/sending/sanitize-entries.ts';
import { TransferInbox } from '../../../../src-main/services/sending/transfer-inbox.ts';
import { TransferOutbox, type TransferPayload } from '../../../../src-main/services/sending/transfer-outbox.ts';
import { TransferStore } from '../../../../src-main/services/sending/transfer-store.ts';
import { pacing, emptyTable, testFileStats, ManualClock, nothingRetained, silentLogger } from '../fakes.ts';
import { StreamSwitch } from '../paired-streams.ts';
import { waitFor } from '../../../wait-for.ts';
import { makeTemporaryFolder } from '../../../../src-main/os/own-folders.ts';
import { whyGone } from '../removed-member.ts';

let root: string;

beforeEach(async () => {
  root = await makeTemporaryFolder('sending');
  vi.stubEnv('HOME', root);
  vi.stubEnv('XDG_CONFIG_HOME', '');
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await rm(root, { recursive: true, force: true, maxRetries: 5 });
});

const never = new AbortController().signal;

describe('the folder for downloads', () => {
  it.each([
    ['XDG_DOWNLOAD_DIR="$HOME/Mes t\\"éléchargements"', 'Mes t"éléchargements'],
    ['# XDG_DOWNLOAD_DIR="$HOME/no"\nXDG_DOWNLOAD_DIR="$HOME/"', 'Downloads'],
    ['XDG_DOWNLOAD_DIR="relative"', 'Downloads'],
    ['', 'Downloads'],
  ])('follows the XDG user directories: %s', async (said, name) => {
    await mkdir(join(root, '.config'));
    await writeFile(join(root, '.config', 'user-dirs.dirs'), `XDG_DESKTOP_DIR="$HOME/Desktop"\n${said}\n`);
    expect(await downloadsFolder({}, root)).toBe(join(root, name));
  });

  it('never overwrites existing entries of any kind', async () => {
    const downloads = join(root, 'Downloads');
    const store = unwrapResult(await openContentStore(join(root, 'store')));
    const content = unwrapResult(await store.putBytes(Buffer.from('new')));
    const file = (path: string): StagedEntry => stagedFile({ path, mode: 0o644, modifiedMs: null }, content);
    const folder: StagedEntry = { type: 'folder', path: 'trip.2026', mode: 0o755, modifiedMs: null };
    const names = ['photo.jpg', 'backup.tar.gz', 'secret', `${'ä'.repeat(120)}.txt`];
    await mkdir(join(downloads, 'trip.2026'), { recursive: true });
    for (const name of names) if (name !== 'secret') await writeFile(join(downloads, name), 'old');
    await writeFile(join(downloads, 'photo (2).jpg'), 'old');
    await symlink(join(root, 'elsewhere'), join(downloads, 'secret'));
    const sent = [...names.map(file), folder, file('trip.2026/day one')];
    const { paths } = await placeDownloads(sent, { key: 'k', signal: never, store, retainedBlobs: nothingRetained });
    const long = `${'ä'.repeat(120)} (2).txt`;
    const expected = ['photo (3).jpg', 'backup (2).tar.gz', 'secret (2)', long, 'trip.2026 (2)'];
    expect(paths.toSorted()).toEqual(expected.map((name) => join(downloads, name)).toSorted());
    expect(await readFile(join(downloads, 'photo (3).jpg'), 'utf8')).toBe('new');
    expect(await readFile(join(downloads, 'trip.2026 (2)', 'day one'), 'utf8')).toBe('new');
    for (const name of names.filter((one) => one !== 'secret'))
      expect(await readFile(join(downloads, name), 'utf8')).toBe('old');
    expect(await readdir(join(downloads, 'trip.2026'))).toEqual([]);
    expect(await readdir(root)).not.toContain('elsewhere');
    expect((await readdir(downloads)).filter((name) => name.startsWith('.'))).toEqual([]);
  });
});

it('keeps each browser upload in its own folder for an hour', async () => {
  const clock = new ManualClock();
  clock.moveWall(Date.now() - clock.wall());
  const browserUploads = new BrowserUploads(join(root, 'uploads'), clock);
  const one = '0'.repeat(36);
  const other = '1'.repeat(36);
  const write = (upload: string, path: string, offset: number, text: string): Promise<void> =>
    browserUploads.write({ upload, path, offset, modifiedMs: 1_000 }, Readable.from([Buffer.from(text)]));
  await write(one, 'trip/a', 0, 'first');
  await write(one, 'trip/a', 5, ' last');
  expect(await readFile(join(root, 'uploads', one, 'trip', 'a'), 'utf8')).toBe('first last');
  for (const path of ['../a', '/a', '', '/', '../'])
    await expect(write(one, path, 0, 'x')).rejects.toThrow('is invalid');
  await expect(write('..', 'a', 0, 'x')).rejects.toThrow('is invalid');
  clock.moveWall(3_700_000);
  await write(other, 'b', 0, 'x');
  expect(await readdir(join(root, 'uploads'))).toEqual([other]);
});

it('neutralises direction overrides in a displayed file name', () => {
  const names = ['photo\u202Egpj.exe'];
  expect(english(describeTransferContent({ text: null, names, nameCount: 1 }))).toBe('photo\uFFFDgpj.exe');
  expect(english(describeTransferContent({ text: null, names, nameCount: 3 }))).toBe('photo\uFFFDgpj.exe and 2 more');
});

it('gives files unique names that are valid on the platform, and omits symlinks that lead outside', () => {
  const link = (path: string, target: string): StagedEntry => ({ type: 'link', path, target });
  const sent = [link('a', 'NUL'), link('A', 'b'), link('c:d', 'b'), link('up', '../../.ssh'), link('in/up', '../b')];
  const { entries, remarks } = sanitizeEntries(sent, 'win32');
  expect(entries.map(({ path }) => path)).toEqual(['a', 'A (2)', 'c_d', 'in/up']);
  expect(english(remarks)).toEqual([
    'A is called A (2) here.',
    'c:d is called c_d here.',
    'up is a link that points outside its folder and was skipped.',
  ]);
  expect(sanitizeEntries(sent, 'linux').entries.map(({ path }) => path)).toEqual(['a', 'A', 'c:d', 'in/up']);
});

describe('between two machines', () => {
  const ada = nodeId('ada');
  const ben = nodeId('ben');
  let network: StreamSwitch;
  let ends: (() => void)[];

  beforeEach(() => {
    network = new StreamSwitch();
    ends = [];
  });
  afterEach(() => {
    for (const end of ends) end();
  });

  async function machine(
    self: NodeId,
    change: {
      roles?: Record<string, Role>;
      hasSpaceFor?: () => Promise<boolean>;
      hasLargeDisk?: boolean;
      inboxClock?: ManualClock;
      ambiguity?: string;
    } = {},
  ) {
    const home = join(root, self);
    const store = unwrapResult(await openContentStore(join(home, 'store')));
    const transfers = await TransferStore.open({
      home,
      clock: systemClock,
      logger: silentLogger,
      changed: () => undefined,
    });
    const common = {
      transfers,
      store,
      rpc: network.rpcOf(self, { roleOf: (node) => change.roles?.[node] ?? 'worker' }),
      clock: systemClock,
      logger: silentLogger,
    };
    const people = {
      roleOf: (node: NodeId): Role => change.roles?.[node] ?? 'worker',
      nameOf: (node: NodeId): string => node,
      whyGone,
    };
    const exchange = new BlobExchange({
      roleOf: () => 'worker',
      ...pacing(),
      ...common,
      ...emptyTable,
      bulk: network.bulkConnectionsOf(self),
      jobs: () => [],
    });
    const hasSpaceFor = change.hasSpaceFor ?? (() => Promise.resolve(true));
    const inbox = new TransferInbox({
      ...common,
      ...people,
      clock: change.inboxClock ?? systemClock,
      exchange,
      hasSpaceFor,
      spaceAt: async () => ok({ totalBytes: 1e12, freeBytes: change.hasLargeDisk === true ? 1e12 : 0 }),
      retainedBlobs: nothingRetained,
      runsWindows: () => false,
    });
    const outbox = new TransferOutbox({
      hasSpaceFor,
      ...common,
      ...people,
      self,
      isConnected: (node) => !network.cut.has(node),
      whyAmbiguous: async () => change.ambiguity ?? null,
    });
    ends.push(
      () => inbox.stop(),
      () => outbox.stop(),
    );
    return { transfers, inbox, outbox, store };
  }

  async function note(): Promise<TransferPayload> {
    await writeFile(join(root, 'note.txt'), 'a note');
    const options = { statReader: testFileStats, cwd: root, includesFolderContents: true, filesMax: 10, byName: true };
    return { type: 'files', selection: unwrapResult(await selectFiles(['note.txt'], options)) };
  }

  const waitForState = (transfers: TransferStore, state: UserTransfer['state'], id = 1): Promise<UserTransfer> =>
    waitFor(() => {
      const shown = transfers.get(id)?.shown;
      if (shown?.state !== state) throw new Error(`it is ${shown?.state}: ${english(shown?.note)}`);
      return english(shown);
    });

  it('nothing is sent to a machine that has a copy, and the sender gets the reason', async () => {
    const here = await machine(ada, { ambiguity: 'It has a copy.' });
    for (const payload of [await note(), { type: 'text', text: 'hello' } as const])
      await expect(here.outbox.send(ben, payload)).rejects.toMatchObject({
        failure: { code: 'precondition-failed', message: 'It has a copy.' },
      });
    expect(here.transfers.list()).toEqual([]);
  });

  it('the sender learns of the end without waiting for the next report of progress', async () => {
    const here = await machine(ada);
    const there = await machine(ben, { inboxClock: new ManualClock() });
    there.inbox.start();
    await here.outbox.send(ben, await note());
    await waitForState(there.transfers, 'asked');
    await there.inbox.accept(1, false);
    await waitForState(here.transfers, 'done');
    expect(await readFile(join(root, 'Downloads/note.txt'), 'utf8')).toBe('a note');
  });

  describe('with files that fit neither home', () => {
    const bytes = randomBytes(pieceBytes + 1);
    const full = { hasSpaceFor: () => Promise.resolve(false), hasLargeDisk: true };

    async function offered() {
      const here = await machine(ada, full);
      const there = await machine(ben, full);
      there.inbox.start();
      await mkdir(join(root, 'disk'));
      await writeFile(join(root, 'disk/film'), bytes);
      await writeFile(join(root, 'disk/photo'), bytes.subarray(0, 100_000));
      const options = {
        statReader: testFileStats,
        cwd: root,
        includesFolderContents: true,
        filesMax: 10,
        byName: true,
      };
      await here.outbox.send(ben, { type: 'files', selection: unwrapResult(await selectFiles(['disk'], options)) });
      await waitForState(there.transfers, 'asked');
      here.outbox.stop();
      return { there, restarted: await machine(ada, full) };
    }

    it('a transfer waits for its disk after a restart, and then bypasses both stores', async () => {
      const { there, restarted } = await offered();
      await rename(join(root, 'disk'), join(root, 'away'));
      restarted.outbox.start();
      await waitFor(() => expect(english(restarted.transfers.get(1)?.shown.note)).toContain('Connect the disk'));
      await rename(join(root, 'away'), join(root, 'disk'));
      await there.inbox.accept(1, false);
      await waitForState(restarted.transfers, 'done');
      expect(bytes.equals(await readFile(join(root, 'Downloads/disk/film')))).toBe(true);
      expect(await readdir(join(root, 'Downloads'), { recursive: true })).toHaveLength(3);
      expect(restarted.store.bytes + there.store.bytes).toBeLessThan(pieceBytes);
    }, 60_000);

    it('a transfer is withdrawn if a file changes', async () => {
      const { there, restarted } = await offered();
      await writeFile(join(root, 'disk/film'), 'new', { flag: 'r+' });
      restarted.outbox.start();
      await waitForState(there.transfers, 'cancelled');
      expect((await waitForState(restarted.transfers, 'failed')).note).toContain('film has changed');
    });
  });

  it('files wait for disk space, and the recipient is asked again', async () => {
    let hasRoom = false;
    const there = await machine(ben, { hasSpaceFor: () => Promise.resolve(hasRoom) });
    there.inbox.start();
    const here = await machine(ada);
    await here.outbox.send(ben, await note());
    await waitForState(there.transfers, 'asked');
    await there.inbox.accept(1, false);
    await waitFor(() => expect(english(there.transfers.get(1)?.shown.note)).toContain('not enough disk space for 6 B'));
    expect(there.transfers.get(1)?.shown.state).toBe('asked');
    hasRoom = true;
    await there.inbox.accept(1, false);
    await waitForState(here.transfers, 'done');
    expect(await readFile(join(root, 'Downloads', 'note.txt'), 'utf8')).toBe('a note');
  });

  it('an observer may not send, even if its own machine allows it', async () => {
    const there = await machine(ben, { roles: { ada: 'observer' } });
    there.inbox.start();
    const here = await machine(ada);
    await here.outbox.send(ben, { type: 'text', text: 'hello' });
    expect((await waitForState(here.transfers, 'failed')).note).toContain('Observers may not send.');
    expect(there.transfers.list()).toEqual([]);
    const observer = await machine(ada, { roles: { ada: 'observer' } });
    expect(() => observer.outbox.check(ben, false)).toThrow(FailureError);
  });

  it('a transfer fails if its recipient breaks off every request', async () => {
    network.of(ben).handle('sending', async (stream) => stream.abort('no such service'));
    const here = await machine(ada);
    await here.outbox.send(ben, { type: 'text', text: 'hello' });
    expect((await waitForState(here.transfers, 'failed')).note).toContain('ben is connected, but does not answer');
  });

  it('a pending transfer resumes after a restart', async () => {
    network.cut.add(ben);
    const here = await machine(ada);
    await here.outbox.send(ben, { type: 'text', text: 'later' });
    await waitForState(here.transfers, 'away');
    here.outbox.stop();
    const again = await machine(ada);
    const there = await machine(ben);
    there.inbox.start();
    network.cut.clear();
    again.outbox.start();
    await waitForState(again.transfers, 'done');
    expect(there.transfers.get(1)?.shown).toMatchObject({ text: 'later', seen: false, machine: { id: 'ada' } });
  });
});
