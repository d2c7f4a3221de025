/**
 * Records how many bytes of stdout and stderr each deleted attempt folder held. An attempt that printed nothing has no
 * folder either, so without this record a reader could not tell deleted output from none. A record's name begins with
 * its job's number, so it is deleted with the job's folders.
 */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { records } from '../../../formats/records.ts';
import { StoredRecord } from '../../../store/record.ts';
import { succeeds } from '../../common/succeeds.ts';

const tasksPerRecord = 1_024;

/** The stored form of one folder's sizes. */
type Sizes = [stdout: number, stderr: number];
const positionOf = (stream: string): 0 | 1 => (stream === 'stdout' ? 0 : 1);

/** Serialises the updates: clean-ups may overlap, and each adds to the record that the previous one wrote. */
let lastUpdate: Promise<unknown> = Promise.resolve();

function recordKey(name: string): string {
  const [job, index] = name.split('.');
  return `${job}.${Math.floor(Number(index) / tasksPerRecord)}`;
}

export const isDeletionRecord = (name: string): boolean => name.includes('.deleted.json');

/** Zero unless the attempt wrote to the stream and its folder was chosen for deletion. */
export async function deletedBytes(attemptsHome: string, name: string, stream: 'stdout' | 'stderr'): Promise<number> {
  const record = new StoredRecord(records.deletedOutput, attemptsHome, { key: recordKey(name) });
  const sizesByFolder = await record.readIfPresent().catch(() => null);
  return sizesByFolder?.[name]?.[positionOf(stream)] ?? 0;
}

/**
 * Records the sizes of the output in the named folders, then calls `remove`. If the disk is too full for that, the
 * record is written afterwards.
 */
export async function withDeletionRecord(
  attemptsHome: string,
  names: readonly string[],
  remove: () => Promise<void>,
): Promise<void> {
  const written = names
    .map((name) => [name, writtenBytes(join(attemptsHome, name))] as const)
    .filter(([, [stdout, stderr]]) => stdout + stderr > 0);
  const update = async (): Promise<void> => {
    for (const [key, entries] of Map.groupBy(written, ([name]) => recordKey(name))) {
      const record = new StoredRecord(records.deletedOutput, attemptsHome, { key });
      await record.write({ ...Object.fromEntries(entries), ...(await record.read()) });
    }
  };
  const tryUpdate = (): Promise<boolean> => {
    const updated = succeeds(lastUpdate.then(update));
    lastUpdate = updated;
    return updated;
  };

  const isRecorded = await tryUpdate();
  await remove().finally(async () => {
    if (!isRecorded) await tryUpdate();
  });
}

/** Synchronous, because the folder has few entries, and waking a thread for each would slow short tasks down. */
function writtenBytes(folder: string): Sizes {
  const sizes: Sizes = [0, 0];
  try {
    for (const file of readdirSync(folder)) {
      // Long output continues in files that are named by their offset, such as `stdout.25165824`.
      const [, stream, offset = '0'] = /^(stdout|stderr)(?:\.(\d{1,15}))?$/.exec(file) ?? [];
      if (stream === undefined) continue;
      const position = positionOf(stream);
      sizes[position] = Math.max(sizes[position], Number(offset) + statSync(join(folder, file)).size);
    }
  } catch {
    // Another clean-up has deleted the folder.
  }
  return sizes;
}
