import type { DiskUsage, DiskUsageDetail } from '../../../shared/contract/disk.ts';
import type { Result } from '../../../shared/domain/failure.ts';
import type { Text, Unrendered } from '../../../shared/language/message.ts';
import type { Clock } from '../../ports/clock.ts';
import type { ContentStore } from '../../ports/content-store.ts';
import type { Logger } from '../../ports/logger.ts';
import type { DiskSpace } from '../../ports/space-reserve.ts';
import type { UndoStore } from '../files/history/undo-store.ts';
import { retainAllWantedBlobs, classifyRetainedBlobs, type RetentionReasons } from './retained-blobs.ts';
import { formatRetentionReasons } from './format-retention-reasons.ts';
import type { CopyStore } from '../files/copies/copy-store.ts';
import type { Workspaces } from '../files/workspaces/workspaces.ts';

const pollMs = 60_000;
/**
 * Default quota: blobs take at most this many bytes, and at most `shareOfFreeSpace` of the space that would be free
 * without them.
 */
const keepBytesMax = 20 * 1_024 ** 3;
const shareOfFreeSpace = 1 / 4;
/** Fraction of the quota that is freed beyond the excess, so that not every incoming file triggers an eviction. */
const slack = 1 / 20;
const growthBytesMin = 16 * 1_024 ** 2;

export interface BlobQuotaOptions {
  readonly folder: string;
  /** The quota set by the owner; null selects the default. */
  readonly keepBytes: () => number | null;
  readonly store: ContentStore;
  readonly workspaces: Workspaces;
  readonly undo: Pick<UndoStore, 'bytes' | 'tidy' | 'lostCopies'>;
  readonly copies: Pick<CopyStore, 'all'>;
  readonly reasons: () => Promise<RetentionReasons>;
  readonly space: () => Promise<Result<DiskSpace>>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Keeps the blob store and the workspaces within their quota. Checks every minute and before new blobs are stored. */
export class BlobQuota {
  readonly #options: BlobQuotaOptions;
  /** The space that would be free without any blobs, as last measured. */
  #availableBytes = Number.POSITIVE_INFINITY;
  #freeing: Promise<void> | null = null;
  /** Until this time incoming blobs trigger no eviction, because the last one could not free enough. */
  #backoffUntil = Number.NEGATIVE_INFINITY;
  #bytesAfterEviction = 0;
  /** Sentences for the user that explain why the store is over its quota. */
  #overQuotaReasons: readonly Text[] = [];
  #cancel: (() => void) | null = null;
  #stopped = false;

  constructor(options: BlobQuotaOptions) {
    this.#options = options;
  }

  get availableBytes(): number {
    return this.#availableBytes;
  }

  get limitBytes(): number {
    return this.#options.keepBytes() ?? Math.floor(Math.min(keepBytesMax, shareOfFreeSpace * this.#availableBytes));
  }

  /** Usage and quota, for this machine's status. */
  get summary(): Unrendered<DiskUsage> {
    const { folder } = this.#options;
    const { lostCopies } = this.#options.undo;
    return {
      folder,
      bytes: this.#bytes,
      limitBytes: this.limitBytes,
      stays: [...this.#overQuotaReasons],
      ...(lostCopies.length > 0 && { lostCopies }),
    };
  }

  start(): void {
    void this.#poll();
  }

  stop(): void {
    this.#stopped = true;
    this.#cancel?.();
  }

  /** Call before storing `bytes`; evicts blobs if they would exceed the quota. */
  async ensureSpaceFor(bytes: number): Promise<void> {
    // A job that streams through the disk would fill it with used inputs long before the backoff ends.
    const hasGrown =
      this.#bytes - this.#bytesAfterEviction >
      Math.max(growthBytesMin, this.limitBytes / 4, this.#bytesAfterEviction / 10);
    if (this.#excessBytes(bytes) > 0 && (hasGrown || this.#options.clock.now() >= this.#backoffUntil))
      await this.enforce(bytes);
  }

  /** Evicts dispensable blobs until the store plus `incomingBytes` fits the quota. */
  enforce(incomingBytes = 0): Promise<void> {
    this.#freeing ??= this.#free(incomingBytes)
      .catch((error: unknown) => this.#options.logger.warn('could not delete blobs', { reason: String(error) }))
      .finally(() => (this.#freeing = null));
    return this.#freeing;
  }

  /** Enforces the quota, then returns `summary` with a breakdown of the usage. */
  async detail(): Promise<Unrendered<DiskUsageDetail>> {
    const { workspaces } = this.#options;
    await workspaces.tidy();
    await this.enforce();
    await this.#tidyUndo();
    return {
      ...this.summary,
      workspaces: workspaces.list(),
      undoBytes: this.#options.undo.bytes,
      ...(await this.#measureUsage(this.#options.undo.bytes)),
    };
  }

  /**
   * Deletes every blob and workspace that is no longer wanted. Returns their size as `detail` counts it, not the disk
   * blocks that the store reports, so that the answer matches the offer.
   */
  async freeAll(): Promise<number> {
    const { store, reasons, workspaces } = this.#options;
    await workspaces.tidy();
    const before = await this.#measureUsage();
    await workspaces.evict(Infinity);
    await store.prune(Number.MAX_SAFE_INTEGER, async () => retainAllWantedBlobs(await reasons()));
    const after = await this.#measureUsage();
    return Math.max(0, before.freeableBytes - after.freeableBytes);
  }

  async #free(incomingBytes: number): Promise<void> {
    const { store, reasons, clock } = this.#options;
    const excess = this.#excessBytes(incomingBytes);
    if (excess <= 0) {
      this.#overQuotaReasons = [];
      return;
    }
    await store.prune(excess + slack * this.limitBytes, async () => classifyRetainedBlobs(await reasons()));
    // Workspaces go last, because they take longest to rebuild.
    await this.#options.workspaces.evict(this.#excessBytes(0));
    this.#bytesAfterEviction = this.#bytes;
    const isStillOver = this.#excessBytes(incomingBytes) > 0;
    if (isStillOver) this.#backoffUntil = clock.now() + pollMs;
    this.#overQuotaReasons = isStillOver ? (await this.#measureUsage()).stays : [];
  }

  /** Adds up the stored bytes by the reason they are retained, if any. */
  async #measureUsage(
    undoBytes = this.#countedUndoBytes,
  ): Promise<Pick<Unrendered<DiskUsageDetail>, 'freeableBytes' | 'stays'>> {
    const { store, reasons } = this.#options;
    const { unfinished, results, again, lists } = await reasons();
    const messages = new Set(this.#options.copies.all().flatMap(({ set }) => (set.kind === 'message' ? set.hash : [])));
    const bytes = { unfinished: 0, results: 0, messages: 0, inUse: 0, again: 0, lists: 0, freeable: 0 };
    for await (const content of store.contents()) {
      const { hash, held } = content;
      if (unfinished.contents.has(hash)) bytes.unfinished += content.bytes;
      else if (results.contents.has(hash)) bytes.results += content.bytes;
      else if (messages.has(hash)) bytes.messages += content.bytes;
      else if (held) bytes.inUse += content.bytes;
      else if (again.contents.has(hash)) bytes.again += content.bytes;
      else bytes[lists.has(hash) ? 'lists' : 'freeable'] += content.bytes;
    }
    for (const workspace of this.#options.workspaces.list())
      bytes[workspace.inUse ? 'inUse' : 'freeable'] += workspace.bytes;
    const stays = formatRetentionReasons({
      unfinished: { bytes: bytes.unfinished, jobs: unfinished.jobs },
      results: { bytes: bytes.results, jobs: results.jobs },
      messagesBytes: bytes.messages,
      again: { bytes: bytes.again, jobs: again.jobs },
      inUseBytes: bytes.inUse,
      undoBytes,
    });
    return { freeableBytes: bytes.freeable, stays };
  }

  get #bytes(): number {
    return this.#options.store.bytes + this.#options.workspaces.bytes + this.#countedUndoBytes;
  }

  /** The copies for undo are no cache, so only a quota that the owner has set applies to them. */
  get #countedUndoBytes(): number {
    return this.#options.keepBytes() === null ? 0 : this.#options.undo.bytes;
  }

  #excessBytes(incomingBytes: number): number {
    return this.#bytes + incomingBytes - this.limitBytes;
  }

  /** The copies for undo go only after all caches. */
  #tidyUndo(): Promise<void> {
    return this.#options.undo
      .tidy()
      .catch((error: unknown) =>
        this.#options.logger.warn('could not delete old copies for undo', { reason: String(error) }),
      );
  }

  async #poll(): Promise<void> {
    const { workspaces, space, clock } = this.#options;
    await workspaces.tidy();
    const found = await space();
    if (found.ok) this.#availableBytes = found.value.freeBytes + this.#bytes;
    await this.enforce();
    void this.#tidyUndo();
    if (!this.#stopped) this.#cancel = clock.setTimer(pollMs, () => void this.#poll());
  }
}
