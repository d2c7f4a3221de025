/**
 * Recognises scripts that were saved on Windows and would go wrong here. Shells keep a carriage return as part of the last word of
 * each line and often still exit with 0, and a byte order mark hides the `#!` line.
 */
import { constants } from 'node:fs';
import { open } from 'node:fs/promises';
import { isAbsolute, join } from 'node:path';
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';
import { makeFailure, type Failure } from '../../../../../shared/domain/failure.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { splitScript, type SimpleCommand } from '../../../common/command-words/command-tokenizer.ts';
import { simpleWrappers } from '../../../common/command-words/wrapper-programs.ts';
import { isPosixShell, shellOperand, shellScriptsIn } from '../../../common/shell-scripts.ts';

interface Script {
  readonly path: string;
  /** Read by a shell, rather than started by its `#!` line. */
  readonly isForShell: boolean;
}

const headBytes = 4_096;
const scriptsMax = 8;

/**
 * Returns why a script that the command runs from the task's inputs cannot work on this system; null if no problem is
 * found.
 */
export async function windowsScriptFailure(
  argv: readonly string[],
  folder: string,
  platform: NodeJS.Platform = process.platform,
): Promise<Failure | null> {
  if (platform === 'win32') return null;
  const inlineCommands = shellScriptsIn(argv).flatMap(({ language, from }) =>
    language === 'posix' ? splitScript(argv[from] ?? '', 'posix') : [],
  );
  const scripts = [argv, ...withoutParenthesised(inlineCommands)]
    .flatMap((command) => scriptOf(command) ?? [])
    .filter(isInTaskFolder);
  for (const script of scripts.slice(0, scriptsMax)) {
    // A task may convert its script first, as in `dos2unix a.sh && ./a.sh`.
    const name = script.path.replace(/^\.\//, '');
    const mayBeConverted = inlineCommands.some((command) => mentions(command, name) && scriptOf(command.argv) === null);
    if (mayBeConverted) continue;
    const message = problemOf(script, await readHead(join(folder, script.path)));
    if (message !== null) return makeFailure('bad-input', message);
  }
  return null;
}

/**
 * The arguments of each command, unless it touches a parenthesis. There, a path may be an element of an array or a pattern of
 * `case`, and a task must not be refused for it.
 */
const withoutParenthesised = (commands: readonly SimpleCommand[]): readonly (readonly string[])[] =>
  commands
    .filter(({ after, argv }, at) => !/[()]/.test(after) && (argv.length > 1 || commands[at + 1]?.after !== ')'))
    .map(({ argv }) => argv);

const mentions = ({ words, targets }: SimpleCommand, name: string): boolean =>
  [...words, ...targets].some(({ text }) => text === name);

/** The script file that a simple command runs; null if it runs none. */
function scriptOf(argv: readonly string[]): Script | null {
  // Skip wrappers with their options, numbers and variable assignments.
  const at = argv.findIndex((word, index) => !simpleWrappers.has(word) && (index === 0 || !/^[-\d]|^\w+=/.test(word)));
  const program = argv[at] ?? '';
  if (program === '.' || program === 'source') return { path: argv[at + 1] ?? '', isForShell: true };
  if (!isPosixShell(program)) return program.includes('/') ? { path: program, isForShell: false } : null;
  const operand = shellOperand(argv, at);
  return operand.isInline ? null : { path: argv[operand.at] ?? '', isForShell: true };
}

const isInTaskFolder = ({ path }: Script): boolean =>
  path !== '' && !isAbsolute(path) && !path.split('/').includes('..');

/** Why the script cannot work, judging by the start of its file; null if it looks fine. */
function problemOf({ path, isForShell }: Script, start: Buffer): Text | null {
  const markedAs = getBOMEncoding(start);
  if (markedAs !== null)
    return markedAs === 'utf-8' ? msg('run.scriptWithBom', { path }) : msg('run.utf16Script', { path });
  const head = start.toString('latin1');
  const isBinary = head.includes('\0');
  const firstLineEndsInCrlf = /^[^\n]*\r\n/.test(head);
  if (isBinary || !firstLineEndsInCrlf) return null;

  // Other interpreters cope with CRLF, as long as it does not end up in their name.
  const shebang = /^#!(.*)\r/.exec(head)?.[1];
  const words = shebang?.trimStart().split(/[ \t]+/) ?? [];
  const [interpreter = 'sh', option] = words[0]?.endsWith('/env') === true ? words.slice(1) : words;
  const isBroken = isForShell || isPosixShell(interpreter) || (option === undefined && interpreter !== '-S');
  return isBroken ? msg('run.windowsLineEndings', { program: path }) : null;
}

/** The start of a file; empty if the file cannot be read. */
async function readHead(path: string): Promise<Buffer> {
  await using file = await open(path, constants.O_RDONLY | constants.O_NONBLOCK).catch(() => null);
  if (file === null) return Buffer.alloc(0);
  try {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(headBytes), 0, headBytes, 0);
    return buffer.subarray(0, bytesRead);
  } catch {
    return Buffer.alloc(0);
  }
}
