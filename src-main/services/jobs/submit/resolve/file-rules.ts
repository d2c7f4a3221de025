/** The defaults for what a job sends, returns and changes. They are the same for every client. */
import { resolve } from 'node:path';
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { projectProgramOf } from '../../../../../shared/domain/program-use.ts';
import { refuseTogether } from '../../../common/refuse-together.ts';

export interface FileRules {
  /** The files that the command names are sent. */
  readonly namedFiles: boolean;
  /** Without output patterns, the tasks return whatever they created or changed. */
  readonly createdFiles: boolean;
  /** The tasks' edits, renames and deletions are carried out here. */
  readonly apply: boolean;
  /** Skein adds to the options whatever the command would see here, so that it gives the same result. */
  readonly infersInputs: boolean;
  /** The task's folder is a copy of the job's folder, so an absolute path into the one means the other. */
  readonly mapsPaths: boolean;
  /** The user or a recipe has said which files the tasks need, so nothing is concluded from those that stay here. */
  readonly declaresInputs: boolean;
  /**
   * A file that the command names is sent even if it is also its result. It is not for a recipe or for pieces, which make
   * their results anew, with programs that refuse to overwrite a file.
   */
  readonly sendsOwnResults: boolean;
}

/** `isRecipe` is for the recipes that come with Skein. Throws `bad-input` for options that contradict each other. */
export function fileRulesOf(submission: CheckedSubmission, isRecipe: boolean): FileRules {
  const { namedFiles = !isPool(submission), createdFiles = true, apply, noOutput, inputs, uses } = submission;
  if (apply === true) refuseTogether('--apply', { '--no-output': noOutput === true });
  const makesResultsAnew = isRecipe || uses !== undefined || worksOnPieces(submission);
  return {
    namedFiles,
    createdFiles: createdFiles || apply === true,
    apply: appliesChanges(submission),
    infersInputs: infersInputs(submission),
    mapsPaths: infersInputs(submission) && !isRearranged(submission) && !usesNoFiles(submission),
    declaresInputs: isRecipe || inputs.length > 0 || !namedFiles || !infersInputs(submission),
    sendsOwnResults: infersInputs(submission) && !makesResultsAnew,
  };
}

export const infersInputs = (submission: CheckedSubmission): boolean =>
  submission.fixedInputs !== true && !isPool(submission);

/** The Python package checks and returns the files of each call itself. */
const isPool = ({ interactive, createdFiles }: CheckedSubmission): boolean =>
  interactive === 'pipe' && createdFiles === false;

/** Skein itself moves the files of such a project around on the worker. */
const isRearranged = (submission: CheckedSubmission): boolean => projectProgramOf(submission) !== undefined;

/** A helper job is such a job: its planner gives it files, in a layout of its own. */
const usesNoFiles = ({ namedFiles, createdFiles, inputs, outputs, project, each }: CheckedSubmission): boolean =>
  namedFiles === false &&
  createdFiles === false &&
  each.type === 'once' &&
  [...inputs, ...outputs].length === 0 &&
  project === undefined;

const worksOnPieces = ({ split = 'auto', isPiece }: CheckedSubmission): boolean => split !== 'auto' || isPiece === true;

export const appliesChanges = (submission: CheckedSubmission): boolean =>
  submission.apply ?? !keepsOriginals(submission);

/** Whether the options say that the results are not meant to take the place of the inputs. */
function keepsOriginals(submission: CheckedSubmission): boolean {
  const { cwd, outputFolder = '.', createdFiles, noOutput, eachResult, workflow } = submission;
  const goesElsewhere = resolve(cwd, outputFolder) !== resolve(cwd);
  const passesBetweenWorkers = eachResult !== undefined || workflow?.handOn !== undefined;
  const returnsLess = noOutput === true || createdFiles === false;
  return goesElsewhere || worksOnPieces(submission) || passesBetweenWorkers || isRearranged(submission) || returnsLess;
}
