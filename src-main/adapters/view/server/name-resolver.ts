import { toFsPath } from '../../../os/fs-path.ts';
import type { ListedEntry, SourceEntry } from '../../../ports/view-source.ts';
import type { BackingFolder } from './backing-folder.ts';
import { childPath, type FileNode, type FolderNode, type LinkNode, type Name, type Origin } from './nodes.ts';
import { MustWait, Refusal } from './outcomes.ts';
import type { ReadLog } from './read-log.ts';
import type { SourceClient } from './source-client.ts';
import type { Tree } from './tree.ts';

/** After this many single lookups in a folder, the next one asks for its whole listing. */
const lookupsBeforeBatch = 4;

/** Whether a name is too long for the worker's disk. */
export const isTooLong = (name: string): boolean => Buffer.byteLength(toFsPath(name)) > 255;

/** Adds names to the tree as the task needs them: from the backing folder, or else from the source. Methods may throw `MustWait`. */
export class NameResolver {
  readonly #tree: Tree;
  readonly #backing: BackingFolder;
  readonly #source: SourceClient;
  readonly #log: ReadLog;
  /** The files with several hard links, by their identity on the submitter. */
  readonly #linked = new Map<string, FileNode>();

  constructor(tree: Tree, backing: BackingFolder, source: SourceClient, log: ReadLog) {
    this.#tree = tree;
    this.#backing = backing;
    this.#source = source;
    this.#log = log;
  }

  find(folder: FolderNode, name: string): Name | undefined {
    const origin = folder.given?.origins[0];
    if (origin === undefined || this.#isSettled(folder, origin, name)) return folder.entries.get(name);
    const path = childPath(origin.path, name);
    if (folder.listing === 'complete') return void this.#log.add('missed', path);
    if (this.#learnSentAhead(folder, origin, name)) return folder.entries.get(name);

    if (folder.mayListAhead && folder.sourceLookups >= lookupsBeforeBatch) throw this.#listAhead(folder, origin);
    const store = (entry: SourceEntry | 'lacks' | null): void => {
      if (entry !== 'lacks') folder.sourceLookups++;
      if (this.#isSettled(folder, origin, name)) return;
      if (entry === null || entry === 'lacks') this.#log.add('missed', path);
      else this.#learn(folder, entry, { folder, name, path, version: entry.version, isSentAhead: false });
    };
    throw new MustWait(this.#source.shared(`lookUp:${path}`, { method: 'lookUp', path }, store));
  }

  /** Returns once the folder has all the entries that the task may list. */
  list(folder: FolderNode, program: () => string): void {
    const origin = folder.given?.origins[0];
    if (origin === undefined || folder.listing !== 'partial') return;
    const { path } = origin;
    const store = (listing: readonly ListedEntry[] | 'denied'): void => {
      if (listing !== 'denied') return this.#learnListing(folder, origin, listing);
      if (folder.listing === 'complete') return;
      this.#learnListing(folder, origin, []);
      folder.listing = 'denied';
      folder.mayListAhead = false;
      this.#log.add('denied', path);
    };
    throw new MustWait(this.#source.shared(`list:${path}`, { method: 'list', path, program: program() }, store));
  }

  /** Returns once the link's target may be used. */
  confirm(link: LinkNode): void {
    const path = link.given?.origins[0].path;
    if (link.state === 'gone') throw new Refusal('ENOENT');
    if (link.state === 'usable' || path === undefined) return;
    const store = (entry: SourceEntry | 'lacks' | null): void => {
      const isSame = entry !== 'lacks' && entry?.type === 'link' && entry.target === link.target;
      link.state = isSame ? 'usable' : 'gone';
    };
    throw new MustWait(this.#source.shared(`confirm:${path}`, { method: 'lookUp', path }, store));
  }

  #listAhead(folder: FolderNode, origin: Origin): MustWait {
    const store = (listing: readonly ListedEntry[] | null): void => {
      folder.mayListAhead = false;
      if (listing !== null) this.#learnListing(folder, origin, listing);
    };
    const { path } = origin;
    return new MustWait(this.#source.shared(`listAhead:${path}`, { method: 'listAhead', path }, store));
  }

  /** The first answer about a name stands, so the task sees no change that the submitter makes meanwhile. */
  #isSettled(folder: FolderNode, origin: Origin, name: string): boolean {
    return folder.entries.has(name) || folder.vacated.has(name) || this.#log.hasMissed(childPath(origin.path, name));
  }

  #learnListing(folder: FolderNode, origin: Origin, listing: readonly ListedEntry[]): void {
    if (folder.listing === 'complete') return;
    for (const name of origin.isSentAhead ? this.#backing.names(origin.path) : [])
      if (!this.#isSettled(folder, origin, name)) this.#learnSentAhead(folder, origin, name);
    for (const { name, entry } of listing) {
      if (this.#isSettled(folder, origin, name)) continue;
      const path = childPath(origin.path, name);
      this.#learn(folder, entry, { folder, name, path, version: entry.version, isSentAhead: false });
    }
    const inOrder = [...listing.flatMap(({ name }) => folder.entries.get(name) ?? []), ...folder.entries.values()];
    folder.entries = new Map(inOrder.map((entry) => [entry.name, entry]));
    folder.listing = 'complete';
  }

  #learnSentAhead(folder: FolderNode, origin: Origin, name: string): boolean {
    const path = childPath(origin.path, name);
    const sent = origin.isSentAhead && !isTooLong(name) ? this.#backing.entry(path) : null;
    if (sent === null) return false;
    const version = sent.isOriginal ? sent.entry.version : null;
    this.#learn(folder, sent.entry, { folder, name, path, version, isSentAhead: true });
    const node = folder.entries.get(name)?.node;
    if (sent.isUnlocked && node !== undefined) this.#tree.touched.add(node);
    return true;
  }

  #learn(folder: FolderNode, entry: SourceEntry, origin: Origin): void {
    const identity = identityOf(entry, origin);
    const twin = identity === null ? undefined : this.#linked.get(identity);
    // A file without links left has been deleted under all its names, so this is another one with the same inode.
    if (twin === undefined || twin.stat.links === 0) {
      const node = this.#tree.addGiven(entry, origin);
      if (identity !== null && node.type === 'file') this.#linked.set(identity, node);
      this.#tree.reveal(folder, node, origin);
    } else if (twin.remote?.consent === 'denied') {
      folder.vacated.add(origin.name);
    } else {
      twin.given?.origins.push(origin);
      this.#tree.reveal(folder, twin, origin);
    }
  }
}

/** Null for an entry that has no other hard links. The inodes of the worker's and the submitter's disks are unrelated. */
function identityOf({ type, links, device, inode, bytes, modifiedNs }: SourceEntry, origin: Origin): string | null {
  if (type !== 'file' || links < 2 || inode === 0n) return null;
  return [origin.version === null ? 'worker' : 'submitter', device, inode, bytes, modifiedNs].join();
}
