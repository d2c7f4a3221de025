import { createHash } from 'node:crypto';
import { join } from 'node:path';
import type { WorkspaceUsage } from '../../../../shared/contract/disk.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { Logger } from '../../../ports/logger.ts';
import { KeyedMutex } from '../../common/concurrency.ts';
import { nextFileTime } from './file-clock.ts';
import { Workspace } from './workspace.ts';
import { removeFile } from '../../../os/single-files.ts';
import { listOwn, removeTree } from '../../../os/own-folders.ts';

const unloadAfterMs = 60_000;
const unusedMsMax = 30 * 24 * 3_600_000;

export interface WorkspaceRequest {
  readonly submitter: NodeId;
  readonly id: string;
  readonly name: string;
  /** Tasks with the same key only read the workspace, and may use it together. Null for one that works in it. */
  readonly sharingKey: string | null;
  /** Present for an environment. */
  readonly packages?: readonly string[];
}

export interface WorkspaceLease {
  readonly workspace: Workspace;
  /** Runs `work` unless another task that shares the workspace has already done so successfully. */
  prepare(work: () => Promise<void>): Promise<void>;
  /** Call when the task's process has ended. If no other is left, runs `collect`, which returns whether the workspace was written to. */
  finish(collect: (preparedAt: number) => Promise<boolean>): Promise<void>;
  release(): void;
  /** Releases the workspace and removes it. */
  discard(): Promise<void>;
}

interface Copy {
  readonly workspace: Workspace;
  users: number;
  sharingKey: string | null;
  /** On the file system's clock. */
  preparedAt: number | null;
  /** The leases whose process may be running. */
  readonly running: Set<WorkspaceLease>;
}

/** The workspaces on this machine. Runs of a project at the same time get different copies. */
export class Workspaces {
  readonly #directory: string;
  readonly #store: ContentStore;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #copies = new Map<string, Copy>();
  readonly #mutex = new KeyedMutex();

  constructor(directory: string, store: ContentStore, clock: Clock, logger: Logger) {
    this.#directory = directory;
    this.#store = store;
    this.#clock = clock;
    this.#logger = logger;
  }

  async open(): Promise<void> {
    for (const name of await listOwn(this.#directory)) {
      const workspace = await Workspace.open(join(this.#directory, name), this.#store, this.#clock);
      if (workspace === null) void this.#remove(join(this.#directory, name));
      else this.#add(workspace);
    }
  }

  get bytes(): number {
    return this.list().reduce((sum, { bytes }) => sum + bytes, 0);
  }

  list(): WorkspaceUsage[] {
    return [...this.#copies.values()].map(({ workspace: { record, bytes }, users }) => ({
      name: record.name,
      packages: record.packages,
      submitter: record.submitter,
      usedAt: record.usedAt,
      bytes,
      inUse: users > 0,
    }));
  }

  /** Whether the submitter has a workspace in which the set-up with this key has succeeded. */
  isSetUp(submitter: NodeId, setupKey: string): boolean {
    return [...this.#copies.values()].some(
      ({ workspace: { record } }) => record.submitter === submitter && record.setupKey === setupKey,
    );
  }

  lease({ submitter, id, name, sharingKey, packages }: WorkspaceRequest): WorkspaceLease {
    const project = createHash('sha256').update(`${submitter}/${id}`).digest('hex').slice(0, 20);
    const directoryOf = (number: number): string => join(this.#directory, `${project}-${number}`);
    const copies = [...this.#copies.values()].filter(({ workspace }) => workspace.directory.includes(project));
    let unused = 1;
    while (this.#copies.has(directoryOf(unused))) unused++;
    const copy =
      copies.find((each) => sharingKey !== null && each.sharingKey === sharingKey) ??
      copies.find(({ users }) => users === 0) ??
      this.#add(
        new Workspace(directoryOf(unused), this.#store, this.#clock, {
          name,
          submitter,
          usedAt: 0,
          installed: [],
          packages: packages && [...packages],
        }),
      );
    const { workspace } = copy;
    if (copy.users++ === 0) Object.assign(copy, { sharingKey, preparedAt: null });
    const lease: WorkspaceLease = {
      workspace,
      prepare: (work) =>
        this.#mutex.run(workspace.directory, async () => {
          if (copy.preparedAt === null) await work();
          copy.preparedAt ??= await nextFileTime(join(workspace.directory, 'prepared'));
          copy.running.add(lease);
        }),
      finish: (collect) =>
        this.#mutex.run(workspace.directory, async () => {
          copy.running.delete(lease);
          if (copy.running.size === 0 && copy.preparedAt !== null && (await collect(copy.preparedAt)))
            copy.preparedAt = null;
        }),
      release: () => {
        copy.running.delete(lease);
        if (--copy.users === 0) void this.#maintain(workspace.directory, () => workspace.close());
      },
      discard: () => this.#remove(workspace.directory),
    };
    return lease;
  }

  /** Measures the workspaces that have been used, and removes those that have not been for a long time. */
  async tidy(): Promise<void> {
    for (const copy of this.#copies.values()) {
      const { workspace } = copy;
      if (copy.users === 0) await this.#mutex.run(workspace.directory, async () => undefined);
      const idleMs = copy.users === 0 ? this.#clock.wall() - workspace.record.usedAt : 0;
      if (idleMs > unusedMsMax) await this.#remove(workspace.directory);
      else if (idleMs > unloadAfterMs) await this.#maintain(workspace.directory, () => workspace.unload());
      await workspace.measure();
    }
  }

  /** Removes idle workspaces, least recently used first, until `bytes` are freed. Returns the bytes freed. */
  async evict(bytes: number): Promise<number> {
    let freed = 0;
    for (const copy of [...this.#copies.values()].sort(
      (a, b) => a.workspace.record.usedAt - b.workspace.record.usedAt,
    )) {
      if (freed >= bytes || copy.users > 0 || this.#copies.get(copy.workspace.directory) !== copy) continue;
      await this.#remove(copy.workspace.directory);
      freed += copy.workspace.bytes;
    }
    return freed;
  }

  /** Call when no task is running. */
  async unload(): Promise<void> {
    for (const { workspace } of this.#copies.values())
      await this.#maintain(workspace.directory, () => workspace.unload());
  }

  #add(workspace: Workspace): Copy {
    const copy = { workspace, users: 0, sharingKey: null, preparedAt: null, running: new Set<WorkspaceLease>() };
    this.#copies.set(workspace.directory, copy);
    return copy;
  }

  #remove(directory: string): Promise<void> {
    this.#copies.delete(directory);
    // The record goes first, so that a half-deleted set-up is never taken for a whole one.
    return this.#maintain(directory, () =>
      removeFile(join(directory, 'record.json')).then(() => removeTree(directory)),
    );
  }

  async #maintain(directory: string, work: () => Promise<unknown>): Promise<void> {
    await this.#mutex
      .run(directory, work)
      .catch((error: unknown) =>
        this.#logger.warn('could not clean up a workspace', { directory, reason: String(error) }),
      );
  }
}
