import { mkdir, readdir, rename } from 'node:fs/promises';
import { join } from 'node:path';
import { FailureError } from '../../../shared/domain/failure.ts';
import { readFailure } from '../common/file-failure.ts';
import { newIncarnation, type NodeRecord } from '../common/node-record.ts';
import { removeFolder } from '../common/remove-folder.ts';
import type { SwarmHome } from '../common/home-paths.ts';

/** Earlier journals kept, for a person or a recovery of the swarm to look at. */
const suspectKept = 3;

/**
 * The journal of this directory can no longer be trusted: it is put aside, never deleted, and the directory becomes
 * another voter. The new name is on disk before the journal moves, because a voter with a hole in its memory is the
 * one thing that must never start (docs/invariants.md M3, S1, S3). Throws a FailureError of the disk.
 */
export async function becomeSuspect(home: SwarmHome, at: number): Promise<NodeRecord> {
  const record = await newIncarnation(home.root);
  const kept = folderOf(home);
  try {
    await mkdir(kept, { recursive: true, mode: 0o700 });
    await rename(home.journal, join(kept, String(at))).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT') throw error;
    });
    await pruneSuspects(home, suspectKept);
  } catch (error) {
    throw new FailureError(readFailure(kept, error), { cause: error });
  }
  return record;
}

/** Removes all journals that were put aside but the latest `count`. Answers the bytes of the disk given back. */
export async function pruneSuspects(home: SwarmHome, count: number): Promise<number> {
  const kept = folderOf(home);
  const all = (await readdir(kept).catch(() => [])).sort((one, other) => Number(one) - Number(other));
  let freed = 0;
  for (const name of all.slice(0, Math.max(0, all.length - count))) freed += await removeFolder(join(kept, name));
  return freed;
}

const folderOf = (home: SwarmHome): string => join(home.root, 'suspect');
