import { cp, readdir, readFile, rename, rm, rmdir, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { ok, type Failure } from '../../../shared/domain/failure.ts';
import { english } from '../../../shared/language/message.ts';
import { openSpaceReserve } from '../../../src-main/adapters/disk/space-reserve.ts';
import { openNodeStorage, type NodeStorage } from '../../../src-main/compose/node-storage.ts';
import { isBirthTimeFaked } from '../../../src-main/os/birth-time.ts';
import { makeTemporaryFolder } from '../../../src-main/os/own-folders.ts';
import type { SwarmHome } from '../../../src-main/services/common/home-paths.ts';
import { DiskMonitor } from '../../../src-main/services/disk/disk-monitor.ts';
import { folderFingerprint } from '../../../src-main/services/swarm/folder-fingerprint.ts';
import { swarmHome } from '../../../src-main/services/swarm/swarm-home.ts';
import { encodeDurableRecord } from '../../../src-main/wire/journal-records.ts';
import { failingInEnglish } from '../failing-in-english.ts';
import { fact, HeldClock, silent } from '../runtime/fakes.ts';

let home: SwarmHome;
let care: DiskMonitor;

const probe = await makeTemporaryFolder('birth');
const hasBirthTimes = (await folderFingerprint(probe)) !== null;
await rmdir(probe);

beforeEach(async () => {
  home = swarmHome(await makeTemporaryFolder('record'));
  const reserve = await openSpaceReserve(home.root, 0);
  if (!reserve.ok) throw new Error(english(reserve.failure.message));
  care = new DiskMonitor({
    reserve: reserve.value,
    clock: new HeldClock(),
    logger: silent,
    changed: () => undefined,
    clean: () => Promise.resolve(0),
    cleanLastResort: () => Promise.resolve(0),
    evictBlobs: () => Promise.resolve(0),
    restart: () => Promise.resolve(ok(null)),
  });
});

afterEach(() => rm(home.root, { recursive: true, force: true }));

const open = (suspect: Failure | null = null, onlyMember = false): Promise<NodeStorage> =>
  openNodeStorage(care, { home, founding: false, suspect }, onlyMember);

/** Writes a journal with two synced records, closes it and returns the incarnation. */
async function writeJournal(): Promise<string> {
  const { record, opened } = await open();
  for (const slot of [7, 8]) {
    await new Promise<void>((resolve) =>
      opened.journal.append(encodeDurableRecord(fact(slot)), { sync: true }, () => resolve()),
    );
  }
  await opened.journal.close();
  return record.incarnation;
}

async function damageFirstRecord(): Promise<void> {
  const [name = ''] = (await readdir(home.journal)).filter((each) => each.endsWith('.seg'));
  const path = join(home.journal, name);
  const bytes = await readFile(path);
  const at = 28 + 17 + 9;
  bytes[at] = (bytes[at] ?? 0) ^ 1;
  await writeFile(path, bytes);
}

/** Simulates a restore from backup: the same files and modification times, in newly created folders. */
async function restoreCopy(): Promise<void> {
  const backup = `${home.root}-backup`;
  await cp(home.root, backup, { recursive: true, preserveTimestamps: true });
  await rm(home.root, { recursive: true });
  await cp(backup, home.root, { recursive: true, preserveTimestamps: true });
  await rm(backup, { recursive: true });
}

vi.mock('../../../src-main/os/birth-time.ts', { spy: true });

it.each(['this', 'an earlier'])(
  'tells a restart from a restore without creation times, after %s release',
  async (release) => {
    vi.mocked(isBirthTimeFaked).mockResolvedValue(true);
    onTestFinished(() => void vi.mocked(isBirthTimeFaked).mockReset());
    const incarnation = await writeJournal();
    const journal = String((await stat(home.journal, { bigint: true })).ctimeNs);
    const restart = async (): Promise<string> => {
      if (release !== 'this')
        await writeFile(join(home.root, 'node.json'), JSON.stringify({ incarnation, boot: 2, journal }));
      const { record, opened } = await open();
      await opened.journal.close();
      return record.incarnation;
    };
    expect([await restart(), await restart()]).toEqual([incarnation, incarnation]);
    await restoreCopy();
    expect(await restart()).not.toBe(incarnation);
  },
);

describe('opening the durable state of a node', () => {
  it('keeps the incarnation and the records of an intact journal', async () => {
    const incarnation = await writeJournal();
    const { record, recovered, opened } = await open();
    expect(record).toMatchObject({ incarnation, boot: 2 });
    expect(recovered.facts).toHaveLength(2);
    await opened.journal.close();
    expect(english(care.notice(false))).toBe('');
  });

  it('starts as a new voter when a synced record is corrupt, and keeps the journal for inspection', async () => {
    const incarnation = await writeJournal();
    await damageFirstRecord();
    const { record, recovered, opened } = await open();
    expect(record.incarnation).not.toBe(incarnation);
    expect(recovered).toEqual({ snapshot: null, facts: [] });
    await opened.journal.close();
    const [kept = ''] = await readdir(join(home.root, 'suspect'));
    expect(await readdir(join(home.root, 'suspect', kept))).toContain('journal-00000001-00000000.seg');
    expect(english(care.notice(false))).toContain('is damaged at byte');
    const again = await open();
    expect(again.record).toMatchObject({ incarnation: record.incarnation, boot: 2 });
    await again.opened.journal.close();
  });

  it('leaves the journal of a newer version untouched and refuses to start', async () => {
    await writeJournal();
    const { opened } = await open();
    // A record type (field 99) that no version knows yet.
    const newer = new Uint8Array([7, 8, 1, 18, 3, 154, 6, 0]);
    await new Promise<void>((resolve) => opened.journal.append([newer], { sync: true }, () => resolve()));
    await opened.journal.close();
    const refused: unknown = await open().catch((error: unknown) => error);
    expect(refused).toMatchObject({ failure: { code: 'unsupported-version' } });
    expect(await readdir(home.root)).not.toContain('suspect');
    expect(english(care.notice(false))).toBe('');
  });

  it('leaves a corrupt journal untouched when no other machine has the log', async () => {
    const incarnation = await writeJournal();
    await damageFirstRecord();
    await expect(failingInEnglish(open(null, true))).rejects.toMatchObject({
      failure: { code: 'corrupt', hint: expect.stringContaining('from a backup') as string },
    });
    expect(await readFile(join(home.root, 'node.json'), 'utf8')).toContain(incarnation);
  });

  it('asks for a backup of a missing journal when no other machine has the log, and accepts the restored one', async () => {
    const incarnation = await writeJournal();
    const backup = join(home.root, 'backup');
    await rename(home.journal, backup);
    for (const _ of ['first', 'second'])
      await expect(failingInEnglish(open(null, true))).rejects.toMatchObject({
        failure: { code: 'corrupt', hint: expect.stringContaining('from a backup') as string },
      });
    await rename(backup, home.journal);
    const { record, recovered, opened } = await open(null, true);
    expect(record.incarnation).toBe(incarnation);
    expect(recovered.facts).toHaveLength(2);
    await opened.journal.close();
  });

  it('never votes under its old incarnation when the journal is missing', async () => {
    const incarnation = await writeJournal();
    await rm(home.journal, { recursive: true });
    const { record, opened } = await open();
    expect(record.incarnation).not.toBe(incarnation);
    expect(english(care.notice(false))).toContain('was missing');
    await opened.journal.close();
  });

  it.runIf(hasBirthTimes)(
    'gives a journal restored from a backup a new incarnation without a vote, and keeps its records',
    async () => {
      const incarnation = await writeJournal();
      await restoreCopy();
      const { record, recovered, opened } = await open();
      expect(record.incarnation).not.toBe(incarnation);
      expect(recovered.facts).toHaveLength(2);
      await opened.journal.close();
      expect(english(care.notice(false))).toContain('is a copy, as from a backup');
      const again = await open();
      expect(again.record).toMatchObject({ incarnation: record.incarnation, boot: 2 });
      expect(again.recovered.facts).toHaveLength(2);
      await again.opened.journal.close();
    },
  );

  it('continues from a restored copy when no other machine has the log', async () => {
    const incarnation = await writeJournal();
    await restoreCopy();
    const { record, recovered, opened } = await open(null, true);
    expect(record).toMatchObject({ incarnation, boot: 2 });
    expect(recovered.facts).toHaveLength(2);
    await opened.journal.close();
    // The journal is still trusted after other machines have joined.
    const later = await open();
    expect(later.record.incarnation).toBe(incarnation);
    await later.opened.journal.close();
  });

  it('keeps its incarnation when the whole folder is moved', async () => {
    const incarnation = await writeJournal();
    await rename(home.root, `${home.root}-moved`);
    home = swarmHome(`${home.root}-moved`);
    const { record, opened } = await open();
    expect(record.incarnation).toBe(incarnation);
    await opened.journal.close();
  });

  it('discards the state on a disk that failed a sync, even if it looks intact', async () => {
    const incarnation = await writeJournal();
    const { record, recovered, opened } = await open({ code: 'disk-failed', message: 'EIO' });
    expect(record.incarnation).not.toBe(incarnation);
    expect(recovered.facts).toEqual([]);
    await opened.journal.close();
  });

  it('starts with a new incarnation when the node record is corrupt', async () => {
    const incarnation = await writeJournal();
    await writeFile(join(home.root, 'node.json'), '{"incarnation":');
    const { record, opened } = await open();
    expect(record.incarnation).not.toBe(incarnation);
    await opened.journal.close();
  });
});
