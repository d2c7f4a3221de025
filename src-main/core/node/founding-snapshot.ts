import { slot, type NodeId } from '../../../shared/domain/ids.ts';
import { supportedLevel } from '../levels/feature-levels.ts';
import type { Snapshot } from '../paxos/durable-records.ts';
import { newChain } from '../paxos/hash-chain.ts';
import { takeSnapshot } from '../state-machine/snapshot.ts';
import { createState } from '../state-machine/state.ts';

/**
 * Returns a founder's initial snapshot: an empty state at the founder's feature level, with the founder as the only
 * voter.
 */
export function foundingSnapshot(
  self: { readonly node: NodeId; readonly incarnation: string },
  rank: number,
  level = supportedLevel,
): Snapshot {
  const state = createState();
  state.levels.initialize(level);
  return {
    slot: slot(0),
    config: { epoch: 0, id: 1, firstSlot: slot(1), voters: [{ ...self, rank }], cuts: [] },
    state: takeSnapshot(state),
    chain: newChain(slot(0)),
  };
}
