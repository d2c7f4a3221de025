import { valueOf } from '../../../../shared/domain/failure.ts';
import type { NodeId, Slot } from '../../../../shared/domain/ids.ts';
import type { Role } from '../../../../shared/domain/member.ts';
import { slotAfter, type RecentEntries } from '../../../core/book/line.ts';
import { BookCopy } from '../../../core/book/page.ts';
import type { Instant } from '../../../core/machine/time.ts';
import type { Request } from '../../../core/state-machine/command.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { Logger } from '../../../ports/logger.ts';
import type { ByteStream, ByteStreams } from '../../../ports/streams.ts';
import { pause } from '../../common/backoff.ts';
import { breakOnAbort, StreamReader } from '../../common/stream-messages.ts';
import {
  aliveMs,
  readKnown,
  readPage,
  readRequests,
  sharedBookService,
  writeNews,
  writeOpening,
  writeWanted,
  type Edition,
} from './book-line.ts';

const openMs = 5_000;
/** Before a machine is asked again that has broken off. */
const restMs = 2_000;
/** A machine that is there but breaks off so often without an answer knows nothing of books. It may be updated later. */
const silentMax = 3;
const olderRestMs = 30_000;
/** So long may a machine take to say what it offers before tasks are given to the others. */
const gatherMs = 1_000;

/** Where whoever writes a book finds the others. */
export interface BookReach {
  readonly self: NodeId;
  /** Whose book it is. */
  readonly author: NodeId;
  /** As which it comes to others. */
  readonly service: string;
  readonly streams: ByteStreams;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Who can be told of the book; `isUsed`: there is something in it. */
  readonly connected: (isUsed: boolean) => readonly NodeId[];
  readonly roleOf: (node: NodeId) => Role | null;
}

export interface BookFollowersOptions extends BookReach {
  readonly edition: string;
  readonly copy: BookCopy;
  readonly recent: RecentEntries;
  /** What others wrote, by its edition, as far as it stands in the book. */
  readonly known: Map<string, Slot>;
  /** Resolves when what another machine has written stands in the book, too, or the book is closed. */
  readonly join: (copy: BookCopy) => Promise<void>;
  /** Resolves when there is room for more. False for what has no place in the book. */
  readonly take: (from: NodeId, requests: readonly Request[]) => Promise<boolean>;
  /** Something may have changed that decides who gets a task. */
  readonly changed: () => void;
}

interface Line {
  readonly since: Instant;
  state: 'opening' | 'answered' | 'open' | 'over';
  /** Aborts when there is something new to tell. */
  wake: AbortController;
}

/** Whoever may only look on has no say in what became of tasks. */
export const mayWork = (role: Role | null): boolean => role !== null && role !== 'observer';

/** The machines that follow a book, from one opening of it to the next. Each has a line, by which it hears news and asks for entries. */
export class BookFollowers {
  readonly #options: BookFollowersOptions;
  readonly #lines = new Map<NodeId, Line>();
  /** How often machines have broken off without an answer. */
  readonly #silences = new Map<NodeId, number>();
  readonly #stopping = new AbortController();
  #hearing: Promise<void> = Promise.resolve();

  constructor(options: BookFollowersOptions) {
    this.#options = options;
  }

  stop(): void {
    this.#stopping.abort();
    this.wake();
  }

  /** There is something new to tell. */
  wake(): void {
    for (const { wake } of this.#lines.values()) wake.abort();
  }

  /** Machines that are here and cannot be given anything before they are updated. */
  older(): readonly NodeId[] {
    return this.#options.connected(true).filter((node) => this.#isOlder(node));
  }

  #isOlder(node: NodeId): boolean {
    return (this.#silences.get(node) ?? 0) >= silentMax;
  }

  isHere(node: NodeId): boolean {
    return this.#lines.get(node)?.state === 'open';
  }

  /** Whether machines that have just been reached are still to say what they offer. */
  areGathering(): boolean {
    const { clock, copy } = this.#options;
    return [...this.#lines].some(
      ([node, { since, state }]) =>
        state !== 'over' && copy.state.sessions.ofNode(node) === null && clock.now() - since < gatherMs,
    );
  }

  /** Opens a line to everybody who can be reached and has none. */
  reach(isUsed: boolean): void {
    const { connected, clock, logger, changed } = this.#options;
    for (const node of connected(isUsed)) {
      if (this.#lines.has(node)) continue;
      const line: Line = { since: clock.now(), state: 'opening', wake: new AbortController() };
      this.#lines.set(node, line);
      void this.#hold(node, line)
        .catch((error: unknown) => logger.debug('a machine does not follow for now', { node, reason: String(error) }))
        .then(() => {
          if (line.state === 'opening' && connected(true).includes(node))
            this.#silences.set(node, (this.#silences.get(node) ?? 0) + 1);
          line.state = 'over';
          changed();
          return pause(clock, this.#isOlder(node) ? olderRestMs : restMs, this.#stopping.signal);
        })
        .finally(() => this.#lines.delete(node));
    }
  }

  /** Until the line breaks, or the book is closed. */
  async #hold(node: NodeId, line: Line): Promise<void> {
    const { streams, service, author, edition, copy } = this.#options;
    const over = new AbortController();
    const signal = AbortSignal.any([this.#stopping.signal, over.signal]);
    const stream = await streams.open(node, service, { signal, timeoutMs: openMs });
    const release = breakOnAbort(stream, signal);
    try {
      await writeOpening(stream, { author, edition, level: copy.state.levels.level });
      const reader = new StreamReader(stream);
      const { known, branch, isElsewhere } = await readKnown(reader);
      line.state = 'answered';
      this.#silences.delete(node);
      if (isElsewhere) return stream.abort('it follows another machine');
      if (branch !== null && service === sharedBookService) await this.#hearOf(branch, stream, reader);
      line.state = 'open';
      await Promise.all([
        this.#tellNews(stream, { line, known, signal }),
        this.#hearRequests(node, reader).finally(() => {
          over.abort();
          line.wake.abort();
        }),
      ]);
    } finally {
      over.abort();
      release();
    }
  }

  /** One after the other: most have the same to tell. */
  #hearOf(branch: Edition, stream: ByteStream, reader: StreamReader): Promise<void> {
    const { self, author, roleOf, known, join } = this.#options;
    const hearing = this.#hearing.then(async () => {
      // What this machine wrote in an earlier run is on its disk.
      const isOwn = branch.edition.startsWith(`${self}#`);
      const isNew = !isOwn && mayWork(roleOf(stream.peer)) && (known.get(branch.edition) ?? -1) < branch.slot;
      await writeWanted(stream, isNew);
      if (!isNew) return;
      await join(valueOf(BookCopy.read(author, await readPage(reader))));
      if (!this.#stopping.signal.aborted) known.set(branch.edition, branch.slot);
    });
    this.#hearing = hearing.catch(() => undefined);
    return hearing;
  }

  async #tellNews(
    stream: ByteStream,
    { line, signal, ...from }: { readonly line: Line; readonly known: Slot; readonly signal: AbortSignal },
  ): Promise<void> {
    const { recent, clock } = this.#options;
    let { known } = from;
    while (!signal.aborted) {
      line.wake = new AbortController();
      const news = recent.after(known);
      if (news === null && !(await pause(clock, aliveMs, line.wake.signal))) continue;
      await writeNews(stream, news);
      if (news !== null) known = slotAfter(known, news);
    }
    stream.abort('the line is over');
  }

  async #hearRequests(node: NodeId, reader: StreamReader): Promise<void> {
    for (;;) {
      const requests = await readRequests(reader);
      if (requests === null || this.#stopping.signal.aborted || !(await this.#options.take(node, requests))) return;
    }
  }
}
