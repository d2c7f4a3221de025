/**
 * Turns the changes of a task whose command has ended into stored results.
 * A task in a view first reports its changes to the submitter, where `jobs/inputs/accept-changes.ts` judges them. `return-outputs.ts`
 * then uploads the results.
 */
import { makeFailure } from '../../../../../shared/domain/failure.ts';
import { expectsEveryChange } from '../../../../../shared/domain/file-modes.ts';
import type { AbsentEntry, JobManifest, StagedEntry, TaskItem } from '../../../../../shared/domain/task.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { BlobPin } from '../../../../ports/content-store.ts';
import type { RunTool } from '../../../../ports/local-tool.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';
import { elementsOf, expandPattern } from '../../../common/placeholders.ts';
import { outputMatcherOf } from '../../../files/results/transport/requested-outputs.ts';
import { storeResults, type ResultRules, type TaskResults } from '../../../files/task-changes/store-results.ts';
import { withWrittenAbove } from '../../../files/task-changes/written-above.ts';
import type { VerifiedExit } from '../execute/verified-run.ts';
import type { TaskFolder } from '../prepare/folder/task-folder.ts';
import { strayInLastingPlaces } from '../attempt/stray-files.ts';
import type { FinishContext } from './finish-context.ts';
import { ChangesRefusedError, ViewChanges } from './view-changes.ts';

export interface EndedCommand {
  readonly manifest: JobManifest;
  readonly item: TaskItem;
  readonly own: readonly StagedEntry[];
  readonly folder: TaskFolder;
  readonly exit: VerifiedExit;
  readonly hold: BlobPin;
  /** When the command started, by the wall clock. */
  readonly startedAt: number;
}

/** Throws a FailureError, or a `ChangesRefusedError`. */
export async function collectResults(
  { spec, taskCount }: AttemptWork,
  { manifest, item, own, folder, exit, hold, startedAt }: EndedCommand,
  { store, isConfined, folder: attempt, runTool }: FinishContext,
  { hasSucceeded, signal }: { readonly hasSucceeded: boolean; readonly signal: AbortSignal },
): Promise<TaskResults> {
  if (exit.hasNoResult === true) return { entries: [], remarks: [], unreturnable: [] };
  const { mode, closedView } = folder;
  const { statReader } = store;
  const appliesChanges = hasSucceeded || mode.keepsChangesOfFailure;
  const returnsCreated = spec.createdFiles === true;
  const besidesCreated = manifest.returnsEdits === true && appliesChanges ? 'edits' : 'nothing';
  const alsoReturns = returnsCreated ? 'everything' : besidesCreated;
  const rules: ResultRules = { alsoReturns, listsAbsent: appliesChanges, mayMove: !mode.runsInWorkspace };

  const inputs = [...manifest.shared, ...own];
  const isSelected = outputMatcherOf(spec.outputs, item);
  const viewChanges =
    closedView && new ViewChanges(closedView, { inputs, alsoReturns, isSelected, isList: taskCount > 1, statReader });
  await using _tails = await viewChanges?.writeTails();
  const ifUnmatched = mode.needsEveryOutput ? 'fail' : 'remark';
  const scanned = await folder.diff({
    patterns: elementsOf(item).flatMap((element) => spec.outputs.map((pattern) => expandPattern(pattern, element))),
    ifUnmatched: hasSucceeded ? ifUnmatched : 'ignore',
    isMatchedElsewhere: (pattern) => viewChanges?.hasUnfetchedOutput(pattern) === true,
    followsLinksOutside: mode.followsOutputLinks && !isConfined,
    aliases: folder.submitterPaths,
  });

  // Results that go into the folder of a failed task change none of the user's files.
  if (hasSucceeded) await viewChanges?.report(signal);
  else if (mode.placesFailedResults) await viewChanges?.reportIfAccepted(signal);
  if (hasSucceeded && spec.handOn !== undefined) viewChanges?.checkHandOn(spec.handOn);
  const changes = (await viewChanges?.addTo(scanned)) ?? scanned;
  // `git stash` would take the user's edits away, and keep them on this machine.
  if (
    changes.hasChangedRepository === true &&
    returnsCreated &&
    mode.placesFailedResults &&
    expectsEveryChange(manifest)
  )
    throw new ChangesRefusedError(makeFailure('not-authorised', msg('results.gitChangesStay')));

  // A file that was left in the home may be an input that the task has moved there.
  const deleted = exit.leftInHome === undefined ? changes.deleted : [];
  const strays = await strayEntriesOf(exit, deleted, runTool);
  const taken = strays.length > 0 ? [] : (exit.takenInputs?.among({ ...changes, deleted }) ?? []);
  const staying = [...changes.staying, ...strays, ...taken];
  const results = await storeResults({ ...changes, deleted, staying }, rules, { store, hold });
  if (viewChanges !== null) return { ...results, isReported: viewChanges.isReported };
  return withWrittenAbove(results, { folder: folder.path, attempt, startedAt, returnsCreated, statReader });
}

/** The files outside the task's folder that may be its deleted inputs. They make the submitter keep the originals. */
async function strayEntriesOf(
  { leftInTemporary = [], homeUse }: VerifiedExit,
  deleted: readonly string[],
  runTool: RunTool,
): Promise<readonly AbsentEntry[]> {
  if (deleted.length === 0 || homeUse === undefined) return [];
  const files = [...leftInTemporary, ...(await strayInLastingPlaces(homeUse, deleted, runTool))];
  return files.map(({ place, path }) => ({ type: 'withheld', place, path }));
}
