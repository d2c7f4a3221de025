import type { Findings, TaskFacts } from './file-facts.ts';

/**
 * Lines that a task appends to a file with several hard links come back under each of its names. The user's file is linked too, so
 * they must be added under only one.
 */
export class LinkedAppends {
  /** The name under which the task's lines are added to each linked file. */
  readonly #names = new Map<string, string>();

  /** Call for each append of one task, in the same order whenever its placement is repeated. */
  isAddedUnderOtherName({ entry, found: { stat }, added }: Findings, task: Pick<TaskFacts, 'given'>): boolean {
    const given = task.given(entry.path);
    if (given?.type !== 'file' || given.linkGroup === undefined || !stat || stat.hardLinks < 2) return false;
    const key = `${given.linkGroup} ${stat.inode} ${added?.bytes}`;
    if (!this.#names.has(key)) this.#names.set(key, entry.path);
    return this.#names.get(key) !== entry.path;
  }
}
