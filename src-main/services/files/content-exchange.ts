import { fail, FailureError, ok, type Failure, type Result } from '../../../shared/domain/failure.ts';
import type { ContentHash, NodeId } from '../../../shared/domain/ids.ts';
import { pieceBytes } from '../../core/machine/limits.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Line, Lines } from '../../ports/lines.ts';
import type { Logger } from '../../ports/logger.ts';
import type { ByteStreams } from '../../ports/streams.ts';
import { withBackoff } from '../common/backoff.ts';
import { Gate } from '../common/concurrency.ts';
import { asOwnFault, isDiskFailure, readFailure, stored } from '../common/file-failure.ts';
import { notThere, Supplier, type Answer } from './content-line.ts';
import { ContentServer } from './content-server.ts';
import { ContentHolders, type ContentHoldersOptions } from './content-holders.ts';
import { Download } from './download.ts';
import { EarlierExchange } from './earlier-exchange.ts';
import { KeptSuppliers } from './kept-suppliers.ts';
import type { Guarded } from './private-lists.ts';
import { takesTrees } from './storing.ts';
import { malformed } from '../common/stream-messages.ts';

const service = 'contents';
/** Lines used at once; more would only wait for each other. */
const linesAtOnce = 6;
/** Contents asked for in one go on a line, so that several tasks that begin together share the work. */
const contentsPerLine = 64;
/** Small contents asked for ahead of their answers. */
const askedAhead = 4;
/** Contents looked for in the hash table at a time: who has one of a job mostly has the others. */
const lookedForMax = 4;
const openMs = 10_000;
/** How long a line waits for the next question. The next job mostly comes at once, or not soon; the next of its short tasks at once. */
const keptMs = { documents: 30_000, files: 1_000 };
/** About ten minutes: a submitter that restarts or sleeps for a moment must not cost its tasks an attempt. */
const retry = { firstMs: 100, longestMs: 3_000, triesMax: 200 };
/** The bytes of a content are handed on in buffers of this size. */
const chunkBytes = 256 * 1_024;

export interface ContentExchangeOptions extends Guarded, Pick<ContentHoldersOptions, 'table' | 'ping'> {
  readonly lines: Lines;
  readonly streams: ByteStreams;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The feature level of the swarm. */
  readonly level: () => number;
}

export interface FetchOptions {
  /** Who may have them, to be asked in this order. */
  readonly sources: () => readonly NodeId[];
  readonly signal: AbortSignal;
  /** Called after each round in which no source could deliver, with the time since the last progress. True ends the retries. */
  readonly givesUp?: (failure: Failure, stalledMs: number) => boolean;
  /** Told of bytes as they come in. */
  readonly arrived?: (bytes: number) => void;
  /** Any member may know who has them: the hash table is asked, and told of large ones. */
  readonly isPublic?: boolean;
  /** No more than a document. */
  readonly isLittle?: boolean;
  /** How long each of them is, as far as it was said before: room was made for that, and not for more. */
  readonly lengths?: ReadonlyMap<ContentHash, number>;
}

/** A content that is being fetched. Everybody who waits for it hears of its progress. */
interface Underway {
  readonly done: Promise<Failure | null>;
  readonly waiting: FetchOptions[];
  bytes: number;
}

/** Gets contents by hash from members that have them, and hands out this machine's own. */
export class ContentExchange {
  /** Who has which large content. */
  readonly holders: ContentHolders;
  readonly #options: ContentExchangeOptions;
  readonly #earlier: EarlierExchange;
  readonly #suppliers: Readonly<Record<keyof typeof keptMs, KeptSuppliers>>;
  readonly #gate = new Gate(linesAtOnce);
  readonly #underway = new Map<ContentHash, Underway>();

  constructor(options: ContentExchangeOptions) {
    this.#options = options;
    this.holders = new ContentHolders(options);
    this.#earlier = new EarlierExchange(options);
    this.#suppliers = {
      documents: new KeptSuppliers(options.clock, keptMs.documents),
      files: new KeptSuppliers(options.clock, keptMs.files),
    };
    const server = new ContentServer(options);
    options.lines.handle(service, (line) => server.serve(line));
  }

  /**
   * Makes sure that all contents are in the store, asking the sources in their order and again with back-off. When the first has
   * not got them, whoever the hash table names for public ones comes before the others.
   * Fails with the reason that the first source gave, or `cancelled`.
   */
  async fetch(hashes: readonly ContentHash[], asked: FetchOptions): Promise<Result<null>> {
    const { signal, givesUp } = asked;
    const { store, clock } = this.#options;
    let [bytes, mostBytes, progressAt] = [0, 0, clock.now()];
    const arrived = (more: number): void => {
      if ((bytes += more) > mostBytes) [mostBytes, progressAt] = [bytes, clock.now()];
      asked.arrived?.(more);
    };
    const options = { ...asked, arrived };
    let last: Failure = fail('not-found', 'No reachable member has the files of the task.').failure;
    const done = await withBackoff(clock, retry, signal, async () => {
      const missing = [...(await store.missing(hashes))];
      if (missing.length === 0) return true;
      let first: Failure | null = null;
      for await (const source of this.#sourcesOf(missing, options)) {
        const still: readonly ContentHash[] = first === null ? missing : [...(await store.missing(missing))];
        const failure = await this.#fetchFrom(source, still, options);
        if (failure === null) return true;
        // The first source is the one that must have them; that the others have not is no news.
        first = isDiskFailure(failure) ? failure : (first ?? failure);
        if (signal.aborted) return null;
        if (isDiskFailure(failure)) break;
      }
      last = first ?? last;
      return givesUp?.(last, clock.now() - progressAt) === true ? false : null;
    });
    if (done === true) return ok(null);
    return signal.aborted ? fail('cancelled', 'Fetching files was given up.') : { ok: false, failure: last };
  }

  async *#sourcesOf(missing: readonly ContentHash[], { sources, isPublic }: FetchOptions): AsyncGenerator<NodeId> {
    const [first, ...others] = sources();
    if (first !== undefined) yield first;
    if (others.length === 0) return;
    const asked = isPublic === true ? missing.slice(0, lookedForMax) : [];
    const found = await Promise.all(asked.map((hash) => this.holders.find(hash)));
    const named = found.flat().map(({ node }) => node);
    yield* new Set([...named.filter((node) => others.includes(node)), ...others]);
  }

  async #fetchFrom(source: NodeId, hashes: readonly ContentHash[], options: FetchOptions): Promise<Failure | null> {
    // Tasks that start together often need the same file: one of them fetches it, the others wait for that.
    const others = hashes.flatMap((hash) => this.#underway.get(hash) ?? []);
    for (const { waiting, bytes } of others) {
      waiting.push(options);
      if (bytes > 0) options.arrived?.(bytes);
    }
    const mine = hashes.filter((hash) => !this.#underway.has(hash));
    const fetching: Promise<Failure | null>[] = [];
    for (let offset = 0; offset < mine.length; offset += contentsPerLine) {
      const part = mine.slice(offset, offset + contentsPerLine);
      const exchange = this.#gate.run(() => this.#exchange(source, part, options));
      for (const hash of part) this.#underway.set(hash, { done: exchange, waiting: [options], bytes: 0 });
      fetching.push(
        exchange.finally(() => {
          for (const hash of part) this.#underway.delete(hash);
        }),
      );
    }
    const failures = await Promise.all([...fetching, ...others.map(({ done }) => done)]);
    return failures.find((failure) => failure !== null) ?? null;
  }

  #arrived(hash: ContentHash, bytes: number): void {
    const underway = this.#underway.get(hash);
    if (underway === undefined) return;
    underway.bytes += bytes;
    for (const { arrived } of underway.waiting) arrived?.(bytes);
  }

  async #exchange(source: NodeId, hashes: readonly ContentHash[], options: FetchOptions): Promise<Failure | null> {
    if (!takesTrees(this.#options.level())) return this.#earlier.fetch(source, hashes, options.signal);
    try {
      const large = await this.#takeOverKept(source, hashes, options);
      for (const [hash, announced] of large) await this.#takeLarge(source, hash, announced, options);
      return null;
    } catch (error) {
      this.#options.logger.debug('contents could not be fetched', { source, reason: String(error) });
      if (error instanceof Error && 'path' in error) return asOwnFault(readFailure('', error));
      return error instanceof FailureError
        ? error.failure
        : fail('peer-unreachable', `Fetching files failed: ${String(error)}`).failure;
    }
  }

  #open(source: NodeId, signal: AbortSignal, isLittle = false): Promise<Line> {
    const within = AbortSignal.any([signal, AbortSignal.timeout(openMs)]);
    return this.#options.lines.open(source, service, within, isLittle);
  }

  /** Over a line that was kept, or a new one where there is none or it has broken meanwhile. */
  async #takeOverKept(
    source: NodeId,
    hashes: readonly ContentHash[],
    options: FetchOptions,
  ): Promise<ReadonlyMap<ContentHash, Announced>> {
    const { signal, isLittle = false } = options;
    const suppliers = this.#suppliers[isLittle ? 'documents' : 'files'];
    const takeOver = async (supplier: Supplier, wanted: readonly ContentHash[]) => {
      const close = (): void => supplier.close();
      signal.addEventListener('abort', close, { once: true });
      try {
        const large = await this.#takeSmall(supplier, wanted, options);
        suppliers.keep(supplier);
        return large;
      } catch (error) {
        close();
        throw error;
      } finally {
        signal.removeEventListener('abort', close);
      }
    };
    signal.throwIfAborted();
    const kept = suppliers.take(source);
    const taken = kept === null ? null : await takeOver(kept, hashes).catch(() => null);
    signal.throwIfAborted();
    if (taken !== null) return taken;
    const missing = kept === null ? hashes : [...(await this.#options.store.missing(hashes))];
    return takeOver(new Supplier(await this.#open(source, signal, isLittle)), missing);
  }

  /** Takes in what comes whole. Answers what goes in pieces, with the hashes of these. */
  async #takeSmall(
    supplier: Supplier,
    hashes: readonly ContentHash[],
    { lengths }: FetchOptions,
  ): Promise<ReadonlyMap<ContentHash, Announced>> {
    const large = new Map<ContentHash, Announced>();
    const { store } = this.#options;
    /** Answers bytes that are still to be stored: the next answer need not wait for that. */
    const take = async (hash: ContentHash, { bytes, of }: Answer, line: Line): Promise<Uint8Array | null> => {
      if (bytes < 0) throw notThere(hash);
      // Small files share a content, which is longer than any of them.
      if ((of ?? bytes) > Math.max(pieceBytes, lengths?.get(hash) ?? Infinity))
        throw malformed('a content longer than was said');
      if (of === undefined && bytes > pieceBytes) {
        stored(await store.putStream({ hash, bytes }, chunksOf(line, bytes)));
        return null;
      }
      const taken = new Uint8Array(bytes);
      await line.read(taken);
      if (of === undefined) return taken;
      large.set(hash, { bytes: of, digests: taken });
      return null;
    };
    let next = 0;
    const lane = async (): Promise<void> => {
      for (let hash = hashes[next++]; hash !== undefined; hash = hashes[next++]) {
        const asked = hash;
        const taken = await supplier.ask({ ask: 'content', hash }, (answer, line) => take(asked, answer, line));
        if (taken === null) continue;
        stored(await store.putBytes(taken, undefined, hash));
        this.#arrived(hash, taken.length);
      }
    };
    await Promise.all(Array.from({ length: Math.min(askedAhead, hashes.length) }, lane));
    return large;
  }

  async #takeLarge(
    source: NodeId,
    hash: ContentHash,
    { bytes, digests }: Announced,
    { signal, isPublic }: FetchOptions,
  ): Promise<void> {
    const { store, clock, logger } = this.#options;
    const content = stored(await store.receive({ hash, bytes }, digests));
    const arrived = (more: number): void => this.#arrived(hash, more);
    const begun = clock.now();
    let [there, taken] = [0, 0];
    const count = (more: number): void => {
      taken += more;
      arrived(more);
    };
    try {
      const join = async (peer: NodeId): Promise<Supplier> => new Supplier(await this.#open(peer, signal), signal);
      const download = new Download({ hash, content, clock, signal, arrived: count, join });
      there = download.bytesThere;
      arrived(there);
      await download.run(source);
      stored(await content.finish());
      if (isPublic === true) this.holders.tell(hash);
      logger.info('a large content arrived', { hash, bytes, taken, ms: Math.round(clock.now() - begun) });
    } catch (error) {
      // Whoever tries again counts what is there by then.
      arrived(-there - taken);
      throw error;
    } finally {
      await content.close();
    }
  }
}

/** What a machine says of a content that goes in pieces. */
interface Announced {
  readonly bytes: number;
  readonly digests: Uint8Array;
}

async function* chunksOf(line: Line, count: number): AsyncGenerator<Uint8Array> {
  for (let left = count; left > 0;) {
    const chunk = new Uint8Array(Math.min(chunkBytes, left));
    await line.read(chunk);
    left -= chunk.length;
    yield chunk;
  }
}
