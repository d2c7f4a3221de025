import { appendFile, mkdir, mkdtemp, readdir, realpath, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { unwrapResult } from '../../../../../shared/domain/failure.ts';
import { contentHash } from '../../../../../shared/domain/ids.ts';
import { openContentStore } from '../../../../../src-main/adapters/disk/file-content-store.ts';
import { systemClock } from '../../../../../src-main/adapters/system/system-clock.ts';
import type { Run } from '../../../../../src-main/formats/ledger.ts';
import { stagedFile } from '../../../../../src-main/formats/staged-entries.ts';
import type { ContentStore } from '../../../../../src-main/ports/content-store.ts';
import { openLedger, type Ledger } from '../../../../../src-main/services/files/ledger/ledger.ts';
import { stateOfFolder } from '../../../../../src-main/services/files/ledger/table-entries.ts';
import { KeyedLog } from '../../../../../src-main/store/keyed-log.ts';
import { silentLogger } from '../../fakes.ts';

let home: string;
let store: ContentStore;
let ledger: Ledger;
let jobs = 0;
const open = (): Ledger =>
  openLedger({ clock: systemClock, home, store, logger: silentLogger, limits: { folders: 2, recentTables: 3 } });
const restart = (): Promise<Ledger> => ledger.close().then(() => (ledger = open()));
beforeEach(async () => {
  home = await realpath(await mkdtemp(join(tmpdir(), 'skein-ledger-')));
  store = unwrapResult(await openContentStore(join(home, 'content')));
  ledger = open();
});
afterEach(() => ledger.close().then(() => rm(home, { recursive: true, force: true })));

const tables = async (): Promise<string[]> =>
  (await readdir(join(home, '.skein-ledger'))).map((name) => join(home, '.skein-ledger', name));

const fileOf = (path: string) =>
  stagedFile({ path, mode: 0o644, modifiedMs: jobs }, { hash: contentHash('a'.repeat(64)), bytes: 0 });

/** Records a job with one task, for the element `input`, that has delivered `result` if that is given. */
async function record(
  command: string,
  result: string | null,
  { mayExpire = false, ...other }: Partial<Run> & { mayExpire?: boolean } = {},
) {
  const job = ++jobs;
  const run = {
    id: `${job}`,
    job,
    taskCount: 1,
    submittedAt: job,
    folder: home,
    command,
    name: '',
    outputs: [],
    ...other,
  };
  const results = result === null ? [] : [fileOf(result)];
  await mkdir(run.folder, { recursive: true });
  if (result !== null) await writeFile(join(run.folder, result), '');
  await ledger.files.add(
    results.map((entry) => ({ run, task: 0, entry, wasInput: false, argv: '', hasElement: true })),
    'plain',
  );
  const shared = { hash: `${job}`, read: async () => [fileOf('ü'.repeat(2_000))] };
  await ledger.tasks.add(run, [['input', { run, index: 0, shared, results, mayExpire }]]);
  await ledger.tasks.sync(run);
  return job;
}

const find = async (command: string, folder = home) =>
  (await ledger.tasks.find({ command, folder }, ['input'], true)).flat();
const jobOf = async (command: string, folder = home) =>
  (await find(command, folder)).find(({ run }) => run.folder === folder)?.run.job;

it.each([
  ['one command is repeated', () => record('same', 'out')],
  ['ever new commands write one file', () => record(`command ${jobs}`, 'out')],
  [
    'each result is deleted again',
    () => record(`command ${jobs}`, `${jobs + 1}`).then((job) => rm(join(home, `${job}`))),
  ],
])('does not grow, and forgets nothing that exists, when %s', async (_, run) => {
  const first = await record('first', 'kept');
  for (let count = 0; count < 80; count++) await run();
  await restart();
  const [table = '', ...others] = await tables();
  expect(others).toEqual([]);
  // Each run adds more than 4 kB.
  expect((await stat(table)).size).toBeLessThan(160_000);
  expect(await jobOf('first')).toBe(first);
  expect(await (await find('first'))[0]?.shared?.read()).toHaveLength(1);
  expect((await ledger.files.resultsAt([join(home, 'kept')])).size).toBe(1);
});

it('ignores an entry that a crash has cut short, and goes on after it', async () => {
  const first = await record('command', 'out');
  await restart();
  const [table = ''] = await tables();
  await appendFile(table, `r${first}\t{"id":`);
  const second = await record('other', 'more');
  await restart();
  expect([await jobOf('command'), await jobOf('other')]).toEqual([first, second]);
});

it('keeps the later of two runs whichever is recorded last, unless its clock was ahead', async () => {
  await record('command', 'out', { submittedAt: Date.now() + 3_600_000 });
  const later = await record('command', 'out');
  await record('command', 'out', { submittedAt: 0 });
  expect(await jobOf('command')).toBe(later);
});

it('tells files of the same name in two folders apart, also without results', async () => {
  const folder = join(home, 'other');
  const recorded = [await record('upload', null), await record('upload', null, { folder })];
  expect([await jobOf('upload'), await jobOf('upload', folder)]).toEqual(recorded);
});

it('forgets old commands without results only if they never ran with new-only, and leaves other files alone', async () => {
  const kept = await record('kept', null);
  const foreign = join(home, '.skein-ledger', 'recent-notes');
  await writeFile(foreign, '');
  for (let count = 0; count < 10; count++) await record(`command ${count}`, null, { mayExpire: true });
  expect(await tables()).toHaveLength(6);
  expect(await tables()).toContain(foreign);
  expect([await jobOf('kept'), await jobOf('command 9')]).toEqual([kept, jobs]);
});

it('forgets folders that were deleted, but not those on an unplugged disk', async () => {
  const kept = await record('command', 'out');
  const folder = join(home, 'deleted');
  await record('command', 'out', { folder });
  await rm(folder, { recursive: true });
  await record('command', 'out', { folder: join(home, 'new') });
  await expect.poll(tables).toHaveLength(2);
  expect(await jobOf('command')).toBe(kept);
  expect(await stateOfFolder({ folder, mount: home })).toBe('unreachable');
});

it('counts a file as untouched only while it has the size and time with which it was delivered', async () => {
  const modifiedMs = await record('copy', 'out');
  const delivered = { absolute: join(home, 'out'), bytes: 0, modifiedMs };
  const others = [
    { ...delivered, bytes: 1 },
    { ...delivered, modifiedMs: modifiedMs + 5 },
    { ...delivered, absolute: join(home, 'mine') },
  ];
  expect([...(await ledger.files.untouchedAmong([delivered, ...others]))]).toEqual([delivered]);
});

it('records all results that arrive at once, with the later of two at one path, in few writes', async () => {
  const run = { id: 'list', job: 1, taskCount: 700, submittedAt: 1, folder: home, command: 'c', name: '', outputs: [] };
  const names = Array.from({ length: run.taskCount }, (_, task) => `out-${task % 600}`);
  using put = vi.spyOn(KeyedLog.prototype, 'put');
  await Promise.all(
    names.map((name, task) =>
      ledger.files.add([{ run, task, entry: fileOf(name), wasInput: false, argv: '', hasElement: true }], 'plain'),
    ),
  );
  expect(put.mock.calls.length).toBeLessThan(10);

  await restart();
  const found = await ledger.files.resultsAt(names.map((name) => join(home, name)));
  const tasks = names.slice(0, 600).map((name) => found.get(join(home, name))?.map(({ task }) => task));
  expect(tasks).toEqual(Array.from({ length: 600 }, (_, task) => [task < 100 ? task + 600 : task]));
});
