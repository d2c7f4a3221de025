import { createHash } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { byteAmount } from '../../../shared/domain/byte-sizes.ts';
import { packageNameOf, type Build, type StoredBuild, type StoredPin } from '../../../shared/domain/environment.ts';
import { FailureError, makeFailure } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { satisfiesVersion } from '../../../shared/domain/job-requirements.ts';
import { msg } from '../../../shared/language/msg.ts';
import { requests } from '../../formats/requests.ts';
import { removeTree } from '../../os/own-folders.ts';
import type { Clock } from '../../ports/clock.ts';
import type { BlobPin, ContentStore } from '../../ports/content-store.ts';
import type { ExecutableResolver } from '../../ports/executable-lookup.ts';
import { unlessAborted } from '../common/concurrency.ts';
import type { PeerRpc } from '../common/peer-rpc.ts';
import { succeeds } from '../common/succeeds.ts';
import type { Workspace } from '../files/workspaces/workspace.ts';
import type { WorkspaceLease, Workspaces } from '../files/workspaces/workspaces.ts';
import type { ProgramRegistry } from '../programs/program-registry.ts';
import { EnvironmentSnapshot } from './environment-snapshot.ts';
import { installEnvironment, type Installation } from './install-environment.ts';
import type { PackageCache } from './package-cache.ts';
import { totalBytes, unpackedFactor, type PackageDownloader } from './package-downloader.ts';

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
  /** Identifies the job, which gets a copy to itself. Users that only read leave it out, and share one. */
  readonly writer?: string | undefined;
  /** The folder of the workspace whose set-up belongs to the environment. What that installs may point into the folder. */
  readonly setupIn?: string | undefined;
  /** Brings the packages into the store, and the installer if it is asked for. Called only for an installation. */
  readonly fetch: (needsInstaller: boolean, hold: BlobPin, signal: AbortSignal) => Promise<StoredBuild>;
  /** The runner for the submitter's processes, which may use `folder` for its own files. */
  readonly runnerIn: (folder: string) => Installation['runner'];
}

interface InstalledEnvironment {
  readonly prefix: string;
  readonly variables: Readonly<Record<string, string>>;
  readonly installedAt: number;
}

export interface EnvironmentLease extends InstalledEnvironment, Disposable {
  /** Runs a set-up on the packages as they were installed. Later jobs get what it leaves, unless it throws. */
  setUp(run: () => Promise<void>): Promise<void>;
}

/** This machine cannot have the environment, whereas any other failure may pass. */
export class InstallError extends FailureError {}

export interface EnvironmentsOptions {
  readonly programs: ProgramRegistry;
  readonly workspaces: Workspaces;
  readonly store: ContentStore;
  readonly cache: PackageCache;
  readonly downloader: Pick<PackageDownloader, 'installedMicromamba'>;
  readonly programPath: ExecutableResolver;
  readonly rpc: PeerRpc;
  readonly hasSpaceFor: (bytes: number) => Promise<boolean>;
  /** The version of the C library; null if it is not glibc. */
  readonly glibc: () => string | null;
  readonly clock: Clock;
}

interface OpenEnvironment {
  /** The same for all copies of an environment. */
  readonly pool: string;
  readonly writer: string | undefined;
  readonly workspace: Workspace;
  readonly ready: Promise<InstalledEnvironment>;
  users: number;
  cancelClosing: () => void;
  readonly close: () => void;
}

/**
 * The environments on this machine. Each is a workspace whose set-up is the installation, and belongs to one submitter.
 * Tasks can write to it, and nothing portable prevents that. So jobs that run at the same time get different copies, and a
 * copy is restored before it passes to another job.
 */
export class Environments {
  readonly #options: EnvironmentsOptions;
  readonly #open = new Set<OpenEnvironment>();
  /** Null if a copy has only been read since it was restored. */
  readonly #lastWriters = new WeakMap<Workspace, string | null>();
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

  /** Installs the first copy of an environment, without keeping it from other jobs. Throws a FailureError. */
  async preinstall(request: EnvironmentRequest, signal: AbortSignal): Promise<void> {
    const copies = this.#openCopies(request);
    const exists = copies.length > 0 || this.#options.workspaces.isSetUp(request.submitter, idOf(request));
    // A copy that is open for reading may still be being installed.
    if (exists && copies.every(({ writer }) => writer !== undefined)) return;
    using _ = await this.use({ ...request, writer: undefined }, signal);
  }

  /**
   * Returns the environment, and keeps it until the result is disposed. Tasks that arrive together share one
   * installation, which goes on if they are moved or cancelled. Throws a FailureError.
   */
  async use(request: EnvironmentRequest, signal: AbortSignal): Promise<EnvironmentLease> {
    const copies = this.#openCopies(request);
    const own = copies.find(({ writer }) => writer === request.writer);
    const idle = copies.find(({ users }) => users === 0);
    if (own === undefined && idle !== undefined) {
      await unlessAborted(succeeds(idle.ready), signal);
      if (idle.users === 0) idle.close();
      return this.use(request, signal);
    }
    const open = own ?? this.#openNew(request);
    open.users++;
    open.cancelClosing();
    const closeLater = (): void => {
      open.cancelClosing();
      if (open.users === 0) open.cancelClosing = this.#options.clock.setTimer(lingerMs, open.close);
    };
    try {
      return {
        ...(await unlessAborted(open.ready, signal)),
        setUp: (run) => this.#setUp(open.workspace, request, run, signal),
        [Symbol.dispose]: () => {
          open.users--;
          closeLater();
        },
      };
    } catch (error) {
      open.users--;
      void succeeds(open.ready).then((isReady) => isReady && closeLater());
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

  #openCopies(request: EnvironmentRequest): OpenEnvironment[] {
    return [...this.#open].filter(({ pool }) => pool === poolOf(request));
  }

  #openNew(request: EnvironmentRequest): OpenEnvironment {
    const { submitter, specs, writer } = request;
    const name = `env-${packageNameOf(specs[0] ?? '')
      .slice(0, 12)
      .replaceAll('.', '_')}`;
    const lease = this.#options.workspaces.lease({
      submitter,
      id: idOf(request),
      name,
      sharingKey: writer ?? '',
      packages: specs,
    });
    const open: OpenEnvironment = {
      pool: poolOf(request),
      writer,
      workspace: lease.workspace,
      ready: this.#prepare(lease, request).catch(async (error: unknown) => {
        await lease.discard();
        this.#open.delete(open);
        throw error;
      }),
      users: 0,
      cancelClosing: () => undefined,
      close: () => {
        if (this.#open.delete(open)) lease.release();
      },
    };
    this.#open.add(open);
    return open;
  }

  async #prepare({ workspace, prepare }: WorkspaceLease, request: EnvironmentRequest): Promise<InstalledEnvironment> {
    const { writer = null } = request;
    await prepare(async () => {
      await update(workspace);
      if (this.#lastWriters.get(workspace) !== writer) await this.#restore(workspace, 'latest');
      await this.#installIfMissing(workspace, request, this.#options.clock.wall(), this.#stop.signal);
      this.#lastWriters.set(workspace, writer);
    });
    return { prefix: prefixOf(workspace), variables: {}, installedAt: 0, ...workspace.record.activation };
  }

  async #setUp(workspace: Workspace, request: EnvironmentRequest, run: () => Promise<void>, signal: AbortSignal) {
    await this.#restore(workspace, 'installed');
    // With a new time, the set-up that follows would count as lost.
    await this.#installIfMissing(workspace, request, workspace.record.activation?.installedAt ?? 0, signal);
    await run();
    await this.#snapshotOf(workspace).take('setUp');
  }

  /** Removes an installation that cannot be restored. */
  async #restore(workspace: Workspace, stage: 'installed' | 'latest'): Promise<void> {
    if (await this.#snapshotOf(workspace).restore(stage)) return;
    await workspace.forgetSetup();
    await update(workspace);
  }

  #installIfMissing(workspace: Workspace, request: EnvironmentRequest, installedAt: number, signal: AbortSignal) {
    return workspace.setUp(idOf(request), async () => {
      const variables = await this.#install(workspace, request, signal);
      // Only now, because removing the installer's hard links has changed every ctime.
      await this.#snapshotOf(workspace).take('installed');
      return { activation: { variables, installedAt } };
    });
  }

  #snapshotOf(workspace: Workspace): EnvironmentSnapshot {
    return new EnvironmentSnapshot(workspace, this.#options.store.statReader);
  }

  async #install(workspace: Workspace, request: EnvironmentRequest, signal: AbortSignal) {
    const { store, cache, downloader, programPath, hasSpaceFor, glibc } = this.#options;
    const needed = request.build.glibc;
    const own = request.build.glibc && glibc();
    if (needed !== undefined && !(own && satisfiesVersion(own, { sign: '>=', version: needed })))
      throw new InstallError(makeFailure('precondition-failed', msg('packages.needsGlibc', { version: needed })));
    const bytes = (unpackedFactor + 1) * totalBytes(request.build.packages);
    if (!(await hasSpaceFor(bytes)))
      throw new InstallError(makeFailure('disk-full', msg('packages.noSpace', { size: byteAmount(bytes) })));
    const micromamba = await downloader.installedMicromamba();
    const hold = store.hold();
    const scratch = join(workspace.directory, 'tmp');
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
          prefix: prefixOf(workspace),
          scratch,
          micromamba,
          runner,
          store,
          programPath,
          programs: this.#options.programs,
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

const idOf = ({ build, setupIn = '' }: EnvironmentRequest): string => idOfBuild(build) + setupIn;
const poolOf = (request: EnvironmentRequest): string => `${request.submitter}/${idOf(request)}`;
const prefixOf = ({ folder }: Workspace): string => join(folder, 'p');
const update = (workspace: Workspace): Promise<unknown> =>
  workspace.update({ shared: [], own: [] }, { ignore: { exclude: [], git: [] }, fetch: async (entries) => entries });

export const filesToInstall = ({ packages, installer }: StoredBuild, needsInstaller: boolean): readonly StoredPin[] =>
  needsInstaller ? [...packages, ...installer] : packages;
