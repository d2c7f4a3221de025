import { tasksPerLongJobMax } from '../../core/machine/limits.ts';
import type { AttemptKey } from '../../core/tasks/commands.ts';
import { attemptWith, decidingNumber, type Task } from '../../core/tasks/job.ts';
import type { Tasks } from '../../core/tasks/task-table.ts';

/** Names an attempt within its job. */
export const attemptName = (index: number, attempt: number): string => `${index}#${attempt}`;

/** The name of the attempt whose result counts. */
export const resultName = (task: Task): string => attemptName(task.index, decidingNumber(task));

/** The number under which the submitter stores what an attempt brings. After a merge it may differ from the one in its key. */
export const numberOf = (tasks: Pick<Tasks, 'task'>, key: AttemptKey): number =>
  attemptWith(tasks.task(key.job, key.index), key)?.number ?? key.attempt;

export function attemptNamed(name: string): { readonly index: number; readonly number: number } {
  const [index, number] = name.split('#').map(Number);
  return { index: index ?? NaN, number: number ?? NaN };
}

/**
 * A number for each of some attempts of a job, by `attemptName`. A job may have a million tasks, and nearly all of them have one attempt:
 * of those each takes eight bytes.
 */
export class ByAttempt {
  /** Of the first attempts, by the index of their tasks; 0 for none. */
  #first = new Float64Array(0);
  /** By task, in the order in which they came. */
  readonly #further = new Map<number, Map<string, number>>();
  #size = 0;

  get size(): number {
    return this.#size;
  }

  get(name: string): number | undefined {
    const { index, number } = attemptNamed(name);
    const value = number === 1 ? this.#first[index] : this.#further.get(index)?.get(name);
    return value === 0 ? undefined : value;
  }

  has(name: string): boolean {
    return this.get(name) !== undefined;
  }

  /** `value` is above 0. What names no task that a job can have is passed over: names may come from a damaged file. */
  set(name: string, value = 1): void {
    const { index, number } = attemptNamed(name);
    if (!(index >= 0 && index < tasksPerLongJobMax)) return;
    if (!this.has(name)) this.#size += 1;
    this.#reach(index);
    if (number === 1) this.#first[index] = value;
    else this.#further.set(index, (this.#further.get(index) ?? new Map<string, number>()).set(name, value));
  }

  delete(name: string): void {
    const { index, number } = attemptNamed(name);
    if (!this.has(name)) return;
    this.#size -= 1;
    if (number === 1) this.#first[index] = 0;
    else this.#further.get(index)?.delete(name);
  }

  ofTask(index: number): readonly string[] {
    const first = attemptName(index, 1);
    return [...(this.has(first) ? [first] : []), ...(this.#further.get(index)?.keys() ?? [])];
  }

  /** In the order of their tasks, without the first so many. */
  *names(without = 0): Generator<string, undefined> {
    let passed = 0;
    for (let index = 0; index < this.#first.length; index++) {
      if (this.#first[index] !== 0 && passed++ >= without) yield attemptName(index, 1);
      for (const name of this.#further.get(index)?.keys() ?? []) if (passed++ >= without) yield name;
    }
  }

  #reach(index: number): void {
    if (index < this.#first.length) return;
    const longer = new Float64Array(Math.min(tasksPerLongJobMax, Math.max(64, 2 * index)));
    longer.set(this.#first);
    this.#first = longer;
  }
}
