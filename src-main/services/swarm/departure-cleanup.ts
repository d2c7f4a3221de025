/** Deletes what a machine has of the other members, once it no longer belongs to their swarm. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Result } from '../../../shared/domain/failure.ts';
import type { ContentHash, NodeId } from '../../../shared/domain/ids.ts';
import { sentences, type Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { entriesOfOthers, undeliveredFolder } from '../../formats/home-contents.ts';
import { records } from '../../formats/records.ts';
import { filesOf } from '../../formats/staged-entries.ts';
import { removeTree } from '../../os/own-folders.ts';
import type { ContentStore } from '../../ports/content-store.ts';
import type { Logger } from '../../ports/logger.ts';
import { StoredRecord, type ValueOfRecord } from '../../store/record.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import type { SwarmHome } from '../common/home-paths.ts';
import { succeeds } from '../common/succeeds.ts';
import { nullUnlessDiskFailed } from '../disk/retained-blobs.ts';
import { readOutputList } from '../files/manifests/manifest-codec.ts';
import { SubmissionRecords } from '../files/results/records/submission-records.ts';
import { folderNames, removeOwnFiles } from './home-entries.ts';
import { archivedFolders, listArchives } from './membership-archive.ts';

export interface DepartureCleanupOptions {
  readonly self: NodeId;
  readonly home: SwarmHome;
  readonly store: ContentStore;
  readonly logger: Logger;
  /** Each deletes the others' part of a place that outlives a membership, and returns whether all of it is gone. */
  readonly places: readonly (() => Promise<boolean>)[];
  readonly openMembership: (folder: string) => Promise<Result<MembershipSet | null>>;
}

/**
 * A record in the home marks a clean-up as begun, so that the next start completes it after a crash. The machine's own
 * results, workspaces, undo copies, plans and mail stay, and so does everything of a swarm in which it was always alone.
 */
export class DepartureCleanup {
  readonly #options: DepartureCleanupOptions;
  readonly #record: StoredRecord<ValueOfRecord<typeof records.departure>>;
  #begunAt: number | null = null;

  constructor(options: DepartureCleanupOptions) {
    this.#options = options;
    this.#record = new StoredRecord(records.departure, options.home.root, { logger: options.logger });
  }

  /** The time of the departure whose clean-up is not complete, which names its archive. Otherwise null. */
  get begunAt(): number | null {
    return this.#begunAt;
  }

  /** What the user must know about the others' data that is still here. Empty if there is none. */
  get notice(): Text {
    const { root } = this.#options.home;
    const folder = join(root, undeliveredFolder);
    return sentences(
      existsSync(folder) ? msg('swarm.keptUndeliveredFiles', { folder }) : '',
      this.#begunAt === null ? '' : msg('swarm.cleanupIncomplete', { home: root }),
    );
  }

  async load(): Promise<void> {
    this.#begunAt = (await this.#record.read())?.at ?? null;
  }

  /** Call before the membership is archived under the time `at`. */
  async begin(membership: MembershipSet, at: number): Promise<void> {
    if (!this.#hadOthers(membership)) return;
    this.#begunAt = at;
    await this.#record.write({ at });
  }

  /** Call after the membership has been archived, and while no peer runs. Never throws: what remains shows in `notice`. */
  async finish(): Promise<void> {
    if (this.#begunAt === null) return;
    const { places, logger } = this.#options;
    const gone: boolean[] = [];
    for (const erase of [() => this.#eraseArchives(), ...places, () => this.#eraseBlobs()])
      gone.push(
        await erase().catch((error: unknown) => {
          logger.warn('could not delete files of the former swarm', { reason: String(error) });
          return false;
        }),
      );
    if (!gone.includes(false)) await this.end();
  }

  /** Call before a peer starts too: from then on, the store and the workspaces have the data of the next swarm. */
  async end(): Promise<void> {
    this.#begunAt = null;
    await this.#record.remove();
  }

  #hadOthers(membership: MembershipSet): boolean {
    return [...membership.members(), ...membership.formerMembers()].some(({ id }) => id !== this.#options.self);
  }

  /** Includes the archives that earlier releases have left whole. */
  async #eraseArchives(): Promise<boolean> {
    const { home, openMembership } = this.#options;
    const shared: string[] = [];
    for (const archive of await listArchives(home)) {
      const membership = await openMembership(archive);
      if (membership.ok && membership.value !== null && this.#hadOthers(membership.value)) shared.push(archive);
    }
    const gone: boolean[] = [];
    for (const archive of shared) gone.push(await succeeds(removeOwnFiles(home.root, entriesOfOthers, archive)));
    for (const folder of folderNames(entriesOfOthers).flatMap((name) => archivedFolders(home, shared, name)))
      // What `removeTree` leaves without an error is the user's.
      gone.push(await succeeds(removeTree(folder)));
    return !gone.includes(false);
  }

  /** The store does not record whose a blob is, so all go that are not results of this machine's own jobs. */
  async #eraseBlobs(): Promise<boolean> {
    const { store } = this.#options;
    const needed = await this.#ownResults();
    await store.prune(Number.MAX_SAFE_INTEGER, async () => ({ needed, useful: new Set() }));
    await store.forgetFileHashes();
    for await (const { hash } of store.contents()) if (!needed.has(hash)) return false;
    return true;
  }

  /** Some may not have reached their folder, and the others show `undo` and `--new-only` that a file is unchanged. */
  async #ownResults(): Promise<ReadonlySet<ContentHash>> {
    const { home, store } = this.#options;
    const hashes = new Set<ContentHash>();
    for (const folder of archivedFolders(home, await listArchives(home), 'submissions')) {
      const submissions = new SubmissionRecords(folder);
      for (const manifest of await submissions.all())
        for await (const { list } of submissions.lists(manifest)) {
          if (typeof list === 'string') hashes.add(list);
          const entries = await readOutputList(store, list).catch(nullUnlessDiskFailed);
          for (const { hash } of filesOf(entries ?? [])) hashes.add(hash);
        }
    }
    return hashes;
  }
}
