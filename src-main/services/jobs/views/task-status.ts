/** Derives the status of a task, which every view shows. `status-facts.ts` supplies the input. */
import { assertNever } from '../../../../shared/assert.ts';
import { kindOfState, type TaskStatus, type TaskStatusKind } from '../../../../shared/contract/task-status.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import type { Absence } from '../../../../shared/domain/member.ts';
import type { PendingResults, TaskActivity } from '../../../../shared/domain/task-activity.ts';
import { phrase, type Text, type Unrendered } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import { currentWording } from '../../../../shared/language/stored-text.ts';
import { describeDoubt } from '../../../core/tasks/describe-blame.ts';
import type { Job, Task } from '../../../core/tasks/job.ts';
import { transferText, type TaskTransferProgress } from '../../files/transfer/transfer-progress.ts';
import type { ProgressReport } from '../output/task-progress.ts';
import { formatAttemptOutcome } from './attempt-outcome.ts';

/** What happens to a task on a machine. */
export interface TaskPhase {
  readonly step: TaskActivity | 'suspended' | 'unreachable';
  readonly node: NodeId;
  readonly machine: string;
  /** What it is installing. */
  readonly installs?: string;
  /** The machine for which it waits. */
  readonly submitter?: string;
  /** Why it is suspended. */
  readonly why?: Text;
  /** What its machine announced before it became unreachable. */
  readonly absence?: Absence | null;
}

export interface Measurements {
  readonly transfer: TaskTransferProgress | null;
  readonly progress: ProgressReport | null;
}

interface TaskFacts extends Measurements {
  readonly phase: TaskPhase | null;
  /** Why the task is not given to a machine; may be empty. */
  readonly waitReason: Text;
  readonly results: PendingResults | null;
  readonly nameOf: (node: NodeId) => string;
}

const kinds = {
  running: 'running',
  installing: 'installing',
  'setting-up': 'preparing',
  starting: 'preparing',
  fetching: 'fetching',
  returning: 'delivering',
  ended: 'delivering',
  suspended: 'suspended',
  unreachable: 'unreachable',
  queued: 'queued',
  'awaiting-memory': 'queued',
  'awaiting-disk': 'queued',
  'awaiting-file': 'waiting',
  'awaiting-answer': 'waiting',
} as const satisfies Record<TaskPhase['step'], TaskStatusKind>;

export const kindOfPhase = ({ step }: TaskPhase): (typeof kinds)[TaskPhase['step']] => kinds[step];

/** Whether the task's process waits for a file of its submitter's, or for an answer about one. */
export const awaitsSubmitter = ({ step }: Pick<TaskPhase, 'step'>): boolean =>
  step === 'awaiting-file' || step === 'awaiting-answer';

export function taskStatus(job: Pick<Job, 'spec' | 'arranged'>, task: Task, facts: TaskFacts): Unrendered<TaskStatus> {
  const { phase, waitReason, results, nameOf } = facts;
  if (phase !== null) {
    const text = phase.step === 'unreachable' && waitReason !== '' ? waitReason : describePhase(phase, facts);
    return { kind: kindOfPhase(phase), text };
  }
  const latest = task.attempts.at(-1);
  if (task.state === 'succeeded') {
    if (latest === undefined) return { kind: 'succeeded', text: msg('term.succeeded') };
    const machine = nameOf(latest.node);
    return results === null
      ? { kind: 'succeeded', text: msg('status.succeededOn', { machine }) }
      : { kind: results, text: msg('task.resultsPending', { machine }) };
  }

  const loggedReason = describeDoubt(task, nameOf) ?? currentWording(task.reason);
  if (task.state !== 'waiting')
    return { kind: kindOfState(task.state), text: loggedReason || formatAttemptOutcome(latest?.outcome ?? null) };
  return {
    kind: job.arranged?.held === true ? 'held' : 'waiting',
    text: waitReason || loggedReason || msg('task.notStarted'),
  };
}

export function describePhase(phase: TaskPhase, { transfer, progress }: Measurements): Text {
  const { step, machine, why = '' } = phase;
  const withTransfer = (text: Text): Text => (transfer === null ? text : phrase`${text}: ${transferText(transfer)}`);
  switch (step) {
    case 'running': {
      if (progress === null) return msg('task.running', { machine });
      const running = msg('status.runningWithProgress', { machine, percent: progress.percent });
      return progress.text === '' ? running : phrase`${running}: ${progress.text}`;
    }
    case 'installing':
      return withTransfer(msg('packages.installing', { names: phase.installs ?? '', machine }));
    case 'setting-up':
      return msg('task.settingUp', { machine });
    case 'starting':
      return msg('task.starting', { machine });
    case 'fetching':
      return transfer === null
        ? msg('task.fetching', { machine })
        : msg('status.stateOnMachine', { state: msg('term.fetching'), machine, detail: transferText(transfer) });
    case 'returning':
      return withTransfer(msg('task.returning', { machine }));
    case 'ended':
      return msg('task.ended', { machine });
    case 'suspended':
      return msg('status.suspendedOn', { name: machine, unavailability: why });
    case 'unreachable':
      return describeAbsentWorker(machine, phase.absence ?? null);
    case 'queued':
      return msg('task.queued', { machine });
    case 'awaiting-memory':
      return msg('task.awaitingMemory', { machine });
    case 'awaiting-disk':
      return msg('task.awaitingDisk', { machine });
    case 'awaiting-file':
    case 'awaiting-answer': {
      const id = step === 'awaiting-file' ? 'task.awaitingSomeFile' : 'task.awaitingSomeAnswer';
      // Only those who may read the job's output are told the path.
      const reason = progress?.text || msg(id, { machine: phase.submitter ?? '' });
      return msg('task.waitsOnMachine', { reason, machine });
    }
    default:
      return assertNever(step);
  }
}

export function describeAbsentWorker(name: string, absence: Absence | null): Text {
  if (absence === null) return msg('status.workerUnreachable', { name });
  return absence === 'asleep' ? msg('status.workerAsleep', { name }) : phrase`${name} ${msg('machine.off')}`;
}
