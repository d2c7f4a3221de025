import type { NodeId } from '../../shared/domain/ids.ts';

/** A record or a removal as its owner signed it. Clocks differ, so it carries the time since the owner last published it. */
export interface DhtCopy {
  readonly signed: string;
  readonly ageMs: number;
}

/** Stands for the copies of one owner's records, so that two holders that agree need not send them. */
export interface DhtCopiesSummary {
  readonly owner: NodeId;
  readonly digest: string;
  readonly meanAgeMs: number;
}

/** The DHT records that this machine holds, for handing them to other holders. A copy expires when its original does. */
export interface DhtCopies {
  /** Summarises, by owner, the records here that `holder` should have too. */
  summariesFor(holder: NodeId): readonly DhtCopiesSummary[];
  /** Whether the summarised records may include a version or a renewal that this machine has missed. */
  lacks(summary: DhtCopiesSummary): boolean;
  copiesFor(holder: NodeId, owner: NodeId): readonly DhtCopy[];
  /** Stores those that are authentic, newer than what is held, and within their owner's limits. */
  adopt(copies: readonly DhtCopy[]): Promise<void>;
}
