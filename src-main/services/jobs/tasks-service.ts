import { resolve } from 'node:path';
import type { SkeinServices } from '../../api/services.ts';
import { FailureError, fail, valueOf } from '../../../shared/domain/failure.ts';
import { jobId, type JobId } from '../../../shared/domain/ids.ts';
import { submissionSchema, type CheckedSubmission, type JobDetail } from '../../../shared/contract/tasks.ts';
import type { Command } from '../../core/state-machine/command.ts';
import { hasStarted, priorityOf, type Job } from '../../core/tasks/job.ts';
import { finalTaskStates } from '../../../shared/domain/task.ts';
import { abandonment } from './assign/housekeeping.ts';
import type { Inputs } from './inputs.ts';
import type { JobStore } from './log/job-store.ts';
import { readOutputs } from './output/both-outputs.ts';
import { waitingMessages } from './submit/claimed-messages.ts';
import { attemptOf } from './output/bulk-output.ts';
import { lastErrors } from './output/last-errors.ts';
import { explain, type ExplainDependencies } from './views/explain.ts';
import { checkFirst } from './submit/first-only.ts';
import { JobList, ToldJobs, type JobChanges } from './views/job-list.ts';
import { jobDetail, jobView, jobsView, workersOf, type TaskPage, type JobViewDependencies } from './views/jobs-view.ts';
import type { Changes } from '../common/live-view.ts';
import { nodeRef, readSelector } from '../common/names.ts';
import { labelOf } from '../common/placeholders.ts';
import { provenanceOf, type Frame, type Provenance } from '../common/provenance.ts';
import type { Clock } from '../../ports/clock.ts';
import { outlookOf, outlookWarnings } from './program-questions.ts';
import { withList } from './submit/listed.ts';
import { obstacleOf } from './views/obstacle.ts';
import { whyNotNow } from './views/why-not-now.ts';
import { prospectOf } from './views/prospects.ts';
import { Readings } from './submit/readings.ts';
import type { RecentFolders } from '../files/recent-folders.ts';
import { requirePeer, type PeerHolder } from '../common/peer-holder.ts';
import { swarmTimelineOf, timelineOf } from './views/timeline.ts';
import { unaskedFiles, type UnaskedFilesDependencies } from './output/unasked-files.ts';
import { changedInputs } from './submit/changed-inputs.ts';
import { withCurrentList } from './submit/current-inputs.ts';
import { NothingNew } from './submit/done-before.ts';
import { dryRunOf } from './submit/dry-run.ts';
import { taskCommand } from './run/task-command.ts';
import { checkAssigner, type SubmissionPlan } from './submit/submission.ts';
import { planFor, submitJob, valuesOf, warningsOf, type SubmitDependencies } from './submit/submit-job.ts';

const previewTasks = 5;
/** About as many as a page reads and draws at once without a pause. */
const timelineAttempts = 10_000;

export interface TasksDependencies
  extends SubmitDependencies, JobViewDependencies, ExplainDependencies, UnaskedFilesDependencies {
  readonly inputs: Inputs;
  readonly plans: { noteUpToDate(outcome: NothingNew): void };
}

/** Submits, shows, cancels and explains work. */
export function createTasksService(
  holder: PeerHolder<TasksDependencies>,
  changes: Changes,
  recentFolders: RecentFolders,
  clock: Clock,
): SkeinServices['tasks'] {
  const readings = new Readings(clock);
  const frame = <View>(peer: TasksDependencies, view: View): Frame<View> => ({
    sequence: changes.sequence,
    provenance: jobsProvenance(peer),
    view,
  });
  const listed = (): Frame<ReturnType<typeof jobsView>> => {
    const peer = requirePeer(holder);
    return frame(peer, jobsView(peer));
  };
  const nothing = (): ReturnType<typeof listed> => ({
    sequence: changes.sequence,
    provenance: provenanceOf(null),
    view: { jobs: [] },
  });
  const list = new JobList();
  async function* changesOf(signal: AbortSignal): AsyncGenerator<Frame<JobChanges>> {
    const told = new ToldJobs();
    let sequence = 0;
    const look = () => ({ peer: holder.current, views: holder.current === null ? [] : list.look(holder.current) });
    for await (const { peer, views } of changes.watch(look, signal))
      for (const view of told.changes(views))
        yield { sequence: (sequence += 1), provenance: jobsProvenance(peer), view };
  }
  const shown = async (input: ShowInput): Promise<Frame<JobDetail>> => {
    const peer = requirePeer(holder);
    const { job, index } = selected(peer, input.selector);
    const { offset, limit, state = null, failedFirst = false } = input;
    const page: TaskPage = { offset, limit, state, failedFirst, index };
    return frame(peer, jobDetail(peer, job, page, await peer.manifests.read(job.manifest)));
  };
  const watched = (input: ShowInput, signal: AbortSignal): AsyncGenerator<Frame<JobDetail>> => {
    let last: JobDetail['job'] | null = null;
    const build = async (): Promise<Frame<JobDetail>> => {
      const built = await shown(input);
      last = built.view.job;
      return built;
    };
    const hasJustEnded = (): boolean =>
      last?.endedAt === null && (holder.current?.replica.state().tasks.job(jobId(last.id))?.endedAt ?? null) !== null;
    return changes.watch(build, signal, hasJustEnded);
  };
  const submitted: SkeinServices['tasks']['submit'] = async (input, { signal }) => {
    const peer = requirePeer(holder);
    const answer = await submitJob(peer, input, { signal, readings }).catch((error: unknown) => {
      if (error instanceof NothingNew) peer.plans.noteUpToDate(error);
      throw error;
    });
    if (!peer.jobUploads.holds(input.cwd)) await recentFolders.used(resolve(input.cwd));
    return answer;
  };
  return {
    submit: submitted,
    submitPrivate: (input, call) => submitted({ ...input, private: true }, call),
    inputWanted: ({ job }, call) => wantedParts(requirePeer(holder), jobId(job), call.signal),
    feed: async ({ job, offset, base64, ended }) => {
      await requirePeer(holder).inputs.feed(jobId(job), { offset, bytes: Buffer.from(base64, 'base64'), ended });
      return {};
    },
    reading: async ({ ticket }) => ({ transfer: readings.of(ticket) }),
    preview: async (input) => preview(requirePeer(holder), input),
    dryRun: async (input) => dryRunOf(await planOnly(requirePeer(holder), input)),
    list: async () => listed(),
    // A window that is open while the machine joins or leaves simply sees the list fill or empty.
    watch: (call) => changes.watch(() => (holder.current === null ? nothing() : listed()), call.signal),
    watchChanges: (call) => changesOf(call.signal),
    show: async (input) => shown(input),
    timeline: async ({ selector }) => {
      const peer = requirePeer(holder);
      return timelineOf(peer, selected(peer, selector).job);
    },
    swarmTimeline: async ({ minutes }) => {
      const now = Date.now();
      return swarmTimelineOf(requirePeer(holder), { since: now - minutes * 60_000, now, most: timelineAttempts });
    },
    watchOne: (input, call) => {
      if (input.attached === true) cancelIfAbandoned(requirePeer(holder), input.selector, call.signal);
      return watched(input, call.signal);
    },
    cancel: async ({ selector, reason }) => {
      const peer = requirePeer(holder);
      const { job, index } = readSelector(peer.replica.state(), peer.self, selector);
      const by = nodeRef(peer.membership, peer.self).name;
      const indices = index === null ? null : [index];
      return { cancelled: await changed(peer, { type: 'tasks-cancelled', job, indices, by, reason }) };
    },
    retry: async ({ selector }) => {
      const peer = requirePeer(holder);
      const { job, index } = readSelector(peer.replica.state(), peer.self, selector);
      await reopen(peer, job);
      const by = nodeRef(peer.membership, peer.self).name;
      // Asked first: afterwards the tasks no longer count as failed.
      const outdated = await changedInputs(peer, job, index);
      const retried = await changed(peer, { type: 'tasks-retried', job, indices: index === null ? null : [index], by });
      return { retried, ...(retried === 0 || outdated === undefined ? {} : { changedInputs: outdated }) };
    },
    arrange: async ({ selector, held, priority }) => {
      const peer = requirePeer(holder);
      const { job } = selected(peer, selector);
      const wanted = priority ?? priorityOf(job) ?? 'normal';
      await changed(peer, {
        type: 'job-arranged',
        job: job.id,
        by: nodeRef(peer.membership, peer.self).name,
        held: held ?? job.arranged?.held === true,
        priority: wanted === 'normal' ? null : wanted,
      });
      return jobView(peer, peer.replica.state().tasks.job(job.id) ?? job);
    },
    asked: async ({ selector }) => {
      const peer = requirePeer(holder);
      const { job } = selected(peer, selector);
      const asked = job.submitter === peer.self ? await peer.submissions.readAsked(job.manifest) : undefined;
      const checked = submissionSchema.safeParse(asked);
      return { submission: checked.success ? checked.data : null };
    },
    explain: async ({ selector }) => {
      const peer = requirePeer(holder);
      const { job, index } = selected(peer, selector);
      return explain(peer, job, index);
    },
    readLog: async (input, call) => readLog(requirePeer(holder), input, call.signal),
    readOutput: async (input, call) => {
      const peer = requirePeer(holder);
      const selection = readSelector(peer.replica.state(), peer.self, input.selector);
      const attempt = attemptOf(peer, selection, input.attempt);
      if (attempt !== null) return readOutputs(peer.logs, attempt, input, call.signal);
      const { job, index } = selection;
      const state = peer.replica.state().tasks.task(job, index ?? 0)?.state;
      const ended = state !== undefined && finalTaskStates.has(state);
      return { parts: [], next: input.from, totalBytes: 0, ended, droppedBytes: 0, source: 'none' };
    },
    unaskedFiles: async ({ selector }) => {
      const peer = requirePeer(holder);
      return unaskedFiles(peer, selected(peer, selector).job);
    },
    lastErrors: async ({ selector, tasks }, call) => {
      const peer = requirePeer(holder);
      return { errors: await lastErrors(peer, selected(peer, selector).job.id, tasks, call.signal) };
    },
  };
}

interface ShowInput {
  readonly selector: string;
  readonly offset: number;
  readonly limit: number;
  readonly state?: TaskPage['state'] | undefined;
  readonly failedFirst?: boolean | undefined;
}

/** Without a coordinator, only unfinished jobs in the consensus log may be out of date. */
function jobsProvenance(peer: TasksDependencies | null): Provenance {
  const provenance = provenanceOf(peer);
  const isBehind = ({ writer, state }: JobStore): boolean =>
    writer === null && state.tasks.jobs().some(({ endedAt }) => endedAt === null);
  const isLive = provenance.consistency === 'stale' && peer?.jobs.stores.all.some(isBehind) === false;
  return isLive ? { ...provenance, consistency: 'local', ageMs: 0 } : provenance;
}

/** A command that is killed cannot cancel its job, which would then run later with nobody watching. */
function cancelIfAbandoned(peer: TasksDependencies, selector: string, signal: AbortSignal): void {
  const { id } = selected(peer, selector).job;
  signal.addEventListener('abort', () => {
    const { tasks } = peer.replica.state();
    if (tasks.job(id)?.endedAt === null && !hasStarted(tasks.task(id, 0))) void peer.replica.propose(abandonment(id));
  });
}

async function* wantedParts(
  peer: TasksDependencies,
  job: JobId,
  signal: AbortSignal,
): AsyncGenerator<{ offset: number }> {
  for await (const offset of peer.inputs.wanted(job, signal)) yield { offset };
}

/** For a job of this machine that is run again: throws `not-found` when its files had to make room since it ended. */
async function reopen(peer: TasksDependencies, id: JobId): Promise<void> {
  const job = peer.replica.state().tasks.job(id);
  if (job === null || job.submitter !== peer.self || job.counts.succeeded === job.taskCount) return;
  const { manifest } = job;
  if (await peer.manifests.hasFilesOf(manifest)) return peer.submissions.noteEnded(manifest, false);
  const message = `Files of job ${id} had to make room on the disk.`;
  throw new FailureError(fail('not-found', message, 'Submit it again.').failure);
}

/** The plan of a submission, without storing a file or claiming a message. */
async function planOnly(peer: TasksDependencies, asked: CheckedSubmission): Promise<SubmissionPlan> {
  const input = await withList(await withCurrentList(peer, asked));
  checkAssigner(input);
  checkFirst(input);
  return planFor(peer, input, waitingMessages(peer, input));
}

async function preview(
  peer: TasksDependencies,
  asked: CheckedSubmission,
): Promise<Awaited<ReturnType<SkeinServices['tasks']['preview']>>> {
  const plan = await planOnly(peer, asked);
  const job = await outlookOf(peer, plan.spec, valuesOf(plan)[0]);
  const prospect = prospectOf(peer, job);
  return {
    taskCount: plan.taskCount,
    inputBytes: plan.inputBytes,
    warnings: [...warningsOf(plan), ...(prospect === null ? outlookWarnings(peer, job) : [])],
    first: valuesOf(plan)
      .slice(0, previewTasks)
      .map((values) => ({
        label: labelOf(values),
        argv: [...taskCommand(plan.spec.argv, values)],
      })),
    machines: workersOf(peer).map((worker) => {
      const reason = whyNotNow(job, worker, peer.hints.restOf(worker.node));
      return { node: nodeRef(peer.membership, worker.node), able: reason === null, reason: reason ?? 'may run it' };
    }),
    obstacle:
      prospect?.words ??
      obstacleOf(
        job,
        workersOf(peer),
        (node) => nodeRef(peer.membership, node).name,
        (node) => peer.hints.restOf(node),
      )?.reason,
    ...(prospect?.isHopeless === true ? { hopeless: true } : {}),
  };
}

function selected(peer: TasksDependencies, selector: string): { job: Job; index: number | null } {
  const selection = readSelector(peer.replica.state(), peer.self, selector);
  const job = peer.replica.state().tasks.job(selection.job);
  if (job === null) throw new FailureError(fail('not-found', `There is no job ${selection.job}.`).failure);
  return { job, index: selection.index };
}

async function changed(peer: TasksDependencies, command: Command): Promise<number> {
  const answer = valueOf(await peer.replica.propose(command));
  return answer.type === 'tasks-changed' ? answer.count : 0;
}

type ReadLog = SkeinServices['tasks']['readLog'];

async function readLog(
  peer: TasksDependencies,
  input: Parameters<ReadLog>[0],
  signal: AbortSignal,
): Promise<Awaited<ReturnType<ReadLog>>> {
  const selection = readSelector(peer.replica.state(), peer.self, input.selector);
  const attempt = attemptOf(peer, selection, input.attempt);
  if (attempt !== null) return peer.logs.read(attempt.key, attempt.node, input, signal);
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
