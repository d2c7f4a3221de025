import { makeFailure, type Failure } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import { requests } from '../../formats/requests.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import type { PeerRpc } from '../common/peer-rpc.ts';
import { succeeds } from '../common/succeeds.ts';
import type { InboxMessage, MailPayload, MailAcks } from './mail-state.ts';
import type { MailStore } from './mail-store.ts';
import { OverdueMessages } from './overdue-messages.ts';

const hourMs = 3_600_000;
const unreadMsMax = 30 * 24 * hourMs;

export interface IncomingMailOptions {
  readonly store: MailStore;
  readonly rpc: PeerRpc;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Why this machine's disk accepts no new data; null if it does. */
  readonly diskRefusal: () => Failure | null;
}

/** Receives messages into this machine's mailboxes and delivers them to the clients that read them. */
export class IncomingMail {
  readonly #options: IncomingMailOptions;
  readonly #boxesWithReader = new Set<string>();
  readonly #readerLeftListeners = new Set<() => void>();
  readonly #unread: OverdueMessages;
  #cancel: (() => void) | null = null;

  constructor(options: IncomingMailOptions) {
    this.#options = options;
    this.#unread = new OverdueMessages(options.clock, unreadMsMax);
  }

  start(): void {
    this.#options.rpc.serve(requests.deliverMail, async ({ letters }, { peer }) => ({
      answers: await this.receive(peer, letters),
    }));
    this.#dropExpired();
  }

  stop(): void {
    this.#cancel?.();
  }

  hasReader(box: string): boolean {
    return this.#boxesWithReader.has(box);
  }

  /**
   * Stores the messages that fit, in order. Once one is refused for lack of space, later ones for the same mailbox are
   * refused too.
   */
  async receive(from: NodeId, letters: readonly MailPayload[]): Promise<MailAcks> {
    const { store, logger, diskRefusal } = this.#options;
    if (diskRefusal() !== null) return letters.map(() => diskFull);
    try {
      await store.ready();
      const { answers, written } = this.#storeAll(from, letters);
      await written;
      return answers;
    } catch (error) {
      logger.warn('could not store incoming mailbox messages', { from, reason: String(error) });
      return letters.map(() => notWritten);
    }
  }

  #storeAll(
    from: NodeId,
    letters: readonly MailPayload[],
  ): { readonly answers: MailAcks; readonly written: Promise<unknown> } {
    const { store, clock } = this.#options;
    const { state } = store;
    const full = new Map<string, Failure>();
    const writes: Promise<void>[] = [];
    const answers = letters.map((letter) => {
      if (state.hasSeen(from, letter.key)) return null;
      const fullness = full.get(letter.box) ?? state.checkInboxLimits(from, letter);
      if (fullness === null)
        writes.push(store.commit({ type: 'came', id: state.nextId, from, at: clock.wall(), ...letter }));
      else full.set(letter.box, fullness);
      return fullness;
    });
    // The empty commit also covers duplicates, whose first copy may still be being written.
    return { answers, written: Promise.all([...writes, store.commit()]) };
  }

  /**
   * Yields a mailbox's messages, each after the previous one is removed, until `signal` aborts. Yields `empty` when
   * none is left for now, and `behind` while another client is reading the mailbox.
   */
  async *read(box: string, signal: AbortSignal): AsyncGenerator<InboxMessage | 'empty' | 'behind'> {
    const { store } = this.#options;
    await store.ready();
    let wake = (): void => undefined;
    const onChange = (): void => wake();
    const unsubscribe = store.onChange(onChange);
    this.#readerLeftListeners.add(onChange);
    signal.addEventListener('abort', onChange, { once: true });
    let isReading = false;
    let last: number | string | null = null;
    try {
      while (!signal.aborted) {
        const changed = new Promise<void>((resolve) => (wake = resolve));
        if (!isReading && !this.#boxesWithReader.has(box)) {
          isReading = true;
          this.#boxesWithReader.add(box);
        }
        const [first = 'empty' as const] = store.state.boxes.get(box)?.letters.values() ?? [];
        const next = isReading ? first : 'behind';
        const mark = typeof next === 'string' ? next : next.id;
        // Yield only messages that are on disk: an unwritten one may be lost, and its id reused.
        if (mark === last || !(typeof next === 'string' || (await succeeds(store.written)))) {
          await changed;
          continue;
        }
        last = mark;
        yield next;
      }
    } finally {
      signal.removeEventListener('abort', onChange);
      unsubscribe();
      this.#readerLeftListeners.delete(onChange);
      if (isReading) this.#boxesWithReader.delete(box);
      for (const another of [...this.#readerLeftListeners]) another();
    }
  }

  /** Removes messages and returns how many. The removal is on disk when this resolves. */
  async remove(letters: Iterable<InboxMessage>): Promise<number> {
    const ids = Array.from(letters, ({ id }) => id);
    await this.#options.store.commit(...ids.map((id) => ({ type: 'gone' as const, id })));
    return ids.length;
  }

  #dropExpired(): void {
    const { store, clock, logger } = this.#options;
    const old = this.#unread.find([...store.state.letters.values()]);
    if (old.length > 0) {
      logger.warn('deleted expired unread mailbox messages', { count: old.length });
      this.remove(old).catch((error: unknown) =>
        logger.warn('could not delete old mailbox messages', { reason: String(error) }),
      );
    }
    this.#cancel = clock.setTimer(hourMs, () => this.#dropExpired());
  }
}

/** The messages may or may not have reached the disk; that is known only once it can be read again. */
const notWritten = makeFailure('unknown-outcome', msg('messaging.recipientCannotStore'));
const diskFull = makeFailure('disk-full', msg('messaging.recipientDiskFull'), msg('messaging.freeSpaceAndResend'));
