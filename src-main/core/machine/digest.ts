import { KeySetCache } from './key-set-cache.ts';

/**
 * Digests of JSON-like values, so that machines can check that they hold the same data: MurmurHash3 for 32-bit machines
 * with 128 bits of result (A. Appleby, SMHasher), over an encoding that does not depend on the order of an object's
 * properties. It detects bugs and corruption. It is no defence against deliberate collisions: anyone who could insert
 * such values is a member and could equally lie about the digest.
 */

/**
 * Increment whenever the fields of a log entry or state record change, so that versions that encode the same data
 * differently do not consider each other corrupt.
 */
export const digestVersion = 3;

/** Shared encoding buffer for one value at a time; grows to fit the largest value seen. */
let words = new Int32Array(1_024);
let count = 0;

const numberView = new DataView(new ArrayBuffer(8));

const tags = { absent: 1, yes: 2, no: 3, integer: 4, double: 5, text: 6, list: 7, object: 8, wideText: 9 } as const;

/** The four 32-bit words of the latest digest; overwritten by each call. */
const result = new Int32Array(4);

/**
 * Returns the digest, as 32 hexadecimal digits, of a value made of null, booleans, numbers, strings, arrays and plain
 * objects.
 */
export function digestOf(value: unknown): string {
  count = 0;
  encode(value);
  return murmur128(words, 4 * count);
}

/** Replaces the four words of `digest` with the digest of its old content followed by `value`. */
export function extendDigest(digest: Int32Array, value: unknown): void {
  count = 0;
  for (const word of digest) push(word);
  encode(value);
  murmur(words, 4 * count);
  digest.set(result);
}

/** Converts a digest's 32 hexadecimal digits to four 32-bit words. */
export const parseDigestHex = (digits: string): Int32Array =>
  Int32Array.from({ length: 4 }, (_, at) => Number.parseInt(digits.slice(8 * at, 8 * at + 8), 16));

export const formatDigestHex = (digest: Int32Array): string => Array.from(digest, hex).join('');

/** Ensures that the buffer can hold `more` further words. */
function reserve(more: number): void {
  if (count + more <= words.length) return;
  const larger = new Int32Array(Math.max(2 * words.length, count + more));
  larger.set(words);
  words = larger;
}

function push(word: number): void {
  reserve(1);
  words[count] = word;
  count += 1;
}

function encode(value: unknown): void {
  switch (typeof value) {
    case 'string':
      return encodeText(value);
    case 'number':
      return encodeNumber(value);
    case 'boolean':
      return push(value ? tags.yes : tags.no);
    case 'object':
      if (value === null) return push(tags.absent);
      if (!Array.isArray(value)) return encodeObject(value);
      push(tags.list);
      push(value.length);
      for (const one of value) encode(one);
      return;
    default:
      push(tags.absent);
  }
}

/** Packs four characters per word if all are below 256, as is nearly always the case; otherwise two. */
function encodeText(text: string): void {
  const { length } = text;
  reserve(2 + ((length + 1) >> 1));
  // Most of the input is text, so for speed these loops use only local variables.
  const into = words;
  let next = count + 2;
  let seen = 0;
  let at = 0;
  for (; at + 3 < length; at += 4) {
    const one = text.charCodeAt(at);
    const two = text.charCodeAt(at + 1);
    const three = text.charCodeAt(at + 2);
    const four = text.charCodeAt(at + 3);
    seen |= one | two | three | four;
    into[next++] = one | (two << 8) | (three << 16) | (four << 24);
  }
  if (at < length) {
    let last = 0;
    for (let shift = 0; at < length; at++, shift += 8) {
      const unit = text.charCodeAt(at);
      seen |= unit;
      last |= unit << shift;
    }
    into[next++] = last;
  }
  if (seen > 0xff) {
    next = count + 2;
    for (at = 0; at < length; at += 2)
      into[next++] = text.charCodeAt(at) | (at + 1 < length ? text.charCodeAt(at + 1) << 16 : 0);
  }
  into[count] = seen > 0xff ? tags.wideText : tags.text;
  into[count + 1] = length;
  count = next;
}

function encodeNumber(value: number): void {
  if ((value | 0) === value) {
    push(tags.integer);
    push(value);
    return;
  }
  numberView.setFloat64(0, value);
  push(tags.double);
  push(numberView.getInt32(0));
  push(numberView.getInt32(4));
}

/** An undefined property is treated as absent, because no decoder distinguishes the two. */
function encodeObject(value: object): void {
  const properties = value as Readonly<Record<string, unknown>>;
  const { sorted, value: names } = keySetCache.of(Object.keys(value));
  push(tags.object);
  const at = count;
  push(names[0]);
  push(names[1]);
  let undefinedParts = 0;
  for (const key of sorted) {
    const part = properties[key];
    if (part === undefined) undefinedParts += 1;
    else encode(part);
  }
  if (undefinedParts > 0) words.set(keySetCache.of(sorted.filter((key) => properties[key] !== undefined)).value, at);
}

/** Caches the two-word hash that represents an object's property names. */
const keySetCache = new KeySetCache((sorted): readonly [number, number] => {
  const names = encodeSeparately(sorted);
  murmur(names, 4 * names.length);
  return [result[0] ?? 0, result[1] ?? 0];
});

/** Encodes a value into a separate buffer while another value is being encoded. */
function encodeSeparately(value: unknown): Int32Array {
  const outerWords = words;
  const outerCount = count;
  words = new Int32Array(64);
  count = 0;
  encode(value);
  const apart = words.slice(0, count);
  words = outerWords;
  count = outerCount;
  return apart;
}

const multipliers = [0x239b961b, 0xab0e9789 | 0, 0x38b34ae5, 0xa1e38b93 | 0] as const;
const [c1, c2, c3, c4] = multipliers;

const rotate = (value: number, by: number): number => (value << by) | (value >>> (32 - by));

/** Hashes `bytes` bytes packed little-endian into words. Unused bytes of the last word must be 0. */
export function murmur128(data: Int32Array, bytes: number): string {
  murmur(data, bytes);
  return formatDigestHex(result);
}

/** Like `murmur128`, but writes the digest to `result`. */
function murmur(data: Int32Array, bytes: number): void {
  const word = (at: number): number => data[at] ?? 0;
  let h1 = 0;
  let h2 = 0;
  let h3 = 0;
  let h4 = 0;
  const blocks = Math.floor(bytes / 16);
  for (let block = 0; block < blocks; block++) {
    const at = 4 * block;
    h1 ^= Math.imul(rotate(Math.imul(word(at), c1), 15), c2);
    h1 = (Math.imul((rotate(h1, 19) + h2) | 0, 5) + 0x561ccd1b) | 0;
    h2 ^= Math.imul(rotate(Math.imul(word(at + 1), c2), 16), c3);
    h2 = (Math.imul((rotate(h2, 17) + h3) | 0, 5) + 0x0bcaa747) | 0;
    h3 ^= Math.imul(rotate(Math.imul(word(at + 2), c3), 17), c4);
    h3 = (Math.imul((rotate(h3, 15) + h4) | 0, 5) + 0x96cd1c35) | 0;
    h4 ^= Math.imul(rotate(Math.imul(word(at + 3), c4), 18), c1);
    h4 = (Math.imul((rotate(h4, 13) + h1) | 0, 5) + 0x32ac3b17) | 0;
  }
  const rest = bytes - 16 * blocks;
  const tail = 4 * blocks;
  if (rest > 12) h4 ^= Math.imul(rotate(Math.imul(word(tail + 3), c4), 18), c1);
  if (rest > 8) h3 ^= Math.imul(rotate(Math.imul(word(tail + 2), c3), 17), c4);
  if (rest > 4) h2 ^= Math.imul(rotate(Math.imul(word(tail + 1), c2), 16), c3);
  if (rest > 0) h1 ^= Math.imul(rotate(Math.imul(word(tail), c1), 15), c2);
  crossMix(h1 ^ bytes, h2 ^ bytes, h3 ^ bytes, h4 ^ bytes);
  const [first = 0, second = 0, third = 0, fourth = 0] = result;
  crossMix(fmix32(first), fmix32(second), fmix32(third), fmix32(fourth));
}

/** Mixes each of the four words into the others and stores them in `result`. */
function crossMix(h1: number, h2: number, h3: number, h4: number): void {
  const sum = (h1 + h2 + h3 + h4) | 0;
  result[0] = sum;
  result[1] = h2 + sum;
  result[2] = h3 + sum;
  result[3] = h4 + sum;
}

function fmix32(half: number): number {
  let mixed = Math.imul(half ^ (half >>> 16), 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  return mixed ^ (mixed >>> 16);
}

/** Formats eight hexadecimal digits; `toString` and `padStart` would take six times as long. */
function hex(word: number): string {
  const digit = (shift: number): number => {
    const nibble = (word >>> shift) & 15;
    return nibble < 10 ? 48 + nibble : 87 + nibble;
  };
  return String.fromCharCode(digit(28), digit(24), digit(20), digit(16), digit(12), digit(8), digit(4), digit(0));
}
