import type { JobId, NodeId, SessionId } from '../../../shared/domain/ids.ts';
import { msg, msgToStore } from '../../../shared/language/msg.ts';
import { levelOf } from '../frozen/levels.ts';
import type { KvOperation } from '../kv/commands.ts';
import {
  hiddenCommandsLevel,
  baseLevel,
  fencedWritesLevel,
  missingProgramLevel,
  keptLocksLevel,
  lowestLevel,
  unreachableLevel,
} from '../levels/feature-levels.ts';
import type { LockTable } from '../locks/lock-table.ts';
import { reasonCharsMax } from '../machine/limits.ts';
import { isAttemptOwner } from '../tasks/job.ts';
import type { ApplyResult, ApplyContext } from './apply-result.ts';
import { transact } from './apply-kv.ts';
import { describeMachine } from './apply-inventory.ts';
import { raiseLevel } from './apply-levels.ts';
import * as locks from './apply-locks.ts';
import * as queues from './apply-queues.ts';
import { changeRanks, pinRank } from './apply-ranks.ts';
import * as sessions from './apply-sessions.ts';
import * as tasks from './apply-tasks.ts';
import type { Command, CommandOf, Request } from './command.ts';
import { machineAttributeFields } from './inventory-schema.ts';
import { highestRequirement, requiredLevelIn, type LevelRequirement } from './schema.ts';
import { adminsMay, onlyCoordinatorMay, anyRoleMay, workersMay, type CommandPermission } from './permissions.ts';
import { jobSpecFields } from './job-schema.ts';
import { fencesOf } from './fences.ts';
import { newMessageFields } from './queue-schema.ts';

interface CommandRule<Cmd extends Command> {
  /**
   * The permission needed. Every machine must apply an entry alike, so changing it for an existing command needs a new
   * feature level.
   */
  readonly right: CommandPermission;
  /** A restricted form of the command that needs a weaker permission. */
  readonly lesser?: {
    readonly name: string;
    readonly right: CommandPermission;
    readonly is: (command: Cmd) => boolean;
  };
  /** The job that the command controls. Only its submitter and admins may request that. */
  readonly controls?: (command: Cmd) => JobId;
  /** Whether the writer of the log may request the command for any job, because Skein has found that it is due. */
  readonly isUpkeep?: (command: Cmd) => boolean;
  /**
   * Whether the command acts only on behalf of its sender. Connections are authenticated by the peer's key, so `from`
   * is trustworthy.
   */
  readonly isOwn: (from: NodeId, command: Cmd, lockTable: LockTable) => boolean;
  /**
   * Whether the command is admitted while a disk is full: true if it ends or releases something or keeps a session
   * alive.
   */
  readonly whenFull: boolean;
  /** Whether job logs hold the command, as well as the consensus log. */
  readonly inJobLog?: true;
  /**
   * The feature level that the log must have reached; by default the base level. Sessions, locks and values are the same in every
   * release, so they also work while a swarm waits for that level.
   */
  readonly since?: number;
  /** Overrides `since` for a command whose fields need a higher level. */
  readonly requiredLevel?: (command: Cmd) => LevelRequirement | null;
  readonly apply: (context: ApplyContext, command: Cmd) => ApplyResult;
}

const isSessionOf = (node: NodeId, session: SessionId): boolean => session.startsWith(`${node}#`);
const isOwnSession = (from: NodeId, { session }: { readonly session: SessionId }): boolean =>
  isSessionOf(from, session);
const anybody = (): boolean => true;
const nobody = (): boolean => false;
const itsJob = ({ job }: { readonly job: JobId }): JobId => job;

/** A machine may take locks for a task assigned to it, whatever its role. */
const lockOfTask = {
  name: 'attempt-lock-requested',
  right: anyRoleMay(msgToStore('stored.takeTaskLock')),
  is: ({ owner }: CommandOf<'lock-requested' | 'locks-requested'>) => isAttemptOwner(owner),
};

const balancedJobInLog: LevelRequirement = {
  level: unreachableLevel,
  what: msg('feature.balancedJobInLog'),
};

const fencedWrite: LevelRequirement = { level: fencedWritesLevel, what: msg('feature.thisRequest') };

const missingProgram: LevelRequirement = { level: missingProgramLevel, what: msg('feature.thisRequest') };

/** Only an encrypted reason is longer than earlier releases can read. */
const levelForReasons = (reasons: readonly string[]): LevelRequirement | null =>
  reasons.some((reason) => reason.length > reasonCharsMax)
    ? { level: hiddenCommandsLevel, what: msg('feature.thisRequest') }
    : null;

/** The rules for every log command. */
export const commandTable: { readonly [Type in Command['type']]: CommandRule<CommandOf<Type>> } = {
  'session-opened': {
    right: anyRoleMay(msgToStore('stored.participate')),
    isOwn: (from, command) => command.node === from && isOwnSession(from, command),
    whenFull: true,
    inJobLog: true,
    since: lowestLevel,
    apply: sessions.openSession,
  },
  'session-renewed': {
    right: anyRoleMay(msgToStore('stored.participate')),
    isOwn: isOwnSession,
    whenFull: true,
    since: lowestLevel,
    apply: sessions.renewSession,
  },
  'sessions-renewed': {
    right: onlyCoordinatorMay(msgToStore('stored.renewOtherSessions')),
    isOwn: nobody,
    whenFull: true,
    apply: sessions.renewSessions,
  },
  'session-closed': {
    right: anyRoleMay(msgToStore('stored.participate')),
    isOwn: isOwnSession,
    whenFull: true,
    inJobLog: true,
    since: lowestLevel,
    apply: sessions.closeSession,
  },
  'session-expired': {
    right: onlyCoordinatorMay(msgToStore('stored.expireSession')),
    isOwn: nobody,
    whenFull: true,
    inJobLog: true,
    since: lowestLevel,
    apply: sessions.expireSession,
  },
  'capacity-changed': {
    right: anyRoleMay(msgToStore('stored.participate')),
    isOwn: isOwnSession,
    whenFull: true,
    inJobLog: true,
    since: lowestLevel,
    apply: sessions.changeCapacity,
  },
  'machine-described': {
    right: anyRoleMay(msgToStore('stored.participate')),
    isOwn: isOwnSession,
    whenFull: false,
    inJobLog: true,
    requiredLevel: ({ facts }) => requiredLevelIn(machineAttributeFields, facts),
    apply: describeMachine,
  },
  'level-raised': {
    right: onlyCoordinatorMay(msgToStore('stored.raiseLevel')),
    isOwn: nobody,
    whenFull: false,
    inJobLog: true,
    since: lowestLevel,
    apply: raiseLevel,
  },
  'ranks-changed': {
    right: onlyCoordinatorMay(msgToStore('stored.rankMachines')),
    isOwn: nobody,
    whenFull: false,
    since: lowestLevel,
    apply: changeRanks,
  },
  'rank-pinned': {
    right: adminsMay(msgToStore('stored.pinCoordinator')),
    isOwn: anybody,
    whenFull: false,
    since: lowestLevel,
    apply: pinRank,
  },
  'lock-requested': {
    right: workersMay(msgToStore('stored.takeLocks')),
    lesser: lockOfTask,
    isOwn: isOwnSession,
    whenFull: false,
    since: lowestLevel,
    apply: locks.requestLock,
  },
  'locks-requested': {
    right: workersMay(msgToStore('stored.takeLocks')),
    lesser: lockOfTask,
    isOwn: isOwnSession,
    whenFull: false,
    since: lowestLevel,
    apply: locks.requestLocks,
  },
  'lock-abandoned': {
    right: anyRoleMay(msgToStore('stored.releaseLocks')),
    isOwn: isOwnSession,
    whenFull: true,
    since: lowestLevel,
    apply: locks.abandonLock,
  },
  'lock-released': {
    right: anyRoleMay(msgToStore('stored.releaseLocks')),
    isOwn: isOwnSession,
    whenFull: true,
    since: lowestLevel,
    apply: locks.releaseLock,
  },
  'locks-released': {
    right: anyRoleMay(msgToStore('stored.releaseLocks')),
    isOwn: isOwnSession,
    whenFull: true,
    since: lowestLevel,
    apply: locks.releaseLocks,
  },
  'lock-downgraded': {
    right: anyRoleMay(msgToStore('stored.releaseLocks')),
    isOwn: isOwnSession,
    whenFull: true,
    since: lowestLevel,
    apply: locks.downgradeLock,
  },
  'lock-force-released': {
    right: workersMay(msgToStore('stored.forceRelease')),
    isOwn: anybody,
    whenFull: true,
    since: lowestLevel,
    apply: locks.forceReleaseLock,
  },
  'lock-delay-ended': {
    right: anyRoleMay(msgToStore('stored.releaseLocks')),
    // Only the machine that lost the lock knows that no work runs under it any more. A late request for an ended delay
    // is allowed too, so that it gets an answer.
    isOwn: (from, { name, since }, lockTable) =>
      (lockTable.get(name)?.delays ?? []).every((delay) => delay.since !== since || delay.holder.node === from),
    whenFull: true,
    apply: locks.endLockDelay,
  },
  'kv-transacted': {
    right: workersMay(msgToStore('stored.changeValues')),
    lesser: {
      name: 'values-read',
      right: anyRoleMay(msgToStore('stored.readValues')),
      is: (command) => operationsOf(command).every(({ type }) => type === 'get'),
    },
    isOwn: (from, command) =>
      command.by === from &&
      operationsOf(command).every(
        (operation) => operation.type !== 'put' || operation.session === null || isSessionOf(from, operation.session),
      ),
    whenFull: false,
    since: lowestLevel,
    apply: transact,
  },
  'messages-put': {
    right: workersMay(msgToStore('stored.useQueues')),
    isOwn: (from, { by }) => by === from,
    whenFull: false,
    requiredLevel: ({ messages }) =>
      highestRequirement(messages.map((each) => requiredLevelIn(newMessageFields, each))),
    apply: queues.putMessages,
  },
  'message-wanted': {
    right: workersMay(msgToStore('stored.useQueues')),
    isOwn: isOwnSession,
    whenFull: false,
    apply: queues.wantMessage,
  },
  'messages-claimed': {
    right: workersMay(msgToStore('stored.useQueues')),
    isOwn: isOwnSession,
    whenFull: false,
    apply: queues.claimMessages,
  },
  'message-unwanted': {
    right: anyRoleMay(msgToStore('stored.requeueMessages')),
    isOwn: isOwnSession,
    whenFull: true,
    apply: queues.leaveQueue,
  },
  'message-settled': {
    right: anyRoleMay(msgToStore('stored.requeueMessages')),
    isOwn: isOwnSession,
    whenFull: true,
    requiredLevel: ({ outcome }) =>
      outcome.type === 'back' && outcome.lacksProgram !== undefined ? missingProgram : null,
    apply: queues.settleMessage,
  },
  'queue-purged': {
    right: workersMay(msgToStore('stored.useQueues')),
    isOwn: anybody,
    whenFull: true,
    requiredLevel: ({ message }) => (message === undefined ? null : missingProgram),
    apply: queues.purgeQueue,
  },
  'messages-retried': {
    right: workersMay(msgToStore('stored.useQueues')),
    isOwn: anybody,
    whenFull: false,
    apply: queues.retryMessages,
  },
  'rest-ended': {
    right: onlyCoordinatorMay(msgToStore('stored.endMessageDelay')),
    isOwn: nobody,
    whenFull: true,
    apply: queues.endMessageDelay,
  },
  'job-submitted': {
    right: workersMay(msgToStore('stored.submitWork')),
    isOwn: (from, { submitter, spec: { messages } }) =>
      submitter === from && (messages === undefined || isSessionOf(from, messages.session)),
    whenFull: false,
    inJobLog: true,
    requiredLevel: ({ spec }) => (spec.assign === 'balanced' ? balancedJobInLog : requiredLevelIn(jobSpecFields, spec)),
    apply: tasks.submitJob,
  },
  'job-numbered': {
    right: workersMay(msgToStore('stored.submitWork')),
    isOwn: anybody,
    whenFull: false,
    apply: tasks.numberJob,
  },
  'job-unblocked': {
    right: workersMay(msgToStore('stored.arrangeJobs')),
    controls: itsJob,
    isUpkeep: () => true,
    isOwn: anybody,
    whenFull: true,
    inJobLog: true,
    apply: tasks.unblockJob,
  },
  'inputs-copied': {
    right: workersMay(msgToStore('stored.acceptTasks')),
    isOwn: isOwnSession,
    whenFull: true,
    inJobLog: true,
    apply: tasks.recordInputCopy,
  },
  'tasks-assigned': {
    right: onlyCoordinatorMay(msgToStore('stored.assignTasks')),
    isOwn: nobody,
    whenFull: false,
    inJobLog: true,
    since: lowestLevel,
    apply: tasks.assignTasks,
  },
  'job-lock-queued': {
    right: onlyCoordinatorMay(msgToStore('stored.assignTasks')),
    isOwn: nobody,
    whenFull: true,
    // Below the base level too, or a job that cannot run would block its lock's wait queue.
    since: levelOf.lockQueues,
    apply: locks.setJobQueued,
  },
  'tasks-taken': {
    right: workersMay(msgToStore('stored.acceptTasks')),
    isOwn: isOwnSession,
    whenFull: false,
    inJobLog: true,
    apply: tasks.takeTasks,
  },
  'attempts-progressed': {
    right: anyRoleMay(msgToStore('stored.reportTasks')),
    isOwn: isOwnSession,
    whenFull: true,
    inJobLog: true,
    apply: tasks.recordAttemptProgress,
  },
  'attempts-finished': {
    right: anyRoleMay(msgToStore('stored.reportTasks')),
    isOwn: isOwnSession,
    whenFull: true,
    inJobLog: true,
    requiredLevel: ({ results }) =>
      results.some(({ keepsLock }) => keepsLock !== undefined)
        ? { level: keptLocksLevel, what: msg('feature.thisRequest') }
        : levelForReasons(results.map(({ outcome }) => ('reason' in outcome ? outcome.reason : ''))),
    apply: tasks.finishAttempts,
  },
  'tasks-cancelled': {
    right: workersMay(msgToStore('stored.cancelTasks')),
    controls: itsJob,
    isUpkeep: ({ by }) => by === 'Skein',
    isOwn: anybody,
    whenFull: true,
    inJobLog: true,
    apply: tasks.cancelTasks,
  },
  'tasks-retried': {
    right: workersMay(msgToStore('stored.retryTasks')),
    controls: itsJob,
    isOwn: anybody,
    whenFull: false,
    inJobLog: true,
    apply: tasks.retryTasks,
  },
  'results-rejected': {
    right: anyRoleMay(msgToStore('stored.cancelTasks')),
    isOwn: (from, { submitter }) => submitter === from,
    whenFull: true,
    inJobLog: true,
    requiredLevel: ({ reason }) => levelForReasons([reason]),
    apply: tasks.rejectResults,
  },
  'results-accepted': {
    right: anyRoleMay(msgToStore('stored.participate')),
    isOwn: (from, { submitter }) => submitter === from,
    whenFull: true,
    inJobLog: true,
    apply: tasks.acceptResults,
  },
  'job-deleted': {
    right: anyRoleMay(msgToStore('stored.removeJobs')),
    isOwn: (from, { submitter }) => submitter === from,
    whenFull: true,
    inJobLog: true,
    apply: tasks.deleteJob,
  },
  'job-arranged': {
    right: workersMay(msgToStore('stored.arrangeJobs')),
    controls: itsJob,
    isOwn: anybody,
    whenFull: true,
    inJobLog: true,
    apply: tasks.arrangeJob,
  },
};

const operationsOf = (command: CommandOf<'kv-transacted'>): readonly KvOperation[] => [
  ...command.thenOperations,
  ...command.elseOperations,
];

/**
 * The cast is safe because each rule takes its own command type, which the compiler cannot see for a type known only at
 * run time.
 */
const ruleOf = (command: Command): CommandRule<Command> =>
  commandTable[command.type] as unknown as CommandRule<Command>;

export const applyCommand = (context: ApplyContext, command: Command): ApplyResult =>
  ruleOf(command).apply(context, command);

export const isEssential = (command: Command): boolean => ruleOf(command).whenFull;

export const isJobLogCommand = (command: Command): boolean => ruleOf(command).inJobLog === true;

export const jobControlledBy = (command: Command): JobId | null => ruleOf(command).controls?.(command) ?? null;

/** Whether a request is the upkeep of the log's writer. It is logged without a role, so no permission is checked. */
export const isUpkeepOf = (writer: NodeId, { client, command }: Request): boolean =>
  client.startsWith(`${writer}#`) && ruleOf(command).isUpkeep?.(command) === true;

export function permissionFor(command: Command): CommandPermission {
  const { right, lesser } = ruleOf(command);
  return lesser?.is(command) === true ? lesser.right : right;
}

/** Returns the feature level that the log must have reached to hold this command. */
export const requiredLevelOf = (command: Command): LevelRequirement =>
  (fencesOf(command).length > 0 ? fencedWrite : ruleOf(command).requiredLevel?.(command)) ?? {
    level: ruleOf(command).since ?? baseLevel,
    what: msg('feature.thisRequest'),
  };

/** Whether a member may propose this request, which it may do only in its own name. */
export function mayPropose(from: NodeId, { client, sequence, command }: Request, lockTable: LockTable): boolean {
  // Sequence 0 is reserved for the coordinator's conditional commands, which need no de-duplication.
  return client.startsWith(`${from}#`) && sequence >= 1 && ruleOf(command).isOwn(from, command, lockTable);
}
