import type { Failure } from '../../shared/domain/failure.ts';
import { msg } from '../../shared/language/msg.ts';
import { systemClock } from '../adapters/system/system-clock.ts';
import { levelOf } from '../core/levels/feature-levels.ts';
import { queueBytesInLog } from '../core/machine/limits.ts';
import { checkFeatureLevel } from '../core/node/level-gate.ts';
import { levelViewOf } from '../services/common/feature-level-view.ts';
import { ResultQueuePublisher } from '../services/jobs/hooks/result-queue-publisher.ts';
import { LargeMessageBodies } from '../services/queues/large-bodies.ts';
import type { FileParts, MessagingParts } from '../services/running-peer.ts';
import type { StackWithJobs } from './job-logs.ts';
import type { MachineContext } from './machine.ts';

/** Builds the components that carry queue messages too large for the log, and that put task results into queues. */
export function createMessageParts(
  { logger, store }: MachineContext,
  { self, replica, membership, connected, nameOf }: StackWithJobs,
  files: FileParts,
): Pick<MessagingParts, 'largeBodies' | 'resultQueuePublisher'> {
  const { exchange, replicator } = files;
  const common = { self, store, exchange, connected };
  const tooEarly = (): Failure | null =>
    checkFeatureLevel(msg('feature.largeMessage'), levelOf.queues, levelViewOf({ replica, membership }));
  const exceedsLogQuota = (bytes: number): boolean => {
    const { queues, levels } = replica.state();
    return levels.can.queues && queues.bytes + bytes > queueBytesInLog;
  };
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
    largeBodies: new LargeMessageBodies({ ...common, replicator, tooEarly, isCrowded: exceedsLogQuota }),
    resultQueuePublisher,
  };
}
