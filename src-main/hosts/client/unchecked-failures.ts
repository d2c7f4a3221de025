/**
 * A failed job is a value, so that programs can branch on its state. One that no code ever looks at would pass for a success.
 * Like an unhandled rejection, it therefore makes the process fail.
 */
import { inspect } from 'node:util';
import { evictOldest } from '../../../shared/domain/collections.ts';

const uncheckedMax = 100;
/** What to report at exit, by job. */
const unchecked = new Map<number, string>();

function reportAtExit(): void {
  for (const failure of unchecked.values())
    process.stderr.write(`skein: ${failure}, and this program has not checked its state.\n`);
  if (unchecked.size > 0 && !process.exitCode) process.exitCode = 1;
}

/** Records whether a program knows that a job has failed. */
export class FailureCheck {
  readonly #job: number;
  #isChecked = false;

  constructor(job: number) {
    this.#job = job;
  }

  /** Call when the program is given something that has failed. */
  expect(failure: string): void {
    if (this.#isChecked || unchecked.has(this.#job)) return;
    if (!process.listeners('exit').includes(reportAtExit)) process.on('exit', reportAtExit);
    unchecked.set(this.#job, failure);
    evictOldest(unchecked, uncheckedMax);
  }

  confirm(): void {
    this.#isChecked = true;
    unchecked.delete(this.#job);
  }
}

/** Returns a copy of `value` that calls `onRead` when one of `fields` is read, or the whole is printed. */
export function observeReads<Value extends object>(
  value: Value,
  fields: readonly (keyof Value)[],
  onRead: () => void,
): Value {
  const observed = { ...value };
  for (const field of fields) {
    const get = (): unknown => {
      onRead();
      return value[field];
    };
    Object.defineProperty(observed, field, { get, enumerable: true });
  }
  return Object.defineProperty(observed, inspect.custom, { value: () => ({ ...observed }) });
}
