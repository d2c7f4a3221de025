import { join } from 'node:path';
import { contentHash, type ContentHash } from '../../../../../shared/domain/ids.ts';
import { parseJson } from '../../../../../shared/domain/json.ts';
import type { JobManifest, ResultEntry } from '../../../../../shared/domain/task.ts';
import { english, type Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { Job } from '../../../../core/tasks/job.ts';
import type { AddedText, Settlement } from '../../../../formats/change-log.ts';
import type { JobSources, SplitFile } from '../../../../formats/job-inputs.ts';
import {
  type BegunAppend,
  type EndedAppend,
  submissionRecordSchema,
  type SubmissionRecord,
  type RefreshedInputs,
} from '../../../../formats/job-records.ts';
import { lineLogs, records } from '../../../../formats/records.ts';
import { serializeEntries } from '../../../../formats/staged-entries.ts';
import { acceptedChangesSchema, type AcceptedChanges } from '../../../../formats/view-changes.ts';
import { withForms } from '../../../../formats/texts.ts';
import { LineLog } from '../../../../store/line-log.ts';
import { listKeys, StoredRecord, type RecordType } from '../../../../store/record.ts';
import { KeyedMutex } from '../../../common/concurrency.ts';
import { succeeds } from '../../../common/succeeds.ts';
import type { AbsentInput } from '../../inputs/source-files.ts';
import type { ResultList } from '../../manifests/manifest-codec.ts';
import { PartStore } from '../../manifests/part-store.ts';
import { downloadsFolder } from '../../paths/downloads-folder.ts';
import { splitFileOf } from '../../pieces/file-format.ts';
import { outputsCollide } from '../placing/per-task-folders.ts';
import { pathWithin } from '../../paths/path-matching.ts';
import { ResultNotices } from './result-notices.ts';
import { ServedRecords } from './served-records.ts';
import { submissionVersion, upgradeRequest } from '../../../../formats/stored-submission.ts';
import {
  addReceived,
  applyEvent,
  parseReceivedEvent,
  parseRecordLine,
  prefixes,
  remarkLine,
  setSettlement,
} from './submission-events.ts';
import { type LiveHistory, newHistory, type SubmissionHistory } from './submission-history.ts';

/** One more than a message names, so that it can tell that there are others. */
const placesMax = 6;

/** Identifies an attempt within the submission records. */
export interface RecordedAttempt {
  readonly manifest: ContentHash;
  /** See `attemptName`. */
  readonly name: string;
}

/** Outputs that have arrived. */
interface Received {
  readonly list: ResultList;
  /** Sentences for the user about the outputs. */
  readonly remarks: readonly Text[];
}

interface WriteOptions {
  /** Whether to wait until the line has been flushed to disk. */
  readonly sync: boolean;
}

/**
 * The durable state of this machine's submissions, from which delivery resumes after a restart. Each submission has one
 * append-only file, named by its manifest hash: the `SubmissionRecord`, followed by one line per event, such as the
 * arrival or delivery of a task's results.
 */
export class SubmissionRecords {
  readonly parts: PartStore;
  readonly served: ServedRecords;
  readonly #home: string;
  readonly #recovering = new KeyedMutex();
  /** The submissions written or read since this process started. */
  readonly #histories = new Map<ContentHash, LiveHistory>();
  readonly #reading = new Map<ContentHash, Promise<LiveHistory | null>>();
  readonly #files = new Map<ContentHash, LineLog>();

  constructor(home: string) {
    this.#home = home;
    this.parts = new PartStore(home);
    this.served = new ServedRecords(home);
  }

  /** Throws a FailureError on disk errors. */
  async write(manifest: ContentHash, record: SubmissionRecord): Promise<void> {
    await this.#fileOf(manifest).replace(`${JSON.stringify(record)}\n`);
    this.#histories.set(manifest, newHistory(record));
  }

  /**
   * Saves the original request so that the job can be resubmitted. It gets its own file because it may contain a long
   * list. Throws a FailureError on disk errors.
   */
  writeRequest(manifest: ContentHash, request: Record<string, unknown>): Promise<void> {
    return this.#recordOf(records.submissionRequest, manifest).write({ ...request, version: submissionVersion });
  }

  /** Returns null if no request is saved: it was deleted, or an older version submitted the job. */
  async readRequest(manifest: ContentHash): Promise<Record<string, unknown> | null> {
    const request = await this.#recordOf(records.submissionRequest, manifest).read();
    return request && upgradeRequest(request);
  }

  writeSources(manifest: ContentHash, sources: JobSources): Promise<void> {
    return this.#recordOf(records.jobSources, manifest).write(sources);
  }

  readSources(manifest: ContentHash): Promise<JobSources | null> {
    return this.#recordOf(records.jobSources, manifest).read();
  }

  /**
   * Replaces a lost record, with a results folder in Downloads. Does nothing if the job has a record. Throws on disk
   * errors.
   */
  recover(
    { id, manifest, spec }: Pick<Job, 'id' | 'manifest' | 'spec'>,
    { items, long, ...tasks }: JobManifest,
  ): Promise<void> {
    return this.#recovering.run(manifest, async () => {
      if ((await this.read(manifest)) !== null) return;
      const folder = join(await downloadsFolder(), 'Skein', english(msg('node.job', { job: id })));
      const splits = submissionRecordSchema.shape.splits.parse(tasks.splits);
      // The pieces of one file have the same outputs, which are joined.
      const files = items.filter((_, index) => (splitFileOf(splits, index)?.first ?? index) === index);
      const perTask = long !== undefined || outputsCollide(spec.outputs, files);
      await this.write(manifest, { folder, perTask, named: true, splits, isRecovered: true });
      await this.recordRemarks(manifest, [msg('results.recoveredInto', { folder })]);
    });
  }

  /** Returns null if the record is missing or damaged. Throws on file system errors. */
  async read(manifest: ContentHash): Promise<SubmissionHistory | null> {
    return this.#historyOf(manifest);
  }

  /** Returns an attempt's result list; null if it is not recorded or is damaged. Throws on file system errors. */
  async listOf(manifest: ContentHash, name: string): Promise<ResultList | null> {
    const lineOffset = (await this.#historyOf(manifest))?.received.get(name);
    return lineOffset === undefined
      ? null
      : (parseReceivedEvent(await this.#fileOf(manifest).lineAt(lineOffset))?.list ?? null);
  }

  /** Yields the result lists of all received attempts, in order of arrival. Throws on file system errors. */
  async *lists(manifest: ContentHash): AsyncGenerator<{ readonly name: string; readonly list: ResultList }, undefined> {
    for await (const { line } of this.#logOf(manifest).lines()) {
      const received = parseReceivedEvent(line.toString('utf8'));
      if (received !== null) yield received;
    }
  }

  /** The lists with which these attempts arrived, even if a join has replaced them. Throws on file system errors. */
  async listsBeforeJoin(manifest: ContentHash, names: ReadonlySet<string>): Promise<ReadonlyMap<string, ResultList>> {
    const lists = new Map<string, ResultList>();
    for await (const { name, list } of this.lists(manifest))
      if (names.has(name) && !lists.has(name)) lists.set(name, list);
    return lists;
  }

  /** Returns the manifest hashes of all recorded submissions. Throws on file system errors. */
  async all(): Promise<readonly ContentHash[]> {
    const names = await listKeys(this.#home, lineLogs.submission);
    return names.filter((name) => /^[0-9a-f]{64}$/.test(name)).map((name) => contentHash(name));
  }

  /** The event is on disk when this resolves; from then on the sender may delete the outputs. */
  async recordReceived(manifest: ContentHash, name: string, { list, remarks }: Received): Promise<void> {
    if ((await this.#historyOf(manifest))?.joined.has(name) === true) return;
    await this.recordRemarks(manifest, remarks);
    const text = typeof list === 'string' ? list : JSON.stringify(serializeEntries(list));
    const lineOffset = await this.#append(manifest, `received ${name} ${text}`, { sync: true });
    const history = await this.#historyOf(manifest);
    if (history !== null) addReceived(history, lineOffset, name, list);
  }

  /** Permanently replaces the result list of a piece's attempt with that from the join. Throws on disk errors. */
  async recordJoined(manifest: ContentHash, name: string, list: readonly ResultEntry[]): Promise<void> {
    const event = ['joined', name, JSON.stringify(serializeEntries(list))].join(' ');
    await this.#record(manifest, event, { sync: list.length > 0 });
  }

  /** Records a split file's final pieces, once cutting it has finished. */
  recordCut(manifest: ContentHash, split: SplitFile): Promise<void> {
    return this.#record(manifest, prefixes.cut + JSON.stringify(split), { sync: true });
  }

  recordRefreshed(manifest: ContentHash, inputs: RefreshedInputs): Promise<void> {
    return this.#record(manifest, prefixes.refreshed + JSON.stringify(inputs), { sync: true });
  }

  /** Records the changes in a view that have been accepted for an attempt. They are on disk when this resolves. */
  recordAccepted(manifest: ContentHash, name: string, changes: AcceptedChanges): Promise<void> {
    const stored = { ...changes, given: serializeEntries(changes.given), kept: serializeEntries(changes.kept) };
    return this.#record(manifest, `${prefixes.accepted}${name} ${JSON.stringify(stored)}`, { sync: true });
  }

  /** Null if there are none, or a crash has cut their line short. Throws on file system errors. */
  async acceptedOf(manifest: ContentHash, name: string): Promise<AcceptedChanges | null> {
    const lineOffset = (await this.#historyOf(manifest))?.accepted.get(name);
    if (lineOffset === undefined) return null;
    const line = await this.#fileOf(manifest).lineAt(lineOffset);
    return acceptedChangesSchema.safeParse(parseJson(line.slice(line.indexOf('{')))).data ?? null;
  }

  recordSpilled(manifest: ContentHash, name: string): Promise<void> {
    return this.#record(manifest, prefixes.spilled + name, { sync: true });
  }

  /** Records that a task is about to append to a file, and the text that it adds. */
  async recordAppendBegun(manifest: ContentHash, append: BegunAppend, text?: AddedText): Promise<void> {
    const { bytes, digest, head } = text ?? {};
    const texts = JSON.stringify([{ path: append.name, bytes, digest, head }]);
    await Promise.all([
      this.#record(manifest, prefixes.appendBegun + JSON.stringify(append), { sync: true }),
      this.#record(manifest, `${prefixes.added}${append.task} ${texts}`, { sync: false }),
    ]);
  }

  /**
   * Takes effect in memory even if the write fails. A whole append needs no sync, since recovery would find its lines. For an absent one,
   * it could find the same lines of another job.
   */
  async recordAppendEnded(manifest: ContentHash, append: EndedAppend): Promise<void> {
    const appendOffsets = (await this.#historyOf(manifest))?.appendOffsets;
    if (appendOffsets?.isOpen(append.task, append.name) !== true) return;
    appendOffsets.end(append);
    await succeeds(this.#append(manifest, prefixes.appendEnded + JSON.stringify(append), { sync: !append.isWhole }));
  }

  /** The appends that have begun and not ended, in the records that have been read. */
  openAppends(): readonly (BegunAppend & { readonly manifest: ContentHash })[] {
    const appends = [];
    for (const [manifest, { appendOffsets }] of this.#histories)
      for (const append of appendOffsets.open()) appends.push({ ...append, manifest });
    return appends;
  }

  async recordHasChanges(manifest: ContentHash): Promise<void> {
    if ((await this.#historyOf(manifest))?.hasChanges !== true)
      await this.#record(manifest, 'has-changes', { sync: true });
  }

  /** Not synced: it precedes the attempt's `delivered` line, so if a crash loses it, the attempt is placed again. */
  recordPostponed(manifest: ContentHash, name: string): Promise<void> {
    return this.#record(manifest, prefixes.postponed + name, { sync: false });
  }

  /** Not synced, for the same reason. */
  recordInJobFolder(manifest: ContentHash, name: string): Promise<void> {
    return this.#record(manifest, prefixes.inJobFolder + name, { sync: false });
  }

  /** Not synced, for the same reason. */
  async recordUnsettled(manifest: ContentHash, task: number): Promise<void> {
    if ((await this.#historyOf(manifest))?.unsettledTasks.has(task) !== true)
      await this.#record(manifest, `${prefixes.unsettled}${task}`, { sync: false });
  }

  /** Takes effect in memory even if the write fails, so that the job does not stay unsettled. */
  async recordSettled(manifest: ContentHash, settlement: Settlement): Promise<void> {
    await succeeds(this.#append(manifest, prefixes.settled + JSON.stringify(settlement), { sync: true }));
    const history = await this.#historyOf(manifest);
    if (history !== null) setSettlement(history, settlement);
  }

  /** Records the missing input for which Skein holds the job; null when it is back. */
  recordAbsent(manifest: ContentHash, absent: AbsentInput | null): Promise<void> {
    return this.#record(manifest, prefixes.absent + JSON.stringify(absent), { sync: true });
  }

  recordHold(manifest: ContentHash, isOwned: boolean): Promise<void> {
    return this.#record(manifest, isOwned ? 'held' : 'released', { sync: true });
  }

  /** Not synced: it precedes every `delivered` line, so if a crash loses it, all results are placed again. */
  recordFolderCreated(manifest: ContentHash): Promise<void> {
    return this.#record(manifest, 'folder-created', { sync: false });
  }

  /** After `rm -r results; skein retry`, a folder that Skein had created is created again, unless results wait for it. */
  recordRetried(manifest: ContentHash): Promise<void> {
    return this.#record(manifest, 'retried', { sync: false });
  }

  /** Takes effect in memory even if the write fails: the new job is submitted, and only the link to it would be lost. */
  async recordRerun(manifest: ContentHash, job: number): Promise<void> {
    const history = await this.#historyOf(manifest);
    if (history === null) return;
    history.rerunAs = job;
    await succeeds(this.#append(manifest, `${prefixes.rerunAs}${job}`, { sync: false }));
  }

  /** Not synced: losing this event in a crash only repeats the copy. */
  recordInLedger(manifest: ContentHash, progress: string): Promise<void> {
    return this.#record(manifest, prefixes.ledger + progress, { sync: false });
  }

  /** Appends an event to the file, and applies it to the history in memory. */
  async #record(manifest: ContentHash, event: string, options: WriteOptions): Promise<void> {
    const lineOffset = await this.#append(manifest, event, options);
    const history = await this.#historyOf(manifest);
    if (history !== null) applyEvent(history, lineOffset, event);
  }

  /** Not synced: losing this event in a crash only repeats a placement, which is idempotent. */
  recordDelivered(manifest: ContentHash, name: string): Promise<void> {
    return this.#record(manifest, `delivered ${name}`, { sync: false });
  }

  /** Not synced: losing this event in a crash only repeats a queue message, which is deduplicated by its key. */
  async recordPublished(manifest: ContentHash, names: readonly string[]): Promise<void> {
    await this.#append(manifest, prefixes.published + names.join(' '), { sync: false });
    const published = (await this.#historyOf(manifest))?.published;
    for (const name of names) published?.add(name);
  }

  async recordRemarks(manifest: ContentHash, remarks: readonly Text[]): Promise<void> {
    if (remarks.length === 0) return;
    const notices = (await this.#historyOf(manifest))?.notices ?? new ResultNotices();
    for (const remark of remarks)
      if (notices.add(remark)) await this.#append(manifest, remarkLine(remark), { sync: false });
  }

  /** Stores each sentence once, however many tasks have failed in the same way. */
  async recordFailureRemarks(manifest: ContentHash, remarks: readonly Text[]): Promise<void> {
    const history = await this.#historyOf(manifest);
    for (const text of remarks)
      if (history?.failureRemarks.add(text) === true)
        await this.#append(manifest, prefixes.failureRemark + JSON.stringify(withForms({ text })), { sync: false });
  }

  /** Not synced, like the remarks. */
  async recordPlaces(manifest: ContentHash, places: readonly string[]): Promise<void> {
    const history = await this.#historyOf(manifest);
    for (const place of places.toSorted()) {
      if (history === null || history.places.length >= placesMax) return;
      const isKnown = history.places.some((known) => known === place || pathWithin(known, place) !== null);
      if (!isKnown) await this.#record(manifest, prefixes.place + JSON.stringify(place), { sync: false });
    }
  }

  async recordEnded(manifest: ContentHash, ended: boolean): Promise<void> {
    await this.#append(manifest, ended ? 'ended' : 'open', { sync: false });
    const history = await this.#historyOf(manifest);
    if (history !== null) history.ended = ended;
  }

  async forget(manifest: ContentHash): Promise<void> {
    this.#histories.delete(manifest);
    this.#reading.delete(manifest);
    const log = this.#fileOf(manifest);
    this.#files.delete(manifest);
    await log.remove();
    await this.parts.forget(manifest);
    await this.served.forget(manifest);
    await this.#recordOf(records.submissionRequest, manifest).remove();
    await this.#recordOf(records.jobSources, manifest).remove();
  }

  /** Returns the offset of the appended line. */
  #append(manifest: ContentHash, event: string, { sync }: WriteOptions): Promise<number> {
    return this.#fileOf(manifest).append(event, sync);
  }

  #fileOf(manifest: ContentHash): LineLog {
    const file = this.#files.get(manifest) ?? this.#logOf(manifest);
    this.#files.set(manifest, file);
    return file;
  }

  async #historyOf(manifest: ContentHash): Promise<LiveHistory | null> {
    const cached = this.#histories.get(manifest);
    if (cached !== undefined) return cached;
    const reading = this.#reading.get(manifest) ?? this.#read(manifest);
    this.#reading.set(manifest, reading);
    try {
      const history = await reading;
      const isForgotten = this.#reading.get(manifest) !== reading;
      if (history !== null && !isForgotten) this.#histories.set(manifest, history);
      return history;
    } finally {
      if (this.#reading.get(manifest) === reading) this.#reading.delete(manifest);
    }
  }

  async #read(manifest: ContentHash): Promise<LiveHistory | null> {
    let history: LiveHistory | null = null;
    for await (const { at: lineOffset, line } of this.#logOf(manifest).lines()) {
      if (line.length === 0 && history !== null) continue;
      const event = line.toString('utf8');
      if (history !== null) applyEvent(history, lineOffset, event);
      else history = parseRecordLine(event);
      if (history === null) return null;
    }
    return history;
  }

  #logOf(manifest: ContentHash): LineLog {
    return new LineLog(lineLogs.submission, this.#home, manifest);
  }

  #recordOf<Value>(type: RecordType<Value>, key: ContentHash): StoredRecord<Value> {
    return new StoredRecord(type, this.#home, { key });
  }
}
