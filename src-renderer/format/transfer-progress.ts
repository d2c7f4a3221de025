import { t } from '../../shared/language/i18n.ts';
import { formatBytes } from './bytes.ts';
import { formatDuration } from './time.ts';

/**
 * Formats the progress of a transfer: “1.2 GiB of 4 GiB, 80 MiB/s, 35 s left”. A rate of 0 means that it is not known
 * yet.
 */
export function formatBytesProgress(arrived: number, bytes: number, bytesPerSecond: number): string {
  const amount = t('common.partOfTotal', { part: formatBytes(arrived), total: formatBytes(bytes) });
  if (bytesPerSecond === 0) return amount;
  const leftMs = Math.ceil((bytes - arrived) / bytesPerSecond) * 1_000;
  return t('app.transferProgress', { amount, size: formatBytes(bytesPerSecond), duration: formatDuration(leftMs) });
}
