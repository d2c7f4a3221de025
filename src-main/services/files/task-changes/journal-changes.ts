/** Translates a view's journal into the names of a result list, and finds what the scan of the task's folder cannot tell. */
import { posix } from 'node:path';
import type { StagedEntry } from '../../../../shared/domain/task.ts';
import {
  isOutsideName,
  outsidePrefix,
  type ChangedOriginal,
  type ReportedChanges,
} from '../../../formats/view-changes.ts';
import type { GivenVersion, ViewChange } from '../../../ports/view-journal.ts';
import { dependencyFolderNames } from '../paths/dependency-folders.ts';
import { parentsOf, renamedPath } from '../paths/relative-paths.ts';

type Original = { -readonly [Key in keyof ChangedOriginal]: ChangedOriginal[Key] };

/** The folders that may turn out to be a repository's, dependencies or a cache. Only the submitter can tell. */
const isToolFolderName = (name: string): boolean =>
  /^\.[^/]|^__pycache__$/.test(name) || dependencyFolderNames.has(name);

export class JournalChanges {
  /** By name, whether each new entry is a folder. */
  readonly created = new Map<string, boolean>();
  /** The files to which the task has only appended, also new ones. */
  readonly onlyAppended = new Set<string>();
  /** For each of those that was not sent ahead, where its new bytes are. */
  readonly tails = new Map<string, { readonly content: string; readonly start: number }>();
  /** The pipes that the task has made outside its folder. */
  readonly pipes: string[] = [];
  readonly #folder: string;
  readonly #sent: ReadonlyMap<string, StagedEntry>;
  readonly #originals = new Map<string, Original>();

  /** `folder` is the view's path of the job's folder, and `sent` has the task's inputs by name. */
  constructor(changes: readonly ViewChange[], folder: string, sent: ReadonlyMap<string, StagedEntry>) {
    this.#folder = folder;
    this.#sent = sent;
    for (const change of changes) this.#add(change);
    this.#addSentInRenamedFolders();
    // A file that takes the place of another does not continue it.
    for (const { name, to } of this.#originals.values()) if (to !== name) this.onlyAppended.delete(name);
  }

  get originals(): readonly ChangedOriginal[] {
    return [...this.#originals.values()];
  }

  /** The view's path of a name. */
  pathOf(name: string): string {
    if (isOutsideName(name)) return name.slice(outsidePrefix.length);
    return this.#folder === '' ? name : `${this.#folder}/${name}`;
  }

  /** Whether a name lies in a hidden folder, dependencies or bytecode that existed before the task, and was not sent. */
  isInToolFolder(name: string): boolean {
    const isToolFolder = (folder: string): boolean =>
      isToolFolderName(posix.basename(folder)) && !this.created.has(folder) && !this.#sent.has(folder);
    return parentsOf([name]).values().some(isToolFolder);
  }

  /** What to tell the submitter; null if the result list says everything. Only new entries that `isReturned` count. */
  report(isReturned: (name: string) => boolean): ReportedChanges | null {
    const { originals } = this;
    const created = [...this.created]
      .filter(([name]) => isReturned(name) && (isOutsideName(name) || this.isInToolFolder(name)))
      .map(([name, isFolder]) => ({ name, isFolder }));
    // A folder that was sent may hold more than was sent with it.
    const isBeyondScan = ({ name, type, isSent, to }: ChangedOriginal): boolean =>
      !isSent || (to !== null && to !== name && (type === 'folder' || isOutsideName(to) || this.isInToolFolder(to)));
    return created.length > 0 || originals.some(isBeyondScan) ? { originals, created } : null;
  }

  #add(change: ViewChange): void {
    if (change.type === 'deleted') {
      this.#originalOf(change.given).to = null;
      return;
    }
    // The job's folder keeps its own mode and time.
    if (change.path === this.#folder || change.path === '') return;
    const name = this.#nameOf(change.path);
    if (change.type === 'linked') this.#addLink(name, change);
    else if (change.type === 'created') this.#addCreated(name, change);
    else this.#addChanged(Object.assign(this.#originalOf(change.given), { to: name }), change);
  }

  #addLink(name: string, { existing, original: given }: Extract<ViewChange, { type: 'linked' }>): void {
    this.created.set(name, false);
    if (given === undefined) return;
    const original = this.#originalOf(given);
    original.to = this.#nameOf(existing);
    original.links = [...(original.links ?? []), name];
  }

  #addCreated(name: string, { kind, isAppended }: Extract<ViewChange, { type: 'created' }>): void {
    if (kind === 'pipe' && isOutsideName(name)) this.pipes.push(name);
    if (kind !== 'pipe' && kind !== 'socket') this.created.set(name, kind === 'folder');
    if (isAppended === true) this.onlyAppended.add(name);
  }

  #addChanged(original: Original & { to: string }, change: ViewChange): void {
    if (change.type === 'edited') original.content = 'written';
    if (change.type === 'appended') {
      original.content = original.isSent ? 'written' : 'appended';
      if (original.to === original.name) this.onlyAppended.add(original.to);
      if (!original.isSent) this.tails.set(original.to, change);
    }
    if (change.type !== 'attributes') return;
    if (change.mode !== null) original.mode = change.mode & 0o777;
    if (change.modifiedNs !== null) original.modifiedMs = Number(change.modifiedNs / 1_000n) / 1_000;
  }

  #originalOf({ path, type, version }: GivenVersion): Original {
    const name = this.#nameOf(path);
    // A workspace also has files of its own, of which the view knows no version.
    const isSent = this.#sent.has(name) || (version === null && type !== 'folder');
    return this.#originals.getOrInsert(name, { name, type, version, isSent, to: name, content: 'kept' });
  }

  /** The journal leaves out the entries that have only moved with their folder. */
  #addSentInRenamedFolders(): void {
    const newNames = new Map<string, string>();
    for (const { name, type, to } of this.#originals.values())
      if (type === 'folder' && to !== null && to !== name) newNames.set(name, to);
    if (newNames.size === 0) return;
    for (const [name, { type }] of this.#sent) {
      const to = renamedPath(newNames, name);
      if (to !== name)
        this.#originals.getOrInsert(name, { name, type, version: null, isSent: true, to, content: 'kept' });
    }
  }

  #nameOf(path: string): string {
    if (this.#folder === '') return path;
    return path.startsWith(`${this.#folder}/`) ? path.slice(this.#folder.length + 1) : outsidePrefix + path;
  }
}
