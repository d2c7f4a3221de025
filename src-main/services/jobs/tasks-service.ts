import { resolve } from 'node:path';
import type { JobDetail } from '../../../shared/contract/job-views.ts';
import { submissionSchema, type CheckedSubmission } from '../../../shared/contract/submission.ts';
import { unwrapResult, failureError } from '../../../shared/domain/failure.ts';
import { readableName } from '../../../shared/domain/file-name-encoding.ts';
import { jobId, type ContentHash, type JobId } from '../../../shared/domain/ids.ts';
import { finalTaskStates } from '../../../shared/domain/task.ts';
import { storedText, type Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { SkeinServices } from '../../api/service-interfaces.ts';
import type { Command } from '../../core/state-machine/command.ts';
import { describeLeftOut, describeSoleFailing, successfulWorkers } from '../../core/tasks/describe-blame.ts';
import { planGivingWay } from '../../core/tasks/fairness/give-way.ts';
import { hasStarted, priorityOf, type Job } from '../../core/tasks/job.ts';
import { whyNoWorkerHasExecutable } from '../../core/tasks/missing-executable.ts';
import type { Clock } from '../../ports/clock.ts';
import type { ChangeNotifier } from '../common/live-view.ts';
import { nodeRef, parseJobSelector } from '../common/name-resolution.ts';
import { requirePeer, type PeerHolder } from '../common/peer-holder.ts';
import { labelOf } from '../common/placeholders.ts';
import { provenanceOf, localProvenance, type Frame, type Provenance } from '../common/provenance.ts';
import type { TaskFiles } from '../files/copies/task-files.ts';
import type { RecentFolders } from '../files/inputs/recent-folders.ts';
import { findJobsByFile } from '../files/results/input-files.ts';
import { cancelAbandonedCommand } from './assign/job-reconciler.ts';
import { deleteJob } from './delete-job.ts';
import { filesOfPlan } from './submit/plan/planned-files.ts';
import { missingExecutables, outlookWarnings, probePlacementOutlook } from './views/executable-probe.ts';
import type { JobStore } from './log/job-store.ts';
import { findAttempt } from './output/bulk-output.ts';
import { readInterleavedOutput } from './output/interleaved-output.ts';
import { lastErrors } from './output/last-errors.ts';
import { findUncollectedFiles, type UnaskedFilesDependencies } from './output/uncollected-files.ts';
import { checkpointNotices, describeUnseen, memoryNotices, unreturnedNotices } from './views/job-notices.ts';
import { releaseRefusal } from './views/release-refusal.ts';
import { taskCommand } from './run/attempt/task-command.ts';
import type { StdinStreams } from './inputs/stdin-streams.ts';
import { changedInputs } from './submit/changed-inputs.ts';
import { previewEnvironment } from './submit/check/job-environment.ts';
import { requireResultsDisk } from './submit/check/missing-disks.ts';
import { surveyPrograms } from './submit/check/program-survey.ts';
import { planFor } from './submit/steps/plan-job.ts';
import { dryRunOf } from './submit/dry-run.ts';
import { withListFileRead } from './submit/parse/read-task-list.ts';
import { checkFirstOnly } from './submit/plan/first-task-only.ts';
import { planWarnings } from './submit/plan/plan-warnings.ts';
import { checkAssigner, type SubmissionPlan } from './submit/plan/submission-plan.ts';
import { taskPlaceholderValues } from './submit/plan/task-values.ts';
import { withCurrentList } from './submit/reuse/current-inputs.ts';
import { AllUpToDateError } from './submit/reuse/skip-up-to-date.ts';
import { previewQueueMessages } from './submit/select/claimed-messages.ts';
import { usesHandedFiles, withSampleFile } from './submit/select/handed-files.ts';
import { findProjectRoot } from './submit/select/project-files.ts';
import type { SubmitDependencies } from './submit/steps/submit-request.ts';
import { InputReadProgress } from './submit/store/input-read-progress.ts';
import { SubmissionWatchers } from './submit/submission-watchers.ts';
import { submitJob } from './submit/submit-job.ts';
import { swarmTimelineOf, timelineOf } from './views/attempt-timeline.ts';
import { explain, type ExplainDependencies } from './views/explain-job.ts';
import { JobChangeTracker, JobListCache, type JobChanges } from './views/job-list-cache.ts';
import { jobObstacle, whyNotOn } from './views/job-obstacle.ts';
import { jobDetail, jobsView, jobView, workersOf, type JobViewDependencies, type TaskPage } from './views/jobs-view.ts';
import { findUnmetRequirements } from './views/unmet-requirements.ts';
import type { AbsenceDependencies } from './views/unreachable-reason.ts';

const previewPaths = 100;
const previewTasks = 5;
const briefFrameMs = 1_000;
/** About as many attempts as the window can load and draw without a noticeable pause. */
const timelineAttemptsMax = 10_000;

export interface TasksDependencies
  extends SubmitDependencies, JobViewDependencies, ExplainDependencies, UnaskedFilesDependencies {
  readonly stdinStreams: StdinStreams;
  readonly taskFiles: TaskFiles;
  readonly plans: { recordUpToDate(outcome: AllUpToDateError): void };
}

/** The API to submit, show, cancel and explain jobs. */
export function createTasksService(
  holder: PeerHolder<TasksDependencies>,
  changes: ChangeNotifier,
  recentFolders: RecentFolders,
  clock: Clock,
): SkeinServices['tasks'] {
  const readings = new InputReadProgress(clock);
  const watchers = new SubmissionWatchers();
  const frame = <View>(peer: TasksDependencies, view: View): Frame<View> => changes.frame(jobsProvenance(peer), view);
  const listFrame = (): Frame<ReturnType<typeof jobsView>> => {
    const peer = requirePeer(holder);
    return frame(peer, jobsView(peer));
  };
  const emptyFrame = (): ReturnType<typeof listFrame> => changes.frame(localProvenance, { jobs: [] });
  const list = new JobListCache();
  async function* changesOf(signal: AbortSignal): AsyncGenerator<Frame<JobChanges>> {
    const tracker = new JobChangeTracker();
    let sequence = 0;
    const snapshot = () => ({
      peer: holder.current,
      views: holder.current === null ? [] : list.refresh(holder.current),
    });
    for await (const { peer, views } of changes.watch(snapshot, signal))
      for (const view of tracker.changes(views))
        yield { sequence: (sequence += 1), provenance: jobsProvenance(peer), view };
  }
  const detailFrame = async (input: ShowInput, asksPeers = false): Promise<Frame<Unrendered<JobDetail>>> => {
    const peer = requirePeer(holder);
    const { job, index } = resolveSelector(peer, input.selector);
    const { offset, limit, state = null, failedFirst = false, activeNext = false } = input;
    const page: TaskPage = {
      offset,
      limit,
      state,
      failedFirst,
      activeNext,
      index,
      isBrief: input.brief === true && job.endedAt === null,
    };
    const detail = jobDetail(peer, job, page, await peer.manifests.read(job.manifest));
    const checkpoints = asksPeers ? await checkpointNotices(peer, job, detail.tasks, clock.wall()) : [];
    const record = peer.replica.state().tasks.record(job.id);
    const unseen =
      job.submitter === peer.self && job.counts.failed > 0
        ? (await peer.submissions.read(job.manifest))?.unseen
        : undefined;
    const notices = [
      ...(unseen === undefined ? [] : [describeUnseen(unseen)]),
      ...peer.hooks.failuresOf(job.manifest),
      ...unreturnedNotices(job, detail.tasks),
      ...memoryNotices(record),
      ...describeLeftOut(job, (node) => nodeRef(peer.membership, node).name),
      ...describeSoleFailing(record, (node) => nodeRef(peer.membership, node).name),
      ...checkpoints,
    ];
    const succeededOn =
      record?.counts.succeeded === job.taskCount &&
      successfulWorkers(record).map((node) => nodeRef(peer.membership, node));
    return frame(peer, { ...detail, ...(notices.length > 0 && { notices }), ...(succeededOn && { succeededOn }) });
  };
  const watchDetail = (input: ShowInput, signal: AbortSignal): AsyncGenerator<Frame<Unrendered<JobDetail>>> => {
    let hasAdvanced = (): boolean => false;
    const build = (): Promise<Frame<Unrendered<JobDetail>>> => {
      const peer = requirePeer(holder);
      const { job, index } = resolveSelector(peer, input.selector);
      const shown = stageOf(peer, job.id, index);
      hasAdvanced = () => stageOf(peer, job.id, index) !== shown;
      peer.jobInfo.loadNames(job);
      return detailFrame(input);
    };
    return changes.watch(build, signal, () => hasAdvanced(), input.brief === true ? briefFrameMs : undefined);
  };

  const submit: SkeinServices['tasks']['submit'] = async (input, { signal }) => {
    const peer = requirePeer(holder);
    const numbered = watchers.announcerFor(input.ticket);
    const send = () => submitJob(peer, input, { signal, readings, numbered });
    const answer = await peer.copyDelays.whileSubmitting(send).catch((error: unknown) => {
      void numbered?.(null);
      if (error instanceof AllUpToDateError) peer.plans.recordUpToDate(error);
      throw error;
    });
    if (!peer.jobUploads.contains(input.cwd)) await recentFolders.markUsed(resolve(input.cwd));
    return answer;
  };
  return {
    submit: submit,
    submitPrivate: (input, call) => submit({ ...input, private: true }, call),
    watchSubmission: ({ ticket }, { signal }) => watchers.watch(ticket, signal),
    findProject: async ({ cwd }) => ({ root: await findProjectRoot(cwd) }),
    inputWanted: ({ job }, call) => stdinRequests(requirePeer(holder), jobId(job), call.signal),
    feed: async ({ job, offset, base64, ended }) => {
      await requirePeer(holder).stdinStreams.feed(jobId(job), { offset, bytes: Buffer.from(base64, 'base64'), ended });
      return {};
    },
    reading: async ({ ticket }) => ({ transfer: readings.of(ticket) }),
    preview: async (input) => preview(requirePeer(holder), input),
    dryRun: async (input) => dryRunOf(await planOnly(requirePeer(holder), input)),
    list: async () => listFrame(),
    // If the machine joins or leaves a swarm, subscribers just see the list fill or empty.
    watch: (call) => changes.watch(() => (holder.current === null ? emptyFrame() : listFrame()), call.signal),
    watchChanges: (call) => changesOf(call.signal),
    show: async (input) => detailFrame(input, true),
    timeline: async ({ selector }) => {
      const peer = requirePeer(holder);
      return timelineOf(peer, resolveSelector(peer, selector).job);
    },
    swarmTimeline: async ({ minutes }) => {
      const now = clock.wall();
      return swarmTimelineOf(requirePeer(holder), { since: now - minutes * 60_000, now, most: timelineAttemptsMax });
    },
    watchOne: (input, call) => {
      if (input.attached === true) cancelIfAbandoned(requirePeer(holder), input.selector, call.signal);
      const frames = watchDetail(input, call.signal);
      return holder.current?.copyDelays.whileWatching(frames) ?? frames;
    },
    cancel: async ({ selector, reason }) => {
      const peer = requirePeer(holder);
      const { job, index } = parseJobSelector(peer.replica.state(), peer.self, selector);
      const by = nodeRef(peer.membership, peer.self).name;
      const indices = index === null ? null : [index];
      const { tasks } = peer.replica.state();
      const away = [...(tasks.job(job)?.where ?? [])].filter(
        (node) =>
          !peer.jobs.view.isConnected(node) &&
          tasks.openOn(node).some(({ key }) => key.job === job && (index ?? key.index) === key.index),
      );
      const cancelled = await proposeChange(peer, { type: 'tasks-cancelled', job, indices, by, reason });
      return {
        cancelled,
        ...(away.length > 0 && { mayStillRunOn: away.map((node) => nodeRef(peer.membership, node)) }),
      };
    },
    remove: async ({ selector, force = false }) => {
      const peer = requirePeer(holder);
      const { job, index } = resolveSelector(peer, selector);
      if (index !== null) throw failureError('bad-input', msg('status.onlyWholeJobs'));
      await deleteJob(peer, job, force);
      return { job: job.id };
    },
    findByFile: async ({ text }, { signal }) => ({ matches: await findJobsByFile(requirePeer(holder), text, signal) }),
    retry: async ({ selector }) => {
      const peer = requirePeer(holder);
      const { job, index } = parseJobSelector(peer.replica.state(), peer.self, selector);
      const reopened = await reopen(peer, job);
      const by = nodeRef(peer.membership, peer.self).name;
      // Checked before the retry, after which the tasks no longer count as failed.
      const outdated = await changedInputs(peer, job, index);
      const forgotten = index === null ? peer.delivery.forgottenTasks(job) : [];
      const retry = (indices: readonly number[] | null): Promise<number> =>
        proposeChange(peer, { type: 'tasks-retried', job, indices, by });
      const retried =
        (await retry(index === null ? null : [index])) + (forgotten.length > 0 ? await retry(forgotten) : 0);
      if (retried > 0 && reopened?.submission) await peer.hooks.add(reopened.manifest, reopened.submission);
      return { retried, ...(retried === 0 || outdated === undefined ? {} : { changedInputs: outdated }) };
    },
    previewRetry: async ({ selector }) => {
      const peer = requirePeer(holder);
      const { job, index } = resolveSelector(peer, selector);
      return { changedInputs: await changedInputs(peer, job.id, index) };
    },
    arrange: async ({ selector, held, priority }) => {
      const peer = requirePeer(holder);
      const { job } = resolveSelector(peer, selector);
      const wanted = priority ?? priorityOf(job) ?? 'normal';
      // Repeating a hold that is Skein's would make it the user's.
      if (held === undefined && job.arranged?.held === true && wanted === (priorityOf(job) ?? 'normal'))
        return jobView(peer, job);
      const refusal = held === false ? releaseRefusal(peer, job) : null;
      if (refusal !== null && job.arranged?.automatic === true) throw refusal;
      await proposeChange(peer, {
        type: 'job-arranged',
        job: job.id,
        by: nodeRef(peer.membership, peer.self).name,
        held: held ?? job.arranged?.held === true,
        priority: wanted === 'normal' ? null : wanted,
      });
      // The user's own hold is lifted, but Skein's takes its place.
      if (refusal !== null) throw refusal;
      return jobView(peer, peer.replica.state().tasks.job(job.id) ?? job);
    },
    asked: async ({ selector }) => {
      const peer = requirePeer(holder);
      const { job } = resolveSelector(peer, selector);
      if (job.submitter !== peer.self) return { submission: null, template: await peer.jobInfo.templateOf(job) };
      const asked = await peer.submissions.readRequest(job.manifest);
      const { data: submission = null } = submissionSchema.safeParse(asked);
      return { submission, ...(submission !== null && peer.jobUploads.contains(submission.cwd) && { isUpload: true }) };
    },
    explain: async ({ selector }) => {
      const peer = requirePeer(holder);
      const { job, index } = resolveSelector(peer, selector);
      return explain(peer, job, index);
    },
    giveWay: async ({ jobs }) => giveWayView(requirePeer(holder), jobs),
    readLog: async (input, call) => readLog(requirePeer(holder), input, call.signal),
    readOutput: async (input, call) => {
      const peer = requirePeer(holder);
      const selection = parseJobSelector(peer.replica.state(), peer.self, input.selector);
      const attempt = findAttempt(peer, selection, input.attempt);
      if (attempt !== null) return readInterleavedOutput(peer.outputReader, attempt, input, call.signal);
      const { job, index } = selection;
      const state = peer.replica.state().tasks.task(job, index ?? 0)?.state;
      const ended = state !== undefined && finalTaskStates.has(state);
      return { parts: [], next: input.from, totalBytes: 0, ended, droppedBytes: 0, source: 'none' };
    },
    unaskedFiles: async ({ selector }) => {
      const peer = requirePeer(holder);
      return findUncollectedFiles(peer, resolveSelector(peer, selector).job);
    },
    lastErrors: async ({ selector, tasks }, call) => {
      const peer = requirePeer(holder);
      return { errors: await lastErrors(peer, resolveSelector(peer, selector).job.id, tasks, call.signal) };
    },
  };
}

interface ShowInput {
  readonly brief?: boolean | undefined;
  readonly selector: string;
  readonly offset: number;
  readonly limit: number;
  readonly state?: TaskPage['state'] | undefined;
  readonly failedFirst?: boolean | undefined;
  readonly activeNext?: boolean | undefined;
}

/** Changes with whatever a reader may be waiting for: the state of a single task, a job's end, and its last delivery. */
function stageOf({ replica, delivery }: TasksDependencies, id: JobId, index: number | null): string {
  const { tasks } = replica.state();
  const job = tasks.job(id);
  const task = index !== null || job?.taskCount === 1 ? tasks.task(id, index ?? 0) : null;
  return [task?.state, job?.endedAt, job?.endedAt === null || delivery.stateOf(id)?.pending === 0].join();
}

/** Without a coordinator, only unfinished jobs in the consensus log may be out of date. */
function jobsProvenance(peer: TasksDependencies | null): Provenance {
  const provenance = provenanceOf(peer);
  const isBehind = ({ writer, state }: JobStore): boolean =>
    writer === null && state.tasks.jobs().some(({ endedAt }) => endedAt === null);
  const isLive = provenance.consistency === 'stale' && peer?.jobs.stores.all.some(isBehind) === false;
  return isLive ? { ...provenance, consistency: 'local', ageMs: 0 } : provenance;
}

/**
 * Cancels a job that has not started if its CLI command disconnects. A killed command cannot cancel it, and it would
 * run later unattended.
 */
function cancelIfAbandoned(peer: TasksDependencies, selector: string, signal: AbortSignal): void {
  const { id } = resolveSelector(peer, selector).job;
  signal.addEventListener('abort', () => {
    const { tasks } = peer.replica.state();
    if (tasks.job(id)?.endedAt === null && !hasStarted(tasks.task(id, 0)))
      void peer.replica.propose(cancelAbandonedCommand(id));
  });
}

async function* stdinRequests(
  peer: TasksDependencies,
  job: JobId,
  signal: AbortSignal,
): AsyncGenerator<{ offset: number }> {
  for await (const offset of peer.stdinStreams.wanted(job, signal)) yield { offset };
}

/** Prepares a local job for a retry. Throws `not-found` if its files were evicted since it ended. */
async function reopen(
  peer: TasksDependencies,
  id: JobId,
): Promise<{ manifest: ContentHash; submission: CheckedSubmission | undefined } | null> {
  const job = peer.replica.state().tasks.job(id);
  if (job === null || job.submitter !== peer.self || job.counts.succeeded === job.taskCount) return null;
  const { manifest } = job;
  // After a restore from a backup, only other members have the inputs.
  if ((await peer.submissions.read(manifest))?.isRecovered ?? peer.delivery.forgottenTasks(id).length > 0) return null;
  const submission = submissionSchema.safeParse(await peer.submissions.readRequest(manifest)).data;
  const inPlace = new Set((await peer.inputReader.sourcesOf(manifest))?.shared.flatMap(({ hash }) => hash ?? []));
  if ((submission && usesHandedFiles(submission)) || (await peer.manifests.hasFilesOf(manifest, inPlace))) {
    await peer.submissions.recordEnded(manifest, false);
    await peer.submissions.recordRetried(manifest);
    return { manifest, submission };
  }
  const message = msg('status.filesEvicted', { id });
  throw failureError('not-found', message, msg('submit.submitAgain'));
}

/** The plan of a submission, without storing a file or claiming a message. */
async function planOnly(peer: TasksDependencies, asked: CheckedSubmission): Promise<SubmissionPlan> {
  const input = await withListFileRead(await withCurrentList(peer, asked));
  checkAssigner(input);
  checkFirstOnly(input);
  await requireResultsDisk(peer.ledger, input);
  return planFor(
    peer,
    input.eachResult === undefined ? input : withSampleFile(input),
    previewQueueMessages(peer, input),
  );
}

const firstPaths = (paths: readonly string[]): { paths: string[]; count: number } => ({
  paths: paths.slice(0, previewPaths).map(readableName),
  count: paths.length,
});

async function preview(
  peer: TasksDependencies,
  asked: CheckedSubmission,
): Promise<Awaited<ReturnType<SkeinServices['tasks']['preview']>>> {
  const plan = await planOnly(peer, asked);
  const survey = await surveyPrograms(peer, plan, asked);
  const { spec, offer } = await previewEnvironment(peer, plan, survey, asked);
  const job = await probePlacementOutlook(peer, spec, taskPlaceholderValues(plan)[0], survey);
  const unschedulable = findUnmetRequirements(peer, job);
  const missing = await missingExecutables(peer, job);
  const workers = workersOf(peer);
  // Such a job fails at once, so it does not wait for the machines that refuse it.
  const notFound = unschedulable === null ? whyNoWorkerHasExecutable(job, workers) : null;
  const obstacle =
    notFound === null ? jobObstacle(peer, job, workers) : { reason: storedText(notFound), advice: undefined };
  return {
    taskCount: plan.taskCount,
    inputBytes: plan.inputBytes,
    warnings: [...planWarnings(plan), ...(unschedulable === null ? outlookWarnings(peer, job) : [])],
    ...(plan.unseen && { unseen: describeUnseen(plan.unseen) }),
    sent: firstPaths([...new Set(filesOfPlan(plan).map(({ path }) => path))]),
    unsent: plan.unsent && firstPaths(plan.unsent),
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
    offer,
    withheld: plan.withheld,
    obstacle: unschedulable?.words ?? obstacle?.reason,
    advice: obstacle?.advice,
    ...(unschedulable?.isHopeless === true ? { hopeless: true } : {}),
    ...(notFound === null ? {} : { lacksProgram: true }),
  };
}

function resolveSelector(peer: TasksDependencies, selector: string): { job: Job; index: number | null } {
  const selection = parseJobSelector(peer.replica.state(), peer.self, selector);
  const job = peer.replica.state().tasks.job(selection.job);
  if (job === null) throw failureError('not-found', msg('node.noSuchJob', { job: selection.job }));
  return { job, index: selection.index };
}

async function proposeChange(peer: TasksDependencies, command: Command): Promise<number> {
  // Cancelling is a release: the job must end even if its user has gone by the time a majority is back.
  const isWithdrawable = command.type !== 'tasks-cancelled';
  const answer = unwrapResult(await peer.replica.propose(command, { isWithdrawable }));
  return answer.type === 'tasks-changed' ? answer.count : 0;
}

type ReadLog = SkeinServices['tasks']['readLog'];

async function readLog(
  peer: TasksDependencies,
  input: Parameters<ReadLog>[0],
  signal: AbortSignal,
): Promise<Awaited<ReturnType<ReadLog>>> {
  const selection = parseJobSelector(peer.replica.state(), peer.self, input.selector);
  const attempt = findAttempt(peer, selection, input.attempt);
  if (attempt !== null) return peer.outputReader.read(attempt.key, attempt.node, input, signal);
  const task = peer.replica.state().tasks.task(selection.job, selection.index ?? 0);
  return {
    offset: input.offset,
    nextOffset: input.offset,
    totalBytes: 0,
    text: '',
    ended: task !== null && task.state !== 'waiting',
    missingBytes: 0,
    droppedBytes: 0,
    source: 'none',
  };
}

/** How many workers of the pool that consists of these jobs should leave each machine. */
function giveWayView(
  peer: AbsenceDependencies,
  jobs: readonly number[],
): Awaited<ReturnType<SkeinServices['tasks']['giveWay']>> {
  const view = peer.jobs.view.placement();
  const pool = new Set(jobs.map(jobId));
  const busy = planGivingWay(view, pool, false);
  const idle = planGivingWay(view, pool, true);
  return {
    machines: [...new Set([...busy, ...idle])].map((worker) => ({
      node: nodeRef(peer.membership, worker.node),
      busy: busy.filter((each) => each === worker).length,
      idle: idle.filter((each) => each === worker).length,
    })),
  };
}
