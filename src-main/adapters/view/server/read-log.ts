import type { GivenVersion, ViewJournal } from '../../../ports/view-journal.ts';
import { costs, type MemoryBudget } from './memory-budget.ts';
import type { Origin, ViewNode } from './nodes.ts';

export const givenVersion = ({ type }: ViewNode, { path, version }: Origin): GivenVersion => ({
  path,
  type: type === 'folder' || type === 'link' ? type : 'file',
  version,
});

/** What a task's result may depend on. */
export class ReadLog {
  fetchedBytes = 0;
  readonly #budget: MemoryBudget;
  readonly #read = new Set<ViewNode>();
  readonly #paths = { listed: new Set<string>(), missed: new Set<string>(), denied: new Set<string>() };

  constructor(budget: MemoryBudget) {
    this.#budget = budget;
  }

  read(node: ViewNode): void {
    if (node.given !== null) this.#read.add(node);
  }

  add(kind: 'listed' | 'missed' | 'denied', path: string): void {
    if (this.#paths[kind].has(path)) return;
    this.#budget.take(costs.text(path));
    this.#paths[kind].add(path);
  }

  hasMissed(path: string): boolean {
    return this.#paths.missed.has(path);
  }

  /** The kernel does not say under which of its names a file was opened, so all that are known count as read. */
  summary(): Omit<ViewJournal, 'changes'> {
    const { listed, missed, denied } = this.#paths;
    return {
      read: [...this.#read].flatMap((node) => node.given?.origins.map((origin) => givenVersion(node, origin)) ?? []),
      listed: [...listed],
      missed: [...missed],
      denied: [...denied],
      fetchedBytes: this.fetchedBytes,
    };
  }
}
