import type { Findings, TaskFacts } from './file-facts.ts';

type GivenFiles = Pick<TaskFacts, 'given'>;

/**
 * Lines that a task appends to a file with several hard links come back under each of its names. The user's file is linked too, so
 * they must be added under only one.
 */
export class LinkedAppends {
  /** For each linked file, the names under which the task's lines are added, by their size. */
  readonly #names = new Map<string, Map<number | undefined, string>>();

  /** Call for each append of one task, in the same order whenever its placement is repeated. */
  isAddedUnderOtherName(findings: Findings, task: GivenFiles): boolean {
    const file = linkedFileOf(findings, task);
    if (file === null) return false;
    const { added, entry } = findings;
    return this.#names.getOrInsert(file, new Map()).getOrInsert(added?.bytes, entry.path) !== entry.path;
  }

  /** Whether the task's own lines have changed this file, under any of its names. */
  hasChanged(findings: Findings, task: GivenFiles): boolean {
    const file = linkedFileOf(findings, task);
    return file !== null && this.#names.has(file);
  }
}

/** Identifies a file that has several names both here and in the task's folder; null for any other. */
function linkedFileOf({ entry, found: { stat } }: Findings, task: GivenFiles): string | null {
  const given = task.given(entry.path);
  if (given?.type !== 'file' || given.linkGroup === undefined || !stat || stat.hardLinks < 2) return null;
  return `${given.linkGroup} ${stat.inode}`;
}
