import { createHash } from 'node:crypto';
import { basename, join } from 'node:path';
import type { WorkspaceUsage } from '../../../../shared/contract/disk.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { ContentStore } from '../../../ports/content-store.ts';
import type { Logger } from '../../../ports/logger.ts';
import { KeyedMutex, unlessAborted } from '../../common/concurrency.ts';
import { nextFileTime } from './file-clock.ts';
import { Workspace } from './workspace.ts';
import { removeFile } from '../../../os/single-files.ts';
import { listOwn, removeTree } from '../../../os/own-folders.ts';

const saveAfterMs = 60_000;
/** Someone who edits and builds is back within this time. */
const unloadAfterMs = 15 * 60_000;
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
  /** Call when the task has given up its slot, and only needs the copy for its results. */
  leaveSlot(): void;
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
  /** The leases of tasks that have given up their slots. */
  readonly finishing: Set<WorkspaceLease>;
}

/** The workspaces on this machine. Runs of a project at the same time get different copies: one for each slot, and a spare. */
export class Workspaces {
  readonly #directory: string;
  readonly #store: ContentStore;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #copies = new Map<string, Copy>();
  readonly #mutex = new KeyedMutex();
  readonly #slots: () => number;
  #nextRelease = Promise.withResolvers<void>();

  constructor(directory: string, store: ContentStore, clock: Clock, logger: Logger, slots: () => number) {
    this.#slots = slots;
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

  /** Like `lease`, but waits for a copy whose task is finishing, unless that is the spare. */
  async leaseWhenFree(request: WorkspaceRequest, signal: AbortSignal): Promise<WorkspaceLease> {
    for (;;) {
      signal.throwIfAborted();
      const copies = this.#copiesOf(projectOf(request));
      const finishing = copies.filter(({ users, finishing }) => users > 0 && finishing.size === users);
      if (freeCopyAmong(copies, request) !== undefined || finishing.length <= 1) return this.lease(request);
      await unlessAborted(this.#nextRelease.promise, signal);
    }
  }

  lease(request: WorkspaceRequest): WorkspaceLease {
    const { sharingKey } = request;
    const copy = freeCopyAmong(this.#copiesOf(projectOf(request)), request) ?? this.#create(request);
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
      leaveSlot: () => void copy.finishing.add(lease),
      release: () => {
        copy.running.delete(lease);
        copy.finishing.delete(lease);
        if (--copy.users === 0) void this.#maintain(workspace.directory, () => workspace.close());
        this.#nextRelease.resolve();
        this.#nextRelease = Promise.withResolvers();
      },
      discard: () => this.#remove(workspace.directory),
    };
    return lease;
  }

  /** Measures the workspaces that have been used, and removes those that are surplus or have not been used for a long time. */
  async tidy(): Promise<void> {
    for (const copy of this.#copies.values()) {
      const { workspace } = copy;
      const { directory } = workspace;
      if (copy.users === 0) await this.#mutex.run(directory, async () => undefined);
      const idleMs = copy.users === 0 ? this.#clock.wall() - workspace.record.usedAt : 0;
      if (idleMs > unusedMsMax || (copy.users === 0 && this.#isSurplus(copy))) await this.#remove(directory);
      else if (idleMs > unloadAfterMs) await this.#maintain(directory, () => workspace.unload());
      else if (idleMs > saveAfterMs) await this.#maintain(directory, () => workspace.saveIndex());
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

  /** The lowest number first. */
  #copiesOf(project: string): readonly Copy[] {
    return [...this.#copies.values()]
      .filter(({ workspace }) => basename(workspace.directory).startsWith(`${project}-`))
      .sort((one, other) => numberOf(one) - numberOf(other));
  }

  /** Release 0.7 made any number of copies, and the owner may have lowered the slots. */
  #isSurplus(copy: Copy): boolean {
    const [project = ''] = basename(copy.workspace.directory).split('-');
    return this.#copiesOf(project).indexOf(copy) > this.#slots();
  }

  #create(request: WorkspaceRequest): Copy {
    const { name, submitter, packages } = request;
    const directoryOf = (number: number): string => join(this.#directory, `${projectOf(request)}-${number}`);
    let unused = 1;
    while (this.#copies.has(directoryOf(unused))) unused++;
    const record = { name, submitter, usedAt: 0, installed: [], packages: packages && [...packages] };
    return this.#add(new Workspace(directoryOf(unused), this.#store, this.#clock, record));
  }

  #add(workspace: Workspace): Copy {
    const copy: Copy = {
      workspace,
      users: 0,
      sharingKey: null,
      preparedAt: null,
      running: new Set(),
      finishing: new Set(),
    };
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

const projectOf = ({ submitter, id }: WorkspaceRequest): string =>
  createHash('sha256').update(`${submitter}/${id}`).digest('hex').slice(0, 20);

const numberOf = ({ workspace }: Copy): number => Number(/\d+$/.exec(workspace.directory)?.[0]);

const freeCopyAmong = (copies: readonly Copy[], { sharingKey }: WorkspaceRequest): Copy | undefined =>
  copies.find((copy) => sharingKey !== null && copy.sharingKey === sharingKey) ??
  copies.find(({ users }) => users === 0);
