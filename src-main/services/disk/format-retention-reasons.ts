import { byteAmount } from '../../../shared/domain/byte-sizes.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { undoDays } from '../files/history/undo-store.ts';

/** Retained bytes by reason, with the number of jobs they belong to. */
export interface RetainedBytes {
  readonly unfinished: JobUsage;
  readonly results: JobUsage;
  readonly again: JobUsage;
  readonly messagesBytes: number;
  readonly inUseBytes: number;
  readonly undoBytes: number;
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
  undoBytes,
}: RetainedBytes): Text[] {
  const sentence = (bytes: number, format: (size: Text) => Text): Text[] =>
    bytes === 0 ? [] : [format(byteAmount(bytes))];
  return [
    ...sentence(unfinished.bytes, (size) =>
      msg('disk.neededByJobs', { size, jobs: formatJobCount('unfinishedJob', unfinished.jobs) }),
    ),
    ...sentence(results.bytes, (size) =>
      msg('disk.unsavedResults', { size, jobs: formatJobCount('job', results.jobs) }),
    ),
    ...sentence(messagesBytes, (size) => msg('disk.queuedMessages', { size })),
    ...sentence(inUseBytes, (size) => msg('disk.inUse', { size })),
    ...sentence(undoBytes, (size) => msg('changes.copiesStay', { size, days: undoDays })),
    ...sentence(again.bytes, (size) =>
      msg('disk.keptForRetry', { size, jobs: formatJobCount('failedJob', again.jobs) }),
    ),
  ];
}

const formatJobCount = (kind: 'job' | 'unfinishedJob' | 'failedJob', count: number): Text =>
  msg(`term.${kind}${count === 1 ? '' : 's'}Count`, { count });
