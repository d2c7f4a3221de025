import { failureOf, type SkeinClient } from '../../shared/contract/client.ts';
import { failureError, type Failure } from '../../shared/domain/failure.ts';
import { t } from '../../shared/language/i18n.ts';
import { abandonedAfterMs, type PickedEntry, chosenFromPath } from './chosen-files.ts';
import { BrowserUpload, forgetUpload, type NodeUploadClient } from './browser-upload.svelte.ts';
import { newEntries } from './new-entries.ts';

/** Input files that are on this machine and ready for a job. */
export interface ReadyInputFiles {
  readonly folder: string;
  /** The paths within `folder`; a glob for a whole folder. */
  readonly files: readonly string[];
  /**
   * For files uploaded from a browser, the folder for results, so that they are not deleted with the upload. Otherwise
   * null.
   */
  readonly results: string | null;
}

/**
 * The files that the user dropped or picked for a job. A browser uploads them first; in the desktop app they stay where
 * they are.
 */
export class JobInputFiles {
  chosen = $state.raw<readonly PickedEntry[]>([]);
  coming = $state.raw<BrowserUpload | null>(null);
  taken = $state.raw<ReadyInputFiles | null>(null);
  failure = $state.raw<Failure | null>(null);
  /** The paths of all files within the folder of `taken`, including those in sub-folders. */
  names = $state.raw<readonly string[]>([]);
  /** The hidden files and folders that are left out. */
  hidden = $state.raw<readonly string[]>([]);
  /** A drop is listed in `chosen`, but is not yet part of `taken`. A job that started now would lack it. */
  isAdding = $state(false);
  /** The first upload, whose folder also gets the later ones. */
  #upload: string | null = null;
  isReused = $state(false);
  #lastTake: Promise<ReadyInputFiles | null> | null = null;
  /** Changes when the files are discarded, which cancels the drops in progress. */
  #generation = 0;
  #takenAt = 0;

  /** The files were chosen so long ago that a drop is meant for another job. */
  get isAbandoned(): boolean {
    return this.taken !== null && this.coming === null && Date.now() - this.#takenAt > abandonedAfterMs;
  }

  /**
   * Adds to the earlier drops, but replaces the files of an earlier job. Returns null if that is cancelled, or fails: `failure`
   * then says why, and the earlier drops stay.
   */
  async take(node: NodeUploadClient, chosen: readonly PickedEntry[]): Promise<ReadyInputFiles | null> {
    if (chosen.length === 0) return null;
    if (this.isReused) this.clear();
    const generation = this.#generation;
    const add = () => this.#add(node, chosen, () => generation !== this.#generation);
    return (this.#lastTake = this.#lastTake?.then(add) ?? add());
  }

  async #add(
    node: NodeUploadClient,
    dropped: readonly PickedEntry[],
    isCancelled: () => boolean,
  ): Promise<ReadyInputFiles | null> {
    if (isCancelled()) return null;
    const earlier = this.chosen;
    const added = newEntries(earlier, dropped);
    if (added.length === 0) return this.taken;
    this.chosen = [...earlier, ...added];
    this.failure = null;
    this.isAdding = true;
    try {
      const ready = await (added.every(({ place }) => place !== null)
        ? this.#locate(node.client)
        : this.#uploadAll(node, added));
      const paths = ready.files.map((path) => path.replace(/[*][*]$/, '.'));
      const { files, hidden = [] } = await node.client.files.expand({ folder: ready.folder, paths });
      if (isCancelled()) return null;
      this.names = files;
      this.hidden = hidden;
      this.coming = null;
      this.isAdding = false;
      this.#takenAt = Date.now();
      return (this.taken = ready);
    } catch (error) {
      if (isCancelled()) return null;
      if (this.coming?.isGivenUp !== true) this.failure = failureOf(error);
      forgetUpload(node.client, this.coming?.upload);
      if (earlier.length === 0) this.#upload = null;
      this.chosen = earlier;
      this.coming = null;
      this.isAdding = false;
      return null;
    }
  }

  /** Takes the files of an earlier job, or those from before a reload. */
  reuse(ready: ReadyInputFiles, names = ready.files): void {
    this.chosen = names.map((file) => chosenFromPath(file));
    this.names = names;
    this.taken = ready;
    this.isReused = true;
  }

  async #locate(client: SkeinClient): Promise<ReadyInputFiles> {
    const found = splitCommonFolder(
      this.chosen,
      this.chosen.map(({ place }) => place ?? ''),
    );
    // A job has one folder, which also gets its results. Two drives of Windows have none in common.
    const hasMoved = this.taken !== null && this.taken.folder !== found.folder;
    if (hasMoved && (found.folder === '\\' || !(await client.files.look({ path: found.folder })).writable))
      throw failureError('bad-input', t('newJob.noCommonFolder'));
    return { ...found, results: null };
  }

  async #uploadAll(node: NodeUploadClient, added: readonly PickedEntry[]): Promise<ReadyInputFiles> {
    const coming = new BrowserUpload(added);
    const chosen = this.chosen;
    const addTo = this.#upload ?? undefined;
    this.coming = coming;
    this.#upload ??= coming.upload;
    await coming.run(node.upload);
    const { folder, results } = await node.client.files.keepUpload({ upload: coming.upload, addTo });
    const separator = folder.includes('/') ? '/' : '\\';
    const found = splitCommonFolder(
      chosen,
      chosen.map(({ name }) => `${folder}${separator}${name}`),
    );
    // The results folder mirrors the folder that was picked.
    return { ...found, results: `${results}${found.folder.slice(folder.length)}` };
  }

  /** Discards the files and deletes their upload. */
  leave(client: SkeinClient): void {
    forgetUpload(client, this.#upload);
    if (this.coming?.upload !== this.#upload) forgetUpload(client, this.coming?.upload);
    this.clear();
  }

  /** Forgets the files without deleting them, since they belong to a job now. */
  clear(): void {
    this.coming?.giveUp();
    this.chosen = this.names = this.hidden = [];
    this.#generation += 1;
    this.isReused = this.isAdding = false;
    this.coming = this.taken = this.failure = this.#upload = this.#lastTake = null;
  }
}

/** The common folder of the files, and their paths within it. */
function splitCommonFolder(
  chosen: readonly PickedEntry[],
  absolutePaths: readonly string[],
): Pick<ReadyInputFiles, 'folder' | 'files'> {
  const separator = absolutePaths[0]?.includes('/') === false ? '\\' : '/';
  const paths = absolutePaths.map((path, at) => (chosen[at]?.isFolder === true ? `${path}${separator}**` : path));
  const folders = paths.map((path) => path.split(separator).slice(0, -1));
  const common = (folders[0] ?? []).filter((_part, at, own) =>
    folders.every((folder) => own.slice(0, at + 1).every((step, depth) => folder[depth] === step)),
  );
  const files = paths.map((path) => path.split(separator).slice(common.length).join('/'));
  return { folder: common.join(separator).replace(/^[a-z]:$/i, '$&\\') || separator, files };
}
