import type { NodeId } from '../../../shared/domain/ids.ts';
import type { RankMove, RankPin } from './rank-table.ts';

export type RankCommand =
  /** Proposed by the coordinator from the uptime it observed. A machine moves by one band at most, once a day. */
  | { readonly type: 'ranks-changed'; readonly moves: readonly RankMove[] }
  /** An owner's role preference for a machine. `by` is for display only. */
  | { readonly type: 'rank-pinned'; readonly node: NodeId; readonly pin: RankPin; readonly by: string };
