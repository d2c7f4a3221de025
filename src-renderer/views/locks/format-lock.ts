import type { Lock } from '../../../shared/contract/locks.ts';
import { formatCount } from '../../format/bytes.ts';
import { t } from '../../../shared/language/words.ts';

export type LockHolderView = Lock['holders'][number];
type Mode = LockHolderView['mode'];

const modeLabels: Readonly<Record<Mode, string>> = { exclusive: t`writes`, shared: t`reads`, permit: t`has a permit` };

/** The label for a holder's or waiter's mode; empty for a lock that is only used exclusively. */
export const formatLockMode = (mode: Mode, lock: Lock): string =>
  mode === 'exclusive' && !hasReaders(lock) ? '' : modeLabels[mode];

const hasReaders = ({ holders, waiters }: Lock): boolean =>
  [...holders, ...waiters].some((claim) => claim.mode === 'shared');

/** Describes how the lock is used now: "one at a time", "2 readers", "3 of 5 permits". */
export function formatLockUsage(lock: Lock): string {
  const { holders, permits } = lock;
  if (permits !== null) return t`${holders.length} of ${formatCount(permits, 'permit')}`;
  const readers = holders.filter((holder) => holder.mode === 'shared').length;
  if (readers > 0) return readers === 1 ? t`1 reader` : t`${readers} readers`;
  return hasReaders(lock) ? t`one writer` : t`one at a time`;
}

/** Explains what the first waiter is waiting for. */
export function formatLockWait(lock: Lock): string {
  const [first] = lock.waiters;
  if (first === undefined) return '';
  const names = [...new Set(lock.holders.map((holder) => holder.node.name))];
  const others = first.names.filter((name) => name !== lock.name);
  const also = others.length === 0 ? '' : t`; it asks for ${others.join(t` and `)} at the same time`;
  if (lock.state === 'uncertain') return t`No majority is heard, so nobody can be given the lock${also}.`;
  if (lock.delays.length > 0 && names.length === 0)
    return t`${first.node.name} waits until the place of ${lock.delays[0]?.node.name ?? ''} is given free${also}.`;
  return names.length === 0 ? '' : t`${first.node.name} waits for ${names.join(', ')}${also}.`;
}
