/** Quotes the values in a PowerShell script, each for its syntactic context (about_Quoting_Rules, about_Parsing). */
import { valueMark, type CommandValues } from './command-values.ts';
import { Scanner } from './text-scanner.ts';

const mark = new RegExp(valueMark.source, 'y');
const plain = /^[\p{L}\p{N}\p{M}_./\\][\p{L}\p{N}\p{M}_./\\:-]*$/u;
/** A number that PowerShell prints as it was written, unlike `007`, `1.10` or `1kb`. */
const exactNumber = /^-?(?:0|[1-9]\d{0,14})(?:\.\d{0,5}[1-9])?$/;
const numberLike = /^\.?\d(?:[\d.]*(?:e-?\d+)?|x[\da-f]+|b[01]+)[a-z]{0,2}(?:[kmgtp]b)?$/i;

/** PowerShell treats typographic quotes like plain ones. */
const inSingleQuotes = (value: string): string => value.replace(/['‘’‚‛]/g, '$&$&');
const inDoubleQuotes = (value: string): string => value.replace(/[`$"“”„]/g, '`$&');
const quoted = (value: string): string => `'${inSingleQuotes(value)}'`;
const escaped = (value: string): string =>
  value
    .replace(/[^\p{L}\p{N}\p{M}_./\\\n\r]/gu, '`$&')
    .replaceAll('\n', '`n')
    .replaceAll('\r', '`r');

/** Quotes the values marked in `script`. Throws `bad-input` for a value that cannot be made safe in its context. */
export function quoteForPowerShell(script: string, values: CommandValues): void {
  const input = new Scanner(script);
  while (!input.isDone) {
    const comment = input.take(/<#.*?(?:#>|$)|(?<![^\s;|&(){}'"])#[^\r\n]*/sy);
    const verbatim = comment === null ? input.take(/(?<!\S)--%\s[^\r\n|]*|\$\{[^}]*\}?|`\0\d+\0/y) : null;
    if (comment !== null) values.encode(comment, (value) => value.replace(/[\r\n#>]/g, ' '));
    else if (verbatim !== null)
      values.require(verbatim, (value) => plain.test(value), verbatim.split(/[\s\0]/, 1)[0] ?? '');
    else if (input.sees(/@['‘’‚‛"“”„][ \t]*[\r\n]/y)) hereString(input, values);
    else if (input.sees(/['‘’‚‛]/y)) singleQuoted(input, values);
    else if (input.sees(/["“”„]/y)) doubleQuoted(input, values);
    else if (input.sees(mark)) unquoted(input, values);
    else if (input.take(/`./sy) === null) input.next();
  }
}

function singleQuoted(input: Scanner, values: CommandValues): void {
  input.next();
  guardOption(input, values);
  values.encode(input.take(/(?:[^'‘’‚‛]|['‘’‚‛]{2})*/y) ?? '', inSingleQuotes);
  input.next();
}

function doubleQuoted(input: Scanner, values: CommandValues): void {
  input.next();
  guardOption(input, values);
  while (!input.isDone && input.take(/["“”„](?!["“”„])/y) === null)
    if (input.take(/["“”„]{2}/y) === null) expandedPart(input, values);
}

function expandedPart(input: Scanner, values: CommandValues): void {
  if (input.sees(/\$\(/y)) return subexpression(input, values);
  const verbatim = input.take(/\$\{[^}]*\}?|`\0\d+\0/y);
  if (verbatim !== null) return values.require(verbatim, (value) => plain.test(value), '${…}');
  // In "$dir{name}" the value would become part of the variable's name.
  const separator = input.sees(/(?<=\$[\w:]+)/y) ? '$()' : '';
  const part = input.take(mark) ?? input.take(/`./sy) ?? input.next();
  values.encode(part, (value) => separator + inDoubleQuotes(value));
}

/** In a string, PowerShell finds the end of `$(…)` by counting parentheses, and strips a layer from double quotes. */
function subexpression(input: Scanner, values: CommandValues): void {
  const end = input.closing(input.at + 1, '(', ')');
  const script = input.text.slice(input.at + 2, end);
  input.at = end + 1;
  const isSafe = (value: string): boolean =>
    value === '' ? !script.includes('"') : !/[()]/.test(value.replace(/\([^()]*\)/g, '')) && !/[`"“”„]/.test(value);
  values.require(script, isSafe, '"$(…)"');
  quoteForPowerShell(script.replace(/[`"]"/g, '"'), values);
}

function hereString(input: Scanner, values: CommandValues): void {
  const isExpanded = input.sees(/@["“”„]/y);
  const end = isExpanded ? /[\r\n]["“”„]@/ : /[\r\n]['‘’‚‛]@/;
  const rest = input.text.slice(input.at + 2);
  const body = rest.slice(0, end.exec(rest)?.index);
  input.at += body.length + 5;
  for (const inner = new Scanner(body); isExpanded && !inner.isDone;) expandedPart(inner, values);
  const isIntact = !end.test(values.fill(body));
  values.require(body, () => isIntact, isExpanded ? '@"…"@' : "@'…'@");
}

function guardOption(input: Scanner, values: CommandValues): void {
  const from = input.at;
  values.guardOption(input.take(mark) ?? '');
  input.at = from;
}

function unquoted(input: Scanner, values: CommandValues): void {
  const before = input.text.slice(0, input.at);
  // The part of the same argument that precedes the value. `$x=` and `-Path:` are separate tokens.
  const prefix = /[^\s;|&(){},>]*$/.exec(before)?.[0].replace(/^(?:\$[\w:]+[-+*]?=|-\w+:|=)/, '') ?? '';
  const isAfterVariable = /\$[\w:]+$/.test(prefix);
  const found = input.take(mark) ?? '';
  if (prefix === '') values.guardOption(found);
  // PowerShell uses an unquoted argument with variables as a format string, and forgets to escape quoted braces.
  if (prefix.includes('$')) values.require(found, (value) => !/[{}]/.test(value), prefix.replace(valueMark, '…'));
  if (prefix === '' && !input.sees(/[^\s;|&(){},]/y)) return values.encode(found, (value) => wholeToken(value, before));
  if (prefix !== '' && !prefix.startsWith('\0'))
    return values.encode(found, (value) => (plain.test(value) && !isAfterVariable ? value : quoted(value)));
  // A quote at the start of an argument would end it early: 'a b'.txt reads a property. An escaped blank there is dropped.
  values.require(
    found,
    (value) => !/^\s/.test(value),
    '…'.concat(input.text.slice(input.at).split(/[\s\0]/, 1)[0] ?? ''),
  );
  values.encode(found, (value) => (plain.test(value) || exactNumber.test(value) ? value : escaped(value)));
}

function wholeToken(value: string, before: string): string {
  if (exactNumber.test(value)) return value;
  const isBare = plain.test(value) && !numberLike.test(value);
  // As in a POSIX shell, a value at the start of a statement names a program.
  if (/(?:^|[;|{]|&&|(?<!`)\n)[ \t]*$/.test(before)) return isBare ? value : `& ${quoted(value)}`;
  // In an expression, a bare word would be run as a command.
  const isExpression =
    /(?:[=(,+]|\s(?:-[ci]?(?:eq|ne|[lg][te]|(?:not)?(?:like|match|in|contains))|in|return))\s*$/i.test(before);
  return isBare && !isExpression ? value : quoted(value);
}
