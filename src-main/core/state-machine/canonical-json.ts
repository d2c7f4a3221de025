import { KeySetCache } from '../machine/key-set-cache.ts';

/**
 * Serialises plain data as JSON with object keys sorted by code unit, so that equal values give equal text whichever
 * decoder made them. A replacer for `JSON.stringify` would do the same at twice the cost.
 */
export const toCanonicalJson = (value: object): string => JSON.stringify(sorted(value));

const keySetCache = new KeySetCache(() => null);

function sorted(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(sorted);
  const copy: Record<string, unknown> = {};
  for (const key of keySetCache.of(Object.keys(value)).sorted)
    define(copy, key, sorted((value as Record<string, unknown>)[key]));
  return copy;
}

/** Assigning to `__proto__` would set the prototype. Every other key is assigned, which is much faster than defining it. */
function define(target: Record<string, unknown>, key: string, value: unknown): void {
  if (key === '__proto__') Object.defineProperty(target, key, { value, enumerable: true });
  else target[key] = value;
}
