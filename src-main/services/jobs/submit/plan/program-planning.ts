/** The planning step in which a program that Skein knows, such as Blender, chooses the job's tasks and files. */
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { projectProgramOf } from '../../../../../shared/domain/program-use.ts';
import type { ContentStore } from '../../../../ports/content-store.ts';
import type { RunTool } from '../../../../ports/local-tool.ts';
import { nodeRef } from '../../../common/name-resolution.ts';
import { gitRulesFor } from '../../../files/inputs/git-rules.ts';
import type { JobUploads } from '../../../files/inputs/job-uploads.ts';
import type { HelperJob, Machines, Planner } from '../../../programs/planning.ts';
import type { ProgramRegistry } from '../../../programs/program-registry.ts';
import type { OutlookDependencies } from '../../views/executable-probe.ts';
import { withFiles } from './planned-files.ts';
import { workerMembersOf, wouldRun } from './possible-workers.ts';
import type { SubmissionPlan } from './submission-plan.ts';

export interface ProgramPlanningDependencies extends OutlookDependencies {
  readonly programs: ProgramRegistry;
  readonly runTool: RunTool;
  readonly store: ContentStore;
  readonly jobUploads: JobUploads;
}

/** Lets a planner run a helper job. Previews and dry runs have no such object, since they must not run anything. */
export interface HelperJobs {
  readonly signal: AbortSignal;
  run(job: HelperJob, planned: CheckedSubmission): Promise<string | null>;
}

export const plannerOf = (
  { programs }: ProgramPlanningDependencies,
  submission: CheckedSubmission,
): Planner | undefined => programs.get(projectProgramOf(submission))?.planner;

/** Throws a FailureError. */
export async function withProgramPlan(
  peer: ProgramPlanningDependencies,
  plan: SubmissionPlan,
  submission: CheckedSubmission,
  helperJobs: HelperJobs | undefined,
): Promise<SubmissionPlan> {
  const planner = plannerOf(peer, submission);
  if (planner === undefined) return plan;
  const { shared, items, ...changes } = await planner.plan(plan, {
    submission,
    submitting: helperJobs && { signal: helperJobs.signal, runHelperJob: (job) => helperJobs.run(job, submission) },
    gitignore: await gitRulesFor(peer.runTool, submission),
    stats: peer.store.statReader,
    isUpload: (path) => peer.jobUploads.contains(path),
    machines: machinesOf(peer),
  });
  return withFiles({ ...plan, ...changes }, { shared, items });
}

const machinesOf = (peer: OutlookDependencies): Machines => ({
  self: peer.self,
  members: () => workerMembersOf(peer),
  slotsFor(spec) {
    const workers = peer.jobs.view.workers().filter((worker) => wouldRun(peer, spec, worker));
    return new Map(workers.map(({ node, slots }) => [node, slots]));
  },
  versionsOf: (program, nodes) => peer.programQueries.askVersions(program, nodes),
  nameOf: (node) => nodeRef(peer.membership, node).name,
});
