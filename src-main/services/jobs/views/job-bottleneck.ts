import type { NodeId } from '../../../../shared/domain/ids.ts';
import { codeOf, containsCode } from '../../../../shared/language/message-codes.ts';
import type { Text } from '../../../../shared/language/message.ts';
import { findBottleneck, type Bottleneck } from '../../../core/tasks/bottleneck.ts';
import type { Job } from '../../../core/tasks/job.ts';
import { phasesOfJob, type PhaseSources } from './task-phases.ts';
import { kindOfPhase, type TaskPhase } from './task-status.ts';

interface BottleneckDependencies extends PhaseSources {
  readonly self: NodeId;
  readonly isOnWifi: () => boolean;
}

/** No bottleneck is named while a task is in one of these steps. The cost model ignores them, and the job's status shows them. */
const unmodelled: readonly TaskPhase['step'][] = [
  'installing',
  'setting-up',
  'suspended',
  'unreachable',
  'awaiting-file',
  'awaiting-answer',
];

/** What limits the job's speed. Empty if that is unknown, or if `statusText`, which is shown next to it, says the same. */
export function bottleneckOf(peer: BottleneckDependencies, job: Job, statusText: Text = ''): Bottleneck {
  const view = peer.jobs.view.placement();
  const record = view.tasks.record(job.id);
  const phases = [...phasesOfJob(peer, job).values()];
  const hasNotBegun = job.counts.succeeded === 0 && phases.every((phase) => kindOfPhase(phase) === 'queued');
  const isHeld = job.arranged?.held === true && job.counts.waiting > 0;
  const isUnmodelled = phases.some(({ step }) => unmodelled.includes(step));
  if (record === undefined || isHeld || hasNotBegun || isUnmodelled) return {};

  const found = findBottleneck(view, record, () => job.submitter === peer.self && peer.isOnWifi());
  const isRepeated =
    codeOf(found.bottleneck) === 'placement.limitedByMemory' && containsCode(statusText, 'status.memoryAllows');
  return isRepeated ? {} : found;
}
