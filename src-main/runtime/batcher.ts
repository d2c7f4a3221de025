/** A batch of this size is flushed without waiting for more items. */
const batchItemsWanted = 4;

/**
 * Collects the items of one event-loop turn and passes them on together, so that they share one step, one disk write
 * and one frame. Uses no timer. A large batch is flushed at the end of the current callback, so that the next one can
 * fill while it is in flight; a small one after all pending I/O has been handled.
 */
export function createBatcher<Item>(pass: (items: readonly Item[]) => void): (item: Item) => void {
  let collected: Item[] = [];
  let waitsForTurn = false;
  const flush = (): void => {
    const items = collected;
    collected = [];
    if (items.length > 0) pass(items);
  };
  const endOfTurn = (): void => {
    waitsForTurn = false;
    flush();
  };
  const endOfCallback = (): void => {
    if (collected.length >= batchItemsWanted) flush();
    else if (!waitsForTurn) {
      waitsForTurn = true;
      setImmediate(endOfTurn);
    }
  };
  return (item) => {
    if (collected.length === 0 || collected.length + 1 === batchItemsWanted) queueMicrotask(endOfCallback);
    collected.push(item);
  };
}
