/** Reads the scripts that a command names, to learn where it writes. */
import { readFile } from 'node:fs/promises';
import { posix } from 'node:path';
import { toFsPath } from '../../../../os/fs-path.ts';
import { isPosixShell } from '../../../common/shell-scripts.ts';
import { tokenizeScript, type CommandWord } from './command-tokenizer.ts';
import type { CommandPathResolver } from './command-path-resolver.ts';

const scriptBytesMax = 64 * 1_024;

/** The usual ways in which a script names its own folder. */
const ownFolder =
  /\$\((?:cd "?\$\(dirname "?\$0"?\)"? *(?:&&|;) *pwd|dirname "?\$(?:0|\{?BASH_SOURCE(?:\[0\])?\}?)"?)\)/g;

/** Inserts the words of the shell scripts that the command runs or sources from this folder, each once. */
export async function withScriptFiles(
  words: readonly CommandWord[],
  inProject: (path: string) => string,
  paths: CommandPathResolver,
  seen = new Set<string>(),
): Promise<readonly CommandWord[]> {
  const all: CommandWord[] = [];
  const inner: CommandWord[] = [];
  let program = '';
  for (const word of words) {
    const { text, role } = word;
    if (role === 'program') program = text;
    // A script follows its arguments.
    if (role === 'program' || /^\w+=/.test(text)) all.push(...inner.splice(0));
    all.push(word);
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
    if (isPython) inner.push(...appendsOfPython(script));
    if (!(isMake || isSourced || /^#!.*\b(ba|da|k|z)?sh\b/.test(script) || file.path.endsWith('.sh'))) continue;
    const own = tokenizeScript(
      script.replace(ownFolder, () => posix.dirname(text)),
      'posix',
    );
    if (isMake) inner.push(...appendsOfMakefile(own));
    else inner.push(...(await withScriptFiles(own, inProject, paths, seen.add(file.path))));
  }
  return [...all, ...inner];
}

/** Make would take a file that it is sent for a target that is up to date. So only logs are named; a pattern is kept, but not sent. */
function appendsOfMakefile(words: readonly CommandWord[]): readonly CommandWord[] {
  const isBuilt = (path: string): boolean =>
    path.includes('$') || words.some(({ role, text }) => text === (role === 'written' ? path : `${path}:`));
  return words.flatMap((word) => {
    if (word.role !== 'appended') return [];
    if (word.text.endsWith('.log')) return word;
    return isBuilt(word.text) ? [] : { ...word, text: `*/${word.text}` };
  });
}

/** `open("name", "a")` in a shell's words. The test stands for a header, which the program may write into a new file. */
const appendsOfPython = (script: string): readonly CommandWord[] =>
  [...script.matchAll(/\bopen\(["']([^"'{}\\\n]+)["'], *(?:mode *= *)?["']a/g)].flatMap(
    ([, text = '']): CommandWord[] => [
      { role: 'program', text: 'test' },
      { role: 'argument', text },
      { role: 'appended', text },
    ],
  );
