import { fail, type Result } from '../../shared/domain/failure.ts';
import type { ContentHash, FencingToken, JobId, KvKey, QueueName, WallTime } from '../../shared/domain/ids.ts';
import { roles } from '../../shared/domain/member.ts';
import { jobPriorities } from '../../shared/domain/task.ts';
import {
  encryptedReasonCharsMax,
  firstLocalJob,
  kvKeyCharsMax,
  kvStepsPerTransactionMax,
  kvValueBytesMax,
  locksPerRequestMax,
  membersMax,
  messagesPerCommandMax,
  nameCharsMax,
  queueMessagesMax,
  sparedJobsMax,
  tasksPerCommandMax,
  tasksPerJobMax,
  tasksPerLongJobMax,
} from '../core/machine/limits.ts';
import { levelMax } from '../core/levels/feature-levels.ts';
import { rankPins, topBand } from '../core/ranks/rank-table.ts';
import type { LoggedRequest, Request } from '../core/state-machine/command.ts';
import { machineAttributes } from '../core/state-machine/inventory-schema.ts';
import { capacity } from '../core/state-machine/accept-limits-schema.ts';
import { lockMode } from '../core/state-machine/lock-schema.ts';
import { newMessageFields, messageOutcome } from '../core/state-machine/queue-schema.ts';
import { jobSpecFields, attemptOutcome } from '../core/state-machine/job-schema.ts';
import { record } from '../core/state-machine/schema.ts';
import { bool, decode, double, encode, hex, text, uint53, stringEnum, type Infer, type SameType } from './codec.ts';
import { list, message, nullable, optional, required, union } from './composite-codecs.ts';
import { boxedListCodec, codecOf } from './schema-codecs.ts';
import { client, lock, name, node, reason, session, slot } from './common-fields.ts';
import { fencesMax } from '../../shared/domain/fence.ts';

/**
 * Codecs for the log's commands, which clients and the coordinator submit to the state machine. The rules in
 * `message-codecs.ts` apply.
 */
const ownerCharsMax = 300;

const owner = text(ownerCharsMax);
const token = uint53<FencingToken>();
const job = uint53<JobId>();
const queue = text<QueueName>(nameCharsMax);
const taker = { session: required(2, session), owner: required(3, name) };
const hash = hex<ContentHash>(32);

const taskTaken = {
  job: required(1, job),
  index: required(2, uint53()),
  attempt: required(3, uint53()),
  reason: required(6, reason),
};

const assignment = message('Assignment', { ...taskTaken, node: required(4, node), session: required(5, session) });

const attemptKey = {
  job: required(1, job),
  index: required(2, uint53()),
  attempt: required(3, uint53()),
  token: required(4, token),
};

const outputSummary = message('OutputSummary', {
  manifest: required(1, hash),
  fileCount: required(2, uint53()),
  bytes: required(3, uint53()),
});

const indexList = boxedListCodec('Indices', uint53(), tasksPerJobMax);

const fence = message('Fence', { name: required(1, lock), token: required(2, token), session: required(3, session) });
const fences = boxedListCodec('Fences', fence, fencesMax);

const key = text<KvKey>(kvKeyCharsMax);
const value = text(kvValueBytesMax);
const sameOrNot = stringEnum('equal', 'not-equal');
const relation = stringEnum('equal', 'not-equal', 'less', 'greater');
const comparesRevision = { key: required(1, key), relation: required(2, relation), revision: required(3, slot) };

const kvCompare = union('KvCompare', 'type', {
  value: [
    1,
    message('KvCompareValue', { key: required(1, key), relation: required(2, sameOrNot), value: required(3, value) }),
  ],
  revision: [2, message('KvCompareRevision', comparesRevision)],
  created: [3, message('KvCompareCreated', comparesRevision)],
  version: [
    4,
    message('KvCompareVersion', {
      key: required(1, key),
      relation: required(2, relation),
      version: required(3, uint53()),
    }),
  ],
  lock: [5, message('KvCompareLock', { name: required(1, lock), token: required(2, token) })],
});

const kvOperation = union('KvOperation', 'type', {
  put: [1, message('KvPut', { key: required(1, key), value: required(2, value), session: nullable(3, session) })],
  delete: [2, message('KvDelete', { key: required(1, key) })],
  get: [3, message('KvGet', { key: required(1, key) })],
});

const command = union('Command', 'type', {
  'session-opened': [
    1,
    message('SessionOpened', {
      session: required(1, session),
      node: required(2, node),
      name: required(3, name),
      ttlMs: required(4, uint53()),
      capacity: required(5, codecOf(capacity)),
      program: optional(6, message('Program', { version: required(1, name), supports: required(2, uint53(levelMax)) })),
    }),
  ],
  'session-renewed': [2, message('SessionRenewed', { session: required(1, session), renewal: required(2, uint53()) })],
  'session-expired': [3, message('SessionExpired', { session: required(1, session), renewal: required(2, uint53()) })],
  'session-closed': [4, message('SessionClosed', { session: required(1, session) })],
  'capacity-changed': [
    5,
    message('CapacityChanged', { session: required(1, session), capacity: required(2, codecOf(capacity)) }),
  ],
  'machine-described': [
    6,
    message('MachineDescribed', {
      session: required(1, session),
      facts: required(2, codecOf(machineAttributes)),
    }),
  ],
  'sessions-renewed': [7, message('SessionsRenewed', { renewals: list(1, uint53(), membersMax) })],
  'lock-requested': [
    10,
    message('LockRequested', {
      name: required(1, lock),
      session: required(2, session),
      owner: required(3, owner),
      label: required(4, name),
      wait: required(5, bool),
    }),
  ],
  'lock-abandoned': [
    11,
    message('LockAbandoned', {
      name: required(1, lock),
      session: required(2, session),
      owner: required(3, owner),
    }),
  ],
  'lock-released': [
    12,
    message('LockReleased', { name: required(1, lock), session: required(2, session), token: required(3, token) }),
  ],
  'locks-requested': [
    14,
    message('LocksRequested', {
      session: required(1, session),
      owner: required(2, owner),
      label: required(3, name),
      wait: required(4, bool),
      wishes: list(
        5,
        message('LockWish', { name: required(1, lock), mode: required(2, codecOf(lockMode)) }),
        locksPerRequestMax,
      ),
      delayMs: required(6, uint53()),
      keeps: required(7, bool),
      ticketed: optional(8, bool),
    }),
  ],
  'locks-released': [
    15,
    message('LocksReleased', {
      session: required(1, session),
      owner: required(2, owner),
      names: list(3, lock, locksPerRequestMax),
      token: required(4, token),
    }),
  ],
  'lock-downgraded': [
    16,
    message('LockDowngraded', {
      name: required(1, lock),
      session: required(2, session),
      owner: required(3, owner),
      token: required(4, token),
    }),
  ],
  'lock-delay-ended': [17, message('LockDelayEnded', { name: required(1, lock), since: required(2, slot) })],
  'lock-force-released': [
    13,
    message('LockForceReleased', {
      name: required(1, lock),
      expectedToken: required(2, token),
      by: required(3, name),
      reason: required(4, reason),
      node: optional(5, node),
    }),
  ],
  'kv-transacted': [
    40,
    message('KvTransacted', {
      by: required(1, node),
      compares: list(2, kvCompare, kvStepsPerTransactionMax),
      thenOperations: list(3, kvOperation, kvStepsPerTransactionMax),
      elseOperations: list(4, kvOperation, kvStepsPerTransactionMax),
      fences: optional(5, fences),
    }),
  ],
  'ranks-changed': [
    50,
    message('RanksChanged', {
      moves: list(1, message('RankMove', { node: required(1, node), band: required(2, uint53(topBand)) }), membersMax),
    }),
  ],
  'rank-pinned': [
    51,
    message('RankPinned', {
      node: required(1, node),
      pin: required(2, stringEnum(...rankPins)),
      by: required(3, name),
    }),
  ],
  'messages-put': [
    70,
    message('MessagesPut', {
      queue: required(1, queue),
      by: required(2, node),
      messages: list(3, codecOf(record('NewMessage', newMessageFields)), messagesPerCommandMax),
      fences: optional(4, fences),
    }),
  ],
  'message-wanted': [71, message('MessageWanted', { queue: required(1, queue), ...taker })],
  'messages-claimed': [
    77,
    message('MessagesClaimed', { queue: required(1, queue), ...taker, most: required(4, uint53()) }),
  ],
  'message-unwanted': [72, message('MessageUnwanted', { queue: required(1, queue), ...taker })],
  'message-settled': [
    73,
    message('MessageSettled', {
      queue: required(1, queue),
      session: required(2, session),
      message: required(3, uint53()),
      token: required(4, token),
      outcome: required(5, codecOf(messageOutcome)),
    }),
  ],
  'queue-purged': [
    74,
    message('QueuePurged', {
      queue: required(1, queue),
      failedOnly: required(2, bool),
      by: required(3, name),
      fences: optional(4, fences),
      message: optional(5, uint53()),
    }),
  ],
  'messages-retried': [
    75,
    message('MessagesRetried', {
      queue: required(1, queue),
      messages: nullable(2, boxedListCodec('MessageIds', uint53(), queueMessagesMax)),
      fences: optional(3, fences),
    }),
  ],
  'rest-ended': [
    76,
    message('RestEnded', { queue: required(1, queue), since: required(2, slot), delayMs: required(3, uint53()) }),
  ],
  'level-raised': [60, message('LevelRaised', { level: required(1, uint53(levelMax)) })],
  'job-submitted': [
    20,
    message('JobSubmitted', {
      submitter: required(1, node),
      spec: required(2, codecOf(record('JobSpec', jobSpecFields))),
      taskCount: required(3, uint53(tasksPerLongJobMax)),
      manifest: required(4, hash),
      signature: optional(5, hex(64)),
      lacking: optional(6, boxedListCodec('Nodes', node, membersMax)),
      number: optional(7, job),
      attended: optional(8, bool),
      blocked: optional(9, bool),
      undelivered: optional(10, boxedListCodec('Jobs', job, sparedJobsMax)),
    }),
  ],
  'job-numbered': [79, message('JobNumbered', { above: required(1, uint53(firstLocalJob)) })],
  'job-unblocked': [80, message('JobUnblocked', { job: required(1, job) })],
  'inputs-copied': [
    81,
    message('InputsCopied', {
      session: required(1, session),
      job: required(2, job),
      tasks: required(3, uint53(tasksPerLongJobMax)),
      bytesLeft: required(4, uint53()),
      error: required(5, reason),
    }),
  ],
  'tasks-assigned': [21, message('TasksAssigned', { assignments: list(1, assignment, tasksPerCommandMax) })],
  'tasks-taken': [
    26,
    message('TasksTaken', {
      session: required(1, session),
      tasks: list(2, message('TakenTask', taskTaken), tasksPerCommandMax),
    }),
  ],
  'attempts-progressed': [
    22,
    message('AttemptsProgressed', {
      session: required(1, session),
      changes: list(
        2,
        message('AttemptProgress', {
          ...attemptKey,
          state: required(5, stringEnum('fetching', 'running', 'uploading')),
        }),
        tasksPerCommandMax,
      ),
    }),
  ],
  'attempts-finished': [
    23,
    message('AttemptsFinished', {
      session: required(1, session),
      results: list(
        2,
        message('AttemptResult', {
          ...attemptKey,
          outcome: required(5, codecOf(attemptOutcome)),
          outputs: nullable(6, outputSummary),
          ranMs: optional(7, uint53()),
          keepsLock: optional(8, bool),
        }),
        tasksPerCommandMax,
      ),
    }),
  ],
  'tasks-cancelled': [
    24,
    message('TasksCancelled', {
      job: required(1, job),
      indices: nullable(2, indexList),
      by: required(3, name),
      reason: required(4, reason),
    }),
  ],
  'tasks-retried': [
    25,
    message('TasksRetried', {
      job: required(1, job),
      indices: nullable(2, indexList),
      by: required(3, name),
    }),
  ],
  'job-lock-queued': [83, message('JobLockQueued', { job: required(1, job), queued: required(2, bool) })],
  'results-rejected': [
    84,
    message('ResultsRejected', {
      job: required(1, job),
      submitter: required(2, node),
      attempts: list(
        3,
        message('RejectedAttempt', { index: required(1, uint53()), attempt: required(2, uint53()) }),
        tasksPerJobMax,
      ),
      reason: required(4, text(encryptedReasonCharsMax)),
    }),
  ],
  'results-accepted': [
    85,
    message('ResultsAccepted', {
      job: required(1, job),
      submitter: required(2, node),
      attempts: list(
        3,
        message('AcceptedAttempt', { index: required(1, uint53()), attempt: required(2, uint53()) }),
        tasksPerJobMax,
      ),
    }),
  ],
  'job-deleted': [82, message('JobDeleted', { job: required(1, job), submitter: required(2, node) })],
  'job-arranged': [
    78,
    message('JobArranged', {
      job: required(1, job),
      by: required(2, name),
      held: required(3, bool),
      priority: nullable(4, stringEnum(...jobPriorities)),
    }),
  ],
});

const requestMessage = message('Request', {
  client: required(1, client),
  sequence: required(2, uint53()),
  answeredBelow: required(3, uint53()),
  command: required(4, command),
});

/** The encodings of local requests, cached until they are first sent. */
const checkedBytes = new WeakMap<Request, Uint8Array>();

export const request: typeof requestMessage = {
  ...requestMessage,
  write: (writer, value) => {
    const bytes = checkedBytes.get(value);
    if (bytes === undefined) return requestMessage.write(writer, value);
    writer.raw(bytes);
    checkedBytes.delete(value);
  },
};

export const loggedRequest = message('LoggedRequest', {
  request: required(1, request),
  at: required(2, double<WallTime>()),
  role: optional(3, stringEnum(...roles)),
});

/**
 * Returns a request exactly as other nodes will decode it. Encoding and decoding it once at its origin rejects
 * out-of-bounds values before they are sent, and ensures that the origin applies the same value as all others. The
 * bytes are cached for sending.
 */
export function normaliseRequest(value: Request): Result<Request> {
  let bytes: Uint8Array;
  try {
    bytes = encode(request, value);
  } catch (cause) {
    const message = cause instanceof Error ? cause.message : String(cause);
    return fail('bad-input', `The request cannot be sent: ${message}`, 'Make it smaller.');
  }
  const read = decode(request, bytes);
  if (read.ok) checkedBytes.set(read.value, bytes);
  return read;
}

true satisfies SameType<Infer<typeof loggedRequest>, LoggedRequest>;
