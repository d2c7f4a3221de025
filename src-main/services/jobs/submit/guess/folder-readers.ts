/**
 * Tells from a command's words whether it may read files that it does not name: it runs one of the folder's files, or has an
 * argument that is a folder or a wildcard. It also names what a command runs, for which an answer is remembered.
 */
import type { Stats } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { isAbsolute, resolve, sep } from 'node:path';
import { toFsPath } from '../../../../os/fs-path.ts';
import { isPosixShell, programName } from '../../../common/shell-scripts.ts';
import { globMatches, pathWithin } from '../../../files/paths/path-matching.ts';
import { realFolder } from '../../../files/paths/real-path.ts';
import { candidatePaths, type CommandWord } from '../../../common/command-words/command-tokenizer.ts';
import { allWrappers } from '../../../common/command-words/wrapper-programs.ts';

const setOf = (...lines: string[]): ReadonlySet<string> => new Set(lines.flatMap((line) => line.split(' ')));

/** Programs that run the first file among their arguments. */
const interpreters = setOf(
  '. source sh ash bash csh dash fish ksh tcsh zsh cmd powershell pwsh wscript cscript osascript expect',
  'python pythonw py ipython pypy pytest jupyter papermill streamlit uv perl ruby php lua luajit tclsh guile racket sbcl',
  'node nodejs deno bun tsx ts-node java groovy scala kotlin dotnet mono go swift dart elixir runghc',
  'r rscript quarto julia octave matlab sage gnuplot latex pdflatex xelatex lualatex latexmk tectonic typst',
);
/** Programs that run the file after an option. */
const scriptOptions = new Map([
  ...['awk', 'gawk', 'mawk', 'make'].map((name) => [name, /^(-f|--file)$/] as const),
  ['blender', /^(-P|--python)$/],
]);
/** An interpreter's option that is followed by the code itself, such as `-c` or `-pe`. The files after it are data. */
const inlineCode = /^(-[a-z]{0,4}[ceE]|-p|-r|--eval|--print)$/;
/** Interpreters to which those options mean something else. The tokenizer has already taken out the script of `sh -c`. */
const withoutInlineCode = /sh$|^(java|pytest|uv|latexmk)$/;
/** The words between a wrapper and its program: options, their numbers, variables and subcommands. */
const beforeOperand = /^(-|\d|\w+=|run$|exec$)/;
/** Programs that never read a folder that their arguments name. The shell still expands wildcards for them. */
const nonReaders = setOf('echo printf mkdir jq yq');

/** The tokenizer takes these for programs, as it does the patterns of `case`. */
const shellSyntax = /^(for|select|case|in|function|done|fi|esac|\})$|[*?]/;

/** Why a command may read files that it does not name. */
export interface FolderReader {
  readonly kind: 'script' | 'folder' | 'wildcard';
  readonly word: string;
}

export class FolderReaders {
  readonly #cwd: string;
  readonly #root: string;
  /** Most tasks of a job run the same script. */
  readonly #stats = new Map<string, Promise<Stats | null>>();
  #names: Promise<ReadonlySet<string>> | undefined;

  /** Both are real paths: `cwd` is where the command runs, and `root` is the folder that could travel. */
  constructor(cwd: string, root: string) {
    this.#cwd = cwd;
    this.#root = root;
  }

  /** Arguments with wildcards are expanded only `withWildcards`, since each costs a search. */
  async find(words: readonly CommandWord[], withWildcards: boolean): Promise<FolderReader | null> {
    for (const command of simpleCommandsOf(words)) {
      const script = await this.#scriptOf(command);
      if (script !== null) return { kind: 'script', word: script };
    }
    for (const command of simpleCommandsOf(words)) {
      const readsArguments = !nonReaders.has(nameOf(command[0]));
      for (const word of command) {
        if (word.role === 'program' || (word.role !== 'glob' && !readsArguments)) continue;
        if (withWildcards && (await this.#matchesFiles(word))) return { kind: 'wildcard', word: word.text };
        const type = await this.#typeOf(word);
        if (type === 'folder') return { kind: 'folder', word: word.text };
        // Only the whole project brings a file from above the command's folder.
        if (type === 'file' && word.text.startsWith('../')) return { kind: 'folder', word: '..' };
      }
    }
    return null;
  }

  /** What the user would call each of the things that the command runs. */
  async programsOf(words: readonly CommandWord[]): Promise<readonly string[]> {
    const names: string[] = [];
    for (const command of simpleCommandsOf(words)) {
      const script = await this.#scriptOf(command);
      const name = script === null ? installedProgramOf(command) : await this.scriptName(script);
      if (name !== null) names.push(name);
    }
    return names;
  }

  /** The absolute paths of the folder's files that the command runs. */
  async scriptsOf(words: readonly CommandWord[]): Promise<readonly string[]> {
    const scripts = await Promise.all(simpleCommandsOf(words).map((command) => this.#scriptOf(command)));
    return scripts.flatMap((script) => (script === null ? [] : resolve(this.#cwd, script)));
  }

  /** The same however a command spells the script's path, and in whichever subfolder it runs. */
  async scriptName(path: string): Promise<string> {
    const absolute = resolve(this.#cwd, path);
    const inside = pathWithin(this.#root, absolute) ?? pathWithin(this.#root, await realFolder(absolute));
    return inside === null ? absolute : `./${inside}`;
  }

  /** The folder's file that one simple command runs. */
  async #scriptOf([program, ...args]: readonly CommandWord[]): Promise<string | null> {
    if (program === undefined) return null;
    if ((await this.#typeOf({ ...program, role: 'program' })) === 'file') return program.text;

    const name = nameOf(program);
    const wrapped = allWrappers.has(name) ? args.findIndex(isProgramLike) : -1;
    if (wrapped >= 0) return this.#scriptOf(args.slice(wrapped));

    const option = scriptOptions.get(name);
    if (option !== undefined) return this.#firstFile(args.filter((_, at) => option.test(args[at - 1]?.text ?? '')));
    if (!interpreters.has(name)) return null;

    const end = withoutInlineCode.test(name)
      ? -1
      : args.findIndex(({ text }) => text === '-m' || inlineCode.test(text));
    const script = await this.#firstFile(end < 0 ? args : args.slice(0, end));
    return script ?? (args[end]?.text === '-m' ? this.#moduleOf(args.slice(end + 1)) : null);
  }

  /** For `python -m`: a module of the folder, or what an installed one such as `pytest` runs. */
  async #moduleOf(words: readonly CommandWord[]): Promise<string | null> {
    const [top = ''] = words[0]?.text.split('.') ?? [];
    for (const text of [`${top}.py`, top]) if ((await this.#typeOf({ text, role: 'argument' })) !== null) return text;
    return this.#scriptOf(words);
  }

  async #firstFile(words: readonly CommandWord[]): Promise<string | null> {
    for (const word of words) if ((await this.#typeOf(word)) === 'file') return word.text;
    return null;
  }

  /** Null if the word names nothing in the folder. */
  async #typeOf(word: CommandWord): Promise<'file' | 'folder' | null> {
    for (const text of candidatePaths(word)) {
      if (!(await this.#mayExist(text))) continue;
      const path = resolve(this.#cwd, text);
      if (!this.#stats.has(path))
        this.#stats.set(
          path,
          stat(toFsPath(path)).catch(() => null),
        );
      const found = (await this.#stats.get(path)) ?? null;
      if (found === null || !(await this.#isInside(path))) continue;
      if (found.isFile()) return 'file';
      if (found.isDirectory() && word.role !== 'program') return 'folder';
    }
    return null;
  }

  async #matchesFiles(word: CommandWord): Promise<boolean> {
    for (const text of candidatePaths(word)) {
      if (!/[*?]|\[.+\]/.test(text)) continue;
      // A wildcard elsewhere is about the worker's own files, and could search a whole disk.
      const start = resolve(this.#cwd, text.replace(/[^/\\]*[*?[{].*/s, ''));
      if (!(await this.#isInside(start))) continue;
      if ((await globMatches(text.replace(/\*+/g, '*'), this.#cwd, 1).catch(() => [])).length > 0) return true;
    }
    return false;
  }

  /** One listing saves a system call for each of the many lines and cells that are not paths. */
  async #mayExist(text: string): Promise<boolean> {
    const [first = ''] = text.replaceAll(sep, '/').split('/', 1);
    if (isAbsolute(text) || first === '.' || first === '..') return true;
    this.#names ??= readdir(toFsPath(this.#cwd)).then(
      (names) => new Set(names.map(folded)),
      () => new Set<string>(),
    );
    return (await this.#names).has(folded(first));
  }

  /** An absolute path may reach the folder through a link. */
  async #isInside(path: string): Promise<boolean> {
    const isIn = (other: string): boolean => other === this.#root || pathWithin(this.#root, other) !== null;
    return isIn(path) || isIn(await realFolder(path).catch(() => path));
  }
}

function simpleCommandsOf(words: readonly CommandWord[]): readonly (readonly CommandWord[])[] {
  const commands: CommandWord[][] = [[]];
  for (const word of words)
    if (word.role === 'program') commands.push([word]);
    else commands.at(-1)?.push(word);
  return commands;
}

/** A wrapper or an interpreter may run anything, so its first operand tells what it runs. Null for a shell that has none. */
function installedProgramOf([program, ...args]: readonly CommandWord[]): string | null {
  if (program?.role !== 'program' || shellSyntax.test(program.text)) return null;
  const name = nameOf(program);
  // The programs of its code follow as commands of their own.
  if (isPosixShell(name) && args.some(({ text }) => /^-[a-z]*c$/.test(text))) return null;
  const at = args.findIndex(({ text }) => !beforeOperand.test(text));
  const operand = args[at];
  if (operand === undefined) return isPosixShell(name) ? null : programName(program.text);
  if (allWrappers.has(name)) return installedProgramOf([{ ...operand, role: 'program' }, ...args.slice(at + 1)]);
  return interpreters.has(name) ? `${name} ${operand.text}` : programName(program.text);
}

const folded = (name: string): string => name.normalize().toLowerCase();

/** Without a version, so that `python3.12` is `python`. */
const nameOf = (word: CommandWord | undefined): string => programName(word?.text ?? '').replace(/(?<=\w)[\d.]+$/, '');

const isProgramLike = (word: CommandWord, at: number, words: readonly CommandWord[]): boolean =>
  [interpreters, allWrappers, scriptOptions].some((names) => names.has(nameOf(word))) ||
  // A path is the program only if no other program comes before it.
  (/[\\/]/.test(word.text) && words.slice(0, at).every(({ text }) => beforeOperand.test(text)));
