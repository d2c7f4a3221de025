/** What delivery may do in a job's results folder. Only `deliveryPolicyOf` reads the options that the job was submitted with. */
import { fileModeOf } from '../../../../shared/domain/file-modes.ts';
import type { JobSpec } from '../../../../shared/domain/task.ts';
import type { SubmissionRecord } from '../../../formats/job-records.ts';

export interface DeliveryPolicy {
  /** The edits, renames and deletions of the tasks are carried out without `skein apply`. */
  readonly apply: boolean;
  /** They are also carried out where an input was read from another folder. `--into` and `--split` leave the originals alone. */
  readonly changesOriginals: boolean;
  /** A result replaces any file that is older than the job. */
  readonly overwrite: boolean;
  /** The job fails if a change that the user wants is not carried out. */
  readonly isStrict: boolean;
  /** The job has a lock, so each task must build on what the holders before it have written. */
  readonly hasLock: boolean;
  /** The user has chosen `--no-apply`, and so expects results beside the files that have their names. */
  readonly keepsExistingFiles: boolean;
  /** The results go to another folder than the inputs came from, or are joined from pieces. */
  readonly isApartFromInputs: boolean;

  /** Tasks return every file that they create or change, and not only those that `--output` names. */
  readonly returnsCreatedFiles: boolean;
  /** Tasks leave out the files that git ignores, and what they do to a repository stays on the worker. */
  readonly followsGit: boolean;
  /** New ignored results from another system or processor wait for `skein apply`. */
  readonly holdsIgnoredResults: boolean;
  /** So do those of a task that together exceed this size. There is a limit only if a terminal can ask about them. */
  readonly ignoredBytesMax: number;
  /** An edited input replaces the user's file even without `apply`. */
  readonly editsInputs: boolean;
  /** The folder of `--state`, in which that holds too. */
  readonly stateFolder: string | undefined;
  /** A result that `--output` names replaces a file that was not sent. */
  readonly replacesNamedOutputs: boolean;
  /** An earlier result that nobody has edited is replaced. Otherwise it is renamed, as in releases up to 0.8. */
  readonly replacesEarlierResults: boolean;
  /** Lines that tasks add to a shared input are added to the user's file, although the command line shows no append. */
  readonly mergesAddedLines: boolean;
  /**
   * Tasks that make the same edit do not conflict, because each shard repeats what one run does once, such as a build. In any other
   * list the edit may be a counter, which should have grown with every task.
   */
  readonly mergesSameEdits: boolean;
  /** The job names no log file. A `.log` result may then be one that the program appends to by itself. */
  readonly hasUnknownLogs: boolean;
  /** The inputs were at their own paths in the results folder, so that a missing one has been deleted or moved. */
  readonly holdsInputs: boolean;
  /**
   * A failed task's results go into the folder, and not into a subfolder: a formatter or a shell that exits with an error has
   * still made its edits.
   */
  readonly placesFailedResults: boolean;
  /** A renamed input is moved when the job has ended. The reader of a `resultsTo` message expects the result sooner. */
  readonly movesInputs: boolean;
}

const largeResultBytes = 1_024 ** 3;

interface SubmittedJob {
  readonly record: SubmissionRecord;
  readonly spec: JobSpec;
  readonly taskCount: number;
}

/** `folder` is the real path of the results folder. */
export function deliveryPolicyOf({ record, spec, taskCount }: SubmittedJob, folder: string): DeliveryPolicy {
  const { sendsFolder } = fileModeOf(spec);
  const apply = record.apply === true;
  const isStrict = record.isStrict === true;
  const returnsCreatedFiles = spec.createdFiles === true;
  const isList = taskCount > 1 || record.isSingle === false;
  const isApartFromInputs = record.splits !== undefined || record.sentFrom?.folder !== folder;
  const editsProject = sendsFolder && (record.keepsOriginals !== true || isApartFromInputs);
  return {
    apply,
    changesOriginals: isStrict && apply && !isApartFromInputs,
    overwrite: record.overwrite === true,
    isStrict,
    hasLock: spec.lock !== null,
    keepsExistingFiles: !apply && !isApartFromInputs,
    isApartFromInputs,
    returnsCreatedFiles,
    followsGit: sendsFolder,
    holdsIgnoredResults: isStrict && sendsFolder && !isApartFromInputs,
    ignoredBytesMax: record.isOnTerminal === true ? largeResultBytes : Infinity,
    editsInputs: sendsFolder ? editsProject : !returnsCreatedFiles,
    stateFolder: taskCount === 1 ? spec.state : undefined,
    replacesNamedOutputs: editsProject,
    replacesEarlierResults: isStrict || record.resultsStayed === true,
    mergesAddedLines: isList && (apply || editsProject),
    mergesSameEdits: record.isSharded === true,
    hasUnknownLogs: spec.outputs.length === 0 && !spec.argv.some((argument) => argument.includes('.log')),
    holdsInputs: record.heldInputs === true && spec.state === undefined,
    // `isProject` is not set for a list of tasks in a project.
    placesFailedResults: record.isProject === true,
    movesInputs: apply && record.resultsTo === undefined,
  };
}
