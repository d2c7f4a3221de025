import type { FencingToken, JobId, LockName, NodeId, QueueName, SessionId, Slot } from '../../../shared/domain/ids.ts';
import type { TaskState } from '../../../shared/domain/task.ts';
import type { KvChange } from '../kv/records.ts';
import type { LockMode, LockOwner } from '../locks/commands.ts';
import type { LockEndCause } from '../locks/records.ts';
import type { QueueDelivery } from '../queues/records.ts';
import type { RankMove, RankPin } from '../ranks/rank-table.ts';
import type { AttemptKey } from '../tasks/commands.ts';
import type { LiveAttempt } from '../tasks/job.ts';

interface Grant {
  readonly name: LockName;
  readonly session: SessionId;
  readonly owner: LockOwner;
  readonly token: FencingToken;
}

type PlacedAttempt = Pick<LiveAttempt, 'key' | 'node' | 'session' | 'submitter'>;

/** The changes made by applying one entry. Every node produces the same list. */
export type StateEvent =
  | { readonly type: 'session-opened'; readonly session: SessionId; readonly node: NodeId }
  | { readonly type: 'session-ended'; readonly session: SessionId; readonly node: NodeId; readonly expired: boolean }
  | ({ readonly type: 'lock-granted'; readonly mode: LockMode } & Grant)
  /** A writer became a reader, with the same token. */
  | ({ readonly type: 'lock-downgraded' } & Grant)
  | ({
      readonly type: 'lock-ended';
      readonly cause: LockEndCause;
      /** The lock delay in milliseconds; 0 if the next waiter can be granted at once. */
      readonly delayMs: number;
    } & Grant)
  | { readonly type: 'lock-delay-ended'; readonly name: LockName; readonly since: Slot }
  /** All key-value changes of one entry, whose slot is their revision. */
  | { readonly type: 'kv-changed'; readonly changes: readonly KvChange[] }
  /** A message was delivered to a waiting consumer. */
  | ({ readonly type: 'message-taken' } & QueueDelivery)
  | { readonly type: 'queue-changed'; readonly queue: QueueName }
  /** The machines whose band moved, by one each. */
  | { readonly type: 'ranks-changed'; readonly moves: readonly RankMove[] }
  | { readonly type: 'rank-pinned'; readonly node: NodeId; readonly pin: RankPin; readonly by: string }
  /** The log may now use the features of this level. */
  | { readonly type: 'level-raised'; readonly level: number }
  | { readonly type: 'job-submitted'; readonly job: JobId; readonly submitter: NodeId }
  | ({ readonly type: 'attempt-assigned' } & PlacedAttempt)
  /** The attempt has ended in the log. Its worker kills it, and the submitter keeps or drops its outputs. */
  | ({ readonly type: 'attempt-ended'; readonly state: TaskState } & PlacedAttempt)
  /** A result arrived with a stale token and changed nothing. */
  | {
      readonly type: 'result-refused';
      readonly key: AttemptKey;
      readonly session: SessionId;
      readonly submitter: NodeId;
      readonly reason: string;
    }
  | { readonly type: 'job-removed'; readonly job: JobId };
