import { fail, type Result } from '../../../../shared/domain/failure.ts';
import type { JobId, NodeId, SessionId } from '../../../../shared/domain/ids.ts';
import { sessionId } from '../../../../shared/domain/ids.ts';
import { silenceMsMax, viewOfBook, type Surroundings } from '../../../core/book/book.ts';
import type { BookCopy } from '../../../core/book/page.ts';
import { supportedLevel } from '../../../core/levels/feature-levels.ts';
import type { NodeEvent } from '../../../core/node/messages.ts';
import type { Capacity, Command, CommandResult } from '../../../core/state-machine/command.ts';
import { sortedText } from '../../../core/state-machine/sorted-text.ts';
import type { KnownState } from '../../../core/state-machine/state.ts';
import type { Job } from '../../../core/tasks/job.ts';
import type { PlacementView } from '../../../core/tasks/placement.ts';
import { noShare, plus, type Share } from '../../../core/tasks/share.ts';
import type { ByteStream } from '../../../ports/streams.ts';
import type { ProposeOptions } from '../../../runtime/requests.ts';
import { version } from '../../common/version.ts';
import type { Replica } from '../../log/replica.ts';
import { StreamReader } from '../../common/stream-messages.ts';
import { bookService, readOpening, sharedBookService } from './book-line.ts';
import { FollowedBook } from './followed-book.ts';
import { mayWork } from './book-followers.ts';
import { OwnBook, type OwnBookOptions } from './own-book.ts';
import { SharedBook, type SharedBookOptions } from './shared-book.ts';

/** What a machine was given is given up when its author stays away for longer. */
const awayMsMax = 24 * 3_600_000;

/** How long a stopping machine waits for the others to know. */
const goodbyeMs = 1_000;

export interface BooksOptions extends Omit<OwnBookOptions, 'heard' | 'level' | 'takenBesides' | 'factsOf'> {
  /** What people call this machine. */
  readonly name: () => string;
  readonly capacity: () => Capacity;
  readonly log: Pick<Replica, 'state' | 'onEvent'>;
  /** What this machine has written in books that are shared. */
  readonly shared: {
    readonly authors: () => Promise<readonly NodeId[]>;
    readonly of: (author: NodeId) => SharedBookOptions['disk'];
  };
}

/** One book as seen from this machine. */
export interface KnownBook {
  readonly author: NodeId;
  /** Null while nothing is known of it. */
  readonly copy: BookCopy | null;
  propose(command: Command, options?: ProposeOptions): Promise<Result<CommandResult>>;
}

/**
 * Jobs that their submitters give out themselves, each in a book of its own: that of this machine, and those of others that this
 * one follows and works for.
 */
export class Books {
  readonly own: OwnBook;
  /** As which this machine works for all of them, for as long as it runs. */
  readonly session: SessionId;
  readonly #options: BooksOptions;
  readonly #followed = new Map<NodeId, FollowedBook>();
  readonly #shared = new Map<NodeId, SharedBook>();
  readonly #listeners = new Set<(event: NodeEvent) => void>();
  readonly #attended = new Set<KnownBook>();
  readonly #ends: (() => void)[];

  constructor(options: BooksOptions) {
    this.#options = options;
    this.session = sessionId(options.run);
    const heard = (event: NodeEvent): void => this.#heard(this.own, event);
    const takenBesides = (node: NodeId): Share => this.#takenBesides(node, this.own);
    this.own = new OwnBook({
      ...options,
      heard,
      level: () => this.#level(),
      takenBesides,
      factsOf: (node) => this.#factsOf(node),
    });
    options.streams.handle(bookService, (stream) => this.#follow(stream));
    options.streams.handle(sharedBookService, (stream) => this.#followShared(stream));
    // A slot that a task of the log leaves may be the next of ours.
    this.#ends = [options.log.onEvent(({ type }) => (type === 'applied' ? this.#lookSoon() : undefined))];
  }

  async start(): Promise<void> {
    const { self, shared, logger } = this.#options;
    await this.own.start();
    await this.ownShared.start();
    for (const author of await shared.authors())
      if (author !== self)
        await this.#sharedOf(author)
          .start()
          .catch((error: unknown) => logger.warn('a shared book is lost', { author, reason: String(error) }));
  }

  async stop(): Promise<void> {
    for (const end of this.#ends) end();
    for (const author of [...this.#followed.keys()]) this.#forget(author);
    await Promise.all([this.own.stop(), ...[...this.#shared.values()].map((book) => book.stop(leaving))]);
  }

  /** The jobs of this machine that nobody gives out. */
  get ownShared(): SharedBook {
    return this.#sharedOf(this.#options.self);
  }

  /** False while its own books are closed: then it does not know what it has promised. */
  get knowsOwnJobs(): boolean {
    return this.own.copy !== null && this.ownShared.copy !== null;
  }

  /** Those that are known, this machine's own first. */
  list(): readonly KnownBook[] {
    return [this.own, ...this.#followed.values(), ...this.#shared.values()];
  }

  /** The book in which a job stands; null for jobs of the log, and for what is not known here. */
  of(job: JobId): KnownBook | null {
    return this.list().find(({ copy }) => copy !== null && copy.state.tasks.job(job) !== null) ?? null;
  }

  /** What the submitter of such a job goes by when it gives out its tasks; null for other jobs. */
  viewOf(job: JobId): PlacementView | null {
    const book = this.of(job);
    if (book === null || book.copy === null) return null;
    const view = viewOfBook(book.copy, this.#around(book), { at: this.#options.clock.wall() });
    return book === this.own ? { ...view, workers: view.workers.filter(({ node }) => this.own.isHere(node)) } : view;
  }

  /** Whether the machine that gives out the tasks of a job can be asked. */
  isHere(job: JobId): boolean {
    const book = this.of(job);
    return book === this.own || (book !== null && 'isHere' in book && book.isHere === true);
  }

  /** Whether it is this machine that writes down what becomes of such a job. */
  writes(job: JobId): boolean {
    const book = this.of(job);
    return book === this.own || this.#sharedWith(job)?.writer === this.#options.self;
  }

  /** Whether a job goes on without its submitter, which nobody hears. */
  isAway(job: JobId): boolean {
    const book = this.#sharedWith(job);
    return book !== null && book.writer !== null && book.writer !== book.author;
  }

  /** Whether the submitter of such a job is here, and has heard how it went on without it. */
  isHome(job: JobId): boolean {
    const book = this.#sharedWith(job);
    return book !== null && book.writer === book.author;
  }

  #sharedWith(job: JobId): SharedBook | null {
    return [...this.#shared.values()].find(({ copy }) => copy !== null && copy.state.tasks.job(job) !== null) ?? null;
  }

  /** Jobs that nobody gives out, each with the state in which it stands. */
  sharedJobs(): readonly { readonly job: Job; readonly state: KnownState }[] {
    return [...this.#shared.values()].flatMap(({ copy }) =>
      copy === null ? [] : copy.state.tasks.jobs().map((job) => ({ job, state: copy.state })),
    );
  }

  onEvent(listener: (event: NodeEvent) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** Tells whoever gives out tasks what this machine offers now. */
  announceCapacity(): void {
    for (const book of this.list()) this.#attend(book);
  }

  /** So that what this machine had goes on elsewhere at once. */
  async sayGoodbye(): Promise<void> {
    const command = { type: 'session-closed', session: this.session } as const;
    const followed = [...this.#followed.values(), ...this.#shared.values()];
    const here = [this.own, ...followed.filter(({ isHere }) => isHere)];
    for (const book of here) this.#attended.add(book);
    await Promise.all(here.map((book) => book.propose(command, { timeoutMs: goodbyeMs })));
  }

  async #follow(stream: ByteStream): Promise<void> {
    const { peer: author } = stream;
    const { roleOf, clock, run, logger } = this.#options;
    if (roleOf(author) === null) return stream.abort('no member');
    const reader = new StreamReader(stream);
    const known = this.#followed.get(author);
    const heard = (event: NodeEvent): void => this.#heard(book, event);
    const book: FollowedBook = known ?? new FollowedBook(author, { run, clock, heard });
    this.#followed.set(author, book);
    try {
      const { edition } = await readOpening(stream, reader);
      await book.follow(stream, reader, edition);
    } catch (error) {
      logger.debug('the line to an author has ended', { author, reason: String(error) });
      stream.abort('the line is over');
    }
    clock.setTimer(awayMsMax, () => {
      if (!book.isHere && this.#followed.get(author) === book) this.#forget(author);
    });
  }

  /** Whoever writes such a book says whose it is. */
  async #followShared(stream: ByteStream): Promise<void> {
    const { roleOf, logger } = this.#options;
    try {
      const reader = new StreamReader(stream);
      const { author, edition } = await readOpening(stream, reader);
      if (!mayWork(roleOf(stream.peer)) || roleOf(author) === null) return stream.abort('no member that works');
      await this.#sharedOf(author).follow(stream, reader, edition);
    } catch (error) {
      logger.debug('the line to the writer of a shared book has ended', { reason: String(error) });
      stream.abort('the line is over');
    }
  }

  #sharedOf(author: NodeId): SharedBook {
    const known = this.#shared.get(author);
    if (known !== undefined) return known;
    const { shared, ...options } = this.#options;
    const heard = (event: NodeEvent): void => this.#heard(book, event);
    const takenBesides = (node: NodeId): Share => this.#takenBesides(node, book);
    const around = { takenBesides, factsOf: (node: NodeId) => this.#factsOf(node), level: () => this.#level() };
    const book: SharedBook = new SharedBook({
      ...{ ...options, ...around, author, heard, session: this.session, disk: shared.of(author) },
      expired: () => {
        this.#shared.delete(author);
        void book.forget(tooLong);
      },
    });
    this.#shared.set(author, book);
    return book;
  }

  #level(): number {
    return this.#options.log.state().levels.level;
  }

  #lookSoon(): void {
    this.own.lookSoon();
    for (const book of this.#shared.values()) book.takeSoon();
  }

  #forget(author: NodeId): void {
    const book = this.#followed.get(author);
    this.#followed.delete(author);
    book?.end(tooLong);
    const slot = book?.copy?.slot;
    if (slot !== undefined) this.#tell({ type: 'state-replaced', slot });
  }

  #heard(book: KnownBook, event: NodeEvent): void {
    if (this.#followed.get(book.author) === book && isAboutJobs(event) && this.#clashes(book)) {
      this.#options.logger.error('two machines number their jobs alike: the later one is not followed', {
        author: book.author,
      });
      this.#forget(book.author);
      return;
    }
    this.#attend(book);
    this.#tell(event);
    if (book !== this.own) this.#lookSoon();
  }

  #tell(event: NodeEvent): void {
    for (const listener of [...this.#listeners]) {
      try {
        listener(event);
      } catch (error) {
        // Others have to hear of it all the same, and the book goes on.
        this.#options.logger.error('a service failed on an event of a book', { reason: String(error) });
      }
    }
  }

  #clashes(book: KnownBook): boolean {
    return (book.copy?.state.tasks.jobs() ?? []).some(({ id }) => this.of(id) !== book);
  }

  /** Sees to it that a book says of this machine what is so. */
  #attend(book: KnownBook): void {
    const { self, name, capacity } = this.#options;
    const { session } = this;
    if (book.copy === null || this.#attended.has(book)) return;
    const known = book.copy.state.sessions.get(session);
    const offered = capacity();
    if (known !== null && sortedText(known.capacity) === sortedText(offered)) return;
    const command: Command =
      known === null
        ? {
            ...{ type: 'session-opened', session, node: self, name: name(), ttlMs: silenceMsMax, capacity: offered },
            program: { version, supports: supportedLevel },
          }
        : { type: 'capacity-changed', session, capacity: offered };
    this.#attended.add(book);
    void book.propose(command).then(() => this.#attended.delete(book));
  }

  #around(book: KnownBook): Omit<Surroundings, 'isHere' | 'level'> {
    return {
      loadOf: this.#options.loadOf,
      takenBesides: (node) => this.#takenBesides(node, book),
      factsOf: (node) => this.#factsOf(node),
    };
  }

  #factsOf(node: NodeId): ReturnType<Surroundings['factsOf']> {
    return this.#options.log.state().inventory.factsOf(node);
  }

  #takenBesides(node: NodeId, book: KnownBook): Share {
    const others = this.list().filter((other) => other !== book);
    return [this.#options.log, ...others].reduce((taken, other) => {
      const state = 'state' in other ? other.state() : other.copy?.state;
      return state === undefined ? taken : plus(taken, state.tasks.takenOn(node));
    }, noShare);
  }
}

const tooLong = fail('peer-unreachable', 'The machine that submitted these tasks is away for too long.').failure;
const leaving = fail('not-running', 'This machine is leaving its swarm, or stops.').failure;

const isAboutJobs = (event: NodeEvent): boolean =>
  event.type === 'state-replaced' ||
  (event.type === 'applied' && event.events.some(({ type }) => type === 'job-submitted'));
