import * as z from 'zod/mini';
import { describeTransferContent, needsUserAttention } from '../domain/user-transfer.ts';
import type { Unrendered } from '../language/message.ts';
import { textSchema, wallTimeSchema } from './common-schemas.ts';
import type { Lock } from './locks.ts';
import { machineStatusSchema } from './machine-status.ts';
import type { DrillsView } from './outage-drills.ts';
import { pauseSchema, type Peer } from './peers.ts';
import type { Plan } from './plans.ts';
import type { UserTransfer } from './sending.ts';
import { swarmStates, type overviewSchema } from './swarm.ts';
import { taskStatusKinds, taskTotalsOf } from './task-status.ts';
import { jobSchema, type Job } from './job-views.ts';

const unfinishedJobsMax = 50;
const endedJobsMax = 20;
const textCharsMax = 400;

const jobSummarySchema = z.extend(
  z.pick(jobSchema, { id: true, name: true, source: true, taskCount: true, submittedAt: true, endedAt: true }),
  {
    /** The name of the machine that submitted it; null for this one. */
    from: z.nullable(z.string()),
    /** Null until it has ended and its results have arrived. */
    outcome: z.nullable(z.enum(taskStatusKinds)),
    /** It waits for a disk or a folder. */
    isBlocked: z.boolean(),
    /** Why it is blocked, or how it has ended; otherwise empty. */
    reason: textSchema,
    /** This machine works on it. That stays true between two of its tasks. */
    isHere: z.boolean(),
    /** A command on this machine has waited for it, and has shown how it ended. */
    isAwaited: z.boolean(),
    /** Null for a job that is on hold or kept running. */
    percent: z.nullable(z.number()),
    failed: z.number(),
    /** Null unless results have been delivered. */
    folder: z.nullable(z.string()),
  },
);
export type JobSummary = z.infer<typeof jobSummarySchema>;

/** What a tray icon and notifications need. It holds no ages or rates, so it changes only when something happens. */
export const summarySchema = z.object({
  swarm: z.nullable(z.string()),
  state: z.enum(swarmStates),
  self: z.object({ kind: machineStatusSchema.shape.kind, tasks: z.number(), paused: pauseSchema, rests: textSchema }),
  isAdmin: z.boolean(),
  /** The tasks that run in the whole swarm. */
  running: z.number(),
  machines: z.array(
    z.object({ name: z.string(), self: z.boolean(), kind: machineStatusSchema.shape.kind, address: z.string() }),
  ),
  /** This machine's unfinished and latest jobs, and those of others that it works on; newest first. */
  jobs: z.array(jobSummarySchema),
  requests: z.array(z.object({ name: z.string(), words: z.array(z.string()), swarm: z.optional(z.string()) })),
  questions: z.array(z.object({ from: z.string(), program: z.string(), command: z.string() })),
  /** The questions about files for which this machine's jobs wait. */
  taskQuestions: z.optional(z.array(z.object({ id: z.string(), job: z.number(), text: textSchema }))),
  /** The same for its schedules, watches and workflow steps. */
  planQuestions: z.optional(z.array(z.object({ plan: z.number(), name: z.string(), text: textSchema }))),
  arrivals: z.array(z.object({ id: z.number(), from: z.string(), content: textSchema, text: z.string() })),
  /** The outgoing transfers that were declined or have failed. */
  unsent: z.array(
    z.object({
      id: z.number(),
      at: wallTimeSchema,
      to: z.string(),
      content: textSchema,
      isDeclined: z.boolean(),
      note: textSchema,
    }),
  ),
  /** The watches whose folders cannot be read. */
  blockedWatches: z.array(z.object({ id: z.number(), name: z.string(), reason: textSchema })),
  /** The locks that were taken from this machine by force. */
  lostLocks: z.array(z.object({ name: z.string(), at: wallTimeSchema, remark: textSchema })),
  /** Who has disconnected this machine for a drill, if that was another machine. */
  drillBy: z.nullable(z.string()),
});
export type Summary = z.infer<typeof summarySchema>;

interface JobTimes {
  readonly submittedAt: number;
  readonly endedAt: number | null;
}

/** Limits the jobs of a summary, so that its cost does not grow with the history. Of a long queue, the oldest end first. */
export function jobsToSummarize<Item extends JobTimes>(jobs: readonly Item[], isOwn: (job: Item) => boolean): Item[] {
  const unfinished = jobs.filter(({ endedAt }) => endedAt === null).sort((a, b) => a.submittedAt - b.submittedAt);
  const ended = jobs
    .filter((job) => job.endedAt !== null && isOwn(job))
    .sort((a, b) => (b.endedAt ?? 0) - (a.endedAt ?? 0));
  return [
    ...unfinished.filter(isOwn).slice(0, unfinishedJobsMax),
    ...unfinished.filter((job) => !isOwn(job)).slice(0, unfinishedJobsMax),
    ...ended.slice(0, endedJobsMax),
  ].sort((a, b) => b.submittedAt - a.submittedAt);
}

/** As a service gives it, before the defaults are filled in. */
type Overview = z.input<typeof overviewSchema>;

interface JobDetails extends Unrendered<Job> {
  readonly isAwaited?: boolean;
  /** The sum of the percentages that its running tasks report. */
  readonly reportedPercents?: number;
}

interface Views {
  readonly overview: Unrendered<Overview>;
  readonly jobs?: readonly JobDetails[];
  readonly peers?: readonly Unrendered<Pick<Peer, 'id' | 'name' | 'self' | 'role' | 'status' | 'addresses'>>[];
  readonly transfers?: readonly Unrendered<UserTransfer>[];
  readonly locks?: readonly Unrendered<Lock>[];
  readonly plans?: readonly Unrendered<Pick<Plan, 'id' | 'name' | 'state' | 'watch'>>[];
  readonly drill?: DrillsView['own'];
}

export function summarize({
  overview,
  jobs = [],
  peers = [],
  transfers = [],
  locks = [],
  plans = [],
  drill,
}: Views): Unrendered<Summary> {
  const { id: selfId, status, paused = null, rests = '' } = overview.self;
  return {
    swarm: overview.swarm?.name ?? null,
    state: overview.state,
    self: { kind: status.kind, tasks: status.tasks, paused, rests },
    isAdmin: peers.some(({ self, role }) => self && role === 'admin'),
    running: taskTotalsOf(overview.tasks).running,
    machines: peers.map(({ id, name, self, status: { kind }, addresses }) => ({
      name,
      self,
      kind,
      address: addresses[0] ?? id,
    })),
    jobs: jobs.map((job) => summarizeJob(job, overview.self)).filter(({ from, isHere }) => from === null || isHere),
    requests: (overview.requests ?? []).map(({ name, words, swarm }) => ({ name, words, swarm })),
    questions: (overview.questions ?? []).map(({ machine, program, command }) => ({
      from: machine.name,
      program,
      command: command.slice(0, textCharsMax),
    })),
    taskQuestions: (overview.taskQuestions ?? []).map(({ id, job, text, prompt = text }) => ({
      id,
      job,
      text: prompt,
    })),
    planQuestions: (overview.planQuestions ?? []).map(({ plan, name, question }) => ({
      plan,
      name,
      text: question.reason,
    })),
    arrivals: transfers.filter(needsUserAttention).map((transfer) => ({
      id: transfer.id,
      from: transfer.machine.name,
      content: describeTransferContent(transfer),
      text: transfer.text?.slice(0, textCharsMax) ?? '',
    })),
    unsent: transfers
      .filter(({ incoming, state }) => !incoming && (state === 'declined' || state === 'failed'))
      .map(({ id, at, machine, state, note, ...content }) => ({
        id,
        at,
        to: machine.name,
        content: describeTransferContent(content),
        isDeclined: state === 'declined',
        note,
      })),
    blockedWatches: plans.flatMap(({ id, name, state, watch }) =>
      watch === undefined || watch.error === '' || state === 'paused' ? [] : [{ id, name, reason: watch.error }],
    ),
    lostLocks: locks.flatMap(({ name, history }) =>
      history
        .filter(({ node, cause }) => node.id === selfId && cause === 'forced')
        .map(({ endedAt, remark }) => ({ name, at: endedAt ?? 0, remark })),
    ),
    drillBy: drill && drill.by.id !== selfId ? drill.by.name : null,
  };
}

function summarizeJob(job: JobDetails, self: Unrendered<Overview>['self']): Unrendered<JobSummary> {
  const { id, name, source, taskCount, submittedAt, endedAt, counts, delivery, status } = job;
  const isBlocked = status?.kind === 'undelivered' || job.heldAutomatically === true;
  const isOver = endedAt !== null && (delivery?.pending ?? 0) === 0 && !isBlocked && status?.kind !== 'delivering';
  const hasRunHere = job.where.some((machine) => machine.id === self.id);
  const expectsMore =
    (status?.counts ?? counts).waiting > 0 && job.held !== true && ['idle', 'working'].includes(self.status.kind);
  const percents = 100 * (taskCount - counts.waiting - counts.active) + (job.reportedPercents ?? 0);
  return {
    id,
    name,
    source,
    taskCount,
    submittedAt,
    endedAt,
    isBlocked,
    from: job.submitter.id === self.id ? null : job.submitter.name,
    outcome: isOver ? (taskStatusKinds.find((kind) => kind === job.state) ?? 'failed') : null,
    reason: isOver || isBlocked ? (status?.text ?? job.reason) : '',
    isHere: endedAt === null && ((status?.activeOn.includes(self.id) ?? hasRunHere) || (hasRunHere && expectsMore)),
    isAwaited: job.isAwaited === true,
    percent:
      job.keepRunning === true || job.held === true
        ? null
        : Math.min(100, Math.floor(percents / Math.max(1, taskCount))),
    failed: counts.failed,
    folder: delivery !== null && delivery.delivered > 0 ? delivery.folder : null,
  };
}
