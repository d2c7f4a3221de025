import { valueOf } from '../../../../shared/domain/failure.ts';
import { nodeId, slot, type NodeId, type Slot } from '../../../../shared/domain/ids.ts';
import type { BookNews } from '../../../core/book/line.ts';
import type { Page } from '../../../core/book/page.ts';
import { supportedLevel } from '../../../core/levels/feature-levels.ts';
import type { Request } from '../../../core/state-machine/command.ts';
import type { ByteStream } from '../../../ports/streams.ts';
import { entryBytes, readEntry, readRequest, requestBytes } from '../../../runtime/book-words.ts';
import { chunkBytesMax, isRecord, malformed, writeMessage, type StreamReader } from '../../common/stream-messages.ts';

/**
 * A line between whoever writes a book and a machine that follows it. The writer opens it and says which edition it has, and what
 * whoever reads it must understand; the other answers how far it knows that one. From then on news go one way and requests the other.
 * A machine that cannot follow breaks off without an answer, as one does that knows nothing of books.
 */
export const bookService = 'book';

/** The same for books that go on while their authors are away. Before any news whoever follows hands over what others wrote meanwhile. */
export const sharedBookService = 'shared-book';

/** Whoever has nothing to say says so after this time. */
export const aliveMs = 10_000;

const messageBytesMax = 32 * 1_024 * 1_024;
const pageBytesMax = 512 * 1_024 * 1_024;
const requestsAtOnceMax = 64;

/** What one run of a machine wrote in a book, up to a slot. */
export interface Edition {
  readonly edition: string;
  readonly slot: Slot;
}

export interface Opening {
  readonly author: NodeId;
  readonly edition: string;
  readonly level: number;
}

export const writeOpening = (stream: ByteStream, opening: Opening): Promise<void> => writeMessage(stream, opening);

/** Machines of earlier versions write only books of their own. */
export async function readOpening(stream: ByteStream, reader: StreamReader): Promise<Opening> {
  const message = await reader.message(1_024);
  if (!isRecord(message) || typeof message['edition'] !== 'string') throw malformed('a book without an edition');
  const { edition, author } = message;
  const level = countIn(message['level']);
  if (level > supportedLevel) throw malformed('a book of a newer version');
  return { edition, level, author: typeof author === 'string' ? nodeId(author) : stream.peer };
}

/** How far the other side has this edition, and what it knows of another one. */
export interface Known {
  readonly known: Slot;
  readonly branch: Edition | null;
  /** It hears of this book from another machine. */
  readonly isElsewhere: boolean;
}

export const writeKnown = (stream: ByteStream, { known, branch }: Omit<Known, 'isElsewhere'>): Promise<void> =>
  writeMessage(stream, branch === null ? { known } : { known, branch });

export async function readKnown(reader: StreamReader): Promise<Known> {
  const message = await reader.message(1_024);
  if (!isRecord(message)) throw malformed('no word about what it knows');
  const { branch, elsewhere } = message;
  const isElsewhere = elsewhere === true;
  const known = slot(countIn(message['known']));
  if (!isRecord(branch) || typeof branch['edition'] !== 'string') return { known, branch: null, isElsewhere };
  return { known, branch: { edition: branch['edition'], slot: slot(countIn(branch['slot'])) }, isElsewhere };
}

export const writeElsewhere = (stream: ByteStream): Promise<void> =>
  writeMessage(stream, { known: 0, elsewhere: true });

/** Whether the writer wants to hear what the other side knows of another edition. */
export const writeWanted = (stream: ByteStream, wanted: boolean): Promise<void> => writeMessage(stream, { wanted });

export async function readWanted(reader: StreamReader): Promise<boolean> {
  const message = await reader.message(1_024);
  return isRecord(message) && message['wanted'] === true;
}

export async function readPage(reader: StreamReader): Promise<Page> {
  const news = await readNews(reader);
  if (news?.type !== 'page') throw malformed('no page of a book');
  return news.page;
}

/** Null: there is nothing new. */
export async function writeNews(stream: ByteStream, news: BookNews | null): Promise<void> {
  if (news === null) return writeMessage(stream, {});
  if (news.type === 'entries') {
    const entries = news.entries.map(({ logged }) => textOf(entryBytes(logged)));
    return writeMessage(stream, { from: news.entries[0]?.slot, entries });
  }
  const state = Buffer.from(news.page.state);
  await writeMessage(stream, { page: news.page.slot, bytes: state.length });
  for (let at = 0; at < state.length; at += chunkBytesMax) await stream.write(state.subarray(at, at + chunkBytesMax));
}

/** Null where nothing is new; undefined when the author has ended the line. */
export async function readNews(reader: StreamReader): Promise<BookNews | null | undefined> {
  const message = await reader.message(messageBytesMax);
  if (message === null) return undefined;
  if (!isRecord(message)) throw malformed('news of its book that are none');
  const { from, entries, page, bytes } = message;
  if (Array.isArray(entries)) {
    const first = countIn(from);
    const logged = entries.map((entry) => valueOf(readEntry(bytesOf(entry))));
    return { type: 'entries', entries: logged.map((each, at) => ({ slot: slot(first + at), logged: each })) };
  }
  if (page === undefined) return null;
  const length = countIn(bytes);
  if (length > pageBytesMax) throw malformed(`a book of ${length} bytes`);
  const parts: Uint8Array[] = [];
  for await (const part of reader.bytes(length)) parts.push(part);
  return { type: 'page', page: { slot: slot(countIn(page)), state: Buffer.concat(parts).toString('utf8') } };
}

/** None says that this machine is still here. */
export async function writeRequests(stream: ByteStream, requests: readonly Request[]): Promise<void> {
  for (let at = 0; at === 0 || at < requests.length; at += requestsAtOnceMax)
    await writeMessage(stream, {
      requests: requests.slice(at, at + requestsAtOnceMax).map((each) => textOf(requestBytes(each))),
    });
}

/** Null when the other side has ended the line. */
export async function readRequests(reader: StreamReader): Promise<readonly Request[] | null> {
  const message = await reader.message(messageBytesMax);
  if (message === null) return null;
  const requests = isRecord(message) ? message['requests'] : null;
  if (!Array.isArray(requests)) throw malformed('requests that are none');
  return requests.map((each) => valueOf(readRequest(bytesOf(each))));
}

const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString('base64');

function bytesOf(value: unknown): Uint8Array {
  if (typeof value !== 'string') throw malformed('an entry that is none');
  return Buffer.from(value, 'base64');
}

function countIn(value: unknown): number {
  if (typeof value !== 'number' || !Number.isSafeInteger(value) || value < 0) throw malformed('a place that is none');
  return value;
}
