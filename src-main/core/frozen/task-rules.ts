/** The life cycle of a task in the entries of earlier releases. In those of 0.1 and 0.2, an attempt ends with its session. */
import { msgToStore } from '../../../shared/language/msg.ts';
import { traitsOf } from '../tasks/job-kinds.ts';
import { judgeLoss, lostAttemptsMax, type AttemptVerdict } from '../tasks/retry-policy.ts';
import { taskRules, type TaskRules } from '../tasks/task-rules.ts';
import { quickTasksPerSlot } from '../tasks/worker-choosers.ts';
import { countResultOf34 } from './faulty-workers.ts';
import { levelOf } from './levels.ts';

const rulesOf39: TaskRules = { ...taskRules, acceptsRejectedResults: false, restartsEndedJobs: false };
const rulesOf34: TaskRules = {
  ...rulesOf39,
  queuesForLocks: false,
  evictsByEnd: false,
  sparesUndelivered: false,
  rejectsResults: false,
  marksAutomaticHolds: false,
  holdsSuspectWorkers: false,
  countResult: countResultOf34,
};
const rulesOf32: TaskRules = {
  ...rulesOf34,
  recordsOrder: false,
  expectsReturn: false,
  mayReport: (attempt, session) => attempt.session === session,
  judgeSessionEnd({ id, how }, spec, task, attempt) {
    if (attempt.session !== id) return { type: 'unaffected' };
    const isCrash = how !== 'closed';
    const verdict = traitsOf(spec).mayRepeat
      ? judgeLostCount(attempt.number, task.lost + Number(isCrash))
      : judgeLoss(true);
    return { type: 'lost', isCrash, ...verdict };
  },
};
const rulesOfNewJobLog: TaskRules = { ...rulesOf32, tasksPerSlotMax: quickTasksPerSlot, excludesFaultyWorkers: false };
const rulesOf3: TaskRules = {
  ...rulesOfNewJobLog,
  tasksPerSlotMax: 1,
  requiresSignatures: false,
  movesPastMissingExecutable: false,
};

export function taskRulesAt(level: number): TaskRules {
  if (level >= levelOf.acceptedResults) return taskRules;
  if (level >= levelOf.lockQueues) return rulesOf39;
  if (level >= levelOf.resilientJobs) return rulesOf34;
  if (level >= levelOf.deepPrefetch) return rulesOf32;
  return level >= levelOf.jobLogs ? rulesOfNewJobLog : rulesOf3;
}

function judgeLostCount(attempt: number, lost: number): Pick<AttemptVerdict, 'task' | 'reason'> {
  if (lost >= lostAttemptsMax) return { task: 'failed', reason: msgToStore('stored.tooManyLostAttempts', { lost }) };
  const count = lost <= 1 ? '' : ` ${msgToStore('stored.lostCount', { lost, max: lostAttemptsMax })}`;
  return { task: 'waiting', reason: msgToStore('stored.lostAndWaiting', { attempt, count }) };
}
