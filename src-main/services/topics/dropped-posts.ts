import type { NodeId } from '../../../shared/domain/ids.ts';

/** A post's position in a sequence that has no gaps, so that two checkpoints tell how many posts lie between them. */
export interface Checkpoint {
  readonly sequence: string;
  /** Null for the order `total`, whose sequence all machines share. */
  readonly sender: NodeId | null;
  /** Counts from 1. */
  readonly position: number;
  /** The number by which subscribers know the post. */
  readonly number: number;
  readonly at: number;
}

/** Where a subscription begins: with the posts sent at or after `since`, or whose number is at least `from`. */
export interface ReplayStart {
  readonly since: number;
  readonly from: number;
}

export interface MissedPosts {
  readonly type: 'missed';
  readonly sender: NodeId | null;
  readonly count: number;
  /** Set if some of these posts may be older than the subscriber has asked for. */
  readonly isUpperBound?: true;
}

/** Checkpoints are thinned out to a resolution of a second, or this fraction of their age if that is more. */
const resolutionPerAge = 1 / 16;
const resolutionMs = 1_000;
/** More than thinning leaves of many years. */
const checkpointsMax = 1_024;

/** Remembers when the posts that have left a history were sent, so that a replay can tell how many it lacks. */
export class DroppedPosts {
  readonly #sequences = new Map<string, Checkpoint[]>();

  /** The position of the last post that a sequence has dropped; 0 if there is none. */
  lastPosition(sequence: string): number {
    return this.#sequences.get(sequence)?.at(-1)?.position ?? 0;
  }

  add(post: Checkpoint): void {
    const checkpoints = this.#sequences.get(post.sequence) ?? [];
    const beforeLast = checkpoints.at(-2);
    if (beforeLast !== undefined && post.at - beforeLast.at <= resolutionMs) checkpoints.pop();
    checkpoints.push(post);
    this.#sequences.set(post.sequence, checkpoints.length > checkpointsMax ? thinned(checkpoints) : checkpoints);
  }

  /**
   * Counts, for each sender, the posts from `start` on that precede the history. `ends` has the post that follows them in each
   * sequence, if there is one.
   */
  missedSince(start: ReplayStart, ends: ReadonlyMap<string, Checkpoint>): MissedPosts[] {
    const bySender = new Map<NodeId | null, MissedPosts>();
    for (const sequence of new Set([...this.#sequences.keys(), ...ends.keys()])) {
      const missed = missedIn(this.#sequences.get(sequence) ?? [], ends.get(sequence), start);
      if (missed === null) continue;
      const others = bySender.get(missed.sender);
      bySender.set(missed.sender, { ...others, ...missed, count: missed.count + (others?.count ?? 0) });
    }
    return [...bySender.values()];
  }
}

function missedIn(
  dropped: readonly Checkpoint[],
  end: Checkpoint | undefined,
  { since, from }: ReplayStart,
): MissedPosts | null {
  const known = end === undefined ? dropped : [...dropped, end];
  const index = known.findIndex(({ at, number }) => at >= since || number >= from);
  const firstWanted = known[index];
  if (firstWanted === undefined) return null;

  const isByPosition = since === Infinity && firstWanted.position === firstWanted.number;
  const lastUnwanted = isByPosition ? Math.max(0, from - 1) : (known[index - 1]?.position ?? 0);
  const lastDropped = end === undefined ? (dropped.at(-1)?.position ?? 0) : end.position - 1;
  if (lastDropped <= lastUnwanted) return null;
  const missed = { type: 'missed', sender: firstWanted.sender, count: lastDropped - lastUnwanted } as const;
  return isByPosition || firstWanted.position === lastUnwanted + 1 ? missed : { ...missed, isUpperBound: true };
}

/** Keeps both ends of every pause, so that a replay which starts in one is counted exactly. */
function thinned(checkpoints: readonly Checkpoint[]): Checkpoint[] {
  const latest = checkpoints.at(-1)?.at ?? 0;
  const kept: Checkpoint[] = [];
  for (const checkpoint of checkpoints) {
    const beforeLast = kept.at(-2);
    const resolution = Math.max(resolutionMs, (latest - checkpoint.at) * resolutionPerAge);
    if (beforeLast !== undefined && checkpoint.at - beforeLast.at <= resolution) kept.pop();
    kept.push(checkpoint);
  }
  return kept.slice(-checkpointsMax);
}
