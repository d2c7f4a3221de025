import { RENAME_EXCHANGE, RENAME_NOREPLACE } from '../../../os/libc.ts';
import type { BackingFolder } from './backing-folder.ts';
import { isTooLong, type NameResolver } from './name-resolver.ts';
import type { FolderNode, Name, ViewNode } from './nodes.ts';
import { Refusal } from './outcomes.ts';
import { linkBytes, type NewNode, type Tree } from './tree.ts';

const S_ISGID = 0o2000;

export interface Place {
  readonly folder: FolderNode;
  readonly name: string;
}

/** Looking up, creating, removing and renaming. The kernel has already checked permissions and file types, and that no folder moves into itself. */
export class NameOperations {
  readonly #tree: Tree;
  readonly #resolver: NameResolver;
  readonly #backing: BackingFolder;

  constructor(tree: Tree, resolver: NameResolver, backing: BackingFolder) {
    this.#backing = backing;
    this.#tree = tree;
    this.#resolver = resolver;
  }

  lookUp(place: Place): ViewNode | null {
    const found = this.#find(place);
    if (found === undefined) return null;
    const { node, origin } = found;
    // Of a file's hard links, the question to the user should name the one that the task is about to open.
    if (node.type === 'file' && node.remote?.consent === 'unknown' && origin?.isSentAhead === false)
      node.remote.origin = origin;
    return node;
  }

  create(place: Place, kind: NewNode, mode: number): ViewNode {
    this.#requireFree(place);
    const inherited = kind.type === 'folder' ? place.folder.stat.mode & S_ISGID : 0;
    const bytes = kind.type === 'link' ? linkBytes(kind.target) : 0;
    const node = this.#tree.create(kind, (mode & 0o7777) | inherited, kind.type === 'folder' ? 4_096 : bytes);
    this.#tree.link(place.folder, place.name, node);
    return node;
  }

  link(place: Place, node: ViewNode): void {
    this.#requireFree(place);
    if (node.given !== null && node.names.length === 0) throw new Refusal('ENOENT');
    this.#tree.link(place.folder, place.name, node);
  }

  remove(place: Place, program: () => string): void {
    this.#remove(this.#existing(place), program);
  }

  rename(from: Place, to: Place, flags: number, program: () => string): void {
    const name = this.#existing(from);
    const move = { name, folder: to.folder, to: to.name };
    if (flags === RENAME_EXCHANGE)
      return this.#tree.move(move, { name: this.#existing(to), folder: from.folder, to: from.name });
    if (flags === RENAME_NOREPLACE) this.#requireFree(to);
    else if (flags !== 0) throw new Refusal('EINVAL');
    const replaced = this.#find(to);
    if (replaced?.node === name.node) return;
    if (replaced !== undefined) this.#requireLoose(replaced);
    if (replaced !== undefined) this.#remove(replaced, program);
    this.#tree.move(move);
  }

  #remove(name: Name, program: () => string): void {
    const { node } = name;
    if (node.type === 'folder') {
      if (node.entries.size === 0) this.#resolver.list(node, program);
      if (node.entries.size > 0 || node.listing !== 'complete') throw new Refusal('ENOTEMPTY');
    }
    this.#tree.unlink(name);
  }

  #find({ folder, name }: Place): Name | undefined {
    const found = this.#resolver.find(folder, name);
    if (found === undefined && isTooLong(name)) throw new Refusal('ENAMETOOLONG');
    return found;
  }

  #existing(place: Place): Name {
    const found = this.#find(place);
    if (found === undefined) throw new Refusal('ENOENT');
    this.#requireLoose(found);
    return found;
  }

  #requireLoose({ origin }: Name): void {
    if (origin !== null && this.#backing.isPinned(origin.path)) throw new Refusal('EBUSY');
  }

  #requireFree(place: Place): void {
    if (this.#find(place) !== undefined) throw new Refusal('EEXIST');
  }
}
