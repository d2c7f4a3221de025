/** The layout of a snapshot. A field that a feature level added is optional, and is left out below that level. */
import { failureCodes, type Failure } from '../../../shared/domain/failure.ts';
import type {
  NodeId,
  SessionId,
  ContentHash,
  WallTime,
  FencingToken,
  Slot,
  JobId,
  LockName,
  KvKey,
  QueueName,
} from '../../../shared/domain/ids.ts';
import type { DescribedMachine } from '../inventory/inventory.ts';
import type { KvSnapshot } from '../kv/kv-store.ts';
import type { KvEntry, KvChange, KvAnswer } from '../kv/records.ts';
import type { LevelSnapshot, MachineVersion } from '../levels/level-table.ts';
import {
  lockEndCauses,
  type LockHolder,
  type Lock,
  type LockDelay,
  type LockWaiter,
  type LockTenure,
} from '../locks/records.ts';
import type { Session } from '../locks/sessions.ts';
import type { QueueMessageState, QueueSnapshot, QueueMessage, QueueConsumer } from '../queues/records.ts';
import { rankPins, type RankRecord } from '../ranks/rank-table.ts';
import type { JobOverrides, InputCopy } from '../tasks/commands.ts';
import type { TallyRow } from '../tasks/job-record.ts';
import { taskDoubts, untouchedStates, workerStandings, type UntouchedTasks, type MutableTask } from '../tasks/job.ts';
import type { PackedBlock } from '../tasks/packed-tasks.ts';
import { capacity } from './accept-limits-schema.ts';
import type { ClientSnapshot } from './client-table.ts';
import type { CommandResult, Capacity } from './command.ts';
import { machineAttributes } from './inventory-schema.ts';
import { jobSpecFields, attemptOutcome } from './job-schema.ts';
import { lockMode } from './lock-schema.ts';
import { queueConsumerFields, newMessageFields } from './queue-schema.ts';
import {
  anyOf,
  count,
  enumeration,
  flag,
  listOf,
  number,
  objectOf,
  optional,
  orNull,
  text,
  tupleOf,
  type Schema,
  type ValueOf,
} from './schema.ts';
import {
  jobPriorities,
  taskStates,
  type TaskState,
  type JobSpec,
  type AttemptOutcome,
} from '../../../shared/domain/task.ts';

const node = text<NodeId>();
const session = text<SessionId>();
const hash = text<ContentHash>();
const time = number as Schema<WallTime>;
const token = count as Schema<FencingToken>;
const slot = count as Schema<Slot>;
const jobId = count as Schema<JobId>;
const is = <const Word extends string>(word: Word): Schema<Word> => enumeration([word]);

const claim = { session, node, owner: text(), label: text() };
const terms = { mode: lockMode, delayMs: count, keeps: flag };
const holder = objectOf<LockHolder>({ ...claim, ...terms, token, since: time });
const lock = objectOf<Lock>({
  name: text<LockName>(),
  holders: listOf(holder),
  delays: listOf(objectOf<LockDelay>({ holder, since: slot, at: time, delayMs: count })),
  waiters: listOf(
    objectOf<LockWaiter>({ ...claim, ...terms, since: time, names: listOf(text<LockName>()), ticket: optional(slot) }),
  ),
  history: listOf(
    objectOf<LockTenure>({
      ...claim,
      token,
      mode: lockMode,
      grantedAt: time,
      endedAt: orNull(time),
      cause: orNull(enumeration(lockEndCauses)),
      remark: text(),
    }),
  ),
});

const key = text<KvKey>();
const written = { key, revision: slot, by: node, at: time };
const entry = objectOf<KvEntry>({ ...written, value: text(), created: slot, version: count, session: orNull(session) });
const change = anyOf<KvChange>(
  objectOf({ type: is('put'), entry }),
  objectOf({ type: is('removed'), ...written, cause: enumeration(['deleted', 'session-ended']) }),
);
const kvAnswer = anyOf<KvAnswer>(
  objectOf({ type: is('put'), key, previous: count, version: count }),
  objectOf({ type: is('deleted'), key, previous: count }),
  objectOf({ type: is('got'), key, entry: orNull(entry) }),
);

const messageState = anyOf<QueueMessageState>(
  objectOf({ type: is('ready') }),
  objectOf({ type: is('taken'), ...queueConsumerFields, token, at: time }),
  objectOf({ type: is('resting'), since: slot, delayMs: count }),
  objectOf({ type: is('failed'), at: time }),
);
const { delayMs: _delayMs, ...messageFields } = newMessageFields;
const queue = objectOf<QueueSnapshot>({
  name: text<QueueName>(),
  nextId: count,
  messages: listOf(
    objectOf<QueueMessage>({
      ...messageFields,
      id: count,
      by: node,
      at: time,
      tries: count,
      reason: text(),
      place: messageState,
      postponed: optional(objectOf({ behind: count, since: slot })),
    }),
  ),
  takers: listOf(objectOf<QueueConsumer>(queueConsumerFields)),
  doneKeys: listOf(text()),
  done: count,
});

const job = objectOf({
  id: jobId,
  submitter: node,
  spec: objectOf<JobSpec>(jobSpecFields),
  taskCount: count,
  manifest: hash,
  signature: optional(text()),
  submittedAt: time,
  retriedAt: optional(time),
  endedAt: orNull(time),
  extraAttempts: count,
  refusedResults: count,
  where: listOf(node),
  rejectedBy: listOf(tupleOf(node, text())),
  lacking: optional(listOf(node)),
  arranged: optional(
    objectOf<JobOverrides>({ held: flag, priority: orNull(enumeration(jobPriorities)), automatic: optional(flag) }),
  ),
  /** Per machine, the number of tasks that succeeded and failed there. */
  tallies: optional(
    listOf(
      tupleOf<TallyRow>(node, count, count, optional(orNull(time)), optional(orNull(enumeration(workerStandings)))),
    ),
  ),
  untouched: objectOf<UntouchedTasks>({ state: enumeration(untouchedStates), reason: text(), round: optional(count) }),
  arrangedAt: optional(number),
  attended: optional(flag),
  blocked: optional(flag),
  deleted: optional(flag),
  copies: optional(listOf(tupleOf(node, objectOf<InputCopy>({ tasks: count, bytesLeft: count, error: text() })))),
  /** Indices of the waiting tasks, in queue order. */
  waiting: listOf(count),
  /** Always empty, but all versions expect it. */
  tasks: tupleOf(),
});
export type JobSnapshot = ValueOf<typeof job>;
/** A task as stored in a snapshot, where its job is implied by its position. */
export type TaskSnapshot = Omit<MutableTask, 'job'>;

/**
 * Tasks are most of a large state, so a snapshot stores them as positional rows. That takes a quarter of the text, and
 * a tenth of the time, of objects with sorted keys.
 */
export type TaskRow = readonly [
  index: number,
  state: TaskState,
  reason: string,
  attemptCount: number,
  failures: number,
  broken: number,
  lost: number,
  avoided: readonly NodeId[],
  outputs: readonly [manifest: ContentHash, fileCount: number, bytes: number] | null,
  attempts: readonly AttemptRow[],
  round?: number | undefined,
  doubt?: MutableTask['doubt'],
];
export type AttemptRow = readonly [
  number: number,
  node: NodeId,
  /** The session id without its node prefix, which it always has in practice; otherwise the whole id. */
  session: string,
  token: FencingToken,
  assignedAt: WallTime,
  startedAt: WallTime | null,
  endedAt: WallTime | null,
  state: TaskState,
  outcome: AttemptOutcome | null,
  reason: string,
  silentSince?: WallTime | null | undefined,
  assignedAs?: number | null | undefined,
];
const taskState = enumeration(taskStates);
const attemptRow = tupleOf<AttemptRow>(
  ...([count, node, text(), token, time, orNull(time), orNull(time), taskState] as const),
  ...([orNull(attemptOutcome), text(), optional(orNull(time)), optional(orNull(count))] as const),
);
const taskRow = tupleOf<TaskRow>(
  ...([count, taskState, text(), count, count, count, count, listOf(node)] as const),
  ...([
    orNull(tupleOf(hash, count, count)),
    listOf(attemptRow),
    optional(count),
    optional(enumeration(taskDoubts)),
  ] as const),
);
const packedBlock = tupleOf<PackedBlock>(
  ...([
    count,
    count,
    listOf(count),
    listOf(tupleOf(node, session)),
    listOf(count),
    count,
    listOf(number),
    number,
  ] as const),
  ...([listOf(number), listOf(orNull(number)), listOf(number), listOf(orNull(count))] as const),
);

const commandResult = anyOf<CommandResult>(
  objectOf({ type: is('done') }),
  objectOf({ type: is('job-accepted'), job: jobId }),
  objectOf({ type: is('lock-granted'), token }),
  objectOf({ type: is('lock-waiting'), position: count }),
  objectOf({ type: is('kv-transacted'), revision: slot, succeeded: flag, answers: listOf(kvAnswer) }),
  objectOf({ type: is('tasks-changed'), count }),
  objectOf({ type: is('messages-changed'), count }),
  objectOf({
    type: is('refused'),
    failure: objectOf<Failure>({ code: enumeration(failureCodes), message: text(), hint: optional(text()) }),
  }),
);

export const snapshotSchema = objectOf({
  version: count,
  sessions: listOf(
    objectOf<Session<Capacity>>({
      id: session,
      node,
      name: text(),
      ttlMs: number,
      renewal: count,
      openedAt: time,
      capacity,
    }),
  ),
  locks: listOf(lock),
  kv: objectOf<KvSnapshot>({
    entries: listOf(entry),
    history: objectOf({ compactedThrough: slot, changes: listOf(change) }),
  }),
  ranks: listOf(objectOf<RankRecord>({ node, band: count, pin: enumeration(rankPins), movedAt: orNull(time) })),
  levels: objectOf<LevelSnapshot>({
    level: count,
    machines: listOf(objectOf<MachineVersion>({ node, name: text(), version: text(), supports: count })),
  }),
  machines: optional(listOf(objectOf<DescribedMachine>({ node, facts: machineAttributes }))),
  queues: optional(listOf(queue)),
  nextJob: count,
  removedUpTo: optional(number),
  jobs: listOf(job),
  clients: listOf(
    objectOf<ClientSnapshot>({
      client: text(),
      lastSlot: slot,
      answeredBelow: count,
      results: listOf(tupleOf(count, commandResult)),
    }),
  ),
  /** The unpacked and the packed tasks of all jobs, in job order. */
  tasks: listOf(listOf(taskRow)),
  packed: optional(listOf(listOf(packedBlock))),
});
export type StateSnapshot = ValueOf<typeof snapshotSchema>;
