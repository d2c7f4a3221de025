/**
 * Every Mac has `git`, `python3`, `make`, `cc` and `java` in /usr/bin, but these are only shims that start the real
 * tool. Where that is not installed, a shim fails, and may open an installer's dialog. Such a shim counts as absent.
 */
import { spawnSync } from 'node:child_process';
import { accessSync, constants, existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { delimiter, dirname, isAbsolute, join } from 'node:path';

/** While a toolkit is not found, its locator runs at most this often. It takes a few milliseconds. */
const locateEveryMs = 5_000;
const locatorTimeoutMs = 1_000;
/** Shims have about 120 kB. */
const shimBytesMax = 1_000_000;

/** A set of tools that is installed as a whole. */
class Toolkit {
  /** A text that only the shims of this toolkit contain. */
  readonly marker: string;
  readonly #locator: readonly [program: string, ...args: string[]];
  readonly #mainTool: string;
  #folder: string | undefined;
  #locatedAt = -Infinity;
  #hasLocatorAnswered = false;

  constructor(options: {
    marker: string;
    /** The command that prints the toolkit's folder, or fails. It must open no dialog. */
    locator: readonly [program: string, ...args: string[]];
    /** A file in that folder. An update of macOS may leave the folder behind without its tools. */
    mainTool: string;
    /** A folder that the shims use without asking the locator. */
    folder?: string | undefined;
  }) {
    this.marker = options.marker;
    this.#locator = options.locator;
    this.#mainTool = options.mainTool;
    this.#folder = options.folder;
  }

  isAbsent(): boolean {
    if (this.#hasMainTool()) return false;
    if (performance.now() - this.#locatedAt >= locateEveryMs) this.#locate();
    // Without an answer, the shim has to decide.
    return this.#hasLocatorAnswered && !this.#hasMainTool();
  }

  #locate(): void {
    const [program, ...args] = this.#locator;
    const { error, status, stdout } = spawnSync(program, args, { encoding: 'utf8', timeout: locatorTimeoutMs });
    this.#folder = status === 0 ? stdout.trim() : undefined;
    this.#hasLocatorAnswered = error === undefined;
    this.#locatedAt = performance.now();
  }

  #hasMainTool(): boolean {
    return this.#folder !== undefined && existsSync(join(this.#folder, this.#mainTool));
  }
}

const developerTools = new Toolkit({
  marker: 'com.apple.dt.xcode_select.tool-shim',
  locator: ['/usr/bin/xcode-select', '--print-path'],
  mainTool: 'usr/bin/git',
});
const java = new Toolkit({
  marker: 'JavaLaunching.framework',
  locator: ['/usr/libexec/java_home'],
  mainTool: 'bin/java',
  folder: process.env['JAVA_HOME'],
});

/** The toolkit behind each file of /usr/bin that has been read; null for a real program. That folder is read-only. */
const toolkitsByFile = new Map<string, Toolkit | null>();

/** Whether this file is a shim whose tool is not installed. Always false on other systems. */
export function isShimWithoutTool(path: string): boolean {
  return process.platform === 'darwin' && toolkitOf(path)?.isAbsent() === true;
}

function toolkitOf(path: string): Toolkit | null {
  try {
    const file = realpathSync(path);
    if (!dirname(file).endsWith('/usr/bin')) return null;
    if (!toolkitsByFile.has(file)) toolkitsByFile.set(file, readToolkit(file));
    return toolkitsByFile.get(file) ?? null;
  } catch {
    return null;
  }
}

function readToolkit(file: string): Toolkit | null {
  if (statSync(file).size > shimBytesMax) return null;
  const content = readFileSync(file);
  return [developerTools, java].find(({ marker }) => content.includes(marker)) ?? null;
}

/**
 * What to start for a program. That is its name, unless the system's lookup would find a shim without a tool: then it
 * is the next program of that name in the PATH, or null if there is none.
 */
export function skipShims(program: string, path = ''): string | null {
  if (process.platform !== 'darwin') return program;
  const candidates = program.includes('/') ? [program] : path.split(delimiter).map((folder) => join(folder, program));
  const [first, ...others] = candidates.filter((file) => isAbsolute(file) && isExecutableFile(file));
  if (first === undefined || !isShimWithoutTool(first)) return program;
  return others.find((file) => !isShimWithoutTool(file)) ?? null;
}

function isExecutableFile(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

/**
 * Adds the variable that makes the developer tools' shims fail with a message instead of opening a dialog on the
 * owner's screen. It covers the shims that a script or another program starts.
 */
export function withoutInstallerDialog(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  if (process.platform !== 'darwin' || !developerTools.isAbsent()) return env;
  return { DEVELOPER_DIR: '/Library/Developer/CommandLineTools', ...env };
}
