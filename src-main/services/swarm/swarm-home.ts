import { chmod, mkdir, readdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { FailureError } from '../../../shared/domain/failure.ts';
import { compareText } from '../../../shared/domain/ids.ts';
import { keyFile } from '../../swarm/signature.ts';
import { readFailure } from '../common/file-failure.ts';
import type { SwarmHome } from '../common/home-paths.ts';

/** Earlier memberships kept for a person to look at. */
const leftKept = 3;

/** The parts of a state directory that belong to one membership; identity, policy and content outlive it. */
const swarmParts = [
  'swarm.json',
  'node.json',
  'addresses.json',
  'recovery.json',
  'evidence.json',
  'journal',
  'suspect',
  'attempts',
  'tails',
  'submissions',
  'copies',
  'sending',
  'mail',
  'book',
  'shared-books',
  'kept-results',
  'plans',
  'table.json',
] as const;

export const swarmHome = (root: string): SwarmHome => ({
  root,
  journal: join(root, 'journal'),
  content: join(root, 'content'),
  attempts: join(root, 'attempts'),
  tails: join(root, 'tails'),
  submissions: join(root, 'submissions'),
  copies: join(root, 'copies'),
  sending: join(root, 'sending'),
  mail: join(root, 'mail'),
  legacyJobLog: join(root, 'book'),
  jobLogs: join(root, 'shared-books'),
  keptResults: join(root, 'kept-results'),
  plans: join(root, 'plans'),
});

/** Keys, files and output of people are for this user alone, also where somebody, an earlier version or a copy left them open. */
export async function makePrivate(home: SwarmHome): Promise<void> {
  for (const folder of Object.values(home) as readonly string[])
    await chmod(folder, 0o700).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'ENOENT') throw new FailureError(readFailure(folder, error), { cause: error });
    });
}

const byTime = (one: string, other: string): number => Number(one) - Number(other) || compareText(one, other);

/** The folder of the membership that was set aside last, if any. */
export async function lastSetAside(home: SwarmHome): Promise<string | null> {
  const left = join(home.root, 'left');
  const last = (await readdir(left).catch(() => [])).sort(byTime).at(-1);
  return last === undefined ? null : join(left, last);
}

/**
 * Moves what belongs to a past membership into `left/<time>/`. The membership record goes first: a crash in between
 * leaves a machine without a swarm, never one that votes with half a state. With its key it is a new machine from then on.
 * Throws a FailureError of the disk.
 */
export async function setAside(home: SwarmHome, at: number, { withKey = false } = {}): Promise<void> {
  const left = join(home.root, 'left');
  const target = join(left, String(at));
  try {
    const present = new Set(await readdir(home.root));
    const parts = [...swarmParts, ...(withKey ? [keyFile] : [])].filter((part) => present.has(part));
    if (parts.length === 0) return;
    await mkdir(target, { recursive: true, mode: 0o700 });
    for (const part of parts) await rename(join(home.root, part), join(target, part));
    const kept = (await readdir(left)).sort(byTime);
    for (const name of kept.slice(0, Math.max(0, kept.length - leftKept)))
      await rm(join(left, name), { recursive: true, force: true });
  } catch (error) {
    throw new FailureError(readFailure(home.root, error), { cause: error });
  }
}
