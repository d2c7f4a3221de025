/**
 * Quotes the values in a POSIX shell script, each for its syntactic context (POSIX.1-2024, Shell Command Language, 2.2
 * to 2.7, and the extensions that bash, ksh and zsh share). Only the author's text is parsed; values remain marks until
 * the end.
 */
import { valueMark, type CommandValues } from './command-values.ts';
import { Scanner } from './text-scanner.ts';

/** Called with each simple command, whose arguments may be scripts themselves. */
type OnCommand = (argv: readonly string[]) => void;

interface Word {
  /** The argument as a process would receive it, with `_` for the results of expansions. */
  text: string;
  readonly isCommandName: boolean;
  /** Applied when the command is complete, since a nested shell has to quote first. */
  readonly encoders: (() => void)[];
}

interface HereDocument {
  readonly delimiter: string;
  readonly isQuoted: boolean;
  readonly stripsTabs: boolean;
}

const mark = new RegExp(valueMark.source, 'y');
const plain = /^[\p{L}\p{N}\p{M}_@%+:,./-][\p{L}\p{N}\p{M}_@%+:,./=-]*$/u;
const reservedWord = /^(?:if|then|elif|else|fi|while|until|do|done|case|esac|for|in|select|function|time|[!{}])$/;
const beforeCommandName = /^(?:(?:if|then|elif|else|while|until|do|time|[!{])$|\w+=)/;
const comparison = /^-(?:eq|ne|lt|le|gt|ge)$/;

const inSingleQuotes = (value: string): string => value.replaceAll("'", `'\\''`);
const inDoubleQuotes = (value: string): string => value.replace(/[\\"$`]/g, '\\$&');
const inHereDocument = (value: string): string => value.replace(/[\\$`]/g, '\\$&');
/** `\'` would end the string in shells that do not know `$'…'`. */
const inDollarQuotes = (value: string): string => value.replaceAll('\\', '\\\\').replaceAll("'", '\\047');
const newWord = (isCommandName = false): Word => ({ text: '', isCommandName, encoders: [] });

/** Quotes the values marked in `script`. Throws `bad-input` for a value that cannot be made safe in its context. */
export function quoteForPosix(script: string, values: CommandValues, onCommand: OnCommand): void {
  new Parser(script, values, onCommand).commands();
}

class Parser {
  readonly #in: Scanner;
  readonly #values: CommandValues;
  readonly #onCommand: OnCommand;
  readonly #hereDocuments: HereDocument[] = [];

  constructor(script: string, values: CommandValues, onCommand: OnCommand) {
    this.#in = new Scanner(script);
    this.#values = values;
    this.#onCommand = onCommand;
  }

  /**
   * Parses commands up to the end of the script or, in a substitution, up to its `)`. Patterns of `case` also end with
   * `)`.
   */
  commands(isSubstitution = false): void {
    const open: string[] = [];
    const words: Word[] = [];
    while (!this.#in.isDone) {
      if (this.#skipsOtherThanWord()) continue;
      const operator = this.#in.take(/[\n;&|()]/y);
      if (operator === null) {
        const word = this.#word(words.every(({ text }) => beforeCommandName.test(text)));
        words.push(word);
        if (word.isCommandName && word.text === 'case') open.push('case');
        if (word.isCommandName && word.text === 'esac') open.pop();
        continue;
      }
      this.#finish(words.splice(0));
      if (operator === '\n') for (const document of this.#hereDocuments.splice(0)) this.#hereDocument(document);
      if (operator === '(') open.push('(');
      if (operator === ')' && open.length === 0 && isSubstitution) return;
      if (operator === ')' && open.at(-1) === '(') open.pop();
    }
    this.#finish(words);
  }

  /**
   * Skips blanks, comments, `((…))`, process substitutions and redirection operators. Returns whether it skipped
   * anything.
   */
  #skipsOtherThanWord(): boolean {
    const from = this.#in.at;
    const comment = this.#in.take(/#[^\n]*/y);
    if (comment !== null) this.#values.encode(comment, (value) => value.replace(/[\n'"`()\\]/g, ' '));
    else if (this.#in.take(/[<>]\(/y) !== null) this.commands(true);
    else if (this.#in.sees(/<<(?!<)/y)) this.#hereDocumentOperator();
    else if (!this.#skipsArithmetic()) this.#in.take(/[ \t]+|\\\n|<<<|[<>][&|]?/y);
    return this.#in.at > from;
  }

  #finish(words: readonly Word[]): void {
    const argv = words.map(({ text }) => text);
    const command = argv.slice(words.findLastIndex(({ isCommandName }) => isCommandName));
    // bash evaluates these as arithmetic even in quotes, and runs the substitutions in `a[$(…)]`.
    const evaluated = argv.filter(
      (word, at) =>
        command[0] === 'let' ||
        [argv[at - 1], argv[at + 1]].some((beside) => comparison.test(beside ?? '')) ||
        /^\w+\[[^\]]*\0/.test(word),
    );
    this.#values.require(evaluated.join(' '), (value) => !/\[.*[$`]|[$`].*\]|\$\(|`/s.test(value), '$((…))');
    this.#onCommand(command);
    for (const { encoders } of words) for (const encode of encoders) encode();
  }

  #word(isCommandName: boolean): Word {
    const word = newWord(isCommandName);
    while (!this.#in.isDone && !this.#in.sees(/[ \t\n;&|()<>]/y)) this.#unquotedPart(word);
    return word;
  }

  #unquotedPart(word: Word): void {
    if (this.#in.sees(/\\?\0\d+\0/y)) this.#unquotedValue(word);
    else if (this.#in.take(/\\/y) !== null) word.text += this.#in.next().replace('\n', '');
    else if (this.#in.take(/'/y) !== null) this.#singleQuoted(word);
    else if (this.#in.take(/\$'/y) !== null) this.#dollarQuoted(word);
    else if (this.#in.take(/\$?"/y) !== null) this.#expandedText(word, false);
    else if (this.#skipsExpansion('unquoted')) word.text += '_';
    else word.text += this.#in.next();
  }

  #unquotedValue(word: Word): void {
    // A line break turns a backslash before the value into a line continuation, which escapes nothing.
    const prefix = this.#in.take(/\\/y) === null ? '' : '\n';
    const isAfterName = this.#isAfterVariable();
    const isInBraces = word.text.includes('{');
    const isCommandName = word.isCommandName && !word.text.includes('=');
    const isBeforeRedirection = this.#in.sees(/\0\d+\0[<>]/y);
    const isSyntax = (value: string): boolean =>
      isAfterName ||
      (isInBraces && value.includes(',')) ||
      (isCommandName && (value.includes('=') || reservedWord.test(value))) ||
      (isBeforeRedirection && /^\d+$/.test(value));
    this.#value(word, (value) =>
      plain.test(value) && !isSyntax(value) ? value : `${prefix}'${inSingleQuotes(value)}'`,
    );
  }

  /** In `$dir{name}` the value would become part of the variable's name. */
  #isAfterVariable(): boolean {
    return this.#in.sees(/(?<=(?<!\\)\$[A-Za-z_]\w*)/y);
  }

  #value(word: Word, encode: (value: string) => string): void {
    const found = this.#in.take(mark) ?? '';
    const isStart = word.text === '' || (word.isCommandName && /^\w+=$/.test(word.text));
    word.text += found;
    word.encoders.push(() => {
      if (isStart) this.#values.guardOption(found);
      this.#values.encode(found, encode);
    });
  }

  #singleQuoted(word: Word): void {
    while (!this.#in.isDone && this.#in.take(/'/y) === null) {
      if (this.#in.sees(mark)) this.#value(word, inSingleQuotes);
      else word.text += this.#in.next();
    }
  }

  #dollarQuoted(word: Word): void {
    while (!this.#in.isDone && this.#in.take(/'/y) === null) {
      if (this.#in.sees(mark)) this.#value(word, inDollarQuotes);
      else if (this.#in.take(/\\(?=\0)/y) !== null) this.#value(word, (value) => `\\${inDollarQuotes(value)}`);
      else word.text += this.#in.take(/\\./sy) ?? this.#in.next();
    }
  }

  /** Parses up to the closing double quote, or the whole body of a here-document. */
  #expandedText(word: Word, isDocument: boolean): void {
    const escape = isDocument ? inHereDocument : inDoubleQuotes;
    while (!this.#in.isDone && (isDocument || this.#in.take(/"/y) === null)) {
      if (this.#in.sees(mark)) {
        const separator = !this.#isAfterVariable() ? '' : isDocument ? '$()' : '""';
        this.#value(word, (value) => separator + escape(value));
      } else if (this.#in.take(/\\(?=\0)/y) !== null) {
        word.text += '\\';
        this.#value(word, (value) => (/^\w/.test(value) ? '' : '\\') + escape(value));
      } else if (this.#in.take(/\\(?=[\\"$`\n])/y) !== null) word.text += this.#in.next().replace('\n', '');
      else if (this.#skipsExpansion(isDocument ? 'document' : 'quoted')) word.text += '_';
      else word.text += this.#in.next();
    }
  }

  #skipsExpansion(context: 'unquoted' | 'quoted' | 'document'): boolean {
    const from = this.#in.at;
    if (this.#in.take(/`/y) !== null) this.#backticks(context === 'quoted');
    else if (this.#in.take(/\$\{/y) !== null) this.#parameter(context !== 'unquoted');
    else if (this.#in.take(/\$(?=\[)/y) !== null) this.#arithmeticUpTo(this.#in.closing(this.#in.at, '[', ']'));
    else if (this.#in.take(/\$(?=\()/y) === null) this.#in.take(/\$[$#]/y);
    else if (!this.#skipsArithmetic()) {
      this.#in.next();
      this.commands(true);
    }
    return this.#in.at > from;
  }

  /** The shell removes one layer of backslashes, and then parses what is left as a script. */
  #backticks(isQuoted: boolean): void {
    const body = this.#in.take(/(?:\\.|[^\\`])*/sy) ?? '';
    this.#in.next();
    const special = isQuoted ? /[\\`$"]/g : /[\\`$]/g;
    const script = body.replace(/\\(.)/gs, (pair, escaped: string) => {
      if (escaped === '\0') this.#values.require(body, (value) => plain.test(value), '`…`');
      return escaped.search(special) === 0 ? escaped : pair;
    });
    quoteForPosix(script, this.#values, this.#onCommand);
    this.#values.encode(body, (value) => value.replace(special, '\\$&'));
  }

  /**
   * Parses `${…}`. Shells disagree about much of the quoting inside it, so values are limited to what all of them read
   * alike.
   */
  #parameter(isQuoted: boolean): void {
    const operator = this.#in.take(/(?:\w+(?:\[[@*\w]+\])?|[@*])(?::?[-=+?]|[#%/])/y)?.at(-1);
    const word = { ...newWord(), text: '_' };
    while (!this.#in.isDone && this.#in.take(/\}/y) === null) {
      if (!isQuoted || !this.#in.sees(/['\0]/y)) this.#unquotedPart(word);
      else if (this.#in.sees(mark)) this.#value(word, inDoubleQuotes);
      else this.#in.next();
    }
    const isSafe = (value: string): boolean => {
      // Without an operator the value is a name, an index or an offset.
      if (operator === undefined) return /^-?\w+$/.test(value);
      if (/[<>]\(/.test(value) || (operator === '/' && /[/&]/.test(value))) return false;
      return !isQuoted || !('#%/'.includes(operator) ? /[^\p{L}\p{N}\p{M} _@+:,./=-]/u : /[\\"'{}\n]/).test(value);
    };
    this.#values.require(word.text, isSafe, '${…}');
    for (const encode of word.encoders) encode();
  }

  /** Skips `((…))`, unless the parentheses close separately, which makes them two subshells. */
  #skipsArithmetic(): boolean {
    if (!this.#in.sees(/\(\(/y)) return false;
    const end = this.#in.closing(this.#in.at + 1, '(', ')') + 1;
    if (this.#in.text[end] !== ')') return false;
    this.#arithmeticUpTo(end);
    return true;
  }

  /** Quotes protect nothing in an arithmetic expression, so only numeric values are allowed. */
  #arithmeticUpTo(end: number): void {
    while (this.#in.at < end) {
      if (this.#skipsExpansion('quoted')) continue;
      const isWholeNumber = this.#in.sees(/(?<![\w#.\0])/y);
      const found = this.#in.take(mark) ?? this.#in.next();
      this.#values.require(found, (value) => /^(?:[\d.+*/% -]+|0x[\da-f]+)$/i.test(value), '$((…))');
      // The shell would read 010 as octal.
      if (isWholeNumber) this.#values.encode(found, (value) => value.replace(/^0+(?=\d+$)/, ''));
    }
    this.#in.at = end + 1;
  }

  #hereDocumentOperator(): void {
    const stripsTabs = this.#in.take(/<<-?[ \t]*/y)?.includes('-') === true;
    const from = this.#in.at;
    const delimiter = this.#word(false).text;
    this.#values.require(delimiter, (value) => /^\w+$/.test(value), '<<');
    const isQuoted = /['"\\]/.test(this.#in.text.slice(from, this.#in.at));
    this.#hereDocuments.push({ delimiter, isQuoted, stripsTabs });
  }

  #hereDocument({ delimiter, isQuoted, stripsTabs }: HereDocument): void {
    const stripped = (line: string): string => (stripsTabs ? line.replace(/^\t+/, '') : line);
    const lines: string[] = [];
    while (!this.#in.isDone) {
      const line = stripped(this.#in.take(/[^\n]*/y) ?? '');
      this.#in.next();
      if (line === delimiter) break;
      lines.push(line);
    }
    if (!isQuoted) {
      const body = { ...newWord(), text: '_' };
      new Parser(lines.join('\n'), this.#values, this.#onCommand).#expandedText(body, true);
      for (const encode of body.encoders) encode();
      // Most shells join continued lines first, also inside the quotes of a substitution.
      this.#values.require(lines.join(''), (value) => !/(?<!\\)(?:\\\\)*\\\n/.test(value), `<<${delimiter}`);
    }
    const end = this.#values.fill(delimiter);
    // Inside `$(…)`, bash also treats `EOF)` as the end of the here-document.
    const isEnd = (line: string): boolean => line === end || (line.startsWith(end) && line.includes(')'));
    for (const line of lines) {
      const isIntact = this.#values
        .fill(line)
        .split('\n')
        .every((filled) => !isEnd(filled) && stripped(filled) === filled);
      this.#values.require(line, () => isIntact, `<<${end}`);
    }
  }
}
