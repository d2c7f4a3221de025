import type { Overview } from '../../../shared/contract/swarm.ts';
import type { PageId } from '../../state/router.svelte.ts';

const pagesThatNeedMajority: readonly PageId[] = ['locks', 'values', 'queues', 'consensus'];

/** `blocked`: something waits, or the open page cannot work. `away`: machines are asleep or off, and jobs go on without them. */
export function swarmConcern(
  { state, routine, localProblem, clone, locks, latest = [] }: Overview,
  page: PageId,
): 'blocked' | 'warning' | 'away' | 'none' {
  // The drill has its own banner.
  if (localProblem === 'unplugged') return 'none';
  if (clone !== undefined) return 'warning';
  if (state === 'degraded') return routine === true && page !== 'consensus' ? 'none' : 'warning';
  if (state !== 'no-quorum') return 'none';
  const isWaiting = locks.waiting > 0 || latest.some(({ lock, endedAt }) => lock !== null && endedAt === null);
  return routine !== true || isWaiting || pagesThatNeedMajority.includes(page) ? 'blocked' : 'away';
}
