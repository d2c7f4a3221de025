import type { Failure } from '../shared/domain/failure.ts';
import { systemClock } from './adapters/system/system-clock.ts';
import type { Machine } from './compose-base.ts';
import type { Joined } from './compose-jobs.ts';
import { largeMessagesLevel, sharedMessagesLevel } from './core/levels/feature-levels.ts';
import { queueBytesInLog } from './core/machine/limits.ts';
import { tooEarlyFor } from './core/node/level-gate.ts';
import { levelViewOf } from './services/common/level-view.ts';
import { nodeRef } from './services/common/names.ts';
import type { RunningPeer } from './services/running-peer.ts';
import type { PromisedCopies } from './services/files/promised-copies.ts';
import { CopyKeepers } from './services/queues/copy-keepers.ts';
import { LargeBodies } from './services/queues/large-bodies.ts';
import { ResultMessages } from './services/jobs/result-messages.ts';

/** Whatever carries messages that are too large for the log, and tells queues of results. */
export async function createMessageParts(
  { disk, logger, store }: Machine,
  { self, network, replica, membership }: Joined,
  files: Pick<RunningPeer, 'exchange' | 'submissions' | 'delivery' | 'manifests'> & { readonly copies: PromisedCopies },
): Promise<Pick<RunningPeer, 'largeBodies' | 'resultMessages'> & { start(): void; stop(): void }> {
  const { exchange, copies } = files;
  const common = { self, store, exchange, connected: () => network.transport.connected() };
  const keepers = await CopyKeepers.open({
    ...{ ...common, copies, replica, logger },
    streams: network.streams,
    clock: systemClock,
    roleOf: (id) => membership.member(id)?.role ?? null,
    takes: (bytes) => disk.takes(bytes),
  });
  const tooEarly = (): Failure | null =>
    tooEarlyFor('A message that is too large for the log', largeMessagesLevel, levelViewOf({ replica, membership }));
  const isCrowded = (bytes: number): boolean => {
    const { queues, levels } = replica.state();
    return levels.level >= sharedMessagesLevel && queues.bytes + bytes > queueBytesInLog;
  };
  const resultMessages = new ResultMessages({
    ...{ ...files, self, store, replica, logger },
    clock: systemClock,
    nameOf: (id) => nodeRef(membership, id).name,
  });
  const parts = [keepers, resultMessages];
  return {
    largeBodies: new LargeBodies({ ...common, keepers, tooEarly, isCrowded }),
    resultMessages,
    start: () => parts.forEach((part) => part.start()),
    stop: () => parts.forEach((part) => part.stop()),
  };
}
