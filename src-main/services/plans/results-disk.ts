import { readdir } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { StoredPlan } from '../../formats/job-records.ts';
import { succeeds } from '../common/succeeds.ts';
import { isMountPoint, mountPointOf } from '../files/results/results-folder-errors.ts';
import type { PlanStore } from './plan-store.ts';

/**
 * Where the disk of a plan's results is mounted. One that is unplugged is remembered, so that results wait for it. If the
 * folder has files even so, they have moved to another disk.
 */
export async function resultsMountOf({
  submission,
  mount,
}: Pick<StoredPlan, 'submission' | 'mount'>): Promise<string | undefined> {
  const folder = resolve(submission.cwd, submission.outputFolder ?? '.');
  const isAway =
    mount !== undefined && !(await isMountPoint(mount)) && (await readdir(folder).catch(() => [])).length === 0;
  return isAway ? mount : mountPointOf(folder);
}

/** Records the result disk of plans made by 0.4 while it is still plugged in. If the write fails, the next run records it. */
export async function recordMissingMounts(store: PlanStore): Promise<void> {
  for (const plan of store.list()) {
    if (plan.mount !== undefined || plan.shown.state === 'over' || plan.shown.step !== undefined) continue;
    const mount = await resultsMountOf(plan);
    if (mount !== undefined) await succeeds(store.change(plan.shown.id, { mount }));
  }
}
