/** Escapes the values that stand inside string literals in the code of `python -c`. Any other value is part of the code. */
import { assert } from '../../../shared/assert.ts';
import type { CommandValues } from './command-values.ts';
import { programName, takesOnlyText } from './shell-scripts.ts';

const interpreter = /^(?:py|(?:python|pypy)[\d.]*[tw]?)$/;
/** Options that take no value may come before `-c` in the same argument, as in `-Bc`. */
const codeOption = /^-[bBdEiIOPqRsSuvx]*c/;
const valueOption = /^-[bBdEiIOPqRsSuvx]*[WX]$/;
const moduleOption = /^-[bBdEiIOPqRsSuvx]*m/;

/** A string's start, a comment, a whole name so that its end is not taken for a prefix, or one character. */
const codeToken = /(?<prefix>[rbuft]{0,2})(?<quote>'''|"""|'|")|#[^\n]*|\w+|./isy;
/** A value with or without a backslash before it, an escape, a doubled brace, or one character. */
const stringToken = /\\?\0\d+\0|\\[^{}]|\{\{|./sy;
const formatToken = /\0\d+\0|./sy;

export function quoteForPython(argv: readonly string[], values: CommandValues): void {
  const code = inlineCodeIn(argv);
  if (code?.includes('\0') === true) new PythonCode(code, values).quote();
}

/** The interpreter may follow a wrapper, such as `uv run`. */
function inlineCodeIn(argv: readonly string[]): string | undefined {
  const program = argv.findIndex((word) => interpreter.test(programName(word)));
  if (program < 0 || takesOnlyText(argv)) return undefined;
  for (let at = program + 1; at < argv.length; at++) {
    const word = argv[at] ?? '';
    if (codeOption.test(word)) return word.replace(codeOption, '') || argv[at + 1];
    if (!/^-./.test(word) || word === '--' || moduleOption.test(word)) return undefined;
    if (valueOption.test(word)) at++;
  }
  return undefined;
}

interface StringLiteral {
  readonly quote: string;
  readonly isRaw: boolean;
  /** An f-string or a template string, in which braces enclose code. */
  readonly hasFields: boolean;
}

class PythonCode {
  readonly #code: string;
  readonly #values: CommandValues;
  #at = 0;

  constructor(code: string, values: CommandValues) {
    this.#code = code;
    this.#values = values;
  }

  quote(): void {
    while (this.#at < this.#code.length) this.#readCodeToken();
  }

  /** Reads a string as one token, and returns its start. */
  #readCodeToken(): string {
    const { 0: token, groups: { prefix = '', quote } = {} } = this.#read(codeToken);
    if (token.startsWith('#')) this.#values.require(token, (value) => !/[\r\n]/.test(value), '#');
    if (quote !== undefined) this.#readString({ quote, isRaw: /r/i.test(prefix), hasFields: /[ft]/i.test(prefix) });
    return token;
  }

  #readString(literal: StringLiteral): void {
    while (this.#at < this.#code.length && !this.#code.startsWith(literal.quote, this.#at)) {
      const [token] = this.#read(stringToken);
      if (token.includes('\0')) this.#escape(token, literal);
      else if (token === '{' && literal.hasFields) this.#readField();
    }
    this.#at += literal.quote.length;
  }

  /** Reads the rest of `{code:format}`. */
  #readField(): void {
    let depth = 0;
    while (this.#at < this.#code.length) {
      const token = this.#readCodeToken();
      if (depth === 0 && token === '}') return;
      if (depth === 0 && token === ':') return this.#readFormat();
      if (['(', '[', '{'].includes(token)) depth++;
      if ([')', ']', '}'].includes(token)) depth--;
    }
  }

  #readFormat(): void {
    while (this.#at < this.#code.length) {
      const [token] = this.#read(formatToken);
      if (token === '}') return;
      if (token === '{') this.#readField();
    }
  }

  #escape(token: string, { quote, isRaw, hasFields }: StringLiteral): void {
    if (isRaw) this.#values.require(token, (value) => fitsRawString(value, quote), `r${quote}…${quote}`);
    else if (token.startsWith('\\')) this.#values.require(token, (value) => escaped(value) === value, '\\');
    else this.#values.encode(token, escaped);
    if (hasFields) this.#values.encode(token, (value) => value.replace(/[{}]/g, '$&$&'));
  }

  #read(pattern: RegExp): RegExpExecArray {
    pattern.lastIndex = this.#at;
    const match = pattern.exec(this.#code);
    assert(match !== null, 'every pattern matches any character');
    this.#at = pattern.lastIndex;
    return match;
  }
}

const escaped = (value: string): string =>
  value
    .replace(/[\\'"]/g, '\\$&')
    .replaceAll('\n', '\\n')
    .replaceAll('\r', '\\r');

/** A raw string has no escapes, but a backslash still keeps the next quote from ending it. */
function fitsRawString(value: string, quote: string): boolean {
  const hasLineBreak = value.includes('\r') || (quote.length === 1 && value.includes('\n'));
  const mayEndString = value.includes(quote) || value.endsWith(quote.charAt(0));
  return !hasLineBreak && !mayEndString && !value.replaceAll('\\\\', '').endsWith('\\');
}
