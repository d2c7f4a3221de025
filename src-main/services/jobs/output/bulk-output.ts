import type { BulkOutput } from '../../../api/services.ts';
import { fail, FailureError } from '../../../../shared/domain/failure.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import type { AttemptKey } from '../../../core/tasks/commands.ts';
import type { MembershipSet } from '../../../swarm/membership-set.ts';
import { requireReadable } from '../../common/may-read.ts';
import { readSelector, type Selection } from '../../common/names.ts';
import { requirePeer, type PeerHolder } from '../../common/peer-holder.ts';
import type { Replica } from '../../log/replica.ts';
import type { Logs } from './logs.ts';

const bytesMax = 1_048_576;

export interface BulkOutputDependencies extends AttemptDependencies {
  readonly logs: Logs;
}

/** Passes on what lies ready of one output stream, until there is a gap, an end or nothing yet. */
export const createBulkOutput = (holder: PeerHolder<BulkOutputDependencies>): BulkOutput =>
  async function* (place, { signal }) {
    const peer = requirePeer(holder);
    const attempt = attemptOf(peer, readSelector(peer.replica.state(), peer.self, place.selector), place.attempt);
    if (attempt === null) return;
    const { stream, hold } = place;
    for (let offset = place.offset; ;) {
      const request = { stream, hold, offset, bytesMax, waitMs: 0 };
      const piece = await peer.logs.readPiece(attempt.key, attempt.node, request, signal);
      if (piece.offset !== offset || piece.bytes.length === 0) return;
      offset += piece.bytes.length;
      yield piece.bytes;
    }
  };

export interface AttemptDependencies {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly replica: Replica;
}

/**
 * Null while the selected task has no attempt. Throws `not-found` for one with another number, and `not-authorised` where
 * this machine has no part in a private job.
 */
export function attemptOf(
  peer: AttemptDependencies,
  { job, index }: Selection,
  number: number | undefined,
): OwnAttempt | null {
  const { tasks } = peer.replica.state();
  const asked = tasks.job(job);
  if (asked !== null) requireReadable(asked, peer);
  const task = tasks.task(job, index ?? 0);
  const attempt = task?.attempts.findLast((other) => number === undefined || other.number === number);
  if (attempt !== undefined)
    return {
      node: attempt.node,
      key: { job, index: index ?? 0, attempt: attempt.assignedAs ?? attempt.number, token: attempt.token },
    };
  if (number === undefined) return null;
  throw new FailureError(fail('not-found', `Task ${job}.${index ?? 0} has no attempt ${number}.`).failure);
}

export interface OwnAttempt {
  readonly node: NodeId;
  readonly key: AttemptKey;
}
