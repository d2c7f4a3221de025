/** A node that delivers the results of its jobs, with a log of its own and imitated workers. */
import { mkdir, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect } from 'vitest';
import { unwrapResult } from '../../../../../shared/domain/failure.ts';
import { contentHash, sessionId, type JobId } from '../../../../../shared/domain/ids.ts';
import type { AttemptOutcome, JobSpec, StagedEntry, TaskItem } from '../../../../../shared/domain/task.ts';
import { openContentStore } from '../../../../../src-main/adapters/disk/file-content-store.ts';
import { systemClock } from '../../../../../src-main/adapters/system/system-clock.ts';
import type { SubmissionRecord } from '../../../../../src-main/formats/job-records.ts';
import { serializeEntries, stagedFile } from '../../../../../src-main/formats/staged-entries.ts';
import type { ContentStore } from '../../../../../src-main/ports/content-store.ts';
import { openLedger } from '../../../../../src-main/services/files/ledger/ledger.ts';
import { encodeManifest } from '../../../../../src-main/services/files/manifests/manifest-codec.ts';
import { ManifestStore } from '../../../../../src-main/services/files/manifests/manifest-store.ts';
import {
  ResultDelivery,
  type ResultDeliveryOptions,
} from '../../../../../src-main/services/files/results/result-delivery.ts';
import { recordReceivedResults } from '../../../../../src-main/services/files/results/transport/result-uploader.ts';
import { SubmissionRecords } from '../../../../../src-main/services/files/results/records/submission-records.ts';
import { LocalReplica, nothingRetained, plainJob, settled, silentLogger, undoStoreIn } from '../../fakes.ts';

const session = sessionId('self#aa.1');
const good: AttemptOutcome = { type: 'exited', exitCode: 0 };

export let root: string;
export let folder: string;
export let store: ContentStore;
export let records: SubmissionRecords;
export let replica: LocalReplica;
export let delivery: ResultDelivery;
let submissions = 0;

/** Gives each test a new node, whose parts are the variables above. */
export function useSubmitter(): void {
  beforeEach(async () => {
    root = await mkdtemp(join(tmpdir(), 'skein-results-'));
    folder = join(root, 'out');
    await mkdir(folder);
    await reopenStore();
    records = new SubmissionRecords(join(root, 'submissions'));
    replica = new LocalReplica();
    const capacity = { slots: 4, os: 'linux', arch: 'x64', memoryBytes: 1, accepts: { from: 'everyone' } } as const;
    replica.apply({ type: 'session-opened', session, node: replica.self, name: 'w', ttlMs: 1_000, capacity });
    delivery = deliveryOf();
    delivery.start();
  });

  afterEach(async () => {
    await delivery.stop();
    await rm(root, { recursive: true, force: true });
  });
}

const deliveryOf = (other: Partial<ResultDeliveryOptions> = {}): ResultDelivery =>
  new ResultDelivery({
    projectLogs: { recordArriving: async () => undefined },
    runTool: () => Promise.reject(new Error('no job has a view')),
    undo: undoStoreIn(root, store),
    pieces: {
      join: () => expect.unreachable('nothing is split'),
      check: () => Promise.resolve(),
      canJoin: async () => true,
      spill: () => expect.unreachable('nothing is split'),
    },
    requestDeferred: async () => true,
    hasSpaceFor: async () => true,
    ledger: openLedger({ clock: systemClock, home: root, store, logger: silentLogger }),
    manifests: new ManifestStore(store),
    self: replica.self,
    replica,
    store,
    records,
    clock: systemClock,
    logger: silentLogger,
    changed: () => undefined,
    retainedBlobsExcept: nothingRetained,
    forgotten: async () => undefined,
    ...other,
  });

export function restart(other?: Partial<ResultDeliveryOptions>): void {
  records = new SubmissionRecords(join(root, 'submissions'));
  delivery = deliveryOf(other);
  delivery.start();
}

export async function reopenStore(): Promise<void> {
  store = unwrapResult(await openContentStore(join(root, 'store')));
}

export const file = async (path: string, text: string): Promise<StagedEntry> =>
  stagedFile({ path, mode: 0o640, modifiedMs: 5_000 }, unwrapResult(await store.putBytes(Buffer.from(text))));

interface DeliverOptions extends Partial<SubmissionRecord> {
  readonly items?: readonly TaskItem[];
  /** A task count above the number of finished tasks makes this a large job over a range of numbers. */
  readonly taskCount?: number;
  /** How many delivered results to wait for; all by default. */
  readonly delivered?: number;
  readonly outcome?: AttemptOutcome;
  /** The output list that the worker reports in the log, in place of the one that the submitter accepted. */
  readonly reported?: readonly StagedEntry[];
  /** The results stay on their worker, which reports this size. */
  readonly bytesOnWorker?: number;
  readonly spec?: JobSpec;
}

/** Submits a job whose tasks finish with `outputs`, and resolves once those are in the result folder. */
export async function deliver(
  outputs: readonly (readonly StagedEntry[])[],
  asked: DeliverOptions = {},
): Promise<JobId> {
  const {
    items,
    taskCount = outputs.length,
    delivered = outputs.length,
    outcome = good,
    reported,
    bytesOnWorker,
    spec = plainJob,
    ...record
  } = asked;
  const about =
    taskCount > outputs.length
      ? { items: [], long: { type: 'range', from: 0, step: 1, count: taskCount } as const }
      : { items: items ?? outputs.map((_, index) => ({ index, inputs: [] })) };
  const document = encodeManifest({ version: 1, submission: String(submissions++), shared: [], ...about }, null);
  const manifest = unwrapResult(await store.putBytes(document)).hash;
  await records.write(manifest, { folder, perTask: false, named: true, overwrite: false, ...record });
  const accepted = replica.apply({ type: 'job-submitted', submitter: replica.self, spec, manifest, taskCount });
  if (accepted.type !== 'job-accepted') throw new Error('the job was refused');
  const { job } = accepted;
  for (const [index, entries] of outputs.entries()) {
    const assignment = { job, index, attempt: 1, node: replica.self, session, reason: 'test' };
    replica.apply({ type: 'tasks-assigned', assignments: [assignment] });
    const token = replica.state().tasks.task(job, index)?.attempts[0]?.token;
    if (token === undefined) throw new Error('the attempt was not assigned');
    const key = { job, index, attempt: 1, token };
    if (bytesOnWorker !== undefined) {
      const away = { manifest: contentHash('7'.repeat(64)), fileCount: 1, bytes: bytesOnWorker };
      replica.apply({ type: 'attempts-finished', session, results: [{ ...key, outcome, outputs: away }] });
      continue;
    }
    const brought = await recordReceivedResults(
      { store, records, replica: new LocalReplica() },
      { manifest, key, spec, submitter: replica.self },
      { entries, remarks: [] },
      store.hold(),
    );
    const list = reported === undefined ? null : JSON.stringify(serializeEntries(reported));
    const said =
      list === null ? brought : { ...brought, manifest: unwrapResult(await store.putBytes(Buffer.from(list))).hash };
    const result = { ...key, outcome, outputs: outcome === good ? said : null };
    replica.apply({ type: 'attempts-finished', session, results: [result] });
  }
  await until(() => delivery.stateOf(job)?.delivered === delivered);
  return job;
}

export async function until(isSo: () => boolean): Promise<void> {
  const deadline = performance.now() + 20_000;
  while (!isSo()) {
    if (performance.now() > deadline) throw new Error(`it never came to this: ${String(isSo)}`);
    await settled();
  }
}

export const readResult = (path: string): Promise<string> => readFile(join(folder, path), 'utf8');

/** Names and modes in the central directory of a ZIP file (APPNOTE 4.3.12), each byte of a name as one character. */
export function namesIn(archive: Buffer): [string, number][] {
  const names: [string, number][] = [];
  const end = archive.length - 22;
  for (let at = archive.readUInt32LE(end + 16); at < end; at += 46 + archive.readUInt16LE(at + 28))
    names.push([
      archive.toString('latin1', at + 46, at + 46 + archive.readUInt16LE(at + 28)),
      archive.readUInt16LE(at + 40),
    ]);
  return names;
}
