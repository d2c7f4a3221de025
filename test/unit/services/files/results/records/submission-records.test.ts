import { appendFile, mkdtemp, rm, truncate, stat, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { contentHash } from '../../../../../../shared/domain/ids.ts';
import { english, storedText } from '../../../../../../shared/language/message.ts';
import { msg } from '../../../../../../shared/language/msg.ts';
import { attemptName, AttemptNumberMap } from '../../../../../../src-main/core/delivery/attempt-map.ts';
import { stagedFile } from '../../../../../../src-main/formats/staged-entries.ts';
import { SubmissionRecords } from '../../../../../../src-main/services/files/results/records/submission-records.ts';

const manifest = contentHash('ab'.repeat(32));
const listed = contentHash('cd'.repeat(32));
const entry = (path: string) =>
  stagedFile({ path, mode: 0o644, modifiedMs: 5_000 }, { hash: contentHash('ef'.repeat(32)), bytes: 3 });

let home: string;
let records: SubmissionRecords;
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'skein-records-'));
  records = new SubmissionRecords(home);
  await records.write(manifest, { folder: '/out', perTask: false, listsResults: true });
});
afterEach(() => rm(home, { recursive: true, force: true }));

it('a record lists the outputs of each attempt, despite concurrent writes and after a restart', async () => {
  const names = Array.from({ length: 300 }, (_, index) => attemptName(index, 1 + (index % 3)));
  await Promise.all(
    names.map(async (name, at) => {
      const list = at % 2 === 0 ? [entry(`${name} ä\n\u2028.txt`)] : listed;
      await records.recordReceived(manifest, name, { list, remarks: [`remark ${at % 30}`] });
      if (at < 100) await records.recordDelivered(manifest, name);
    }),
  );
  for (const each of [records, new SubmissionRecords(home)]) {
    const history = await each.read(manifest);
    expect(history).toMatchObject({ folder: '/out', listsResults: true });
    expect([...(history?.received.names() ?? [])]).toEqual(names);
    expect([...(history?.delivered.names(90) ?? [])]).toEqual(names.slice(90, 100));
    expect(history?.notices.shown).toHaveLength(20);
    expect(await each.listOf(manifest, '4#2')).toEqual([entry('4#2 ä\n\u2028.txt')]);
    expect(await each.listOf(manifest, '5#3')).toBe(listed);
    expect(await each.listOf(manifest, '5#1')).toBeNull();
    expect([
      (await each.read(manifest))?.waiting.has('4#2'),
      (await each.read(manifest))?.waiting.has('102#1'),
    ]).toEqual([false, true]);
  }
});

it('a notice is read back as a value, also from a record that has its text as well, or only that', async () => {
  const notice = msg('results.recoveredInto', { folder: 'It failed. Try again: 1.5 s' });
  await records.recordRemarks(manifest, [notice]);
  const shown = async () => (await new SubmissionRecords(home).read(manifest))?.notices.shown;
  expect(await shown()).toEqual([notice]);

  const path = join(home, manifest);
  await appendFile(path, `remark ${JSON.stringify(english(notice))}\n`);
  expect(await shown()).toEqual([notice]);
  await writeFile(path, (await readFile(path, 'utf8')).replace(/^notice .*\n/m, ''));
  expect(await shown()).toEqual([storedText(english(notice))]);
});

it('an entry truncated by a crash is ignored, and later entries are read', async () => {
  await records.recordReceived(manifest, '0#1', { list: [entry('a]b')], remarks: [] });
  const path = join(home, manifest);
  const { size } = await stat(path);
  for (const cut of [2, 100, 150]) {
    await truncate(path, size - cut);
    const after = new SubmissionRecords(home);
    expect((await after.read(manifest))?.received.has('0#1')).toBe(false);
    await after.recordReceived(manifest, '0#1', { list: [entry('b')], remarks: [] });
    expect(await new SubmissionRecords(home).listOf(manifest, '0#1')).toEqual([entry('b')]);
  }
  await appendFile(path, 'received 99999999999#1 []\nended\n');
  expect(await new SubmissionRecords(home).read(manifest)).toMatchObject({ ended: true });
});

it('attempts of a million tasks are found by name and in order', () => {
  const attempts = new AttemptNumberMap();
  for (const name of ['999999#1', '7#2', '7#1', '3#5', '7#3', '1000000#1']) attempts.set(name, 8);
  expect([...attempts.names()]).toEqual(['3#5', '7#1', '7#2', '7#3', '999999#1']);
  expect([...attempts.names(3)]).toEqual(['7#3', '999999#1']);
  expect(attempts.ofTask(7)).toEqual(['7#1', '7#2', '7#3']);
  attempts.delete('7#1');
  attempts.delete('7#2');
  attempts.delete('8#1');
  expect([attempts.size, attempts.get('7#1'), attempts.get('7#3'), attempts.get('8#1')]).toEqual([
    3,
    undefined,
    8,
    undefined,
  ]);
});
