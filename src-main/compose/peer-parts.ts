import { unwrapResult } from '../../shared/domain/failure.ts';
import type { AutomationParts, ExecutionParts, LockParts } from '../services/running-peer.ts';
import type { AllFileParts } from './file-transfer.ts';
import type { StackWithJobs } from './job-logs.ts';
import type { createMachineParts } from './machines.ts';
import type { AllMessagingParts } from './messaging.ts';
import type { openResilienceParts } from './resilience.ts';
import type { AllSchedulingParts } from './scheduling.ts';

/** Every component of a peer above its consensus stack, including those that no service sees. */
export type PeerParts = AllSchedulingParts &
  LockParts &
  AllFileParts &
  ExecutionParts &
  Awaited<ReturnType<typeof createMachineParts>> &
  AllMessagingParts &
  AutomationParts &
  Awaited<ReturnType<typeof openResilienceParts>>;

export async function startParts(stack: StackWithJobs, parts: PeerParts): Promise<void> {
  await parts.jobs.logs.start();
  unwrapResult(await stack.start());
  await parts.readReporter.start();
  for (const part of [
    parts.connector,
    parts.ownInstances,
    parts.hints,
    parts.reports,
    parts.jobs,
    parts.executor,
    parts.replicator,
    parts.resultForwarder,
    parts.inputCopies,
    parts.jobUploads,
    parts.absentInputs,
    parts.delivery,
    parts.recorder,
    parts.sessionManager,
    parts.recovery,
    parts.sending.inbox,
    parts.sending.outbox,
    parts.mail.incoming,
    parts.mail.outgoing,
    parts.resultQueuePublisher,
    parts.topics,
    parts.dhtRecords,
    parts.recordHandover,
    parts.autoWaker,
  ])
    part.start();
}

/** Running tasks end and the sessions close while everything that they need still works. */
export async function stopParts(stack: StackWithJobs, parts: PeerParts, unsubscribe: () => void): Promise<void> {
  await parts.plans.stop();
  parts.jobs.stop();
  await parts.readReporter.stop();
  await parts.executor.stop();
  await Promise.all([parts.sessionManager.stop(), parts.jobs.logs.leave()]);
  unsubscribe();
  for (const part of [
    parts.exclusiveLocks,
    parts.lockDelayReleaser,
    parts.resultForwarder,
    parts.replicator,
    parts.hooks,
    parts.inputCopies,
    parts.copyDelays,
    parts.jobUploads,
    parts.sending.outbox,
    parts.sending.inbox,
    parts.mail.outgoing,
    parts.resultQueuePublisher,
    parts.dhtRecords,
    parts.recordHandover,
    parts.ownInstances,
    parts.reports,
    parts.autoWaker,
    parts.cloneDetector,
    parts.drills,
    parts.electionReports,
    parts.tailSender,
    parts.transferProgress,
    parts.progress,
    parts.exchange.holders,
    parts.inputReader,
    parts.absentInputs,
    parts.jobViews,
    parts.packages,
  ])
    part.stop();
  await Promise.all([parts.hints.stop(), parts.topics.stop(), parts.linkRates.stop(), parts.taskActivities.stop()]);
  await parts.delivery.stop();
  await parts.recorder.stop();
  await parts.recovery.stop();
  await parts.jobs.logs.stop();
  await parts.mail.saveNames();
  await stack.stop();
}
