/** How workers were judged below feature level 36. It still applies to the tallies that stored jobs have from then. */
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Job } from '../tasks/job.ts';

/** A worker is suspect once this many tasks have failed on it and none has succeeded. */
export const failedMin = 5;
/**
 * To confirm a suspect, other workers must have completed this many tasks, and `donePerFailed` times as many as they
 * failed.
 */
const doneMin = 5;
const donePerFailed = 4;

/** Whether the worker fails tasks that others complete. */
export function isFaultyByRuleOf34({ tallies }: Partial<Pick<Job, 'tallies'>>, node: NodeId): boolean {
  const { done = 0, failed = 0 } = tallies?.get(node) ?? {};
  if (tallies === undefined || done > 0 || failed < failedMin) return false;
  const elsewhere = { done: 0, failed: 0 };
  for (const [other, counts] of tallies) {
    if (other === node) continue;
    elsewhere.done += counts.done;
    elsewhere.failed += counts.failed;
  }
  return elsewhere.done >= Math.max(doneMin, donePerFailed * elsewhere.failed);
}
