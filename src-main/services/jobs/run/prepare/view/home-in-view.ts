/**
 * In a view, `~` is the submitter's home, with links to the caches that this machine keeps for that member, or on the submitter
 * itself to the real ones. A cache that holds one of
 * the submitter's paths or a mount point, as `.local` holds the fonts, is a folder of links instead.
 */
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import type { ViewDetails } from '../../../../../../shared/domain/view.ts';
import { toFsPath } from '../../../../../os/fs-path.ts';
import { moveTree, removeTree } from '../../../../../os/own-folders.ts';
import { moveIntoSharedFolder, namesInSharedFolder } from '../../../../../os/shared-folders.ts';
import { removeEmptyFolder, removeFile } from '../../../../../os/single-files.ts';
import type { FixedEntry } from '../../../../../ports/file-view.ts';
import type { HomeUse } from '../../../../../ports/process-runner.ts';
import type { ViewChange } from '../../../../../ports/view-journal.ts';
import { succeeds } from '../../../../common/succeeds.ts';
import { childOf, lineageOf, parentOf } from '../../../../files/view/view-paths.ts';
import type { OwnPlaces } from './own-places.ts';

/** The real home has its caches in itself, and no `HomeFolder`. */
export type Caches = Pick<HomeUse, 'caches'> & Partial<Pick<HomeUse, 'path'>>;

export class HomeInView {
  /** What the view needs, by path. */
  readonly entries = new Map<string, FixedEntry>();
  readonly #home: string;
  readonly #use: Caches;
  readonly #places: OwnPlaces;
  readonly #mountPoints: ReadonlySet<string>;
  readonly #aboveMounts: ReadonlySet<string>;

  constructor({ home, fonts }: ViewDetails, use: Caches, places: OwnPlaces, mountPoints: readonly string[]) {
    this.#home = home;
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

  /**
   * Takes what the task has done to caches out of the view's folders. The changes directly in the home are repeated in the process's
   * `HomeFolder`, which then shares them.
   */
  async keep(changes: readonly ViewChange[], localPathOf: (path: string) => string): Promise<void> {
    const { path: homeFolder } = this.#use;
    for (const change of changes) {
      const isGone = change.type === 'deleted' || change.type === 'renamed';
      if (
        homeFolder !== undefined &&
        isGone &&
        parentOf(change.given.path) === this.#home &&
        this.entries.has(change.given.path)
      )
        await succeeds(removeFile(toFsPath(join(homeFolder, this.#inHome(change.given.path)))));
      if (change.type !== 'created' || !this.#isLinkedFolder(parentOf(change.path))) continue;
      await succeeds(this.#share(localPathOf(change.path), this.#inHome(change.path)));
      await succeeds(removeTree(localPathOf(change.path)));
    }
    // They must not count as results of a job that runs in the home.
    if (changes.length === 0) return;
    for (const [path, { type }] of [...this.entries].reverse())
      if (type === 'folder') await succeeds(removeEmptyFolder(toFsPath(localPathOf(path))));
  }

  #link(folder: string): void {
    const inCaches = this.#inHome(folder);
    for (const name of namesInSharedFolder(this.#use.caches, inCaches)) {
      const path = childOf(folder, name);
      if (this.#mountPoints.has(path)) continue;
      const isOwn = this.#places.placeOf(path) === 'cache';
      if (isOwn && !this.#aboveMounts.has(path)) {
        this.entries.set(path, { type: 'link', target: join(this.#use.caches, inCaches, name) });
      } else if (this.#aboveMounts.has(path) || this.#places.leadsFurther(path)) {
        this.entries.set(path, { type: 'folder' });
        this.#link(path);
      }
    }
  }

  /** Whether what is created directly in this folder of the view is a new cache. */
  #isLinkedFolder(path: string): boolean {
    return this.#aboveMounts.has(path) || this.#places.onTheWay.has(path);
  }

  async #share(local: string, inHome: string): Promise<void> {
    const { caches, path: homeFolder } = this.#use;
    if (homeFolder === undefined)
      await cp(local, join(caches, inHome), { recursive: true, verbatimSymlinks: true, preserveTimestamps: true });
    else if (inHome.includes('/')) moveIntoSharedFolder(local, caches, inHome);
    else await moveTree(local, join(homeFolder, inHome));
  }

  #inHome(path: string): string {
    return path.slice(this.#home.length).replace(/^\//, '');
  }
}
