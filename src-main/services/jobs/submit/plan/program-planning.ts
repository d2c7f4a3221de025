/** The planning step in which a program that Skein knows, such as Blender, chooses the job's tasks and files. */
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { projectProgramOf } from '../../../../../shared/domain/program-use.ts';
import type { ContentStore } from '../../../../ports/content-store.ts';
import type { RunTool } from '../../../../ports/local-tool.ts';
import { nodeRef } from '../../../common/name-resolution.ts';
import type { JobUploads } from '../../../files/inputs/job-uploads.ts';
import type { HelperJob, Machines, Planner, TaskPlan } from '../../../programs/planning.ts';
import type { ProgramRegistry } from '../../../programs/program-registry.ts';
import type { OutlookDependencies } from '../../views/executable-probe.ts';
import { workerMembersOf, wouldRun } from './possible-workers.ts';
import type { InputSet, TaskInputs } from './submission-plan.ts';

export interface ProgramPlanningDependencies extends OutlookDependencies {
  readonly programs: ProgramRegistry;
  readonly runTool: RunTool;
  readonly store: ContentStore;
  readonly jobUploads: JobUploads;
}

/** What only a real submission may do. Previews and dry runs have no such object, and then run and write nothing. */
export interface Submitting {
  readonly signal: AbortSignal;
  runHelperJob(job: HelperJob, planned: CheckedSubmission): Promise<string | null>;
}

export const plannerOf = (
  { programs }: ProgramPlanningDependencies,
  submission: CheckedSubmission,
): Planner | undefined => programs.get(projectProgramOf(submission))?.planner;

/** Returns the inputs as they are for a job whose program has no planner. Throws a FailureError. */
export async function planByProgram(
  peer: ProgramPlanningDependencies,
  { job: { submission, selecting }, spec, shared, items, remarks }: InputSet,
  submitting: Submitting | undefined,
): Promise<TaskPlan & TaskInputs> {
  const planner = plannerOf(peer, submission);
  if (planner === undefined) return { spec, shared, items, remarks };
  const planned = await planner.plan(
    { spec, shared, items, remarks },
    {
      submission,
      submitting: submitting && {
        signal: submitting.signal,
        runHelperJob: (job) => submitting.runHelperJob(job, submission),
      },
      gitignore: selecting.gitignore,
      stats: peer.store.statReader,
      isUpload: (path) => peer.jobUploads.contains(path),
      machines: machinesOf(peer),
    },
  );
  const reasons = new Map(shared.map(({ path, reason }) => [path, reason]));
  return {
    ...planned,
    shared: planned.shared.map((entry) => ({ ...entry, reason: reasons.get(entry.path) ?? 'program' })),
  };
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
