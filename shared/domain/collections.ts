/** Forgets the entry that was inserted first, if there are more than `countMax`. */
export function evictOldest<Key>(entries: Map<Key, unknown> | Set<Key>, countMax: number): void {
  const [oldest] = entries.size > countMax ? entries.keys() : [];
  if (oldest !== undefined) entries.delete(oldest);
}

/** Makes this the most recent entry of a cache that holds at most `countMax`. */
export function setNewest<Key, Value>(entries: Map<Key, Value>, key: Key, value: Value, countMax: number): void {
  entries.delete(key);
  entries.set(key, value);
  evictOldest(entries, countMax);
}

/** Splits items into batches, in order. A batch ends as soon as its items weigh `weightMin` together. */
export function* inBatches<Item>(
  items: Iterable<Item>,
  weightMin: number,
  weightOf: (item: Item) => number = () => 1,
): Generator<readonly Item[]> {
  let batch: Item[] = [];
  let weight = 0;
  for (const item of items) {
    batch.push(item);
    weight += weightOf(item);
    if (weight < weightMin) continue;
    yield batch;
    batch = [];
    weight = 0;
  }
  if (batch.length > 0) yield batch;
}

/**
 * Binary search for the first index below `length` at which the monotonic `predicate` holds; returns `length` if there
 * is none.
 */
export function firstIndex(length: number, predicate: (index: number) => boolean): number {
  let low = 0;
  let high = length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (predicate(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** Returns the first value with the smallest measure. */
export function minBy<Value>(values: Iterable<Value>, measure: (value: Value) => number): Value | null {
  let best: Value | null = null;
  let bestMeasure = Number.POSITIVE_INFINITY;
  for (const value of values) {
    const own = measure(value);
    if (best !== null && own >= bestMeasure) continue;
    best = value;
    bestMeasure = own;
  }
  return best;
}
