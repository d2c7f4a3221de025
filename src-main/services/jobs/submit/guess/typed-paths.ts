/**
 * Finds the paths that the user has typed, which a task in a view gets without a question. A path that is missed only leads to a
 * question, whereas a word that is taken for one grants it. So a word counts only if it is unlikely to mean something else.
 */
import { homedir } from 'node:os';
import { basename, dirname, isAbsolute, join, resolve } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { candidatePaths, homeVariable, type CommandWord } from '../../../common/command-words/command-tokenizer.ts';
import { takesPatterns, withoutPrinted } from '../../../common/command-words/task-words.ts';
import { isToolFolder } from '../../../common/tool-folders.ts';
import { isSecretName } from '../../../files/inputs/secret-files.ts';
import { statIfPresent } from '../../../files/paths/existence.ts';
import { globMatches, pathWithin } from '../../../files/paths/path-matching.ts';
import { isSystemsOwn } from '../../../files/view/system-paths.ts';
import { toViewPath } from '../../../files/view/view-paths.ts';
import { pathInRoots } from '../resolve/job-folder.ts';
import { isWorkersCache } from './home-caches.ts';

export interface TypedPaths {
  /** Absolute paths, which need not exist. */
  readonly paths: readonly string[];
  /** Those that are spelled as absolute paths. */
  readonly spellings: readonly string[];
  /** Whether the command names one outside the job's folder. Options and variables do not count. */
  readonly leavesFolder: boolean;
}

interface Typed {
  /** The words of each task. */
  readonly commands: Iterable<readonly CommandWord[]>;
  /** The values of variables and options. */
  readonly values: readonly string[];
}

interface Folders {
  /** The real path of the folder in which the command runs. */
  readonly cwd: string;
  /** The spellings of the job's folder. */
  readonly roots: readonly string[];
}

type Kind = 'program' | 'pattern' | 'other';

/** After so many paths, one in the job's folder counts only if it is the first in its own folder. The files among them are sent ahead. */
const insidePathsMax = 2_000;
const wildcardsMax = 100;
const tasksPerTurn = 500;
const pathCharsMax = 4_096;

export async function findTypedPaths({ commands, values }: Typed, folders: Folders): Promise<TypedPaths> {
  const finder = new PathFinder(folders);
  let taskCount = 0;
  for (const words of commands) {
    await finder.addCommand(withoutPrinted(words));
    if (++taskCount % tasksPerTurn === 0) await setImmediate();
  }
  const { leavesFolder } = finder;
  for (const value of values) await finder.add(value, 'other');
  return { paths: [...finder.paths], spellings: [...finder.spellings], leavesFolder };
}

class PathFinder {
  readonly paths = new Set<string>();
  readonly spellings = new Set<string>();
  leavesFolder = false;
  readonly #folders: Folders;
  readonly #home = homedir();
  readonly #seen = new Set<string>();
  readonly #parents = new Set<string>();
  readonly #types = new Map<string, Promise<'folder' | 'file' | null>>();
  #wildcardCount = 0;

  constructor(folders: Folders) {
    this.#folders = folders;
  }

  async addCommand(words: readonly CommandWord[]): Promise<void> {
    let program = '';
    for (const [index, word] of words.entries()) {
      const { text, role } = word;
      if (role === 'program') program = text;
      // The files of such a program follow its patterns.
      const isPattern = takesPatterns.test(program) && ['argument', 'glob'].includes(words[index + 1]?.role ?? '');
      const kind = role === 'program' ? role : isPattern ? 'pattern' : 'other';
      const key = `${role} ${kind} ${text}`;
      if (this.#seen.has(key)) continue;
      this.#seen.add(key);
      if (role === 'glob') await this.#addWildcard(text, kind);
      else for (const path of candidatePaths(word)) await this.add(path, kind);
    }
  }

  async add(text: string, kind: Kind): Promise<void> {
    if (!mayBePath(text)) return;
    const path = this.#resolve(text);
    const isInside = pathInRoots(this.#folders.roots, path) !== null;
    if (!isInside && !(await this.#countsOutside(text, path, kind))) return;
    if (isInside && this.paths.size >= insidePathsMax && this.#parents.has(dirname(path))) return;
    this.paths.add(path);
    this.#parents.add(dirname(path));
    if (isAbsolute(text)) this.spellings.add(path);
    this.leavesFolder ||= !isInside;
  }

  /** The matching files count, and the folder in which the wildcard starts if that is typed by its name. */
  async #addWildcard(text: string, kind: Kind): Promise<void> {
    const start = /^[^*?[]*[\\/]/.exec(text)?.[0] ?? '';
    if (/[^\\/.~]/.test(basename(start)) && !homeVariable.test(basename(start))) await this.add(start, kind);
    if (++this.#wildcardCount > wildcardsMax || /[{$`]/.test(text.slice(start.length))) return;
    const from = this.#resolve(start);
    if (from === dirname(from) || this.#isWorkersOwn(from)) return;
    const glob = text.slice(start.length).replace(/\*+/g, '*');
    for (const match of await globMatches(glob, from, insidePathsMax).catch(() => []))
      if (!isSecretName(match) && (await this.#typeOf(match)) === 'file')
        await this.add(`${start}${pathWithin(from, match) ?? ''}`, kind);
  }

  async #countsOutside(text: string, path: string, kind: Kind): Promise<boolean> {
    const startsElsewhere = isAbsolute(text) || homeVariable.test(text);
    // As in `sed s/../../x/`.
    if (!startsElsewhere && !/^(\.[\\/])?\.\.[\\/]/.test(text)) return false;
    const parent = dirname(path);
    if (path === parent || this.#isWorkersOwn(path)) return false;
    // A worker has its own programs and caches in the home's hidden folders.
    const [inHome = ''] = pathWithin(this.#home, path)?.split('/', 1) ?? [];
    if (inHome.startsWith('.') || isToolFolder(inHome))
      return kind !== 'program' && !(await isWorkersCache(path, this.#home));
    if (kind === 'pattern' && (await this.#typeOf(path)) === 'folder') return false;
    if (!isAbsolute(text) || inHome !== '') return true;
    const hasParent = parent !== dirname(parent) && (await this.#typeOf(parent)) === 'folder';
    return hasParent || (await this.#typeOf(path)) !== null;
  }

  #isWorkersOwn(path: string): boolean {
    return isSystemsOwn(toViewPath(path)) && pathInRoots([...this.#folders.roots, this.#home], path) === null;
  }

  #resolve(text: string): string {
    const inHome = text.replace(homeVariable, '');
    return inHome === text ? resolve(this.#folders.cwd, text) : resolve(join(this.#home, inHome));
  }

  #typeOf(path: string): Promise<'folder' | 'file' | null> {
    return this.#types.getOrInsertComputed(path, async () => {
      const stats = await statIfPresent(path).catch(() => null);
      return stats && (stats.isDirectory() ? 'folder' : 'file');
    });
  }
}

/** `.`, `..`, `/` and `~` are as often separators or patterns. `//` starts a comment, and on Windows a look at the network. */
function mayBePath(text: string): boolean {
  if (text.length > pathCharsMax || /^\/\/|[\0\n]/.test(text)) return false;
  return /[^\\/.~]/.test(text) || /^(~[\\/]|(\.\.[\\/])+)$/.test(text);
}
