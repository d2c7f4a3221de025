/**
 * Reads the shell scripts, Python scripts and Makefile that a command runs, to learn which files and folders it writes
 * to. This is only for jobs that may run without a view. There, lines that a task appends to a file that it was not sent look exactly
 * like a new version of that file, and would replace the lines of the earlier runs.
 */
import { readFile } from 'node:fs/promises';
import { posix } from 'node:path';
import { toFsPath } from '../../../../os/fs-path.ts';
import { isPosixShell } from '../../../common/shell-scripts.ts';
import { tokenizeScript, type CommandWord } from '../../../common/command-words/command-tokenizer.ts';
import type { CommandPathResolver } from './command-path-resolver.ts';

const scriptBytesMax = 64 * 1_024;

/** The usual ways in which a script names its own folder. */
const ownFolder =
  /\$\((?:cd "?\$\(dirname "?\$0"?\)"? *(?:&&|;) *pwd|dirname "?\$(?:0|\{?BASH_SOURCE(?:\[0\])?\}?)"?)\)/g;

const isShellScript = (path: string, script: string): boolean =>
  /^#!.*\b(ba|da|k|z)?sh\b/.test(script) || path.endsWith('.sh');

/** Spells out the folder of the script at `path`. */
const withOwnFolder = (script: string, path: string): string => script.replace(ownFolder, () => posix.dirname(path));

/** Inserts the words of the shell scripts that the command runs or sources from this folder, each once. */
export async function withScriptFiles(
  words: readonly CommandWord[],
  inProject: (path: string) => string,
  paths: CommandPathResolver,
  seen = new Set<string>(),
): Promise<readonly CommandWord[]> {
  const result: CommandWord[] = [];
  const scriptWords: CommandWord[] = [];
  let program = '';
  for (const word of words) {
    const { text, role } = word;
    if (role === 'program') program = text;
    // The words of a script are inserted after its arguments, where the next command begins.
    if (role === 'program' || /^\w+=/.test(text)) result.push(...scriptWords.splice(0));
    result.push(word);
    const isSourced = role === 'argument' && /^(\.|source)$/.test(program);
    const isMake = role === 'program' && text === 'make';
    const isRun = role === 'program' ? text.includes('/') : role === 'argument' && isPosixShell(program);
    const isPython = text.endsWith('.py') && (isRun || /python[\d.]*$/.test(program));
    const file =
      isRun || isPython || isSourced || isMake
        ? await paths.find(inProject(isMake ? 'Makefile' : text), undefined, true)
        : null;
    if (file === null || 'reason' in file || file.bytes > scriptBytesMax || seen.has(file.path)) continue;
    // A file that cannot be read is reported when it is sent.
    const script = await readFile(toFsPath(file.absolute), 'utf8').catch(() => '');
    if (isPython) scriptWords.push(...appendsOfPython(script));
    if (!isMake && !isSourced && !isShellScript(file.path, script)) continue;
    const wordsOfFile = tokenizeScript(withOwnFolder(script, text), 'posix');
    if (isMake) scriptWords.push(...appendsOfMakefile(wordsOfFile));
    else scriptWords.push(...(await withScriptFiles(wordsOfFile, inProject, paths, seen.add(file.path))));
  }
  return [...result, ...scriptWords];
}

/**
 * The files that a Makefile appends to. Make would treat a file that is sent as a target that is up to date, so only
 * logs are returned by name. Other files are returned as patterns, which protects them from being replaced but does not
 * send them.
 */
function appendsOfMakefile(words: readonly CommandWord[]): readonly CommandWord[] {
  const isBuilt = (path: string): boolean =>
    path.includes('$') || words.some(({ role, text }) => text === (role === 'written' ? path : `${path}:`));
  return words.flatMap((word) => {
    if (word.role !== 'appended') return [];
    if (word.text.endsWith('.log')) return word;
    return isBuilt(word.text) ? [] : { ...word, text: `*/${word.text}` };
  });
}

/**
 * Translates each `open("name", "a")` into the words of `test name >> name`. The `test` marks the file as one that the
 * program may initialise with a header.
 */
const appendsOfPython = (script: string): readonly CommandWord[] =>
  [...script.matchAll(/\bopen\(["']([^"'{}\\\n]+)["'], *(?:mode *= *)?["']a/g)].flatMap(
    ([, text = '']): CommandWord[] => [
      { role: 'program', text: 'test' },
      { role: 'argument', text },
      { role: 'appended', text },
    ],
  );
