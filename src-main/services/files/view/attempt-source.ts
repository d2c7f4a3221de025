/** The source of one attempt's view, on the submitter. It finds each path, has it judged, asks if it must, and records the outcome. */
import { lstat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { failureError, FailureError, fallbackOnFailure } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import { msg } from '../../../../shared/language/msg.ts';
import {
  isOutsideName,
  outsidePrefix,
  type ChangeReceiver,
  type ReportedChanges,
  type Staying,
} from '../../../formats/view-changes.ts';
import { isViewPath, programCharsMax } from '../../../formats/view-requests.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { UserFiles } from '../../../ports/user-files.ts';
import {
  sourceReadBytesMax,
  type FileVersion,
  type ListedEntry,
  type SourceEntry,
  type ViewSource,
} from '../../../ports/view-source.ts';
import { forEachConcurrently, unlessAborted } from '../../common/concurrency.ts';
import { malformed } from '../../common/exchange.ts';
import { nullIfNotFound, withReadFailure } from '../../common/file-failure.ts';
import { hasCommitsInLog, isDatabaseName } from '../inputs/database-files.ts';
import { secretKindOf } from '../inputs/secret-files.ts';
import { sanitizePath } from '../manifests/portable-paths.ts';
import { resolveExisting } from '../paths/real-path.ts';
import {
  verdictOf,
  type AbsentReason,
  type Access,
  type AskReason,
  type ConsentFacts,
  type Verdict,
} from './consent-rules.ts';
import type { Found, Location } from './disk-entries.ts';
import { filterInTurns } from './filter-in-turns.ts';
import type { JobConsent, WorkerTraits } from './job-consent.ts';
import type { OwnChanges } from './own-changes.ts';
import { ServedFiles, type ServedListener } from './served-files.ts';
import { SubmittedFiles } from './submitted-files.ts';
import { nameOf, parentOf, toViewPath } from './view-paths.ts';

export interface AttemptSourceOptions {
  readonly consent: JobConsent;
  readonly worker: WorkerTraits & { readonly node: NodeId };
  /** The job's executable, for a question that no process of the task has raised. */
  readonly program: string;
  /** See `SubmittedFilesOptions`. */
  readonly asOf: number;
  readonly ownChanges: OwnChanges | null;
  readonly userFiles: Pick<UserFiles, 'areOpenDatabases'>;
  readonly clock: Pick<Clock, 'wall'>;
  /** Judges the task's changes with this source, and records them (`jobs/inputs/accept-changes.ts`). Absent if the attempt may change nothing. */
  readonly accept?: (source: AttemptSource, changes: ReportedChanges, signal: AbortSignal) => Promise<Staying>;
  /** Withdraws the attempt's question. The signal of a call only ends the wait for it, so that a lost link does not ask twice. */
  readonly ended: AbortSignal;
  readonly listener?: ServedListener;
}

/** Who asks, and how long they wait for an answer. Null for a request that must not lead to a question. */
type Asker = { readonly program: string; readonly signal: AbortSignal } | null;

const concurrentReads = 8;

export class AttemptSource implements ViewSource, ChangeReceiver {
  readonly served: ServedFiles;
  readonly #options: AttemptSourceOptions;
  readonly #files: SubmittedFiles;
  /** The folders that exist for the task. */
  readonly #folders = new Map<string, Found>();
  readonly #granted = new Map<string, { readonly file: Found; readonly version: string }>();
  /** The folders that the task itself has listed, or in which it has changed several entries. */
  readonly #wantedFolders = new Set<string>();
  /** The settings files about which nobody could be asked after all. */
  readonly #unanswered = new Set<string>();
  /** A rejection stays here, because the call that raised the question may have stopped waiting. */
  #question: Promise<void> | null = null;

  constructor(options: AttemptSourceOptions) {
    const { consent, ownChanges, asOf, clock } = options;
    this.#options = options;
    this.served = new ServedFiles(options.listener);
    const { job, root } = consent.scope;
    this.#files = new SubmittedFiles({ job, root, disk: consent.disk, ownChanges, asOf, clock });
  }

  async lookUp(path: string): Promise<SourceEntry | null> {
    const found = await this.#find(path);
    if (found === null) return null;
    if (this.#files.isNewLink(found)) throw this.#files.changed(found.local);
    this.served.addSeen(found);
    return found.entry;
  }

  async list(path: string, program: string, signal: AbortSignal): Promise<readonly ListedEntry[] | 'denied'> {
    return (await this.#list(path, { program, signal })) ?? 'denied';
  }

  listAhead(path: string): Promise<readonly ListedEntry[] | null> {
    return this.#list(path, null).catch(fallbackOnFailure(null));
  }

  async open(file: FileVersion, program: string, signal: AbortSignal): Promise<'granted' | 'denied'> {
    const found = await this.#grant(file, { program, signal });
    if (found !== null) this.served.addFetched(found, file.version, 'opened');
    return found === null ? 'denied' : 'granted';
  }

  async read(file: FileVersion, start: number, length: number, signal: AbortSignal): Promise<Uint8Array> {
    const granted = this.#granted.get(file.path);
    // Grants do not outlast a restart of this node, and a worker may skip `open`.
    const found =
      granted?.version === file.version
        ? granted.file
        : await this.#grant(file, { program: this.#options.program, signal });
    if (found === null) throw failureError('not-authorised', msg('files.notSent', { path: shown(file.path) }));
    if (start + length > found.entry.bytes) throw malformed('a range beyond the end of a file');
    this.served.addFetched(found, file.version, 'opened');
    return this.#files.read(found, file.version, start, length);
  }

  async readAhead(files: readonly FileVersion[]): Promise<readonly (Uint8Array | null)[]> {
    const contents = new Map<FileVersion, Uint8Array | null>();
    let bytesLeft = sourceReadBytesMax;
    const readWhole = async (file: FileVersion): Promise<Uint8Array | null> => {
      const found = await this.#grant(file, null);
      if (found === null || found.entry.bytes > bytesLeft) return null;
      bytesLeft -= found.entry.bytes;
      const content = await this.#files.read(found, file.version, 0, found.entry.bytes);
      this.served.addFetched(found, file.version, 'ahead');
      return content;
    };
    await forEachConcurrently(files, concurrentReads, async (file) =>
      contents.set(file, await readWhole(file).catch(fallbackOnFailure(null))),
    );
    return files.map((file) => contents.get(file) ?? null);
  }

  async report(changes: ReportedChanges, signal: AbortSignal): Promise<Staying> {
    const { accept } = this.#options;
    if (accept === undefined) throw failureError('not-authorised', msg('files.notRunningThere'));
    for (const folder of foldersWithSeveral(changes)) this.#wantedFolders.add(folder);
    return accept(this, changes, signal);
  }

  /**
   * The real path at which a change from the journal may be made, or why it stays on the worker. May ask, and throws a
   * FailureError. Both paths of a rename need it.
   */
  async destinationOf(path: string, isFolder: boolean, signal: AbortSignal): Promise<Location | AbsentReason> {
    const { consent, program } = this.#options;
    const given = consent.disk.localPathOf(sanitizePath(checked(path), process.platform));
    if (given === null) return 'excluded';
    // A change may spell a name in any way, and its folder may have become a link.
    const stats = await lstat(toFsPath(given)).catch(nullIfNotFound(given));
    const local = await withReadFailure(given, async () =>
      stats?.isSymbolicLink() ? join(await resolveExisting(dirname(given)), basename(given)) : resolveExisting(given),
    );
    const location = { path: toViewPath(local), local };
    const facts = { isFolder: stats?.isDirectory() ?? isFolder, isNew: stats === null };
    if (await this.#obtainConsent(location, 'change', facts, { program, signal })) {
      // The task has taken the file for missing, so its own version would lose what the file holds.
      if (this.served.withheld.get(local) === 'setting')
        throw failureError(
          'precondition-failed',
          msg('fuse.changedUnseen', { path: readableName(local) }),
          msg('fuse.runAgain'),
        );
      return location;
    }
    const verdict = this.#verdictFor(location, 'change', facts);
    return verdict.action === 'absent' ? verdict.reason : 'declined';
  }

  /** Like `open`, for content that is copied on this machine. */
  async mayRead(file: FileVersion, signal: AbortSignal): Promise<boolean> {
    return (await this.#grant(file, { program: this.#options.program, signal })) !== null;
  }

  get consent(): JobConsent {
    return this.#options.consent;
  }

  /** The disk as it was at the submission, with the entries that are hidden from the task. */
  get files(): SubmittedFiles {
    return this.#files;
  }

  /** Judges a file by its name and content. It is one that `SubmittedFiles.unchanged` has returned for this version. */
  secretKindOf(file: Found, version: string): ReturnType<typeof secretKindOf> {
    return secretKindOf(
      { ...file.stamp, type: 'file', path: file.path, absolute: file.local, mode: file.entry.mode },
      this.#options.consent.scope.jobFileNames,
      async () => Buffer.from(await this.#files.read(file, version, 0, file.entry.bytes)).toString('latin1'),
    );
  }

  /** What the task has at a path before it changes anything. */
  originalAt(path: string): Promise<Found | null> {
    return this.#find(path);
  }

  /** Goes down from the root, so that a path exists only if each folder on it does, and is no link. */
  async #find(path: string): Promise<Found | null> {
    if (checked(path) === '') return null;
    const { consent } = this.#options;
    const folder = await this.#folderAt(parentOf(path));
    const found = folder && (await this.#files.entryIn(folder, nameOf(path)));
    if (found !== null) return this.#exists(found) ? found : null;

    const local = consent.disk.localPathOf(path);
    if (local === null) return null;
    // If the job's disk is unplugged, its files are not simply missing.
    if (consent.places.holdsJobFolder(path)) throw this.#files.deleted(local);
    if (folder !== null) this.served.addMissed(local);
    return null;
  }

  async #folderAt(path: string): Promise<Location | null> {
    if (path === '') return this.#options.consent.disk.root;
    const found = this.#folders.get(path) ?? (await this.#find(path));
    if (found?.entry.type !== 'folder') return null;
    this.#folders.set(path, found);
    return found;
  }

  #exists(found: Found): boolean {
    const verdict = this.#verdictFor(found, 'exists', { isFolder: found.entry.type === 'folder' });
    if (verdict.action === 'absent') this.served.addWithheld(found.local, verdict.reason);
    return verdict.action === 'send';
  }

  async #list(path: string, asker: Asker): Promise<readonly ListedEntry[] | null> {
    const folder = await this.#folderAt(path);
    if (folder === null) return [];
    // The drives of Windows are not listed: one that is disconnected would take minutes.
    if (folder.local === '' || !(await this.#obtainConsent(folder, 'list', { isFolder: true }, asker))) return null;
    if (asker !== null) this.#wantedFolders.add(path);
    const all = await this.#files.entriesOf(folder);
    const entries = await filterInTurns(all, (found) => this.#exists(found));
    this.served.addListed(folder, entries, all);
    return entries.map((found) => ({
      name: nameOf(found.path),
      entry: this.#files.isNewLink(found) ? { ...found.entry, isNew: true } : found.entry,
    }));
  }

  /** Null if the task does not get the file. */
  async #grant({ path, version }: FileVersion, asker: Asker): Promise<Found | null> {
    const { consent } = this.#options;
    const found = await this.#find(path);
    if (found === null) {
      // The task has seen the file, so it is gone unless an answer hides it now. Only the path decides, or this would betray hidden files.
      const folder = this.#folders.get(parentOf(path));
      const local = folder ? consent.disk.localPathIn(folder, nameOf(path)) : null;
      if (local !== null && this.#verdictFor({ path, local }, 'exists', {}).action === 'absent') return null;
      throw this.#files.deleted(consent.disk.localPathOf(path) ?? path);
    }
    const file = await this.#files.unchanged(found, version);
    const kind = await this.secretKindOf(file, version);
    const facts = { isFolder: false, isSecret: kind !== null, isKey: kind === 'key' };
    if (!(await this.#obtainConsent(file, 'open', facts, asker))) return null;
    await this.#checkDatabase(file);
    this.#granted.set(path, { file, version });
    return file;
  }

  /** Locks do not reach the worker, and a database's latest commits are in its log. */
  async #checkDatabase({ local }: Found): Promise<void> {
    if (!isDatabaseName(local)) return;
    const [isOpen] = await this.#options.userFiles.areOpenDatabases([local]);
    if (isOpen !== true) return;
    if (await hasCommitsInLog(local)) {
      const message = msg('submit.databaseLacksLog', { names: readableName(local) });
      throw failureError('precondition-failed', message, msg('submit.closeDatabase'));
    }
    this.served.openDatabases.add(local);
  }

  #verdictFor(location: Location, access: Access, known: Partial<ConsentFacts>): Verdict {
    const { consent, worker } = this.#options;
    const facts = { ...consent.factsOf(location, known.isFolder === true, worker), ...known, access };
    return verdictOf(this.#unanswered.has(location.path) ? { ...facts, isSomebodyThere: false } : facts);
  }

  /** Whether the access is allowed. If the rules call for a question and there is an `asker`, waits for the user's answer. */
  async #obtainConsent(
    location: Location,
    access: Access,
    known: Partial<ConsentFacts>,
    asker: Asker,
  ): Promise<boolean> {
    const judge = (): Verdict => this.#verdictFor(location, access, known);
    for (;;) {
      const verdict = judge();
      if (verdict.action === 'send') return true;
      if (asker === null) return false;
      if (verdict.action === 'absent') {
        this.served.addWithheld(location.local, verdict.reason);
        return false;
      }
      const wish = { access, reason: verdict.reason, program: asker.program, isFolder: known.isFolder === true };
      this.#question ??= this.#ask(location, wish, judge);
      await unlessAborted(this.#question, asker.signal);
    }
  }

  async #ask(
    { path, local }: Location,
    { access, reason, program, isFolder }: { access: Access; reason: AskReason; program: string; isFolder: boolean },
    judge: () => Verdict,
  ): Promise<void> {
    const { consent, worker, ended } = this.#options;
    // A process that has ended meanwhile has no name.
    const name = readableName((program || this.#options.program).slice(0, programCharsMax)).replace(/\p{C}/gu, '?');
    const question = { job: consent.scope.job, machine: worker.node, program: name, access, reason, path: local };
    const isFolderWanted = this.#wantedFolders.has(parentOf(path));
    const wideFolder = consent.places.wideFolderAround(path);
    const data = consent.places.dataEntryAround(access === 'list' ? path : parentOf(path));
    const dataFolder = data && (consent.disk.localPathOf(data) ?? undefined);
    try {
      await consent.questions.settle(
        { ...question, isFolder, isFolderWanted, wideFolder, dataFolder },
        () => judge().action === 'ask',
        ended,
      );
    } catch (error) {
      // The user has left meanwhile. A task does without a settings file then.
      const isUnanswered = error instanceof FailureError && error.failure.code === 'needs-answer';
      if (!isUnanswered || access === 'change' || consent.places.factsOf(path, false).isSetting !== true) throw error;
      this.#unanswered.add(path);
    }
    this.#question = null;
  }
}

/** The folders outside the job's in which a task has changed more than one entry. */
function foldersWithSeveral({ originals, created }: ReportedChanges): string[] {
  const names = [...originals.flatMap(({ name, to }) => [name, to ?? name]), ...created.map(({ name }) => name)];
  const paths = new Set(names.filter(isOutsideName).map((name) => name.slice(outsidePrefix.length)));
  return [...Map.groupBy(paths, parentOf)].flatMap(([folder, entries]) => (entries.length > 1 ? folder : []));
}

const shown = (path: string): string => readableName(`/${path}`);

function checked(path: string): string {
  if (!isViewPath(path)) throw malformed('an invalid path');
  return path;
}
