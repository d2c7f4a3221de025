/** What delivery may do in a job's results folder. It is decided once, at submission, and stored in the submission record. */
import * as z from 'zod/mini';
import type { DeliveryOptions } from '../../shared/contract/submission.ts';
import { fileModeOf } from '../../shared/domain/file-modes.ts';
import type { JobSpec } from '../../shared/domain/task.ts';
import { flag, ifValid } from './fields.ts';

export const deliveryPolicySchema = z.object({
  /** The edits, renames and deletions of the tasks are carried out without `skein apply`. */
  apply: flag,
  /** They are also carried out where an input was read from another folder. `--into` and `--split` leave the originals alone. */
  changesOriginals: flag,
  /** A result replaces any file that is older than the job. */
  overwrite: flag,
  /** The job has a lock, so each task must build on what the holders before it have written. */
  hasLock: flag,
  /** The user has chosen `--no-apply`, and so expects results beside the files that have their names. */
  keepsExistingFiles: flag,
  /** The results go to another folder than the inputs came from, or are joined from pieces. */
  isApartFromInputs: flag,

  /** Tasks return every file that they create or change, and not only those that `--output` names. */
  returnsCreatedFiles: flag,
  /** Tasks leave out the files that git ignores, and what they do to a repository stays on the worker. */
  followsGit: flag,
  /** New ignored results from another system or processor wait for `skein apply`. */
  holdsIgnoredResults: flag,
  /** So do those of a task that together exceed this size. There is a limit only if a terminal can ask about them. */
  ignoredBytesMax: ifValid(z.number()),
  /** An edited input replaces the user's file even without `apply`. */
  editsInputs: flag,
  /** The folder of `--state`, in which that holds too. */
  stateFolder: ifValid(z.string()),
  /** A result that `--output` names replaces a file that was not sent. */
  replacesNamedOutputs: flag,
  /** An earlier result that nobody has edited is replaced. Otherwise it is renamed, as for uploaded files and in releases up to 0.8. */
  replacesEarlierResults: flag,
  /** Lines that tasks add to a shared input are added to the user's file, although the command line shows no append. */
  mergesAddedLines: flag,
  /**
   * Tasks that make the same edit do not conflict, because each shard repeats what one run does once, such as a build. In any other
   * list the edit may be a counter, which should have grown with every task.
   */
  mergesSameEdits: flag,
  /** The job names no log file. A `.log` result may then be one that the program appends to by itself. */
  hasUnknownLogs: flag,
  /** The inputs were at their own paths in the results folder, so that a missing one has been deleted or moved. */
  holdsInputs: flag,
  /**
   * A failed task's results go into the folder, and not into a subfolder: a formatter or a shell that exits with an error has
   * still made its edits.
   */
  placesFailedResults: flag,
  /** A renamed input is moved when the job has ended. The reader of a `resultsTo` message expects the result sooner. */
  movesInputs: flag,
  /** Very large results that `--output` does not name stay on their worker until `skein fetch`. */
  defersLargeResults: flag,
});
export type DeliveryPolicy = Readonly<z.infer<typeof deliveryPolicySchema>>;

const largeResultBytes = 1_024 ** 3;

/** What only the submitter knows about a job. Most of it goes into the policy as it is. */
export interface DeliveryChoices extends Pick<
  DeliveryPolicy,
  'apply' | 'overwrite' | 'isApartFromInputs' | 'mergesSameEdits' | 'holdsInputs' | 'placesFailedResults'
> {
  /** The user has chosen `--no-apply`. Other options turn `apply` off too, but still let a project be edited. */
  readonly keepsOriginals: boolean;
  /** A terminal follows the job, and can ask about its results. */
  readonly isOnTerminal: boolean;
  /** The job has a list of files, lines or numbers, even if only of one. */
  readonly isList: boolean;
  readonly hasResultQueue: boolean;
  readonly exceptions?: DeliveryOptions | undefined;
}

export function deliveryPolicyOf(
  { spec, taskCount }: { readonly spec: JobSpec; readonly taskCount: number },
  { keepsOriginals, isOnTerminal, isList, hasResultQueue, exceptions = {}, ...chosen }: DeliveryChoices,
): DeliveryPolicy {
  const { apply, isApartFromInputs } = chosen;
  const { sendsFolder } = fileModeOf(spec);
  const returnsCreatedFiles = spec.createdFiles === true;
  const editsProject = sendsFolder && (!keepsOriginals || isApartFromInputs || exceptions.editsProject === true);
  return {
    ...chosen,
    changesOriginals: apply && !isApartFromInputs && exceptions.changesOriginals !== false,
    hasLock: spec.lock !== null,
    keepsExistingFiles: !apply && !isApartFromInputs,
    returnsCreatedFiles,
    followsGit: sendsFolder,
    holdsIgnoredResults: sendsFolder && !isApartFromInputs,
    ignoredBytesMax: isOnTerminal ? largeResultBytes : undefined,
    editsInputs: sendsFolder ? editsProject : !returnsCreatedFiles,
    stateFolder: taskCount === 1 ? spec.state : undefined,
    replacesNamedOutputs: editsProject,
    replacesEarlierResults: exceptions.replacesEarlierResults !== false,
    mergesAddedLines: isList && (apply || editsProject),
    hasUnknownLogs: spec.outputs.length === 0 && !spec.argv.some((argument) => argument.includes('.log')),
    holdsInputs: chosen.holdsInputs && spec.state === undefined,
    movesInputs: apply && !hasResultQueue,
    defersLargeResults: exceptions.defersLargeResults === true,
  };
}
