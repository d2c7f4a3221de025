import { formatIecSize } from '../../../shared/domain/byte-sizes.ts';
import { msg } from '../../../shared/language/msg.ts';

/** Retained bytes by reason, with the number of jobs they belong to. */
export interface RetainedBytes {
  readonly unfinished: JobUsage;
  readonly results: JobUsage;
  readonly again: JobUsage;
  readonly messagesBytes: number;
  readonly inUseBytes: number;
}

interface JobUsage {
  readonly bytes: number;
  readonly jobs: number;
}

/** Returns one sentence for each reason that retains any bytes. */
export function formatRetentionReasons({
  unfinished,
  results,
  messagesBytes,
  again,
  inUseBytes,
}: RetainedBytes): string[] {
  const sentence = (bytes: number, format: (size: string) => string): string[] =>
    bytes === 0 ? [] : [format(formatIecSize(bytes))];
  return [
    ...sentence(unfinished.bytes, (size) =>
      msg('disk.neededByJobs', { size, jobs: formatJobCount('unfinished', unfinished.jobs) }),
    ),
    ...sentence(results.bytes, (size) => msg('disk.unsavedResults', { size, jobs: formatJobCount('', results.jobs) })),
    ...sentence(messagesBytes, (size) => msg('disk.queuedMessages', { size })),
    ...sentence(inUseBytes, (size) => msg('disk.inUse', { size })),
    ...sentence(again.bytes, (size) => msg('disk.keptForRetry', { size, jobs: formatJobCount('failed', again.jobs) })),
  ];
}

const formatJobCount = (kind: string, count: number): string =>
  [String(count), kind, count === 1 ? 'job' : 'jobs'].filter((word) => word !== '').join(' ');
