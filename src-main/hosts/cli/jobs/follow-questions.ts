/** The questions of running tasks, for the commands that do not wait for a job's outcome. */
import { english } from '../../../../shared/language/message.ts';
import type { CliContext } from '../cli-context.ts';
import { resumingClient } from '../connection/reconnect.ts';
import { TaskQuestionPrompt } from '../terminal/task-question-prompt.ts';
import { showTasks } from './job-tasks.ts';

/** Asks a job's questions during `work`. Without a terminal it only reports them: reading a job's output must not fail the job. */
export async function whileAsking<Value>(
  context: CliContext,
  selector: string,
  work: () => Promise<Value>,
): Promise<Value> {
  const stop = new AbortController();
  const prompt = new TaskQuestionPrompt(context);
  const follow = async (): Promise<void> => {
    const { job } = (await showTasks(context, { selector, offset: 0, limit: 1 })).view;
    if (job.endedAt !== null) return;
    const input = { job: job.id, isAttended: prompt.canAnswer };
    for await (const { questions } of await resumingClient(context).files.watchQuestions(input, {
      signal: stop.signal,
    })) {
      stop.signal.throwIfAborted();
      prompt.show(questions[0]);
      for (const { text, root, command } of prompt.canAnswer ? [] : questions)
        context.note(`Job ${job.id} waits for your answer: ${text}\nTo allow it, run this in ${root}: ${command}`);
    }
  };
  follow().catch((error: unknown) => {
    const { code, message } = context.failureOf(error);
    // `work` reports itself that there is no node, or no such job.
    if (stop.signal.aborted || !context.hasConnected() || code === 'not-found') return;
    prompt.show(undefined);
    context.note(
      `skein: the job’s questions cannot be shown here: ${english(message)}\nIf it waits for one: skein answers`,
    );
  });
  try {
    return await work();
  } finally {
    stop.abort();
    prompt.show(undefined);
  }
}

/** Asks the questions of all jobs until none is open. Does nothing without a terminal. */
export async function askOpenQuestions(context: CliContext): Promise<void> {
  const prompt = new TaskQuestionPrompt(context);
  if (!prompt.canAnswer) return;
  const stop = new AbortController();
  try {
    for await (const { questions } of await (
      await context.node()
    ).client.files.watchQuestions({}, { signal: stop.signal })) {
      const [question] = questions;
      if (question === undefined) return;
      prompt.show({ ...question, text: `Job ${question.job}: ${question.text}` });
    }
  } finally {
    stop.abort();
    prompt.show(undefined);
  }
}
