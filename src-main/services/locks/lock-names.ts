import { failureError } from '../../../shared/domain/failure.ts';
import { lockName, type LockName } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';

/** Validates a lock name given by a user. Throws `bad-input`. */
export function parseLockName(text: string): LockName {
  // Control characters are the code units below space, and delete.
  const plain = [...text].every((char) => char.charCodeAt(0) >= 32 && char.charCodeAt(0) !== 127);
  if (text.length < 1 || text.length > 200 || !plain)
    throw failureError('bad-input', msg('coordination.invalidLockName'));
  return lockName(text);
}
