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

/** The cost model knows nothing of these, and the job's status names them. */
const unmodelled: readonly TaskPhase['step'][] = ['installing', 'setting-up', 'suspended', 'unreachable'];

/** What limits the job's speed, unless the text `beside` it says so already. */
export function bottleneckOf(peer: BottleneckDependencies, job: Job, beside: Text = ''): Bottleneck {
  const view = peer.jobs.view.placement();
  const record = view.tasks.record(job.id);
  const phases = [...phasesOfJob(peer, job).values()];
  const hasNotBegun = job.counts.succeeded === 0 && phases.every((phase) => kindOfPhase(phase) === 'queued');
  const isHeld = job.arranged?.held === true && job.counts.waiting > 0;
  if (record === undefined || isHeld || hasNotBegun || phases.some(({ step }) => unmodelled.includes(step))) return {};
  const found = findBottleneck(view, record, () => job.submitter === peer.self && peer.isOnWifi());
  const isRepeated =
    codeOf(found.bottleneck) === 'placement.limitedByMemory' && containsCode(beside, 'status.memoryAllows');
  return isRepeated ? {} : found;
}
