/**
 * Decodes a table file as UTF-8 or UTF-16. Returns null for a legacy code page, which cannot be identified from the
 * file.
 */
export async function decodeTableFile(file: Blob): Promise<string | null> {
  const bytes = new Uint8Array(await file.arrayBuffer());
  const encoding = bytes[0] === 0xff && bytes[1] === 0xfe ? 'utf-16le' : 'utf-8';
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    return null;
  }
}
