import { failureOf, type SkeinClient } from '../../shared/contract/client.ts';
import type { Question } from '../../shared/contract/questions.ts';
import type { Submission } from '../../shared/contract/submission.ts';

interface Step {
  readonly submission: Submission;
}

/** A question that is on the screen. */
interface OpenQuestion {
  readonly question: Question;
  readonly close: (isAnswered: boolean) => void;
}

/** Puts the node's questions about which files travel to the user, when a job cannot be submitted without an answer. */
export class FileQuestions {
  open = $state.raw<OpenQuestion | null>(null);
  /** Counts the changes of remembered answers, so that previews can follow them. */
  revision = $state(0);

  /** Runs `submit` again for as long as it fails for lack of an answer, and the user gives one. */
  async around(client: SkeinClient, steps: readonly Step[], submit: () => Promise<void>): Promise<void> {
    for (;;) {
      try {
        return await submit();
      } catch (error) {
        const question = failureOf(error).code === 'needs-answer' ? await firstQuestion(client, steps) : null;
        if (question === null) throw error;
        if (!(await this.#ask(question))) return;
      }
    }
  }

  async #ask(question: Question): Promise<boolean> {
    this.open?.close(false);
    return new Promise((resolve) => {
      const close = (isAnswered: boolean): void => {
        if (this.open?.close === close) this.open = null;
        resolve(isAnswered);
      };
      this.open = { question, close };
    });
  }
}

/** One at a time, because an answer can raise or settle other questions. */
export async function firstQuestion(client: SkeinClient, steps: readonly Step[]): Promise<Question | null> {
  for (const { submission } of steps) {
    const [question] = (await client.tasks.questions(submission)).questions;
    if (question !== undefined) return question;
  }
  return null;
}
