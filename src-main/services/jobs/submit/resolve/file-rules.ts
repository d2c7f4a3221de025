/** The defaults for what a job sends, returns and changes. They are the same for every client. */
import { resolve } from 'node:path';
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { refuseTogether } from '../../../common/refuse-together.ts';

export interface FileRules {
  /** The files that the command names are sent. */
  readonly namedFiles: boolean;
  /** Without output patterns, the tasks return whatever they created or changed. */
  readonly createdFiles: boolean;
  /** The tasks' edits, renames and deletions are carried out here. */
  readonly apply: boolean;
  /** The job fails unless its tasks saw what the command would see here, and all their changes were carried out. */
  readonly isStrict: boolean;
}

/** Throws `bad-input` for options that contradict each other. */
export function fileRulesOf(submission: CheckedSubmission): FileRules {
  const { namedFiles, createdFiles = true, apply, noOutput, interactive, unasked } = submission;
  if (apply === true) refuseTogether('--apply', { '--no-output': noOutput === true });
  // The workers of a pool get their files, and return them, with each call.
  const isPool = interactive === 'pipe' && !createdFiles;
  return {
    namedFiles: namedFiles ?? !isPool,
    createdFiles: createdFiles || apply === true,
    apply: appliesChanges(submission),
    isStrict: unasked === undefined && !isPool,
  };
}

export const appliesChanges = (submission: CheckedSubmission): boolean =>
  submission.apply ?? !keepsOriginals(submission);

/** Whether the options say that the results are not meant to take the place of the inputs. */
function keepsOriginals(submission: CheckedSubmission): boolean {
  const { cwd, outputFolder = '.', createdFiles, noOutput, split = 'auto', isPiece, eachResult, workflow } = submission;
  const goesElsewhere = resolve(cwd, outputFolder) !== resolve(cwd);
  const worksOnPieces = split !== 'auto' || isPiece === true;
  const passesBetweenWorkers = eachResult !== undefined || workflow?.handOn !== undefined;
  return goesElsewhere || worksOnPieces || passesBetweenWorkers || noOutput === true || createdFiles === false;
}
