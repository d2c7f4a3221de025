import { failureCodes } from '../../../shared/domain/failure.ts';
import type { Failure } from '../../../shared/domain/failure.ts';
import type {
  FencingToken,
  JobId,
  NodeId,
  SessionId,
  Slot,
  WallTime,
  ContentHash,
} from '../../../shared/domain/ids.ts';
import type { AcceptPolicy } from '../../../shared/domain/member.ts';
import { jobPriorities, type JobSpec } from '../../../shared/domain/task.ts';
import type { DescribedMachine } from '../inventory/inventory.ts';
import type { KvSnapshot } from '../kv/kv-store.ts';
import type { LevelSnapshot, MachineVersion } from '../levels/level-table.ts';
import type { QueueSnapshot } from '../queues/records.ts';
import type { Lock } from '../locks/records.ts';
import type { Session } from '../locks/sessions.ts';
import type { JobOverrides, InputCopy } from '../tasks/commands.ts';
import { untouchedStates, type MutableTask, type UntouchedTasks } from '../tasks/job.ts';
import { lockShape } from './lock-shapes.ts';
import { rankPins, type RankRecord } from '../ranks/rank-table.ts';
import { describedMachineShape } from './inventory-schema.ts';
import { acceptLimitsFields } from './accept-limits-schema.ts';
import { kvAnswerShape, kvShape } from './kv-shapes.ts';
import { shapesOf } from './schema.ts';
import { queueShape } from './queue-schema.ts';
import { jobSpecFields } from './job-schema.ts';
import type { Capacity, CommandResult } from './command.ts';
import type { ClientSnapshot } from './client-table.ts';
import {
  anyOf,
  branded,
  isCount,
  isFlag,
  isNumber,
  isText,
  listOf,
  objectOf,
  oneOf,
  optional,
  orNull,
  pairOf,
} from './shape-guards.ts';

/** A task as stored in a snapshot, where its job is implied by its position. */
export type TaskSnapshot = Omit<MutableTask, 'job'>;

export interface JobSnapshot {
  readonly id: JobId;
  readonly submitter: NodeId;
  readonly spec: JobSpec;
  readonly taskCount: number;
  readonly manifest: ContentHash;
  readonly signature?: string | undefined;
  readonly submittedAt: WallTime;
  readonly endedAt: WallTime | null;
  readonly extraAttempts: number;
  readonly refusedResults: number;
  readonly where: readonly NodeId[];
  readonly rejectedBy: readonly (readonly [NodeId, string])[];
  /** Machines that lack the job's executable. Absent if there are none, and below feature level 12. */
  readonly lacking?: readonly NodeId[] | undefined;
  /** The job's hold and priority override. Absent if unset, and below feature level 20. */
  readonly arranged?: JobOverrides | undefined;
  /** Per machine, the number of tasks that succeeded and failed there. Absent if empty, and below feature level 20. */
  readonly tallies?: readonly (readonly [NodeId, number, number])[] | undefined;
  readonly untouched: UntouchedTasks;
  readonly arrangedAt?: number | undefined;
  readonly attended?: boolean | undefined;
  readonly blocked?: boolean | undefined;
  readonly copies?: readonly (readonly [NodeId, InputCopy])[] | undefined;
  /** Indices of the waiting tasks, in queue order. */
  readonly waiting: readonly number[];
  /**
   * Always empty. Snapshots up to version 2 stored the tasks here; all versions read this list, but tasks are now
   * stored as rows.
   */
  readonly tasks: readonly [];
}

export interface StateSnapshot {
  readonly version: 5;
  readonly sessions: readonly Session<Capacity>[];
  readonly locks: readonly Lock[];
  readonly kv: KvSnapshot;
  readonly ranks: readonly RankRecord[];
  readonly levels: LevelSnapshot;
  /** Absent if empty, and below feature level 14. */
  readonly machines?: readonly DescribedMachine[] | undefined;
  /** Absent if empty, and below feature level 10. */
  readonly queues?: readonly QueueSnapshot[] | undefined;
  readonly nextJob: number;
  readonly removedUpTo?: number | undefined;
  readonly jobs: readonly JobSnapshot[];
  readonly clients: readonly ClientSnapshot[];
}

const isNode = branded<NodeId>(isText);
const isSession = branded<SessionId>(isText);
const isTime = branded<WallTime>(isNumber);
const isToken = branded<FencingToken>(isCount);
const isHash = branded<ContentHash>(isText);
const isJobId = branded<JobId>(isCount);

const isAcceptPolicy = anyOf<AcceptPolicy>(
  objectOf({ from: oneOf(['nobody']) }),
  objectOf({ from: oneOf(['everyone']) }),
  objectOf({ from: oneOf(['listed']), members: listOf(isNode) }),
);

const capacityShape = objectOf<Capacity>({
  slots: isCount,
  os: isText,
  arch: isText,
  memoryBytes: isNumber,
  accepts: isAcceptPolicy,
  limits: optional(objectOf(shapesOf(acceptLimitsFields))),
});

const sessionShape = objectOf<Session<Capacity>>({
  id: isSession,
  node: isNode,
  name: isText,
  ttlMs: isNumber,
  renewal: isCount,
  openedAt: isTime,
  capacity: capacityShape,
});

const tallyShape = (value: unknown): value is [NodeId, number, number] =>
  Array.isArray(value) && value.length === 3 && isNode(value[0]) && isCount(value[1]) && isCount(value[2]);

const jobShape = objectOf<JobSnapshot>({
  id: isJobId,
  submitter: isNode,
  spec: objectOf(shapesOf(jobSpecFields)),
  taskCount: isCount,
  manifest: isHash,
  signature: optional(isText),
  submittedAt: isTime,
  endedAt: orNull(isTime),
  extraAttempts: isCount,
  refusedResults: isCount,
  where: listOf(isNode),
  rejectedBy: listOf(pairOf(isNode, isText)),
  lacking: optional(listOf(isNode)),
  arranged: optional(objectOf<JobOverrides>({ held: isFlag, priority: orNull(oneOf(jobPriorities)) })),
  tallies: optional(listOf(tallyShape)),
  untouched: objectOf<JobSnapshot['untouched']>({
    state: oneOf(untouchedStates),
    reason: isText,
    round: optional(isCount),
  }),
  arrangedAt: optional(isNumber),
  attended: optional(isFlag),
  blocked: optional(isFlag),
  copies: optional(listOf(pairOf(isNode, objectOf<InputCopy>({ tasks: isCount, bytesLeft: isCount, error: isText })))),
  waiting: listOf(isCount),
  tasks: (value): value is [] => Array.isArray(value) && value.length === 0,
});

const resultShape = anyOf<CommandResult>(
  objectOf({ type: oneOf(['done']) }),
  objectOf({ type: oneOf(['job-accepted']), job: isJobId }),
  objectOf({ type: oneOf(['lock-granted']), token: isToken }),
  objectOf({ type: oneOf(['lock-waiting']), position: isCount }),
  objectOf({
    type: oneOf(['kv-transacted']),
    revision: branded<Slot>(isCount),
    succeeded: isFlag,
    answers: listOf(kvAnswerShape),
  }),
  objectOf({ type: oneOf(['tasks-changed']), count: isCount }),
  objectOf({ type: oneOf(['messages-changed']), count: isCount }),
  objectOf({
    type: oneOf(['refused']),
    failure: objectOf<Failure>({ code: oneOf(failureCodes), message: isText, hint: optional(isText) }),
  }),
);

const clientShape = objectOf<ClientSnapshot>({
  client: isText,
  lastSlot: branded<Slot>(isCount),
  answeredBelow: isCount,
  results: listOf(pairOf(isCount, resultShape)),
});

const rankShape = objectOf<RankRecord>({
  node: isNode,
  band: isCount,
  pin: oneOf(rankPins),
  movedAt: orNull(isTime),
});

const levelsShape = objectOf<LevelSnapshot>({
  level: isCount,
  machines: listOf(objectOf<MachineVersion>({ node: isNode, name: isText, version: isText, supports: isCount })),
});

export const stateShape = objectOf<Omit<StateSnapshot, 'version'>>({
  sessions: listOf(sessionShape),
  locks: listOf(lockShape),
  kv: kvShape,
  ranks: listOf(rankShape),
  levels: levelsShape,
  machines: optional(listOf(describedMachineShape)),
  queues: optional(listOf(queueShape)),
  nextJob: isCount,
  removedUpTo: optional(isNumber),
  jobs: listOf(jobShape),
  clients: listOf(clientShape),
});
