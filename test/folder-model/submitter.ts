/**
 * The submitting node of the model: the real code that decides about a job's files and writes them. Only the job log
 * and the workers are faked.
 */
import { hash } from 'node:crypto';
import { join } from 'node:path';
import { ok, unwrapResult } from '../../shared/domain/failure.ts';
import { contentHash, jobId, wallTime } from '../../shared/domain/ids.ts';
import type { JobManifest, JobSpec, ResultEntry, StagedEntry } from '../../shared/domain/task.ts';
import { english } from '../../shared/language/message.ts';
import { openContentStore } from '../../src-main/adapters/disk/file-content-store.ts';
import { systemClock } from '../../src-main/adapters/system/system-clock.ts';
import { supportedLevel } from '../../src-main/core/levels/feature-levels.ts';
import type { Job } from '../../src-main/core/tasks/job.ts';
import type { ContentStore } from '../../src-main/ports/content-store.ts';
import { UndoStore } from '../../src-main/services/files/history/undo-store.ts';
import { openLedger } from '../../src-main/services/files/ledger/ledger.ts';
import { describeChanges } from '../../src-main/services/files/results/change-notices.ts';
import { type ChangeAction, FolderChanges } from '../../src-main/services/files/results/folder-changes.ts';
import { ResultPlacer } from '../../src-main/services/files/results/placing/result-placer.ts';
import type { ResultsJob } from '../../src-main/services/files/results/placing/results-job.ts';
import { deliveryPolicyOf } from '../../src-main/formats/delivery-policy.ts';
import { earlierDelivery } from '../../src-main/formats/stored-submission.ts';
import { SubmissionRecords } from '../../src-main/services/files/results/records/submission-records.ts';
import { disk } from './faulty-disk.ts';
import { afterRunning, type GeneratedJob } from './generated-jobs.ts';
import { differingNames, isSameEntry, type Tree, type TreeEntry } from './tree.ts';

interface LoggedTask {
  readonly index: number;
  readonly attempts: readonly { readonly number: number; readonly state: string }[];
  state: string;
}

export interface SubmittedJob extends Omit<ResultsJob, 'record'> {
  readonly generated: GeneratedJob;
  readonly files: JobManifest;
  readonly tasks: readonly LoggedTask[];
  /** What each task has returned, with null for what it has deleted. */
  readonly differences: readonly ReadonlyMap<string, TreeEntry | null>[];
  readonly remarks: string[];
}

const logger = { debug() {}, info() {}, warn() {}, error() {} };

export class Submitter {
  /** The limit for the undo store's copies. */
  roomBytes = Infinity;
  /** How far the node's clock is ahead of the disk's. */
  clockAheadMs = 0;
  /** Whether the workers have another system or processor. */
  hasForeignWorkers = false;
  /** Where the user runs `apply` and `undo`. */
  cwd: string;
  /** The jobs that have left the job log. */
  readonly removed = new Set<SubmittedJob>();
  readonly #home: string;
  readonly #folder: string;
  /** The job log outlives a crash. */
  readonly #jobs = new Map<number, SubmittedJob>();
  #node!: Awaited<ReturnType<Submitter['open']>>;

  constructor(home: string, folder: string) {
    this.#home = home;
    this.#folder = folder;
    this.cwd = folder;
  }

  get store(): ContentStore {
    return this.#node.store;
  }

  /** Forgets everything that is not on disk. */
  async start(): Promise<void> {
    this.#node = await this.open();
    await this.#node.changes.recover();
  }

  async stop(): Promise<void> {
    await this.#node.ledger.close().catch(() => undefined);
  }

  async open() {
    const home = this.#home;
    const store = unwrapResult(await openContentStore(join(home, 'content')));
    const records = new SubmissionRecords(join(home, 'submissions'));
    const clock = { ...systemClock, wall: () => wallTime(systemClock.wall() + this.clockAheadMs) };
    const ledger = openLedger({ home, store, clock, logger });
    const makeRoom = async (bytes: number) => bytes === 0 || !disk.isHomeFull;
    const undo = new UndoStore({ home, store, clock, logger, makeRoom, limitBytes: () => this.roomBytes });
    const manifests = {
      read: async (wanted: string) => this.#all().find(({ manifest }) => manifest === wanted)?.files,
    };
    const placer = new ResultPlacer({
      projectLogs: { recordArriving: async () => undefined },
      runTool: () => Promise.reject(new Error('no job has a view')),
      store,
      records,
      ledger,
      undo,
      clock,
      logger,
      manifests: manifests as never,
    });
    const options = { store, records, undo, logger, replica: this.#replica() };
    const changes = new FolderChanges(options, placer, async (job, name, paths) => {
      const task = await this.#endedTask(job, Number.parseInt(name));
      this.#jobs.get(job.id)!.remarks.push(...english(await placer.placePostponed(job, task, paths)));
    });
    return { store, records, ledger, placer, changes };
  }

  /** Runs the job's tasks on copies of `folder`, and stores their results. */
  async submit(generated: GeneratedJob, folder: Tree, submittedAt: number): Promise<SubmittedJob> {
    const { store, records, ledger } = this.#node;
    const { form, tasks, sharedInputs, apply, overwrite, isSentFromElsewhere } = generated;
    const id = jobId(this.#jobs.size + 1);
    const inputAt = (name: string): TreeEntry => {
      const entry = folder.get(name)!;
      return isSentFromElsewhere && entry.type === 'file' ? { ...entry, text: `elsewhere ${name}\n` } : entry;
    };
    const subtree = (names: readonly string[]): Tree => new Map(names.map((name) => [name, inputAt(name)]));
    const differences = tasks.map(({ ownInputs, operations }) => {
      const given = subtree([...sharedInputs, ...ownInputs]);
      const left = afterRunning(given, operations);
      const changed = differingNames(
        given,
        left,
        (one, other) => isSameEntry(one, other) && one?.modifiedMs === other?.modifiedMs,
      );
      return new Map(changed.sort().map((name) => [name, left.get(name) ?? null]));
    });
    const items = [];
    for (const [index, { ownInputs }] of tasks.entries())
      items.push({ index, inputs: await stage(subtree(ownInputs), store), file: ownInputs[0] });
    const returned = differences.flatMap((difference) => [...difference].filter(([, entry]) => entry !== null));
    const named = returned
      .filter(([, entry]) => form === 'named' || entry?.leftover !== undefined)
      .map(([name]) => name);
    const spec = {
      name: generated.command,
      argv: [generated.command],
      env: {},
      lock: generated.lock ?? null,
      outputs: [...new Set(named)],
      ...(form !== 'named' && { createdFiles: true }),
      ...(form === 'project' && { workdir: '' }),
    } as unknown as JobSpec;
    const job: SubmittedJob = {
      id,
      spec,
      generated,
      differences,
      taskCount: tasks.length,
      submittedAt: wallTime(Math.floor(submittedAt)),
      knownSince: systemClock.now(),
      manifest: contentHash(hash('sha256', String(id))),
      files: {
        version: 1,
        submission: '',
        shared: await stage(subtree(sharedInputs), store),
        items,
        returnsEdits: apply,
        workspace: { root: this.#folder, ignore: { exclude: [], git: [], staying: [] }, setupDir: '', setupKey: '' },
      },
      tasks: tasks.map(({ hasFailed }, index) => {
        const state = hasFailed ? 'failed' : 'succeeded';
        return { index, state, attempts: [{ number: 1, state }] };
      }),
      remarks: [],
    };
    this.#jobs.set(id, job);
    await records.write(job.manifest, {
      folder: this.#folder,
      existing: this.#folder,
      perTask: false,
      policy: deliveryPolicyOf(job, {
        apply,
        overwrite,
        isApartFromInputs: isSentFromElsewhere,
        exceptions: generated.isEarlier ? earlierDelivery : undefined,
        mergesSameEdits: false,
        holdsInputs: !isSentFromElsewhere,
        placesFailedResults: form === 'project' && tasks.length === 1,
        keepsOriginals: !apply,
        isOnTerminal: false,
        isList: tasks.length > 1,
        hasResultQueue: false,
      }),
      submittedAt: submittedAt + this.clockAheadMs,
      order: await ledger.ordinals.next(),
      umask: 0o022,
      sentFrom: { folder: isSentFromElsewhere ? '/elsewhere' : this.#folder, except: [] },
      isSingle: tasks.length === 1,
      outsideFolder: generated.namesOutsideFolder ? '/archive' : undefined,
      appended: {
        merged: [...generated.appendsTo].filter(() => tasks.length > 1),
        kept: [...generated.appendsTo],
        replaced: [],
        read: [],
      },
    });
    for (const [index, difference] of differences.entries()) {
      const present: Tree = new Map(
        [...difference].flatMap(([name, entry]) => (entry === null ? [] : [[name, entry]])),
      );
      const deleted = [...difference].flatMap(([path, entry]) =>
        entry === null ? ({ type: 'deleted', path } as const) : [],
      );
      const list: ResultEntry[] = [...(await stage(present, store)), ...deleted];
      await records.recordReceived(job.manifest, `${index}#1`, { list, remarks: [] });
    }
    return job;
  }

  /** With `isRepeated`, as if the record that the results are delivered had been lost. */
  async deliver(job: SubmittedJob, index: number, { isRepeated = false } = {}): Promise<void> {
    const resultsJob = await this.#withRecord(job);
    if (resultsJob.record.delivered.has(`${index}#1`) && !isRepeated) return;
    const { remarks } = await this.#node.placer.place(resultsJob, await this.#endedTask(resultsJob, index));
    if (disk.hasCrashed) return;
    job.remarks.push(...english(remarks));
    await this.#node.records.recordDelivered(job.manifest, `${index}#1`);
  }

  /** Another attempt of a task, whose results have other content. */
  async receiveAgain(job: SubmittedJob, index: number, results: Tree): Promise<void> {
    const list = await stage(results, this.#node.store);
    await this.#node.records.recordReceived(job.manifest, `${index}#1`, { list, remarks: [] });
  }

  async settle(job: SubmittedJob): Promise<void> {
    const resultsJob = await this.#withRecord(job);
    this.#node.placer.forget(resultsJob.record);
    await this.#node.changes.settle(resultsJob);
  }

  /** The job's summary, and whether its exit code is 0. */
  async summaryOf(job: SubmittedJob) {
    const { settlement } = (await this.#withRecord(job)).record;
    const notices = settlement?.notices ?? [];
    const hasError = notices.some(({ kind }) => kind === 'not-written');
    return {
      notices,
      unfinished: settlement?.unfinished,
      remarks: job.remarks,
      text: [...job.remarks, ...english(describeChanges(job.id, settlement))].join('\n'),
      isSuccess: !hasError && job.tasks.every(({ state }) => state === 'succeeded'),
    };
  }

  /** Stores the remarks of the deliveries so far in the job's record, as the node does. */
  recordRemarks(job: SubmittedJob): Promise<void> {
    return this.#node.records.recordRemarks(job.manifest, job.remarks);
  }

  /** The remarks that are stored in the job's record, such as those of recovery. */
  async noticesOf(job: SubmittedJob): Promise<readonly string[]> {
    return english((await this.#withRecord(job)).record.notices.shown);
  }

  change(job: SubmittedJob, action: ChangeAction, isPreview = false, isForced = false) {
    const logged = this.removed.has(job) ? null : this.#logged(job.id);
    return this.#node.changes.run(job.id, logged, { action, isPreview, isForced, cwd: this.cwd });
  }

  latestChange(): Promise<number | null> {
    return this.#node.changes.latestIn(this.cwd);
  }

  async #withRecord(job: SubmittedJob): Promise<ResultsJob> {
    return { ...job, record: (await this.#node.records.read(job.manifest))! };
  }

  async #endedTask({ id, manifest }: ResultsJob, index: number) {
    const name = `${index}#1`;
    const list = (await this.#node.records.listOf(manifest, name))!;
    const failed = this.#jobs.get(id)!.generated.tasks[index]!.hasFailed;
    return { index, name, list, failed, isFromWindows: false, isForeign: this.hasForeignWorkers };
  }

  #all(): SubmittedJob[] {
    return [...this.#jobs.values()];
  }

  #logged(id: number): Job {
    const job = this.#jobs.get(id)!;
    const counts = { succeeded: job.tasks.filter(({ state }) => state === 'succeeded').length };
    const state = counts.succeeded === job.taskCount ? 'succeeded' : 'failed';
    return { ...job, submitter: 'self', counts, state, endedAt: 1 } as unknown as Job;
  }

  #replica() {
    const tasks = {
      job: (id: number) => this.#logged(id),
      task: (id: number, index: number) => this.#jobs.get(id)?.tasks[index] ?? null,
      tasksPage: (id: number, _offset: number, _limit: number, wanted: string) => ({
        tasks: this.#jobs.get(id)!.tasks.filter(({ state }) => state === wanted),
      }),
    };
    const propose = async ({ type, job, attempts }: { type: string; job: number; attempts: { index: number }[] }) => {
      const state = type === 'results-accepted' ? 'succeeded' : 'failed';
      if (!disk.hasCrashed) for (const { index } of attempts) tasks.task(job, index)!.state = state;
      return ok(null);
    };
    return { state: () => ({ tasks, levels: { level: supportedLevel } }), propose } as never;
  }
}

/** Packs the files into one blob. */
async function stage(tree: Tree, store: ContentStore): Promise<StagedEntry[]> {
  const texts = [...tree.values()].map(({ type, text }) => (type === 'file' ? text : ''));
  const pack = unwrapResult(await store.putBytes(Buffer.from(texts.join(''), 'latin1')));
  return [...tree].map(([path, { type, text, mode, modifiedMs, leftover }], index): StagedEntry => {
    if (type === 'link') return { type, path, target: text };
    if (type === 'folder') return { type, path, mode, modifiedMs };
    const at = texts.slice(0, index).join('').length;
    return { type, path, mode, modifiedMs, leftover, hash: pack.hash, at, bytes: text.length };
  });
}
