/** Runs the file worker's requests in the test's own thread, where it sees the test's stand-ins. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { handleRequest } from '../../../../src-main/adapters/disk/blobs/file-worker.ts';
import { type OperationReply, serializeError } from '../../../../src-main/adapters/disk/blobs/file-worker-messages.ts';
import { metadataLostError } from '../../../../src-main/adapters/disk/disk-failure.ts';
import type { FileOperation } from '../../../../src-main/ports/user-files.ts';

/** Returns a function that gives the path of a name in a new folder with these files. Each contains its own name. */
export function folderWith(...names: readonly string[]): (name: string) => string {
  const folder = mkdtempSync(join(tmpdir(), 'skein-worker-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  for (const name of names) writeFileSync(join(folder, name), name);
  return (name) => join(folder, name);
}

export function perform(...operations: readonly FileOperation[]): readonly OperationReply[] {
  const reply = handleRequest(0, { type: 'perform', operations });
  if (!reply.ok) throw new Error(reply.error.message);
  return reply.value as readonly OperationReply[];
}

export const finish = (path: string, ...like: readonly string[]): OperationReply | undefined =>
  perform({ type: 'finish', path, like, metadata: {} })[0];

/** The reply to `finish` if the new file lacks metadata of the one at this path. */
export const metadataLost = (path: string): OperationReply => ({
  type: 'failed',
  error: serializeError(metadataLostError(path)),
});
