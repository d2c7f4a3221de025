import { fail, failureIn, type Failure, type Result } from '../../../../shared/domain/failure.ts';
import type { NodeId, Slot } from '../../../../shared/domain/ids.ts';
import { Book, type Surroundings } from '../../../core/book/book.ts';
import { joined } from '../../../core/book/join.ts';
import { RecentEntries } from '../../../core/book/line.ts';
import type { BookCopy, Page } from '../../../core/book/page.ts';
import { instant, type Instant } from '../../../core/machine/time.ts';
import type { NodeEvent } from '../../../core/node/messages.ts';
import type { LoggedRequest, Request } from '../../../core/state-machine/command.ts';
import type { OpenedJournal } from '../../../ports/journal.ts';
import { pause } from '../../common/backoff.ts';
import { BookDisk } from './book-disk.ts';
import { BookFollowers, type BookReach } from './book-followers.ts';
import type { Edition } from './book-line.ts';

/** Between looks whether somebody is back, or was away for too long. */
const lookMs = 1_000;
const calmLookMs = 10_000;
const soonMs = 5;
/** So long others have to say how they went on with what waits here. */
const settleMs = 5_000;
/** Before a book is opened again that could not be read or written. */
const againMs = 5_000;
const entriesPerWriteMax = 1_024;

export interface BookWriterOptions extends Omit<Surroundings, 'isHere'>, BookReach {
  /** Where a new book begins. */
  readonly first: () => Page;
  /** Who was silent before. */
  readonly silentSince?: ReadonlyMap<NodeId, Instant>;
  /** What others wrote before, and stands in that. */
  readonly knows?: readonly Edition[];
  /** Names this run of the process. */
  readonly run: string;
  readonly openJournal: () => Promise<Result<OpenedJournal>>;
  readonly heard: (event: NodeEvent) => void;
}

/** The book while it can be written. */
interface Opened {
  readonly edition: string;
  readonly settledAt: Instant;
  readonly disk: BookDisk;
  readonly copy: BookCopy;
  readonly book: Book;
  readonly recent: RecentEntries;
  readonly followers: BookFollowers;
}

/** What another machine has written in the same book. */
interface Branch {
  readonly copy: BookCopy;
  readonly done: () => void;
}

/**
 * Writes a book, alone: an entry takes effect once it is on this disk, and then goes to all members that can be reached. What others
 * have written in it while they heard nothing of this machine is joined with what stands here, before they hear any news.
 */
export class BookWriter {
  readonly #options: BookWriterOptions;
  readonly #stopping = new AbortController();
  #opened: Opened | null = null;
  #failure: Failure = fail('not-running', 'This machine has not read yet what it gives out itself.').failure;
  #editions = 0;
  #toWrite: LoggedRequest[] = [];
  /** Asked for before all had a chance to say what they know. */
  readonly #early: (() => void)[] = [];
  /** To be joined with what stands here. */
  readonly #branches: Branch[] = [];
  /** What others wrote, as far as it stands here. */
  readonly #known: Map<string, Slot>;
  #isWriting = false;
  #written = new AbortController();
  #cancelLook: (() => void) | null = null;
  #looksSoon = false;

  constructor(options: BookWriterOptions) {
    this.#options = options;
    this.#known = new Map(options.knows?.map(({ edition, slot }) => [edition, slot]));
  }

  /** Names what it writes from one opening to the next. */
  get edition(): string {
    return this.#opened?.edition ?? '';
  }

  /** Null while it cannot be read or written. */
  get copy(): BookCopy | null {
    return this.#opened?.copy ?? null;
  }

  /** Why it cannot be read or written; as it was last. */
  get failure(): Failure {
    return this.#failure;
  }

  /** Resolves when the book is open, or has to wait for the disk: this machine does all the rest meanwhile. */
  async start(): Promise<void> {
    const { openJournal, author, first, silentSince, logger, heard } = this.#options;
    try {
      const { disk, copy } = await BookDisk.open(author, openJournal(), first);
      if (this.#stopping.signal.aborted) return await disk.close();
      const edition = `${this.#options.run}/${(this.#editions += 1)}`;
      const recent = new RecentEntries(copy);
      const followers = new BookFollowers({
        ...{ ...this.#options, edition, copy, recent, known: this.#known },
        join: (branch) => this.#takeIn(branch),
        take: (from, requests) => this.#take(from, requests),
        changed: () => this.look(),
      });
      const settledAt = this.#settle(copy);
      this.#opened = { edition, settledAt, disk, copy, recent, followers, book: new Book(copy, silentSince) };
      heard({ type: 'state-replaced', slot: copy.slot });
      this.look();
    } catch (error) {
      this.#failure = failureIn(error);
      logger.error('jobs that this machine gives out itself are out of reach', { ...this.#failure });
      // A damaged record is mended by people only.
      if (this.#failure.code !== 'corrupt') void this.#startAgain();
    }
  }

  /** Others may have gone on with what waits here: before they can say so nobody takes it. */
  #settle(copy: BookCopy): Instant {
    const { clock } = this.#options;
    if (copy.state.tasks.waitingJobs().next().done === true) return clock.now();
    clock.setTimer(settleMs, () => {
      for (const consider of this.#early.splice(0)) consider();
    });
    return instant(clock.now() + settleMs);
  }

  async #startAgain(): Promise<void> {
    if (await pause(this.#options.clock, againMs, this.#stopping.signal)) await this.start();
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    this.#cancelLook?.();
    const opened = this.#opened;
    this.#opened = null;
    opened?.followers.stop();
    await opened?.disk.close();
  }

  /** Machines that are here and cannot be given anything before they are updated. */
  olderMachines(): readonly NodeId[] {
    return this.#opened?.followers.older() ?? [];
  }

  /** Whether a machine can be given something now. */
  isHere(node: NodeId): boolean {
    return node === this.#options.self || this.#opened?.followers.isHere(node) === true;
  }

  /** Something may have changed that decides who gets a task, and when. */
  look(): void {
    const opened = this.#opened;
    if (opened === null || this.#stopping.signal.aborted) return;
    this.#cancelLook?.();
    const jobs = opened.copy.state.tasks.jobs();
    if (jobs.length === 0 && this.#options.connected(false).length === 0) return;
    opened.followers.reach(jobs.length > 0);
    this.#write(opened);
    const isCalm = jobs.every(({ endedAt }) => endedAt !== null);
    this.#cancelLook = this.#options.clock.setTimer(isCalm ? calmLookMs : lookMs, () => this.look());
  }

  /** The same, for what changes often. */
  lookSoon(): void {
    const waits = this.copy?.state.tasks.waitingJobs().next().done === false;
    if (this.#looksSoon || !waits) return;
    this.#looksSoon = true;
    this.#options.clock.setTimer(soonMs, () => {
      this.#looksSoon = false;
      this.look();
    });
  }

  /** False for what has no place in the book. What comes while it is closed is asked again. */
  consider(from: NodeId, request: Request): boolean {
    const opened = this.#opened;
    const role = this.#options.roleOf(from);
    if (opened === null || role === null) return role !== null;
    if (request.command.type === 'tasks-taken' && this.#options.clock.now() < opened.settledAt) {
      this.#early.push(() => this.consider(from, request));
      return true;
    }
    const considered = opened.book.consider(from, role, request, this.#options.clock.wall());
    if (!considered.ok) return false;
    if (considered.value !== null) this.#toWrite.push(considered.value);
    // Lines open while the first job is written.
    if (request.command.type === 'job-submitted') opened.followers.reach(true);
    this.#write(opened);
    return true;
  }

  /** Whoever asks for more than the disk can take waits. */
  async #take(from: NodeId, requests: readonly Request[]): Promise<boolean> {
    const opened = this.#opened;
    if (!requests.every((request) => this.consider(from, request))) return false;
    while (this.#toWrite.length > entriesPerWriteMax && this.#opened === opened)
      await pause(this.#options.clock, lookMs, this.#written.signal);
    return true;
  }

  /** Writes what waits, and then what follows from it. What comes meanwhile shares the next write. */
  #write(opened: Opened): void {
    if (this.#isWriting || this.#opened !== opened) return;
    const branch = this.#branches.shift();
    if (branch !== undefined) return void this.#join(opened, branch);
    // What does not fit any more when its turn comes has no effect.
    if (this.#toWrite.length < entriesPerWriteMax) this.#toWrite.push(...this.#decide(opened));
    const batch = this.#toWrite.splice(0, entriesPerWriteMax);
    if (batch.length === 0) return;
    this.#isWriting = true;
    opened.disk.append(batch, (failure) => {
      if (failure !== undefined) return this.#fail(opened, failure);
      for (const logged of batch) this.#follow(opened, logged);
      opened.followers.wake();
      opened.disk.shorten(opened.copy).then(
        () => this.#goOn(opened),
        (error: unknown) => this.#fail(opened, failureIn(error)),
      );
    });
  }

  #goOn(opened: Opened): void {
    this.#isWriting = false;
    this.#written.abort();
    this.#written = new AbortController();
    this.#write(opened);
  }

  /** Resolves when it stands here, or the book is closed. */
  #takeIn(copy: BookCopy): Promise<void> {
    return new Promise((done) => {
      this.#branches.push({ copy, done });
      if (this.#opened !== null) this.#write(this.#opened);
    });
  }

  async #join(opened: Opened, branch: Branch): Promise<void> {
    const { self, author, clock, heard } = this.#options;
    this.#isWriting = true;
    try {
      const whole = joined(opened.copy, branch.copy, { at: clock.wall(), isAuthor: self === author });
      await opened.disk.begin(whole.page());
      opened.copy.become(whole);
      opened.recent.forget();
      heard({ type: 'state-replaced', slot: whole.slot });
      opened.followers.wake();
      this.#goOn(opened);
    } catch (error) {
      this.#fail(opened, failureIn(error));
    } finally {
      branch.done();
    }
  }

  #follow({ copy, book, recent }: Opened, logged: LoggedRequest): void {
    const written = copy.follow({ slot: copy.next, logged });
    if (written === null) return;
    book.noteWritten(written);
    recent.note(written);
    const { slot, result, events } = written;
    this.#options.heard({ type: 'applied', slot, request: logged.request, result, events });
  }

  /** Nothing while machines that have just been reached are still to say what they offer. */
  #decide({ book, followers }: Opened): readonly LoggedRequest[] {
    const { clock, ...around } = this.#options;
    if (followers.areGathering()) return [];
    return book.tend(clock.now(), clock.wall(), { ...around, isHere: (node) => this.isHere(node) });
  }

  /** What is in memory may be more than what is on disk: all of it is read again before anything else happens. */
  #fail(opened: Opened, failure: Failure): void {
    if (this.#opened !== opened) return;
    this.#options.logger.error('jobs that this machine gives out itself cannot be written down', { ...failure });
    this.#opened = null;
    this.#failure = failure;
    this.#isWriting = false;
    this.#toWrite = [];
    for (const { done } of this.#branches.splice(0)) done();
    opened.followers.stop();
    void opened.disk
      .close()
      .catch(() => undefined)
      .then(() => this.#startAgain());
  }
}
