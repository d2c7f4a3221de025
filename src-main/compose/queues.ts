import type { Failure } from '../../shared/domain/failure.ts';
import { msg } from '../../shared/language/msg.ts';
import { systemClock } from '../adapters/system/system-clock.ts';
import type { MachineContext } from './consensus.ts';
import type { StackWithJobs } from './job-logs.ts';
import { largeMessagesLevel, sharedMessagesLevel } from '../core/levels/feature-levels.ts';
import { queueBytesInLog } from '../core/machine/limits.ts';
import { checkFeatureLevel } from '../core/node/level-gate.ts';
import { levelViewOf } from '../services/common/feature-level-view.ts';
import { nodeRef } from '../services/common/name-resolution.ts';
import type { RunningPeer } from '../services/running-peer.ts';
import type { PromisedCopies } from '../services/files/transfer/promised-copies.ts';
import { MessageBodyReplicator } from '../services/queues/body-replicator.ts';
import { LargeMessageBodies } from '../services/queues/large-bodies.ts';
import { ResultQueuePublisher } from '../services/jobs/result-queue-publisher.ts';

/** Builds the components that carry queue messages too large for the log, and that put task results into queues. */
export async function createMessageParts(
  { disk, logger, store }: MachineContext,
  { self, network, replica, membership }: StackWithJobs,
  files: Pick<RunningPeer, 'exchange' | 'submissions' | 'delivery' | 'manifests'> & { readonly copies: PromisedCopies },
): Promise<Pick<RunningPeer, 'largeBodies' | 'resultMessages'> & { start(): void; stop(): void }> {
  const { exchange, copies } = files;
  const common = { self, store, exchange, connected: () => network.transport.connected() };
  const replicator = await MessageBodyReplicator.open({
    ...{ ...common, copies, replica, logger },
    streams: network.streams,
    clock: systemClock,
    roleOf: (id) => membership.member(id)?.role ?? null,
    takes: (bytes) => disk.canAccept(bytes),
  });
  const tooEarly = (): Failure | null =>
    checkFeatureLevel(msg('feature.largeMessage'), largeMessagesLevel, levelViewOf({ replica, membership }));
  const exceedsLogQuota = (bytes: number): boolean => {
    const { queues, levels } = replica.state();
    return levels.level >= sharedMessagesLevel && queues.bytes + bytes > queueBytesInLog;
  };
  const resultMessages = new ResultQueuePublisher({
    ...{ ...files, self, store, replica, logger },
    clock: systemClock,
    nameOf: (id) => nodeRef(membership, id).name,
  });
  const parts = [replicator, resultMessages];
  return {
    largeBodies: new LargeMessageBodies({ ...common, replicator, tooEarly, isCrowded: exceedsLogQuota }),
    resultMessages,
    start: () => parts.forEach((part) => part.start()),
    stop: () => parts.forEach((part) => part.stop()),
  };
}
