/** Everything that a job can do to a user's folder. Each step says what it expects to find, and is not taken otherwise. */
import type { Failure } from '../../../../shared/domain/failure.ts';
import type { StagedFile } from '../../../../shared/domain/task.ts';
import type { ChangeLine, FileVersion, Version } from '../../../formats/change-log.ts';
import type { Metadata } from '../../../ports/user-files.ts';
import type { Found } from '../history/read-paths.ts';

interface StepBase {
  /** The path within the job's folder. */
  readonly name: string;
  /** They are logged before the step is taken. */
  readonly lines: readonly ChangeLine[];
  /** The step goes ahead even if the home has no room for its lines or its copy. Delivery is what frees space there. */
  readonly isUndoOptional?: boolean;
}

export interface Origin {
  readonly name: string;
  readonly version: FileVersion;
}

/** Where the bytes of a file come from. */
export type Content =
  /** `origin` is the user's file that it was before a rename. It gets the owner and tags of that, and not of one that it replaces. */
  | { readonly type: 'blob'; readonly file: StagedFile; readonly origin?: Origin | undefined }
  /** The job's copy of the version, or else the start of the file `fallback` in the folder. */
  | { readonly type: 'copy'; readonly fallback?: string | undefined };

/** Expects nothing at the path. */
export interface CreateStep extends StepBase {
  readonly type: 'create';
  readonly to: Version;
  readonly content: Content;
}

/** If the content stays the same, only the permissions and the time change. */
export interface ReplaceStep extends StepBase {
  readonly type: 'replace';
  readonly expected: Found;
  readonly to: Version;
  readonly content: Content;
  /** The same command would make the old version again, so that it needs no copy. */
  readonly isRepeatable?: boolean;
}

/** With `createMode` it expects nothing at the path, and otherwise a file, to which others may be appending too. */
export interface AppendStep extends StepBase {
  readonly type: 'append';
  readonly part: StagedFile;
  readonly createMode?: number | undefined;
  readonly metadata: Metadata;
}

/** Expects nothing at `newName`. Its lines are that of the old name and that of the new one. */
export interface RenameStep extends StepBase {
  readonly type: 'rename';
  readonly expected: Found;
  readonly newName: string;
  readonly metadata: Metadata;
}

/** Changes only the letter case of a folder's name, on a disk that ignores it. */
export interface RespellStep extends StepBase {
  readonly type: 'respell';
  readonly newName: string;
}

/** A folder must be empty. */
export interface DeleteStep extends StepBase {
  readonly type: 'delete';
  readonly expected: Found;
}

export type Step = CreateStep | ReplaceStep | AppendStep | RenameStep | RespellStep | DeleteStep;

export type Outcome =
  | { readonly type: 'done'; readonly lacksCopy?: boolean }
  /** The path was not as expected. Look at it, and decide again. */
  | { readonly type: 'changed' }
  /** The old version could not be kept, or the step could not be logged. */
  | { readonly type: 'no-room' }
  /** There is no copy of the version to be written. */
  | { readonly type: 'expired' }
  | { readonly type: 'failed'; readonly failure: Failure };
