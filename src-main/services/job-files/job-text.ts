import {
  isCollection,
  isMap,
  isScalar,
  isSeq,
  LineCounter,
  parseDocument,
  visit,
  type Document,
  type Node,
  type YAMLError,
  type YAMLMap,
} from 'yaml';
import { FailureError, usage } from '../../../shared/domain/failure.ts';

/** What stands in a text; null for a key alone. Numbers and the like are as they were typed: `1.10` is not 1.1. */
export type TextValue = string | null | readonly TextValue[] | { readonly [key: string]: TextValue };

export interface TextEntry {
  readonly key: string;
  readonly value: TextValue;
  /** What stands below the key. */
  readonly entries: readonly TextEntry[];
  /** From 1. */
  readonly line: number;
  /** If the value is a list, the line of each item. */
  readonly itemLines?: readonly number[];
}

/** Says where in a text something is wrong. */
export type Place = (line: number) => string;

export const placeIn = (name: string | undefined): Place =>
  name === undefined ? (line) => `Line ${line}` : (line) => `${name}, line ${line}`;

/** The keys and values of a text in YAML or JSON. Throws `bad-input`, naming the line. */
export function entriesOf(saved: string, place: Place): readonly TextEntry[] {
  const text = saved.replace(/^\uFEFF/, '').replace(/\r\n?/g, '\n');
  const lines = new LineCounter();
  const document = parseDocument(text, { schema: 'failsafe', lineCounter: lines, prettyErrors: false });
  const lineAt = (offset: number): number => Math.max(1, lines.linePos(offset).line);
  const lineOf = (node: Node | null): number => lineAt(node?.range?.[0] ?? 0);
  const [error] = document.errors;
  if (error !== undefined) {
    const line = lineAt(causeOf(error, document, text));
    throw usage(`${place(line)}: ${sentence(error.message)}`, hintFor(text.split('\n')[line - 1] ?? ''));
  }
  if (!isMap<Node, Node | null>(document.contents))
    throw usage(
      `${place(lineOf(document.contents))}: this is no job.`,
      'Give a key and a value a line, such as: command: echo hello',
    );
  const below = (map: YAMLMap<Node, Node | null>): readonly TextEntry[] =>
    map.items.map(({ key, value }) => {
      const line = lineOf(key);
      // The parts are read first, so that an error names the innermost line.
      const entries = isMap<Node, Node | null>(value) ? below(value) : [];
      const items = isSeq<Node>(value) ? value.items : [];
      for (const item of items) valueOf(item, document, place(lineOf(item)));
      return {
        ...{ key: isScalar(key) ? String(key.value) : key.toString(), line, entries, itemLines: items.map(lineOf) },
        value: valueOf(value, document, place(line)),
      };
    });
  return below(document.contents);
}

/** The offset of the mistake behind a syntax error, which the parser may notice lines later or blame on the line before. */
function causeOf({ code, message, pos: [from] }: YAMLError, document: Document, text: string): number {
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

/** Throws whatever fails with a place before its message, which is chosen by that message. */
export async function at<Value>(
  place: (message: string) => string,
  work: () => Value | Promise<Value>,
): Promise<Value> {
  try {
    return await work();
  } catch (error) {
    throw placed(error, place);
  }
}

/** Reads an entry. A failure names the line of the list item or nested key that causes it, or else that of the entry. */
export function readEntry<Value>(entry: TextEntry, place: Place, read: (entry: TextEntry) => Value): Value {
  const failsAlike = (value: TextValue, message: string): boolean => {
    try {
      read({ ...entry, value });
      return false;
    } catch (error) {
      return error instanceof FailureError && error.failure.message === message;
    }
  };
  try {
    return read(entry);
  } catch (error) {
    const items = Array.isArray(entry.value) ? (entry.value as readonly TextValue[]) : [];
    const parts = [
      ...items.map((item, index) => ({ line: entry.itemLines?.[index], value: [item] })),
      ...entry.entries.map(({ key, line, value }) => ({ line, value: { [key]: value } })),
    ];
    throw placed(error, (message) => {
      // What fails without any of its parts, such as an unknown key, is not their fault.
      const part = failsAlike([], message) ? undefined : parts.find(({ value }) => failsAlike(value, message));
      return place(part?.line ?? entry.line);
    });
  }
}

function placed(error: unknown, place: (message: string) => string): unknown {
  if (!(error instanceof FailureError)) return error;
  const { message } = error.failure;
  return new FailureError({ ...error.failure, message: `${place(message)}: ${sentence(message)}` }, { cause: error });
}

function valueOf(node: Node | null, document: Document, place: string): TextValue {
  try {
    return (node?.toJS(document) ?? '') as TextValue;
  } catch {
    // A name after “*” that nothing has, or one that makes the text endless.
    throw usage(`${place}: “${node?.toString() ?? ''}” refers to something that is not there.`, quoteHint);
  }
}

const quoteHint = "Put quotes around a value that begins with one of * { [ & ! % @ `, such as '*.png'.";

const hintFor = (line: string): string =>
  /^\s*(-|[\w-]+:)\s+[*{[&!%@`]/.test(line) ? quoteHint : 'Give a key and a value a line, such as: command: echo hello';

const sentence = (message: string): string => (/[.!?]$/.test(message) ? message : `${message}.`);
