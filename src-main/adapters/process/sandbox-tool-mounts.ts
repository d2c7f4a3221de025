/**
 * Finds which of the owner's files a sandbox must expose for the tools on the owner's PATH to work. It lists known
 * parts of installations rather than their whole folders, which also hold credentials, as ~/.cargo and ~/.local/share
 * do.
 */
import { existsSync, globSync, statSync } from 'node:fs';
import { lstat, readdir, readlink, realpath, stat } from 'node:fs/promises';
import { basename, dirname, isAbsolute, join, relative } from 'node:path';
import { condaEnvironmentParts } from '../../os/installed-tools.ts';
import { firstLine } from '../../windows/resolve-command.ts';

/** How a path is mounted: exposed read-only, or masked inside an exposed folder. */
export type Mount = 'shown' | 'masked-file' | 'masked-folder';

export interface ToolEnvironment {
  readonly home: string;
  /** The folders of the PATH. */
  readonly folders: readonly string[];
  /** The parts of installations that no folder of the PATH leads to. */
  readonly parts: readonly string[];
  /** Whether the sandbox already exposes this path as part of the system. */
  readonly isOfSystem: (path: string) => boolean;
}

/** Not all of `conf`, where servers and build tools keep passwords. */
const javaParts = ['conf/security', 'conf/{jaxp,logging,net,sound}.properties', 'release', 'jmods'];
/**
 * Patterns for the sibling paths that belong to a PATH folder of each name. `Cellar` is Homebrew's; `shims` is used by pyenv,
 * rbenv and asdf, and `condabin` by conda.
 */
const siblings = new Map([
  ['bin', ['lib', 'lib64', 'libexec', 'include', 'share', 'pyvenv.cfg', 'ssl/cacert.pem', 'Cellar', ...javaParts]],
  ['shims', ['bin', 'libexec', 'plugins', 'versions', 'version', 'pyenv.d', 'rbenv.d', 'lib']],
  ['condabin', ['etc/profile.d/conda.sh', condaEnvironmentParts, `envs/*/${condaEnvironmentParts}`]],
]);
/** Folders in the user's home that hold the data of many applications, and are never exposed as a whole. */
const sharedFolders = ['.local', '.local/share', '.local/state', '.config', '.cache'];
/** The same as Linux's MAXSYMLINKS. */
const linksMax = 40;
/**
 * The executables of a larger folder, such as System32 under WSL, are not inspected, because reading each would take
 * too long.
 */
const executablesMax = 2_000;
/** Changes that do not modify the PATH folders themselves, such as chmod, are noticed after this time. */
const freshMs = 60_000;

/** Both paths are normalized. */
export const isWithin = (path: string, folder: string): boolean =>
  path.startsWith(folder) && (path.length === folder.length || folder.endsWith('/') || path[folder.length] === '/');

export class SandboxToolMounts {
  readonly #environment: ToolEnvironment;
  readonly #mounts = new Map<string, Mount>();
  readonly #links = new Map<string, string>();
  readonly #modified = new Map<string, number | null>();
  readonly #seen = new Set<string>();
  readonly #foundAtMs = Date.now();
  /** Kept, because every task asks for them. */
  #neededMounts: SandboxToolMounts['mounts'] | undefined;
  #neededLinks: SandboxToolMounts['links'] | undefined;

  private constructor(environment: ToolEnvironment) {
    this.#environment = environment;
  }

  static async find(environment: ToolEnvironment): Promise<SandboxToolMounts> {
    const tools = new SandboxToolMounts({
      ...environment,
      home: await realpath(environment.home).catch(() => environment.home),
    });
    for (const folder of environment.folders) await tools.#addFolder(folder);
    for (const path of environment.parts) await tools.#expose(path);
    return tools;
  }

  /** The mounts by real path, each folder before its contents. */
  get mounts(): readonly (readonly [path: string, mount: Mount])[] {
    this.#neededMounts ??= [...this.#mounts]
      .filter(([path, mount]) => (mount === 'shown') !== this.#isExposed(dirname(path)))
      .toSorted(([one], [other]) => one.length - other.length);
    return this.#neededMounts;
  }

  /** The symbolic links that lead to exposed paths and are not inside any mount. */
  get links(): readonly (readonly [path: string, target: string])[] {
    this.#neededLinks ??= [...this.#links].filter(([path]) => !this.#isExposed(path));
    return this.#neededLinks;
  }

  /** Whether this real path is masked, or lies in a masked folder. */
  isMasked(path: string): boolean {
    const mount = this.#mounts.get(path);
    return mount === undefined ? path !== '/' && this.isMasked(dirname(path)) : mount !== 'shown';
  }

  /** Whether the sandbox exposes this real path. */
  #isExposed(path: string): boolean {
    if (this.#environment.isOfSystem(path)) return true;
    const mount = this.#mounts.get(path);
    return mount === undefined ? path !== '/' && this.#isExposed(dirname(path)) : mount === 'shown';
  }

  /** Whether tools may have been installed or removed since they were found. */
  isStale(): boolean {
    const hasChanged = this.#modified.entries().some(([folder, time]) => modifiedMs(folder) !== time);
    return hasChanged || Math.abs(Date.now() - this.#foundAtMs) > freshMs;
  }

  /**
   * Adds a folder of executables. System folders matter only for their links, such as /usr/local/bin/tool into the
   * user's home.
   */
  async #addFolder(path: string): Promise<void> {
    if (this.#modified.has(path)) return;
    this.#modified.set(path, modifiedMs(path));
    const folder = await this.#expose(path);
    if (folder === null || !this.#isNew(folder)) return;
    const isOwn = !this.#environment.isOfSystem(folder);
    if (isOwn) await this.#addSiblings(folder);
    const entries = await readdir(folder, { withFileTypes: true }).catch(() => []);
    const added = entries.map(async (entry) => {
      const file = join(folder, entry.name);
      if (entry.isSymbolicLink()) return this.#addExecutable(file);
      if (!isOwn) return;
      await this.#maskIfDotfile(file);
      if (entries.length <= executablesMax) await this.#addExecutable(file);
    });
    await Promise.all(added);
  }

  /** People keep tokens and `.git` next to their scripts. */
  async #maskIfDotfile(path: string): Promise<void> {
    const found = await lstat(path).catch(() => null);
    if (found === null || (found.isFile() && (found.mode & 0o111) !== 0) || this.#mounts.has(path)) return;
    if (basename(path).startsWith('.')) this.#mounts.set(path, found.isDirectory() ? 'masked-folder' : 'masked-file');
  }

  async #addSiblings(folder: string): Promise<void> {
    const prefix = dirname(folder);
    if (folder === join(this.#environment.home, '.local/bin')) {
      // Where `pip install --user` and `npm install --prefix ~/.local` put their packages.
      await this.#expose(join(prefix, 'lib'));
    } else if (!this.#isShared(prefix))
      for (const name of globSync(siblings.get(basename(folder)) ?? [], { cwd: prefix }))
        await this.#expose(join(prefix, name));
  }

  /** Adds an executable, the installation that it belongs to, and its interpreter. */
  async #addExecutable(path: string): Promise<void> {
    const { isOfSystem } = this.#environment;
    const real = await realpath(path).catch(() => null);
    if (real === null || (isOfSystem(path) && isOfSystem(real))) return;
    const found = await stat(real).catch(() => null);
    if (found?.isFile() !== true || (found.mode & 0o111) === 0) return;
    if (path !== real || !this.#isExposed(real)) await this.#expose(path);
    if (isOfSystem(real) || !this.#isNew(real)) return;
    const [packages] = /^.*?\/node_modules(?=\/)/.exec(real) ?? [];
    if (packages !== undefined) await this.#expose(packages);
    else if (basename(dirname(real)) === 'bin' || isUnpackedArchive(real)) await this.#addFolder(dirname(real));
    const [, interpreter] = /^#!\s*(\/\S+)/.exec(firstLine(real)) ?? [];
    if (interpreter === undefined) return;
    // The Python of a virtual environment is a link to elsewhere, and finds its packages beside the link.
    if (basename(dirname(interpreter)) === 'bin' && !isOfSystem(interpreter))
      await this.#addFolder(dirname(interpreter));
    await this.#addExecutable(interpreter);
  }

  /** Exposes a path and returns its real path; null if it does not exist or would expose too much. */
  async #expose(path: string): Promise<string | null> {
    const resolved = await resolveLinks(path);
    if (resolved === null || this.#isShared(resolved.real)) return null;
    this.#mounts.set(resolved.real, 'shown');
    for (const [link, target] of resolved.links) this.#links.set(link, target);
    return resolved.real;
  }

  #isShared(path: string): boolean {
    const { home } = this.#environment;
    return isWithin(home, path) || path === '/tmp' || sharedFolders.includes(relative(home, path));
  }

  #isNew(path: string): boolean {
    const isNew = !this.#seen.has(path);
    this.#seen.add(path);
    return isNew;
  }
}

/**
 * Whether the executable's folder is its installation, as `blender-4.5/blender` with `lib` beside it. A linked script may just as well
 * lie among documents or in a project.
 */
function isUnpackedArchive(executable: string): boolean {
  const folder = dirname(executable);
  const [name] = /^[a-z]{2,}/.exec(basename(executable).toLowerCase()) ?? [];
  const isNamedAfterIt = name !== undefined && basename(folder).toLowerCase().includes(name);
  return (
    isNamedAfterIt &&
    !existsSync(join(folder, '.git')) &&
    globSync('{lib,lib64,*.so,*.so.*}', { cwd: folder }).length > 0
  );
}

/** Synchronous, because it runs for each task, which keeps its slot meanwhile. */
function modifiedMs(path: string): number | null {
  try {
    return statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? null;
  } catch {
    return null;
  }
}

/** Like realpath(3), but also returns the symlinks that it followed. Null if the path does not exist. */
async function resolveLinks(path: string): Promise<{ real: string; links: [string, string][] } | null> {
  const links: [string, string][] = [];
  const parts = path.split('/');
  let real = '/';
  for (let part = parts.shift(); part !== undefined; part = parts.shift()) {
    const next = join(real, part);
    const found = await lstat(next).catch(() => null);
    if (found === null || links.length > linksMax) return null;
    if (!found.isSymbolicLink()) {
      real = next;
      continue;
    }
    const target = await readlink(next).catch(() => next);
    // Make links relative: bubblewrap follows them while its new root is still mounted elsewhere, where absolute ones
    // resolve wrongly.
    links.push([next, isAbsolute(target) ? relative(real, target) || '.' : target]);
    parts.unshift(...target.split('/'));
    if (isAbsolute(target)) real = '/';
  }
  return { real, links };
}
