import { failureOf, type SkeinClient } from '../../shared/contract/client.ts';
import type { Question } from '../../shared/contract/questions.ts';
import { withWholeFolder } from '../../shared/contract/subjects.ts';
import type { Submission } from '../../shared/contract/submission.ts';

interface Step {
  readonly submission: Submission;
}

/** `once`: the whole folder travels with this job, and that is not remembered. */
export type Answered = 'remembered' | 'once';

/** A question that is on the screen. */
interface OpenQuestion {
  readonly question: Question;
  /** Null if the user has not answered. */
  readonly close: (answered: Answered | null) => void;
}

/** Puts the node's questions about which files travel to the user, when a job cannot be submitted without an answer. */
export class FileQuestions {
  open = $state.raw<OpenQuestion | null>(null);
  /** Counts the changes of remembered answers, so that previews can follow them. */
  revision = $state(0);

  /**
   * Runs `submit` again for as long as it fails for lack of an answer, and the user gives one. The steps that it gets carry the
   * answers that are not remembered.
   */
  async around<const Steps extends readonly Step[]>(
    client: SkeinClient,
    asked: Steps,
    submit: (steps: Steps) => Promise<void>,
  ): Promise<void> {
    let steps: readonly Step[] = asked;
    for (;;) {
      try {
        return await submit(steps as Steps);
      } catch (error) {
        const found = failureOf(error).code === 'needs-answer' ? await firstQuestion(client, steps) : null;
        if (found === null) throw error;
        const answered = await this.#ask(found.question);
        if (answered === null) return;
        if (answered === 'once') steps = steps.map((step) => (step === found.step ? withWholeFolder(step) : step));
      }
    }
  }

  async #ask(question: Question): Promise<Answered | null> {
    this.open?.close(null);
    return new Promise((resolve) => {
      const close = (answered: Answered | null): void => {
        if (this.open?.close === close) this.open = null;
        resolve(answered);
      };
      this.open = { question, close };
    });
  }
}

/** One at a time, because an answer can raise or settle other questions. */
export async function firstQuestion(
  client: SkeinClient,
  steps: readonly Step[],
): Promise<{ readonly step: Step; readonly question: Question } | null> {
  for (const step of steps) {
    const [question] = (await client.tasks.questions({ ...step.submission, canAsk: true })).questions;
    if (question !== undefined) return { step, question };
  }
  return null;
}
