/** Selects the copies of typed files and folders with which a job's tasks go on while their submitter is away. */
import { posix } from 'node:path';
import { fallbackOnFailure } from '../../../../shared/domain/failure.ts';
import { typedCopiesMax } from '../../../formats/view-requests.ts';
import type { UserFiles } from '../../../ports/user-files.ts';
import { isDatabaseName } from '../inputs/database-files.ts';
import type { SelectedFile } from '../inputs/folder-walk.ts';
import { findSecrets } from '../inputs/secret-files.ts';
import { verdictOf, type Access, type Verdict } from './consent-rules.ts';
import type { Found, Location } from './disk-entries.ts';
import type { JobConsent } from './job-consent.ts';
import { isSystemsOwn } from './system-paths.ts';
import { childOf, nameOf, toViewPath } from './view-paths.ts';

export interface SelectedCopy {
  readonly found: Found;
  /** A folder whose entries are all selected, in the order of the disk. */
  readonly isListed?: boolean;
  /** A file whose content travels. */
  readonly hasContent?: boolean;
}

export interface CopySelection {
  readonly copies: readonly SelectedCopy[];
  /** The files and folders for which a task would wait. */
  readonly uncopied: readonly string[];
}

export interface CopyOptions {
  readonly consent: JobConsent;
  readonly userFiles: Pick<UserFiles, 'areOpenDatabases'>;
  /** Whether a task has the file anyway. Paths are those of the view. */
  readonly isSent: (path: string) => boolean;
  /** The most bytes in all. */
  readonly bytesMax: number;
}

/** A task may need little of a folder, or only write into it. */
const folderBytesMax = 1_024 ** 3;
const linksMax = 40;
/** Any machine may use the copies. */
const anyWorker = { isSubmitter: false, sharesDependencies: false };

/** `typed` are absolute paths. A folder is copied whole or not at all, apart from its secrets. */
export async function selectCopies(typed: readonly string[], options: CopyOptions): Promise<CopySelection> {
  const selector = new CopySelector(options);
  for (const path of typed) await selector.add(path);
  return { copies: [...selector.copies.values()], uncopied: [...selector.uncopied] };
}

export const copiedBytesOf = (copies: readonly SelectedCopy[]): number =>
  copies.reduce((sum, { found, hasContent }) => sum + (hasContent === true ? found.entry.bytes : 0), 0);

export const fileOfCopy = ({ path, local, stamp, entry }: Found): SelectedFile => ({
  ...stamp,
  type: 'file',
  path,
  absolute: local,
  mode: entry.mode & 0o777,
});

class CopySelector {
  readonly copies = new Map<string, SelectedCopy>();
  readonly uncopied = new Set<string>();
  readonly #options: CopyOptions;
  #bytes = 0;

  constructor(options: CopyOptions) {
    this.#options = options;
  }

  async add(typed: string): Promise<void> {
    const hasRoom = this.copies.size < typedCopiesMax;
    if (!hasRoom || !(await this.#copy(toViewPath(typed)).catch(fallbackOnFailure(false)))) this.uncopied.add(typed);
  }

  async #copy(path: string): Promise<boolean> {
    const way = await this.#follow(path);
    const onTheWay = way.map((found) => ({ found })).filter(({ found }) => !this.copies.has(found.path));
    const last = way.at(-1);
    if (!this.#take(onTheWay)) return false;
    if (last === undefined || last.entry.type === 'link') return true;
    const { isListed, hasContent } = this.copies.get(last.path) ?? {};
    if (isListed === true || hasContent === true) return true;
    if (last.entry.type === 'file') return this.#take([await this.#copyOf(last)]);

    const tree = await this.#treeOf(last);
    return tree !== null && copiedBytesOf(tree) <= folderBytesMax && this.#take(tree);
  }

  /** The entries that a worker's kernel looks up for a path. They end with a link, or are none, if it leads to nothing that a task gets from here. */
  async #follow(typed: string): Promise<readonly Found[]> {
    const { disk } = this.#options.consent;
    const way: Found[] = [];
    let path = typed;
    for (let links = 0; links < linksMax; links++) {
      const names = path.split('/');
      const wayToLink = [...way];
      let folder: Location = disk.root;
      let link: Found | undefined;
      while (names.length > 0 && link === undefined) {
        const name = names.shift() ?? '';
        const found = this.copies.get(childOf(folder.path, name))?.found ?? (await disk.entryIn(folder, name));
        if (found === null || found === 'gone' || this.#judge(found, 'exists').action !== 'send') return wayToLink;
        way.push(found);
        if (found.entry.type === 'link') link = found;
        else folder = found;
      }
      if (link?.entry.type !== 'link') return way;
      path = posix.resolve('/', folder.path, link.entry.target, ...names).slice(1);
      // As `.venv/bin/python` does.
      if (isSystemsOwn(path) && !isSystemsOwn(typed)) break;
    }
    return way;
  }

  /** Null if the folder is wide, has too many entries, or is not the same for every worker. */
  async #treeOf(top: Found): Promise<readonly SelectedCopy[] | null> {
    const { disk, places } = this.#options.consent;
    if (places.factsOf(top.path, true).within !== 'narrow') return null;
    const tree: SelectedCopy[] = [{ found: top, isListed: true }];
    for (const { found: folder, isListed } of tree) {
      if (isListed !== true) continue;
      if ((await disk.namesOf(folder, typedCopiesMax - tree.length)) === null) return null;
      const entries = await disk.entriesOf(folder);
      if (entries === 'gone' || this.#judge(folder, 'list').action !== 'send') return null;
      for (const found of entries) {
        const verdict = this.#judge(found, 'exists');
        if (verdict.action === 'absent' && verdict.reason === 'dependencies') return null;
        if (verdict.action !== 'send') continue;
        const { type } = found.entry;
        tree.push(type === 'file' ? await this.#copyOf(found) : { found, isListed: type === 'folder' });
      }
    }
    return tree;
  }

  /** A secret travels only when a task opens it, and an open database is checked then. */
  async #copyOf(found: Found): Promise<SelectedCopy> {
    const { consent, userFiles, isSent } = this.#options;
    if (isSent(found.path)) return { found };
    const secrets = await findSecrets([fileOfCopy(found)], new Set(), consent.scope.jobFileNames);
    const [isOpen] = isDatabaseName(nameOf(found.path)) ? await userFiles.areOpenDatabases([found.local]) : [];
    const hasContent = secrets.length === 0 && isOpen !== true && this.#judge(found, 'open').action === 'send';
    return { found, hasContent };
  }

  /** False if they do not all fit. */
  #take(copies: readonly SelectedCopy[]): boolean {
    const added = copies.filter(({ found }) => this.copies.get(found.path)?.hasContent !== true);
    const bytes = this.#bytes + copiedBytesOf(added);
    const count = this.copies.size + copies.filter(({ found }) => !this.copies.has(found.path)).length;
    if (count > typedCopiesMax || bytes > this.#options.bytesMax) return false;
    this.#bytes = bytes;
    for (const copy of copies) {
      // A listing has the order in which its entries were added.
      if (copy !== copies[0]) this.copies.delete(copy.found.path);
      this.copies.set(copy.found.path, copy);
      if (copy.hasContent === false) this.uncopied.add(copy.found.local);
    }
    return true;
  }

  #judge(found: Found, access: Access): Verdict {
    return verdictOf({ ...this.#options.consent.factsOf(found, found.entry.type === 'folder', anyWorker), access });
  }
}
