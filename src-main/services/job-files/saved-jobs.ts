import { existsSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { basename, extname, join } from 'node:path';
import type { SavedJob } from '../../../shared/contract/job-files.ts';
import { unlessFailure } from '../../../shared/domain/failure.ts';
import { prefixRange } from '../../core/kv/sorted-keys.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { nodeRef } from '../common/names.ts';
import type { Replica } from '../log/replica.ts';
import { aboutJobs } from './read-job.ts';

const prefix = 'skein/jobs/';
const savedMax = 1_000;

/** Where the text of a saved job is among the values that all machines keep. */
export const keyOfSaved = (name: string): string => `${prefix}${name}`;

/** Those that come with Skein lie beside the bundled program, or in the checkout that this runs from. */
const examplesFolder = ['jobs', '../../../examples/jobs']
  .map((folder) => join(import.meta.dirname, folder))
  .find((folder) => existsSync(folder));

/** What the swarm has under names, and the examples, by their names. One that somebody saved takes the place of an example. */
export async function savedJobs({
  replica,
  membership,
}: {
  readonly membership: MembershipSet;
  readonly replica: Replica;
}): Promise<readonly SavedJob[]> {
  const found = new Map((await examples()).map((job) => [job.name, job]));
  for (const { key, value, by, at } of replica.state().kv.list(prefixRange(prefix), savedMax)) {
    const name = key.slice(prefix.length);
    found.set(name, { ...describe(name, value), by: nodeRef(membership, by), at });
  }
  return [...found.values()].toSorted((one, other) => (one.name < other.name ? -1 : 1));
}

async function examples(): Promise<readonly SavedJob[]> {
  if (examplesFolder === undefined) return [];
  const files = (await readdir(examplesFolder)).filter((file) => extname(file) === '.yaml');
  return Promise.all(
    files.map(async (file) => {
      const text = await readFile(join(examplesFolder, file), 'utf8');
      return { ...describe(basename(file, '.yaml'), text), by: null, at: null };
    }),
  );
}

/** Any member may write anything under such a key: what is no job is there without a description. */
function describe(name: string, text: string): Pick<SavedJob, 'name' | 'text' | 'about' | 'fields' | 'endings'> {
  try {
    return { name, text, ...aboutJobs(text) };
  } catch (error) {
    return unlessFailure({ name, text, about: '', fields: [], endings: [] })(error);
  }
}
