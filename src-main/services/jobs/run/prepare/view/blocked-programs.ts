/** Keeps a task from running this machine's program in place of one that the submitter does not send. */
import { mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ProcessRequest } from '../../../../../ports/process-runner.ts';

export interface BlockedPrograms {
  readonly names: readonly string[];
  /** The submitter's folders in the task's PATH. What the task finds there still runs. */
  readonly after: readonly string[];
}

/** What a shell says and returns for a missing program. */
const notFound = 'echo "${0##*/}: not found" >&2\nexit 127\n';

/** Where the sandbox shows them. A path through the view may lead nowhere once the view has failed, as for lack of an answer. */
const path = '/dev/skein-blocked';

/** Creates `folder`, with a script that fails for each name, and puts it into the PATH. */
export function withBlockedPrograms(
  request: ProcessRequest,
  { names, after }: BlockedPrograms,
  folder: string,
): ProcessRequest {
  mkdirSync(folder, 0o755);
  // `/bin` may be a link in the view.
  const script = `#!${realpathSync('/bin')}/sh\n${notFound}`;
  for (const name of names) writeFileSync(join(folder, name), script, { mode: 0o755, flag: 'wx' });
  const searched = (request.env['PATH'] ?? '').split(':');
  const PATH = searched.toSpliced(searched.findLastIndex((entry) => after.includes(entry)) + 1, 0, path).join(':');
  return { ...request, mounts: [...(request.mounts ?? []), { folder, path }], env: { ...request.env, PATH } };
}
