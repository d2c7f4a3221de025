/** Shows what a submission would do without submitting it, for `tasks.preview` and `tasks.dryRun`. */
import type { CheckedSubmission } from '../../../shared/contract/submission.ts';
import { readableName } from '../../../shared/domain/file-name-encoding.ts';
import { storedText } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { SkeinServices } from '../../api/service-interfaces.ts';
import { whyNoWorkerHasExecutable } from '../../core/tasks/missing-executable.ts';
import { nodeRef } from '../common/name-resolution.ts';
import { labelOf } from '../common/placeholders.ts';
import { taskCommand } from './run/attempt/task-command.ts';
import { previewEnvironment } from './submit/check/job-environment.ts';
import { requireResultsDisk } from './submit/check/missing-disks.ts';
import { surveyPrograms } from './submit/check/program-survey.ts';
import { planWarnings } from './submit/plan/plan-warnings.ts';
import { filesOfPlan, isApartFromInputs } from './submit/plan/planned-files.ts';
import { type SubmissionPlan } from './submit/plan/submission-plan.ts';
import { taskPlaceholderValues } from './submit/plan/task-values.ts';
import { previewQueueMessages } from './submit/select/claimed-messages.ts';
import { withSampleFile } from './submit/select/handed-files.ts';
import { planJob } from './submit/steps/plan-job.ts';
import type { TasksDependencies } from './tasks-dependencies.ts';
import { missingExecutables, outlookWarnings, probePlacementOutlook } from './views/executable-probe.ts';
import { jobObstacle, whyNotOn } from './views/job-obstacle.ts';
import { workersOf } from './views/jobs-view.ts';
import { findUnmetRequirements } from './views/unmet-requirements.ts';
import { resolveSubmission } from './submit/stages/resolve-submission.ts';

const previewPaths = 100;
const previewTasks = 5;

/** The plan of a submission, without storing a file or claiming a message. */
export async function planOnly(peer: TasksDependencies, submission: CheckedSubmission): Promise<SubmissionPlan> {
  const input = await resolveSubmission(peer, submission);
  await requireResultsDisk(peer.ledger, input);
  const sample = input.eachResult === undefined ? input : { ...withSampleFile(input), project: input.project };
  return planJob(peer, sample, previewQueueMessages(peer, input));
}

const firstPaths = (paths: readonly string[]): { paths: string[]; count: number } => ({
  paths: paths.slice(0, previewPaths).map(readableName),
  count: paths.length,
});

/** Describes the tasks and files of a submission, and which machines could run it. */
export async function preview(
  peer: TasksDependencies,
  submission: CheckedSubmission,
): Promise<Awaited<ReturnType<SkeinServices['tasks']['preview']>>> {
  const plan = await planOnly(peer, submission);
  const survey = await surveyPrograms(peer, plan);
  const { spec, offer } = await previewEnvironment(peer, plan, survey);
  const job = await probePlacementOutlook(peer, spec, taskPlaceholderValues(plan)[0], {
    missing: survey.missing,
    ownPrograms: submission.surroundings?.ownPrograms,
    hasView: plan.view !== undefined,
  });
  const unschedulable = findUnmetRequirements(peer, job);
  const missing = await missingExecutables(peer, job);
  const workers = workersOf(peer);
  // A job whose executable no worker has fails at once. It does not wait for the machines that refuse it.
  const notFound = unschedulable === null ? whyNoWorkerHasExecutable(job, workers) : null;
  const obstacle =
    notFound === null ? jobObstacle(peer, job, workers) : { reason: storedText(notFound), advice: undefined };

  return {
    taskCount: plan.taskCount,
    inputBytes: plan.inputBytes,
    warnings: [...planWarnings(plan), ...(unschedulable === null ? outlookWarnings(peer, job) : [])],
    sent: firstPaths([...new Set(filesOfPlan(plan).map(({ path }) => path))]),
    unsent: plan.workspace?.unsent && firstPaths(plan.workspace.unsent),
    first: taskPlaceholderValues(plan)
      .slice(0, previewTasks)
      .map((values) => ({
        label: labelOf(values),
        argv: [...taskCommand(plan.spec.argv, values)],
      })),
    machines: workers.map((worker) => {
      const reason = whyNotOn(peer, job, worker.node, workers);
      return {
        node: nodeRef(peer.membership, worker.node),
        able: reason === null,
        reason: reason ?? msg('status.eligible'),
        missing: missing.has(worker.node)
          ? [survey.missing.get(worker.node), missing.get(worker.node)].find((list) => list?.length)
          : undefined,
      };
    }),
    changesOriginals: plan.job.rules.apply && !(await isApartFromInputs(plan)),
    offer,
    withheld: plan.withheld,
    obstacle: unschedulable?.reason ?? obstacle?.reason,
    advice: obstacle?.advice,
    ...(unschedulable?.isHopeless === true ? { hopeless: true } : {}),
    ...(notFound === null ? {} : { lacksProgram: true }),
  };
}
