import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';

/**
 * Decodes a file in UTF-8, or in UTF-16 with a byte order mark. Returns null for any other encoding, which cannot be
 * identified from the file.
 */
export async function decodeTableFile(file: Blob): Promise<string | null> {
  const bytes = new Uint8Array(await file.arrayBuffer());
  try {
    const text = new TextDecoder(getBOMEncoding(bytes) ?? 'utf-8', { fatal: true }).decode(bytes);
    return text.includes('\0') ? null : text;
  } catch {
    return null;
  }
}
