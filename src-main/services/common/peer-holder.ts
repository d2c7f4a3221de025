import { FailureError, fail, type Failure } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';

/** The peer of this machine, while there is one. A home without a swarm has none. `Dependencies`: the parts of it that a service uses. */
export interface PeerHolder<Dependencies> {
  readonly self: NodeId;
  readonly current: Dependencies | null;
  /** Set while this machine has no swarm because an admin removed it. */
  readonly removal?: Failure | null;
  /** Aborts when the engine was started again: `current` is another one then, of the same swarm. Also after a removal. */
  readonly replaced: AbortSignal;
}

/** The running peer. Throws `not-a-member` while this machine belongs to no swarm. */
export function requirePeer<Dependencies>(holder: PeerHolder<Dependencies>): Dependencies {
  if (holder.current === null) throw new FailureError(holder.removal ?? notInSwarm);
  return holder.current;
}

/**
 * What one peer tells, and then the next one: after a full or failed disk the engine is started again in the same process, and nobody
 * who listens may be left with the one before. Ends with `signal`.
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

const notInSwarm: Failure = fail(
  'not-a-member',
  'This machine belongs to no swarm yet.',
  'Found one with “skein init”, or join one with “skein join LINK”.',
).failure;
