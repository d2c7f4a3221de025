import type { Mutant } from './mutant.ts';

const inTable = { file: 'src-main/core/locks/lock-table.ts', seedsMax: 100 } as const;
const inPlanner = {
  file: 'src-main/services/jobs/assign/lock-queue-planner.ts',
  simulation: 'lock-jobs',
  seedsMax: 50,
} as const;
const inLockWait = { ...inPlanner, file: 'src-main/core/tasks/fairness/lock-wait.ts', seedsMax: 200 } as const;

/** Mutants of the rule that a job waits in its lock's queue, and blocks nobody if it cannot run. */
export const lockJobMutants: readonly Mutant[] = [
  {
    ...inTable,
    name: 'lock-job-jumps-queue',
    fault: 'a job joins the wait queue at the front',
    original: 'lock.waiters.push({ ...claim,',
    mutated: 'lock.waiters.unshift({ ...claim,',
  },
  {
    ...inTable,
    name: 'lock-job-granted',
    fault: 'a job is granted the lock without a machine or a lease',
    original: ' || first.session === jobsSession',
    mutated: '',
  },
  {
    ...inPlanner,
    name: 'lock-job-never-queues',
    fault: 'a job waits until nobody wants the lock',
    original: 'return acceptsJobWaiter(lock)',
    mutated: 'return false',
  },
  {
    ...inPlanner,
    name: 'lock-job-keeps-turn',
    fault: 'a job without a free slot blocks the lock',
    original: 'timers.startWaitMs : assignmentWaitMs',
    mutated: 'timers.startWaitMs : Infinity',
  },
  {
    ...inPlanner,
    name: 'lock-job-waits-add-up',
    fault: 'each job without a free slot delays the others again',
    original: 'Math.min(timers.turnSince ?? now, timers.fullSince ?? now)',
    mutated: 'Math.min(timers.turnSince ?? now, now)',
  },
  {
    ...inPlanner,
    name: 'lock-job-without-machine',
    fault: 'a job that no machine can run is queued',
    original: 'if (workers.length === 0) return null;',
    mutated: '',
  },
  {
    ...inPlanner,
    name: 'lock-job-slow-start-starves',
    fault: 'a task with slow inputs misses every turn',
    original: 'timers.startWaitMs *= 2',
    mutated: 'timers.startWaitMs *= 1',
  },
  {
    ...inLockWait,
    name: 'lock-job-reserves-in-turn-only',
    fault: 'a wide job reserves room only during its turn',
    original: 'earlierMs < assignmentWaitMs',
    mutated: 'true',
  },
  {
    ...inLockWait,
    name: 'lock-job-reserves-forever',
    fault: 'a holder that waits for a task deadlocks with the reservation',
    original: ' || heldMs > patienceMs',
    mutated: '',
  },
  {
    ...inLockWait,
    name: 'lock-job-blocks-holders-task',
    fault: 'the task of a holder only starts when the reservation is given up',
    original: ' || mayBeHolders(other)',
    mutated: '',
  },
];
