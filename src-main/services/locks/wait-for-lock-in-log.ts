import { fencingToken, lockName } from '../../../shared/domain/ids.ts';
import { isTokenAheadOfLog } from '../../core/locks/local-handoff.ts';
import type { Replica } from '../replica/replica.ts';

/** A lock that was passed on reaches the log within one round. For a token that is not in use, the wait times out. */
const lockInLogTimeoutMs = 1_000;

/** Another machine may just have passed the lock on. Until the log records that, it would refuse the new holder's token. */
export async function waitForLockInLog(
  replica: Replica,
  { name, token }: { name: string; token: number },
): Promise<void> {
  const isAhead = (): boolean => isTokenAheadOfLog(replica.state().locks.get(lockName(name)), fencingToken(token));
  if (!isAhead()) return;
  const waited = Promise.withResolvers<void>();
  const timer = setTimeout(waited.resolve, lockInLogTimeoutMs);
  const stop = replica.onEvent(() => {
    if (!isAhead()) waited.resolve();
  });
  await waited.promise;
  stop();
  clearTimeout(timer);
}
