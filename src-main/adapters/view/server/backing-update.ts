import { chmodSync, linkSync, mkdirSync, symlinkSync, unlinkSync } from 'node:fs';
import { toFsPath } from '../../../os/fs-path.ts';
import { moveTreeSync } from '../../../os/own-folders.ts';
import { removeEmptyFolderSync } from '../../../os/single-files.ts';
import type { SystemCalls } from '../kernel/system-calls.ts';
import type { BackingFolder } from './backing-folder.ts';
import {
  depthOf,
  isAt,
  pathOf,
  pathOfNode,
  type FileNode,
  type FolderNode,
  type LinkNode,
  type Origin,
  type ViewNode,
} from './nodes.ts';
import type { Tree } from './tree.ts';

const sentOrigins = ({ given }: ViewNode): Origin[] => given?.origins.filter(({ isSentAhead }) => isSentAhead) ?? [];

/** Whether the node's own content belongs in the backing folder. A file that is only partly fetched never does. */
const isLocal = (node: ViewNode): boolean =>
  node.given === null ||
  node.given.origins[0].isSentAhead ||
  (node.type === 'file' && (node.change === 'edited' || node.change === 'replaced'));

/**
 * Carries a task's changes out in the backing folder. Everything that has changed is first taken out, and then put in its place, so
 * the order of the task's steps does not matter. It follows no link, since it only enters what the tree has as folders.
 */
export class BackingUpdate {
  readonly #backing: BackingFolder;
  readonly #tree: Tree;
  readonly #setTimes: SystemCalls['setTimes'];
  /** The folders that wait in the scratch folder. */
  readonly #parked = new Set<FolderNode>();
  /** The folders that are known to be at their final path. Each comes after its parent. */
  readonly #placed = new Set<FolderNode>();

  constructor(backing: BackingFolder, tree: Tree, setTimes: SystemCalls['setTimes']) {
    this.#backing = backing;
    this.#tree = tree;
    this.#setTimes = setTimes;
  }

  /** Yields after each step, so that the caller can serve other views meanwhile. */
  *steps(): Generator<void> {
    const touched = [...this.#tree.touched];
    for (const node of touched) if (node.type !== 'folder') yield this.#takeOut(node);
    const sentFolders = touched.flatMap((node) =>
      node.type === 'folder' ? sentOrigins(node).map((origin) => ({ node, origin, depth: depthOf(origin.path) })) : [],
    );
    for (const { node, origin } of sentFolders.sort((a, b) => b.depth - a.depth))
      yield this.#takeOutFolder(node, origin);

    for (const node of touched) {
      if (!isLocal(node) || (node.names.length === 0 && node !== this.#tree.root)) continue;
      if (node.type === 'folder') yield this.#placeFolder(node);
      else if (node.type === 'file' || node.type === 'link') yield this.#place(node);
    }
    for (const folder of [...this.#placed].reverse()) yield this.#setAttributes(folder, this.#at(pathOfNode(folder)));
  }

  #takeOut(node: ViewNode): void {
    for (const origin of sentOrigins(node)) {
      const path = this.#at(origin.path);
      const hasContent = node.type === 'file' && node.local.path === path && node.names.length > 0;
      if (hasContent) node.local.moveTo(this.#tree.scratchPath(node.id));
      else if (this.#backing.isOnDisk(origin.path)) unlinkSync(toFsPath(path));
    }
  }

  #takeOutFolder(folder: FolderNode, origin: Origin): void {
    const [name] = folder.names;
    if (origin.folder === null || (name !== undefined && isAt(name, origin))) return;
    if (name === undefined) return removeEmptyFolderSync(toFsPath(this.#at(origin.path)));
    moveTreeSync(this.#at(origin.path), this.#tree.scratchPath(folder.id));
    this.#parked.add(folder);
  }

  #placeFolder(folder: FolderNode): void {
    if (this.#placed.has(folder)) return;
    const [name] = folder.names;
    if (name !== undefined) this.#placeFolder(name.folder);
    const path = this.#at(pathOfNode(folder));
    if (this.#parked.has(folder)) moveTreeSync(this.#tree.scratchPath(folder.id), path);
    else if (!sentOrigins(folder).some((origin) => this.#backing.isOnDisk(origin.path)))
      mkdirSync(toFsPath(path), 0o700);
    this.#placed.add(folder);
  }

  #place(node: FileNode | LinkNode): void {
    for (const { folder } of node.names) this.#placeFolder(folder);
    const [path = '', ...others] = node.names.map((name) => this.#at(pathOf(name)));
    if (node.type === 'file') node.local.moveTo(path);
    else symlinkSync(toFsPath(node.target), toFsPath(path));
    for (const other of others) linkSync(toFsPath(path), toFsPath(other));
    this.#setAttributes(node, path);
  }

  #setAttributes({ type, stat }: ViewNode, path: string): void {
    if (type !== 'link') chmodSync(toFsPath(path), stat.mode);
    this.#setTimes(path, stat.accessedNs, stat.modifiedNs);
  }

  #at(path: string): string {
    return this.#backing.localPathOf(path);
  }
}
