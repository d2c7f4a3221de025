import { isDeepStrictEqual } from 'node:util';
import type { PackageDownload } from '../../../shared/contract/swarm.ts';
import { inBatches } from '../../../shared/domain/collections.ts';
import type { Build, Pin, Platform, StoredPin } from '../../../shared/domain/environment.ts';
import {
  FailureError,
  fallbackOnFailure,
  toResult,
  unwrapResult,
  failureError,
  type Failure,
} from '../../../shared/domain/failure.ts';
import type { ContentHash, NodeId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import { records } from '../../formats/records.ts';
import { requests } from '../../formats/requests.ts';
import type { Clock } from '../../ports/clock.ts';
import type { BlobPin, ContentStore } from '../../ports/content-store.ts';
import type { Logger } from '../../ports/logger.ts';
import { StoredRecord, type ValueOfRecord } from '../../store/record.ts';
import { KeyedMutex } from '../common/concurrency.ts';
import type { PeerRpc } from '../common/peer-rpc.ts';
import type { BlobExchange } from '../files/transfer/blob-exchange.ts';
import { installerFiles } from './micromamba-release.ts';
import type { PackageCache } from './package-cache.ts';
import { ownPlatform, totalBytes, type PackageDownloader } from './package-downloader.ts';

export type PackageLock = ValueOfRecord<typeof records.packageLocks>[number];

/** After this time, a job that may download gets the channel's current versions. */
const lockFreshMs = 30 * 24 * 3_600_000;
const locksMax = 50;
/** Packages are downloaded this many bytes at a time, which limits the temporary space and shows progress. */
const batchBytes = 24 * 1_024 ** 2;
/** How long a download for another machine is protected from eviction. */
const pickUpMs = 600_000;
const stalledMsMax = 5_000;
const askedMachinesMax = 16;

export interface PackageExchangeOptions {
  readonly self: NodeId;
  readonly home: string;
  readonly store: ContentStore;
  readonly cache: PackageCache;
  readonly downloader: PackageDownloader;
  readonly exchange: Pick<BlobExchange, 'fetch'>;
  readonly rpc: PeerRpc;
  readonly connected: () => readonly NodeId[];
  /** Whether that member may run any command here with the network, so that it could download anything anyway. */
  readonly downloadsFor: (node: NodeId) => boolean;
  /** Whether that member may run any command here with full rights, so that it may also choose what this machine runs. */
  readonly trusts: (node: NodeId) => boolean;
  /** The version of the C library; null if it is not glibc. */
  readonly glibc: () => string | null;
  readonly changed: () => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

export interface SolveOptions {
  /** Whether to replace the result of an earlier solve. */
  readonly again: boolean;
  /** Solved instead if the specs have no solution. */
  readonly fallback?: readonly string[] | undefined;
  readonly signal: AbortSignal;
}

interface Failed {
  readonly failure: Failure;
}

interface Operation {
  readonly hold: BlobPin;
  readonly signal: AbortSignal;
}

/**
 * Gets packages once for the whole swarm: from members that have them, else from the channel, else through a member that
 * can reach it. Methods throw a FailureError.
 */
export class PackageExchange {
  readonly #options: PackageExchangeOptions;
  readonly #record: StoredRecord<readonly PackageLock[]>;
  /** The latest first. */
  #locks: readonly PackageLock[] = [];
  readonly #solving = new KeyedMutex();
  readonly #downloads = new Set<PackageDownload>();
  readonly #pickUps = new Set<() => void>();
  /** The machine that last reached the channel is asked first. */
  #gateway: NodeId;

  constructor(options: PackageExchangeOptions) {
    this.#options = options;
    this.#gateway = options.self;
    this.#record = new StoredRecord(records.packageLocks, options.home, { logger: options.logger });
    const { rpc, cache, downloader, downloadsFor } = options;
    const answer = async <Value>(work: () => Promise<Value>): Promise<Value | Failed> => {
      const result = await toResult(work);
      return result.ok ? result.value : { failure: result.failure };
    };
    rpc.serve(requests.findPackages, async ({ pins }) => ({ blobs: await cache.find(pins) }));
    rpc.serve(requests.solvePackages, ({ specs, platforms, again = false }, { peer }, signal) =>
      downloadsFor(peer)
        ? answer(async () => ({
            builds: (await this.#lock(specs, platforms, again, () => downloader.solve(specs, platforms, again, signal)))
              .builds,
          }))
        : null,
    );
    rpc.serve(requests.downloadPackages, ({ pins, platform }, { peer }, signal) =>
      downloadsFor(peer)
        ? answer(async () => {
            await downloader.download(pins, platform, this.#holdForPickUp(), signal);
            return { blobs: await cache.find(pins) };
          })
        : null,
    );
  }

  async load(): Promise<void> {
    await this.#options.cache.load();
    this.#locks = (await this.#record.read()) ?? [];
  }

  stop(): void {
    this.#options.downloader.stop();
    for (const release of this.#pickUps) release();
  }

  /** What this machine is getting now. */
  get downloads(): PackageDownload[] {
    return [...this.#downloads].map((download) => ({ ...download }));
  }

  /** The builds of an earlier solve for at least these platforms; null if there was none. */
  lockedBuilds(specs: readonly string[], platforms: readonly Platform[]): readonly Build[] | null {
    return this.#findLock(specs, platforms)?.builds ?? null;
  }

  /** Returns a build for each platform that has one. */
  solve(
    name: string,
    specs: readonly string[],
    platforms: readonly Platform[],
    options: SolveOptions,
  ): Promise<PackageLock> {
    const { again, fallback = [], signal } = options;
    const { rpc, downloader, connected, trusts } = this.#options;
    // Whoever solves chooses the code that this machine will run as its own job.
    const solve = (wanted: readonly string[]): Promise<readonly Build[]> =>
      this.#throughGateway(connected().filter(trusts), signal, {
        isFinal: ({ code }) => code === 'bad-input',
        here: async () => {
          await this.#borrowMicromamba(signal);
          return downloader.solve(wanted, platforms, again && wanted === specs, signal);
        },
        at: async (node) =>
          unlessFailed(
            await rpc.ask(
              requests.solvePackages,
              node,
              { specs: [...wanted], platforms: [...platforms], again },
              signal,
            ),
          ).builds,
      });
    const solveEither = async (): Promise<readonly Build[]> => {
      const exact = await toResult(() => solve(specs));
      const hasFallback = fallback.length > 0 && !isDeepStrictEqual(fallback, specs);
      return !exact.ok && exact.failure.code === 'bad-input' && hasFallback ? solve(fallback) : unwrapResult(exact);
    };
    return this.#lock(specs, platforms, again, () => this.#track({ name, bytes: 0, total: 0 }, solveEither));
  }

  /** The newest build that runs on this machine; null if the channel has none for such machines. It is not for jobs. */
  async solveForSelf(specs: readonly string[], signal: AbortSignal): Promise<Build | null> {
    const { downloader, glibc } = this.#options;
    await this.#borrowMicromamba(signal);
    return ownPlatform && downloader.solveFor(specs, ownPlatform, glibc() ?? undefined, signal);
  }

  /** The files, if all of them are on this machine. */
  async stored(pins: readonly Pin[], hold?: BlobPin): Promise<readonly StoredPin[] | null> {
    const stored = withBlobs(pins, await this.#options.cache.find(pins, hold));
    return stored.length === pins.length ? stored : null;
  }

  /** Brings files of several platforms to this machine, and holds them. */
  async gather(name: string, wanted: ReadonlyMap<Platform, readonly Pin[]>, operation: Operation): Promise<void> {
    const all = [...wanted.values()].flat();
    if ((await this.stored(all, operation.hold)) !== null) return;
    const download = { name, bytes: 0, total: totalBytes(all) };
    await this.#track(download, async () => {
      for (const [platform, pins] of wanted)
        for (const batch of inBatches(pins, batchBytes, ({ bytes }) => bytes)) {
          await this.#gatherBatch(batch, platform, operation);
          download.bytes += totalBytes(batch);
          this.#options.changed();
        }
    });
  }

  async #gatherBatch(batch: readonly Pin[], platform: Platform, operation: Operation): Promise<void> {
    const { rpc, downloader, connected } = this.#options;
    const { hold, signal } = operation;
    const pins = await this.#fetchFromMembers(batch, operation);
    if (pins.length === 0) return;
    // The hashes are pinned, so any member may download.
    await this.#throughGateway(connected(), signal, {
      // Another member's download would need space here too.
      isFinal: ({ code }, node) => code === 'disk-full' && node === this.#options.self,
      here: async () => {
        await this.#borrowMicromamba(signal);
        await downloader.download(pins, platform, hold, signal);
      },
      at: async (node) => {
        const { blobs } = unlessFailed(await rpc.ask(requests.downloadPackages, node, { platform, pins }, signal));
        await this.#fetch(node, withBlobs(pins, blobs), operation);
        if ((await this.#missing(pins, hold)).length > 0) throw failureError('not-found', msg('files.noProvider'));
      },
    });
  }

  /** Returns the files that no member could supply. */
  async #fetchFromMembers(wanted: readonly Pin[], operation: Operation): Promise<Pin[]> {
    const { rpc, connected } = this.#options;
    const pins = await this.#missing(wanted, operation.hold);
    if (pins.length === 0) return pins;
    for (const [node, { blobs }] of await rpc.askAll(requests.findPackages, connected().slice(0, askedMachinesMax), {
      pins,
    })) {
      const missing = new Set((await this.#missing(pins, operation.hold)).map(({ sha256 }) => sha256));
      const offered = withBlobs(pins, blobs).filter(({ sha256 }) => missing.has(sha256));
      await this.#fetch(node, offered, operation).catch(fallbackOnFailure(undefined));
    }
    operation.signal.throwIfAborted();
    return this.#missing(pins, operation.hold);
  }

  async #fetch(node: NodeId, pins: readonly StoredPin[], { hold, signal }: Operation): Promise<void> {
    if (pins.length === 0) return;
    const lengths = new Map(pins.map(({ hash, bytes }) => [hash, bytes]));
    hold.keep(lengths.keys());
    const shouldGiveUp = (_: Failure, stalledMs: number): boolean => stalledMs >= stalledMsMax;
    unwrapResult(
      await this.#options.exchange.fetch([...lengths.keys()], { sources: () => [node], signal, lengths, shouldGiveUp }),
    );
    await this.#options.cache.addBlobs(pins);
  }

  async #missing(pins: readonly Pin[], hold: BlobPin): Promise<Pin[]> {
    const blobs = await this.#options.cache.find(pins, hold);
    return pins.filter((_, at) => blobs[at] === null).map(plainPin);
  }

  /** A member's copy saves a download from the makers. */
  async #borrowMicromamba(signal: AbortSignal): Promise<void> {
    if (ownPlatform !== null && (await this.#options.downloader.installedMicromamba()) === null)
      await this.#fetchFromMembers(installerFiles[ownPlatform], { hold: this.#holdForPickUp(), signal });
  }

  /** Tries this machine and then the others, until one succeeds or a failure is final. */
  async #throughGateway<Value>(
    others: readonly NodeId[],
    signal: AbortSignal,
    work: {
      readonly isFinal: (failure: Failure, node: NodeId) => boolean;
      readonly here: () => Promise<Value>;
      readonly at: (node: NodeId) => Promise<Value>;
    },
  ): Promise<Value> {
    const { self } = this.#options;
    const nodes = [self, ...others.slice(0, askedMachinesMax)];
    const failures = new Map<NodeId, Failure>();
    for (const node of nodes.toSorted((a, b) => Number(b === this.#gateway) - Number(a === this.#gateway))) {
      const result = await toResult(() => (node === self ? work.here() : work.at(node)));
      if (result.ok) {
        this.#gateway = node;
        return result.value;
      }
      signal.throwIfAborted();
      if (work.isFinal(result.failure, node)) unwrapResult(result);
      failures.set(node, result.failure);
    }
    const own = failures.get(self);
    const specific = [own, ...failures.values()].find(
      (each) => each?.code === 'corrupt' || each?.code === 'bad-input' || (each === own && each?.code === 'disk-full'),
    );
    if (specific !== undefined) throw new FailureError(specific);
    const message = msg('packages.offline', { reason: own?.message ?? '' });
    const hint = (own?.code === 'peer-unreachable' && own.hint) || msg('packages.connectOne');
    throw failureError('precondition-failed', message, hint);
  }

  #findLock(specs: readonly string[], platforms: readonly Platform[]): PackageLock | undefined {
    return this.#locks.find(
      (lock) =>
        isDeepStrictEqual(lock.specs, specs.toSorted()) && platforms.every((each) => lock.platforms.includes(each)),
    );
  }

  /** An old lock is better than none, so it is used if solving fails, unless the user asked for a new one. */
  #lock(
    specs: readonly string[],
    platforms: readonly Platform[],
    again: boolean,
    solve: () => Promise<readonly Build[]>,
  ) {
    return this.#solving.run(specs.toSorted().join(), async (): Promise<PackageLock> => {
      const known = this.#findLock(specs, platforms);
      const solvedAt = this.#options.clock.wall();
      if (!again && known !== undefined && solvedAt - known.solvedAt < lockFreshMs) return known;
      const solved = await toResult(solve);
      if (!solved.ok && !again && known !== undefined) return known;
      const builds = unwrapResult(solved).map((build) => ({ ...build, packages: build.packages.map(plainPin) }));
      const lock = { specs: specs.toSorted(), platforms: [...platforms], builds, solvedAt };
      this.#locks = [lock, ...this.#locks.filter((other) => other !== known)].slice(0, locksMax);
      await this.#record.write(this.#locks);
      return lock;
    });
  }

  async #track<Value>(download: PackageDownload, work: () => Promise<Value>): Promise<Value> {
    this.#downloads.add(download);
    this.#options.changed();
    return work().finally(() => {
      this.#downloads.delete(download);
      this.#options.changed();
    });
  }

  #holdForPickUp(): BlobPin {
    const hold = this.#options.store.hold();
    const release = (): void => {
      cancel();
      hold.release();
      this.#pickUps.delete(release);
    };
    const cancel = this.#options.clock.setTimer(pickUpMs, release);
    this.#pickUps.add(release);
    return hold;
  }
}

const plainPin = ({ channel, subdir, file, sha256, bytes }: Pin): Pin => ({ channel, subdir, file, sha256, bytes });

const withBlobs = (pins: readonly Pin[], blobs: readonly (ContentHash | null)[]): StoredPin[] =>
  pins.flatMap((pin, at) => (blobs[at] ? { ...plainPin(pin), hash: blobs[at] } : []));

function unlessFailed<Response extends object>(response: Response): Exclude<Response, Failed> {
  const { failure }: Partial<Failed> = response;
  if (failure === undefined) return response as Exclude<Response, Failed>;
  throw new FailureError(failure);
}
