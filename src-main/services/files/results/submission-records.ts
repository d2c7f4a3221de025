import { join } from 'node:path';
import { contentHash, type ContentHash } from '../../../../shared/domain/ids.ts';
import { isObject, parseJson } from '../../../../shared/domain/json.ts';
import type { JobManifest, ResultEntry } from '../../../../shared/domain/task.ts';
import { english, isMessage, storedText, type Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { AttemptNumberMap } from '../../../core/delivery/attempt-map.ts';
import type { Job } from '../../../core/tasks/job.ts';
import { type AddedText, type Settlement, settlementSchema } from '../../../formats/change-log.ts';
import { splitFileSchema, type JobSources, type SplitFile } from '../../../formats/job-inputs.ts';
import { submissionRecordSchema, type SubmissionRecord } from '../../../formats/job-records.ts';
import { appendedTextsSchema } from '../../../formats/ledger.ts';
import { lineLogs, records } from '../../../formats/records.ts';
import { isHash, serializeEntries, parseResultEntries } from '../../../formats/staged-entries.ts';
import { restoreMessages, withForms } from '../../../formats/texts.ts';
import { LineLog } from '../../../store/line-log.ts';
import { listKeys, StoredRecord, type RecordType } from '../../../store/record.ts';
import { KeyedMutex } from '../../common/concurrency.ts';
import { succeeds } from '../../common/succeeds.ts';
import { absentInputSchema, type AbsentInput } from '../inputs/source-files.ts';
import type { ResultList } from '../manifests/manifest-codec.ts';
import { PartStore } from '../manifests/part-store.ts';
import { downloadsFolder } from '../paths/downloads-folder.ts';
import { splitFileOf } from '../pieces/file-format.ts';
import { AppendOffsets } from './appended-results.ts';
import { outputsCollide } from './per-task-folders.ts';
import { ResultNotices } from './result-notices.ts';

/** A submission record with the events appended since. Updated live as further events are recorded. */
export interface SubmissionHistory extends SubmissionRecord {
  /** Attempts whose outputs have arrived. */
  readonly received: Pick<AttemptNumberMap, 'has' | 'names' | 'ofTask' | 'size'>;
  /** Attempts whose outputs have been written to their folder. */
  readonly delivered: Pick<AttemptNumberMap, 'has' | 'names' | 'size'>;
  /** Attempts that are received and not delivered. */
  readonly waiting: Pick<AttemptNumberMap, 'has' | 'names' | 'size'>;
  /** Delivered attempts with results that are written only if their inputs cannot be moved, when the job has ended. */
  readonly postponed: ReadonlySet<string>;
  /** The result lists that are stored as blobs. */
  readonly listBlobs: readonly ContentHash[];
  /** Attempts for which a message was sent to the `resultsTo` queue. */
  readonly published: ReadonlySet<string>;
  /** The attempts whose own results were replaced when the pieces of their file were joined. */
  readonly joined: ReadonlySet<string>;
  /** The attempts whose results wait to be joined in the results folder instead of the store. */
  readonly spilled: ReadonlySet<string>;
  readonly appendOffsets: Pick<AppendOffsets, 'of' | 'textsOf'>;
  /** Whether the job's change log has anything that its summary may have to mention. */
  readonly hasChanges?: boolean;
  readonly settlement?: Settlement | undefined;
  /** Whether Skein holds the job because its results cannot be placed. */
  readonly ownsHold?: boolean;
  /** The missing input for which Skein holds the job. */
  readonly absent?: AbsentInput | undefined;
  /** Sentences for the user about where outputs were placed. */
  readonly notices: Pick<ResultNotices, 'shown'>;
  /** Whether the job had ended when the log was last checked. Failed tasks may still be rerun. */
  readonly ended: boolean;
  /** The job's progress when it was last copied into the ledger. */
  readonly inLedger?: string;
}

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

interface LiveHistory extends SubmissionRecord {
  /** For each attempt, the file offset of the line with its result list. */
  readonly received: AttemptNumberMap;
  readonly delivered: AttemptNumberMap;
  readonly waiting: AttemptNumberMap;
  readonly postponed: Set<string>;
  readonly listBlobs: ContentHash[];
  readonly published: Set<string>;
  readonly joined: Set<string>;
  readonly spilled: Set<string>;
  readonly appendOffsets: AppendOffsets;
  absent?: AbsentInput | undefined;
  readonly notices: ResultNotices;
  splits?: SubmissionRecord['splits'];
  existing?: string | undefined;
  readonly existingAtFirst: string | undefined;
  hasChanges?: boolean;
  settlement?: Settlement | undefined;
  ownsHold?: boolean;
  ended: boolean;
  inLedger?: string;
}

const ledgerPrefix = 'ledger ';
const remarkPrefix = 'remark ';
const noticePrefix = 'notice ';
const publishedPrefix = 'told ';
const spilledPrefix = 'spilled ';
const cutPrefix = 'cut ';
const absentPrefix = 'absent ';
const postponedPrefix = 'postponed ';
const settledPrefix = 'settled ';

/** One file per submission of this machine, named by its manifest hash: the record, followed by one line per event. */
export class SubmissionRecords {
  readonly parts: PartStore;
  readonly #home: string;
  readonly #recovering = new KeyedMutex();
  /** The submissions written or read since this process started. */
  readonly #histories = new Map<ContentHash, LiveHistory>();
  readonly #reading = new Map<ContentHash, Promise<LiveHistory | null>>();
  readonly #files = new Map<ContentHash, LineLog>();

  constructor(home: string) {
    this.#home = home;
    this.parts = new PartStore(home);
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
    return this.#recordOf(records.submissionRequest, manifest).write(request);
  }

  /** Returns null if no request is saved: it was deleted, or an older version submitted the job. */
  readRequest(manifest: ContentHash): Promise<Record<string, unknown> | null> {
    return this.#recordOf(records.submissionRequest, manifest).read();
  }

  writeSources(manifest: ContentHash, sources: JobSources): Promise<void> {
    return this.#recordOf(records.jobSources, manifest).write(sources);
  }

  readSources(manifest: ContentHash): Promise<JobSources | null> {
    return this.#recordOf(records.jobSources, manifest).read();
  }

  /** Writes a new record, with a folder in Downloads, unless the job has one. Throws on disk errors. */
  recover(
    { id, manifest, spec }: Pick<Job, 'id' | 'manifest' | 'spec'>,
    { items, long, ...tasks }: JobManifest,
  ): Promise<void> {
    return this.#recovering.run(manifest, async () => {
      if ((await this.read(manifest)) !== null) return;
      const folder = join(await downloadsFolder(), 'Skein', english(msg('node.job', { job: id })));
      const splits = submissionRecordSchema.shape.splits.parse(tasks.splits);
      // The pieces of one file have the same outputs, which are joined.
      const files = items.filter((_, at) => (splitFileOf(splits, at)?.first ?? at) === at);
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
    const at = (await this.#historyOf(manifest))?.received.get(name);
    return at === undefined ? null : (parseReceivedEvent(await this.#fileOf(manifest).lineAt(at))?.list ?? null);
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
    const at = await this.#append(manifest, `received ${name} ${text}`, true);
    const history = await this.#historyOf(manifest);
    if (history !== null) addReceived(history, at, name, list);
  }

  /** Replaces the results of a piece's attempt for good. Throws on disk errors. */
  async recordJoined(manifest: ContentHash, name: string, list: readonly ResultEntry[]): Promise<void> {
    const event = ['joined', name, JSON.stringify(serializeEntries(list))].join(' ');
    await this.#record(manifest, event, list.length > 0);
  }

  /** Replaces what was known of a file's pieces before its cut had ended. */
  recordCut(manifest: ContentHash, split: SplitFile): Promise<void> {
    return this.#record(manifest, cutPrefix + JSON.stringify(split), true);
  }

  recordSpilled(manifest: ContentHash, name: string): Promise<void> {
    return this.#record(manifest, spilledPrefix + name, true);
  }

  async recordAppend(
    manifest: ContentHash,
    task: number,
    path: string,
    offset: number,
    text?: AddedText,
  ): Promise<void> {
    const { bytes, digest, head } = text ?? {};
    await Promise.all([
      this.#record(manifest, ['append', task, offset, JSON.stringify(path)].join(' '), true),
      this.#record(manifest, ['added', task, JSON.stringify([{ path, bytes, digest, head }])].join(' '), false),
    ]);
  }

  async recordHasChanges(manifest: ContentHash): Promise<void> {
    if ((await this.#historyOf(manifest))?.hasChanges !== true) await this.#record(manifest, 'has-changes', true);
  }

  /** Not synced: it precedes the attempt's `delivered` line. */
  recordPostponed(manifest: ContentHash, name: string): Promise<void> {
    return this.#record(manifest, postponedPrefix + name, false);
  }

  /** Holds in memory even if it cannot be written, so that nobody waits for it. */
  async recordSettled(manifest: ContentHash, settlement: Settlement): Promise<void> {
    await succeeds(this.#append(manifest, settledPrefix + JSON.stringify(settlement), true));
    const history = await this.#historyOf(manifest);
    if (history !== null) setSettlement(history, settlement);
  }

  recordAbsent(manifest: ContentHash, absent: AbsentInput | null): Promise<void> {
    return this.#record(manifest, absentPrefix + JSON.stringify(absent), true);
  }

  recordHold(manifest: ContentHash, isOwned: boolean): Promise<void> {
    return this.#record(manifest, isOwned ? 'held' : 'released', true);
  }

  /** Not synced: it precedes every `delivered` line, so the results that a crash forgets with it are placed again. */
  recordFolderCreated(manifest: ContentHash): Promise<void> {
    return this.#record(manifest, 'folder-created', false);
  }

  /** After `rm -r results; skein retry`, a folder that Skein had created is created again, unless results wait for it. */
  recordRetried(manifest: ContentHash): Promise<void> {
    return this.#record(manifest, 'retried', false);
  }

  /** Not synced: losing this event in a crash only repeats the copy. */
  recordInLedger(manifest: ContentHash, progress: string): Promise<void> {
    return this.#record(manifest, ledgerPrefix + progress, false);
  }

  async #record(manifest: ContentHash, event: string, mustStay: boolean): Promise<void> {
    const at = await this.#append(manifest, event, mustStay);
    const history = await this.#historyOf(manifest);
    if (history !== null) applyEvent(history, at, event);
  }

  /** Not synced: losing this event in a crash only repeats a placement, which is idempotent. */
  recordDelivered(manifest: ContentHash, name: string): Promise<void> {
    return this.#record(manifest, `delivered ${name}`, false);
  }

  /** Not synced: losing this event in a crash only repeats a queue message, which is deduplicated by its key. */
  async recordNotified(manifest: ContentHash, names: readonly string[]): Promise<void> {
    await this.#append(manifest, publishedPrefix + names.join(' '), false);
    const published = (await this.#historyOf(manifest))?.published;
    for (const name of names) published?.add(name);
  }

  async recordRemarks(manifest: ContentHash, remarks: readonly Text[]): Promise<void> {
    if (remarks.length === 0) return;
    const notices = (await this.#historyOf(manifest))?.notices ?? new ResultNotices();
    for (const remark of remarks) if (notices.add(remark)) await this.#append(manifest, remarkLines(remark), false);
  }

  async recordEnded(manifest: ContentHash, ended: boolean): Promise<void> {
    await this.#append(manifest, ended ? 'ended' : 'open', false);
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
    await this.#recordOf(records.submissionRequest, manifest).remove();
    await this.#recordOf(records.jobSources, manifest).remove();
  }

  /** Returns the offset of the appended line. */
  #append(manifest: ContentHash, event: string, mustStay: boolean): Promise<number> {
    return this.#fileOf(manifest).append(event, mustStay);
  }

  #fileOf(manifest: ContentHash): LineLog {
    const file = this.#files.get(manifest) ?? this.#logOf(manifest);
    this.#files.set(manifest, file);
    return file;
  }

  async #historyOf(manifest: ContentHash): Promise<LiveHistory | null> {
    const known = this.#histories.get(manifest);
    if (known !== undefined) return known;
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
    for await (const { at, line } of this.#logOf(manifest).lines()) {
      if (line.length === 0 && history !== null) continue;
      const event = line.toString('utf8');
      if (history !== null) applyEvent(history, at, event);
      else if ((history = parseRecordLine(event)) === null) return null;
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

const newHistory = (record: SubmissionRecord): LiveHistory => ({
  ...record,
  received: new AttemptNumberMap(),
  delivered: new AttemptNumberMap(),
  waiting: new AttemptNumberMap(),
  postponed: new Set(),
  listBlobs: [],
  published: new Set(),
  joined: new Set(),
  spilled: new Set(),
  appendOffsets: new AppendOffsets(),
  notices: new ResultNotices(),
  existingAtFirst: record.existing,
  ended: false,
});

function parseRecordLine(line: string): LiveHistory | null {
  const { data } = submissionRecordSchema.safeParse(parseJson(line));
  return data === undefined ? null : newHistory(data);
}

/** Releases up to 0.6 read only the second line. After the first, it is a repeat, which `ResultNotices` drops. */
const remarkLines = (text: Text): string =>
  `${noticePrefix}${JSON.stringify(withForms({ text }))}\n${remarkPrefix}${JSON.stringify(text)}`;

function addReceived(history: LiveHistory, at: number, name: string, list: ResultList): void {
  history.received.set(name, at);
  if (!history.delivered.has(name)) history.waiting.set(name);
  if (typeof list === 'string' && history.listsResults !== true) history.listBlobs.push(list);
}

function setSettlement(history: LiveHistory, settlement: Settlement | undefined): void {
  history.settlement = settlement;
  if (settlement?.notices.some(({ kind }) => kind === 'not-written') !== true) history.postponed.clear();
}

function applyEvent(history: LiveHistory, at: number, event: string): void {
  // A line cut short by a crash fails to parse and is ignored.
  const received = parseReceivedEvent(event);
  if (received !== null) addReceived(history, at, received.name, received.list);
  if (received !== null && event.startsWith('joined')) history.joined.add(received.name);
  const [, delivered] = /^delivered (\d+#\d+)$/.exec(event) ?? [];
  if (delivered !== undefined) {
    history.delivered.set(delivered);
    history.waiting.delete(delivered);
  }
  const notice = event.startsWith(noticePrefix) ? restoreMessages(parseJson(event.slice(noticePrefix.length))) : null;
  if (isObject(notice) && isMessage(notice['text'])) history.notices.add(notice['text']);
  const remark = event.startsWith(remarkPrefix) ? parseJson(event.slice(remarkPrefix.length)) : null;
  if (typeof remark === 'string') history.notices.add(storedText(remark));
  if (event.startsWith(publishedPrefix))
    for (const name of event.slice(publishedPrefix.length).split(' ')) history.published.add(name);
  if (event.startsWith(spilledPrefix)) history.spilled.add(event.slice(spilledPrefix.length));
  const [, task, offset, path = ''] = /^append (\S+) (\d+) (".*")$/s.exec(event) ?? [];
  if (task !== undefined) history.appendOffsets.add(Number(task), String(parseJson(path)), Number(offset));
  const [, adder, texts = ''] = /^added (\d+) (.+)$/s.exec(event) ?? [];
  if (adder !== undefined)
    for (const text of appendedTextsSchema.safeParse(parseJson(texts)).data ?? [])
      history.appendOffsets.addText(Number(adder), text);
  if (event === 'has-changes') history.hasChanges = true;
  if (event.startsWith(settledPrefix))
    setSettlement(history, settlementSchema.safeParse(parseJson(event.slice(settledPrefix.length))).data);
  if (event.startsWith(postponedPrefix)) history.postponed.add(event.slice(postponedPrefix.length));
  if (event.startsWith(absentPrefix))
    history.absent = absentInputSchema.safeParse(parseJson(event.slice(absentPrefix.length))).data;
  const cut = event.startsWith(cutPrefix)
    ? splitFileSchema.safeParse(parseJson(event.slice(cutPrefix.length))).data
    : undefined;
  if (cut !== undefined) history.splits = history.splits?.map((split) => (split.first === cut.first ? cut : split));
  if (event.startsWith(ledgerPrefix)) history.inLedger = event.slice(ledgerPrefix.length);
  if (event === 'held' || event === 'released') history.ownsHold = event === 'held';
  if (event === 'folder-created') history.existing = history.folder;
  if (event === 'retried' && history.waiting.size === 0) history.existing = history.existingAtFirst;
  if (event === 'ended' || event === 'open') history.ended = event === 'ended';
}

/** Returns null for any other kind of event. */
function parseReceivedEvent(event: string): { readonly name: string; readonly list: ResultList } | null {
  const [, name, text = ''] = /^(?:received|joined) (\d+#\d+) (.+)$/s.exec(event) ?? [];
  if (name === undefined) return null;
  const list = isHash(text) ? text : parseResultEntries(parseJson(text));
  return list === null ? null : { name, list };
}
