import { succeeds } from '../common/succeeds.ts';
import type { InboxMessage } from './mail-state.ts';
import type { MailStore } from './mail-store.ts';

/** Delivers the stored messages to the clients that read them. Needs no swarm. */
export class Mailboxes {
  readonly #store: MailStore;
  readonly #boxesWithReader = new Set<string>();
  readonly #readerLeftListeners = new Set<() => void>();

  constructor(store: MailStore) {
    this.#store = store;
  }

  hasReader(box: string): boolean {
    return this.#boxesWithReader.has(box);
  }

  /**
   * Yields a mailbox's messages, each after the previous one is removed, until `signal` aborts. Yields `empty` when
   * none is left for now, and `behind` while another client is reading the mailbox.
   */
  async *read(box: string, signal: AbortSignal): AsyncGenerator<InboxMessage | 'empty' | 'behind'> {
    const store = this.#store;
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
    await this.#store.commit(...ids.map((id) => ({ type: 'gone' as const, id })));
    return ids.length;
  }
}
