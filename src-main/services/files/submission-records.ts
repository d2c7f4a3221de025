import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { FailureError } from '../../../shared/domain/failure.ts';
import { contentHash, type ContentHash } from '../../../shared/domain/ids.ts';
import type { StagedEntry } from '../../../shared/domain/task.ts';
import { writeFileAtomically } from '../../swarm/atomic-file.ts';
import { parseJson } from '../common/node-record.ts';
import { isRecord } from '../common/stream-messages.ts';
import { outputFilesMax } from './attempt-folder.ts';
import { ByAttempt } from './attempt-numbers.ts';
import { linesOf, NoteFile } from './note-file.ts';
import { checkedEntries, entriesDocument, isHash } from './staged-entries.ts';

/**
 * Where the outputs of a submission go. On disk before the job is in the log, so that a restart can always deliver, and
 * knows which contents a job may need that this machine has not heard of yet.
 */
export interface SubmissionRecord {
  readonly folder: string;
  /** Tasks would write over each other's outputs, so each gets a folder of its own. */
  readonly perTask: boolean;
  /** These are named after what the task is about; in records of earlier versions by its index. */
  readonly named?: boolean;
  /** Results take the place of whatever lies in the folder. */
  readonly overwrite?: boolean;
  /** By this machine's clock, unlike the time in the log. */
  readonly submittedAt?: number | undefined;
  /** The umask of whoever submitted the job. */
  readonly umask?: number | undefined;
  /** The queue that is told of each task that is over. */
  readonly resultsTo?: string | undefined;
  /** As in the manifest. */
  readonly sharedIn?: ContentHash | undefined;
  /** What tasks bring is listed here, not in documents of the store: a long job would have a million of them. */
  readonly listsResults?: boolean;
  /** So are short lists: a document costs as much as a small result. */
  readonly listsFew?: boolean;
}

/** What an attempt brought: the document of the store that lists it, or the list itself. */
export type ResultList = ContentHash | readonly StagedEntry[];

/** The record, and what was noted since; it goes on as more is noted. */
export interface SubmissionHistory extends SubmissionRecord {
  /** Attempts whose outputs have arrived. */
  readonly received: Pick<ByAttempt, 'has' | 'names' | 'ofTask' | 'size'>;
  /** Attempts whose outputs lie in their folder. */
  readonly delivered: Pick<ByAttempt, 'has' | 'names' | 'size'>;
  /** Attempts of which the queue has a message. */
  readonly told: ReadonlySet<string>;
  /** What people should know of where outputs lie, in sentences. */
  readonly remarks: readonly string[];
  /** Whether the job had ended when the log was last asked. Failed tasks may be run again. */
  readonly ended: boolean;
}

/** One of the attempts whose results a record tells of. */
export interface RecordedAttempt {
  readonly manifest: ContentHash;
  /** As `attemptName` says it. */
  readonly name: string;
}

/** Outputs that have arrived. */
interface Received {
  readonly list: ResultList;
  /** What people should know of them, in sentences. */
  readonly remarks: readonly string[];
}

interface LiveHistory extends SubmissionRecord {
  /** Where in the record each has its list. */
  readonly received: ByAttempt;
  readonly delivered: ByAttempt;
  readonly told: Set<string>;
  readonly remarks: string[];
  ended: boolean;
}

const remarkWord = 'remark ';
const toldWord = 'told ';
const askedEnding = '.asked';
/** Sentences about the results of one job that are shown. */
export const remarksMax = 20;

/** One file per submission of this machine, named by its manifest: the record, and a line for each thing noted. */
export class SubmissionRecords {
  readonly #home: string;
  /** Of submissions that were made or asked about in this run. */
  readonly #histories = new Map<ContentHash, LiveHistory>();
  readonly #reading = new Map<ContentHash, Promise<LiveHistory | null>>();
  readonly #files = new Map<ContentHash, NoteFile>();

  constructor(home: string) {
    this.#home = home;
  }

  /** Throws a FailureError of the disk. */
  async write(manifest: ContentHash, record: SubmissionRecord): Promise<void> {
    await this.#files.get(manifest)?.close();
    const written = await writeFileAtomically(this.#pathOf(manifest), `${JSON.stringify(record)}\n`);
    if (!written.ok) throw new FailureError(written.failure);
    this.#histories.set(manifest, historyOf(record));
  }

  /** What was asked for, to be asked again: a file of its own, since a list in it may be long. Throws a FailureError of the disk. */
  async writeAsked(manifest: ContentHash, asked: unknown): Promise<void> {
    const written = await writeFileAtomically(`${this.#pathOf(manifest)}${askedEnding}`, JSON.stringify(asked));
    if (!written.ok) throw new FailureError(written.failure);
  }

  /** Undefined when there is none: of an earlier version, or gone. */
  async readAsked(manifest: ContentHash): Promise<unknown> {
    return parseJson(await readFile(`${this.#pathOf(manifest)}${askedEnding}`, 'utf8').catch(whenAbsent('')));
  }

  /** Null when there is none, or a damaged one. Throws what the system answers. */
  async read(manifest: ContentHash): Promise<SubmissionHistory | null> {
    return this.#historyOf(manifest);
  }

  /** Whether the outputs of an attempt have come and are not noted as delivered. Of records that were read before. */
  isWaiting(manifest: ContentHash, name: string): boolean {
    const history = this.#histories.get(manifest);
    return history?.received.has(name) === true && !history.delivered.has(name);
  }

  /** Null where it is not on record, or damaged. Throws what the system answers. */
  async listOf(manifest: ContentHash, name: string): Promise<ResultList | null> {
    const at = (await this.#historyOf(manifest))?.received.get(name);
    return at === undefined ? null : (receivedIn(await this.#fileOf(manifest).lineAt(at))?.list ?? null);
  }

  /** The lists of all attempts whose outputs have come, in that order. Throws what the system answers. */
  async *lists(manifest: ContentHash): AsyncGenerator<{ readonly name: string; readonly list: ResultList }, undefined> {
    for await (const { line } of linesOf(this.#pathOf(manifest))) {
      const received = receivedIn(line.toString('utf8'));
      if (received !== null) yield received;
    }
  }

  /** Manifests of all submissions that are on record. Throws what the system answers. */
  async all(): Promise<readonly ContentHash[]> {
    const names = await readdir(this.#home).catch(whenAbsent([]));
    return names.filter((name) => /^[0-9a-f]{64}$/.test(name)).map((name) => contentHash(name));
  }

  /** On disk when it resolves: from then on the sender may forget the outputs. */
  async noteReceived(manifest: ContentHash, name: string, { list, remarks }: Received): Promise<void> {
    await this.noteRemarks(manifest, remarks);
    const text = typeof list === 'string' ? list : JSON.stringify(entriesDocument(list));
    const at = await this.#note(manifest, `received ${name} ${text}`, true);
    (await this.#historyOf(manifest))?.received.set(name, at);
  }

  /** Losing the last of these in a crash only repeats a placement, which changes nothing. */
  async noteDelivered(manifest: ContentHash, name: string): Promise<void> {
    await this.#note(manifest, `delivered ${name}`, false);
    (await this.#historyOf(manifest))?.delivered.set(name);
  }

  /** Losing the last of these in a crash only repeats a message, which its key passes over. */
  async noteTold(manifest: ContentHash, names: readonly string[]): Promise<void> {
    await this.#note(manifest, toldWord + names.join(' '), false);
    const told = (await this.#historyOf(manifest))?.told;
    for (const name of names) told?.add(name);
  }

  /** Each once, and no more than are shown: a hundred thousand tasks may all have the same to say. */
  async noteRemarks(manifest: ContentHash, remarks: readonly string[]): Promise<void> {
    if (remarks.length === 0) return;
    const noted = (await this.#historyOf(manifest))?.remarks ?? [];
    for (const remark of remarks) {
      if (noted.includes(remark) || noted.length >= remarksMax) continue;
      noted.push(remark);
      await this.#note(manifest, remarkWord + JSON.stringify(remark), false);
    }
  }

  async noteEnded(manifest: ContentHash, ended: boolean): Promise<void> {
    await this.#note(manifest, ended ? 'ended' : 'open', false);
    const history = await this.#historyOf(manifest);
    if (history !== null) history.ended = ended;
  }

  async forget(manifest: ContentHash): Promise<void> {
    this.#histories.delete(manifest);
    this.#reading.delete(manifest);
    const closed = this.#files.get(manifest)?.close();
    this.#files.delete(manifest);
    await closed;
    for (const path of [this.#pathOf(manifest), `${this.#pathOf(manifest)}${askedEnding}`])
      await rm(path, { force: true });
  }

  /** Answers where it begins. */
  #note(manifest: ContentHash, note: string, mustStay: boolean): Promise<number> {
    return this.#fileOf(manifest).add(note, mustStay);
  }

  #fileOf(manifest: ContentHash): NoteFile {
    const file = this.#files.get(manifest) ?? new NoteFile(this.#pathOf(manifest));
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
    for await (const { at, line } of linesOf(this.#pathOf(manifest))) {
      const note = line.toString('utf8');
      if (history !== null) takeNote(history, at, note);
      else if ((history = historyIn(note)) === null) return null;
    }
    return history;
  }

  #pathOf(manifest: ContentHash): string {
    return join(this.#home, manifest);
  }
}

const historyOf = (record: SubmissionRecord): LiveHistory => ({
  ...record,
  ...{ received: new ByAttempt(), delivered: new ByAttempt(), told: new Set(), remarks: [], ended: false },
});

function historyIn(line: string): LiveHistory | null {
  const record = parseJson(line);
  if (!isRecord(record) || typeof record['folder'] !== 'string') return null;
  return historyOf({
    folder: record['folder'],
    perTask: record['perTask'] === true,
    named: record['named'] === true,
    overwrite: record['overwrite'] === true,
    submittedAt: typeof record['submittedAt'] === 'number' ? record['submittedAt'] : undefined,
    umask: typeof record['umask'] === 'number' ? record['umask'] : undefined,
    resultsTo: typeof record['resultsTo'] === 'string' ? record['resultsTo'] : undefined,
    sharedIn: isHash(record['sharedIn']) ? record['sharedIn'] : undefined,
    listsResults: record['listsResults'] === true,
    listsFew: record['listsFew'] === true,
  });
}

function takeNote(history: LiveHistory, at: number, note: string): void {
  // What a crash has cut off says nothing.
  const received = receivedIn(note);
  if (received !== null) history.received.set(received.name, at);
  const [, delivered] = /^delivered (\d+#\d+)$/.exec(note) ?? [];
  if (delivered !== undefined) history.delivered.set(delivered);
  const remark = note.startsWith(remarkWord) ? parseJson(note.slice(remarkWord.length)) : null;
  if (typeof remark === 'string') history.remarks.push(remark);
  if (note.startsWith(toldWord)) for (const name of note.slice(toldWord.length).split(' ')) history.told.add(name);
  if (note === 'ended' || note === 'open') history.ended = note === 'ended';
}

/** Null for any other note. */
function receivedIn(note: string): { readonly name: string; readonly list: ResultList } | null {
  const [, name, text = ''] = /^received (\d+#\d+) (.+)$/s.exec(note) ?? [];
  if (name === undefined) return null;
  const list = isHash(text) ? text : checkedEntries(parseJson(text), outputFilesMax);
  return list === null ? null : { name, list };
}

/** For a file or folder that need not be there. */
const whenAbsent =
  <Value>(value: Value) =>
  (error: NodeJS.ErrnoException): Value => {
    if (error.code === 'ENOENT') return value;
    throw error;
  };
