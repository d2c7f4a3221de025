/**
 * In a view, `~` is the submitter's home, with links to the caches that this machine keeps for that member, or on the submitter
 * itself to the real ones. A cache that holds one of the submitter's paths or a mount point, as `.local` holds the fonts, is a
 * folder of links instead. What the submitter has too, and is no cache there, is neither linked nor kept.
 */
import { join } from 'node:path';
import { ok, type Result } from '../../../../../../shared/domain/failure.ts';
import type { ViewDetails } from '../../../../../../shared/domain/view.ts';
import { toFsPath } from '../../../../../os/fs-path.ts';
import { removeTree } from '../../../../../os/own-folders.ts';
import { entriesOfSharedFolder } from '../../../../../os/shared-folders.ts';
import { removeEmptyFolder } from '../../../../../os/single-files.ts';
import type { FixedEntry } from '../../../../../ports/file-view.ts';
import type { HomeUse } from '../../../../../ports/process-runner.ts';
import type { ViewChange } from '../../../../../ports/view-journal.ts';
import { succeeds } from '../../../../common/succeeds.ts';
import { childOf, lineageOf, parentOf } from '../../../../files/view/view-paths.ts';
import { changeMemberCaches, changeRealHome, type CacheChanges } from './cache-changes.ts';
import type { OwnPlaces } from './own-places.ts';

/** The real home has its caches in itself, and no `HomeFolder`. */
export type Caches = Pick<HomeUse, 'caches'> & Partial<Pick<HomeUse, 'path'>>;

export class HomeInView {
  /** What the view needs, by path. */
  readonly entries = new Map<string, FixedEntry>();
  readonly #home: string;
  readonly #isInJobFolder: boolean;
  readonly #use: Caches;
  readonly #places: OwnPlaces;
  readonly #mountPoints: ReadonlySet<string>;
  readonly #aboveMounts: ReadonlySet<string>;

  constructor({ folder, home, fonts }: ViewDetails, use: Caches, places: OwnPlaces, mountPoints: readonly string[]) {
    this.#home = home;
    this.#isInJobFolder = lineageOf(home).includes(folder);
    this.#use = use;
    this.#places = places;
    this.#mountPoints = new Set(mountPoints);
    this.#aboveMounts = new Set(mountPoints.flatMap((path) => lineageOf(parentOf(path))));
    this.#link(home);
    // Programs on Linux do not look into the font folders of other systems.
    const foreign = fonts.find((path) => /\/(Library|AppData)\//.test(`/${path}`));
    const usual = childOf(home, '.fonts');
    if (foreign !== undefined && !fonts.includes(usual))
      this.entries.set(usual, { type: 'link', target: this.#inHome(foreign) });
  }

  /** Takes what the task has done to caches out of the view's folders, and repeats it where they are kept. */
  async keep(changes: readonly ViewChange[], localPathOf: (path: string) => string): Promise<Result<void>> {
    if (changes.length === 0) return ok(undefined);
    const { caches, path: homeFolder } = this.#use;
    const inCaches = this.#sort(changes, localPathOf);
    const result =
      homeFolder === undefined
        ? await changeRealHome(inCaches, caches)
        : await changeMemberCaches(inCaches, caches, homeFolder);

    // They must not count as results of a job that runs in the home.
    for (const { local } of inCaches.created) await succeeds(removeTree(local));
    const users = changes.flatMap((change) => ('path' in change ? (this.#usersEntryAround(change.path) ?? []) : []));
    for (const path of new Set(users)) if (!this.isUsersData(path)) await succeeds(removeTree(localPathOf(path)));
    const parents = changes.flatMap((change) => ('path' in change ? lineageOf(parentOf(change.path)) : []));
    const folders = [...this.entries].filter(([, { type }]) => type === 'folder').map(([path]) => path);
    const emptied = new Set([...folders, ...parents.filter((path) => this.#places.placeOf(path) === 'cache')]);
    for (const path of [...emptied].sort().reverse()) await succeeds(removeEmptyFolder(toFsPath(localPathOf(path))));
    return result;
  }

  /** Whether a change of the path goes to the submitter. In the job's folder it would be a result that needs no consent. */
  isUsersData(path: string): boolean {
    const entry = this.#usersEntryAround(path);
    return entry !== undefined && !this.#isInJobFolder && this.#places.isDataEntry(entry);
  }

  /** The files among the submitter's hidden entries that the task has changed. */
  unreturnedOf(changes: readonly ViewChange[]): string[] {
    const paths = changes.flatMap((change) => {
      if (change.type === 'created') return change.kind === 'file' || change.kind === 'link' ? change.path : [];
      if (change.type === 'linked') return change.path;
      if (change.type === 'attributes') return [];
      return change.given.path;
    });
    return [...new Set(paths)].filter((path) => this.#usersEntryAround(path) !== undefined);
  }

  /** The real home has these entries themselves. */
  #usersEntryAround(path: string): string | undefined {
    return this.#use.path === undefined ? undefined : this.#places.usersEntryAround(path);
  }

  #sort(changes: readonly ViewChange[], localPathOf: (path: string) => string): CacheChanges {
    const removed = changes
      .filter((change) => change.type === 'deleted' || change.type === 'renamed')
      .filter(({ given }) => this.entries.get(given.path)?.type === 'link')
      .map((change) => ({
        path: this.#inHome(change.given.path),
        ...(change.type === 'renamed' && {
          movedTo: this.#places.placeOf(change.path) === 'cache' ? this.#inHome(change.path) : null,
        }),
      }));
    const newPaths = new Set(changes.filter((change) => change.type === 'created').map(({ path }) => path));
    const created = [...newPaths]
      .filter((path) => this.#isLinkedFolder(parentOf(path)) && !newPaths.has(parentOf(path)))
      .filter((path) => this.#usersEntryAround(path) === undefined)
      .map((path) => ({ path: this.#inHome(path), local: localPathOf(path) }));
    return { removed, created };
  }

  #link(folder: string): void {
    const inCaches = this.#inHome(folder);
    for (const { name, isFolder } of entriesOfSharedFolder(this.#use.caches, inCaches)) {
      const path = childOf(folder, name);
      if (this.#mountPoints.has(path)) continue;
      if (!this.#aboveMounts.has(path) && this.#usersEntryAround(path) !== undefined) continue;
      const isOwn = this.#places.placeOf(path) === 'cache';
      const holdsMore = this.#aboveMounts.has(path) || (isOwn && isFolder && this.#getsSettings(path));
      if (isOwn && !holdsMore) {
        this.entries.set(path, { type: 'link', target: join(this.#use.caches, inCaches, name) });
      } else if (holdsMore || this.#places.leadsFurther(path)) {
        this.entries.set(path, { type: 'folder' });
        this.#link(path);
      }
    }
  }

  /** The real home has its settings already. */
  #getsSettings(folder: string): boolean {
    return this.#use.path !== undefined && this.#places.isMixed(folder);
  }

  /** Whether what is created directly in this folder of the view is a new cache. */
  #isLinkedFolder(path: string): boolean {
    return this.#aboveMounts.has(path) || this.#places.onTheWay.has(path) || this.#getsSettings(path);
  }

  #inHome(path: string): string {
    return path.slice(this.#home.length).replace(/^\//, '');
  }
}
