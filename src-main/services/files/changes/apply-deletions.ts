/** Deletes the inputs that tasks have deleted, where that cannot cost the only copy. */
import { compareText } from '../../../../shared/domain/ids.ts';
import type { KeepReason } from '../../../core/delivery/file-fate.ts';
import type { LineOf } from '../../../formats/change-log.ts';
import { succeeds } from '../../common/succeeds.ts';
import type { Step } from '../writer/steps.ts';
import type { ChangeRun } from './change-run.ts';
import { applyLine, byDepth, stepTo } from './change-steps.ts';
import { type DeletionPolicy, fatesOfVacated, type VacatedFile, vacatedFiles } from './deletion-fates.ts';
import { respellAll } from './spellings.ts';
import { type LeavingFolder, removeSystemFiles } from './remove-system-files.ts';
import type { Found } from '../history/read-paths.ts';

export async function applyDeletions(run: ChangeRun, policy: DeletionPolicy): Promise<void> {
  const vacated = await vacatedFiles(run, ({ files }) => files);
  const sorted = [...vacated.values()].sort((one, other) => compareText(one.file.path, other.file.path));
  for (const level of byDepth(sorted, ({ file }) => file.path)) {
    await run.read(
      level.map(({ file }) => file.path),
      (name) => [vacated.get(name)?.file.given ?? null],
    );
    const steps: Step[] = [];
    const respellings: LineOf<'respelled'>[] = [];
    const folders: LeavingFolder[] = [];
    for (const [each, fate] of await fatesOfVacated(run, level, policy)) {
      const { file, deletion, respelled } = each;
      if (fate.action === 'delete' && file.given.type === 'folder')
        folders.push({ name: file.path, renamedTo: file.renamedTo, line: applyLine(deletion.task) });
      if (fate.action === 'delete') steps.push(stepTo(file.path, asFound(run, file), null, applyLine(deletion.task)));
      else if (fate.action === 'keep') leave(run, each, fate.reason);
      else if (fate.action === 'rename' && respelled !== undefined)
        respellings.push({ kind: 'respelled', path: file.path, to: respelled });
    }
    await respell(run, respellings);
    await removeSystemFiles(run, folders);
    await run.take(steps);
  }
}

/** Emptying a folder has changed its time, so undo needs the one that it was sent with. */
function asFound(run: ChangeRun, { path, given }: VacatedFile['file']): Found {
  const { stat, version } = run.at(path);
  if (version?.type !== 'folder' || given.type !== 'folder') return { stat, version };
  return { stat, version: { ...version, modifiedMs: given.modifiedMs } };
}

/** They are logged even if writing a result has changed the spelling already, so that undo changes it back. */
async function respell(run: ChangeRun, lines: readonly LineOf<'respelled'>[]): Promise<void> {
  if (run.isPreview || (await succeeds(run.log.add(lines, { sync: true }))))
    await respellAll(
      run,
      lines.map(({ path, to }) => ({ from: path, to })),
    );
  else for (const { path } of lines) run.report.leave(path, 'no-room');
}

function leave(run: ChangeRun, { file, missing }: VacatedFile, reason: KeepReason): void {
  const { path, outsideFolder = '' } = file;
  const isOtherTasks = run.history.paths.get(path)?.results.some((version) => run.has(path, version));
  if (reason === 'changed' && isOtherTasks) run.report.leave(path, 'conflict');
  else if (reason === 'results-missing') run.report.leave(path, reason, missing);
  else if (reason === 'moved-outside') run.report.leave(path, reason, [outsideFolder]);
  else run.report.leave(path, reason);
}
