/** The property names of an object, and the value computed from them. */
export interface KeySet<Value> {
  /** In the object's own order. */
  readonly given: readonly string[];
  readonly sorted: readonly string[];
  readonly value: Value;
}

const lengthMax = 24;
const perLengthMax = 32;

/**
 * Caches the sorted order of an object's property names and a value computed from them. There are few distinct key
 * sets, because nearly all objects are of Skein's own types; sets beyond the cache's bounds are recomputed each time.
 */
export class KeySetCache<Value> {
  readonly #compute: (sorted: readonly string[]) => Value;
  /** Cached key sets, indexed by their number of keys. */
  readonly #byLength: KeySet<Value>[][] = Array.from({ length: lengthMax + 1 }, () => []);

  constructor(compute: (sorted: readonly string[]) => Value) {
    this.#compute = compute;
  }

  of(given: readonly string[]): KeySet<Value> {
    const sameLength = this.#byLength[given.length];
    if (sameLength !== undefined) for (const names of sameLength) if (isSame(names.given, given)) return names;
    const sorted = [...given].sort();
    const names = { given, sorted, value: this.#compute(sorted) };
    if (sameLength !== undefined && sameLength.length < perLengthMax) sameLength.push(names);
    return names;
  }
}

function isSame(some: readonly string[], others: readonly string[]): boolean {
  for (let at = 0; at < some.length; at++) if (some[at] !== others[at]) return false;
  return true;
}
