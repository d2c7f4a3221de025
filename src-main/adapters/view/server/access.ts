import { MustWait } from './outcomes.ts';
import { readEnvironment, readStatus, type ProcessStatus } from './processes.ts';

/** A thread is checked again after this long, because ids are reused. */
const admissionMs = 1_000;
const sessionsMax = 4_096;
const ancestorsMax = 256;

/**
 * Decides which processes belong to a view's task: those that started with its mark in their environment, their descendants, and the
 * sessions that these lead. So a daemon belongs by its mark, and a process that has cleared its environment by its session or parent.
 */
export class Access {
  readonly #mark: string;
  readonly #sessions = new Set<number>();
  readonly #admitted = new Set<number>();
  #admittedSince = 0;
  /** Each is used once, since the process may be about to `exec` with the mark. */
  readonly #refused = new Set<number>();

  constructor(mark: string) {
    this.#mark = mark;
  }

  /** May throw `MustWait`. */
  admits(thread: number): boolean {
    this.#expire();
    if (this.#admitted.has(thread)) return true;
    if (this.#refused.delete(thread)) return false;
    const status = readStatus(thread);
    if (status === null) return false;
    if (!this.#sessions.has(status.session)) throw new MustWait(this.#examine(thread, status), { isForSource: false });
    this.#admitted.add(thread);
    return true;
  }

  async #examine(thread: number, status: ProcessStatus): Promise<void> {
    let belongs = false;
    for (const { pid, session } of ancestorsOf(status).reverse()) {
      // The leader of an orphan's session is none of its ancestors.
      if ((belongs && pid === session) || (await this.#hasMark(session))) this.#addSession(session);
      belongs ||= this.#sessions.has(session) || (await this.#hasMark(pid));
    }
    this.#expire();
    (belongs ? this.#admitted : this.#refused).add(thread);
  }

  /** The mark may be in any variable: a sandbox's wrapper carries the task's variables under other names. */
  async #hasMark(pid: number): Promise<boolean> {
    return (await readEnvironment(pid)).includes(this.#mark);
  }

  #expire(): void {
    const now = performance.now();
    if (now - this.#admittedSince < admissionMs) return;
    this.#admitted.clear();
    this.#refused.clear();
    this.#admittedSince = now;
  }

  #addSession(session: number): void {
    if (this.#sessions.size < sessionsMax) this.#sessions.add(session);
  }
}

/** The process itself comes first. */
function ancestorsOf(status: ProcessStatus): ProcessStatus[] {
  const ancestors: ProcessStatus[] = [];
  for (let next: ProcessStatus | null = status; next !== null && ancestors.length < ancestorsMax;) {
    ancestors.push(next);
    next = readStatus(next.parent);
  }
  return ancestors;
}
