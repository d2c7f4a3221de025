/**
 * Judges the changes that a worker reports for an attempt, and describes the originals, which delivery then treats as the task's inputs.
 * Nothing is written here. The report is the worker's word, so only what this has accepted may be delivered outside the job's folder.
 */
import { hash } from 'node:crypto';
import { dirname, isAbsolute, join, relative } from 'node:path';
import { failureError, fallbackOnFailure, type FailureError } from '../../../../shared/domain/failure.ts';
import { readableName } from '../../../../shared/domain/file-name-encoding.ts';
import { contentHash, type ContentHash } from '../../../../shared/domain/ids.ts';
import type { StagedEntry } from '../../../../shared/domain/task.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { resultEntriesMax } from '../../../formats/staged-entries.ts';
import {
  isOnlyLinked,
  isOutsideName,
  outsidePrefix,
  type AcceptedChanges,
  type ChangedOriginal,
  type ReportedChanges,
} from '../../../formats/view-changes.ts';
import { toFsPath } from '../../../os/fs-path.ts';
import type { UserFiles } from '../../../ports/user-files.ts';
import { forEachConcurrently } from '../../common/concurrency.ts';
import { foldName, sanitizePath } from '../manifests/portable-paths.ts';
import { access, constants } from '../paths/read-only-fs.ts';
import type { AttemptSource } from './attempt-source.ts';
import type { Found } from './disk-entries.ts';
import { StayingChanges } from './staying-changes.ts';
import { childOf, nameOf, parentOf, toViewPath } from './view-paths.ts';

interface JudgeOptions {
  readonly source: AttemptSource;
  readonly userFiles: Pick<UserFiles, 'hash'>;
  /** The real paths of the folder that the task's folder stands for, and of the job's results folder. */
  readonly folder: string;
  readonly resultsFolder: string;
  /** See `AttemptSource`. */
  readonly signal: AbortSignal;
}

/** An original, and its entry on this disk if that is still as the task saw it. */
interface Examined extends ChangedOriginal {
  readonly found: Found | null;
}

const concurrentChecks = 16;

/** Folders come before their entries, so that one answer can cover them. */
function byDepth<Entry extends { readonly name: string }>(entries: readonly Entry[]): readonly Entry[][] {
  const levels = Map.groupBy(entries, ({ name }) => name.split('/').length);
  return [...levels].sort(([one], [other]) => one - other).map(([, level]) => level);
}

/** Throws a FailureError if any change is refused. */
export async function judgeChanges(changes: ReportedChanges, options: JudgeOptions): Promise<AcceptedChanges> {
  return new ChangeJudge(changes, options).judge();
}

class ChangeJudge {
  readonly #changes: ReportedChanges;
  readonly #options: JudgeOptions;
  readonly #staying: StayingChanges;
  readonly #reported: ReadonlySet<string>;
  readonly #outside = new Map<string, string>();
  readonly #examined: Examined[] = [];
  readonly #linked: (Examined & { readonly found: Found })[] = [];

  constructor(changes: ReportedChanges, options: JudgeOptions) {
    this.#changes = changes;
    this.#options = options;
    this.#reported = new Set(changes.originals.flatMap((each) => (isOnlyLinked(each) ? [] : each.name)));
    const vacated = changes.originals.flatMap(({ name, to }) => (to === name ? [] : name));
    this.#staying = new StayingChanges(options.source.consent, new Set(vacated), (name) => this.#pathOf(name));
  }

  async judge(): Promise<AcceptedChanges> {
    const { created, originals } = this.#changes;
    const judgeCreated = async ({ name, isFolder }: ReportedChanges['created'][number]): Promise<void> => {
      if (!(await this.#staying.has(name)) && isOutsideName(name)) await this.#accept(name, isFolder);
    };
    for (const level of byDepth(created)) await forEachConcurrently(level, concurrentChecks, judgeCreated);
    for (const level of byDepth(originals))
      await forEachConcurrently(level, concurrentChecks, (original) => this.#judgeOriginal(original));
    return this.#describe();
  }

  async #judgeOriginal(original: ChangedOriginal): Promise<void> {
    const { name, type, isSent, to } = original;
    if (!isSent && isOnlyLinked(original)) return this.#judgeLinks(original);
    const isFolder = type === 'folder';
    const isMoved = to !== null && to !== name;
    // The user has sent it, so its changes in the job's folder need no consent.
    const isFree = (end: string): boolean => isSent && !isOutsideName(end);
    const travels = async (end: string): Promise<boolean> =>
      !(await this.#staying.has(end)) && (isFree(end) || this.#accept(end, isFolder));
    const isDelivered = await travels(name);
    if (isMoved && (await travels(to)) !== isDelivered)
      throw this.#refusal('results.moveStays', isDelivered ? to : name);
    // A new link to a file that stays would have no content.
    const [link] = isDelivered || isSent || original.content === 'written' ? [] : (original.links ?? []);
    if (link !== undefined && !(await this.#staying.has(link))) throw this.#refusal('results.moveStays', name);
    if (!isDelivered || (isSent && !(isFolder && isMoved))) return;
    if (to !== name && this.#options.source.consent.places.holdsJobFolder(this.#pathOf(name)))
      throw this.#refusal('results.changeRefused', name);

    const found = await this.#unchanged(original);
    for (const link of original.links ?? []) if (!(await travels(link))) throw this.#refusal('results.moveStays', link);
    // Only this disk has the content.
    if (found === null && to !== null && original.content === 'kept' && !isSent)
      throw this.#options.source.files.changed(this.#localOf(name));
    if (found !== null) await this.#checkNewNames(original, found);
    this.#examined.push({ ...original, found });
    if (found !== null && isFolder && isMoved) await this.#addEntriesOf(found, name, to);
  }

  /** The links arrive as copies, so the task only needs to be allowed to read the original. */
  async #judgeLinks(original: ChangedOriginal): Promise<void> {
    const { source, signal } = this.#options;
    const { name, type, version } = original;
    const links: string[] = [];
    for (const link of original.links ?? [])
      if (!(await this.#staying.has(link)) && (await this.#accept(link, false))) links.push(link);
    if (links.length === 0) return;
    const found = type === 'folder' ? null : await this.#unchanged(original);
    if (found === null) throw source.files.changed(this.#localOf(name));
    if (type === 'file' && !(await source.mayRead({ path: found.path, version: version ?? '' }, signal)))
      throw failureError('not-authorised', msg('files.notSent', { path: readableName(found.local) }));
    this.#linked.push({ ...original, links, found });
  }

  /** A key that is recognised by its content would be sent to later tasks if it had a name with an extension. */
  async #checkNewNames({ name, type, version, to, links = [], content }: ChangedOriginal, found: Found): Promise<void> {
    const hasNewName = [to ?? name, ...links].some((other) => nameOf(other) !== nameOf(name));
    if (type !== 'file' || content !== 'kept' || !hasNewName) return;
    if ((await this.#options.source.secretKindOf(found, version ?? '')) === 'key')
      throw this.#refusal('results.keyChangeRefused', name);
  }

  /** A renamed folder takes all its entries along, also those that the task could not see. Each must be allowed to move. */
  async #addEntriesOf(folder: Found, from: string, to: string): Promise<void> {
    const entries = await this.#options.source.files.entriesOf(folder);
    const moved = entries
      .map((found) => ({ found, name: childOf(from, nameOf(found.path)), to: childOf(to, nameOf(found.path)) }))
      .filter(({ name }) => !this.#reported.has(name));
    const count = this.#examined.length + moved.length;
    if (count > resultEntriesMax) throw failureError('limit-reached', msg('files.tooManyResults', { count }));
    await forEachConcurrently(moved, concurrentChecks, async (entry) => {
      const { type } = entry.found.entry;
      for (const end of [entry.name, entry.to])
        if (!(await this.#accept(end, type === 'folder'))) throw this.#refusal('results.moveStays', end);
      this.#examined.push({ ...entry, type, version: null, isSent: false, content: 'kept' });
    });
    for (const entry of moved)
      if (entry.found.entry.type === 'folder') await this.#addEntriesOf(entry.found, entry.name, entry.to);
  }

  /** False if the change stays on the worker without being missed. May ask, and throws if the change is refused. */
  async #accept(name: string, isFolder: boolean): Promise<boolean> {
    const { source, resultsFolder, signal } = this.#options;
    const path = this.#pathOf(name);
    const destination = await source.destinationOf(path, isFolder, signal);
    if (destination === 'workers-own') {
      this.#staying.addSetting(name);
      return false;
    }
    if (destination === 'key') throw this.#refusal('results.keyChangeRefused', name);
    if (typeof destination === 'string') throw this.#refusal('results.changeRefused', name);
    if (!isOutsideName(name)) return true;

    const { local } = destination;
    // The view follows links itself, so a path that leads through one has changed since.
    if (foldName(toViewPath(local)) !== foldName(sanitizePath(path, process.platform)))
      throw source.files.changed(local);
    // The job's change log cannot name a path on another drive of Windows.
    const isReachable = !isAbsolute(relative(resultsFolder, local));
    if (!isReachable || !(await isWritable(dirname(local)))) throw this.#refusal('results.cannotChange', name);
    this.#outside.set(name, local);
    return true;
  }

  /** Appends do not depend on what the file holds, and a folder has no content of its own. */
  async #unchanged({ name, type, version, content }: ChangedOriginal): Promise<Found | null> {
    const { source } = this.#options;
    const found = await source.originalAt(this.#pathOf(name));
    if (found?.entry.type !== type) return null;
    if (type === 'folder' || content === 'appended') return found;
    if (type === 'link') return found.original !== undefined || found.entry.version === version ? found : null;
    return source.files.unchanged(found, version ?? '').catch(fallbackOnFailure(null));
  }

  async #describe(): Promise<AcceptedChanges> {
    const appended = this.#examined.filter(({ content }) => content === 'appended');
    const originals = this.#examined.filter(({ content }) => content !== 'appended');
    const hashes = await this.#hashesOf([...originals, ...this.#linked].flatMap(({ found }) => found ?? []));
    const given: StagedEntry[] = [];
    const kept: StagedEntry[] = [];
    const keptFrom: string[] = [];
    for (const original of originals) {
      const { name, found, to, content, links = [], mode, modifiedMs } = original;
      const entry = entryOf(original, found && hashes.get(found));
      given.push(entry);
      if (found === null || to === null || content !== 'kept') continue;
      const attributes = { ...(mode !== undefined && { mode }), ...(modifiedMs !== undefined && { modifiedMs }) };
      for (const path of [to, ...links]) {
        kept.push(entry.type === 'link' ? { ...entry, path } : { ...entry, ...attributes, path });
        keptFrom.push(name);
      }
    }
    for (const original of this.#linked)
      for (const path of original.links ?? []) {
        kept.push({ ...entryOf(original, hashes.get(original.found)), path });
        keptFrom.push(original.name);
      }
    return {
      given,
      kept,
      keptFrom,
      linked: this.#linked.map(({ name, found }) => [name, found.local]),
      vacated: originals.flatMap(({ name, to }) => (to === name ? [] : name)),
      appended: appended.flatMap(({ name, found }) => (found === null ? [] : name)),
      outside: [...this.#outside],
      staying: this.#staying.all(),
    };
  }

  /** Throws if a file changes while it is read. */
  async #hashesOf(entries: readonly Found[]): Promise<ReadonlyMap<Found, ContentHash>> {
    const { source, userFiles } = this.#options;
    const onDisk = entries.filter(({ entry, original }) => entry.type === 'file' && original === undefined);
    const computed = await userFiles.hash(onDisk.map(({ local, entry }) => ({ path: local, bytes: entry.bytes })));
    const hashes = new Map<Found, ContentHash>();
    for (const found of entries) if (typeof found.original === 'object') hashes.set(found, found.original.hash);
    await forEachConcurrently([...onDisk.entries()], concurrentChecks, async ([index, found]) => {
      // The job itself may have replaced the file meanwhile, and then knows its hash.
      const now = await source.files.entryIn(
        { path: parentOf(found.path), local: dirname(found.local) },
        nameOf(found.path),
      );
      if (now === null) throw source.files.deleted(found.local);
      const { original } = await source.files.unchanged(now, found.entry.version);
      const known = typeof original === 'object' ? original.hash : computed[index];
      if (!known)
        throw failureError('precondition-failed', msg('results.cannotChange', { path: readableName(found.local) }));
      hashes.set(found, known);
    });
    return hashes;
  }

  #pathOf(name: string): string {
    return isOutsideName(name) ? name.slice(outsidePrefix.length) : toViewPath(join(this.#options.folder, name));
  }

  #refusal(
    id: `results.${'changeRefused' | 'keyChangeRefused' | 'moveStays' | 'cannotChange'}`,
    name: string,
  ): FailureError {
    return failureError('not-authorised', msg(id, { path: readableName(this.#localOf(name)) }));
  }

  #localOf(name: string): string {
    const path = this.#pathOf(name);
    return this.#options.source.consent.disk.localPathOf(path) ?? `/${path}`;
  }
}

/** A folder that is missing is one that the task has made. */
const isWritable = (folder: string): Promise<boolean> =>
  access(toFsPath(folder), constants.W_OK).then(
    () => true,
    ({ code }: NodeJS.ErrnoException) => code === 'ENOENT' || code === 'ENOTDIR',
  );

/** An original that has changed gets a hash that no file has, so that delivery finds a conflict. */
function entryOf({ name: path, type, found }: Examined, known: ContentHash | null | undefined): StagedEntry {
  const mode = (found?.entry.mode ?? 0o644) & 0o777;
  const modifiedMs = found?.stamp.modifiedMs ?? null;
  if (found?.entry.type === 'link') return { type: 'link', path, target: found.entry.target };
  if (type === 'folder') return { type, path, mode, modifiedMs };
  const fileHash = known ?? contentHash(hash('sha256', `changed\0${path}`));
  return { type: 'file', path, hash: fileHash, at: 0, bytes: found?.entry.bytes ?? 0, mode, modifiedMs };
}
