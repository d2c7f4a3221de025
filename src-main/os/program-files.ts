/**
 * The files that a built node loads after its start. An update may replace or delete them at any time, so the node holds
 * them in memory (about 2 MB), and writes them to a temporary folder once the installed ones have changed.
 */
import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { readStamp } from './read-stamp.ts';

export const helperFiles = [
  'spawn-helper.js',
  'file-worker.js',
  'terminal-host.js',
  'port-helper.js',
  'view-server.js',
];

interface HeldFile {
  /** Relative to the node's folder in a copy. */
  readonly name: string;
  readonly bytes: Buffer;
  readonly mode: number;
}

class ProgramFiles {
  /** The temporary folders that were written. A process may still run from an earlier one. */
  readonly copies: string[] = [];
  readonly executableStamp = readStamp(process.execPath, 'exact');
  readonly #files: HeldFile[] = [{ name: 'package.json', bytes: Buffer.from('{"type":"module"}'), mode: 0o600 }];
  #folder: string;
  #stamps = new Map<string, string>();

  constructor(folder: string) {
    this.#folder = folder;
    const system = `${process.platform}-${process.arch}`;
    const terminal = ['package.json', 'lib', `prebuilds/${system}`].map((name) => `node-pty/${name}`);
    for (const name of [...helperFiles, 'jobs', 'programs', ...terminal, `../native/koffi-${system}.node`])
      this.#hold(join(folder, name), name);
    const koffi = `@koromix/koffi-${system}`;
    const searched = createRequire(join(folder, 'main.js')).resolve.paths(koffi) ?? [];
    const found = searched.map((modules) => join(modules, koffi)).find((path) => existsSync(path));
    if (found !== undefined) this.#hold(found, `node_modules/${koffi}`);
  }

  #hold(path: string, name: string): void {
    try {
      const stats = statSync(path);
      if (stats.isFile()) {
        this.#stamps.set(path, readStamp(path, 'exact'));
        this.#files.push({ name, bytes: readFileSync(path), mode: stats.mode });
      } else for (const entry of readdirSync(path).filter(isNeeded)) this.#hold(join(path, entry), join(name, entry));
    } catch {
      // Not every installation has every part. Its first use reports one that is needed.
    }
  }

  /** A copy is checked like the installation, because the system may clean up temporary files. */
  folder(): string {
    try {
      if ([...this.#stamps].some(([path, stamp]) => readStamp(path, 'exact') !== stamp)) this.#writeCopy();
    } catch {
      // The disk may be full. The changed files may still work, and the next use tries again.
    }
    return this.#folder;
  }

  #writeCopy(): void {
    const copy = join(tmpdir(), `skein-program-${randomBytes(8).toString('hex')}`);
    mkdirSync(copy, { mode: 0o700 });
    this.copies.push(copy);
    const folder = join(copy, 'node');
    const stamps = new Map<string, string>();
    for (const { name, bytes, mode } of this.#files) {
      const path = join(folder, name);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, bytes, { mode });
      stamps.set(path, readStamp(path, 'exact'));
    }
    this.#folder = folder;
    this.#stamps = stamps;
  }
}

/** Python rewrites its cache, and koffi has a second binary for systems with musl. */
const isNeeded = (entry: string): boolean =>
  entry.startsWith('musl_') ? readdirSync('/lib').some((name) => name.startsWith('ld-musl')) : entry !== '__pycache__';

let held: ProgramFiles | undefined;

/** Called at the start of a built node, with the folder of its bundle. */
export function holdProgramFiles(folder: string): void {
  held = new ProgramFiles(folder);
}

/** Where the running version's files are now: ask at each use. `own` is the caller's folder, which applies if none are held. */
export const programFolder = (own: string): string => held?.folder() ?? own;

/** The temporary folders to delete when the node has stopped. */
export const programCopies = (): readonly string[] => held?.copies ?? [];

/** The Node.js that runs this process. Linux can still start it after its file was replaced or deleted. */
export const nodeExecutable = (): string =>
  process.platform === 'linux' && held !== undefined && held.executableStamp !== readStamp(process.execPath, 'exact')
    ? `/proc/${process.pid}/exe`
    : process.execPath;
