/** The result of splitting a command line into arguments. */
import type { Text } from '../language/message.ts';
import { msg } from '../language/msg.ts';

export type ArgvResult =
  { readonly ok: true; readonly argv: readonly string[] } | { readonly ok: false; readonly message: Text };

/**
 * Splits a line using only the quoting rules of a POSIX shell. There are no variables, globs or pipes, since no shell
 * runs the command. An unclosed quote is an error.
 *
 * The rules are the same on every system, because job files are shared between machines. To suit Windows too, a
 * backslash is kept where it would escape nothing (`sub\file`), and throughout a word that is recognisably a Windows
 * path (`C:\data\*.txt`).
 */
export function splitCommandLine(line: string): ArgvResult {
  const argv: string[] = [];
  let word: string | null = null;
  let isPath = false;
  let at = 0;
  while (at < line.length) {
    const character = line.charAt(at);
    if (!isPath && line.startsWith('\\\n', at)) {
      at += 2;
      continue;
    }
    if (/\s/.test(character)) {
      if (word !== null) argv.push(word);
      word = null;
      isPath = false;
      at += 1;
      continue;
    }
    isPath ||= startsWindowsPath(word ?? '', line.slice(at));
    const part = readPart(line, at, isPath);
    if (!part.ok) return part;
    word = (word ?? '') + part.text;
    at = part.next;
  }
  if (word !== null) argv.push(word);
  return { ok: true, argv };
}

type Part =
  { readonly ok: true; readonly text: string; readonly next: number } | { readonly ok: false; readonly message: Text };

/** Patterns for the text before and from a backslash that identify it as the first one of a Windows path. */
const pathStarts = [
  // A doubled backslash was escaped on purpose, and `s:\(a\):b:` is a sed expression.
  { before: /(?:^|[^\p{L}\d])[A-Z]:$/u, rest: /^\\(?!\\)/ },
  { before: /(?:^|[^\p{L}\d])[a-z]:$/u, rest: /^\\[\p{L}\d_]/u },
  { before: /(?:^|=)(?:\.\.?|%\w+%)$/, rest: /^\\[\p{L}\d_.]/u },
  { before: /(?:^|=)$/, rest: /^\\\\[\w.?-]+\\[\p{L}\d_]/u },
];

const startsWindowsPath = (word: string, rest: string): boolean =>
  rest.startsWith('\\') && pathStarts.some((start) => start.rest.test(rest) && start.before.test(word));

/** A letter, a digit or a placeholder needs no escaping. */
const needsNoEscape = /^(?:[\p{L}\d_]|\{\w+\})/u;

function readPart(line: string, at: number, isPath: boolean): Part {
  const character = line.charAt(at);
  if (character === "'") return readSingleQuoted(line, at);
  if (character === '"') return readDoubleQuoted(line, at);
  if (character !== '\\' || isPath || needsNoEscape.test(line.slice(at + 1)))
    return { ok: true, text: character, next: at + 1 };
  if (at + 1 >= line.length) return { ok: false, message: msg('input.trailingBackslash') };
  return { ok: true, text: line.charAt(at + 1), next: at + 2 };
}

function readSingleQuoted(line: string, at: number): Part {
  const end = line.indexOf("'", at + 1);
  if (end < 0) return { ok: false, message: msg('input.unclosedSingleQuote', { at: at + 1 }) };
  return { ok: true, text: line.slice(at + 1, end), next: end + 1 };
}

function readDoubleQuoted(line: string, at: number): Part {
  let text = '';
  for (let next = at + 1; next < line.length; next += 1) {
    const character = line.charAt(next);
    if (character === '"') return { ok: true, text, next: next + 1 };
    // A quoted Windows path is literal up to its closing quote, because it may end with a backslash.
    const path =
      !/[\s"]/.test(text) && startsWindowsPath(text, line.slice(next))
        ? /^[^"]*(?="(?:\s|$))/.exec(line.slice(next))
        : null;
    if (path !== null) return { ok: true, text: text + path[0], next: next + path[0].length + 1 };
    const following = line.charAt(next + 1);
    if (character === '\\' && (following === '"' || following === '\\')) {
      text += following;
      next += 1;
    } else {
      text += character;
    }
  }
  return { ok: false, message: msg('input.unclosedDoubleQuote', { at: at + 1 }) };
}
