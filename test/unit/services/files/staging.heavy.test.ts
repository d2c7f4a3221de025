import { getEventListeners } from 'node:events';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { unwrapResult } from '../../../../shared/domain/failure.ts';
import { contentHash, jobId, nodeId, sessionId, type ContentHash, type NodeId } from '../../../../shared/domain/ids.ts';
import type { StagedFile } from '../../../../shared/domain/task.ts';
import { english } from '../../../../shared/language/message.ts';
import { openContentStore } from '../../../../src-main/adapters/disk/file-content-store.ts';
import { readOutput, readTail } from '../../../../src-main/adapters/disk/output-reader.ts';
import { systemClock } from '../../../../src-main/adapters/system/system-clock.ts';
import type { AttemptKey } from '../../../../src-main/core/tasks/commands.ts';
import { concurrentResultUploadsMax } from '../../../../src-main/formats/job-requests.ts';
import { serializeEntries, stagedFile } from '../../../../src-main/formats/staged-entries.ts';
import { makeTemporaryFolder } from '../../../../src-main/os/own-folders.ts';
import type { ContentStore } from '../../../../src-main/ports/content-store.ts';
import type { ByteStream } from '../../../../src-main/ports/streams.ts';
import type { AttemptWork } from '../../../../src-main/services/common/attempt-work.ts';
import { openLedger } from '../../../../src-main/services/files/ledger/ledger.ts';
import { encodeManifest, readOutputList } from '../../../../src-main/services/files/manifests/manifest-codec.ts';
import { ManifestStore } from '../../../../src-main/services/files/manifests/manifest-store.ts';
import { ResultDelivery } from '../../../../src-main/services/files/results/result-delivery.ts';
import {
  ResultDownloader,
  type ResultDownloaderOptions,
} from '../../../../src-main/services/files/results/transport/result-downloader.ts';
import { remarksMax } from '../../../../src-main/services/files/results/records/result-notices.ts';
import {
  recordReceivedResults,
  ResultUploader,
} from '../../../../src-main/services/files/results/transport/result-uploader.ts';
import { SubmissionRecords } from '../../../../src-main/services/files/results/records/submission-records.ts';
import { TailSender } from '../../../../src-main/services/files/results/transport/tail-sender.ts';
import { TailStore } from '../../../../src-main/services/files/results/transport/tail-store.ts';
import { pruneAttemptFolders } from '../../../../src-main/services/files/task-folders/attempt-folder-retention.ts';
import { attemptFolder } from '../../../../src-main/services/files/task-folders/attempt-folder.ts';
import { BlobExchange } from '../../../../src-main/services/files/transfer/blob-exchange.ts';
import { OutputReader } from '../../../../src-main/services/jobs/output/output-reader.ts';
import { failingInEnglish } from '../../failing-in-english.ts';
import {
  emptyTable,
  LocalReplica,
  nothingRetained,
  pacing,
  plainJob,
  quietTransfers,
  settled,
  silentLogger,
  unlimitedDiskSpace,
  undoStoreIn,
} from '../fakes.ts';
import { StreamSwitch } from '../paired-streams.ts';
import { StreamReader, writeMessage } from '../raw-messages.ts';

const worker = nodeId('worker');
const never = new AbortController().signal;
const capacity = { slots: 4, os: 'linux', arch: 'x64', memoryBytes: 1, accepts: { from: 'everyone' } } as const;
const session = sessionId('worker#aa.1');
const outputFiles = { read: readOutput, tail: readTail };
const runner = { acknowledgeOutput: () => undefined };

describe('files between submitter and worker', () => {
  let root: string;
  let network: StreamSwitch;
  let replica: LocalReplica;
  let own: ContentStore;
  let theirs: ContentStore;
  let records: SubmissionRecords;
  let work: AttemptWork;

  beforeEach(async () => {
    root = await makeTemporaryFolder('staging');
    network = new StreamSwitch();
    replica = new LocalReplica();
    own = unwrapResult(await openContentStore(join(root, 'own')));
    theirs = unwrapResult(await openContentStore(join(root, 'theirs')));
    records = new SubmissionRecords(join(root, 'submissions'));
    work = runJob();
  });

  afterEach(() => rm(root, { recursive: true, force: true, maxRetries: 5 }));

  /** Submits a job from this machine and assigns one attempt to the worker. */
  function runJob(manifest = contentHash('0'.repeat(64)), spec = plainJob): AttemptWork {
    if (replica.state().sessions.get(session) === null)
      replica.apply({ type: 'session-opened', session, node: worker, name: 'w', ttlMs: 1_000, capacity });
    const submitted = { submitter: replica.self, spec, taskCount: 1, manifest };
    const accepted = replica.apply({ type: 'job-submitted', ...submitted });
    const job = accepted.type === 'job-accepted' ? accepted.job : jobId(0);
    replica.apply({
      type: 'tasks-assigned',
      assignments: [{ job, index: 0, attempt: 1, node: worker, session, reason: 'test' }],
    });
    const token = replica.state().tasks.task(job, 0)?.attempts[0]?.token;
    if (token === undefined) throw new Error('the attempt was not assigned');
    return { ...submitted, key: { job, index: 0, attempt: 1, token }, session };
  }

  const exchangeOf = (self: NodeId, store: ContentStore): BlobExchange =>
    new BlobExchange({
      roleOf: () => 'worker',
      ...pacing(),
      ...emptyTable,
      store,
      rpc: network.rpcOf(self),
      bulk: network.bulkConnectionsOf(self),
      jobs: () => replica.state().tasks.jobs(),
      clock: systemClock,
      logger: silentLogger,
    });
  const uploader = (): ResultUploader =>
    new ResultUploader({
      replica: new LocalReplica(),
      self: worker,
      store: theirs,
      records,
      rpc: network.rpcOf(worker),
      clock: systemClock,
      logger: silentLogger,
    });
  const keptTails = (bytesMax?: number): TailStore => new TailStore(join(root, 'tails'), silentLogger, bytesMax);
  /** Only the worker has output logs on its disk. */
  const logsOf = (self: NodeId, tails = keptTails()): OutputReader =>
    new OutputReader({
      departedAt: null,
      roleOf: () => 'worker',
      self,
      runner,
      attemptsHome: join(root, self === worker ? 'attempts' : 'none'),
      replica,
      tails,
      outputFiles,
      rpc: network.rpcOf(self),
      logger: silentLogger,
    });
  const collector = (other: Partial<ResultDownloaderOptions> = {}): ResultDownloader =>
    new ResultDownloader({
      ...unlimitedDiskSpace,
      manifests: new ManifestStore(own),
      self: replica.self,
      tails: keptTails(),
      replica,
      exchange: exchangeOf(replica.self, own),
      transferProgress: quietTransfers(systemClock),
      store: own,
      records,
      rpc: network.rpcOf(replica.self),
      clock: systemClock,
      logger: silentLogger,
      ...other,
    });

  async function filesOf(store: ContentStore, texts: Readonly<Record<string, string>>): Promise<StagedFile[]> {
    const files: StagedFile[] = [];
    for (const [path, text] of Object.entries(texts))
      files.push(
        stagedFile({ path, mode: 0o644, modifiedMs: null }, unwrapResult(await store.putBytes(Buffer.from(text)))),
      );
    return files;
  }

  /** Stores the manifest of a job with one task. */
  const putManifest = async (store: ContentStore, owner: NodeId | null = null): Promise<ContentHash> => {
    const items = [{ index: 0, inputs: [] }];
    const list = encodeManifest({ version: 1, submission: 's', shared: [], items }, owner);
    return unwrapResult(await store.putBytes(list)).hash;
  };

  const finish = (outputs: Parameters<typeof replica.apply>[0] & { type: 'attempts-finished' }): void =>
    void replica.apply(outputs);

  it('are fetched by hash from the first machine that has them, empty ones too', async () => {
    exchangeOf(replica.self, own);
    const third = nodeId('third');
    exchangeOf(third, unwrapResult(await openContentStore(join(root, 'third'))));
    const files = await filesOf(own, { a: 'x'.repeat(200_000), b: '', c: 'c' });
    const hashes = files.map((file) => file.hash);
    const fetched = await exchangeOf(worker, theirs).fetch(hashes, {
      sources: () => [third, replica.self],
      signal: never,
    });
    expect(fetched.ok).toBe(true);
    expect(await Promise.all(hashes.map((hash) => theirs.has(hash)))).toEqual([true, true, true]);
  });

  it('leave no abort listeners on a long-lived signal after fetching', async () => {
    exchangeOf(replica.self, own);
    const hashes = (await filesOf(own, { a: 'a', b: 'b'.repeat(5_000_000) })).map((file) => file.hash);
    const { signal } = new AbortController();
    unwrapResult(await exchangeOf(worker, theirs).fetch(hashes, { sources: () => [replica.self], signal }));
    await expect.poll(() => getEventListeners(signal, 'abort')).toHaveLength(0);
  });

  it('of a private job are listed only to its workers, whatever job another member submits', async () => {
    const spec = { ...plainJob, private: true };
    const list = await putManifest(own, replica.self);
    exchangeOf(replica.self, own);
    // A refused fetch keeps trying, so it needs a deadline. One that should succeed has none.
    const ask = async (node: NodeId, hash: ContentHash, signal?: AbortSignal): Promise<boolean> => {
      const store = unwrapResult(await openContentStore(join(root, node)));
      const options = { sources: () => [replica.self], signal: signal ?? AbortSignal.timeout(250) };
      return (await exchangeOf(node, store).fetch([hash], options)).ok;
    };
    expect(await ask(worker, list)).toBe(false);
    work = runJob(list, spec);
    const stranger = nodeId('stranger');
    replica.apply({ type: 'job-submitted', submitter: stranger, spec: plainJob, taskCount: 1, manifest: list });
    const brought = { entries: await filesOf(own, { a: 'a' }), remarks: [] };
    const { manifest: results } = await recordReceivedResults(
      { store: own, records, replica: new LocalReplica() },
      work,
      brought,
      own.hold(),
    );
    expect([await ask(stranger, list), await ask(stranger, results)]).toEqual([false, false]);
    expect(await ask(worker, list, never)).toBe(true);
    expect((await readOutputList(own, results)).map(({ path }) => path)).toEqual(['a']);
  });

  it('stop being fetched when nobody has them and the attempt ends', async () => {
    exchangeOf(replica.self, own);
    const ending = new AbortController();
    const fetching = exchangeOf(worker, theirs).fetch([contentHash('1'.repeat(64))], {
      sources: () => [replica.self],
      signal: ending.signal,
    });
    ending.abort();
    expect(await fetching).toMatchObject({ ok: false, failure: { code: 'cancelled' } });
  });

  it('come back verified, are placed once their success is in the log, and again after a restart that forgot it', async () => {
    exchangeOf(worker, theirs);
    collector();
    work = runJob(await putManifest(own));
    const folder = join(root, 'results');
    await records.write(work.manifest, { folder, perTask: false });
    const deliveryOf = (): ResultDelivery =>
      new ResultDelivery({
        projectLogs: { recordArriving: async () => undefined },
        runTool: () => Promise.reject(new Error('no job has a view')),
        requestDeferred: async () => true,
        undo: undoStoreIn(root, own),
        pieces: {
          join: () => expect.unreachable('nothing is split'),
          check: () => Promise.resolve(),
          canJoin: async () => true,
          spill: () => expect.unreachable('nothing is split'),
        },
        hasSpaceFor: async () => true,
        ledger: openLedger({ clock: systemClock, home: root, store: own, logger: silentLogger }),
        manifests: new ManifestStore(own),
        self: replica.self,
        replica,
        store: own,
        records,
        clock: systemClock,
        logger: silentLogger,
        changed: () => undefined,
        retainedBlobsExcept: nothingRetained,
        forgotten: async () => undefined,
      });
    const delivery = deliveryOf();
    delivery.start();
    const outputs = await uploader().deliver(
      work,
      { entries: await filesOf(theirs, { 'deep/one.txt': 'one', 'two.txt': 'two' }), remarks: ['one is no file'] },
      theirs.hold(),
      never,
    );
    expect(outputs).toMatchObject({ fileCount: 2, bytes: 6 });
    await expect(readFile(join(folder, 'two.txt'))).rejects.toThrow();
    finish({
      type: 'attempts-finished',
      session,
      results: [{ ...work.key, outcome: { type: 'exited', exitCode: 0 }, outputs }],
    });
    await placed(delivery, work.key);
    expect(await readFile(join(folder, 'deep', 'one.txt'), 'utf8')).toBe('one');
    expect(english(delivery.stateOf(work.key.job)?.remarks)).toEqual(['one is no file']);
    await delivery.stop();
    await rm(folder, { recursive: true });
    await records.write(work.manifest, { folder, perTask: false });
    const again = deliveryOf();
    again.start();
    await placed(again, work.key);
    expect(await readFile(join(folder, 'two.txt'), 'utf8')).toBe('two');
    await again.stop();
  });

  it('have their remarks recorded without duplicates and up to the display limit', async () => {
    const { manifest } = work;
    await records.write(manifest, { folder: root, perTask: false });
    for (let task = 0; task < 30; task++) await records.recordRemarks(manifest, ['the same', `of ${task}`]);
    const remarks = (await records.read(manifest))?.notices.shown ?? [];
    expect(english(remarks.slice(0, 3))).toEqual(['the same', 'of 0', 'of 1']);
    expect(remarks).toHaveLength(remarksMax);
  });

  it('are not accepted from a machine that was not assigned the attempt, nor for a finished attempt', async () => {
    collector();
    const entries = await filesOf(theirs, { 'a.txt': 'a' });
    const stranger = new ResultUploader({
      replica: new LocalReplica(),
      self: nodeId('stranger'),
      store: theirs,
      records,
      rpc: network.rpcOf(nodeId('stranger')),
      clock: systemClock,
      logger: silentLogger,
    });
    expect(await stranger.offer(work, { entries, remarks: [] }, never)).toBeNull();
    const outcome = { type: 'returned', reason: '' } as const;
    replica.apply({ type: 'attempts-finished', session, results: [{ ...work.key, outcome, outputs: null }] });
    await expect(
      failingInEnglish(uploader().deliver(work, { entries, remarks: [] }, theirs.hold(), never)),
    ).rejects.toMatchObject({
      failure: { message: expect.stringContaining('the attempt has ended') },
    });
    expect(await own.has(entries[0]?.hash ?? work.manifest)).toBe(false);
  });

  it('are accepted only if the job asked for them and the rest are reported, whatever the worker claims', async () => {
    exchangeOf(worker, theirs);
    collector();
    const asked = runJob(await putManifest(own));
    await records.write(asked.manifest, { folder: root, perTask: false });
    const entries = await filesOf(theirs, { 'a.txt': 'a', '.profile': 'b', '.ssh/rc': 'c' });
    const outputs = await uploader().deliver(asked, { entries, remarks: ['all is well'] }, theirs.hold(), never);
    expect(outputs).toMatchObject({ fileCount: 1, bytes: 1 });
    expect(await own.has(entries[1]?.hash ?? asked.manifest)).toBe(false);
    expect(english((await records.read(asked.manifest))?.notices.shown)).toEqual([
      `Task ${asked.key.job}.0 returned files that the job did not ask for, which were left out: .profile, .ssh/rc.`,
      'all is well',
    ]);
  });

  it('are sent inline when small, subject to the rate limit of the owner, and fetched if the inline data is wrong', async () => {
    const passed: number[] = [];
    collector({ limit: { pass: async (bytes) => void passed.push(bytes) } });
    const asked = runJob(await putManifest(own));
    await records.write(asked.manifest, { folder: root, perTask: false });
    // The worker does not accept bulk connections yet.
    const small = await filesOf(theirs, { 'a.txt': 'abc' });
    await uploader().deliver(asked, { entries: small, remarks: [] }, theirs.hold(), never);
    expect([await own.missing(small.map(({ hash }) => hash)), passed]).toEqual([new Set(), [4]]);
    exchangeOf(worker, theirs);
    const entries = await filesOf(theirs, { 'a.txt': 'right' });
    const stream = await network.of(worker).open(replica.self, 'collect');
    await writeMessage(stream, { key: asked.key, files: serializeEntries(entries), enclosed: btoa('wrong') });
    const reader = new StreamReader(stream);
    expect([await reader.message(99), await reader.message(999)]).toMatchObject([{ wanted: [] }, { bytes: 5 }]);
    expect(String(unwrapResult(await own.read(entries[0]?.hash ?? asked.manifest, 9)))).toBe('right');
  });

  it('wait while their worker has too many open offers, without blocking other workers', async () => {
    collector();
    const asked = runJob(await putManifest(own));
    const entries = await filesOf(theirs, { 'a.txt': 'a' });
    const ask = { key: asked.key, files: serializeEntries(entries), remarks: [] };
    const offer = async (from: NodeId): Promise<ByteStream> => {
      const stream = await network.of(from).open(replica.self, 'collect');
      await writeMessage(stream, ask);
      return stream;
    };
    const silent = [];
    for (let count = 0; count < 2 * concurrentResultUploadsMax; count++)
      silent.push(await network.of(worker).open(replica.self, 'collect'));
    const offered = await offer(worker);
    const answer = new StreamReader(offered).message(1_000);
    const stranger = new StreamReader(await offer(nodeId('stranger')));
    expect(await stranger.message(1_000)).toMatchObject({ again: true });
    expect(await Promise.race([answer, settled()])).toBeUndefined();
    silent[0]?.abort('it broke off');
    expect(await answer).toHaveProperty('wanted');
    offered.abort('enough is known');
  });

  it('arrive once the disk has space, and until then their job reports what it waits for', async () => {
    exchangeOf(worker, theirs);
    let free = 50_000;
    const said: string[] = [];
    collector({
      hasSpaceFor: (bytes) => Promise.resolve(bytes <= free),
      setWaitReason: (job, reason) => {
        said.push(`${job}: ${english(reason)}`);
        free = 150_000;
      },
    });
    const asked = runJob(await putManifest(own));
    await records.write(asked.manifest, { folder: root, perTask: false });
    const entries = await filesOf(theirs, { 'a.txt': 'a'.repeat(102_400) });
    const outputs = await uploader().deliver(asked, { entries, remarks: [] }, theirs.hold(), never);
    expect(outputs).toMatchObject({ fileCount: 1, bytes: 102_400 });
    const { job } = asked.key;
    expect(said).toEqual([
      `${job}: Task ${job}.0 has 100.0 KiB of results: free some space on this disk for them.`,
      `${job}: `,
    ]);
    // A blob that is already stored needs no space.
    free = 0;
    expect(await uploader().deliver(asked, { entries, remarks: [] }, theirs.hold(), never)).toEqual(outputs);
  });

  it('are checked against the worker’s copy of the manifest when the submitter has lost its own', async () => {
    collector();
    exchangeOf(worker, theirs);
    const asked = runJob(await putManifest(theirs));
    const entries = await filesOf(theirs, { 'a.txt': 'a', '.profile': 'b' });
    const outputs = await uploader().deliver(asked, { entries, remarks: [] }, theirs.hold(), never);
    expect(outputs).toMatchObject({ fileCount: 1 });
  });

  it('leave output tails with the submitter up to its limit per job', async () => {
    const tails = keptTails(500);
    collector({ tails });
    const say = async (of: AttemptWork, count: number): Promise<string | undefined> => {
      const stream = await network.of(worker).open(replica.self, 'tail');
      const base64 = Buffer.alloc(count, 'x').toString('base64');
      await writeMessage(stream, { key: of.key, stdout: { totalBytes: count, base64 }, stderr: null, more: [] });
      await new StreamReader(stream).message(1_000);
      return (await tails.get(of.key))?.stdout?.totalBytes.toString();
    };
    expect(await say(work, 300)).toBe('300');
    expect(await say(work, 200)).toBe('200');
    expect(await say(work, 400)).toBe('200');
    expect(await say(runJob(), 300)).toBe('300');
  });

  it('leave with the submitter only the tails of attempts that were given to their sender', async () => {
    const tails = keptTails();
    collector({ tails });
    const say = async (from: NodeId, [first, ...more]: readonly AttemptKey[]): Promise<unknown> => {
      const stream = await network.of(from).open(replica.self, 'tail');
      await writeMessage(stream, { key: first, left: ['a'], more: more.map((key) => ({ key, left: ['b'] })) });
      return new StreamReader(stream).message(1_000);
    };
    const keys = [work.key, { ...work.key, attempt: 2 }, runJob().key];
    const kept = () => Promise.all(keys.map(async (key) => (await tails.get(key))?.left));
    await say(nodeId('third'), keys);
    expect(await kept()).toEqual([undefined, undefined, undefined]);
    expect(await say(worker, keys)).toEqual({ taken: 3 });
    expect(await kept()).toEqual([['a'], undefined, ['b']]);
    const ahead = { ...work.key, token: (work.key.token + 100) as AttemptKey['token'] };
    expect(await say(worker, [work.key, ahead])).toEqual({ again: true });
  });

  it('leave the output tail with the submitter, where it can be read when the worker is gone or has deleted it', async () => {
    const tails = keptTails();
    collector({ tails });
    const folder = attemptFolder(join(root, 'attempts'), work.key);
    await mkdir(folder.root, { recursive: true });
    await writeFile(folder.stdout, `${'x'.repeat(100_000)}the end ü`, { flush: true });
    await writeFile(folder.stderr, '');
    logsOf(worker, tails);
    const outputReader = logsOf(replica.self, tails);
    const ask = { stream: 'stdout', offset: 99_999, bytesMax: 10, waitMs: 0, hold: false, encoding: 'text' } as const;
    expect(await outputReader.read(work.key, worker, ask, never)).toMatchObject({
      text: 'xthe end ',
      nextOffset: 100_008,
      source: 'worker',
      ended: false,
    });
    const around = { outputFiles, rpc: network.rpcOf(worker), clock: systemClock, logger: silentLogger };
    new TailSender({ ...around, self: worker, isAway: () => false }).send(work, folder, false);
    while ((await tails.get(work.key)) === null) await settled();
    network.cut.add(worker);
    const tail = await outputReader.read(work.key, worker, { ...ask, offset: 0, bytesMax: 100_000 }, never);
    expect(tail).toMatchObject({
      source: 'tail',
      totalBytes: 100_010,
      nextOffset: 100_010,
      ended: true,
      missingBytes: 100_010 - 65_536,
    });
    expect(tail.text.endsWith('the end ü')).toBe(true);
    network.cut.delete(worker);
    replica.apply({ type: 'tasks-cancelled', job: work.key.job, indices: null, by: 'me', reason: '' });
    await pruneAttemptFolders(join(root, 'attempts'), () => false, Infinity);
    expect(await outputReader.read(work.key, worker, ask, never)).toMatchObject({ source: 'tail', text: 'xthe end ' });
    await tails.forget(work.key.job);
    expect(await outputReader.read(work.key, worker, { ...ask, offset: 0 }, never)).toMatchObject({
      droppedBytes: 100_010,
    });
  });

  it('deliver binary output unchanged, and wake a waiting reader when the attempt ends', async () => {
    const folder = attemptFolder(join(root, 'attempts'), work.key);
    const all = Buffer.from(Array.from({ length: 200_000 }, (_, at) => (at * 7) % 256));
    await mkdir(folder.root, { recursive: true });
    await writeFile(folder.stdout, all);
    const there = logsOf(worker);
    const here = logsOf(replica.self);
    const ask = {
      stream: 'stdout',
      offset: 1,
      bytesMax: 1_000_000,
      waitMs: 0,
      hold: false,
      encoding: 'base64',
    } as const;
    for (const outputReader of [there, here]) {
      const chunk = await outputReader.read(work.key, worker, ask, never);
      expect(Buffer.from(chunk.base64 ?? '', 'base64').equals(all.subarray(1))).toBe(true);
      expect(chunk).toMatchObject({ text: '', nextOffset: 200_000, totalBytes: 200_000 });
    }
    const waiting = here.read(work.key, worker, { ...ask, offset: 200_000, waitMs: 20_000 }, never);
    await settled();
    replica.apply({ type: 'tasks-cancelled', job: work.key.job, indices: null, by: 'me', reason: '' });
    expect(await waiting).toMatchObject({ nextOffset: 200_000 });
  });

  it('give the output of a private job to its submitter only, whoever asks the worker', async () => {
    const { key } = runJob(undefined, { ...plainJob, private: true });
    const folder = attemptFolder(join(root, 'attempts'), key);
    await mkdir(folder.root, { recursive: true });
    await writeFile(folder.stdout, 'dear diary');
    logsOf(worker);
    const ask = { stream: 'stdout', offset: 0, bytesMax: 100, waitMs: 0, hold: false } as const;
    const { bytes } = await logsOf(replica.self).readPiece(key, worker, ask, never);
    expect(Buffer.from(bytes).toString()).toBe('dear diary');
    await expect(failingInEnglish(logsOf(nodeId('other')).readPiece(key, worker, ask, never))).rejects.toMatchObject({
      failure: { message: 'the request was refused' },
    });
  });

  async function placed(delivery: ResultDelivery, key: AttemptKey): Promise<void> {
    const deadline = performance.now() + 5_000;
    while (delivery.stateOf(key.job)?.delivered !== 1) {
      if (performance.now() > deadline) throw new Error(`not delivered: ${JSON.stringify(delivery.stateOf(key.job))}`);
      await settled();
    }
  }
});
