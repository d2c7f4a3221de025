import { mkdir, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { storePlan } from '../../src-main/services/jobs/submit/store/store-plan.ts';
import fc from '../seeded-check.ts';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { unwrapResult } from '../../shared/domain/failure.ts';
import { nodeId, sessionId } from '../../shared/domain/ids.ts';
import { openContentStore } from '../../src-main/adapters/disk/file-content-store.ts';
import { systemClock } from '../../src-main/adapters/system/system-clock.ts';
import type { ContentStore } from '../../src-main/ports/content-store.ts';
import { removeTree, makeTemporaryFolder } from '../../src-main/os/own-folders.ts';
import { attemptFolder } from '../../src-main/services/files/task-folders/attempt-folder.ts';
import { changesInNewFolder } from '../../src-main/services/files/task-changes/new-folder-changes.ts';
import { storeResults } from '../../src-main/services/files/task-changes/store-results.ts';
import { ResultDownloader } from '../../src-main/services/files/results/transport/result-downloader.ts';
import { TailStore } from '../../src-main/services/files/results/transport/tail-store.ts';
import { BlobExchange } from '../../src-main/services/files/transfer/blob-exchange.ts';
import { ResultUploader } from '../../src-main/services/files/results/transport/result-uploader.ts';
import { ResultDelivery } from '../../src-main/services/files/results/result-delivery.ts';
import { openLedger } from '../../src-main/services/files/ledger/ledger.ts';
import { ManifestStore } from '../../src-main/services/files/manifests/manifest-store.ts';
import { readManifest } from '../../src-main/services/files/manifests/manifest-codec.ts';
import { filesOf } from '../../src-main/formats/staged-entries.ts';
import { SubmissionRecords } from '../../src-main/services/files/results/records/submission-records.ts';
import { WorkFolders } from '../../src-main/services/files/task-folders/work-folders.ts';
import {
  pacing,
  LocalReplica,
  nothingRetained,
  plainJob,
  unlimitedDiskSpace,
  quietTransfers,
  settled,
  silentLogger,
  emptyTable,
  undoStoreIn,
} from '../unit/services/fakes.ts';
import { StreamSwitch } from '../unit/services/paired-streams.ts';
import { describeTree, growTree, randomTree } from './random-trees.ts';
import { planOnDisk } from '../unit/services/jobs/submit/plan-on-disk.ts';

const worker = nodeId('worker');
const session = sessionId('worker#aa.1');
const never = new AbortController().signal;

let root: string;
let runs = 0;
let own: ContentStore;
let theirs: ContentStore;
let records: SubmissionRecords;
let uploader: ResultUploader;
let fetching: BlobExchange;
let delivery: ResultDelivery;
let manifests: ManifestStore;
const replica = new LocalReplica();

/** Sets up a submitter and a worker with separate stores, connected by streams. */
beforeAll(async () => {
  root = await makeTemporaryFolder('trees');
  own = unwrapResult(await openContentStore(join(root, 'own')));
  theirs = unwrapResult(await openContentStore(join(root, 'theirs')));
  records = new SubmissionRecords(join(root, 'submissions'));
  const network = new StreamSwitch();
  const jobs = () => replica.state().tasks.jobs();
  const common = { records, replica, clock: systemClock, logger: silentLogger, jobs };
  const at = (self: typeof worker, store: ContentStore) => {
    const ends = {
      ...common,
      self,
      store,
      manifests: new ManifestStore(store),
      rpc: network.rpcOf(self),
      bulk: network.bulkConnectionsOf(self),
    };
    return { ...ends, exchange: new BlobExchange({ roleOf: () => 'worker', ...pacing(), ...ends, ...emptyTable }) };
  };
  const here = at(replica.self, own);
  const there = at(worker, theirs);
  fetching = there.exchange;
  manifests = here.manifests;
  uploader = new ResultUploader(there);
  new ResultDownloader({
    ...here,
    tails: new TailStore(join(root, 'tails'), silentLogger),
    transferProgress: quietTransfers(systemClock),
    ...unlimitedDiskSpace,
  });
  delivery = new ResultDelivery({
    projectLogs: { recordArriving: async () => undefined },
    runTool: () => Promise.reject(new Error('no job has a view')),
    requestDeferred: async () => true,
    undo: undoStoreIn(root, here.store),
    pieces: {
      join: () => expect.unreachable('nothing is split'),
      check: () => Promise.resolve(),
      canJoin: async () => true,
      spill: () => expect.unreachable('nothing is split'),
    },
    hasSpaceFor: async () => true,
    ...here,
    ledger: openLedger({ ...here, home: root }),
    changed: () => undefined,
    retainedBlobsExcept: nothingRetained,
    forgotten: async () => undefined,
  });
  delivery.start();
  const capacity = { slots: 4, os: 'linux', arch: 'x64', memoryBytes: 1, accepts: { from: 'everyone' } } as const;
  replica.apply({ type: 'session-opened', session, node: worker, name: 'w', ttlMs: 1_000, capacity });
});

afterAll(async () => {
  await delivery.stop();
  await removeTree(root);
});

/** Sends the folder `in` to the worker, whose task renames it to `out`, and waits until `out` is delivered. */
async function roundTrip(cwd: string): Promise<void> {
  const asked = { argv: ['mv', 'in', 'out'], env: {}, cwd, inputs: ['in'], outputs: ['out'], retries: 0, slots: 1 };
  const plan = await planOnDisk({ ...asked, policy: 'least-loaded' }, own.statReader);
  const { hash: manifest } = await storePlan(
    plan,
    { store: own, manifests, clock: systemClock },
    { hold: own.hold(), signal: never, submitter: replica.self },
  );
  await records.write(manifest, { folder: cwd, perTask: false });
  const accepted = replica.apply({
    type: 'job-submitted',
    submitter: replica.self,
    spec: plainJob,
    taskCount: 1,
    manifest,
  });
  if (accepted.type !== 'job-accepted') throw new Error('the job was refused');
  const { job } = accepted;
  const assignment = { job, index: 0, attempt: 1, node: worker, session, reason: 'test' };
  replica.apply({ type: 'tasks-assigned', assignments: [assignment] });
  const token = replica.state().tasks.task(job, 0)?.attempts[0]?.token;
  if (token === undefined) throw new Error('the attempt was not assigned');
  const key = { job, index: 0, attempt: 1, token };

  const from = { sources: () => [replica.self], signal: never };
  unwrapResult(await fetching.fetch([manifest], from));
  const { shared: inputs } = await readManifest(theirs, manifest);
  unwrapResult(
    await fetching.fetch(
      filesOf(inputs).map((file) => file.hash),
      from,
    ),
  );
  const folder = attemptFolder(join(root, 'attempts'), key);
  const folders = new WorkFolders({ store: theirs, clock: systemClock, logger: silentLogger });
  await folders.prepare(folder, { submitter: replica.self, shared: inputs, own: [] });
  await rename(join(folder.work, 'in'), join(folder.work, 'out'));
  const hold = theirs.hold();
  const request = { patterns: ['out'], ifUnmatched: 'fail', followsLinksOutside: true } as const;
  const changes = await changesInNewFolder(folder.work, { inputs, outputs: request, startedAt: 0, store: theirs });
  const rules = { alsoReturns: 'nothing', listsAbsent: false, mayMove: true } as const;
  const outputs = await storeResults(changes, rules, { store: theirs, hold });
  const work = { key, session, submitter: replica.self, spec: plainJob, taskCount: 1, manifest };
  const brought = await uploader.deliver(work, outputs, hold, never);
  const result = { ...key, outcome: { type: 'exited', exitCode: 0 } as const, outputs: brought };
  replica.apply({ type: 'attempts-finished', session, results: [result] });
  const deadline = performance.now() + 10_000;
  while (delivery.stateOf(job)?.delivered !== 1) {
    const state = delivery.stateOf(job);
    if (state?.error !== '' || performance.now() > deadline) throw new Error(`not back: ${JSON.stringify(state)}`);
    await settled();
  }
}

it('a folder comes back from another machine as it was sent, apart from the umask', async () => {
  await fc.assert(
    fc.property(randomTree, async (nodes) => {
      const cwd = join(root, `run-${runs++}`);
      await mkdir(join(cwd, 'in'), { recursive: true });
      await growTree(join(cwd, 'in'), nodes);
      await roundTrip(cwd);
      expect(await describeTree(join(cwd, 'out'))).toEqual(await describeTree(join(cwd, 'in'), process.umask()));
    }),
    { seed: 20_261_218, numRuns: 15, endOnFailure: true },
  );
}, 60_000);
