/** The phase of `applyChanges` that writes the results which delivery has held back until the user asks for them. */
import { posix } from 'node:path';
import type { LineOf } from '../../../formats/change-log.ts';
import { succeeds } from '../../common/succeeds.ts';
import type { WriteResults } from './apply-moves.ts';
import type { ChangeRun } from './change-run.ts';

/** The held paths, without those inside a held folder. */
export function topPathsOf({ paths }: LineOf<'held'>): readonly string[] {
  const all = new Set(paths);
  return paths.filter((path) => !all.has(posix.dirname(path)));
}

/** Returns whether it has tried to write any. */
export async function writeHeldResults(
  run: ChangeRun,
  isRequested: boolean,
  write: WriteResults | undefined,
): Promise<boolean> {
  const lines = [...run.history.held.values()];
  for (const line of lines) {
    const names = topPathsOf(line);
    if (!isRequested || write === undefined) {
      for (const name of names) run.report.leave(name, isRequested ? 'expired' : line.reason);
    } else if (run.isPreview || (await succeeds(write(line, new Set(line.paths))))) {
      for (const name of names) run.report.done.push({ name, action: 'create', isFolder: false });
      if (!run.isPreview) await succeeds(run.log.add([{ ...line, paths: [] }]));
    } else {
      for (const name of names) run.report.leave(name, 'unwritable');
    }
  }
  return isRequested && !run.isPreview && lines.length > 0;
}
