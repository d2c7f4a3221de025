/** The answers that count for one submission, and the failure with which planning stops if one is missing. */
import { basename, isAbsolute, relative, resolve, sep } from 'node:path';
import type { Answer, Question, Subject } from '../../../../../shared/contract/questions.ts';
import { subjectKey } from '../../../../../shared/contract/subjects.ts';
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { FailureError, makeFailure } from '../../../../../shared/domain/failure.ts';
import { workdirOf } from '../../../../../shared/domain/file-modes.ts';
import { joined, type Text, type Unrendered } from '../../../../../shared/language/message.ts';
import { realFolder } from '../../../files/paths/real-path.ts';
import type { RememberedAnswers } from '../../../files/projects/remembered-answers.ts';
import { projectRootOf } from '../select/project-files.ts';

export interface AnswerDependencies {
  readonly answers: Pick<RememberedAnswers, 'of'>;
}

export class Answers {
  /** The real path of the repository in which the command runs, or else of its folder. */
  readonly folder: string;
  /** The real path of the folder in which the user has typed the command. */
  readonly workdir: string;
  readonly #bySubject: ReadonlyMap<string, Answer>;

  private constructor(folder: string, workdir: string, answers: readonly Answer[]) {
    this.folder = folder;
    this.workdir = workdir;
    this.#bySubject = new Map(answers.map((answer) => [subjectKey(answer.subject), answer]));
  }

  /**
   * The answers that a stored plan carries count before the remembered ones, unless the user has since withdrawn a secret. With
   * `fixedInputs`, the remembered ones do not count. Throws a FailureError.
   */
  static async for(peer: AnswerDependencies, submission: CheckedSubmission): Promise<Answers> {
    const { cwd, answers = [], fixedInputs } = submission;
    const folder = await realFolder(await projectRootOf(submission));
    const workdir = await realFolder(resolve(cwd, workdirOf(submission)));
    const remembered = fixedInputs === true ? [] : await peer.answers.of(folder);
    const keptSecrets = remembered.filter(({ subject, travels }) => subject.type === 'secret' && !travels);
    return new Answers(folder, workdir, [...remembered, ...answers, ...keptSecrets]);
  }

  get all(): Answer[] {
    return [...this.#bySubject.values()];
  }

  about(subject: Subject): Answer | undefined {
    return this.#bySubject.get(subjectKey(subject));
  }

  /** Undefined if the user has not answered. */
  travels(subject: Subject): boolean | undefined {
    return this.about(subject)?.travels;
  }

  /** A path in the folder, as the user would type it. */
  typed(path: string): string {
    return isAbsolute(path) ? path : relative(this.workdir, resolve(this.folder, path)).replaceAll(sep, '/') || '.';
  }
}

/** Whether the user has said that the command runs without `.git`. `--gitignore` does not say so: it answers for the patterns. */
export const isGitDeclined = (answers: Answers, { exclude = [] }: CheckedSubmission): boolean =>
  answers.travels({ type: 'git' }) === false || exclude.some((pattern) => basename(pattern) === '.git');

/** Its message and hint are all that a script needs. A client that can ask gets `question` from `tasks.questions`. */
export class OpenQuestionError extends FailureError {
  readonly question: Unrendered<Question>;

  constructor(question: Unrendered<Question>, details: Text, hint: Text) {
    super(makeFailure('needs-answer', joined([question.reason, details], ' '), hint));
    this.question = question;
  }
}
