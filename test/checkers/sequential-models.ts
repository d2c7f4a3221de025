import type { Operation, Scalar } from './history.ts';

/**
 * The sequential specification of one object. States are strings, so that checkers can compare and memoise them.
 * `anyState` stands for an unknown state at the start of a window of a longer history.
 */
export interface SequentialModel {
  readonly name: string;
  readonly kinds: ReadonlySet<string>;
  readonly initial: string;
  /**
   * Returns the state after the operation, or null if its result is impossible in `state`. An unknown (null) result
   * always fits.
   */
  step(state: string, operation: Operation): string | null;
  /** Whether the operation, given its result, leaves every state unchanged. */
  isRead(operation: Operation): boolean;
  /** Operations with a rank take effect in the order of their ranks, or not at all; null for those without. */
  rank(operation: Operation): number | null;
}

export const anyState = '?';
const absent = '-';

const present = (value: Scalar | undefined): string =>
  value === null || value === undefined ? absent : `=${String(value)}`;

/** A register or one key of a store: get, put, append, delete and compare-and-set (`cas`). */
export const keyValueModel: SequentialModel = {
  name: 'key-value',
  kinds: new Set(['get', 'put', 'append', 'delete', 'cas']),
  initial: absent,
  isRead: ({ kind, result }) => kind === 'get' || result?.['swapped'] === false,
  rank: () => null,
  step(state, { kind, arguments: args, result }) {
    switch (kind) {
      case 'get': {
        if (result === null) return state;
        const seen = present(result['value']);
        return state === anyState || state === seen ? seen : null;
      }
      case 'put':
        return present(args['value']);
      case 'delete':
        return absent;
      case 'append': {
        if (state === anyState) return anyState;
        return `=${state === absent ? '' : state.slice(1)}${String(args['value'])}`;
      }
      default:
        return compareAndSet(state, present(args['expected']), present(args['value']), result?.['swapped'] ?? null);
    }
  },
};

function compareAndSet(state: string, expected: string, value: string, swapped: Scalar): string | null {
  if (swapped === null) return state === expected ? value : state;
  if (state === anyState) return swapped === true ? value : anyState;
  if ((state === expected) !== swapped) return null;
  return swapped ? value : state;
}

/**
 * An exclusive lock with fencing tokens. It is granted only while free, with a token above all earlier ones, and is
 * freed by releasing the current token. A session's end is recorded as a `release` with an unknown outcome.
 */
export const lockModel: SequentialModel = {
  name: 'lock',
  kinds: new Set(['acquire', 'release']),
  initial: 'free:0',
  isRead: ({ result }) => result?.['held'] === true || result?.['released'] === false,
  rank: ({ result }) => (typeof result?.['token'] === 'number' ? result['token'] : null),
  step(state, { kind, arguments: args, result }) {
    const held = state.startsWith('held:');
    const latest = state === anyState ? 0 : Number(state.slice(5));
    if (kind === 'acquire') {
      if (result === null) return state;
      if (result['held'] === true) return held || state === anyState ? state : null;
      const token = Number(result['token']);
      return held || token <= latest ? null : `held:${token}`;
    }
    const token = Number(args['token']);
    const holds = held && latest === token;
    if (result === null) return holds ? `free:${token}` : state;
    if (state === anyState) return result['released'] === true ? `free:${token}` : anyState;
    if (holds !== (result['released'] === true)) return null;
    return holds ? `free:${token}` : state;
  },
};

const models: readonly SequentialModel[] = [keyValueModel, lockModel];

/** Returns the model for a kind of operation, or null if there is none. */
export const modelOf = (kind: string): SequentialModel | null => models.find(({ kinds }) => kinds.has(kind)) ?? null;
