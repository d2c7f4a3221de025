/**
 * A failed job is a value, so that programs can branch on its state. One that no code ever looks at would pass for a success.
 * Like an unhandled rejection, it therefore fails the handler in which it arose, or else the process.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { inspect } from 'node:util';
import { evictOldest } from '../../../shared/domain/collections.ts';
import { SkeinError } from './skein-error.ts';

const uncheckedMax = 100;
/** By job: what to report, and the handlers that were given the failure. Undefined stands for the rest of the program. */
const unchecked = new Map<number, { readonly failure: string; readonly handlers: Set<HandlerScope | undefined> }>();
const enclosing = new AsyncLocalStorage<HandlerScope>();

function reportAtExit(): void {
  for (const { failure } of unchecked.values())
    process.stderr.write(`skein: ${failure}, and this program has not checked its state.\n`);
  if (unchecked.size > 0 && !process.exitCode) process.exitCode = 1;
}

/** The handling of one message or call, with all that it starts. */
export class HandlerScope {
  readonly #outer = HandlerScope.current();
  #isOver = false;

  static current(): HandlerScope | undefined {
    let scope = enclosing.getStore();
    while (scope !== undefined && scope.#isOver) scope = scope.#outer;
    return scope;
  }

  /** Runs a handler. Throws `task-failed` if it returns without having looked at a failure that it was given. */
  static async run<Result>(handler: () => Result | PromiseLike<Result>): Promise<Result> {
    const scope = new HandlerScope();
    try {
      const result = await enclosing.run(scope, handler);
      scope.finish();
      return result;
    } finally {
      scope.#end();
    }
  }

  /** For a handler that is the body of a loop: encloses whatever the calling code does next. */
  enter(): void {
    enclosing.enterWith(this);
  }

  /** Throws `task-failed` if the handler has not looked at a failure that it was given. */
  finish(): void {
    const [failure] = this.#end();
    if (failure !== undefined)
      throw new SkeinError({ code: 'task-failed', message: `${failure}, and the handler has not checked its state` });
  }

  /** Returns the handler's unchecked failures, which are then no longer reported at exit. */
  #end(): string[] {
    this.#isOver = true;
    const failures: string[] = [];
    for (const [job, { failure, handlers }] of unchecked) {
      if (handlers.delete(this)) failures.push(failure);
      if (handlers.size === 0) unchecked.delete(job);
    }
    return failures;
  }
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
    if (this.#isChecked) return;
    if (!process.listeners('exit').includes(reportAtExit)) process.on('exit', reportAtExit);
    unchecked.getOrInsert(this.#job, { failure, handlers: new Set() }).handlers.add(HandlerScope.current());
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
