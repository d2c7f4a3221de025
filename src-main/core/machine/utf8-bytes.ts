const beyondAscii = /[\u0080-\uffff]/;

interface Counted {
  readonly text: string;
  readonly bytes: number;
}

/** Two-entry cache: limit checks, totals and the change history measure the same key and value alternately. */
let latest: Counted = { text: '', bytes: 0 };
let earlier = latest;

/**
 * Returns the UTF-8 length, counted by hand because core has no text encoder. A surrogate pair is two units and four
 * bytes.
 */
export function utf8Bytes(text: string): number {
  if (text !== latest.text) {
    const counted = text === earlier.text ? earlier : { text, bytes: count(text) };
    earlier = latest;
    latest = counted;
  }
  return latest.bytes;
}

function count(text: string): number {
  let bytes = text.length;
  const first = text.search(beyondAscii);
  if (first < 0) return bytes;
  for (let index = first; index < text.length; index++) {
    const unit = text.charCodeAt(index);
    if (unit >= 0x80) bytes += 1;
    if (unit >= 0x800 && (unit < 0xd800 || unit > 0xdfff)) bytes += 1;
  }
  return bytes;
}
