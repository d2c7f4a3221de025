/** A command edited as one line: the words that it stands for. */

export type ArgvResult =
  { readonly ok: true; readonly argv: readonly string[] } | { readonly ok: false; readonly message: string };

/**
 * Splits a line by the quoting rules of a POSIX shell and nothing else of it: no variables, globs or pipes, since
 * no shell runs the command. An open quote is an error rather than a guess.
 *
 * The rules are the same on every system, because job files travel. So that they suit Windows too, a backslash stays where it would
 * escape nothing (`sub\file`), and throughout a word that is recognisably a Windows path (`C:\data\*.txt`).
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
    isPath ||= beginsPath(word ?? '', line.slice(at));
    const part = readPart(line, at, isPath);
    if (!part.ok) return part;
    word = (word ?? '') + part.text;
    at = part.next;
  }
  if (word !== null) argv.push(word);
  return { ok: true, argv };
}

type Part =
  | { readonly ok: true; readonly text: string; readonly next: number }
  | { readonly ok: false; readonly message: string };

/** What a word must be so far, and how the line must go on, for a backslash to be the first one of a Windows path. */
const pathStarts = [
  // A doubled backslash is one that somebody has escaped. `s:\(a\):b:` is for sed.
  { before: /(?:^|[^\p{L}\d])[A-Z]:$/u, rest: /^\\(?!\\)/ },
  { before: /(?:^|[^\p{L}\d])[a-z]:$/u, rest: /^\\[\p{L}\d_]/u },
  { before: /(?:^|=)(?:\.\.?|%\w+%)$/, rest: /^\\[\p{L}\d_.]/u },
  { before: /(?:^|=)$/, rest: /^\\\\[\w.?-]+\\[\p{L}\d_]/u },
];

const beginsPath = (word: string, rest: string): boolean =>
  rest.startsWith('\\') && pathStarts.some((start) => start.rest.test(rest) && start.before.test(word));

/** A letter, a digit or a placeholder needs no escaping. */
const needsNoEscape = /^(?:[\p{L}\d_]|\{\w+\})/u;

function readPart(line: string, at: number, isPath: boolean): Part {
  const character = line.charAt(at);
  if (character === "'") return readSingleQuoted(line, at);
  if (character === '"') return readDoubleQuoted(line, at);
  if (character !== '\\' || isPath || needsNoEscape.test(line.slice(at + 1)))
    return { ok: true, text: character, next: at + 1 };
  if (at + 1 >= line.length) return { ok: false, message: 'The line ends with a lone backslash.' };
  return { ok: true, text: line.charAt(at + 1), next: at + 2 };
}

function readSingleQuoted(line: string, at: number): Part {
  const end = line.indexOf("'", at + 1);
  if (end < 0) return { ok: false, message: `The ' at character ${at + 1} is never closed.` };
  return { ok: true, text: line.slice(at + 1, end), next: end + 1 };
}

function readDoubleQuoted(line: string, at: number): Part {
  let text = '';
  for (let next = at + 1; next < line.length; next += 1) {
    const character = line.charAt(next);
    if (character === '"') return { ok: true, text, next: next + 1 };
    // Up to its closing quote, a path is taken as it is: it may end with a backslash.
    const path =
      !/[\s"]/.test(text) && beginsPath(text, line.slice(next)) ? /^[^"]*(?="(?:\s|$))/.exec(line.slice(next)) : null;
    if (path !== null) return { ok: true, text: text + path[0], next: next + path[0].length + 1 };
    const following = line.charAt(next + 1);
    if (character === '\\' && (following === '"' || following === '\\')) {
      text += following;
      next += 1;
    } else {
      text += character;
    }
  }
  return { ok: false, message: `The " at character ${at + 1} is never closed.` };
}
