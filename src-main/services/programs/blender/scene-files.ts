/** Finds the files that a scene refers to on this machine, and decides which of them may be sent. */
import { basename, dirname, posix, resolve } from 'node:path';
import { FailureError, usageError } from '../../../../shared/domain/failure.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { tasksPerJobMax } from '../../../core/machine/limits.ts';
import type { FileStatReader } from '../../../ports/file-stats.ts';
import { readFailure } from '../../common/file-failure.ts';
import type { Exclusions } from '../../files/inputs/exclusions.ts';
import { toSelectedFile, type SelectedFile } from '../../files/inputs/folder-walk.ts';
import { nodeStateIn } from '../../files/inputs/node-state.ts';
import { containsPrivateKey, looksSecret } from '../../files/inputs/secret-files.ts';
import { pathKey } from '../../files/ledger/runs.ts';
import { pathWithin } from '../../files/paths/path-matching.ts';
import { realPath } from '../../files/paths/real-path.ts';
import { fromPortable } from './project-paths.ts';
import type { Reference } from './scene-report.ts';

export interface FoundReference extends Reference {
  /** With portable paths. Empty if they are missing or withheld. */
  readonly files: readonly SelectedFile[];
  readonly isOutside: boolean;
  /** The local paths that another member has asked for, and that the user has not allowed. */
  readonly withheld: readonly string[];
}

export interface SceneFilesOptions {
  readonly stats: FileStatReader;
  /** The real path of the submission's folder. */
  readonly folder: string;
  readonly exclusions: Exclusions;
  readonly isUpload: boolean;
  /** The real paths of the files and folders that the user has named. */
  readonly allowed: readonly string[];
}

export const isAtOrBelow = (folder: string, path: string): boolean =>
  pathKey(resolve(folder)) === pathKey(resolve(path)) || pathWithin(folder, path) !== null;

/** More would be no pattern of the scripts, and slow to match. */
const wildcardsMax = 3;
/** For more files, the user is asked about their folders. */
const namedMax = 3;
const listedMax = 10 * tasksPerJobMax;

const keyOf = ({ path, members }: Reference): string => JSON.stringify([path, members]);

export class SceneFiles {
  readonly #options: SceneFilesOptions;
  /** The shots of a film refer to the same files. */
  readonly #found = new Map<string, Promise<SelectedFile[]>>();
  /** The references that this machine's Blender has named. A member may repeat them. */
  readonly #trusted = new Set<string>();

  constructor(options: SceneFilesOptions) {
    this.#options = options;
  }

  /** `isTrusted` if this machine's own Blender has named the reference. Throws a FailureError. */
  async find(reference: Reference, isTrusted: boolean): Promise<FoundReference> {
    const { folder, allowed, isUpload } = this.#options;
    const local = fromPortable(reference.path);
    const key = keyOf(reference);
    if (isTrusted) this.#trusted.add(key);
    const isAllowed = (wanted: string): boolean =>
      this.#trusted.has(key) || allowed.some((path) => isAtOrBelow(path, wanted));
    const none = { ...reference, files: [], isOutside: !isAtOrBelow(folder, local), withheld: [] };
    // Around an upload lies Skein's home, not the rest of the project.
    if (none.isOutside && isUpload && reference.isRelative && isAtOrBelow(dirname(dirname(folder)), local)) return none;
    // Even looking for a file on a network share signs in there.
    if (none.isOutside && !isAllowed(local) && local.startsWith('\\\\')) return { ...none, withheld: [local] };
    const files = await this.#filesOf(reference);
    const isOutside = files.some(({ absolute }) => !isAtOrBelow(folder, absolute));
    const withheld = files.flatMap(({ absolute }) =>
      isAllowed(absolute) || this.#isOffered(absolute) ? [] : absolute,
    );
    if (withheld.length > 0)
      return {
        ...none,
        withheld: withheld.length > namedMax ? [...new Set(withheld.map((path) => dirname(path)))] : withheld,
      };
    return files.length === 0 ? none : { ...none, files, isOutside };
  }

  /** In the folder, and neither hidden nor excluded. */
  #isOffered(path: string): boolean {
    const { folder, exclusions, isUpload } = this.#options;
    const inside = pathWithin(folder, path);
    return inside !== null && !/(^|\/)\./.test(inside) && (isUpload || exclusions.excludedBy(path, false) === null);
  }

  #filesOf(reference: Reference): Promise<SelectedFile[]> {
    const key = keyOf(reference);
    const files = this.#found.get(key) ?? this.#select(reference.path, reference.members);
    this.#found.set(key, files);
    return files;
  }

  async #select(path: string, members: readonly string[]): Promise<SelectedFile[]> {
    const files: SelectedFile[] = [];
    try {
      for (const member of members.length === 0 ? [''] : members)
        for (const each of await this.#expand(path, member.split('/'))) {
          const found = await this.#stat(each);
          if (found?.stat.type === 'file') files.push(toSelectedFile(each, found.real, found.stat));
        }
    } catch (error) {
      throw new FailureError(readFailure(fromPortable(path), error), { cause: error });
    }
    for (const file of files)
      if (await this.#isPrivate(file))
        throw usageError(msg('blender.secret', { path: file.absolute }), msg('blender.removeReference'));
    return files;
  }

  async #expand(folder: string, [pattern = '', ...rest]: readonly string[]): Promise<string[]> {
    if (pattern === '') return [folder];
    const wildcards = pattern.match(/[#*]/g)?.length ?? 0;
    let names = /^\.\.$|[\\\0]/.test(pattern) ? [] : [pattern];
    if (wildcards > 0 && wildcards <= wildcardsMax) {
      const found = await this.#stat(folder);
      if (found?.stat.type !== 'folder') return [];
      const source = pathKey(pattern).replace(/\W/g, (sign) =>
        sign === '#' ? '-?[\\d#]+' : sign === '*' ? '.*' : `\\${sign}`,
      );
      const matcher = new RegExp(`^${source}$`);
      names = (await this.#options.stats.list(found.real, listedMax)).names.filter((name) =>
        matcher.test(pathKey(name)),
      );
    }
    return (await Promise.all(names.map((name) => this.#expand(posix.join(folder, name), rest)))).flat();
  }

  async #stat(portable: string) {
    const real = await realPath(fromPortable(portable));
    const [stat] = real === null ? [] : await this.#options.stats.stat([real]);
    return real !== null && stat ? { real, stat } : null;
  }

  /** A downloaded scene can name any file as a texture. */
  async #isPrivate(file: SelectedFile): Promise<boolean> {
    const { folder, isUpload } = this.#options;
    const { absolute } = file;
    if (looksSecret(file) || (await containsPrivateKey(file))) return true;
    return (
      !(isUpload && isAtOrBelow(folder, absolute)) && nodeStateIn(dirname(absolute))?.(basename(absolute)) === true
    );
  }
}
