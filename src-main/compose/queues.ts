import { systemClock } from '../adapters/system/system-clock.ts';
import { queueBytesInLog } from '../core/machine/limits.ts';
import { ResultQueuePublisher } from '../services/jobs/hooks/result-queue-publisher.ts';
import { LargeMessageBodies } from '../services/queues/large-bodies.ts';
import type { FileParts, MessagingParts } from '../services/running-peer.ts';
import type { StackWithJobs } from './job-logs.ts';
import type { MachineContext } from './machine.ts';

/** Builds the components that carry queue messages too large for the log, and that put task results into queues. */
export function createMessageParts(
  { logger, store }: MachineContext,
  { self, replica, connected, nameOf }: StackWithJobs,
  files: FileParts,
): Pick<MessagingParts, 'largeBodies' | 'resultQueuePublisher'> {
  const { exchange, replicator } = files;
  const common = { self, store, exchange, connected };
  const exceedsLogQuota = (bytes: number): boolean => replica.state().queues.bytes + bytes > queueBytesInLog;
  const resultQueuePublisher = new ResultQueuePublisher({
    ...files,
    self,
    store,
    replica,
    logger,
    clock: systemClock,
    nameOf,
  });
  return {
    largeBodies: new LargeMessageBodies({ ...common, replicator, isCrowded: exceedsLogQuota }),
    resultQueuePublisher,
  };
}
