import { direntPlus } from '../kernel/replies.ts';
import { costs, type MemoryBudget } from './memory-budget.ts';
import type { FolderNode } from './nodes.ts';

/** The open folders of a view. Each lists the names that it had at the start, so one that stays is listed exactly once. */
export class FolderHandles {
  readonly #view: number;
  readonly #budget: MemoryBudget;
  readonly #snapshots = new Map<number, readonly string[]>();
  #lastHandle = 0;

  constructor(view: number, budget: MemoryBudget) {
    this.#view = view;
    this.#budget = budget;
  }

  open(): number {
    return ++this.#lastHandle;
  }

  /** The entries from `position` on that fit into `length` bytes. */
  read(handle: number, folder: FolderNode, position: number, length: number): Buffer {
    if (position === 0) this.release(handle);
    const names = this.#snapshots.getOrInsertComputed(handle, () => {
      this.#budget.take(costs.listed * (folder.entries.size + 2));
      return ['.', '..', ...folder.entries.keys()];
    });
    const dots = [folder, folder.names[0]?.folder ?? folder];
    const entries: Buffer[] = [];
    for (let at = position, room = length; at < names.length; at++) {
      const name = names[at] ?? '';
      const node = dots[at] ?? folder.entries.get(name)?.node;
      if (node === undefined) continue;
      const entry = direntPlus(this.#view, name, node, at + 1);
      room -= entry.length;
      if (room < 0) break;
      // The kernel takes each entry but the dots for a lookup.
      if (at >= dots.length) node.lookups++;
      entries.push(entry);
    }
    return Buffer.concat(entries);
  }

  release(handle: number): void {
    this.#budget.release(costs.listed * (this.#snapshots.get(handle)?.length ?? 0));
    this.#snapshots.delete(handle);
  }
}
