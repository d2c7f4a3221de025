import type { CheckedSubmission } from '../../../../shared/contract/tasks.ts';
import { FailureError, usageError } from '../../../../shared/domain/failure.ts';
import { hasAlternatives } from '../../../../shared/domain/job-requirements.ts';
import { assumedPeakBytes } from '../../../../shared/domain/known-programs.ts';
import type { Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { level32, level34, level35, level36 } from '../../../core/levels/feature-levels.ts';
import { tasksPerJobMax } from '../../../core/machine/limits.ts';
import { checkFeatureLevel } from '../../../core/node/level-gate.ts';
import { levelViewOf } from '../../common/feature-level-view.ts';
import { resolveMember } from '../../common/name-resolution.ts';
import { readPackageRequest } from '../../environments/package-request.ts';
import type { JobUploads } from '../../files/inputs/job-uploads.ts';
import { checkWebhook } from '../job-hooks.ts';
import { withoutPermissions, withScenes, type ScenePlanDependencies } from './blender/plan-scenes.ts';
import type { ReadingJobOptions } from './blender/reading-job.ts';
import { blameMissingDisk } from './check/missing-disks.ts';
import { checkOlderWorkers } from './check/old-worker-compatibility.ts';
import { withSecretWarnings } from './check/secret-warnings.ts';
import { expandResultsPlaceholder } from './parse/results-placeholder.ts';
import { inBatches } from './plan/batches.ts';
import { withCreatedFiles } from './plan/created-files.ts';
import { withDefaultPolicy } from './plan/default-placement-policy.ts';
import { forEachMachine, expandOnAll, realignMachines, type EachMachineDependencies } from './plan/each-machine.ts';
import { planFirstTaskOnly } from './plan/first-task-only.ts';
import { withLongRunningOptions } from './plan/long-running.ts';
import { withPackages } from './plan/package-plan.ts';
import { withRaceIfPossible } from './plan/race-option.ts';
import { checkSplit } from './plan/split-files.ts';
import { planSubmission, type SubmissionPlan } from './plan/submission-plan.ts';
import { needsFolderPerTask } from './plan/task-values.ts';
import { withWorkspace, type WorkspacePlanDependencies } from './plan/workspace-plan.ts';
import { withCurrentInputs } from './reuse/current-inputs.ts';
import { withoutEarlierResults } from './reuse/exclude-earlier-results.ts';
import { gatheredFiles } from './reuse/gather-results.ts';
import { withJobDependencies } from './reuse/job-dependencies.ts';
import { skipUpToDateTasks, type UpToDateDependencies } from './reuse/skip-up-to-date.ts';
import { withStableNames } from './reuse/stable-names.ts';
import { findUpstreamSteps } from './reuse/upstream-steps.ts';
import type { ClaimedMessages } from './select/claimed-messages.ts';
import { findEarlierResults } from './select/earlier-results.ts';
import { handedFiles } from './select/handed-files.ts';

export interface SubmissionPlanDependencies
  extends UpToDateDependencies, EachMachineDependencies, WorkspacePlanDependencies, ScenePlanDependencies {
  readonly jobUploads: JobUploads;
}

/** Builds the complete plan of a submission, and checks that the swarm's feature level supports it. */
export async function planFor(
  peer: SubmissionPlanDependencies,
  asked: CheckedSubmission,
  messages: ClaimedMessages | null,
  submitting?: ReadingJobOptions,
): Promise<SubmissionPlan> {
  const resolved = await peer.jobUploads.resolveSubmission(withImpliedOptions(withLongRunningOptions(asked)));
  checkSplit(resolved);
  checkWebhook(resolved);
  const upstream = await findUpstreamSteps(peer, resolved);
  const results = [...(await gatheredFiles(peer, upstream)), ...handedFiles(resolved.workflow?.gathered)];
  const submission = withDefaultPolicy(
    peer,
    expandOnAll(
      peer,
      results.length === 0 ? resolved : { ...resolved, argv: expandResultsPlaceholder(resolved, results) },
    ),
  );
  const packages = await readPackageRequest(submission.with ?? [], asked.cwd);
  if (packages !== null || submission.download === true)
    requireLevel(peer, packages !== null ? '--with' : msg('feature.downloadingPrograms'), level35);
  const planned = await planSubmission(
    withoutPermissions(submission),
    peer.store.statReader,
    (text) => resolveMember(peer.membership, text),
    messages,
    results,
    (files) => findEarlierResults(peer, files, submission),
  ).catch((error: unknown) => blameMissingDisk(peer.ledger, submission, error));
  const whole = packages === null ? planned : await withPackages(peer.store, planned, submission, packages);
  const { level } = peer.replica.state().levels;
  const selected = await withWorkspace(peer, await withCreatedFiles(whole, submission, level), submission);
  const current = await withCurrentInputs(peer, submission, selected, { upstream, gathered: results });
  const originals = await withoutEarlierResults(peer, current);
  const named = (submission.batch ?? 1) > 1 ? originals : await withStableNames(peer, originals);
  const complete = await withScenes(peer, named, submission, submitting);
  const all = forEachMachine(peer, submission, complete);
  const wanted =
    submission.newOnly === true
      ? realignMachines(await skipUpToDateTasks(peer, { ...all, isPerTask: needsFolderPerTask(all) }))
      : all;
  const few = submission.firstOnly === true ? planFirstTaskOnly(peer, wanted) : wanted;
  const plan = await withSecretWarnings(withJobDependencies(peer, submission, inBatches(few, submission)), submission);
  if ((submission.batch ?? 1) > 1) requireLevel(peer, '--batch', level34);
  if (plan.long !== undefined) requireLevel(peer, msg('feature.longJob', { max: tasksPerJobMax }), level32);
  if (hasAlternatives(plan.spec.needs ?? [])) requireLevel(peer, msg('feature.alternatives'), level32);
  if (plan.items.some((item) => item.named !== undefined))
    requireLevel(
      peer,
      submission.each.type === 'rows'
        ? msg('feature.rows')
        : msg('feature.namedPlaceholders', { examples: '{dir}, {noext}' }),
      level32,
    );
  if (plan.spec.needs?.some((need) => /\bvram>/i.test(need)) === true) requireLevel(peer, 'vram', level34);
  checkOlderWorkers(plan, levelViewOf(peer));
  const assumedBytes = assumedPeakBytes(submission.uses ?? []);
  const hints = {
    ...(submission.repeatable === true && { repeatable: true }),
    ...(assumedBytes > 0 && { assumedBytes }),
  };
  return withRaceIfPossible(level < level36 ? plan : { ...plan, spec: { ...plan.spec, ...hints } }, level);
}

/** The file of `--stdout` is the last output, and `each-result` runs over files. */
function withImpliedOptions(submission: CheckedSubmission): CheckedSubmission {
  const { stdoutTo, outputs, eachResult, workflow, each } = submission;
  if (eachResult !== undefined && workflow?.each === undefined)
    throw usageError(msg('submit.eachResultNeedsSteps'), msg('jobFile.seeSubmitHelp'));
  return {
    ...submission,
    outputs: stdoutTo === undefined ? outputs : [...outputs, stdoutTo],
    each: eachResult === undefined ? each : { type: 'files', globs: ['*'] },
  };
}

/** Throws a FailureError that names the machines that still need an update. */
function requireLevel(peer: SubmissionPlanDependencies, what: Text, level: number): void {
  const failure = checkFeatureLevel(what, level, levelViewOf(peer));
  if (failure !== null) throw new FailureError(failure);
}
