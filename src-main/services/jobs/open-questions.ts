/** Finds the questions that a submission still has, for `tasks.questions` and for plans, which must ask before they run. */
import type { ListedAnswers, Question } from '../../../shared/contract/questions.ts';
import type { CheckedSubmission } from '../../../shared/contract/submission.ts';
import { FailureError } from '../../../shared/domain/failure.ts';
import type { Unrendered } from '../../../shared/language/message.ts';
import { gitRulesFor } from '../files/inputs/git-rules.ts';
import { realFolder } from '../files/paths/real-path.ts';
import { machineFoldersOf } from '../files/view/job-scope.ts';
import { markReadOnly } from '../files/view/read-only-answers.ts';
import { planOnly } from './preview-submission.ts';
import { Answers, OpenQuestionError } from './submit/questions/answers.ts';
import { expandOnAll } from './submit/plan/each-machine.ts';
import { possibleWorkersForLater } from './submit/plan/possible-workers.ts';
import { keepsWholeFolder, viewChoiceFor, type ViewChoice } from './submit/plan/view-choice.ts';
import { answersForPlan } from './submit/questions/folder-answer.ts';
import { scopeOf } from './submit/questions/folder-question.ts';
import { stayingSecrets } from './submit/questions/secret-question.ts';
import { selectWholeFolder } from './submit/questions/whole-folder.ts';
import { selectInputs } from './submit/select/input-files.ts';
import { projectRootOf } from './submit/select/project-files.ts';
import { locateSubmission } from './submit/stages/resolve-submission.ts';
import type { TasksDependencies } from './tasks-dependencies.ts';
import { requireAbsolute } from '../common/require-absolute.ts';

export async function openQuestions(
  peer: TasksDependencies,
  submission: CheckedSubmission,
): Promise<Unrendered<Question>[]> {
  const error = await findOpenQuestion(peer, { ...submission, canAsk: true });
  return error === null ? [] : [error.question];
}

/** The answers that make questions needless for a job that is submitted in `cwd`. */
export async function rememberedFor({ answers, nodeHome }: TasksDependencies, cwd: string): Promise<ListedAnswers> {
  const folder = await realFolder(await projectRootOf({ cwd }));
  const entry = { folder, answers: [...(await answers.of(folder))], paths: [...(await answers.pathsOf(folder))] };
  return markReadOnly(entry, machineFoldersOf(nodeHome));
}

/** The submission with its folder's answers, for a plan that will run when nobody can be asked. Throws an OpenQuestionError. */
export async function withAnswers(peer: TasksDependencies, submission: CheckedSubmission): Promise<CheckedSubmission> {
  const error = await findOpenQuestion(peer, submission);
  if (error !== null) throw error;
  const answers = await answersForPlan(await Answers.for(peer, submission), submission);
  // Where views make the answer about the folder needless, the plan is not tied to it.
  const ignoresFolder = viewChoiceOf(peer, submission)?.allWorkersHaveView === true && !keepsWholeFolder(submission);
  return { ...submission, answers: answers.filter(({ subject }) => !ignoresFolder || subject.type !== 'folder') };
}

/** Null also if the job names a machine that is unknown, which is reported when it is submitted. */
function viewChoiceOf(peer: TasksDependencies, submission: CheckedSubmission): ViewChoice | null {
  try {
    return viewChoiceFor(peer, submission, possibleWorkersForLater(peer, submission));
  } catch (error) {
    if (error instanceof FailureError) return null;
    throw error;
  }
}

/** Null if there is none. Whatever else is wrong with the submission is reported when it is submitted. */
async function findOpenQuestion(
  peer: TasksDependencies,
  submission: CheckedSubmission,
): Promise<OpenQuestionError | null> {
  for (const ask of [planOnly, askWithoutTasks]) {
    try {
      await ask(peer, submission);
      return null;
    } catch (error) {
      if (error instanceof OpenQuestionError) return error;
      if (!(error instanceof FailureError)) throw error;
    }
  }
  return null;
}

/** For a job whose tasks or inputs do not exist yet, such as a later step of a workflow. Throws an OpenQuestionError. */
async function askWithoutTasks(peer: TasksDependencies, given: CheckedSubmission): Promise<void> {
  requireAbsolute(given.cwd);
  const located = expandOnAll(peer, await locateSubmission(given));
  const choice = viewChoiceOf(peer, located);
  // The job then runs on the machines that have a view, rather than stop for a question.
  if (choice?.mayAskUser === false) return;
  const job = { argv: located.argv, tasks: [], paths: () => [], mayUseViews: choice !== null };
  const scope = located.project === undefined ? await scopeOf(peer, located, job) : 'project';
  if (scope === 'on-demand') return;
  const project = located.project ?? scope === 'project';
  const submission = await locateSubmission({ ...located, project });
  const { entries: inputs } = await selectInputs(submission.inputs, 'shared', {
    statReader: peer.store.statReader,
    cwd: submission.cwd,
    exclude: submission.exclude,
    gitignore: await gitRulesFor(peer.runTool, submission),
    allowsNoMatch: true,
  });
  const folder = project === false ? [] : (await selectWholeFolder(peer, submission, inputs)).entries;
  const files = [...inputs, ...folder].filter((entry) => entry.type === 'file');
  await stayingSecrets(peer, submission, files, new Set());
}
