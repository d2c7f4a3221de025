/**
 * The history format: client operations and their results as JSON lines, one operation per line. It is self-contained,
 * so an external checker can verify it without any of the product's code.
 */
export type Scalar = string | number | boolean | null;
export type Fields = Readonly<Record<string, Scalar>>;

/**
 * One operation of one client. Times are milliseconds on a single clock for the whole history.
 *
 * Kinds with a sequential model (see models.ts):
 * `get` → `{value}`; `put {value}`; `append {value}`; `delete`; `cas {expected, value}` → `{swapped}`;
 * `acquire` → `{token}` or `{held: true}`; `release {token}` → `{released}`. An absent value is `null`.
 * Other kinds are allowed, and are left to other checkers.
 */
export interface Operation {
  readonly client: string;
  readonly kind: string;
  readonly key: string;
  readonly arguments: Fields;
  /** Null: the outcome is unknown; it may take effect at any time after `start`, or never. */
  readonly result: Fields | null;
  readonly start: number;
  /** Null exactly when `result` is. */
  readonly end: number | null;
  /**
   * The position in the replicated log that the reply reports: a write's own position, or the position that a read
   * observed.
   */
  readonly index?: number;
}

const lineCharsMax = 1_000_000;

export const writeHistory = (operations: readonly Operation[]): string =>
  operations.map((operation) => `${JSON.stringify(operation)}\n`).join('');

/** Parses the output of `writeHistory`. Throws with the line number if a line is not a valid operation. */
export function readHistory(text: string): Operation[] {
  return text
    .split('\n')
    .map((line, index) => ({ line: line.trim(), number: index + 1 }))
    .filter(({ line }) => line !== '')
    .map(({ line, number }) => readOperation(line, number));
}

function readOperation(line: string, number: number): Operation {
  const invalid = (why: string): Error => new Error(`line ${number} is not an operation: ${why}`);
  if (line.length > lineCharsMax) throw invalid(`it has more than ${lineCharsMax} characters`);
  let parsed: unknown;
  try {
    parsed = JSON.parse(line);
  } catch (cause) {
    throw new Error(`line ${number} is not JSON`, { cause });
  }
  if (!isRecord(parsed)) throw invalid('it is not an object');
  const { client, kind, key, arguments: args, result, start, end, index } = parsed;
  if (typeof client !== 'string' || typeof kind !== 'string' || typeof key !== 'string')
    throw invalid('client, kind and key must be text');
  if (!isFields(args)) throw invalid('arguments must be an object of plain values');
  if (result !== null && !isFields(result)) throw invalid('result must be an object of plain values, or null');
  if (typeof start !== 'number' || !(end === null || (typeof end === 'number' && end >= start)))
    throw invalid('start must be a number, and end a number not before it, or null');
  if ((end === null) !== (result === null)) throw invalid('an unknown outcome has neither result nor end');
  if (index !== undefined && !Number.isSafeInteger(index)) throw invalid('index must be a whole number');
  const operation = { client, kind, key, arguments: args, result, start, end };
  return typeof index === 'number' ? { ...operation, index } : operation;
}

const isRecord = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const isFields = (value: unknown): value is Fields =>
  isRecord(value) && Object.values(value).every((field) => field === null || typeof field !== 'object');
