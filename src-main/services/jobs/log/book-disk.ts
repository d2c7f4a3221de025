import { FailureError, fail, valueOf, type Failure, type Result } from '../../../../shared/domain/failure.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import { BookCopy, type Page } from '../../../core/book/page.ts';
import type { LoggedRequest } from '../../../core/state-machine/command.ts';
import type { Journal, OpenedJournal } from '../../../ports/journal.ts';
import { entryBytes, readEntry } from '../../../runtime/book-words.ts';

/** A record that has grown to twice its length and this is begun anew, with where the book stands. */
const spareBytes = 8 * 1_024 * 1_024;
const partBytes = 1_024 * 1_024;

/** The first byte of a record: an entry, a part of the page, or its last part. */
const kinds = { entry: 0, part: 1, lastPart: 2 } as const;

/** A book on the disk of its author: a page, and the entries after it. */
export class BookDisk {
  readonly #journal: Journal;
  #shortestBytes: number;

  private constructor(journal: Journal) {
    this.#journal = journal;
    this.#shortestBytes = journal.bytes;
  }

  /** Opens the book, or begins one with `first`. Throws a FailureError of the disk. */
  static async open(
    author: NodeId,
    opening: Promise<Result<OpenedJournal>>,
    first: () => Page,
  ): Promise<{ readonly disk: BookDisk; readonly copy: BookCopy }> {
    const { journal, records } = valueOf(await opening);
    try {
      const disk = new BookDisk(journal);
      const known = pageIn(records);
      const page = known ?? first();
      const copy = valueOf(BookCopy.read(author, page));
      if (known === null) await disk.begin(page);
      for (const record of records) if (record[0] === kinds.entry) follow(copy, valueOf(readEntry(record.subarray(1))));
      return { disk, copy };
    } catch (error) {
      await journal.close();
      throw error;
    }
  }

  /** `done` is called when all of it is on the disk. */
  append(entries: readonly LoggedRequest[], done: (failure?: Failure) => void): void {
    const records = entries.map((entry) => recordOf(kinds.entry, entryBytes(entry)));
    this.#journal.append(records, { sync: true }, done);
  }

  /** Between two calls of `append`: begins anew where much of what is there no longer counts. Rejects with what the disk says. */
  async shorten(copy: BookCopy): Promise<void> {
    if (this.#journal.bytes < 2 * this.#shortestBytes + spareBytes) return;
    await this.begin(copy.page());
  }

  close(): Promise<void> {
    return this.#journal.close();
  }

  /** In place of all that is there. */
  begin(page: Page): Promise<void> {
    const text = Buffer.from(JSON.stringify(page));
    const parts: Uint8Array[] = [];
    for (let at = 0; at < text.length; at += partBytes) {
      const isLast = at + partBytes >= text.length;
      parts.push(recordOf(isLast ? kinds.lastPart : kinds.part, text.subarray(at, at + partBytes)));
    }
    return new Promise((resolve, reject) => {
      this.#journal.replaceHead(parts, (failure) => {
        this.#shortestBytes = this.#journal.bytes;
        if (failure === undefined) resolve();
        else reject(new FailureError(failure));
      });
    });
  }
}

const recordOf = (kind: number, bytes: Uint8Array): Uint8Array => Buffer.concat([Uint8Array.of(kind), bytes]);

/** Null for a book that has just been made, or whose first page did not come to the disk: nothing was promised then. */
function pageIn(records: readonly Uint8Array[]): Page | null {
  const last = records.findIndex(([kind]) => kind === kinds.lastPart);
  if (last < 0) return null;
  const text = Buffer.concat(records.slice(0, last + 1).map((record) => record.subarray(1))).toString('utf8');
  // The journal answers for each byte, and `BookCopy.read` for what the state says.
  return JSON.parse(text) as Page;
}

function follow(copy: BookCopy, logged: LoggedRequest): void {
  if (copy.follow({ slot: copy.next, logged }) !== null) return;
  throw new FailureError(fail('corrupt', 'The list of jobs that this machine gives out itself is damaged.').failure);
}
