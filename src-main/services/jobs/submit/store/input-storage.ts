import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { byteAmount } from '../../../../../shared/domain/byte-sizes.ts';
import { FailureError, failureError } from '../../../../../shared/domain/failure.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { levelOf } from '../../../../core/levels/feature-levels.ts';
import { checkFeatureLevel, type LevelView } from '../../../../core/node/level-gate.ts';
import { stdinStagingPath } from '../../../../formats/staged-entries.ts';
import type { BlobPin, ContentStore } from '../../../../ports/content-store.ts';
import type { SelectedFile } from '../../../files/inputs/folder-walk.ts';
import type { InputReader } from './input-reader.ts';
import { filesOfPlan } from '../plan/planned-files.ts';
import { refuseTogether } from '../../../common/refuse-together.ts';
import type { SubmissionPlan } from '../plan/submission-plan.ts';

/** Less input is copied in a moment. */
const smallInputBytes = 32 * 1_024 ** 2;
const uncheckedBytes = 1_024 ** 2;

/** How the inputs of a submission are read. */
export interface InputStorage {
  /** The tasks' own files are copied before the job is submitted, copied while it runs, or not at all. */
  readonly own: 'copy-first' | 'copy-meanwhile' | 'in-place';
  readonly isSharedInPlace: boolean;
  readonly isStdinInPlace?: boolean;
}

export const copyFirst: InputStorage = { own: 'copy-first', isSharedInPlace: false };

/** Throws a FailureError if a copy is required and does not fit. */
export async function chooseInputStorage(
  { store, inputReader }: { readonly store: ContentStore; readonly inputReader: Pick<InputReader, 'hasRoomFor'> },
  plan: SubmissionPlan,
  { noCopy = false, mayReadInPlace = false, split, stdin }: CheckedSubmission,
  { hold, levels }: { readonly hold: BlobPin; readonly levels: LevelView },
): Promise<InputStorage> {
  const unsupported = checkFeatureLevel(msg('feature.inputsInPlace'), levelOf.inputsInPlace, levels);
  const hasWorkspace = plan.workspace !== undefined;
  if (noCopy && unsupported !== null) throw new FailureError(unsupported);
  if (noCopy) refuseTogether('--no-copy', { project: plan.spec.workdir !== undefined });
  const isStdinInPlace = unsupported === null && !hasWorkspace && stdin?.type === 'file' && stdin.stays === true;
  const isLocal = ({ stored, path }: SelectedFile): boolean =>
    stored === undefined && !(isStdinInPlace && path === stdinStagingPath);
  const bytesOf = async (files: readonly SelectedFile[], isCut: boolean): Promise<number> => {
    const local = [...new Map(files.filter(isLocal).map((file) => [file.path, file])).values()];
    return isCut ? local.reduce((sum, file) => sum + file.bytes, 0) : store.stagingBytes(local, hold);
  };
  if (plan.inputBytes < uncheckedBytes && !noCopy) return copyFirst;
  const shared = await bytesOf(filesOfPlan({ ...plan, items: [] }), false);
  const inProject = new Set(plan.projectList === undefined ? [] : plan.shared.map(({ path }) => path));
  const own = await bytesOf(
    filesOfPlan({ ...plan, shared: [] }).filter(({ path }) => !inProject.has(path)),
    split !== undefined && split !== 'auto',
  );
  // A workspace is updated from the store.
  const canBeInPlace =
    unsupported === null && (!hasWorkspace || (plan.spec.workdir === undefined && (noCopy || own > shared)));
  // Where there is a choice, half of the space is left for tasks and their results.
  const hasChoice = canBeInPlace && (noCopy || mayReadInPlace);
  const fits = async (bytes: number): Promise<boolean> =>
    !noCopy && inputReader.hasRoomFor(hasChoice ? 2 * bytes : bytes);
  const startsEarly = unsupported === null && !isStdinInPlace && own > smallInputBytes && plan.taskCount > 1;
  if (await fits(shared + own))
    return { own: startsEarly ? 'copy-meanwhile' : 'copy-first', isSharedInPlace: false, isStdinInPlace };
  if (hasChoice)
    return {
      own: 'in-place',
      isStdinInPlace,
      isSharedInPlace: !hasWorkspace && shared > smallInputBytes && !(await fits(shared)),
    };
  const message = msg('submit.copyDoesNotFit', { size: byteAmount(shared + own) });
  throw failureError(
    'disk-full',
    message,
    canBeInPlace ? msg('submit.useNoCopy') : (unsupported?.message ?? msg('files.freeSpace')),
  );
}
