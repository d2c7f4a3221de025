import assert from 'node:assert/strict';
import { readdir, readFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { decodeHeader, scanSegment } from '../../../src-main/adapters/disk/journal-format.ts';

/** What a node rewrites whenever it runs. Its own job log goes on without the swarm, so its jobs' results have to vouch for that. */
const rewritten =
  /^(stderr\.log|(node|control|web|addresses|evidence|load|links)\.json|\.skein-programs\.json|reserve)$|lock(\.holder)?$|^shared-books/;

/** Returns the files of a home that is not in use. Of a journal's segment only the records count, since opening it adds a marker. */
export async function readStoredData(home: string): Promise<ReadonlyMap<string, Buffer>> {
  const files = new Map<string, Buffer>();
  for (const entry of await readdir(home, { recursive: true, withFileTypes: true })) {
    const name = relative(home, join(entry.parentPath, entry.name));
    if (!entry.isFile() || rewritten.test(name)) continue;
    const bytes = await readFile(join(home, name));
    const header = decodeHeader(bytes);
    files.set(name, header === null ? bytes : Buffer.concat(scanSegment(bytes, header.nonce).records));
  }
  return files;
}

/** Every file must still be there. It may have grown at its end, as a journal does until it meets an entry that it cannot apply. */
export function assertNothingLost(before: ReadonlyMap<string, Buffer>, after: ReadonlyMap<string, Buffer>): void {
  for (const [name, bytes] of before)
    assert(after.get(name)?.subarray(0, bytes.length).equals(bytes), `${name} was changed or deleted`);
  const grown = [...before].filter(([name, bytes]) => after.get(name)?.length !== bytes.length).map(([name]) => name);
  console.log(`${before.size} stored files are kept; grown: ${grown.join(', ') || 'none'}`);
}
