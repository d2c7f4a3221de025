import { resolve } from 'node:path';
import type { JobDetail } from '../../../shared/contract/job-views.ts';
import { submissionSchema } from '../../../shared/contract/submission.ts';
import { failureError } from '../../../shared/domain/failure.ts';
import { jobId, type JobId } from '../../../shared/domain/ids.ts';
import { finalTaskStates } from '../../../shared/domain/task.ts';
import type { Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { SkeinServices } from '../../api/service-interfaces.ts';
import { planGivingWay } from '../../core/tasks/fairness/give-way.ts';
import { hasStarted } from '../../core/tasks/job.ts';
import type { Clock } from '../../ports/clock.ts';
import type { ChangeNotifier } from '../common/live-view.ts';
import { nodeRef, parseJobSelector } from '../common/name-resolution.ts';
import { requirePeer, type PeerHolder } from '../common/peer-holder.ts';
import { provenanceOf, localProvenance, type Frame, type Provenance } from '../common/provenance.ts';
import type { RecentFolders } from '../files/inputs/recent-folders.ts';
import { findJobsByFile } from '../files/results/records/input-files.ts';
import { cancelAbandonedCommand } from './assign/job-reconciler.ts';
import { arrangeJob, cancelTasks, retryTasks, stopTasksHere, type DeclineJob } from './change-job.ts';
import { deleteJob } from './delete-job.ts';
import type { JobStore } from './log/job-store.ts';
import { findAttempt } from './output/bulk-output.ts';
import { readInterleavedOutput } from './output/interleaved-output.ts';
import { FailureSummaries } from './output/failure-summary.ts';
import { lastErrors } from './output/last-errors.ts';
import { findUncollectedFiles } from './output/uncollected-files.ts';
import { openQuestions, rememberedFor } from './open-questions.ts';
import { planOnly, preview } from './preview-submission.ts';
import { showFailures } from './show-failures.ts';
import { showJob, type ShowInput } from './show-job.ts';
import { changedInputs } from './submit/changed-inputs.ts';
import { dryRunOf } from './submit/dry-run.ts';
import { AllUpToDateError } from './submit/reuse/skip-up-to-date.ts';
import { InputReadProgress } from './submit/store/input-read-progress.ts';
import { SubmissionWatchers } from './submit/submission-watchers.ts';
import { submitJob } from './submit/submit-job.ts';
import { resolveSelector, type TasksDependencies } from './tasks-dependencies.ts';
import { swarmTimelineOf, timelineOf } from './views/attempt-timeline.ts';
import { explain } from './views/explain-job.ts';
import { JobChangeTracker, JobListCache, type JobChanges } from './views/job-list-cache.ts';
import { jobsView } from './views/job-list.ts';
import type { AbsenceDependencies } from './views/unreachable-reason.ts';
import { findProjectRoot } from './submit/select/project-files.ts';
import { whileFollowing } from './question-follower.ts';
import { requireAbsolute } from '../common/require-absolute.ts';

/** The interval between the frames of a watcher that has asked for `brief` ones. */
const briefFrameMs = 1_000;
/** About as many attempts as the window can load and draw without a noticeable pause. */
const timelineAttemptsMax = 10_000;

/** The API to submit, show, cancel and explain jobs. */
export function createTasksService(
  holder: PeerHolder<TasksDependencies>,
  changes: ChangeNotifier,
  recentFolders: RecentFolders,
  clock: Clock,
  declineJob: DeclineJob,
): SkeinServices['tasks'] {
  const readProgress = new InputReadProgress(clock);
  const watchers = new SubmissionWatchers();
  const frame = <View>(peer: TasksDependencies, view: View): Frame<View> => changes.frame(jobsProvenance(peer), view);
  const listFrame = (): Frame<ReturnType<typeof jobsView>> => {
    const peer = requirePeer(holder);
    return frame(peer, jobsView(peer));
  };
  const emptyFrame = (): ReturnType<typeof listFrame> => changes.frame(localProvenance, { jobs: [] });

  const list = new JobListCache();
  const summaries = new FailureSummaries();
  async function* changesOf(signal: AbortSignal): AsyncGenerator<Frame<JobChanges>> {
    const tracker = new JobChangeTracker();
    let sequence = 0;
    const snapshot = () => ({
      peer: holder.current,
      views: holder.current === null ? [] : list.refresh(holder.current),
    });
    for await (const { peer, views } of changes.watch(snapshot, signal))
      for (const view of tracker.changes(views)) {
        sequence += 1;
        yield { sequence, provenance: jobsProvenance(peer), view };
      }
  }

  const detailFrame = async (input: ShowInput, { asksPeers = false } = {}): Promise<Frame<Unrendered<JobDetail>>> => {
    const peer = requirePeer(holder);
    return frame(peer, await showJob(peer, input, { asksPeers, clock }));
  };
  const watchDetail = (input: ShowInput, signal: AbortSignal): AsyncGenerator<Frame<Unrendered<JobDetail>>> => {
    let hasAdvanced = (): boolean => false;
    const build = (): Promise<Frame<Unrendered<JobDetail>>> => {
      const peer = requirePeer(holder);
      const { job, index } = resolveSelector(peer, input.selector);
      const shownStage = stageOf(peer, job.id, index);
      hasAdvanced = () => stageOf(peer, job.id, index) !== shownStage;
      peer.jobInfo.loadNames(job);
      return detailFrame(input);
    };
    return changes.watch(build, signal, () => hasAdvanced(), input.brief === true ? briefFrameMs : undefined);
  };

  const submit: SkeinServices['tasks']['submit'] = async (input, { signal }) => {
    const peer = requirePeer(holder);
    const onJobNumber = watchers.announcerFor(input.ticket);
    const send = () => submitJob(peer, input, { signal, readProgress, onJobNumber });
    const answer = await peer.copyDelays.whileSubmitting(send).catch((error: unknown) => {
      void onJobNumber?.(null);
      if (error instanceof AllUpToDateError) peer.plans.recordUpToDate(error);
      throw error;
    });
    const earlier = input.failedOf === undefined ? null : peer.replica.state().tasks.job(jobId(input.failedOf));
    if (earlier !== null) await peer.submissions.recordRerun(earlier.manifest, answer.job);
    if (!peer.jobUploads.contains(input.cwd)) await recentFolders.markUsed(resolve(input.cwd));
    return answer;
  };
  return {
    submit,
    submitPrivate: (input, call) => submit({ ...input, private: true }, call),
    watchSubmission: ({ ticket }, { signal }) => watchers.watch(ticket, signal),
    findProject: async ({ cwd }) => {
      requireAbsolute(cwd);
      return { root: await findProjectRoot(cwd) };
    },
    answers: async ({ cwd }) => {
      requireAbsolute(cwd);
      return rememberedFor(requirePeer(holder), cwd);
    },
    inputWanted: ({ job }, call) => stdinRequests(requirePeer(holder), jobId(job), call.signal),
    feed: async ({ job, offset, base64, ended }) => {
      await requirePeer(holder).stdinStreams.feed(jobId(job), { offset, bytes: Buffer.from(base64, 'base64'), ended });
      return {};
    },
    reading: async ({ ticket }) => ({ transfer: readProgress.of(ticket) }),
    preview: async (input) => preview(requirePeer(holder), input),
    questions: async (input) => ({ questions: await openQuestions(requirePeer(holder), input) }),
    dryRun: async (input) => dryRunOf(await planOnly(requirePeer(holder), input)),
    list: async () => listFrame(),
    // If the machine joins or leaves a swarm, subscribers just see the list fill or empty.
    watch: (call) => changes.watch(() => (holder.current === null ? emptyFrame() : listFrame()), call.signal),
    watchChanges: (call) => changesOf(call.signal),
    show: async (input) => detailFrame(input, { asksPeers: true }),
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
      const details = watchDetail(input, call.signal);
      const { canAnswer } = input;
      const frames = canAnswer === undefined ? details : whileFollowing(holder, details, canAnswer, call.signal);
      return holder.current?.copyDelays.whileWatching(frames) ?? frames;
    },
    cancel: async (input) => cancelTasks(requirePeer(holder), input),
    stopHere: async ({ selector }) => stopTasksHere(requirePeer(holder), selector, declineJob),
    remove: async ({ selector, force = false }) => {
      const peer = requirePeer(holder);
      const { job, index } = resolveSelector(peer, selector, { toChange: true });
      if (index !== null) throw failureError('bad-input', msg('status.onlyWholeJobs'));
      await deleteJob(peer, job, force);
      return { job: job.id };
    },
    findByFile: async ({ text }, { signal }) => ({ matches: await findJobsByFile(requirePeer(holder), text, signal) }),
    retry: async ({ selector }) => retryTasks(requirePeer(holder), selector),
    previewRetry: async ({ selector }) => {
      const peer = requirePeer(holder);
      const { job, index } = resolveSelector(peer, selector, { toChange: true });
      const { rerunAs } = (await peer.submissions.read(job.manifest)) ?? {};
      const isRerunKept = rerunAs !== undefined && peer.replica.state().tasks.job(jobId(rerunAs)) !== null;
      return { changedInputs: await changedInputs(peer, job.id, index), ...(isRerunKept && { rerunAs }) };
    },
    arrange: async (input) => arrangeJob(requirePeer(holder), input),
    asked: async ({ selector }) => {
      const peer = requirePeer(holder);
      const { job } = resolveSelector(peer, selector);
      if (job.submitter !== peer.self) return { submission: null, template: await peer.jobInfo.templateOf(job) };
      const request = await peer.submissions.readRequest(job.manifest);
      const { data: submission = null } = submissionSchema.safeParse(request);
      const isUpload = submission !== null && peer.jobUploads.contains(submission.cwd);
      return isUpload ? { submission, isUpload } : { submission };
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
    failures: async ({ selector }, call) => showFailures(requirePeer(holder), summaries, selector, call.signal),
    lastErrors: async ({ selector, tasks }, call) => {
      const peer = requirePeer(holder);
      return { errors: await lastErrors(peer, resolveSelector(peer, selector).job.id, tasks, call.signal) };
    },
  };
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
  const { id } = resolveSelector(peer, selector, { toChange: true }).job;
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

/**
 * Returns a text that changes with each event that a watcher may be waiting for: a single task's change of state, the job's
 * end, and its last delivery.
 */
function stageOf({ replica, delivery }: TasksDependencies, id: JobId, index: number | null): string {
  const { tasks } = replica.state();
  const job = tasks.job(id);
  const task = index !== null || job?.taskCount === 1 ? tasks.task(id, index ?? 0) : null;
  const awaitsDelivery = job?.endedAt !== null && delivery.stateOf(id)?.pending !== 0;
  return [task?.state, job?.endedAt, awaitsDelivery].join();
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

/** For a pool whose workers are these jobs: how many busy and idle workers should leave each machine, to make room for other jobs. */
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
      busy: busy.filter((other) => other === worker).length,
      idle: idle.filter((other) => other === worker).length,
    })),
  };
}
