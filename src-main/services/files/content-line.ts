import { FailureError, fail } from '../../../shared/domain/failure.ts';
import { nodeId, type ContentHash, type NodeId } from '../../../shared/domain/ids.ts';
import { pieceBytes } from '../../core/machine/limits.ts';
import type { PiecedContent } from '../../ports/content-store.ts';
import type { Line } from '../../ports/lines.ts';
import { isRecord, malformed } from '../common/stream-messages.ts';

/**
 * What is said on a line for contents: questions with answers in their order, each a JSON document with its length before it
 * in four bytes, an answer followed by the bytes that it announces.
 */
export type Question =
  /** For a content: all of it, or the hashes of its pieces. */
  | { readonly ask: 'content'; readonly hash: ContentHash }
  /** For one of these pieces of a content, whichever is there and was given least. */
  | { readonly ask: 'piece'; readonly hash: ContentHash; readonly wanted: readonly number[] };

export interface Answer {
  /** Of what follows; -1 when it is not there. */
  readonly bytes: number;
  /** Of the whole content where it goes in pieces, whose hashes follow. */
  readonly of?: number;
  /** Which piece it is. */
  readonly index?: number;
  /** Others that take the same content, and may have pieces of it. */
  readonly others?: readonly NodeId[];
}

const documentBytesMax = 16 * 1_024;
const othersMax = 8;
/** Pieces that may be named in a question. */
export const wantedMax = 256;
/** No single content is larger; a claim beyond it is refused before a byte is stored. */
const contentBytesMax = 1_024 ** 4;
/** A machine that loses its power says nothing: silence itself must end the wait. */
const silenceMs = 30_000;
/** Of a long answer so much at least comes in that time, be the link ever so slow. */
const heardBytes = 64 * 1_024;
const digestBytes = 32;

export async function writeDocument(line: Line, document: Question | Answer): Promise<void> {
  const text = Buffer.from(JSON.stringify(document));
  const head = Buffer.alloc(4);
  head.writeUInt32BE(text.length);
  await line.write(Buffer.concat([head, text]));
}

async function readDocument(line: Line): Promise<unknown> {
  const head = Buffer.alloc(4);
  await line.read(head);
  const length = head.readUInt32BE();
  if (length > documentBytesMax) throw malformed(`a document of ${length} bytes`);
  const text = Buffer.alloc(length);
  await line.read(text);
  try {
    return JSON.parse(text.toString());
  } catch {
    throw malformed('a document that is no JSON');
  }
}

/** Throws `malformed` on anything that is no question. */
export async function readQuestion(line: Line): Promise<Question> {
  const document = await readDocument(line);
  const { ask, hash, wanted } = isRecord(document) ? document : {};
  if (typeof hash !== 'string' || !/^[0-9a-f]{64}$/.test(hash)) throw malformed('a question about nothing');
  if (ask === 'content') return { ask, hash: hash as ContentHash };
  const isList = Array.isArray(wanted) && wanted.length <= wantedMax && wanted.every((index) => isPlace(index));
  if (ask !== 'piece' || !isList) throw malformed('a question that is none');
  return { ask, hash: hash as ContentHash, wanted };
}

const isPlace = (value: unknown): value is number =>
  typeof value === 'number' && Number.isSafeInteger(value) && value >= 0;

/** Whoever gives contents, as seen from the other end of a line. Questions may be asked ahead. */
export class Supplier {
  readonly #line: Line;
  readonly #closed = new AbortController();
  #last: Promise<unknown> = Promise.resolve();

  /** It closes with `signal`, which keeps nothing of it once it is closed. */
  constructor(line: Line, signal?: AbortSignal) {
    this.#line = line;
    signal?.addEventListener('abort', () => this.close(), { signal: this.#closed.signal });
  }

  get peer(): NodeId {
    return this.#line.peer;
  }

  close(): void {
    this.#closed.abort('closed');
    this.#line.close();
  }

  /** Asks, and hands the answer to `take`, which must read as many bytes from the line as it announces. */
  async ask<Value>(question: Question, take: (answer: Answer, line: Line) => Promise<Value>): Promise<Value> {
    const before = this.#last;
    const answered = (async () => {
      await writeDocument(this.#line, question);
      await before;
      const silence = setTimeout(() => this.#line.close(), silenceMs);
      try {
        const answer = answerOf(await readDocument(this.#line));
        silence.refresh();
        return await take(answer, {
          ...bound(this.#line),
          read: async (into) => {
            for (let at = 0; at < into.length; at += heardBytes) {
              await this.#line.read(into.subarray(at, at + heardBytes));
              silence.refresh();
            }
          },
        });
      } finally {
        clearTimeout(silence);
      }
    })();
    this.#last = answered.catch(() => undefined);
    return answered;
  }
}

const bound = (line: Line): Line => ({
  peer: line.peer,
  read: (into) => line.read(into),
  write: (bytes) => line.write(bytes),
  close: () => line.close(),
});

function answerOf(document: unknown): Answer {
  const { bytes, of, index, others } = isRecord(document) ? document : {};
  const isLength = (value: unknown): value is number =>
    typeof value === 'number' && Number.isSafeInteger(value) && value <= contentBytesMax;
  if (!isLength(bytes) || (of !== undefined && !(isLength(of) && of > pieceBytes)))
    throw malformed('an answer without a possible length');
  if (of !== undefined && bytes !== Math.ceil(of / pieceBytes) * digestBytes)
    throw malformed('another number of pieces than that content has');
  const known = Array.isArray(others) ? others.slice(0, othersMax) : [];
  return {
    bytes,
    ...(of === undefined ? {} : { of }),
    ...(isPlace(index) ? { index } : {}),
    others: known.filter((id) => typeof id === 'string').map((id) => nodeId(id)),
  };
}

export const notThere = (hash: ContentHash): FailureError =>
  new FailureError(fail('not-found', `The machine asked does not have the content ${hash.slice(0, 12)}.`).failure);

/** Bytes of the piece of a content at `index`. */
export const lengthOfPiece = ({ bytes }: Pick<PiecedContent, 'bytes'>, index: number): number =>
  Math.max(0, Math.min(pieceBytes, bytes - index * pieceBytes));
