/**
 * The last phase of `applyChanges`: deletes from the user's folder the inputs that tasks have deleted on their workers. An input stays
 * if it may be the only copy of its content; `deletion-fates.ts` decides that.
 */
import { compareText } from '../../../../shared/domain/ids.ts';
import type { KeepReason } from '../../../core/delivery/file-fate.ts';
import type { LineOf } from '../../../formats/change-log.ts';
import { succeeds } from '../../common/succeeds.ts';
import type { Step } from '../writer/steps.ts';
import type { ChangeRun } from './change-run.ts';
import { applyLine, byDepth, stepTo } from './change-steps.ts';
import { type DeletionPolicy, fatesOfVacated, type VacatedFile, vacatedFiles } from './deletion-fates.ts';
import { findTaken } from './retyped-paths.ts';
import { topAmong } from '../paths/relative-paths.ts';
import { respellAll } from './spellings.ts';
import { type RemovedFolder, removeSystemFiles } from './remove-system-files.ts';
import type { PathState } from '../history/read-paths.ts';

export async function applyDeletions(run: ChangeRun, policy: DeletionPolicy): Promise<void> {
  const taken = await findTaken(run);
  const vacated = await vacatedFiles(run, ({ files }) =>
    files.filter(({ path }) => topAmong(taken, path) === undefined),
  );
  const sorted = [...vacated.values()].sort((one, other) => compareText(one.file.path, other.file.path));
  for (const level of byDepth(sorted, ({ file }) => file.path)) {
    await run.read(
      level.map(({ file }) => file.path),
      (name) => [vacated.get(name)?.file.given ?? null],
    );

    const steps: Step[] = [];
    const respellings: LineOf<'respelled'>[] = [];
    const folders: RemovedFolder[] = [];
    for (const [vacatedFile, fate] of await fatesOfVacated(run, level, policy)) {
      const { file, deletion, newSpelling } = vacatedFile;
      if (fate.action === 'delete') {
        const line = applyLine(deletion.task);
        if (file.given.type === 'folder') folders.push({ name: file.path, renamedTo: file.renamedTo, line });
        steps.push(stepTo(file.path, foundWithOriginalTime(run, file), null, line));
      } else if (fate.action === 'keep') {
        reportKept(run, vacatedFile, fate.reason);
      } else if (fate.action === 'rename' && newSpelling !== undefined) {
        respellings.push({ kind: 'respelled', path: file.path, to: newSpelling });
      }
    }

    await respell(run, respellings);
    await removeSystemFiles(run, folders);
    if (policy.isForced) for (const folder of folders) await emptyFolder(run, folder);
    await run.takeSteps(steps);
  }
}

/** Deletes the files that the task did not know of. Those that it knew of and that stay, stay for a reason. */
async function emptyFolder(run: ChangeRun, { name, line }: RemovedFolder): Promise<void> {
  const kept = new Set(run.report.left.map((left) => left.name));
  const entries = ((await run.entriesOf(name)) ?? [])
    .map((entry) => `${name}/${entry}`)
    .filter((entry) => !kept.has(entry));
  await run.read(entries);
  const present = entries.filter((entry) => run.found(entry).version !== null);
  for (const entry of present)
    if (run.found(entry).version?.type === 'folder') await emptyFolder(run, { name: entry, line });
  await run.takeSteps(present.map((entry) => stepTo(entry, run.found(entry), null, line)));
}

/** Emptying a folder changes its modification time. The log gets the time that the folder was sent with, so that undo restores that. */
function foundWithOriginalTime(run: ChangeRun, { path, given }: VacatedFile['file']): PathState {
  const { stat, version } = run.found(path);
  if (version?.type !== 'folder' || given.type !== 'folder') return { stat, version };
  return { stat, version: { ...version, modifiedMs: given.modifiedMs } };
}

/** Changes the letter case of names. Each change is logged even if writing a result has already made it, so that undo reverts it. */
async function respell(run: ChangeRun, lines: readonly LineOf<'respelled'>[]): Promise<void> {
  const mayProceed = run.isPreview || (await succeeds(run.log.add(lines, { sync: true })));
  if (!mayProceed) {
    for (const { path } of lines) run.report.leave(path, 'no-room');
    return;
  }
  const changes = lines.map(({ path, to }) => ({ from: path, to }));
  await respellAll(run, changes);
}

function reportKept(run: ChangeRun, { file, missingResults }: VacatedFile, reason: KeepReason): void {
  const { path, outsideFolder = '' } = file;
  const isResultOfOtherTask = run.history.paths.get(path)?.results.some((version) => run.hasVersion(path, version));
  if (reason === 'changed' && isResultOfOtherTask) run.report.leave(path, 'conflict');
  else if (reason === 'results-missing') run.report.leave(path, reason, missingResults);
  else if (reason === 'moved-outside') run.report.leave(path, reason, [outsideFolder]);
  else run.report.leave(path, reason);
}
