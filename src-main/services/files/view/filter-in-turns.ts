import { setImmediate } from 'node:timers/promises';
import { inBatches } from '../../../../shared/domain/collections.ts';

const itemsPerTurn = 500;

/** `filter` for a large folder's entries. Judging them in one turn of the event loop would hold up the node's heartbeats for seconds. */
export async function filterInTurns<Item>(items: Iterable<Item>, keeps: (item: Item) => boolean): Promise<Item[]> {
  const kept: Item[] = [];
  for (const batch of inBatches(items, itemsPerTurn)) {
    kept.push(...batch.filter(keeps));
    if (batch.length === itemsPerTurn) await setImmediate();
  }
  return kept;
}
