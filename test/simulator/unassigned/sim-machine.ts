import { ok } from '../../../shared/domain/failure.ts';
import { contentHash, type NodeId } from '../../../shared/domain/ids.ts';
import type { Assigner } from '../../../shared/domain/task.ts';
import { supportedLevel } from '../../../src-main/core/levels/feature-levels.ts';
import type { Random } from '../../../src-main/core/machine/random.ts';
import { createState } from '../../../src-main/core/state-machine/state.ts';
import type { AttemptKey } from '../../../src-main/core/tasks/commands.ts';
import type { LiveAttempt } from '../../../src-main/core/tasks/job.ts';
import type { Journal } from '../../../src-main/ports/journal.ts';
import type { BookCopy } from '../../../src-main/core/book/page.ts';
import { Books, type KnownBook } from '../../../src-main/services/jobs/log/books.ts';
import { untilAnsweredMs } from '../../../src-main/services/log/replica.ts';
import { silentLogger } from '../../unit/services/fakes.ts';
import { capacity, spec } from '../../unit/core/state-machine/harness.ts';
import { SimDisk } from '../disk.ts';
import type { EventQueue } from '../event-queue.ts';
import { chance, exponential } from '../forks.ts';
import { SimClock } from '../sim-clock.ts';
import type { SimStreams } from './sim-streams.ts';

export interface Surroundings {
  readonly queue: EventQueue;
  readonly streams: SimStreams;
  readonly random: Random;
  readonly members: readonly NodeId[];
  readonly taskMs: number;
  readonly slots: number;
  /** A program begins. */
  readonly begun: () => void;
  /** It ended badly, and is to run once more. */
  readonly failed: () => void;
  /** Something has changed in what a machine knows. */
  readonly changed: (machine: SimMachine) => void;
}

interface Running {
  readonly key: AttemptKey;
  readonly stop: () => void;
}

const nameOf = ({ index, attempt, token }: AttemptKey): string => `${index}#${attempt}@${token}`;

/** A machine with the books that ship, and programs that only take time. */
export class SimMachine {
  readonly node: NodeId;
  readonly #around: Surroundings;
  readonly #clock: SimClock;
  readonly #disks = new Map<string, SimDisk>();
  readonly #running = new Map<string, Running>();
  readonly #over = new Set<string>();
  #boot = 0;
  books: Books | null = null;

  constructor(node: NodeId, around: Surroundings) {
    this.node = node;
    this.#around = around;
    this.#clock = new SimClock(around.queue, { drift: 0, stopsInSleep: false });
  }

  start(): void {
    const { streams, members, random, slots } = this.#around;
    this.#boot += 1;
    const run = `${this.node}#1.${this.#boot}`;
    const isAlive = (): boolean => this.books === books;
    const state = createState();
    state.levels.begin(supportedLevel);
    const books: Books = new Books({
      self: this.node,
      run,
      name: () => this.node,
      capacity: () => capacity(slots),
      log: { state: () => state, onEvent: () => () => undefined },
      loadOf: () => null,
      clock: this.#clock.forProcess(isAlive),
      random: () => random.next(),
      logger: silentLogger,
      streams: streams.join(this.node),
      connected: () => members.filter((other) => other !== this.node && streams.reaches(this.node, other)),
      roleOf: () => 'worker',
      openJournal: () => this.#open('own', isAlive),
      shared: {
        authors: async () => [...this.#disks.keys()].filter((name) => name !== 'own') as NodeId[],
        of: (author) => ({
          open: () => this.#open(author, isAlive),
          forget: async () => void (isAlive() && this.#disks.delete(author)),
        }),
      },
    });
    this.books = books;
    books.onEvent(() => {
      if (!isAlive()) return;
      this.#reconcile(books);
      this.#around.changed(this);
    });
    void books.start();
  }

  crash(): void {
    const dead = this.books;
    this.books = null;
    for (const { stop } of this.#running.values()) stop();
    this.#running.clear();
    this.#over.clear();
    for (const disk of this.#disks.values()) disk.crash();
    this.#around.streams.leave(this.node);
    // Nobody hears of this, and it reaches no disk: it only ends what would wait in vain.
    void dead?.stop();
  }

  /** The lid is closed: nothing runs, and nobody is told. */
  sleep(forMs: number): void {
    const { streams, queue } = this.#around;
    this.#clock.sleep(forMs);
    streams.sleep(this.node);
    queue.after(forMs, () => streams.wake(this.node));
  }

  /** Where its own jobs of a kind stand; null while it is off. */
  bookOf(assign: Assigner): Pick<KnownBook, 'copy' | 'propose'> | null {
    return (assign === 'balanced' ? this.books?.own : this.books?.ownShared) ?? null;
  }

  /** What it knows of the jobs of a machine. */
  copyOf(author: NodeId): BookCopy | null {
    const books = this.books?.list().filter((book) => book.author === author) ?? [];
    return books.find(({ copy }) => copy?.state.tasks.jobs().length === 1)?.copy ?? null;
  }

  submit(assign: Assigner, taskCount: number): void {
    void this.bookOf(assign)?.propose(
      {
        type: 'job-submitted',
        submitter: this.node,
        spec: spec({ assign, retries: 3 }),
        taskCount,
        manifest: contentHash('0'.repeat(64)),
        signature: 'ab'.repeat(64),
      },
      { timeoutMs: untilAnsweredMs },
    );
  }

  #open(name: string, isAlive: () => boolean) {
    const { queue, random } = this.#around;
    const disk = this.#disks.get(name) ?? new SimDisk(queue, random, { syncMs: 2, tearShare: 0.2 });
    const created = !this.#disks.has(name);
    this.#disks.set(name, disk);
    const opened = disk.open();
    const journal: Journal = {
      ...opened,
      append: (...how) => (isAlive() ? opened.append(...how) : undefined),
      replaceHead: (...how) => (isAlive() ? opened.replaceHead(...how) : undefined),
    };
    return Promise.resolve(ok({ journal, records: disk.records, tornBytes: 0, created }));
  }

  /** As the executor does: what is this machine's runs, and nothing else. */
  #reconcile(books: Books): void {
    const live = books.list().flatMap(({ copy }) => copy?.state.tasks.attemptsOfSession(books.session) ?? []);
    const names = new Set(live.map(({ key }) => nameOf(key)));
    for (const [name, { stop }] of this.#running)
      if (!names.has(name)) {
        stop();
        this.#running.delete(name);
      }
    for (const name of this.#over) if (!names.has(name)) this.#over.delete(name);
    for (const attempt of live) this.#begin(books, attempt);
  }

  #begin(books: Books, { key }: LiveAttempt): void {
    const { random, taskMs, slots, begun, failed } = this.#around;
    const name = nameOf(key);
    if (this.#running.size >= slots || this.#running.has(name) || this.#over.has(name)) return;
    begun();
    const clock = this.#clock.forProcess(() => this.books === books);
    const stop = clock.setTimer(exponential(random, taskMs), () => {
      this.#running.delete(name);
      this.#over.add(name);
      // Others may have waited for the slot.
      this.#reconcile(books);
      const exitCode = chance(random, 0.02) ? 1 : 0;
      if (exitCode > 0) failed();
      const result = { ...key, outcome: { type: 'exited', exitCode } as const, outputs: null };
      void books
        .of(key.job)
        ?.propose(
          { type: 'attempts-finished', session: books.session, results: [result] },
          { timeoutMs: untilAnsweredMs },
        );
    });
    this.#running.set(name, { key, stop });
  }
}
