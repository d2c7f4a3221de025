import { fileModeOf } from '../../../../../../shared/domain/file-modes.ts';
import type { JobManifest, StagedEntry } from '../../../../../../shared/domain/task.ts';
import type { AttemptWork } from '../../../../common/attempt-work.ts';
import type { PrepareContext } from '../prepare-context.ts';
import { MirroredFolder } from './mirrored-folder.ts';
import { NewFolder } from './new-folder.ts';
import type { TaskFolder } from './task-folder.ts';
import { WorkspaceUse } from './workspace-use.ts';

/** `own` are the inputs of this task alone. The caller must release the folder. */
export function openTaskFolder(
  work: AttemptWork,
  manifest: JobManifest,
  own: readonly StagedEntry[],
  context: PrepareContext,
): TaskFolder {
  const mode = fileModeOf(work.spec, manifest);
  const task = { work, manifest, own, mode };
  const workspace = manifest.workspace === undefined ? null : new WorkspaceUse(task, manifest.workspace, context);
  return workspace !== null && mode.runsInWorkspace
    ? new MirroredFolder(task, workspace, context)
    : new NewFolder(task, workspace, context);
}
