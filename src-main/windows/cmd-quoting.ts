/**
 * Command lines for `cmd.exe`, which parses them by rules of its own before a program sees its arguments (CVE-2024-24576,
 * "BatBadBut"). Text is put in double quotes, with quotes doubled: unlike carets, that survives when a batch file passes it on with `%*`.
 */
import { failureError } from '../../shared/domain/failure.ts';
import type { Text } from '../../shared/language/message.ts';
import { msg } from '../../shared/language/msg.ts';

/** Replaces the placeholders in an argument with their values, passed through `encode`. */
export type Substitute = (word: string, encode: (value: string) => string) => string;

/** No escape exists for `%`. An empty substring of `%cd%` after it keeps cmd from finding a variable name there. */
const literalPercent = '%%cd:~,%';
/** Whether a value has none of the characters that cmd interprets or splits at. */
export const isPlainForCmd = (value: string): boolean => /^[\p{L}\p{N}\p{M}#$*+\-./:?@\\_]+$/u.test(value);
/** Commas, parentheses and `%` are left out: they are part of `for`, `if` and `%PATH%`. */
const specialInWord = /^$|[\s&|<>^"]/;
const operator = /^(?:&&?|\|\|?|\d?>&\d)$/;
const redirection = /^\d?(?:>>?|<)/;
/** Matches one quoted or unquoted token of a command line. */
const tokenPattern = /"[^"]*"?|(?:\^.|[^\s"&|<>()^])+/g;
/** Stands in for a substituted value while the surrounding syntax is parsed. Arguments cannot contain NUL. */
const valueMark = /\0(\d+)\0/g;

/** Backslashes before a quote are doubled for the C runtime of the program that finally gets the argument. */
const escapeQuotes = (text: string): string => text.replace(/(\\*)("|$)/g, '$1$1$2$2');
const escapePercent = (text: string): string => text.replaceAll('%', literalPercent);
const quoted = (text: string): string => `"${escapeQuotes(text)}"`;

/** Throws `bad-input` for a command that Windows cannot run as given. */
export function refuseWindowsCommand(why: Text): never {
  throw failureError('bad-input', why);
}

/** cmd ends its command at a line break, also between quotes. */
function refuseLineBreaks(texts: readonly string[]): void {
  if (texts.some((text) => /[\r\n]/.test(text))) refuseWindowsCommand(msg('run.cmdLineBreak'));
}

/** Builds the command line that runs a batch file with exactly these arguments. Throws `bad-input` for a line break. */
export function batchCommandLine(script: string, args: readonly string[]): string {
  refuseLineBreaks(args);
  const word = (text: string): string => (isPlainForCmd(text) ? text : quoted(escapePercent(text)));
  return [quoted(escapePercent(script)), ...args.map(word)].join(' ');
}

/** cmd would ignore all after a line break. This runs the lines in turn until one fails, as `sh -e` does. */
export const chainCmdLines = (script: string): string =>
  script
    .split(/\r?\n/)
    .filter((line) => !/^\s*(#|::|rem\s|$)/i.test(line))
    .join('\n')
    .replace(/ [\\^]\n|(?<=[(&|])\n|\n(?=\s*\))/g, ' ')
    .split('\n')
    .map((line) => `(${line || 'cd .'})`)
    .join(' && ');

/** Returns the index of COMMAND in `cmd /c COMMAND…`; -1 for other programs. */
export function cmdCommandIndex(argv: readonly string[]): number {
  if (!/(?:^|[\\/])cmd(?:\.exe)?$/i.test(argv[0] ?? '')) return -1;
  const at = argv.findIndex((word, index) => index > 0 && (/^\/[ck]$/i.test(word) || !word.startsWith('/')));
  return argv[at]?.startsWith('/') === true && at + 1 < argv.length ? at + 1 : -1;
}

/**
 * Joins the command of `cmd /c COMMAND…` into one argument, in which substituted values are literal text. A single word
 * is treated as a complete cmd command line. With several words, only operators and redirections are syntax. Throws
 * `bad-input` for values that cannot be escaped.
 */
export function joinCmdCommand(argv: readonly string[], substitute: Substitute = (word) => word): readonly string[] {
  const at = cmdCommandIndex(argv);
  const values: string[] = [];
  const given = argv.slice(at);
  const isOneLine = given.length === 1;
  const words = (isOneLine ? given.map(singleLineOf) : given).map((word) =>
    substitute(word, (value) => `\0${values.push(value) - 1}\0`),
  );
  const switches = argv.slice(0, at);
  refuseLineBreaks([...values, ...words]);
  refuseExpansions(switches.join(' '), words.join(' '), values);
  const line = new CmdLine(values, words.join(' '));
  return [...switches, isOneLine ? line.fromText(words.join('')) : line.fromWords(words)];
}

/** Removes the line breaks around a command line. Refuses several lines, of which cmd would silently run only the first. */
function singleLineOf(script: string): string {
  const line = script.replace(/^\s*\n|[\r\n]\s*$/g, '');
  if (line.includes('\n')) refuseWindowsCommand(msg('run.cmdRunsOneLine'));
  return line;
}

/** Pipes and `call` expand variables a second time, `/v:on` adds `!NAME!`, and `/e:off` disables the escape for `%`. */
function refuseExpansions(switches: string, template: string, values: readonly string[]): void {
  const isPercentUnsafe = /\/e:off/i.test(switches) || /(?<!\|)\|(?!\|)|\bcall\s/i.test(template);
  const all = values.join(' ');
  if ((isPercentUnsafe && /%.*%/.test(all)) || (/\/v\b(?!:off)/i.test(switches) && all.includes('!')))
    refuseWindowsCommand(msg('run.cmdExpandsVariables', { text: all.slice(0, 100) }));
}

class CmdLine {
  readonly #values: readonly string[];
  readonly #hasPipe: boolean;

  constructor(values: readonly string[], template: string) {
    this.#values = values;
    this.#hasPipe = template.includes('|');
  }

  fromText(template: string): string {
    return template.replace(tokenPattern, (text, at: number) => {
      if (!text.includes('\0')) return text;
      if (text.startsWith('"')) return quoted(this.#fill(text.replaceAll('"', '')));
      if (this.#isPlain(text)) return this.#fill(text);
      return this.#asText(this.#fill(text.replace(/\^(.)/g, '$1')), template.slice(0, at));
    });
  }

  fromWords(words: readonly string[]): string {
    const parts: string[] = [];
    for (const [at, word] of words.entries()) {
      const [prefix = ''] = operator.exec(word) ?? redirection.exec(word) ?? [];
      const rest = word.slice(prefix.length);
      const isPlain = (prefix !== '' && rest === '') || (!specialInWord.test(rest) && this.#isPlain(rest));
      const before = [...words.slice(0, at).map(syntaxOf), prefix].join(' ');
      parts.push(prefix + (isPlain ? this.#fill(rest) : this.#asText(this.#fill(rest), before)));
    }
    return parts.join(' ');
  }

  #isPlain(text: string): boolean {
    return [...text.matchAll(valueMark)].every(([, index]) => isPlainForCmd(this.#values[Number(index)] ?? ''));
  }

  #fill(text: string): string {
    return text.replace(valueMark, (_, index: string) => escapePercent(this.#values[Number(index)] ?? ''));
  }

  /**
   * Escapes literal text. `echo` would print quotes, so it gets carets instead, which are safe unless a pipe causes the
   * line to be parsed again.
   */
  #asText(text: string, before: string): string {
    const isEchoed = !this.#hasPipe && /(?:^|&)\s*@?echo\s[^&<>]*$/i.test(before.replace(/"[^"]*"|\^./g, '_'));
    return isEchoed ? text.replace(/[&|<>^"()]/g, '^$&') : quoted(text);
  }
}

/** Reduces a word to the part that affects how later words are parsed. */
const syntaxOf = (word: string): string =>
  operator.test(word) || redirection.test(word) || !specialInWord.test(word) ? word : '_';
