import type { Lock } from '../../../shared/contract/locks.ts';
import { isReader } from '../../../shared/domain/lock-status.ts';
import { t } from '../../../shared/language/i18n.ts';

export type LockHolderView = Lock['holders'][number];
type Mode = LockHolderView['mode'];

const modeLabels: Readonly<Record<Mode, string>> = {
  exclusive: t('locks.writes'),
  shared: t('locks.reads'),
  permit: t('locks.hasAPermit'),
};

/** The label for a holder's or waiter's mode; empty for a lock that is only used exclusively. */
export const formatLockMode = (mode: Mode, lock: Lock): string =>
  mode === 'exclusive' && !hasReaders(lock) ? '' : modeLabels[mode];

const hasReaders = ({ holders, waiters }: Lock): boolean =>
  [...holders, ...waiters].some((claim) => isReader[claim.mode]);

/** Describes how the lock is used now: "one at a time", "2 readers", "3 of 5 permits". */
export function formatLockUsage(lock: Lock): string {
  const { holders, permits } = lock;
  if (permits !== null) return t('locks.permitsInUse', { count: holders.length, permits });
  const readers = holders.filter((holder) => isReader[holder.mode]).length;
  if (readers > 0) return t('locks.readers', { readers });
  return hasReaders(lock) ? t('locks.oneWriter') : t('locks.exclusive');
}
