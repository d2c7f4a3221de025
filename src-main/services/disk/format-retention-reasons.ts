import { formatIecSize } from '../../../shared/domain/byte-sizes.ts';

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
  const reasons: [number, string][] = [
    [unfinished.bytes, `are needed by ${formatJobCount('unfinished', unfinished.jobs)}`],
    [results.bytes, `are results of ${formatJobCount('', results.jobs)} that have not been saved to their folder yet`],
    [messagesBytes, 'are messages that wait in queues'],
    [inUseBytes, 'are in use right now'],
    [again.bytes, `are kept for a week so that ${formatJobCount('failed', again.jobs)} can be run again`],
  ];
  return reasons.flatMap(([bytes, why]) => (bytes === 0 ? [] : [`${formatIecSize(bytes)} ${why}.`]));
}

const formatJobCount = (kind: string, count: number): string =>
  [String(count), kind, count === 1 ? 'job' : 'jobs'].filter((word) => word !== '').join(' ');
