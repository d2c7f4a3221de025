import { existsSync } from 'node:fs';
import { mkdir, mkdtemp } from 'node:fs/promises';
import { join } from 'node:path';
import { byteAmount } from '../../../shared/domain/byte-sizes.ts';
import { platformOf, type Build, type Pin, type Platform } from '../../../shared/domain/environment.ts';
import { FailureError, toFailure, unwrapResult, failureError, makeFailure } from '../../../shared/domain/failure.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { Clock } from '../../ports/clock.ts';
import type { BlobPin, ContentStore } from '../../ports/content-store.ts';
import type { ExecutableResolver } from '../../ports/executable-lookup.ts';
import type { RunTool } from '../../ports/local-tool.ts';
import { ConcurrencyLimiter } from '../common/concurrency.ts';
import { succeeds } from '../common/succeeds.ts';
import { Channel } from './channel.ts';
import { settingsText } from './conda-settings.ts';
import { downloadRelease, installerFiles, type InstallerFile } from './micromamba-release.ts';
import { asStagedFile, matchesPin, type PackageCache } from './package-cache.ts';
import { solvePlatforms } from './solve-platforms.ts';
import { removeTree } from '../../os/own-folders.ts';

export const ownPlatform = platformOf({ os: process.platform, arch: process.arch });
/** Packages unpack to at least this many times their size. */
export const unpackedFactor = 3;
/** The channel's index is large, so it is kept only while downloads follow each other. */
const indexKeptMs = 60_000;

export interface PackageDownloaderOptions {
  /** For temporary files. */
  readonly folder: string;
  /** Where a built package of Skein has its micromamba. */
  readonly bundledFolder: string | undefined;
  readonly store: ContentStore;
  readonly cache: PackageCache;
  readonly programPath: ExecutableResolver;
  readonly runTool: RunTool;
  readonly hasSpaceFor: (bytes: number) => Promise<boolean>;
  readonly clock: Clock;
}

export const totalBytes = (pins: readonly Pin[]): number => pins.reduce((sum, { bytes }) => sum + bytes, 0);

/** This machine's own access to the channel, one operation at a time. Methods throw a FailureError, like `Channel`. */
export class PackageDownloader {
  readonly #options: PackageDownloaderOptions;
  readonly #queue = new ConcurrencyLimiter(1);
  #channel: Channel | null = null;
  #settings = '';
  #cancelCleanUp: (() => void) | null = null;

  constructor(options: PackageDownloaderOptions) {
    this.#options = options;
    void this.#cleanUp();
  }

  stop(): void {
    this.#cancelCleanUp?.();
  }

  /** The path of the micromamba that came with Skein or is on the PATH. */
  async installedMicromamba(): Promise<string | null> {
    const { bundledFolder, programPath } = this.#options;
    const bundled = join(bundledFolder ?? '', process.platform === 'win32' ? 'micromamba.exe' : 'micromamba');
    if (bundledFolder !== undefined && existsSync(bundled)) return bundled;
    return (await programPath('micromamba', process.env['PATH'] ?? '')).file;
  }

  /** With `again`, the channel's index is read anew. */
  solve(
    specs: readonly string[],
    platforms: readonly Platform[],
    again: boolean,
    signal: AbortSignal,
  ): Promise<readonly Build[]> {
    if (again) void this.#cleanUp();
    return this.#run(async () => {
      const channel = await this.#openChannel(signal);
      return solvePlatforms((wanted, platform) => channel.solve(wanted, platform, signal), specs, platforms);
    });
  }

  /** Solves for one machine, which may have a newer C library than others. */
  solveFor(
    specs: readonly string[],
    platform: Platform,
    glibc: string | undefined,
    signal: AbortSignal,
  ): Promise<Build> {
    return this.#run(async () => (await this.#openChannel(signal)).solve(specs, platform, signal, { forGlibc: glibc }));
  }

  /** Brings packages, or files of micromamba, into the cache. */
  download(pins: readonly Pin[], platform: Platform, hold: BlobPin, signal: AbortSignal): Promise<void> {
    const { cache, hasSpaceFor } = this.#options;
    return this.#run(async () => {
      const found = await cache.find(pins, hold);
      const missing = pins.filter((_, at) => found[at] === null);
      const bytes = (unpackedFactor + 2) * totalBytes(missing);
      if (!(await hasSpaceFor(bytes)))
        throw failureError('disk-full', msg('packages.noSpace', { size: byteAmount(bytes) }));
      const installer = installerFiles[platform].filter((file) => missing.some(({ sha256 }) => sha256 === file.sha256));
      for (const file of installer) await this.#downloadInstaller(file, platform, hold, signal);
      const packages = missing.filter((pin) => !installer.some(({ sha256 }) => sha256 === pin.sha256));
      if (packages.length === 0) return;
      const channel = await this.#openChannel(signal);
      await this.#inFolder(async (into) =>
        cache.addFiles(packages, await channel.download(packages, platform, into, signal), hold),
      );
    });
  }

  /** Takes a file of micromamba from the installed one, from the channel, or from its makers. */
  #downloadInstaller(file: InstallerFile, platform: Platform, hold: BlobPin, signal: AbortSignal): Promise<void> {
    return this.#inFolder(async (into) => {
      const installed = await this.installedMicromamba();
      let path = join(installed ?? into, '..', file.file);
      if (installed === null || !(await matchesPin(path, file))) {
        if (installed === null && this.#channel === null && file === installerFiles[platform][0])
          await downloadRelease(file, (path = join(into, file.file)), signal).catch((error: unknown) => {
            signal.throwIfAborted();
            const reason = error instanceof FailureError ? error.failure.message : (error as Error).message;
            throw failureError('peer-unreachable', msg('packages.noMicromamba', { reason }));
          });
        else path = join(await (await this.#openChannel(signal)).unpack(file.from, platform, into, signal), file.path);
      }
      await this.#options.cache.addFiles([file], [path], hold);
    });
  }

  async #openChannel(signal: AbortSignal): Promise<Channel> {
    const { folder, runTool } = this.#options;
    if (this.#channel !== null) return this.#channel;
    const program = (await this.installedMicromamba()) ?? (await this.#placePinnedMicromamba(signal));
    return (this.#channel = new Channel({ program, runTool, folder: join(folder, 'index') }));
  }

  async #placePinnedMicromamba(signal: AbortSignal): Promise<string> {
    const { store, cache } = this.#options;
    const files = ownPlatform === null ? [] : installerFiles[ownPlatform];
    const [executable] = files;
    if (ownPlatform === null || executable === undefined)
      throw failureError('peer-unreachable', msg('run.programMissing', { program: 'micromamba' }));
    using hold = store.hold();
    if ((await cache.find([executable], hold)).includes(null))
      await this.#downloadInstaller(executable, ownPlatform, hold, signal);
    const hashes = await cache.find(files, hold);
    const stored = files.flatMap((file, at) => (hashes[at] ? asStagedFile({ ...file, hash: hashes[at] }) : []));
    const folder = await mkdtemp(join(this.#options.folder, 'bin-'));
    unwrapResult(await store.unpack(stored, folder));
    return join(folder, executable.file);
  }

  async #inFolder(work: (folder: string) => Promise<void>): Promise<void> {
    const folder = await mkdtemp(join(this.#options.folder, 'd'));
    await work(folder).finally(() => succeeds(removeTree(folder)));
  }

  #run<Value>(work: () => Promise<Value>): Promise<Value> {
    return this.#queue.run(async () => {
      this.#cancelCleanUp?.();
      try {
        // The index holds the addresses of the mirror that it came from.
        const settings = await settingsText();
        if (settings !== this.#settings) await this.#closeChannel();
        this.#settings = settings;
        await mkdir(this.#options.folder, { recursive: true, mode: 0o700 });
        return await work();
      } catch (error) {
        const isFull = error instanceof Error && 'code' in error && error.code === 'ENOSPC';
        if (error instanceof Error && error.name === 'AbortError') throw error;
        // As a failure, so that another member is asked.
        throw new FailureError(isFull ? makeFailure('disk-full', msg('packages.diskFull')) : toFailure(error));
      } finally {
        this.#cancelCleanUp = this.#options.clock.setTimer(indexKeptMs, () => void this.#cleanUp());
      }
    });
  }

  #cleanUp(): Promise<unknown> {
    return this.#queue.run(() => this.#closeChannel());
  }

  #closeChannel(): Promise<unknown> {
    this.#channel = null;
    return succeeds(removeTree(this.#options.folder));
  }
}
