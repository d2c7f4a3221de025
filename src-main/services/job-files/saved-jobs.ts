import { existsSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { basename, extname, join } from 'node:path';
import type { SavedJob } from '../../../shared/contract/job-files.ts';
import { fallbackOnFailure } from '../../../shared/domain/failure.ts';
import { prefixRange } from '../../core/kv/sorted-keys.ts';
import { programFolder } from '../../os/program-files.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { nodeRef } from '../common/name-resolution.ts';
import type { Replica } from '../replica/replica.ts';
import { describeJobFile } from './read-job.ts';

const prefix = 'skein/jobs/';
const savedMax = 1_000;

/** The key under which a saved job's text is stored in the replicated key-value store. */
export const savedJobKey = (name: string): string => `${prefix}${name}`;

/**
 * Lists the swarm's saved jobs and the bundled examples, sorted by name. A saved job replaces an example with the same
 * name.
 */
export async function listSavedJobs({
  replica,
  membership,
}: {
  readonly membership: MembershipSet;
  readonly replica: Replica;
}): Promise<readonly SavedJob[]> {
  const found = new Map((await listShippedRecipes()).map((job) => [job.name, job]));
  for (const { key, value, by, at } of replica.state().kv.list(prefixRange(prefix), savedMax)) {
    const name = key.slice(prefix.length);
    found.set(name, { ...describeSavedJob(name, value), by: nodeRef(membership, by), at });
  }
  return [...found.values()].toSorted((one, other) => (one.name < other.name ? -1 : 1));
}

/** The shipped recipes are next to the built executable, or in the checkout when running from source. Empty if absent. */
const examplesFolder = (): string =>
  ['jobs', '../../../examples/jobs']
    .map((folder) => join(programFolder(import.meta.dirname), folder))
    .find((folder) => existsSync(folder)) ?? '';

export async function listShippedRecipes(): Promise<readonly SavedJob[]> {
  const folder = examplesFolder();
  if (folder === '') return [];
  const files = (await readdir(folder)).filter((file) => extname(file) === '.yaml');
  return Promise.all(
    files.map(async (file) => {
      const text = await readFile(join(folder, file), 'utf8');
      return { ...describeSavedJob(basename(file, '.yaml'), text), by: null, at: null };
    }),
  );
}

/** Any member can write arbitrary text under these keys, so an invalid job is listed without a description. */
export function describeSavedJob(name: string, text: string): Omit<SavedJob, 'by' | 'at'> {
  try {
    return { name, text, ...describeJobFile(text) };
  } catch (error) {
    return fallbackOnFailure({ name, text, about: '', fields: [], endings: [] })(error);
  }
}
