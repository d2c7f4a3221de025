/**
 * A job may make a folder read-only, and still have to change it: to deliver more results, or to be undone. Such a
 * folder is made writable for that time. One whose permissions are not the job's own is left alone.
 */
import { posix } from 'node:path';
import type { Version } from '../../../formats/change-log.ts';
import type { UserFiles } from '../../../ports/user-files.ts';
import type { ChangeLog } from '../history/change-log.ts';
import { isReadOnlyByJob, isReadOnlyFolder, ownerWrite } from '../history/versions.ts';
import type { Step } from './steps.ts';

/** The version that the job has last given a path; undefined if it has not written it. */
export type JobsVersion = (name: string) => Version | null | undefined;

/** Makes the folders of these steps writable until the result is disposed. */
export async function unlockFolders(
  steps: readonly Step[],
  {
    log,
    files,
    jobsVersion,
  }: { readonly log: ChangeLog; readonly files: UserFiles; readonly jobsVersion: JobsVersion },
): Promise<AsyncDisposable> {
  const names = new Set(steps.flatMap((step) => ('newName' in step ? [step.name, step.newName] : step.name)));
  // A folder that has a step of its own gets its permissions from that step.
  const parents = [...new Set([...names].map(posix.dirname))].filter(
    (name) => !names.has(name) && isReadOnlyFolder(jobsVersion(name)),
  );
  const stats = await files.inspect(parents.map(log.pathOf));
  const locked = parents.flatMap((name, index) => {
    const stat = stats[index];
    return stat?.type === 'folder' && isReadOnlyByJob(stat.mode, jobsVersion(name))
      ? { path: log.pathOf(name), expected: stat }
      : [];
  });
  const setModes = async (addedBits: number): Promise<void> => {
    await files.perform(
      locked.map((folder) => ({ type: 'adjust', ...folder, metadata: { mode: folder.expected.mode | addedBits } })),
    );
  };
  await setModes(ownerWrite);
  return { [Symbol.asyncDispose]: () => setModes(0) };
}
