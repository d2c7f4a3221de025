/**
 * Decides whether a job's inputs are copied into the content store or read where they are, by their size and the free
 * space.
 */
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { byteAmount } from '../../../../../shared/domain/byte-sizes.ts';
import { failureError } from '../../../../../shared/domain/failure.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { stdinStagingPath } from '../../../../formats/staged-entries.ts';
import type { BlobPin, ContentStore } from '../../../../ports/content-store.ts';
import type { SelectedFile } from '../../../files/inputs/folder-walk.ts';
import type { InputReader } from './input-reader.ts';
import { filesOfPlan } from '../plan/planned-files.ts';
import { refuseTogether } from '../../../common/refuse-together.ts';
import type { SubmissionPlan } from '../plan/submission-plan.ts';

/** Inputs up to this size are copied before the job starts, since that takes only a moment. */
const smallInputBytes = 32 * 1_024 ** 2;
/** Inputs below this size are copied without checking the free space. */
const uncheckedBytes = 1_024 ** 2;

/** How the inputs of a submission are read. */
export interface InputStorage {
  /**
   * Whether the tasks' own files are copied before the job is submitted, copied while it runs, or not copied at all.
   */
  readonly taskFiles: 'copy-first' | 'copy-meanwhile' | 'in-place';
  readonly isSharedInPlace: boolean;
  readonly isStdinInPlace?: boolean;
}

export const copyFirst: InputStorage = { taskFiles: 'copy-first', isSharedInPlace: false };

/** Throws a FailureError if a copy is required and does not fit. */
export async function chooseInputStorage(
  { store, inputReader }: { readonly store: ContentStore; readonly inputReader: Pick<InputReader, 'hasRoomFor'> },
  plan: SubmissionPlan,
  { noCopy = false, mayReadInPlace = false, split, stdin }: CheckedSubmission,
  hold: BlobPin,
): Promise<InputStorage> {
  const hasWorkspace = plan.workspace !== undefined;
  if (noCopy) refuseTogether('--no-copy', { '--project': plan.spec.workdir !== undefined });
  const isStdinInPlace = !hasWorkspace && stdin?.type === 'file' && stdin.stays === true;
  const isLocal = ({ stored, path }: SelectedFile): boolean =>
    stored === undefined && !(isStdinInPlace && path === stdinStagingPath);
  const uniqueLocalFiles = (files: readonly SelectedFile[]): SelectedFile[] => [
    ...new Map(files.filter(isLocal).map((file) => [file.path, file])).values(),
  ];
  if (plan.inputBytes < uncheckedBytes && !noCopy) return copyFirst;

  const sharedBytes = await store.stagingBytes(uniqueLocalFiles(filesOfPlan({ ...plan, items: [] })), hold);
  const inProject = new Set(plan.projectList === undefined ? [] : plan.shared.map(({ path }) => path));
  const taskFiles = uniqueLocalFiles(filesOfPlan({ ...plan, shared: [] }).filter(({ path }) => !inProject.has(path)));
  // Pieces are new blobs, even if the store already has the whole file.
  const isCut = split !== undefined && split !== 'auto';
  const taskBytes = isCut
    ? taskFiles.reduce((sum, file) => sum + file.bytes, 0)
    : await store.stagingBytes(taskFiles, hold);

  // A workspace is updated from the store, so its files are always copied. Only a job that is not a project can leave
  // its tasks' own files in place.
  const workspaceAllowsInPlace = plan.spec.workdir === undefined && (noCopy || taskBytes > sharedBytes);
  const canBeInPlace = !hasWorkspace || workspaceAllowsInPlace;
  // If the inputs may stay in place, a copy must leave as much space again for tasks and their results.
  const mayStayInPlace = canBeInPlace && (noCopy || mayReadInPlace);
  const fits = async (bytes: number): Promise<boolean> =>
    !noCopy && inputReader.hasRoomFor(mayStayInPlace ? 2 * bytes : bytes);

  const startsEarly = !isStdinInPlace && taskBytes > smallInputBytes && plan.taskCount > 1;
  if (await fits(sharedBytes + taskBytes))
    return { taskFiles: startsEarly ? 'copy-meanwhile' : 'copy-first', isSharedInPlace: false, isStdinInPlace };
  if (mayStayInPlace) {
    const isSharedInPlace = !hasWorkspace && sharedBytes > smallInputBytes && !(await fits(sharedBytes));
    return { taskFiles: 'in-place', isStdinInPlace, isSharedInPlace };
  }

  const message = msg('submit.copyDoesNotFit', { size: byteAmount(sharedBytes + taskBytes) });
  const hint = canBeInPlace ? msg('submit.useNoCopy') : msg('files.freeSpace');
  throw failureError('disk-full', message, hint);
}
