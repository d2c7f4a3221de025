import { resolve } from 'node:path';
import { namingJob } from '../../../../shared/contract/submit-job.ts';
import { byteAmount } from '../../../../shared/domain/byte-sizes.ts';
import { assumedPeakBytes } from '../../../../shared/domain/known-programs.ts';
import { distinctTexts, english, type Text } from '../../../../shared/language/message.ts';
import type { SkeinServices } from '../../../api/service-interfaces.ts';
import type { CheckedSubmission } from '../../../../shared/contract/tasks.ts';
import type { ReusedTasks } from '../../../../shared/contract/workflow.ts';
import {
  fail,
  FailureError,
  storedFailure,
  toFailure,
  type FailureCode,
  unwrapResult,
  usageError,
} from '../../../../shared/domain/failure.ts';
import { hasAlternatives } from '../../../../shared/domain/job-requirements.ts';
import { jobId, type ContentHash, type JobId, type NodeId } from '../../../../shared/domain/ids.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { level32, level34, level35, upcomingLevel } from '../../../core/levels/feature-levels.ts';
import { pieceBytes, tasksPerJobMax } from '../../../core/machine/limits.ts';
import { checkFeatureLevel } from '../../../core/node/level-gate.ts';
import { commandTable } from '../../../core/state-machine/command-table.ts';
import { checkPermission } from '../../../core/state-machine/permissions.ts';
import { traitsOf } from '../../../core/tasks/job-kinds.ts';
import { isLongJob } from '../../../core/tasks/long-jobs.ts';
import type { JobSources } from '../../../formats/job-inputs.ts';
import { stillBeingWrittenWarning } from '../../../os/wait-for-writers.ts';
import type { BlobPin } from '../../../ports/content-store.ts';
import type { MembershipSet } from '../../../swarm/membership-set.ts';
import type { Signer } from '../../../swarm/signature.ts';
import { levelViewOf } from '../../common/feature-level-view.ts';
import { resolveMember } from '../../common/name-resolution.ts';
import type { PlaceholderValues } from '../../common/placeholders.ts';
import { succeeds } from '../../common/succeeds.ts';
import { existingPartOf, type Destination } from '../../files/results/destination.ts';
import { mountPointOf } from '../../files/results/results-folder-errors.ts';
import type { BlobExchange } from '../../files/transfer/blob-exchange.ts';
import type { JobUploads } from '../../files/inputs/job-uploads.ts';
import { filesOf } from '../../../formats/staged-entries.ts';
import { taskItemAt } from '../../files/manifests/long-list.ts';
import {
  longJobFolderName,
  longOutputsCollide,
  outputsCollide,
  perTaskOutputPatterns,
  taskFolderNames,
} from '../../files/results/per-task-folders.ts';
import type { ResultQueuePublisher } from '../result-queue-publisher.ts';
import type { ProposeOptions } from '../../replica/replica.ts';
import { withoutPermissions, withScenes, type ScenePlanDependencies } from './blender/plan-scenes.ts';
import type { ReadingJobOptions } from './blender/reading-job.ts';
import { blameMissingDisk, missingDiskOf, recordDisks, requireResultsDisk } from './check/missing-disks.ts';
import { withEarlyPieces, type SplitPlan } from './plan/early-pieces.ts';
import { onVerifyingMachines, withVerification } from './plan/verification.ts';
import {
  withClaimedMessages,
  type ClaimedMessages,
  type ClaimedMessagesDependencies,
} from './select/claimed-messages.ts';
import { withCreatedFiles } from './plan/created-files.ts';
import { withCurrentInputs, withCurrentList } from './reuse/current-inputs.ts';
import { findEarlierResults } from './select/earlier-results.ts';
import type { InputReader } from './store/input-reader.ts';
import { chooseInputStorage } from './store/input-storage.ts';
import { forPieces } from './plan/piece-command.ts';
import { skipUpToDateTasks, workOf, type UpToDateDependencies } from './reuse/skip-up-to-date.ts';
import { forEachMachine, expandOnAll, realignMachines, type EachMachineDependencies } from './plan/each-machine.ts';
import { withoutEarlierResults } from './reuse/exclude-earlier-results.ts';
import { inputSizeHint } from './store/input-size-hint.ts';
import { checkFirstOnly, planFirstTaskOnly } from './plan/first-task-only.ts';
import { withJobDependencies } from './reuse/job-dependencies.ts';
import { withEnvironment, withOneEncoder } from './check/job-environment.ts';
import { surveyPrograms } from './check/program-survey.ts';
import type { EnvironmentParts } from '../../environments/environment-parts.ts';
import { readPackageRequest } from '../../environments/package-request.ts';
import { withPackages } from './plan/package-plan.ts';
import { withRaceIfPossible } from './plan/race-option.ts';
import { signJob } from '../job-signature.ts';
import { probePlacementOutlook, outlookWarnings, machinesToSkip, type ExecutableProbe } from '../executable-probe.ts';
import { gatheredFiles } from './reuse/gather-results.ts';
import { withListFileRead } from './parse/read-task-list.ts';
import { checkOlderWorkers } from './check/old-worker-compatibility.ts';
import type { InputReadProgress } from './store/input-read-progress.ts';
import { runIdOf } from '../../files/ledger/runs.ts';
import { expandResultsPlaceholder } from './parse/results-placeholder.ts';
import { holdsInputs, storePlan } from './store/store-plan.ts';
import { checkAssigner, planSubmission, valuesOfItem, type SubmissionPlan } from './plan/submission-plan.ts';
import { findUpstreamSteps } from './reuse/upstream-steps.ts';
import { withDefaultPolicy } from './plan/default-placement-policy.ts';
import { withLongRunningOptions } from './plan/long-running.ts';
import { whyIneligible } from '../../../core/tasks/placement.ts';
import { splitFileOf } from '../../files/pieces/file-format.ts';
import type { Pieces } from '../../files/pieces/pieces.ts';
import { checkWebhook, type JobHooks } from '../job-hooks.ts';
import { inBatches } from './plan/batches.ts';
import { handedFiles, usesHandedFiles } from './select/handed-files.ts';
import { checkSplit } from './plan/split-files.ts';
import { withWorkspace, workspacePreference, type WorkspacePlanDependencies } from './plan/workspace-plan.ts';
import { jobSourceOf } from './store/job-source.ts';
import { withSecretWarnings } from './check/secret-warnings.ts';
import { clearUnannounced } from './unannounced-jobs.ts';

const warningsShown = 20;
const longJobSampleSize = 20;
/** The failures after which a proposal may still be chosen. */
const indeterminateFailures: ReadonlySet<FailureCode> = new Set([
  'unknown-outcome',
  'no-coordinator',
  'timed-out',
  'cancelled',
]);

/** Options for cancelling a submission and following its progress. */
export interface SubmitOptions extends ProposeOptions {
  /** What a plan knows of its results folder. Its job waits for an unplugged disk, whereas any other is refused. */
  readonly destination?: Destination | undefined;
  readonly signal: AbortSignal;
  readonly readings: InputReadProgress;
  /** Called with the job's number before it is proposed, or afterwards if the log chooses the number. */
  readonly numbered?: ((job: JobId) => Promise<void>) | undefined;
  /**
   * Called once the submission is stored. The job is not proposed until the returned promise resolves. Such a caller finds
   * its job again after a restart, so `signal` does not cancel a job that has started. `tasks` finds the job's results after it has left the log.
   */
  readonly recorded?: (manifest: ContentHash, tasks: ReusedTasks) => Promise<void>;
}

export interface SubmitDependencies extends SubmissionPlanDependencies, ClaimedMessagesDependencies, EnvironmentParts {
  readonly signer: Signer;
  readonly pieces: Pieces;
  readonly inputReader: InputReader;
  readonly hooks: JobHooks;
  readonly programs: ExecutableProbe;
  readonly exchange: BlobExchange;
  readonly resultMessages: ResultQueuePublisher;
}

/** Submits a job with the files as they are now. Throws a FailureError. */
export async function submitJob(
  peer: SubmitDependencies,
  asked: CheckedSubmission,
  options: SubmitOptions,
): ReturnType<SkeinServices['tasks']['submit']> {
  const input = await withListFileRead(await withCurrentList(peer, asked));
  checkAssigner(input);
  checkFirstOnly(input);
  const hold = peer.store.hold();
  return withClaimedMessages(peer, input, options.signal, (messages) =>
    submit(peer, input, messages, { ...options, hold }),
  ).finally(() => hold.release());
}

/**
 * Throws `not-authorised` if this machine's role may not submit jobs, as with observers. Called before any file is
 * read.
 */
export function requireSubmitter(peer: { readonly self: NodeId; readonly membership: MembershipSet }): void {
  const role = peer.membership.member(peer.self)?.role;
  const failure = role === undefined ? null : checkPermission(role, commandTable['job-submitted'].right);
  if (failure !== null) throw new FailureError(storedFailure(failure));
}

/** Advertises the job's large blobs, because the submitter may be offline when workers need them. */
async function advertiseInputs({ manifests, exchange }: SubmitDependencies, manifest: ContentHash): Promise<void> {
  const list = await manifests.read(manifest).catch(() => null);
  const files = filesOf([...(list?.shared ?? []), ...(list?.items ?? []).flatMap(({ inputs }) => inputs)]);
  for (const { hash, bytes } of files) if (bytes > pieceBytes) exchange.holders.announce(hash);
}

async function submit(
  peer: SubmitDependencies,
  asked: CheckedSubmission,
  messages: ClaimedMessages | null,
  options: SubmitOptions & { readonly hold: BlobPin; readonly scansFirst?: boolean },
  adjust = (plan: SubmissionPlan): SubmissionPlan => plan,
): ReturnType<SkeinServices['tasks']['submit']> {
  const { stdin, ticket, mayReadInPlace = false, solveAgain = false, ...input } = asked;
  const { signal, timeoutMs, readings, recorded, numbered, destination, hold } = options;
  requireSubmitter(peer);
  if (destination === undefined) await requireResultsDisk(peer.ledger, input);
  const hasInput = stdin !== undefined && peer.replica.state().levels.level >= level32;
  const submission = hasInput ? { ...input, stdin } : input;
  const submitFirst: ReadingJobOptions['submit'] = async (first, change) =>
    jobId((await submit(peer, first, null, { signal, readings, hold }, change)).job);
  let plan = adjust(await planFor(peer, submission, messages, { signal, submit: submitFirst }));
  const survey = await surveyPrograms(peer, plan, submission);
  plan = await withEnvironment(peer, plan, survey, {
    download: input.download === true,
    again: solveAgain,
    hold,
    signal,
  });
  if (input.verify === true) plan = await onVerifyingMachines(peer, plan, survey.missing);
  const storage = await chooseInputStorage(
    peer,
    plan,
    { ...submission, mayReadInPlace },
    { hold, levels: levelViewOf(peer) },
  );
  const isInPlace = storage.own === 'in-place';
  const probing = probePlacementOutlook(peer, plan.spec, taskPlaceholderValues(plan)[0], {
    isUrgent: plan.isFollowed && input.project === undefined,
    missing: survey.missing,
  });
  await using scanning = new AsyncDisposableStack();
  let confirm: SplitPlan['confirm'];
  // The results of damaged pieces are too short to be joined.
  const allowsDamage = input.verify === true && input.allowDamaged === true;
  if (input.split !== undefined && !allowsDamage) {
    const found = await probing;
    const workers = peer.jobs.view.workers().filter((worker) => whyIneligible(found, worker) === null);
    // After a wrong prediction, the tasks run again in another job. The first pieces are stored twice.
    const mayPredict =
      options.scansFirst !== true &&
      recorded === undefined &&
      traitsOf(plan.spec).mayRepeat &&
      plan.resultsTo === undefined &&
      peer.replica.state().levels.level >= level35 &&
      (isInPlace || (await peer.inputReader.hasRoomFor(2 * plan.inputBytes)));
    const split = await withEarlyPieces(
      peer,
      { ...plan, isPerTask: needsFolderPerTask(plan) },
      { split: input.split, workers, isInPlace, mayPredict, hold, signal },
    );
    ({ confirm } = scanning.use(split));
    plan = withOneEncoder(split.plan);
  }
  if (input.isPiece === true || (plan.splits?.length ?? 0) > 0)
    plan = forPieces(plan, peer.replica.state().levels.level);
  if (input.verify === true) plan = withVerification(plan, allowsDamage);
  const unfinished = new Set<string>();
  using meter = readings.follow(ticket, plan.inputBytes);
  const reading = { signal, progress: meter.progress, onUnstableFile: (path: string) => void unfinished.add(path) };
  const copy: JobSources['copy'] = isInPlace ? 'never' : mayReadInPlace ? 'if-room' : 'always';
  const isPredicted = confirm !== undefined;
  const isUnannounced =
    isPredicted || (storage.own === 'copy-meanwhile' && numbered === undefined && recorded === undefined);
  const manifest = await storeSubmission(peer, plan, input, {
    ...reading,
    hold,
    storage: isPredicted && !isInPlace ? { ...storage, own: 'copy-meanwhile' } : storage,
    patterns: input.each.type === 'files' ? input.each.globs.map((glob) => resolve(input.cwd, glob)) : [],
    destination,
    onUncopied: (hash, sources) =>
      peer.submissions.writeSources(hash, { ...sources, copy, isUnannounced, isPredicted }),
  });
  if (isPredicted) scanning.use(peer.inputReader.duringScan(manifest, plan.splits));
  else await peer.hooks.add(manifest, input);
  const outlook = await probing;
  const lacking = machinesToSkip(peer, outlook);
  const spec = {
    ...plan.spec,
    ...workspacePreference(peer, outlook, plan.taskCount),
    ...(await inputSizeHint(peer, plan, manifest, input.gather)),
  };
  const job = { submitter: peer.self, spec, taskCount: plan.taskCount, manifest, lacking };
  if (plan.resultsTo !== undefined) peer.resultMessages.expect(manifest);
  await recorded?.(manifest, await tasksOfRun(plan, manifest));
  const signature = signJob(peer.signer, peer.membership.swarm, job);
  const attended = plan.isFollowed || undefined;
  let number: JobId | undefined;
  const onNumber = async (id: JobId): Promise<void> => {
    number = id;
    await numbered?.(id);
  };
  const proposed = await peer.jobs.submit(
    { type: 'job-submitted', ...job, signature, attended, undelivered: peer.delivery.owedJobs() },
    { signal, onNumber, outlivesCaller: recorded !== undefined, ...(timeoutMs === undefined ? {} : { timeoutMs }) },
  );
  // Release the job's files: on a full disk they would block whatever frees space.
  if (!proposed.ok && !indeterminateFailures.has(proposed.failure.code)) await peer.submissions.forget(manifest);
  else if (!proposed.ok && number !== undefined) throw new FailureError(namingJob(proposed.failure, number));
  const answer = unwrapResult(proposed);
  if (answer.type !== 'job-accepted') throw new FailureError(fail('internal', msg('submit.noJobNumber')).failure);
  if (number === undefined) await numbered?.(answer.job);
  const { taskCount, inputBytes } = plan;
  const remarks = isInPlace
    ? [input.noCopy === true ? msg('submit.notCopied') : msg('files.readInPlace', { size: byteAmount(inputBytes) })]
    : [];
  const started = { ...job, id: answer.job };
  // The caller may delete its files once this returns, so it waits for the scan or the copy while the first tasks run.
  if (confirm !== undefined) {
    const scanned = await confirm()
      .then(async (found) => {
        if (found === null) return withdrawMispredicted(peer, started.id);
        await peer.hooks.add(manifest, input);
        await peer.inputReader.adoptScan(started, found.items, hold);
        return found;
      })
      .catch(async (error: unknown) => {
        throw await cancelUncopied(peer, started, error);
      });
    await scanning.disposeAsync();
    if (scanned === null) {
      const again = await submit(peer, asked, messages, { ...options, numbered: undefined, scansFirst: true }, adjust);
      return { ...again, warnings: [msg('split.startedAgain', { job: started.id }), ...(again.warnings ?? [])] };
    }
    plan = { ...plan, remarks: distinctTexts([...scanned.remarks, ...plan.remarks]) };
  } else if (storage.own === 'copy-meanwhile')
    await peer.inputReader
      .copyAll(started, reading)
      .catch((error: unknown) => {
        if (signal.aborted ? recorded === undefined : !mayReadInPlace) throw error;
        remarks.push(msg('submit.notCopied'));
      })
      .then(() => (isUnannounced ? clearUnannounced(peer, manifest) : undefined))
      .catch(async (error: unknown) => {
        throw await cancelUncopied(peer, started, error);
      });
  if (plan.spec.private !== true && inputBytes > pieceBytes && !usesHandedFiles(input))
    void advertiseInputs(peer, manifest);
  return {
    job: answer.job,
    taskCount,
    inputBytes,
    stdin: hasInput,
    ...(plan.unsent && { unsent: plan.unsent }),
    ...(plan.spec.isSearch && { isSearch: true }),
    warnings: [
      ...remarks,
      ...planWarnings(plan),
      ...outlookWarnings(peer, outlook),
      ...[...unfinished].slice(0, warningsShown).map(stillBeingWrittenWarning),
    ],
  };
}

/** The job's own tasks, which have no job number yet, after those that it reuses. The first piece stands for a split file. */
async function tasksOfRun(plan: SubmissionPlan, manifest: ContentHash): Promise<ReusedTasks> {
  const { reused = [], splits, items } = plan;
  const tasks = splits && [...items.keys()].filter((at) => (splitFileOf(splits, at)?.first ?? at) === at);
  return [
    ...reused,
    { job: 0, run: runIdOf(manifest), tasks, ...(reused.length === 0 && { work: await workOf(plan) }) },
  ];
}

/** Cancels a job so that it can be submitted again. Throws a FailureError if the user has cancelled it already. */
async function withdrawMispredicted({ replica }: SubmitDependencies, job: JobId): Promise<null> {
  if (replica.state().tasks.job(job)?.state === 'cancelled')
    throw new FailureError(fail('cancelled', msg('disk.readingCancelled')).failure);
  const reason = english(msg('split.mispredicted'));
  unwrapResult(await replica.propose({ type: 'tasks-cancelled', job, indices: null, by: 'Skein', reason }));
  return null;
}

/** A submission that fails must leave no job running. Returns the error to report. */
async function cancelUncopied(
  peer: SubmitDependencies,
  { id: job, manifest }: { readonly id: JobId; readonly manifest: ContentHash },
  cause: unknown,
): Promise<FailureError> {
  const cancelled = await peer.replica.propose({
    type: 'tasks-cancelled',
    job,
    indices: null,
    by: 'Skein',
    reason: english(msg('submit.notReadToEnd')),
  });
  // The user may retry the job.
  if (cancelled.ok) await succeeds(clearUnannounced(peer, manifest));
  return new FailureError(
    cancelled.ok
      ? { ...toFailure(cause), hint: msg('submit.startedJobCancelled', { job }) }
      : namingJob(toFailure(cause), job),
    { cause },
  );
}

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
  const complete = await withScenes(peer, await withoutEarlierResults(peer, current), submission, submitting);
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
  return withRaceIfPossible(level < upcomingLevel ? plan : { ...plan, spec: { ...plan.spec, ...hints } }, level);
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

/** Jobs with this many tasks store short result lists in the submission record, not as a blob per task. */
const manyTasks = 50;

/** Stores the job's input files and its submission record on disk. Returns the manifest's hash. */
async function storeSubmission(
  peer: SubmitDependencies,
  plan: SubmissionPlan,
  // These options are not part of the stored request: a later rerun decides for itself what to leave out.
  { isFollowed: _isFollowed, newOnly = false, ...asked }: CheckedSubmission,
  options: Omit<Parameters<typeof storePlan>[2], 'level' | 'submitter'> & Pick<SubmitOptions, 'destination'>,
): Promise<ContentHash> {
  const { level } = peer.replica.state().levels;
  const existing = await existingPartOf(plan.folder, options.destination?.existing);
  const mount =
    (await missingDiskOf(peer.ledger, plan.folder)) ?? options.destination?.mount ?? (await mountPointOf(plan.folder));
  const manifest = await storePlan(plan, peer, { ...options, level, submitter: peer.self });
  const { sharedIn } = (await peer.manifests.read(manifest)) ?? {};
  const { folder, overwrite, resultsTo } = plan;
  await Promise.all([
    peer.submissions.write(manifest, {
      folder,
      perTask: needsFolderPerTask(plan),
      named: true,
      taskFolders: plan.taskFolders?.length === plan.taskCount ? [...plan.taskFolders] : undefined,
      overwrite,
      heldInputs: holdsInputs(plan),
      submittedAt: Date.now(),
      newOnly,
      isSingle: asked.each.type === 'once' && plan.taskCount === 1,
      umask: asked.umask,
      resultsTo,
      sharedIn,
      splits: plan.splits,
      source: jobSourceOf(plan, asked, peer.jobUploads),
      expectSmaller: asked.expectSmaller,
      existing,
      mount,
      ...(asked.project && { isProject: true }),
      listsResults: isLongJob(plan),
      listsFew: plan.taskCount >= manyTasks && level >= level32,
    }),
    recordDisks(peer.ledger, asked),
    peer.submissions.writeRequest(manifest, { ...asked, reused: plan.reused }),
  ]);
  return manifest;
}

export function planWarnings(plan: SubmissionPlan): Text[] {
  const { remarks } = plan;
  const more = remarks.length - warningsShown;
  const warnings = [
    ...remarks.slice(0, warningsShown),
    ...(more > 0 ? [msg('submit.moreWarnings', { count: more })] : []),
  ];
  if (!needsFolderPerTask(plan) || plan.spec.handOn === 'only') return warnings;
  const names =
    plan.long === undefined
      ? taskFolderNames(taskPlaceholderValues(plan))
      : taskPlaceholderValues(plan).map(longJobFolderName);
  const folders = names.slice(0, 3).join(', ');
  const forAll = perTaskOutputPatterns(plan.spec.outputs, taskPlaceholderValues(plan))?.join(' ');
  return [
    ...warnings,
    msg('submit.folderPerTask', { folder: plan.folder, example: folders }),
    ...(forAll === undefined ? [] : [msg('submit.useOneFolder', { pattern: forAll })]),
  ];
}

/** The placeholder values of a plan's tasks; for a long job, only of the first few. */
export const taskPlaceholderValues = (plan: SubmissionPlan): readonly PlaceholderValues[] =>
  plan.long === undefined
    ? plan.items.map(valuesOfItem)
    : Array.from({ length: longJobSampleSize }, (_, at) => taskItemAt({ items: [], long: plan.long }, at)).filter(
        (item) => item !== undefined,
      );

const needsFolderPerTask = (plan: SubmissionPlan): boolean =>
  plan.isPerTask ??
  (plan.long === undefined
    ? outputsCollide(plan.spec.outputs, taskPlaceholderValues(plan))
    : longOutputsCollide(plan.spec.outputs, plan.long));
