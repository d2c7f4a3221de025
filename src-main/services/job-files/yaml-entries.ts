import {
  isAlias,
  isCollection,
  isMap,
  isScalar,
  isSeq,
  LineCounter,
  visit,
  type Document,
  type Node,
  type YAMLError,
} from 'yaml';
import { FailureError, usageError } from '../../../shared/domain/failure.ts';
import { english, isSameText, phrase, storedText, type Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { parseYaml, YamlLimitError } from '../common/yaml-document.ts';

/**
 * A value in a job file; empty for a key without a value. Scalars stay strings as written, so `1.10` does not become
 * 1.1.
 */
export type JobFileValue = string | readonly JobFileValue[] | { readonly [key: string]: JobFileValue };

export interface JobFileEntry {
  readonly key: string;
  readonly value: JobFileValue;
  /** The entries nested under this key. */
  readonly entries: readonly JobFileEntry[];
  /** The 1-based line number. */
  readonly line: number;
  /** If the value is a list, the line of each item. */
  readonly itemLines?: readonly number[];
}

/** How much of a value an error message shows. */
const shownCharsMax = 100;

/** Formats a line number as the location prefix of an error message. */
export type LineLocator = (line: number) => Text;

export const lineLocatorFor = (name: string | undefined): LineLocator =>
  name === undefined ? (line) => msg('jobFile.line', { line }) : (line) => msg('jobFile.fileAndLine', { name, line });

/** Parses YAML or JSON into entries with line numbers. Throws `bad-input`, naming the line. */
export function parseJobFileEntries(source: string, locate: LineLocator): readonly JobFileEntry[] {
  const text = source.replace(/^\uFEFF/, '').replace(/\r\n?/g, '\n');
  const lines = new LineCounter();
  const lineAt = (offset: number): number => Math.max(1, lines.linePos(offset).line);
  const lineOf = (node: Node | null): number => lineAt(node?.range?.[0] ?? 0);
  const document = parseWithinLimits(text, lines, (offset) => locate(lineAt(offset)));
  const [error] = document.errors;
  if (error !== undefined) {
    const line = lineAt(errorOffset(error, document, text));
    throw usageError(
      phrase`${locate(line)}: ${sentence(storedText(error.message))}`,
      hintFor(text.split('\n')[line - 1] ?? ''),
    );
  }
  if (!isMap<Node, Node | null>(document.contents))
    throw usageError(
      msg('jobFile.notAJob', { place: locate(lineOf(document.contents)) }),
      msg('jobFile.oneKeyPerLine'),
    );
  const sourceOf = (node: Node): string => text.slice(node.range?.[0], node.range?.[1]).slice(0, shownCharsMax);
  const read = (node: Node | null): Pick<JobFileEntry, 'value' | 'entries'> => {
    if (isAlias(node))
      throw usageError(
        msg('jobFile.undefinedAlias', { place: locate(lineOf(node)), alias: sourceOf(node) }),
        quoteHint,
      );
    if (isSeq<Node>(node)) return { value: node.items.map((item) => read(item).value), entries: [] };
    if (!isMap<Node, Node | null>(node))
      return { value: isScalar<string | null>(node) ? (node.value ?? '') : '', entries: [] };
    const entries = node.items.map(({ key, value }) => ({
      key: isScalar(key) ? String(key.value) : sourceOf(key),
      line: lineOf(key),
      itemLines: isSeq<Node>(value) ? value.items.map(lineOf) : [],
      ...read(value),
    }));
    return { value: Object.fromEntries(entries.map(({ key, value }) => [key, value])), entries };
  };
  return read(document.contents).entries;
}

function parseWithinLimits(text: string, lineCounter: LineCounter, placeOf: (offset: number) => Text): Document {
  try {
    return parseYaml(text, { schema: 'failsafe', lineCounter });
  } catch (error) {
    if (!(error instanceof YamlLimitError)) throw error;
    throw usageError(phrase`${placeOf(error.offset)}: ${sentence(error.reason)}`, msg('jobFile.simplify'));
  }
}

/** The offset of the mistake behind a syntax error, which the parser may notice lines later or blame on the line before. */
function errorOffset({ code, message, pos: [from] }: YAMLError, document: Document, text: string): number {
  // A key that is indented too far continues the value above it.
  const indented = code === 'BLOCK_AS_IMPLICIT_KEY' ? /^(?:(?!: ).)*\n\s*/.exec(text.slice(from)) : null;
  if (indented !== null) return from + indented[0].length;
  if (!/closing|end with/.test(message)) return from;
  let opening = from;
  visit(document, {
    Value(_, node) {
      const [start = 0, valueEnd = 0, end = 0] = node.range ?? [];
      const source = text.slice(start, valueEnd).trim();
      const isOpen = /^[[{'"]/.test(source) && !/^(?:\[.*\]|\{.*\}|(['"]).*\1)$/s.test(source);
      const isBlock = isCollection(node) && (node.flow !== true || !/^[[{]/.test(source));
      if (isOpen && !isBlock && start <= from && text.slice(end, from).trim() === '') opening = start;
    },
  });
  return opening;
}

/** Runs `work` and prefixes a failure's message with a location, which `locate` derives from that message. */
export async function withErrorLocation<Value>(
  locate: (message: Text) => Text,
  work: () => Value | Promise<Value>,
): Promise<Value> {
  try {
    return await work();
  } catch (error) {
    throw addLocation(error, locate);
  }
}

/** Reads an entry. A failure names the line of the list item or nested key that causes it, or else that of the entry. */
export function readEntry<Value>(
  entry: JobFileEntry,
  locate: LineLocator,
  read: (entry: JobFileEntry) => Value,
): Value {
  const failsAlike = (value: JobFileValue, message: Text): boolean => {
    try {
      read({ ...entry, value });
      return false;
    } catch (error) {
      return error instanceof FailureError && isSameText(error.failure.message, message);
    }
  };
  try {
    return read(entry);
  } catch (error) {
    const items = Array.isArray(entry.value) ? (entry.value as readonly JobFileValue[]) : [];
    const parts = [
      ...items.map((item, index) => ({ line: entry.itemLines?.[index], value: [item] })),
      ...entry.entries.map(({ key, line, value }) => ({ line, value: { [key]: value } })),
    ];
    throw addLocation(error, (message) => {
      // An error that also occurs with no items, such as an unknown key, belongs to the entry itself.
      const part = failsAlike([], message) ? undefined : parts.find(({ value }) => failsAlike(value, message));
      return locate(part?.line ?? entry.line);
    });
  }
}

function addLocation(error: unknown, locate: (message: Text) => Text): unknown {
  if (!(error instanceof FailureError)) return error;
  const { message } = error.failure;
  return new FailureError(
    { ...error.failure, message: phrase`${locate(message)}: ${sentence(message)}` },
    { cause: error },
  );
}

const quoteHint = msg('jobFile.quoteSpecialValues', { signs: '* { [ & ! % @ `' });

const hintFor = (line: string): Text =>
  /^\s*(-|[\w-]+:)\s+[*{[&!%@`]/.test(line) ? quoteHint : msg('jobFile.oneKeyPerLine');

const sentence = (message: Text): Text => (/[.!?]$/.test(english(message)) ? message : phrase`${message}.`);
