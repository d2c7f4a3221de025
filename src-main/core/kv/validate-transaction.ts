import { makeFailure, type Failure } from '../../../shared/domain/failure.ts';
import { msgToStore } from '../../../shared/language/msg.ts';
import { kvKeyCharsMax, kvStepsPerTransactionMax, kvTransactionBytesMax, kvValueBytesMax } from '../machine/limits.ts';
import { utf8Bytes } from '../machine/utf8-bytes.ts';
import type { KvOperation, KvTransaction } from './commands.ts';

function hasControlCharacter(text: string): boolean {
  for (let index = 0; index < text.length; index++) {
    const unit = text.charCodeAt(index);
    if (unit < 0x20 || unit === 0x7f) return true;
  }
  return false;
}

const isValidKey = (key: string): boolean =>
  key.length >= 1 && key.length <= kvKeyCharsMax && !hasControlCharacter(key);

/** Checks a transaction's keys and limits, independently of the state. Returns null if it is valid. */
export function validateKvTransaction({ compares, thenOperations, elseOperations }: KvTransaction): Failure | null {
  const counts = [compares.length, thenOperations.length, elseOperations.length];
  if (Math.max(...counts) > kvStepsPerTransactionMax) {
    return badInput(msgToStore('stored.tooManyOperations', { max: kvStepsPerTransactionMax }));
  }
  const keysOk = thenOperations.every(hasValidKey) && elseOperations.every(hasValidKey) && compares.every(hasValidKey);
  if (!keysOk) return badInput(msgToStore('stored.invalidKey', { max: kvKeyCharsMax }));
  const twice = findDuplicateKey(thenOperations) ?? findDuplicateKey(elseOperations);
  if (twice !== null) return badInput(msgToStore('stored.duplicateKey', { key: twice }));
  return validateSize([compares, thenOperations, elseOperations]);
}

type Step = KvOperation | KvTransaction['compares'][number];

/** Lock comparisons have no key. */
const hasValidKey = (step: Step): boolean => !('key' in step) || isValidKey(step.key);

function validateSize(lists: readonly (readonly Step[])[]): Failure | null {
  let largest = 0;
  let total = 0;
  for (const steps of lists) {
    for (const step of steps) {
      const value = step.type !== 'lock' && 'value' in step ? utf8Bytes(step.value) : 0;
      largest = Math.max(largest, value);
      total += value + ('key' in step ? utf8Bytes(step.key) : 0);
    }
  }
  if (largest > kvValueBytesMax) {
    return makeFailure(
      'limit-reached',
      msgToStore('stored.valueTooLarge', { bytes: largest, max: kvValueBytesMax }),
      msgToStore('stored.storeHashInstead'),
    );
  }
  return total <= kvTransactionBytesMax
    ? null
    : makeFailure(
        'limit-reached',
        msgToStore('stored.transactionTooLarge', { bytes: total, max: kvTransactionBytesMax }),
        msgToStore('stored.splitTransaction'),
      );
}

function findDuplicateKey(operations: readonly KvOperation[]): string | null {
  if (operations.length < 2) return null;
  const seen = new Set<string>();
  for (const { key } of operations) {
    if (seen.has(key)) return key;
    seen.add(key);
  }
  return null;
}

const badInput = (message: string): Failure => makeFailure('bad-input', message, msgToStore('stored.changeRequest'));
