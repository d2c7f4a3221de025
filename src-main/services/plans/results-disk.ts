/** What a plan remembers of its results folder, so that its jobs wait for a missing one and do not create it anew. */
import { dirname } from 'node:path';
import type { StoredPlan } from '../../formats/job-records.ts';
import { succeeds } from '../common/succeeds.ts';
import {
  createFolder,
  existingPartOf,
  hasEntries,
  resultsFolderOf,
  type Destination,
} from '../files/results/destination.ts';
import { isMountPoint, mountPointOf } from '../files/results/results-folder-errors.ts';
import type { PlanStore } from './plan-store.ts';

/** A disk that is unplugged is remembered. If the folder has files even so, they have moved to another disk. */
export async function destinationOf({
  submission,
  mount,
  existing,
  shown,
}: Pick<StoredPlan, 'submission'> & Partial<Pick<StoredPlan, 'shown'>> & Destination): Promise<Destination> {
  const folder = resultsFolderOf(submission);
  const isAway = mount !== undefined && !(await isMountPoint(mount)) && !(await hasEntries(folder));
  // Between the runs of a schedule, people move the last results away with their folder.
  const known = shown?.when.type === 'every' && existing === folder ? dirname(folder) : existing;
  return { mount: isAway ? mount : await mountPointOf(folder), existing: await existingPartOf(folder, known) };
}

/** Brings plans up to date, among them those of 0.4, which recorded nothing. If a write fails, the next run repeats it. */
export async function recordDestinations(store: PlanStore): Promise<void> {
  for (const plan of store.list()) {
    if (plan.shown.state === 'over' || plan.existing === resultsFolderOf(plan.submission)) continue;
    const found = await destinationOf(plan);
    if (found.existing !== plan.existing) await succeeds(store.change(plan.shown.id, found));
  }
}

/** Creates a deleted folder again, for a user who repeats the command that made the plan. */
export async function restoreFolder({ submission, mount, existing }: StoredPlan): Promise<void> {
  if (existing !== undefined && (mount === undefined || (await isMountPoint(mount))))
    await succeeds(createFolder(existing, submission.umask));
}
