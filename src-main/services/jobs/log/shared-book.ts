import type { Failure, Result } from '../../../../shared/domain/failure.ts';
import type { NodeId, SessionId } from '../../../../shared/domain/ids.ts';
import { slot } from '../../../../shared/domain/ids.ts';
import { firstPage, noteEnds, viewOfBook } from '../../../core/book/book.ts';
import type { BookCopy, Page } from '../../../core/book/page.ts';
import { isBefore, patienceMs } from '../../../core/book/turns.ts';
import type { Instant } from '../../../core/machine/time.ts';
import type { NodeEvent } from '../../../core/node/messages.ts';
import type { Command, CommandResult } from '../../../core/state-machine/command.ts';
import { Pace } from '../../../core/tasks/pace.ts';
import type { PlacementView } from '../../../core/tasks/placement.ts';
import { ownTasks } from '../../../core/tasks/own-tasks.ts';
import type { OpenedJournal } from '../../../ports/journal.ts';
import type { ByteStream, ByteStreams } from '../../../ports/streams.ts';
import type { ProposeOptions } from '../../../runtime/requests.ts';
import { StreamReader } from '../../common/stream-messages.ts';
import { streamPair } from '../../common/stream-pair.ts';
import { Taker, type OwnPart } from '../../log/taker.ts';
import { BookDisk } from './book-disk.ts';
import { readOpening, sharedBookService, writeElsewhere } from './book-line.ts';
import { mayWork } from './book-followers.ts';
import { BookWriter, type BookWriterOptions } from './book-writer.ts';
import { FollowedBook } from './followed-book.ts';

/** Between looks whether it is this machine's turn. */
const lookMs = 1_000;
const soonMs = 5;
/** What was done for an author is kept for it for three weeks. */
const awayMsMax = 21 * 24 * 3_600_000;
/** Tokens of two machines that go on from the same entry are to differ. */
const leapMax = 2 ** 30;

export interface SharedBookOptions extends Omit<BookWriterOptions, 'service' | 'first' | 'openJournal' | 'heard'> {
  readonly session: SessionId;
  /** From 0 to 1. */
  readonly random: () => number;
  /** What this machine has written in it. */
  readonly disk: {
    readonly open: () => Promise<Result<OpenedJournal>>;
    readonly forget: () => Promise<void>;
  };
  readonly heard: (event: NodeEvent) => void;
  /** Called when its author has been away for too long. */
  readonly expired: () => void;
}

/**
 * The jobs of one machine that nobody gives out. Its author writes down who takes which task and what came of it; everybody follows. While
 * the author is silent, the machine nearest to it writes on, from what it knows.
 */
export class SharedBook {
  readonly author: NodeId;
  readonly #options: SharedBookOptions;
  readonly #followed: FollowedBook;
  readonly #taker: Taker;
  readonly #pace = new Pace();
  /** While it is this machine's turn. */
  #writer: BookWriter | null = null;
  /** Whoever writes it, as far as this machine hears. */
  #writtenBy: NodeId | null = null;
  #silentSince: Instant;
  #turns = 0;
  /** Something stands on this disk that others may not know. */
  #isKept = false;
  #cancelLook: (() => void) | null = null;
  #cancelExpiry: (() => void) | null = null;
  #takesSoon = false;
  #isStopped = false;

  constructor(options: SharedBookOptions) {
    const { author, clock, run } = options;
    this.author = author;
    this.#options = options;
    this.#silentSince = clock.now();
    this.#followed = new FollowedBook(author, { run, clock, isShared: true, heard: (event) => this.#hear(event) });
    this.#taker = new Taker({ clock, part: () => this.#part(), propose: (command) => this.propose(command) });
    this.#awaitAuthor();
  }

  get copy(): BookCopy | null {
    return this.#followed.copy;
  }

  /** Somebody writes it whom this machine hears. */
  get isHere(): boolean {
    return this.#followed.isHere;
  }

  /** Whoever that is. */
  get writer(): NodeId | null {
    return this.isHere ? this.#writtenBy : null;
  }

  propose(command: Command, options?: ProposeOptions): Promise<Result<CommandResult>> {
    return this.#followed.propose(command, options);
  }

  /** Machines that are here and cannot take anything before they are updated. */
  olderMachines(): readonly NodeId[] {
    return this.#writer?.olderMachines() ?? [];
  }

  /** Its author begins at once. Others have on their disk what nobody may have heard yet. */
  async start(): Promise<void> {
    const { self, disk, run, random } = this.#options;
    if (self === this.author) return this.#write({ first: () => firstPage(self, random()) });
    const opened = await BookDisk.open(this.author, disk.open(), () => firstPage(this.author, 0));
    await opened.disk.close();
    this.#isKept = true;
    this.#followed.restore(`${run}/kept`, opened.copy);
    this.#look();
  }

  async stop(failure: Failure): Promise<void> {
    this.#isStopped = true;
    this.#cancelLook?.();
    this.#cancelExpiry?.();
    this.#taker.stop();
    this.#followed.end(failure);
    await this.#writer?.stop();
  }

  /** Its author has been away for too long. */
  async forget(failure: Failure): Promise<void> {
    await this.stop(failure);
    await this.#options.disk.forget();
  }

  /** Something may have changed that decides which tasks are this machine's. */
  takeSoon(): void {
    if (this.#takesSoon) return;
    this.#takesSoon = true;
    this.#options.clock.setTimer(soonMs, () => {
      this.#takesSoon = false;
      this.#taker.look();
    });
  }

  #awaitAuthor(): void {
    const { clock, self, expired } = this.#options;
    this.#cancelExpiry?.();
    if (self !== this.author)
      this.#cancelExpiry = clock.setTimer(awayMsMax, () => (this.writer === this.author ? undefined : expired()));
  }

  /** Another machine writes the book. Until the line ends. */
  async follow(stream: ByteStream, reader: StreamReader, edition: string): Promise<void> {
    const { peer } = stream;
    if (this.#isStopped) return stream.abort('this machine is stopping');
    const known = this.#writtenBy;
    if (known !== null && known !== peer && !isBefore(this.author, peer, known)) {
      await writeElsewhere(stream);
      return stream.closeWrite();
    }
    this.#writtenBy = peer;
    await this.#giveWay();
    await this.#listen(stream, reader, edition);
  }

  async #listen(stream: ByteStream, reader: StreamReader, edition: string): Promise<void> {
    this.#writtenBy = stream.peer;
    try {
      await this.#followed.follow(stream, reader, edition);
    } finally {
      if (stream.peer === this.author) this.#awaitAuthor();
      if (!this.isHere && this.#writer === null) {
        this.#writtenBy = null;
        this.#silentSince = this.#options.clock.now();
        this.#look();
      }
    }
  }

  #hear(event: NodeEvent): void {
    const { self, disk, logger } = this.#options;
    if (event.type === 'applied' && this.copy !== null) noteEnds(this.#pace, this.copy, event.events);
    // Whoever writes now had asked for what this machine wrote before.
    if (this.#isKept && self !== this.author && !this.#followed.edition.startsWith(`${self}#`)) {
      this.#isKept = false;
      disk.forget().catch((error: unknown) => logger.warn('an old book stays', { reason: String(error) }));
    }
    this.#options.heard(event);
  }

  #part(): OwnPart | null {
    const { loadOf, takenBesides, factsOf, session } = this.#options;
    const { copy } = this;
    if (copy === null || !this.isHere || copy.state.tasks.waitingJobs().next().done === true) return null;
    const perSlot: PlacementView['perSlot'] = (job, worker) => this.#pace.perSlot(job, worker);
    return { session, tasks: ownTasks(viewOfBook(copy, { loadOf, takenBesides, factsOf }, { perSlot }), session) };
  }

  /** Whether it is this machine's turn to write. */
  #look(): void {
    const { clock, self, connected, roleOf } = this.#options;
    this.#cancelLook?.();
    const isOpen = this.copy?.state.tasks.jobs().some(({ endedAt }) => endedAt === null) === true;
    if (this.#isStopped || this.#writtenBy !== null || !isOpen || !mayWork(roleOf(self))) return;
    const silentMs = clock.now() - this.#silentSince;
    if (silentMs >= patienceMs(this.author, self, connected(true))) void this.#standIn();
    else this.#cancelLook = clock.setTimer(lookMs, () => this.#look());
  }

  async #standIn(): Promise<void> {
    const { copy } = this;
    if (copy === null) return;
    const { state, slot: at } = copy.page();
    const { edition } = this.#followed;
    const { random, logger } = this.#options;
    logger.info('this machine stands in for one that is silent', { author: this.author });
    const first = (): Page => ({ state, slot: slot(at + 1 + Math.floor(random() * leapMax)) });
    const silentSince = new Map([[this.author, this.#silentSince]]);
    await this.#write({ first, silentSince, knows: [{ edition, slot: at }] });
  }

  async #write(from: Pick<BookWriterOptions, 'first' | 'knows' | 'silentSince'>): Promise<void> {
    const { self, run, connected, disk, streams } = this.#options;
    this.#turns += 1;
    this.#writtenBy = self;
    this.#isKept = true;
    this.#writer = new BookWriter({
      ...{ ...this.#options, ...from, service: sharedBookService, openJournal: disk.open },
      run: `${run}/${this.#turns}`,
      streams: {
        open: (to, ...how) => (to === self ? this.#openHere() : streams.open(to, ...how)),
        handle: (...how) => streams.handle(...how),
      },
      connected: (isUsed) => (isUsed ? [self, ...connected(true)] : [self]),
      heard: () => undefined,
    });
    await this.#writer.start();
  }

  /** Whoever writes a book follows it as all others do. */
  async #openHere(): ReturnType<ByteStreams['open']> {
    const { self, logger } = this.#options;
    const { atLeft, atRight } = streamPair(self, self);
    const reader = new StreamReader(atRight);
    void readOpening(atRight, reader)
      .then(({ edition }) => this.#listen(atRight, reader, edition))
      .catch((error: unknown) => logger.debug('the line within this machine has ended', { reason: String(error) }));
    return atLeft;
  }

  async #giveWay(): Promise<void> {
    const writer = this.#writer;
    if (writer === null) return;
    const { copy, edition } = writer;
    this.#writer = null;
    await writer.stop();
    if (copy !== null) this.#followed.restore(edition, copy);
  }
}
