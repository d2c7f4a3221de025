import type { NodeId, SessionId } from '../../../shared/domain/ids.ts';
import { arrangedLevel, privateJobsLevel } from '../../../shared/domain/task.ts';
import type { KvOperation } from '../kv/commands.ts';
import {
  inventoryLevel,
  jobMessagesLevel,
  jointRenewalsLevel,
  lackingLevel,
  longJobsLevel,
  longResultsLevel,
  lowestLevel,
  noLevel,
  queuesLevel,
  resilientJobsLevel,
  signedJobsLevel,
  ticketLevel,
} from '../levels/feature-levels.ts';
import type { LockTable } from '../locks/lock-table.ts';
import { tasksPerJobMax } from '../machine/limits.ts';
import { isAttemptOwner } from '../tasks/job.ts';
import { isLong } from '../tasks/long-jobs.ts';
import type { Applied, ApplyContext } from './applied.ts';
import { transact } from './apply-kv.ts';
import { describeMachine } from './apply-inventory.ts';
import { raiseLevel } from './apply-levels.ts';
import * as locks from './apply-locks.ts';
import * as queues from './apply-queues.ts';
import { changeRanks, pinRank } from './apply-ranks.ts';
import * as sessions from './apply-sessions.ts';
import * as tasks from './apply-tasks.ts';
import type { Command, CommandOf, Request } from './command.ts';
import { machineFactsFields } from './inventory-records.ts';
import { limitsNovelty } from './limit-records.ts';
import { newMessageFields } from './queue-records.ts';
import { newestOf, noveltyIn, type Novelty } from './record.ts';
import { admins, coordinator, everybody, workers, type Right } from './rights.ts';
import { jobSpecFields } from './task-records.ts';

interface Rule<Asked extends Command> {
  /** Every machine must apply an entry alike, so another right for a command of today takes a new feature level. */
  readonly right: Right;
  /** What whoever has not that right may still do with this command. */
  readonly lesser?: { readonly name: string; readonly right: Right; readonly is: (command: Asked) => boolean };
  /** Whether it speaks for the machine that asks. Connections are authenticated by the peer's key, so `from` is certain. */
  readonly isOwn: (from: NodeId, command: Asked, lockTable: LockTable) => boolean;
  /** Ends or gives back something, or keeps a session alive: goes on while a disk is full. All else begins something new. */
  readonly whenFull: boolean;
  /** Where an older program could not read it or would apply it otherwise. */
  readonly novelty?: (command: Asked) => Novelty | null;
  readonly apply: (context: ApplyContext, command: Asked) => Applied;
}

const isSessionOf = (node: NodeId, session: SessionId): boolean => session.startsWith(`${node}#`);
const ofItsSession = (from: NodeId, { session }: { readonly session: SessionId }): boolean =>
  isSessionOf(from, session);
const anybody = (): boolean => true;
const nobody = (): boolean => false;

/** A machine takes the lock of a task that it was given, whatever its role. */
const lockOfTask = {
  name: 'attempt-lock-requested',
  right: everybody('take the lock of a task'),
  is: ({ owner }: CommandOf<'lock-requested' | 'locks-requested'>) => isAttemptOwner(owner),
};

const queuesNovelty: Novelty = { level: queuesLevel, what: 'A queue' };
const inTheLog: Novelty = { level: noLevel, what: 'A job that its submitter gives out, in the log,' };
const longJobs: Novelty = { level: longJobsLevel, what: `A job of more than ${tasksPerJobMax} tasks` };
const longResults: Novelty = {
  level: longResultsLevel,
  what: `A job of more than ${tasksPerJobMax} tasks with results`,
};
const lackingPrograms: Novelty = { level: lackingLevel, what: 'A job whose program some machines lack' };
const signedJobs: Novelty = { level: signedJobsLevel, what: 'A signed job' };

const resilientJobs: Novelty = { level: resilientJobsLevel, what: 'A job that survives lost contact' };

/** All that the log can be asked for. */
export const commandTable: { readonly [Type in Command['type']]: Rule<CommandOf<Type>> } = {
  'session-opened': {
    right: everybody('take part'),
    isOwn: (from, command) => command.node === from && ofItsSession(from, command),
    whenFull: true,
    novelty: limitsNovelty,
    apply: sessions.openSession,
  },
  'session-renewed': {
    right: everybody('take part'),
    isOwn: ofItsSession,
    whenFull: true,
    apply: sessions.renewSession,
  },
  'sessions-renewed': {
    right: coordinator('renew the sessions of other machines'),
    isOwn: nobody,
    whenFull: true,
    novelty: () => ({ level: jointRenewalsLevel, what: 'One renewal for many sessions' }),
    apply: sessions.renewSessions,
  },
  'session-closed': {
    right: everybody('take part'),
    isOwn: ofItsSession,
    whenFull: true,
    apply: sessions.closeSession,
  },
  'session-expired': {
    right: coordinator('end the session of a machine'),
    isOwn: nobody,
    whenFull: true,
    apply: sessions.expireSession,
  },
  'capacity-changed': {
    right: everybody('take part'),
    isOwn: ofItsSession,
    whenFull: true,
    novelty: limitsNovelty,
    apply: sessions.changeCapacity,
  },
  'machine-described': {
    right: everybody('take part'),
    isOwn: ofItsSession,
    whenFull: false,
    novelty: ({ facts }) =>
      noveltyIn(machineFactsFields, facts) ?? { level: inventoryLevel, what: 'Telling what a machine can do' },
    apply: describeMachine,
  },
  'level-raised': {
    right: coordinator('raise the feature level'),
    isOwn: nobody,
    whenFull: false,
    apply: raiseLevel,
  },
  'ranks-changed': {
    right: coordinator('rank machines'),
    isOwn: nobody,
    whenFull: false,
    apply: changeRanks,
  },
  'rank-pinned': {
    right: admins('say which machine coordinates'),
    isOwn: anybody,
    whenFull: false,
    apply: pinRank,
  },
  'lock-requested': {
    right: workers('take locks'),
    lesser: lockOfTask,
    isOwn: ofItsSession,
    whenFull: false,
    apply: locks.requestLock,
  },
  'locks-requested': {
    right: workers('take locks'),
    lesser: lockOfTask,
    isOwn: ofItsSession,
    whenFull: false,
    novelty: ({ ticketed }) =>
      ticketed === true ? { level: ticketLevel, what: 'A lock whose token is known before its grant' } : null,
    apply: locks.requestLocks,
  },
  'lock-abandoned': {
    right: everybody('give back locks'),
    isOwn: ofItsSession,
    whenFull: true,
    apply: locks.abandonLock,
  },
  'lock-released': {
    right: everybody('give back locks'),
    isOwn: ofItsSession,
    whenFull: true,
    apply: locks.releaseLock,
  },
  'locks-released': {
    right: everybody('give back locks'),
    isOwn: ofItsSession,
    whenFull: true,
    apply: locks.releaseLocks,
  },
  'lock-downgraded': {
    right: everybody('give back locks'),
    isOwn: ofItsSession,
    whenFull: true,
    apply: locks.downgradeLock,
  },
  'lock-force-released': {
    right: workers('take a lock from its holder'),
    isOwn: anybody,
    whenFull: true,
    apply: locks.forceReleaseLock,
  },
  'lock-delay-ended': {
    right: everybody('give back locks'),
    // Only whoever lost the lock knows that nothing works under it any more. An end that comes late is answered, too.
    isOwn: (from, { name, since }, lockTable) =>
      (lockTable.get(name)?.delays ?? []).every((delay) => delay.since !== since || delay.holder.node === from),
    whenFull: true,
    apply: locks.endLockDelay,
  },
  'kv-transacted': {
    right: workers('change values'),
    lesser: {
      name: 'values-read',
      right: everybody('read values'),
      is: (command) => operationsOf(command).every(({ type }) => type === 'get'),
    },
    isOwn: (from, command) =>
      command.by === from &&
      operationsOf(command).every(
        (operation) => operation.type !== 'put' || operation.session === null || isSessionOf(from, operation.session),
      ),
    whenFull: false,
    apply: transact,
  },
  'messages-put': {
    right: workers('use queues'),
    isOwn: (from, { by }) => by === from,
    whenFull: false,
    novelty: ({ messages }) => newestOf([queuesNovelty, ...messages.map((each) => noveltyIn(newMessageFields, each))]),
    apply: queues.putMessages,
  },
  'message-wanted': {
    right: workers('use queues'),
    isOwn: ofItsSession,
    whenFull: false,
    novelty: () => queuesNovelty,
    apply: queues.wantMessage,
  },
  'messages-claimed': {
    right: workers('use queues'),
    isOwn: ofItsSession,
    whenFull: false,
    novelty: () => ({ level: jobMessagesLevel, what: 'A job of messages' }),
    apply: queues.claimMessages,
  },
  'message-unwanted': {
    right: everybody('give back messages'),
    isOwn: ofItsSession,
    whenFull: true,
    novelty: () => queuesNovelty,
    apply: queues.leaveQueue,
  },
  'message-settled': {
    right: everybody('give back messages'),
    isOwn: ofItsSession,
    whenFull: true,
    novelty: () => queuesNovelty,
    apply: queues.settleMessage,
  },
  'queue-purged': {
    right: workers('use queues'),
    isOwn: anybody,
    whenFull: true,
    novelty: () => queuesNovelty,
    apply: queues.purgeQueue,
  },
  'messages-retried': {
    right: workers('use queues'),
    isOwn: anybody,
    whenFull: false,
    novelty: () => queuesNovelty,
    apply: queues.retryMessages,
  },
  'rest-ended': {
    right: coordinator('end the rest of a message'),
    isOwn: nobody,
    whenFull: true,
    novelty: () => queuesNovelty,
    apply: queues.endRest,
  },
  'job-submitted': {
    right: workers('submit work'),
    isOwn: (from, { submitter, spec: { messages } }) =>
      submitter === from && (messages === undefined || isSessionOf(from, messages.session)),
    whenFull: false,
    novelty: (job) =>
      newestOf([
        job.spec.assign === 'balanced' ? inTheLog : null,
        isLong(job) ? (job.spec.outputs.length === 0 ? longJobs : longResults) : null,
        (job.number ?? job.attended ?? job.blocked) === undefined ? null : resilientJobs,
        job.lacking === undefined ? null : lackingPrograms,
        job.signature === undefined ? null : signedJobs,
        noveltyIn(jobSpecFields, job.spec),
      ]),
    apply: tasks.submitJob,
  },
  'job-numbered': {
    right: workers('submit work'),
    isOwn: anybody,
    whenFull: false,
    novelty: () => resilientJobs,
    apply: tasks.numberJob,
  },
  'job-unblocked': {
    right: workers('hold jobs and change their order'),
    isOwn: anybody,
    whenFull: true,
    novelty: () => resilientJobs,
    apply: tasks.unblockJob,
  },
  'inputs-copied': {
    right: workers('take on tasks'),
    isOwn: ofItsSession,
    whenFull: true,
    novelty: () => resilientJobs,
    apply: tasks.noteCopy,
  },
  'tasks-assigned': {
    right: coordinator('assign tasks'),
    isOwn: nobody,
    whenFull: false,
    apply: tasks.assignTasks,
  },
  'tasks-taken': {
    right: workers('take on tasks'),
    isOwn: ofItsSession,
    whenFull: false,
    novelty: () => ({ level: privateJobsLevel, what: 'Taking tasks without the coordinator' }),
    apply: tasks.takeTasks,
  },
  'attempts-progressed': {
    right: everybody('report on tasks'),
    isOwn: ofItsSession,
    whenFull: true,
    apply: tasks.noteProgress,
  },
  'attempts-finished': {
    right: everybody('report on tasks'),
    isOwn: ofItsSession,
    whenFull: true,
    novelty: ({ results }) =>
      results.some(({ outcome }) =>
        outcome.type === 'broken'
          ? outcome.unstarted !== undefined
          : outcome.type === 'returned' || outcome.type === 'lost',
      )
        ? resilientJobs
        : null,
    apply: tasks.finishAttempts,
  },
  'tasks-cancelled': {
    right: workers('cancel tasks'),
    isOwn: anybody,
    whenFull: true,
    apply: tasks.cancelTasks,
  },
  'tasks-retried': {
    right: workers('run tasks again'),
    isOwn: anybody,
    whenFull: false,
    apply: tasks.retryTasks,
  },
  'job-arranged': {
    right: workers('hold jobs and change their order'),
    isOwn: anybody,
    whenFull: true,
    novelty: () => ({ level: arrangedLevel, what: 'Holding a job, or another priority for one that is there,' }),
    apply: tasks.arrangeJob,
  },
};

const operationsOf = (command: CommandOf<'kv-transacted'>): readonly KvOperation[] => [
  ...command.thenOperations,
  ...command.elseOperations,
];

/** The row of a command takes that command: the compiler cannot see it for a type that is known only when it runs. */
const ruleOf = (command: Command): Rule<Command> => commandTable[command.type] as unknown as Rule<Command>;

export const applyCommand = (context: ApplyContext, command: Command): Applied =>
  ruleOf(command).apply(context, command);

export const isEssential = (command: Command): boolean => ruleOf(command).whenFull;

export function rightFor(command: Command): Right {
  const { right, lesser } = ruleOf(command);
  return lesser?.is(command) === true ? lesser.right : right;
}

/** What the log must not hold below its level. */
export const noveltyOf = (command: Command): Novelty =>
  ruleOf(command).novelty?.(command) ?? { level: lowestLevel, what: `The command ${command.type}` };

/** Whether a member may propose this: only under its own name. */
export function mayPropose(from: NodeId, { client, sequence, command }: Request, lockTable: LockTable): boolean {
  // Sequence 0 is the coordinator's own: commands that are conditional in themselves and need no de-duplication.
  return client.startsWith(`${from}#`) && sequence >= 1 && ruleOf(command).isOwn(from, command, lockTable);
}
