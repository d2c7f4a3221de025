import { existsSync } from 'node:fs';
import { chmod, mkdir, readdir, readFile, rename, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { describe, expect, it, vi } from 'vitest';
import { unwrapResult, usageError } from '../../../../../../shared/domain/failure.ts';
import { nameFromBytes } from '../../../../../../shared/domain/file-name-encoding.ts';
import { nodeId, type JobId, type NodeId } from '../../../../../../shared/domain/ids.ts';
import type { AttemptOutcome, StagedEntry } from '../../../../../../shared/domain/task.ts';
import { english } from '../../../../../../shared/language/message.ts';
import { runTool } from '../../../../../../src-main/adapters/process/local-tool.ts';
import { systemClock } from '../../../../../../src-main/adapters/system/system-clock.ts';
import { supportedLevel } from '../../../../../../src-main/core/levels/feature-levels.ts';
import { movedFileBytesMin } from '../../../../../../src-main/ports/content-store.ts';
import { retainedResultMsMax } from '../../../../../../src-main/services/common/retention-periods.ts';
import { Pieces } from '../../../../../../src-main/services/files/pieces/pieces.ts';
import type { ChangeRequest } from '../../../../../../src-main/services/files/results/folder-changes.ts';
import { JobResults } from '../../../../../../src-main/services/files/results/records/job-results.ts';
import { RemoteResults } from '../../../../../../src-main/services/files/results/transport/remote-results.ts';
import type { ResultDeliveryOptions } from '../../../../../../src-main/services/files/results/result-delivery.ts';
import { wholeFile } from '../../../../../../src-main/services/files/results/transport/results-reader.ts';
import { SubmissionRecords } from '../../../../../../src-main/services/files/results/records/submission-records.ts';
import { testPrograms } from '../../../../../programs-registry.ts';
import { ManualClock, nothingRetained, plainJob, silentLogger } from '../../../fakes.ts';
import { StreamSwitch } from '../../../paired-streams.ts';
import {
  deliver,
  delivery,
  file,
  folder,
  namesIn,
  readResult,
  records,
  reopenStore,
  replica,
  restart,
  root,
  store,
  until,
  useSubmitter,
} from '../submitter-fixture.ts';

const bad: AttemptOutcome = { type: 'exited', exitCode: 1 };

describe('results', () => {
  useSubmitter();

  it('count as pending once the job shows as ended, although the log’s events still wait for the journal', async () => {
    await delivery.stop();
    const subscribe = replica.onJobEvent.bind(replica);
    const heldBack: (() => void)[] = [];
    replica.onJobEvent = (listener) =>
      subscribe((event) =>
        event.type === 'applied' && event.request?.command.type === 'attempts-finished'
          ? void heldBack.push(() => listener(event))
          : listener(event),
      );
    restart();
    const job = await deliver([[await file('a', 'text')]], { delivered: 0 });
    expect(delivery.stateOf(job)?.pending).toBe(1);
    for (const release of heldBack) release();
    await until(() => delivery.stateOf(job)?.pending === 0);
    expect(await readResult('a')).toBe('text');
  });

  it('of pieces wait and are joined at their destination if the home is short of space', async () => {
    await delivery.stop();
    restart({
      pieces: new Pieces({
        clock: systemClock,
        home: join(root, 'pieces'),
        store,
        runTool,
        formats: testPrograms.formats,
      }),
      hasSpaceFor: async () => false,
    });
    const texts = ['a', 'b', 'a'].map((letter) => letter.repeat(2e6));
    const splits = [{ first: 0, count: 3, source: { absolute: '', bytes: 0, modifiedMs: 0 } }];
    const job = await deliver(await Promise.all(texts.map(async (text) => [await file('all.txt', text)])), { splits });
    await until(() => delivery.stateOf(job)?.pending === 0);
    expect((await readResult('all.txt')) === texts.join('')).toBe(true);
    expect(await readdir(folder)).toEqual(['all.txt']);
    expect(store.bytes).toBeLessThan(6e6);
  });

  it('of pieces that were joined at their destination are joined again after a restart', async () => {
    const withFullHome = () => ({
      pieces: new Pieces({
        clock: systemClock,
        home: join(root, 'pieces'),
        store,
        runTool,
        formats: testPrograms.formats,
      }),
      hasSpaceFor: async () => false,
    });
    await delivery.stop();
    restart(withFullHome());
    const extract = vi.spyOn(store, 'extract').mockRejectedValue(new Error('crash'));
    const texts = ['a', 'b', 'c'].map((letter) => letter.repeat(2e6));
    const splits = [{ first: 0, count: 3, source: { absolute: '', bytes: 0, modifiedMs: 0 } }];
    const outputs = await Promise.all(texts.map(async (text) => [await file('all.txt', text)]));
    const job = await deliver(outputs, { splits, delivered: 2 });
    await until(() => extract.mock.calls.length > 0);
    await delivery.stop();
    await reopenStore();
    restart(withFullHome());
    await until(() => delivery.stateOf(job)?.delivered === 3);
    expect((await readResult('all.txt')) === texts.join('')).toBe(true);
  });

  it('of pieces that cannot be joined fail their tasks, and are not written', async () => {
    await delivery.stop();
    restart({
      pieces: {
        join: () => Promise.reject(usageError('the pieces do not fit', 'run it whole')),
        check: async () => undefined,
        canJoin: async () => true,
        spill: () => expect.unreachable('the home has room'),
      },
    });
    replica.apply({ type: 'level-raised', level: supportedLevel });
    const splits = [{ first: 0, count: 2, source: { absolute: 'film', bytes: 0, modifiedMs: 0 } }];
    const job = await deliver([[await file('all', 'a')], [await file('all', 'b')]], { splits, delivered: 0 });
    await until(() => replica.state().tasks.job(job)?.counts.failed === 2);
    expect(english(delivery.stateOf(job)?.remarks)).toEqual([expect.stringContaining('the pieces do not fit')]);
    expect(await readdir(folder)).toEqual([]);
  });

  it('that are large leave the store to become the file, instead of being copied', async () => {
    await deliver([[await file('large', 'x'.repeat(movedFileBytesMin))]]);
    expect((await stat(join(folder, 'large'))).size).toBe(movedFileBytesMin);
    expect(store.bytes).toBeLessThan(movedFileBytesMin);
  });

  it('are not written to the mount point of an unplugged disk', async () => {
    const job = await deliver([[await file('a.txt', 'a')]], { mount: folder, delivered: 0 });
    await until(() => String(delivery.reasonOf(job)?.reason).includes(`the disk at ${folder} is missing`));
    expect(await readdir(folder)).toEqual([]);
  });

  it('wait for a renamed folder and hold their job, also across a restart', async () => {
    await rename(folder, `${folder}.away`);
    const job = await deliver([[await file('sub/a.txt', 'a')]], { existing: folder, taskCount: 100_001, delivered: 0 });
    const isHeld = (): boolean => replica.state().tasks.job(job)?.arranged?.held === true;
    await until(isHeld);
    await delivery.stop();
    const clock = new ManualClock();
    restart({ clock });
    expect(delivery.stateOf(job)?.pending).toBe(1);
    await until(() => String(delivery.reasonOf(job)?.reason).includes(`the folder ${folder} is missing`));
    expect([existsSync(folder), isHeld()]).toEqual([false, true]);
    await rename(`${folder}.away`, folder);
    await clock.advance(1_000);
    await until(() => !isHeld());
    expect(await readResult('sub/a.txt')).toBe('a');
  });

  it('hold their job with the reserve of a full home', async () => {
    await delivery.stop();
    restart({ reportNoSpace: async () => full.mockRestore() });
    const full = vi.spyOn(records, 'recordHold').mockRejectedValue(new Error('ENOSPC'));
    await rename(folder, `${folder}.away`);
    const job = await deliver([[await file('a.txt', 'a')]], { existing: folder, taskCount: 100_001, delivered: 0 });
    await expect.poll(() => replica.state().tasks.job(job)?.arranged?.held, { timeout: 30_000 }).toBe(true);
  });

  it('do not bring back a folder that is renamed while they are written, and stay owed', async () => {
    const inner = join(folder, 'new', 'inner');
    const place = store.extract.bind(store);
    vi.spyOn(store, 'extract').mockImplementationOnce((...args) =>
      rename(inner, `${inner}.away`).then(() => place(...args)),
    );
    const job = await deliver([[await file('a.txt', 'a')]], { folder: inner, existing: folder, delivered: 0 });
    await until(() => delivery.reasonOf(job) !== null);
    expect([existsSync(inner), delivery.jobsWithUndeliveredResults()]).toEqual([false, [job]]);
  });

  it('that wait for disk space are reported on their job', async () => {
    const job = await deliver([[await file('a.txt', 'a')]]);
    delivery.setWaitReason(job, 'no room');
    expect(english(delivery.stateOf(job)?.error)).toBe('no room');
    delivery.setWaitReason(job, '');
    expect(english(delivery.stateOf(job)?.error)).toBe('');
  });

  it('replace unchanged inputs, and keep files that the user wrote meanwhile', async () => {
    const inputs = [await file('a.txt', 'sent'), await file('b.txt', 'sent')];
    await writeFile(join(folder, 'a.txt'), 'sent', { mode: 0o640 });
    await writeFile(join(folder, 'b.txt'), 'edited');
    await writeFile(join(folder, 'c.txt'), 'mine');
    const outputs = [await file('a.txt', 'made'), await file('b.txt', 'made'), await file('c.txt', 'made')];
    const job = await deliver([outputs], { items: [{ index: 0, inputs }] });
    expect(await Promise.all(['a.txt', 'b.txt', 'c.txt'].map(readResult))).toEqual(['made', 'edited', 'mine']);
    expect(await readResult(`b (from job ${job}).txt`)).toBe('made');
    expect(await readResult(`c (from job ${job}).txt`)).toBe('made');
    expect(english(delivery.stateOf(job)?.remarks)).toEqual([
      `b.txt already exists and was kept; the result is b (from job ${job}).txt.`,
      `c.txt already exists and was kept; the result is c (from job ${job}).txt.`,
    ]);
    expect(await stat(join(folder, 'a.txt'))).toMatchObject({ mode: 0o100_640, mtimeMs: 5_000 });
  });

  it('have no remarks while their job is undone', async () => {
    const inputs = [await file('b.txt', 'sent')];
    await writeFile(join(folder, 'b.txt'), 'edited');
    const job = await deliver([[await file('b.txt', 'made')]], { items: [{ index: 0, inputs }] });
    const remarks = () => english(delivery.stateOf(job)?.remarks)?.join('\n');
    const change = (request: ChangeRequest) => delivery.applyOrUndo(job, replica.state().tasks.job(job), request);
    expect(remarks()).toContain(`the result is b (from job ${job}).txt`);
    await change({ action: 'undo', isPreview: false });
    expect(remarks()).toMatch(/^This job was undone[^\n]*$/);
    await change({ action: 'apply', isPreview: false });
    expect(remarks()).toContain(`the result is b (from job ${job}).txt`);
  });

  it('of an earlier job are renamed after that job to make way for those of the next', async () => {
    const first = await deliver([[await file('r.txt', 'one')]]);
    const second = await deliver([[await file('r.txt', 'two')]]);
    expect([await readResult('r.txt'), await readResult(`r (from job ${first}).txt`)]).toEqual(['two', 'one']);
    await writeFile(join(folder, 'r.txt'), 'annotated');
    const third = await deliver([[await file('r.txt', 'six')]]);
    expect([await readResult('r.txt'), await readResult(`r (from job ${third}).txt`)]).toEqual(['annotated', 'six']);
    await deliver([[await file('r.txt', 'four')]], { overwrite: true });
    expect(await readResult('r.txt')).toBe('four');
    expect(delivery.stateOf(second)?.remarks).toHaveLength(1);
  });

  it('are still recognised after their blobs have been evicted from the store', async () => {
    const one = '1'.repeat(5_000_000);
    const two = '2'.repeat(5_000_000);
    const first = await deliver([[await file('r.bin', one)]]);
    await store.prune(Number.MAX_SAFE_INTEGER, nothingRetained, ({ bytes }) => bytes > 1_000_000);
    await deliver([[await file('r.bin', two)]]);
    expect([await readResult('r.bin'), await readResult(`r (from job ${first}).bin`)]).toEqual([two, one]);

    const shared = await file('s.txt', 'xxone');
    const second = await deliver([[shared.type === 'file' ? { ...shared, at: 2, bytes: 3 } : shared]]);
    await store.prune(Number.MAX_SAFE_INTEGER, nothingRetained, ({ bytes }) => bytes === 5);
    await deliver([[await file('s.txt', 'two')]]);
    expect([await readResult('s.txt'), await readResult(`s (from job ${second}).txt`)]).toEqual(['two', 'one']);
  });

  it('of a large job are placed like others, and listed only in the submission record', async () => {
    const long = { taskCount: 100_001, listsResults: true };
    const first = await deliver([[await file('a', 'one')], [await file('b', 'two')]], long);
    const second = await deliver([[await file('a', 'new')]], long);
    expect([await readResult('a'), await readResult('b'), await readResult(`a (from task ${first}.0)`)]).toEqual([
      'new',
      'two',
      'one',
    ]);
    const lists: string[] = [];
    for await (const { hash } of store.contents())
      if (Buffer.from(unwrapResult(await store.read(hash, 1_000))).includes('"path"')) lists.push(hash);
    expect(lists).toEqual([]);

    await deliver([[await file('r', '0')], [await file('r', '1')]], { ...long, perTask: true });
    expect([await readResult('0/r'), await readResult('1/r')]).toEqual(['0', '1']);
    const job = replica.state().tasks.job(second);
    const parts = { self: replica.self, replica, store, delivery, submissions: records };
    const results = job === null ? null : await JobResults.of(parts, job);
    expect(await results?.page(0)).toMatchObject({ files: [{ name: 'a', state: 'there' }], next: null });
  });

  it('of a job with many tasks are listed in the record when they are few, also after a restart', async () => {
    const many = await Promise.all(Array.from({ length: 9 }, (_, at) => file(`${at}.txt`, 'x')));
    const id = await deliver([[await file('a', 'one')], many], { listsFew: true });
    expect(await readdir(folder)).toHaveLength(10);
    const job = replica.state().tasks.job(id);
    if (job === null) throw new Error('the job is gone');
    const submissions = new SubmissionRecords(join(root, 'submissions'));
    expect(await submissions.read(job.manifest)).toMatchObject({ listsFew: true });
    const lists = await Promise.all(['0#1', '1#1'].map((name) => submissions.listOf(job.manifest, name)));
    expect(lists).toMatchObject([[{ path: 'a' }], expect.stringMatching(/^[0-9a-f]{64}$/)]);
    const results = await JobResults.of({ self: replica.self, replica, store, delivery, submissions }, job);
    expect((await results?.page(0))?.files).toHaveLength(10);
  });

  it('that could not be placed are delivered after a restart, even if too many to try at once', async () => {
    const blocked = join(root, 'blocked');
    await writeFile(blocked, 'in the way');
    const entries = await Promise.all(Array.from({ length: 70 }, (_, at) => file(`${at}.txt`, 'x')));
    const long = { taskCount: 100_001, listsResults: true, folder: blocked, delivered: 0 };
    const job = await deliver(
      entries.map((entry) => [entry]),
      long,
    );
    expect(delivery.stateOf(job)).toMatchObject({ delivered: 0, pending: 70 });
    expect(english(delivery.stateOf(job)?.error)).toContain('a file with that name is in the way');
    await delivery.stop();
    await rm(blocked);
    restart();
    await until(() => delivery.stateOf(job)?.pending === 0 && delivery.stateOf(job)?.delivered === 70);
    expect(await readdir(blocked)).toHaveLength(70);
    expect(delivery.stateOf(job)?.error).toBe('');
  });

  it('are complete and recorded when the node stops, and queued ones are delivered after it starts', async () => {
    const blocked = join(root, 'blocked');
    await writeFile(blocked, 'in the way');
    const entries = await Promise.all(Array.from({ length: 200 }, (_, at) => file(`${at}.txt`, 'x')));
    const job = await deliver(
      entries.map((entry) => [entry]),
      { folder: blocked, delivered: 0 },
    );
    await delivery.stop();
    await rm(blocked);
    restart();
    await until(() => existsSync(blocked));
    await delivery.stop();
    const placed = await readdir(blocked);
    expect(placed.filter((name) => !/^\d+\.txt$/.test(name))).toEqual([]);
    expect(placed).toHaveLength(delivery.stateOf(job)?.delivered ?? -1);
    expect(placed.length).toBeLessThan(entries.length);

    restart();
    await until(() => delivery.stateOf(job)?.delivered === entries.length);
    expect(await readdir(blocked)).toHaveLength(entries.length);
  });

  it('delay a stop by three seconds when the disk hangs, and are delivered after the next start', async () => {
    const clock = new ManualClock();
    const warn = vi.fn();
    await delivery.stop();
    restart({ clock, logger: { ...silentLogger, warn } });
    const noting = vi.spyOn(records, 'recordDelivered').mockReturnValue(new Promise(() => undefined));
    const job = await deliver([[await file('a.txt', 'x')]], { delivered: 0 });
    await until(() => noting.mock.calls.length > 0);
    const stopped = vi.fn();
    void delivery.stop().then(stopped);
    await clock.advance(2_999);
    expect(stopped).not.toHaveBeenCalled();
    await clock.advance(1);
    expect(stopped).toHaveBeenCalled();
    expect(warn.mock.calls).toEqual([['stopped while results were being placed', { waitedMs: 3_000 }]]);

    restart();
    await until(() => delivery.stateOf(job)?.delivered === 1);
    expect(await readdir(folder)).toEqual(['a.txt']);
  });

  it('that would collide go into folders named after their tasks', async () => {
    const items = ['x/a.txt', 'x/b.txt'].map((path, index) => ({ index, file: path, inputs: [] }));
    const outputs = [[await file('sum', '1')], [await file('sum', '2')]];
    await deliver(outputs, { perTask: true, items });
    expect([await readResult('a/sum'), await readResult('b/sum')]).toEqual(['1', '2']);
    await deliver([[await file('a/sum', '3')], [await file('a/sum', '4')]], { perTask: true, items });
    expect([await readResult('a/a/sum'), await readResult('b/a/sum')]).toEqual(['3', '4']);
    await deliver(outputs, { perTask: true, named: false, items });
    expect([await readResult('0/sum'), await readResult('1/sum')]).toEqual(['1', '2']);
  });

  it('are limited to what the job asked for, whatever the worker reports in the log', async () => {
    const reported = [await file('a.txt', 'made'), await file('.bashrc', 'strange')];
    await deliver([[await file('a.txt', 'made')]], { reported });
    expect(await readdir(folder)).toEqual(['a.txt']);
  });

  it('of a failed task go into a folder marked as failed', async () => {
    const job = await deliver([[await file('part', 'half')]], { outcome: bad });
    expect(await readdir(folder)).toEqual([`job ${job} (failed)`]);
    expect(await readResult(`job ${job} (failed)/part`)).toBe('half');
  });

  it('keep symlinks and folders, and are never written through an existing symlink', async () => {
    await mkdir(join(root, 'elsewhere'));
    await writeFile(join(root, 'elsewhere', 'mine'), 'mine');
    await mkdir(join(folder, 'inner'));
    await symlink('../elsewhere', join(folder, 'way'));
    await symlink('inner', join(folder, 'near'));
    await symlink('../elsewhere/mine', join(folder, 'file'));
    const outputs: StagedEntry[] = [
      { type: 'folder', path: 'd', mode: 0o500, modifiedMs: 9_000 },
      await file('d/f', 'in'),
      { type: 'link', path: 'd/up', target: '../d/f' },
      { type: 'link', path: 'd/out', target: '../../elsewhere' },
      await file('way/f', 'kept in'),
      await file('near/f', 'kept out'),
      await file('file', 'theirs'),
      { type: 'link', path: 'sly', target: 'd/../..' },
    ];
    const job = await deliver([outputs]);
    expect(await readdir(join(root, 'elsewhere'))).toEqual(['mine']);
    expect(await readdir(join(folder, 'inner'))).toEqual([]);
    expect(await readResult(`way (from job ${job})/f`)).toBe('kept in');
    expect(await readResult(`near (from job ${job})/f`)).toBe('kept out');
    expect([await readResult('file'), await readResult(`file (from job ${job})`)]).toEqual(['mine', 'theirs']);
    expect(english(delivery.stateOf(job)?.remarks)).toContain(
      `near is in the way; the results are in near (from job ${job}).`,
    );
    await deliver([[await file('file', 'new')]], { overwrite: true });
    expect([await readResult('file'), await readFile(join(root, 'elsewhere', 'mine'), 'utf8')]).toEqual([
      'new',
      'mine',
    ]);
    expect(await readResult('d/up')).toBe('in');
    expect(await readdir(folder)).not.toContain('sly');
    expect(await readdir(join(folder, 'd'))).toEqual(['f', 'up']);
    expect(await stat(join(folder, 'd'))).toMatchObject({ mode: 0o40_500, mtimeMs: 9_000 });
    await chmod(join(folder, 'd'), 0o700);
  });

  it('that all tasks append to stay in one file, although the others go into the folders of their tasks', async () => {
    const appended = { merged: ['rows'], kept: ['rows'], replaced: [], read: [] };
    const outputs = await Promise.all(['0', '1'].map(async (n) => [await file('rows', `${n}\n`), await file('r', n)]));
    await deliver(outputs, { perTask: true, appended });
    expect((await readdir(folder, { recursive: true })).sort()).toEqual(['0', '0/r', '1', '1/r', 'rows']);
    expect((await readResult('rows')).split('\n').sort()).toEqual(['', '0', '1']);
  });

  it('are named if they should be smaller than their input, and are not', async () => {
    const items = [{ index: 0, inputs: [await file('in', 'four')] }];
    const outputs = [await file('same', 'four'), await file('grown', 'seven..')];
    const job = await deliver([outputs], { items, expectSmaller: true });
    expect(english(delivery.stateOf(job)?.remarks)).toEqual([expect.stringMatching(/^grown \(7 .*original \(4 /)]);
  });

  describe('that are still on their worker', () => {
    const taskOf = (job: JobId) => replica.state().tasks.task(job, 0);

    /** Returns the job, and a function that lets the next search for lost results happen. */
    async function awaitResults(options: Partial<ResultDeliveryOptions>, spec = plainJob) {
      const clock = new ManualClock();
      await delivery.stop();
      restart({ clock, ...options });
      const job = await deliver([[]], { spec, bytesOnWorker: 1, delivered: 0 });
      await until(() => [...delivery.awaited(job)].length === 1);
      return { job, clock, sweep: () => clock.advance(15_000) };
    }

    it('are made again once the worker is removed, unless another machine has them', async () => {
      const swarm = { isRemoved: false, hasCopy: false };
      const { job, sweep } = await awaitResults({
        isRemoved: () => swarm.isRemoved,
        hasReachableCopies: async () => swarm.hasCopy,
      });
      await sweep();
      Object.assign(swarm, { isRemoved: true, hasCopy: true });
      await sweep();
      expect(taskOf(job)?.state).toBe('succeeded');
      swarm.hasCopy = false;
      await sweep();
      expect(taskOf(job)?.state).toBe('waiting');
    });

    it('are made again once the worker no longer has to keep them', async () => {
      const { job, clock, sweep } = await awaitResults({});
      clock.moveWall(retainedResultMsMax);
      await sweep();
      expect(taskOf(job)?.state).toBe('waiting');
    });

    it('fail their task instead if it may run only once', async () => {
      replica.apply({ type: 'level-raised', level: supportedLevel });
      const { job, sweep } = await awaitResults({ isRemoved: () => true }, { ...plainJob, once: true });
      await sweep();
      expect(taskOf(job)).toMatchObject({ state: 'failed', reason: expect.stringContaining('lost with the machine') });
    });
  });

  // Only Linux stores names that are not valid Unicode.
  const onLinux = it.runIf(process.platform === 'linux');
  onLinux(
    'are served to other members as delivered, file by file or as one archive with their exact names',
    async () => {
      const streams = new StreamSwitch();
      const parts = { self: replica.self, replica, store, delivery, submissions: records };
      const shared = (node: NodeId): RemoteResults =>
        new RemoteResults({
          roleOf: () => 'worker',
          ...parts,
          rpc: streams.rpcOf(node),
          logger: silentLogger,
          nameOf: () => 'studio',
        });
      shared(replica.self);
      const odd = nameFromBytes(Buffer.from([0x66, 0xe4, 0x2e, 0x74]));
      const id = await deliver([
        [
          await file('in/long', 'x'.repeat(70_000)),
          await file(odd, 'odd'),
          await file('mine', 'old'),
          await file('gone', 'gone'),
          { type: 'link', path: 'in/way', target: 'long' },
          { type: 'folder', path: 'empty', mode: 0o750, modifiedMs: null },
        ],
      ]);
      await writeFile(join(folder, 'mine'), 'private now');
      await rm(join(folder, 'gone'));
      const job = replica.state().tasks.job(id);
      if (job === null) throw new Error('the job is gone');
      const reader = shared(nodeId('guest')).readerOf(job);

      const { files } = await reader.page(0);
      expect(files.map(({ name, place, state }) => [name, place, state])).toEqual([
        ['in/long', '', 'there'],
        ['f\uFFFD.t', '', 'there'],
        ['mine', '', 'changed'],
        ['gone', '', 'gone'],
      ]);
      const { name, bytes, chunks } = await reader.open({ task: 0, path: odd }, { offset: 1, bytesMax: 9 });
      expect([name, bytes, (await buffer(chunks)).toString()]).toEqual(['f\uFFFD.t', 3, 'dd']);
      await expect(reader.open({ task: 0, path: 'mine' }, wholeFile)).rejects.toThrow('on studio');

      const archive = await buffer(await reader.archive());
      expect(namesIn(archive)).toEqual([
        ['in/long', 0o100_640],
        ['f\xE4.t', 0o100_640],
        ['in/way', 0o120_777],
        ['empty/', 0o40_750],
        ['Not in this archive.txt', 0o100_644],
      ]);
      expect(archive.includes('mine: changed since it arrived\ngone: moved or removed since it arrived\n')).toBe(true);
      expect(archive.includes('private now')).toBe(false);
    },
  );
});
