import { backoffMs } from '../../../shared/domain/backoff.ts';
import type { Failure, Result } from '../../../shared/domain/failure.ts';
import { english, phrase, type Text } from '../../../shared/language/message.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import type { SpaceReserve } from '../../ports/space-reserve.ts';
import { byteAmount } from '../../../shared/domain/byte-sizes.ts';
import { msg } from '../../../shared/language/msg.ts';
import { formatLocalTimeOfDay } from '../../os/local-time-zone.ts';

/** Interval for polling free space while it is short (`pollMs`) and while the disk is healthy (`idlePollMs`). */
const pollMs = 1_000;
const idlePollMs = 30_000;
/** With this much free beyond what is needed, a measurement is reused for `ampleCacheMs`: no disk fills that fast. */
const ampleBytes = 4 * 1_024 ** 3;
const ampleCacheMs = 200;
/** Delay before the space reserve is first built, so that a short-lived process never builds one. */
const firstReserveDelayMs = 10_000;
/** Backoff between attempts to restart after a disk failure. */
const restartRetry = { firstMs: 250, longestMs: 300_000 };
/** The free space that a machine without a reserve needs to continue. */
const neededBytesMin = 1_024 * 1_024;
/** A task that has filled the disk fails, and its folder is deleted within this time. */
const briefShortageMs = 30_000;
/** Some file systems refuse writes while they still report a little free space. */
const fullBytes = 256 * 1_024;

/**
 * - `ready`: the disk is healthy.
 * - `low`: the disk filled up and the reserve was released; only essential writes are made.
 * - `full`: even essential writes failed; nothing is written.
 * - `failed`: the disk or the journal on it is unreliable.
 */
export type DiskState = 'ready' | 'low' | 'full' | 'failed';

export interface DiskMonitorOptions {
  readonly reserve: SpaceReserve;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Called when the result of `notice` may have changed. */
  readonly changed: () => void;
  /** Deletes dispensable data until `bytes` have been freed. Returns the bytes freed. */
  readonly clean: (bytes: number) => Promise<number>;
  /** Like `clean`, for data that may be all that is left of a user's files. Called only if the disk is really full. */
  readonly cleanLastResort: (bytes: number) => Promise<number>;
  /** Like `clean`, but makes space for new blobs and therefore evicts only old blobs. */
  readonly evictBlobs: (bytes: number) => Promise<number>;
  /**
   * Restarts the halted engine from disk: as a new voter with no state if a `suspect` reason is given, otherwise as
   * after a crash.
   */
  readonly restart: (suspect: Failure | null) => Promise<Result<null>>;
}

/**
 * Handles a full or failed disk. The journal and the driver first stop acknowledging; this class then restarts the
 * engine as soon as that is safe, and reports the disk's state throughout.
 */
export class DiskMonitor {
  readonly #options: DiskMonitorOptions;
  readonly #listeners = new Set<(state: DiskState) => void>();
  #state: DiskState = 'ready';
  #stateSince = Number.NEGATIVE_INFINITY;
  #failure: Failure | null = null;
  #suspect: Failure | null = null;
  #suspectAt: number | null = null;
  #staleCopyReason: Failure | null = null;
  #haltedAt: number | null = null;
  #freeBytes = 0;
  #measuredAt = Number.NEGATIVE_INFINITY;
  #fullAt = Number.NEGATIVE_INFINITY;
  #failures = 1;
  #cleanFailedAt = Number.NEGATIVE_INFINITY;
  #cancel: (() => void) | null = null;
  #stopped = false;
  /** Counts halts, so that a halt during a restart is not mistaken for the earlier one. */
  #haltCount = 0;

  constructor(options: DiskMonitorOptions) {
    this.#options = options;
  }

  get state(): DiskState {
    return this.#state;
  }

  /** Whether the engine is halted and only shows its last known state. */
  get halts(): boolean {
    return this.#state === 'full' || this.#state === 'failed';
  }

  /** A few sentences for the user on what is wrong and what to do; empty when the disk is healthy. */
  notice(votes: boolean): Text {
    const { folder } = this.#options.reserve;
    const space = this.#spaceText;
    const since =
      this.#haltedAt === null ? '' : phrase` ${msg('disk.asOf', { time: formatLocalTimeOfDay(this.#haltedAt) })}`;
    switch (this.#state) {
      case 'low':
        return msg('disk.fullButRunning', { folder, space });
      case 'full':
        return msg('disk.fullAndHalted', { folder, space, since });
      case 'failed':
        return msg('disk.halted', {
          title: this.#failure?.code === 'corrupt' ? msg('disk.stateUntrusted') : msg('disk.failed'),
          cause: sentence(this.#failure?.message ?? folder),
          since,
        });
      case 'ready':
        if (votes) return '';
        if (this.#staleCopyReason !== null)
          return msg('disk.voteLost', { cause: sentence(this.#staleCopyReason.message) });
        if (this.#suspectAt === null) return '';
        return msg('disk.restartedWithoutLog', {
          time: formatLocalTimeOfDay(this.#suspectAt),
          cause: sentence(this.#suspect?.message ?? msg('disk.untrusted')),
          folder,
        });
    }
  }

  /** Why jobs wait for this disk; null unless it is full. */
  waitReason(): Text | null {
    if (this.#state !== 'low' && this.#state !== 'full') return null;
    return msg('disk.jobWaits', { folder: this.#options.reserve.folder, space: this.#spaceText });
  }

  /** The failure with which to refuse requests that do not help free space; null while the disk is healthy. */
  refusal(): Failure | null {
    if (this.#state === 'ready') return null;
    const code = this.#state === 'failed' ? 'disk-failed' : 'disk-full';
    return { code, message: this.notice(false), hint: msg('disk.freeOrRepair') };
  }

  onState(listener: (state: DiskState) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  start(): void {
    this.#schedulePoll(this.#options.reserve.held ? idlePollMs : firstReserveDelayMs);
  }

  stop(): void {
    this.#stopped = true;
    this.#cancel?.();
  }

  /**
   * Called when a write found the disk full. Releases the reserve, which is quick, or else deletes dispensable data.
   * Returns whether the write may be retried.
   */
  async freeSpace(): Promise<boolean> {
    this.#fullAt = this.#options.clock.now();
    const released = await this.#options.reserve.release();
    await this.#measure();
    if (this.#state === 'ready') {
      this.#setState('low');
      this.#schedulePoll(pollMs);
    }
    if (released) this.#options.logger.warn('the disk is full; released the reserved space', this.#spaceFields());
    return released || this.#clean(pollMs);
  }

  /** Called when something may have failed for lack of space. If space is short, treats the disk as full and returns true. */
  async reportNoSpace(): Promise<boolean> {
    await this.#measure();
    if (this.#hasEnoughSpace) return false;
    if (this.#state === 'ready') await this.freeSpace();
    return true;
  }

  /** Whether the disk is full or was found full since then. The free space does not show that once the reserve is released. */
  async wasFullSince(at: number): Promise<boolean> {
    if (!this.#hasAmpleSpaceFor(0)) await this.#measure();
    return this.#fullAt >= at;
  }

  /**
   * Called before `bytes` of blobs are written. Evicts old blobs if the write would leave less free space than this
   * machine needs.
   */
  async ensureSpaceFor(bytes: number): Promise<void> {
    if (this.#hasAmpleSpaceFor(bytes)) return;
    await this.#measure();
    const missing = this.#neededBytes + bytes - this.#freeBytes;
    if (missing > 0) await this.#runCleanup(() => this.#options.evictBlobs(missing));
  }

  /** Whether `bytes` can stay on the disk without being deleted for lack of space, once old blobs are evicted. */
  async canKeep(bytes: number): Promise<boolean> {
    await this.ensureSpaceFor(bytes);
    if (this.#hasAmpleSpaceFor(bytes)) return true;
    const found = await this.#options.reserve.space();
    return !found.ok || found.value.freeBytes >= this.#neededBytes + bytes;
  }

  /**
   * Whether another machine may push `bytes` here. After old blobs are evicted, the write must leave the space this
   * machine needs, or half of the free space if there is little.
   */
  async canAccept(bytes: number): Promise<boolean> {
    if (this.#hasAmpleSpaceFor(bytes)) return true;
    await this.ensureSpaceFor(bytes);
    const found = await this.#options.reserve.space();
    if (!found.ok) return true;
    const { freeBytes } = found.value;
    return bytes <= Math.max(freeBytes - this.#neededBytes, freeBytes / 2);
  }

  /**
   * Called when a journal failure has halted the engine. `onlyCopy` means that no other machine has the log, so
   * restarting as a new voter would lose it; such a machine continues from what is on its disk, or not at all.
   */
  halted(failure: Failure, onlyCopy: boolean): void {
    if (failure.code !== 'disk-full' && failure.code !== 'disk-failed' && failure.code !== 'corrupt') return;
    this.#haltCount += 1;
    this.#haltedAt = this.#options.clock.wall();
    this.#failure = failure;
    this.#suspect = failure.code === 'disk-full' || onlyCopy ? null : failure;
    this.#failures = 1;
    this.#setState(failure.code === 'disk-full' ? 'full' : 'failed');
    this.#schedulePoll(restartRetry.firstMs);
  }

  /** Records that the machine restarted as a new voter, from an outdated copy of its log. */
  restartedAsCopy(reason: Failure): void {
    this.#staleCopyReason = reason;
    this.#options.logger.warn('the journal was restored from an older copy; continuing with a new incarnation', {
      ...reason,
    });
    this.#options.changed();
  }

  /** Records that the machine restarted as a new voter, without its previous log. */
  restartedAsSuspect(reason: Failure): void {
    this.#suspect = reason;
    this.#suspectAt = this.#options.clock.wall();
    this.#options.logger.error('the journal is damaged or out of date; fetching the log from other machines', {
      ...reason,
    });
    this.#options.changed();
  }

  get #neededBytes(): number {
    return Math.max(2 * this.#options.reserve.bytes, neededBytesMin);
  }

  get #spaceText(): Text {
    return msg('disk.freeAndNeeded', {
      free: byteAmount(this.#freeBytes),
      needed: byteAmount(this.#neededBytes),
    });
  }

  get #hasEnoughSpace(): boolean {
    return this.#freeBytes >= this.#neededBytes;
  }

  /** A disk that is merely short of space is not full: a write must have failed, and the space must not have come back. */
  get #isFull(): boolean {
    const staysLow = this.#state === 'low' && this.#options.clock.now() >= this.#stateSince + briefShortageMs;
    return (staysLow || this.#state === 'full') && !this.#hasEnoughSpace;
  }

  /** Returns whether space was freed. After finding nothing to delete, does not try again for `pauseMs`. */
  async #clean(pauseMs: number): Promise<boolean> {
    const { clock, clean, cleanLastResort } = this.#options;
    if (clock.now() < this.#cleanFailedAt + pauseMs) return false;
    const missingBytes = (): number => this.#neededBytes - this.#freeBytes;
    const freed =
      (await this.#runCleanup(() => clean(missingBytes()))) ||
      (this.#isFull && (await this.#runCleanup(() => cleanLastResort(missingBytes()))));
    if (!freed) this.#cleanFailedAt = clock.now();
    return freed;
  }

  async #runCleanup(free: () => Promise<number>): Promise<boolean> {
    try {
      const bytes = await free();
      await this.#measure();
      return bytes > 0;
    } catch (error) {
      this.#options.logger.warn('could not free disk space', { reason: String(error) });
      return false;
    }
  }

  #schedulePoll(afterMs: number): void {
    this.#cancel?.();
    if (this.#stopped) return;
    this.#cancel = this.#options.clock.setTimer(afterMs, () => {
      void this.#poll().then((nextMs) => this.#schedulePoll(nextMs));
    });
  }

  /** Returns the delay until the next poll, in milliseconds. */
  async #poll(): Promise<number> {
    const before = this.#freeBytes;
    await this.#measure();
    if (!this.#hasEnoughSpace) await this.#clean(idlePollMs);
    if (before !== this.#freeBytes && this.#state !== 'ready') this.#options.changed();
    const hasEnoughSpace = this.#hasEnoughSpace;
    switch (this.#state) {
      case 'ready':
        if (hasEnoughSpace && !this.#options.reserve.held) await this.#buildReserve();
        return idlePollMs;
      case 'low':
        if (hasEnoughSpace && (await this.#buildReserve())) this.#setState('ready');
        return pollMs;
      case 'full':
        if (hasEnoughSpace || (await this.#options.reserve.release())) await this.#restart('low');
        return pollMs;
      case 'failed':
        if (await this.#restart('ready')) return pollMs;
        return backoffMs(restartRetry, ++this.#failures);
    }
  }

  async #restart(then: DiskState): Promise<boolean> {
    const suspect = this.#suspect;
    const halts = this.#haltCount;
    const restarted = await this.#options.restart(suspect);
    if (this.#stopped) return true;
    if (!restarted.ok) {
      this.#failure = restarted.failure;
      this.#options.logger.warn('could not restart the peer', { ...restarted.failure });
      this.#options.changed();
      return false;
    }
    if (halts !== this.#haltCount) return false;
    this.#haltedAt = null;
    this.#setState(then);
    return true;
  }

  async #buildReserve(): Promise<boolean> {
    const built = await this.#options.reserve.build();
    if (!built.ok) this.#options.logger.warn('could not reserve disk space', { ...built.failure });
    return built.ok;
  }

  async #measure(): Promise<void> {
    this.#measuredAt = this.#options.clock.now();
    const found = await this.#options.reserve.space();
    if (!found.ok) return;
    this.#freeBytes = found.value.freeBytes;
    if (found.value.totalBytes > 0 && this.#freeBytes < fullBytes) this.#fullAt = this.#options.clock.now();
  }

  #hasAmpleSpaceFor(bytes: number): boolean {
    const isKnown = this.#options.clock.now() < this.#measuredAt + ampleCacheMs;
    return isKnown && this.#freeBytes > this.#neededBytes + bytes + ampleBytes;
  }

  #setState(state: DiskState): void {
    if (this.#state === state) return;
    this.#state = state;
    this.#stateSince = this.#options.clock.now();
    this.#options.logger.warn('the state of the disk changed', { state, ...this.#spaceFields() });
    for (const listener of this.#listeners) listener(state);
    this.#options.changed();
  }

  #spaceFields(): Record<string, string | number> {
    return { folder: this.#options.reserve.folder, freeBytes: this.#freeBytes, neededBytes: this.#neededBytes };
  }
}

const sentence = (text: Text): Text => (english(text).endsWith('.') ? text : phrase`${text}.`);
