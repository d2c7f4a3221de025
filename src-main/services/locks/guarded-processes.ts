import type { ProcessGuard, ProcessTreeRef } from '../../ports/process-runner.ts';

interface Guarded {
  readonly mark: string;
  readonly trees: Map<number, ProcessTreeRef>;
}

/** Tracks the processes that run under locks held on this machine, so that each is stopped before its lock is released. */
export class GuardedProcesses {
  readonly #holds = new Map<string, Guarded>();
  readonly #guard: ProcessGuard;

  constructor(guard: ProcessGuard) {
    this.#guard = guard;
  }

  /** Registers a held lock. Returns the mark that identifies the processes that will run under it. */
  open(name: string, token: number): string {
    const mark = this.#guard.newMark();
    this.#holds.set(keyOf(name, token), { mark, trees: new Map() });
    return mark;
  }

  /**
   * Guards a process; `pid` is 0 for one that is about to start. Returns false if the lock is not held here with this
   * token.
   */
  add(name: string, token: number, pid: number): boolean {
    const hold = this.#holds.get(keyOf(name, token));
    if (hold === undefined) return false;
    const tree = { pid, mark: hold.mark };
    const announced = hold.trees.get(0);
    hold.trees.set(pid, tree);
    this.#guard.watch(tree);
    if (announced !== undefined && pid !== 0) this.forget(name, token, 0);
    return true;
  }

  /** False from the moment that its processes are asked to exit. */
  isOpen(name: string, token: number): boolean {
    return this.#holds.has(keyOf(name, token));
  }

  /** Stops guarding a process that has exited by itself. */
  forget(name: string, token: number, pid: number): void {
    const trees = this.#holds.get(keyOf(name, token))?.trees;
    const tree = trees?.get(pid);
    trees?.delete(pid);
    if (tree !== undefined) this.#guard.forget(tree);
  }

  /** Asks the processes to exit, kills those left after `graceMs`, and resolves when all are gone. Idempotent. */
  async end(name: string, token: number, graceMs: number): Promise<void> {
    const hold = this.#holds.get(keyOf(name, token));
    this.#holds.delete(keyOf(name, token));
    await Promise.all([...(hold?.trees.values() ?? [])].map((tree) => this.#guard.end(tree, graceMs)));
  }
}

const keyOf = (name: string, token: number): string => `${token} ${name}`;
