/** Chooses where a single command in a project should run, so that it finds the workspace of the command before. */
import { missingLocales } from '../../../../../shared/domain/locale.ts';
import type { JobSpec } from '../../../../../shared/domain/task.ts';
import type { Job } from '../../../../core/tasks/job.ts';
import { whyIneligible } from '../../../../core/tasks/placement.ts';
import type { Worker } from '../../../../core/tasks/worker-choosers.ts';
import type { OutlookDependencies, PlacementOutlook } from '../../views/executable-probe.ts';
import type { SubmissionPlan } from './submission-plan.ts';

/**
 * Among the other machines that have its locale, if any do, a single command in a project prefers the one on which the project
 * last ran, or else the largest.
 */
export function workspacePreference(
  peer: OutlookDependencies,
  outlook: PlacementOutlook,
  { job, taskCount }: SubmissionPlan,
): Pick<JobSpec, 'prefer'> {
  const { workspace = '', prefer } = outlook.spec;
  if (!job.mode.runsInWorkspace || prefer !== undefined || taskCount > 1) return {};
  const lastMachines = lastJobIn(peer, workspace)?.where;
  const ranLast = ({ node }: Worker): number => Number(lastMachines?.has(node) === true);
  const hasLocale = ({ facts }: Worker): number => Number(missingLocales(outlook.spec, facts).length === 0);
  const memoryOf = ({ facts }: Worker): number => facts?.memoryBytes ?? 0;
  const [best] = peer.jobs.view
    .workers()
    .filter((worker) => worker.node !== peer.self && whyIneligible(outlook, worker) === null)
    .sort(
      (a, b) =>
        hasLocale(b) - hasLocale(a) || ranLast(b) - ranLast(a) || b.slots - a.slots || memoryOf(b) - memoryOf(a),
    );
  return best === undefined ? {} : { prefer: [best.node] };
}

/** This machine's last single command that has run in the workspace. */
const lastJobIn = ({ replica, self }: OutlookDependencies, workspace: string): Job | undefined =>
  replica
    .state()
    .tasks.jobs()
    .find(
      ({ spec, submitter, taskCount, where }) =>
        spec.workspace === workspace && submitter === self && taskCount === 1 && where.size > 0,
    );
