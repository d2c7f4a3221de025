import { createHash } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { byteAmount } from '../../../shared/domain/byte-sizes.ts';
import { packageNameOf, type Build, type StoredBuild, type StoredPin } from '../../../shared/domain/environment.ts';
import { fail, FailureError } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { satisfiesVersion } from '../../../shared/domain/job-requirements.ts';
import { msg } from '../../../shared/language/msg.ts';
import { requests } from '../../formats/requests.ts';
import type { Clock } from '../../ports/clock.ts';
import type { BlobPin, ContentStore } from '../../ports/content-store.ts';
import type { ExecutableResolver } from '../../ports/executable-lookup.ts';
import { unlessAborted } from '../common/concurrency.ts';
import type { PeerRpc } from '../common/peer-rpc.ts';
import { succeeds } from '../common/succeeds.ts';
import type { Workspace } from '../files/workspaces/workspace.ts';
import type { WorkspaceLease, Workspaces } from '../files/workspaces/workspaces.ts';
import { installEnvironment, type Installation } from './install-environment.ts';
import type { PackageCache } from './package-cache.ts';
import { totalBytes, unpackedFactor, type PackageDownloader } from './package-downloader.ts';
import { removeTree } from '../../os/own-folders.ts';

/** An environment stays open this long after a task, so that short tasks do not pay for opening it. */
const lingerMs = 1_000;

const buildIds = new WeakMap<Build, string>();

export function idOfBuild(build: Build): string {
  const id =
    buildIds.get(build) ??
    createHash('sha256')
      .update(
        build.packages
          .map(({ sha256 }) => sha256)
          .toSorted()
          .join(),
      )
      .digest('hex');
  buildIds.set(build, id);
  return id;
}

export interface EnvironmentRequest extends Pick<Installation, 'specs' | 'checks' | 'env' | 'isConfined'> {
  readonly submitter: NodeId;
  readonly build: Build;
  /** Set for a job whose set-up may change the environment, which then gets one of its own. */
  readonly setupKey?: string | undefined;
  /** Brings the packages into the store, and the installer if it is asked for. Called only for an installation. */
  readonly fetch: (needsInstaller: boolean, hold: BlobPin, signal: AbortSignal) => Promise<StoredBuild>;
  /** The runner for the submitter's processes, which may use `folder` for its own files. */
  readonly runnerIn: (folder: string) => Installation['runner'];
}

export interface InstalledEnvironment {
  readonly prefix: string;
  readonly variables: Readonly<Record<string, string>>;
  readonly installedAt: number;
}

/** This machine cannot have the environment, whereas any other failure may pass. */
export class InstallError extends FailureError {}

export interface EnvironmentsOptions {
  readonly workspaces: Workspaces;
  readonly store: ContentStore;
  readonly cache: PackageCache;
  readonly downloader: Pick<PackageDownloader, 'installedMicromamba'>;
  readonly programPath: ExecutableResolver;
  readonly rpc: PeerRpc;
  readonly takes: (bytes: number) => Promise<boolean>;
  /** The version of the C library; null if it is not glibc. */
  readonly glibc: () => string | null;
  readonly clock: Clock;
}

interface OpenEnvironment {
  readonly ready: Promise<InstalledEnvironment>;
  users: number;
  cancelClosing: () => void;
  readonly close: () => void;
}

/**
 * The environments on this machine. Each is a workspace whose set-up is the installation, and belongs to one submitter,
 * because tasks can change it.
 */
export class Environments {
  readonly #options: EnvironmentsOptions;
  readonly #open = new Map<string, OpenEnvironment>();
  readonly #stop = new AbortController();

  constructor(options: EnvironmentsOptions) {
    this.#options = options;
    options.rpc.serve(requests.environmentStatus, ({ ids }, { peer }) => this.status(peer, ids));
  }

  async status(submitter: NodeId, ids: readonly string[]): Promise<{ isReady: boolean; hasInstaller: boolean }> {
    const { workspaces, downloader } = this.#options;
    const isReady = ids.some((id) => workspaces.isSetUp(submitter, id));
    return { isReady, hasInstaller: (await downloader.installedMicromamba()) !== null };
  }

  /**
   * Returns the environment, and keeps it until the result is disposed. Tasks that arrive together share one
   * installation, which goes on if they are moved or cancelled. Throws a FailureError.
   */
  async use(request: EnvironmentRequest, signal: AbortSignal): Promise<InstalledEnvironment & Disposable> {
    const id = idOfBuild(request.build) + (request.setupKey ?? '');
    const key = `${request.submitter}/${id}`;
    const open = this.#open.get(key) ?? this.#openNew(key, id, request);
    open.users++;
    open.cancelClosing();
    const release = (): void => {
      if (--open.users === 0) open.cancelClosing = this.#options.clock.setTimer(lingerMs, open.close);
    };
    try {
      return { ...(await unlessAborted(open.ready, signal)), [Symbol.dispose]: release };
    } catch (error) {
      void succeeds(open.ready).then((isReady) => isReady && release());
      throw error;
    }
  }

  /** Call when no task is running. */
  async stop(): Promise<void> {
    this.#stop.abort();
    for (const open of this.#open.values()) {
      if (await succeeds(open.ready)) open.close();
      open.cancelClosing();
    }
  }

  #openNew(key: string, id: string, request: EnvironmentRequest): OpenEnvironment {
    const { submitter, specs } = request;
    const name = `env-${packageNameOf(specs[0] ?? '')
      .slice(0, 12)
      .replaceAll('.', '_')}`;
    const lease = this.#options.workspaces.lease({ submitter, id, name, sharingKey: id, packages: specs });
    const open: OpenEnvironment = {
      ready: this.#prepare(lease, id, request).catch(async (error: unknown) => {
        await lease.discard();
        this.#open.delete(key);
        throw error;
      }),
      users: 0,
      cancelClosing: () => undefined,
      close: () => {
        if (this.#open.get(key) === open && this.#open.delete(key)) lease.release();
      },
    };
    this.#open.set(key, open);
    return open;
  }

  async #prepare({ workspace, prepare }: WorkspaceLease, id: string, request: EnvironmentRequest) {
    const prefix = join(workspace.folder, 'p');
    await prepare(async () => {
      await workspace.update([], { ignore: { exclude: [], git: [] }, fetch: async (entries) => entries });
      await workspace.setUp(id, async () => ({
        activation: { variables: await this.#install(workspace, prefix, request), installedAt: Date.now() },
      }));
    });
    return { prefix, variables: {}, installedAt: 0, ...workspace.record.activation };
  }

  async #install({ directory }: Workspace, prefix: string, request: EnvironmentRequest) {
    const { store, cache, downloader, programPath, takes, glibc } = this.#options;
    const { signal } = this.#stop;
    const [needed, own] = [request.build.glibc, request.build.glibc && glibc()];
    if (needed !== undefined && !(own && satisfiesVersion(own, { sign: '>=', version: needed })))
      throw new InstallError(fail('precondition-failed', msg('packages.needsGlibc', { version: needed })).failure);
    const bytes = (unpackedFactor + 1) * totalBytes(request.build.packages);
    if (!(await takes(bytes)))
      throw new InstallError(fail('disk-full', msg('packages.noSpace', { size: byteAmount(bytes) })).failure);
    const micromamba = await downloader.installedMicromamba();
    const [hold, scratch] = [store.hold(), join(directory, 'tmp')];
    try {
      const build = await request.fetch(micromamba === null, hold, signal);
      try {
        await cache.addBlobs(filesToInstall(build, micromamba === null));
        await store.ensureSpaceFor(bytes);
        await removeTree(scratch);
        await mkdir(scratch, { mode: 0o700 });
        const runner = request.runnerIn(scratch);
        return await installEnvironment({
          ...request,
          build,
          prefix,
          scratch,
          micromamba,
          runner,
          store,
          programPath,
          signal,
        });
      } catch (error) {
        throw error instanceof FailureError && !signal.aborted ? new InstallError(error.failure) : error;
      }
    } finally {
      hold.release();
      await succeeds(removeTree(scratch));
    }
  }
}

export const filesToInstall = ({ packages, installer }: StoredBuild, needsInstaller: boolean): readonly StoredPin[] =>
  needsInstaller ? [...packages, ...installer] : packages;
