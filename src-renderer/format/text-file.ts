/** Decodes the start of a file as UTF-8, without a truncated last character. Empty if the bytes are not text. */
export function decodeTextPrefix(bytes: ArrayBuffer): string {
  try {
    const text = new TextDecoder('utf-8', { fatal: true }).decode(bytes, { stream: true });
    return text.includes('\0') ? '' : text;
  } catch {
    return '';
  }
}
