import { FailureError, makeFailure, type Failure } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';

/** The peer of this machine, while there is one. A home without a swarm has none. `Dependencies`: the parts of it that a service uses. */
export interface PeerHolder<Dependencies> {
  readonly self: NodeId;
  readonly current: Dependencies | null;
  /** Set while this machine has no swarm because an admin removed it. */
  readonly removal?: Failure | null;
  /**
   * Aborts when the peer is restarted, after which `current` is a new instance in the same swarm. Also aborts when this
   * machine leaves or is removed.
   */
  readonly replaced: AbortSignal;
}

/** Returns the running peer. Throws `not-a-member` if this machine belongs to no swarm. */
export function requirePeer<Dependencies>(holder: PeerHolder<Dependencies>): Dependencies {
  if (holder.current === null) throw new FailureError(holder.removal ?? notInSwarm);
  return holder.current;
}

/**
 * Yields frames from the current peer and then from each replacement, until `signal` aborts. After a full or failed
 * disk the peer restarts within the same process, and subscribers must not stay attached to the old instance.
 */
export async function* fromEachPeer<Dependencies, Frame>(
  holder: PeerHolder<Dependencies>,
  signal: AbortSignal,
  listen: (peer: Dependencies, signal: AbortSignal) => AsyncIterable<Frame>,
): AsyncGenerator<Frame, void, void> {
  let isOver = false;
  while (!isOver) {
    const { replaced } = holder;
    yield* listen(requirePeer(holder), AbortSignal.any([signal, replaced]));
    isOver = signal.aborted || !replaced.aborted;
  }
}

const notInSwarm: Failure = makeFailure('not-a-member', msg('node.notInSwarm'), msg('node.initOrJoin'));
