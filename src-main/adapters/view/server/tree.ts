import { join } from 'node:path';
import { toFsPath } from '../../../os/fs-path.ts';
import type { SourceEntry } from '../../../ports/view-source.ts';
import type { Stat } from '../kernel/replies.ts';
import type { BackingFolder } from './backing-folder.ts';
import { LocalFile } from './local-file.ts';
import { costs, type MemoryBudget } from './memory-budget.ts';
import { nowNs, type FolderNode, type Name, type NodeBase, type Origin, type ViewNode } from './nodes.ts';
import { RangeSet } from './range-set.ts';

export type NewNode =
  | { readonly type: 'file' | 'folder' | 'pipe' | 'socket' }
  | { readonly type: 'link'; readonly target: string; readonly isNew?: true | undefined };

export interface Folders {
  readonly backing: Pick<BackingFolder, 'localPathOf'>;
  readonly scratch: string;
}

/** Above what most disks use, and still exact as a JavaScript number. */
const firstOwnInode = 2n ** 48n;

/**
 * The size of a link. That on the submitter's disk may differ, as for a junction whose target was resolved. Kernels from before
 * March 2025 cut a cached target off at the link's size.
 */
export const linkBytes = (target: string): number => Buffer.byteLength(toFsPath(target));

/** The nodes and names of one view. Changes stay in memory until the view closes; only contents go to the disk. */
export class Tree {
  readonly root: FolderNode;
  /** The nodes that the task has created or changed, or whose names it has changed. */
  readonly touched = new Set<ViewNode>();
  readonly #folders: Folders;
  readonly #budget: MemoryBudget;
  readonly #nodes = new Map<number, ViewNode>();
  readonly #inodes = new Set<bigint>();
  #lastId = 0;

  constructor(folders: Folders, root: SourceEntry, rootVersion: string | null, budget: MemoryBudget) {
    this.#folders = folders;
    this.#budget = budget;
    const origin = { folder: null, name: '', path: '', version: rootVersion, isSentAhead: true };
    this.root = this.addGiven({ ...root, type: 'folder' }, origin) as FolderNode;
  }

  node(id: number): ViewNode | undefined {
    return this.#nodes.get(id);
  }

  addGiven(entry: SourceEntry, origin: Origin): ViewNode {
    const { mode, links, modifiedNs, changedNs } = entry;
    const bytes = entry.type === 'link' ? linkBytes(entry.target) : entry.bytes;
    const inode = this.#claimInode(entry.inode);
    const stat = { mode, bytes, links: Math.max(links, 1), inode, accessedNs: modifiedNs, modifiedNs, changedNs };
    return this.#add(entry, stat, { mode, bytes, modifiedNs, origins: [origin] });
  }

  /** The node has no name yet. */
  create(kind: NewNode, mode: number, bytes = 0): ViewNode {
    const now = nowNs();
    const links = kind.type === 'folder' ? 1 : 0;
    const stat = { mode, bytes, links, inode: this.#claimInode(0n), accessedNs: now, modifiedNs: now, changedNs: now };
    const node = this.#add(kind, stat, null);
    this.touched.add(node);
    return node;
  }

  /** Adds a name that existed before the task. */
  reveal(folder: FolderNode, node: ViewNode, origin: Origin): void {
    this.#budget.take(costs.text(origin.path) + costs.text(origin.version ?? ''));
    const name = { folder, name: origin.name, node, origin };
    node.names.push(name);
    folder.entries.set(name.name, name);
  }

  /** Takes an untouched node out of the view, without counting that as a change. */
  hide(node: ViewNode): void {
    this.#nodes.delete(node.id);
    for (const name of node.names.splice(0)) vacate(name);
  }

  link(folder: FolderNode, text: string, node: ViewNode): void {
    this.#budget.take(costs.text(text));
    const name = { folder, name: text, node, origin: null };
    node.names.push(name);
    node.stat.links++;
    this.#enter(name);
  }

  unlink(name: Name): void {
    const { node } = name;
    this.#leave(name);
    node.names.splice(node.names.indexOf(name), 1);
    node.stat.links = node.type === 'folder' ? 0 : Math.max(node.stat.links - 1, node.names.length);
    if (name.origin === null) this.#budget.release(costs.text(name.name));
    this.#dropIfUnused(node);
  }

  /** Moves names at once, each to a place that is free afterwards. */
  move(...moves: readonly { readonly name: Name; readonly folder: FolderNode; readonly to: string }[]): void {
    for (const { name } of moves) this.#leave(name);
    for (const { name, folder, to } of moves) {
      this.#budget.take(costs.text(to) - costs.text(name.name));
      name.folder = folder;
      name.name = to;
      if (name.node.type === 'file') name.node.mayContinue = false;
      this.#enter(name);
    }
  }

  touch(node: ViewNode): void {
    node.stat.changedNs = nowNs();
    this.touched.add(node);
  }

  forget(id: number, lookups: number): void {
    const node = this.#nodes.get(id);
    if (node === undefined) return;
    node.lookups -= lookups;
    this.#dropIfUnused(node);
  }

  scratchPath(id: number): string {
    return join(this.#folders.scratch, String(id));
  }

  closeFiles(): void {
    for (const node of this.#nodes.values()) if (node.type === 'file') node.local.close();
  }

  #enter(name: Name): void {
    name.folder.entries.set(name.name, name);
    this.#entriesChanged(name, 1);
  }

  #leave(name: Name): void {
    vacate(name);
    this.#entriesChanged(name, -1);
  }

  #entriesChanged({ folder: { stat }, node }: Name, added: number): void {
    this.touch(node);
    stat.modifiedNs = node.stat.changedNs;
    stat.changedNs = node.stat.changedNs;
    // A count of 1 means that the submitter's disk does not count subfolders.
    if (node.type === 'folder' && stat.links > 1) stat.links = Math.max(stat.links + added, 2);
  }

  /** Temporary files must not use up memory or disk space. */
  #dropIfUnused(node: ViewNode): void {
    if (node.lookups > 0 || node.stat.links > 0) return;
    if (node.type === 'file' && node.given?.origins[0].isSentAhead !== true) {
      node.remote?.missing.remove(0, Infinity);
      node.local.delete();
    }
    if (node.given !== null) return;
    this.#nodes.delete(node.id);
    this.#inodes.delete(node.stat.inode);
    this.touched.delete(node);
    this.#budget.release(costOf(node));
  }

  /** A view has one device number, so an inode that is taken on another of the submitter's disks must be replaced. */
  #claimInode(wanted: bigint): bigint {
    let inode = wanted;
    for (let own = firstOwnInode + BigInt(this.#lastId); inode === 0n || this.#inodes.has(inode); own += firstOwnInode)
      inode = own;
    this.#inodes.add(inode);
    return inode;
  }

  #add(kind: NewNode, stat: Stat, given: NodeBase['given']): ViewNode {
    this.#budget.take(costOf(kind));
    const node = this.#build(kind, { id: ++this.#lastId, stat, names: [], given, lookups: 0 });
    this.#nodes.set(node.id, node);
    return node;
  }

  #build(kind: NewNode, base: NodeBase): ViewNode {
    const origin = base.given?.origins[0];
    switch (kind.type) {
      case 'folder':
        return {
          ...base,
          type: 'folder',
          entries: new Map(),
          vacated: new Set(),
          listing: origin === undefined ? 'complete' : 'partial',
          isRedated: false,
          sourceLookups: 0,
          sourceOpens: 0,
          mayListAhead: true,
        };
      case 'file': {
        const exists = origin?.isSentAhead === true;
        const path = exists ? this.#folders.backing.localPathOf(origin.path) : this.scratchPath(base.id);
        const remote = origin === undefined || exists ? null : unfetched(origin, base.stat.bytes);
        return { ...base, type: 'file', local: new LocalFile(path, { exists }), remote, change: 'none' };
      }
      case 'link':
        return { ...base, type: 'link', target: kind.target, state: kind.isNew === true ? 'unconfirmed' : 'usable' };
      default:
        return { ...base, type: kind.type };
    }
  }
}

const costOf = (kind: NewNode): number => costs.node + (kind.type === 'link' ? costs.text(kind.target) : 0);

const unfetched = (origin: Origin, bytes: number) => ({
  origin,
  consent: 'unknown' as const,
  missing: new RangeSet(bytes),
  unrequested: new RangeSet(bytes),
  arrival: null,
  mayReadAhead: true,
  program: '',
});

function vacate({ folder, name, origin }: Name): void {
  folder.entries.delete(name);
  origin?.folder?.vacated.add(origin.name);
}
