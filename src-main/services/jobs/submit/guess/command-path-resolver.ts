import { readdir, stat } from 'node:fs/promises';
import { homedir, tmpdir } from 'node:os';
import { isAbsolute, join, posix, resolve, sep } from 'node:path';
import { nameFromBytes } from '../../../../../shared/domain/file-name-encoding.ts';
import { toFsPath } from '../../../../os/fs-path.ts';
import { Exclusions } from '../../../files/inputs/exclusions.ts';
import { toSelectedFile, type SelectedEntry, type SelectedFile } from '../../../files/inputs/folder-walk.ts';
import { globMatches, pathWithin } from '../../../files/paths/path-matching.ts';
import { realPath } from '../../../files/paths/real-path.ts';
import type { InputOptions } from '../select/input-files.ts';
import { pathInRoots } from '../resolve/job-folder.ts';

/** The reason why a path mentioned in a command is not sent. */
export type WithheldReason = 'folder' | 'excluded' | 'link' | 'outside' | 'absolute';

/** The file to send, or a path with the reason why it is withheld; null if there is nothing to send or report. */
type Lookup = SelectedFile | { readonly path: string; readonly reason: WithheldReason } | null;

/** How many matches of a shell glob are sampled to decide whether a hint is needed. */
const globSample = 20;

/** Maps names that the file system treats as equal to the same key. */
const keyOf = ['win32', 'darwin'].includes(process.platform)
  ? (path: string): string => path.normalize().toLowerCase()
  : (path: string): string => path;

/** Resolves a command's arguments as paths, and decides which of them may be sent automatically. */
export class CommandPathResolver {
  readonly #options: InputOptions;
  readonly #entries: readonly SelectedEntry[];
  readonly #lookups = new Map<string, Promise<Lookup>>();
  #topLevel: Promise<ReadonlySet<string>> | undefined;
  #realCwd: Promise<string | null> | undefined;
  #sent: ReadonlyMap<string, SelectedEntry['type']> | undefined;
  #exclusions: Exclusions | undefined;

  /** `entries` are the inputs that every task already gets. */
  constructor(options: InputOptions, entries: readonly SelectedEntry[]) {
    this.#options = options;
    this.#entries = entries;
  }

  /** Resolves one word as a path. `ownFile` is the task's own input file, if it has one. */
  async find(text: string, ownFile: string | undefined, isProgram: boolean): Promise<Lookup> {
    const { cwd } = this.#options;
    const inside = pathInRoots(this.#options.roots ?? [], text);
    if (inside !== null) return this.find(inside, ownFile, isProgram);
    if (isAbsolute(text))
      return this.#options.ignoresAbsolutePaths === true ? null : this.#findAbsolute(text, isProgram);
    const path = posix.normalize(text.replaceAll(sep, '/')).replace(/\/$/, '');
    if (path.startsWith('../')) return (await exists(resolve(cwd, path))) ? { path, reason: 'outside' } : null;
    if (ownFile !== undefined && keyOf(`${ownFile}/`).startsWith(keyOf(`${path}/`))) return null;
    // One directory listing saves a system call for each of the many lines and cells that are not paths.
    this.#topLevel ??= namesIn(cwd);
    if (!(await this.#topLevel).has(keyOf(path.split('/', 1)[0] ?? '')) || this.#isSent(path)) return null;
    const lookup = this.#lookups.get(keyOf(path)) ?? this.#findInside(path);
    this.#lookups.set(keyOf(path), lookup);
    return lookup;
  }

  /** The paths here that a glob in a script matches, up to `limit`, and whether one of them is sent. */
  async expand(text: string, limit = globSample): Promise<{ readonly paths: string[]; readonly isSent: boolean }> {
    const { cwd, roots = [] } = this.#options;
    const glob = pathInRoots(roots, text) ?? text;
    // Inputs keep their path only below this folder, and braces here are placeholders or the shell's own.
    if (isAbsolute(glob) || /\.\.|[{$]/.test(glob)) return { paths: [], isSent: false };
    const matches = await globMatches(glob.replace(/\*+/g, '*'), cwd, limit).catch(() => []);
    const paths = matches.flatMap((match) => pathWithin(cwd, match) ?? []);
    return { paths, isSent: paths.some((path) => this.#isSent(path)) };
  }

  /** System paths such as `/etc/hosts` and installed programs are meant to be those of the worker. */
  async #findAbsolute(path: string, isProgram: boolean): Promise<Lookup> {
    const isIn = (folder: string): boolean => folder !== resolve('/') && pathWithin(folder, path) !== null;
    if (isIn(this.#options.cwd)) return (await exists(path)) ? { path, reason: 'absolute' } : null;
    if (isProgram || !(isIn(homedir()) || isIn(tmpdir()))) return null;
    return (await stat(toFsPath(path)).catch(() => null))?.isFile() === true ? { path, reason: 'outside' } : null;
  }

  async #findInside(path: string): Promise<Lookup> {
    const { cwd, statReader } = this.#options;
    const real = await realPath(join(cwd, path)).catch(() => null);
    const [found] = real === null ? [] : await statReader.stat([real]).catch(() => []);
    if (real === null || (found?.type !== 'file' && found?.type !== 'folder')) return null;
    this.#realCwd ??= realPath(cwd);
    const target = pathWithin((await this.#realCwd) ?? cwd, real);
    if (target === null) return { path, reason: 'link' };
    const file = found.type === 'file' ? toSelectedFile(path, real, found) : null;
    this.#exclusions ??= new Exclusions(cwd, this.#options);
    const exclusions = this.#exclusions;
    const isExcluded = [path, target].some((each) => exclusions.excludedBy(join(cwd, each), file === null) !== null);
    if (isExcluded) return { path, reason: 'excluded' };
    return file ?? { path, reason: 'folder' };
  }

  /** Whether the path is among the entries, holds one of them, or is reached through one that is a link. */
  #isSent(path: string): boolean {
    this.#sent ??= typesByPath(this.#entries);
    const sent = this.#sent;
    const key = keyOf(path);
    return sent.has(key) || foldersAbove(key).some((folder) => sent.get(folder) === 'link');
  }
}

const exists = async (path: string): Promise<boolean> => (await realPath(path).catch(() => null)) !== null;

async function namesIn(folder: string): Promise<ReadonlySet<string>> {
  const names = await readdir(toFsPath(folder), { encoding: 'buffer' }).catch(() => []);
  return new Set(names.map((name) => keyOf(nameFromBytes(name))));
}

const foldersAbove = (path: string): readonly string[] =>
  [...path.matchAll(/\//g)].map(({ index }) => path.slice(0, index));

function typesByPath(entries: readonly SelectedEntry[]): ReadonlyMap<string, SelectedEntry['type']> {
  const types = new Map(entries.map(({ path, type }) => [keyOf(path), type]));
  for (const path of [...types.keys()])
    for (let parent = posix.dirname(path); parent !== '.' && !types.has(parent); parent = posix.dirname(parent))
      types.set(parent, 'folder');
  return types;
}
