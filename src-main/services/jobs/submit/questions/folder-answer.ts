/** What the user has answered, for one command, to the question whether the whole folder travels. */
import { resolve } from 'node:path';
import type { Answer, Subject } from '../../../../../shared/contract/questions.ts';
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { tokenizeCommand } from '../../../common/command-words/command-tokenizer.ts';
import { isNamedFileProgram } from '../../../programs/named-file-programs.ts';
import { FolderReaders } from '../guess/folder-readers.ts';
import type { Answers } from './answers.ts';

const programCharsMax = 1_000;

export interface FolderAnswer {
  readonly subject: Extract<Subject, { type: 'folder' }> & { readonly program: string };
  /** Undefined if the user has not answered for this command. */
  readonly travels: boolean | undefined;
  readonly workers: Answer['workers'];
  /** The answer that a stored plan carries. It names no program if release 0.9 has stored it. */
  readonly ofPlan: Answer | undefined;
}

/**
 * "The whole folder" holds for every command, and "only the named files" for the program that it was given for. A remembered
 * "no" that names no program is therefore no answer: it may have been meant for any other.
 */
export async function folderAnswerFor(answers: Answers, submission: CheckedSubmission): Promise<FolderAnswer> {
  const subject = { type: 'folder', program: await programOf(answers, submission) } as const;
  const ofPlan = submission.answers?.findLast((answer) => answer.subject.type === 'folder');
  const forEveryProgram = answers.travels({ type: 'folder' }) === true ? true : undefined;
  const given = ofPlan ?? answers.about(subject);
  return { subject, ofPlan, travels: given?.travels ?? forEveryProgram, workers: given?.workers };
}

export const sendsOnlyNamed = ({ travels, workers }: FolderAnswer): boolean =>
  travels === false && workers !== 'on-demand';

/** The answers with which a plan is stored. Of those about the whole folder, it gets the one for its own command. */
export async function answersForPlan(answers: Answers, submission: CheckedSubmission): Promise<Answer[]> {
  const { subject, travels, workers, ofPlan } = await folderAnswerFor(answers, submission);
  const others = answers.all.filter((answer) => answer.subject.type !== 'folder');
  return travels === undefined ? others : [ofPlan ?? { subject, travels, ...(workers && { workers }) }, ...others];
}

/** Such as `pandoc`, `./build.sh` or `make + tar`. Programs that read only what they name are left out if there are others. */
async function programOf({ workdir, folder }: Answers, { argv, origin }: CheckedSubmission): Promise<string> {
  const readers = new FolderReaders(workdir, folder);
  const words = tokenizeCommand(argv);
  // A list of commands is a script too.
  const runsList = words.some(({ role, text }) => role === 'script' || (role === 'program' && text.includes('{')));
  if (runsList && origin?.list !== undefined) return readers.scriptName(resolve(workdir, origin.list.path));

  const all = [...new Set(await readers.programsOf(words))].sort();
  const telling = all.filter((name) => !isNamedFileProgram(name));
  return ((telling.length > 0 ? telling : all).join(' + ') || (argv[0] ?? '')).slice(0, programCharsMax);
}
