import { makeTemporaryFolder, removeTree } from '../../../../os/own-folders.ts';
import type { ProcessRequest } from '../../../../ports/process-runner.ts';
import { succeeds } from '../../../common/succeeds.ts';
import type { ProgramRegistry } from '../../../programs/program-registry.ts';

/**
 * Runs a task with a profile of its own, if its program cannot share one. Only the owner's own tasks start with the owner's
 * settings.
 */
export async function withTemporaryProfile<Exit>(
  request: ProcessRequest,
  { programs, isOwnTask }: { readonly programs: ProgramRegistry; readonly isOwnTask: boolean },
  run: (request: ProcessRequest) => Promise<Exit>,
): Promise<Exit> {
  const profile = programs.profileUsedBy(request.argv, request.env);
  if (profile === undefined) return run(request);
  const folder = await makeTemporaryFolder('profile');
  try {
    if (isOwnTask) await profile.copyUserSettings(folder, request.env);
    const env = { ...request.env, ...profile.variables(folder) };
    return await run({ ...request, env, folders: [...(request.folders ?? [request.cwd]), folder] });
  } finally {
    await succeeds(removeTree(folder));
  }
}
