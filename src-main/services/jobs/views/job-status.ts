/** Derives the status of a job, which every view shows, from the phases of its tasks. `status-facts.ts` supplies the input. */
import { kindOfState, type JobStatus, type TaskStatusKind } from '../../../../shared/contract/task-status.ts';
import type { PendingResults } from '../../../../shared/domain/task-activity.ts';
import type { TaskState } from '../../../../shared/domain/task.ts';
import {
  capitalized,
  joined,
  phrase,
  storedText,
  type Text,
  type Unrendered,
} from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { liveCount, type Job } from '../../../core/tasks/job.ts';
import { metStopCondition } from '../../../core/tasks/stop-condition.ts';
import { transferText } from '../../files/transfer/transfer-progress.ts';
import { awaitsSubmitter, describePhase, kindOfPhase, type Measurements, type TaskPhase } from './task-status.ts';

const machinesNamed = 3;

/** Texts are empty where they do not apply. */
export interface JobFacts extends Measurements {
  readonly state: TaskState;
  /** The phases of the tasks that are on machines, the most active first. */
  readonly phases: readonly TaskPhase[];
  /** Why its other tasks are not given to a machine. */
  readonly waitReason: Text;
  /** The absent machine or unusable folder that the job or its results wait for. */
  readonly obstacle: Text;
  /** The figures for a task that waits for memory. */
  readonly memoryWait: Text;
  readonly timeLeft: Text;
  /** How the job's only task ended. */
  readonly outcome: Text;
  /** Why the first task failed, if none has succeeded. */
  readonly failure: Text;
  readonly results: PendingResults | null;
  /** The machines on which large results wait until someone fetches them. */
  readonly deferredOn: readonly string[];
  /** Present if the tasks are not one per file, and so mean nothing to the user. */
  readonly files: { readonly count: number; readonly percent: number } | null;
}

const countedAs = {
  running: 'running',
  installing: 'starting',
  preparing: 'starting',
  fetching: 'starting',
  delivering: 'delivering',
  suspended: 'suspended',
  unreachable: 'unreachable',
  queued: 'waiting',
  waiting: 'waiting',
} as const;

/** Counts the unfinished tasks of these jobs by what they are doing. Those without a phase count as waiting. */
export function countUnfinished(jobs: readonly Job[], phases: Iterable<TaskPhase>): JobStatus['counts'] {
  const waiting = jobs.reduce((sum, { counts }) => sum + counts.waiting + liveCount(counts), 0);
  const found = { running: 0, starting: 0, delivering: 0, suspended: 0, unreachable: 0, waiting };
  for (const phase of phases) {
    found.waiting -= 1;
    found[countedAs[kindOfPhase(phase)]] += 1;
  }
  return found;
}

const isActive = (phase: TaskPhase): boolean =>
  kindOfPhase(phase) !== 'queued' && phase.step !== 'unreachable' && phase.step !== 'ended';

export function jobStatus(job: Job, facts: JobFacts): Unrendered<JobStatus> {
  const counts = countUnfinished([job], facts.phases);
  const runningOn = [...new Set(facts.phases.flatMap(({ step, node }) => (step === 'running' ? node : [])))];
  const activeOn = [...new Set(facts.phases.filter(isActive).map(({ node }) => node))];
  if (job.endedAt === null)
    return {
      kind: unfinishedKind(job, facts),
      text: describeUnfinished(job, facts, counts),
      counts,
      runningOn,
      activeOn,
    };
  const pendingResults = facts.state === 'succeeded' ? facts.results : null;
  const kind = pendingResults ?? kindOfState(facts.state);
  return { kind, text: facts.obstacle || describeEnded(job, facts), counts, runningOn, activeOn };
}

function unfinishedKind({ arranged }: Job, { phases: [first] }: JobFacts): TaskStatusKind {
  if (first !== undefined) return kindOfPhase(first);
  return arranged?.held === true ? 'held' : 'waiting';
}

function describeUnfinished(job: Job, facts: JobFacts, counts: JobStatus['counts']): Text {
  const { phases, waitReason, obstacle, files } = facts;
  const [first] = phases;
  if (first === undefined) return waitReason || msg('status.waitingForMachine');
  if (obstacle !== '' && (job.counts.waiting === 0 || first.step === 'unreachable')) return obstacle;

  const { taskCount } = job;
  const done = taskCount - job.counts.waiting - liveCount(job.counts);
  const progress =
    files === null ? msg('task.doneCount', { done, taskCount }) : msg('task.percentDone', { percent: files.percent });
  let parts: Text[];
  if (first.step !== 'running') parts = [done === 0 ? '' : progress, describeAll(first, facts)];
  else if (taskCount === 1) parts = [describePhase(first, facts), facts.timeLeft];
  else parts = describeRunning(job, facts, { ...counts, done });
  const text = joined(
    parts.filter((part) => part !== ''),
    ', ',
  );
  const headline = first.step === 'installing' ? capitalized(text) : text;

  // During an installation, and for the pieces of a split file, it is obvious why the other tasks wait.
  const isObvious = (first.step === 'installing' || files !== null) && obstacle === '' && job.arranged?.held !== true;
  return waitReason === '' || isObvious || taskCount === 1
    ? headline
    : msg('status.othersWait', { progress: headline, waiting: waitReason });
}

function describeRunning(
  job: Job,
  facts: JobFacts,
  { done, running, suspended, unreachable }: JobStatus['counts'] & { readonly done: number },
): Text[] {
  const { phases, files, timeLeft, transfer } = facts;
  const setup = phases.find(({ step }) => step === 'installing' || step === 'setting-up');
  const awaiting = phases.filter(awaitsSubmitter);
  const timeLeftNote = timeLeft === '' || suspended + unreachable + awaiting.length > 0 ? '' : phrase`, ${timeLeft}`;
  const transferNote =
    transfer === null ? '' : phrase`, ${msg('status.transferring', { transfer: transferText(transfer) })}`;
  return [
    files === null
      ? msg('status.jobProgress', {
          done,
          taskCount: job.taskCount,
          live: running,
          timeLeft: timeLeftNote,
          transfer: transferNote,
        })
      : phrase`${msg('task.percentDone', { percent: files.percent })}${timeLeftNote}`,
    suspended === 0 ? '' : msg('task.suspendedCount', { count: suspended }),
    unreachable === 0 ? '' : msg('task.unreachableCount', { count: unreachable }),
    awaiting.length === 0
      ? ''
      : msg('task.awaitingCount', { count: awaiting.length, machine: awaiting[0]?.submitter ?? '' }),
    setup === undefined ? '' : describeAll(setup, { ...facts, transfer: null }),
  ];
}

/** Describes a phase for all the machines that are in it. */
function describeAll(phase: TaskPhase, facts: JobFacts): Text {
  const { step } = phase;
  if (kindOfPhase(phase) === 'queued' && facts.memoryWait !== '') return facts.memoryWait;
  if (step === 'suspended' || step === 'unreachable') return describePhase(phase, facts);
  const names = [...new Set(facts.phases.flatMap((other) => (other.step === step ? other.machine : [])))].sort();
  return describePhase({ ...phase, machine: listMachines(names) }, facts);
}

const listMachines = (names: readonly string[]): string =>
  [...names.slice(0, machinesNamed), ...(names.length > machinesNamed ? ['…'] : [])].join(', ');

function describeEnded(job: Job, { state, results, deferredOn, files, outcome, failure }: JobFacts): Text {
  if (outcome === '' && failure !== '')
    return msg('status.firstFailure', { counts: describeOutcomes(job), reason: failure });
  if (state !== 'succeeded') return outcome || describeOutcomes(job);
  if (results === 'undelivered') return msg('task.resultsStuck');
  if (results !== null)
    return msg(files !== null && files.count < job.taskCount ? 'task.joiningPieces' : 'task.deliveringResults');
  if (deferredOn.length > 0) return msg('task.resultsDeferred', { machines: listMachines(deferredOn) });
  if (files === null) return outcome || describeOutcomes(job);
  return files.count === 1 ? msg('task.oneFileDone') : msg('task.filesDone', { count: files.count });
}

/** How the tasks of a job have ended. */
export function describeOutcomes({ spec, counts, taskCount }: Job): Text {
  if (counts.succeeded === taskCount)
    return taskCount === 1 ? msg('term.succeeded') : msg('status.allSucceeded', { taskCount });
  const parts = [
    [counts.failed, msg('term.failed')],
    [counts['timed-out'], msg('status.timedOut')],
    [counts.cancelled, msg('term.cancelled')],
    [counts.succeeded, msg('term.succeeded')],
  ] as const;
  const ended = joined(
    parts.filter(([count]) => count > 0).map(([count, word]) => (taskCount === 1 ? word : phrase`${count} ${word}`)),
    ', ',
  );
  return counts.cancelled > 0 && metStopCondition(spec, counts, taskCount) !== null
    ? msg('status.stoppedAfter', { condition: storedText(spec.stopAfter ?? ''), counts: ended })
    : ended;
}
