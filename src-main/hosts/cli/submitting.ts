import type { SkeinClient } from '../../../shared/contract/client.ts';
import type { Submission } from '../../../shared/contract/tasks.ts';
import type { CliContext } from './cli-context.ts';
import { ProgressLine, transferWords } from './progress-line.ts';
import { WaitNotice, watchMajority } from './wait-notice.ts';

/** Between looks at how far the input is read. */
const lookMs = 500;

export type Submitted = Awaited<ReturnType<SkeinClient['tasks']['submit']>>;

/** Submits, and shows meanwhile how much of the input is read, where somebody watches. */
export async function submitWatched(context: CliContext, submission: Submission): Promise<Submitted> {
  const { client } = await context.node();
  const { submit, submitPrivate } = client.tasks;
  const send = submission.private === true ? submitPrivate : submit;
  const line = new ProgressLine(context);
  const notice = new WaitNotice((text) => line.note(text));
  const { lock, atOnce, each } = submission;
  const unwatch = (lock ?? atOnce) !== undefined || each?.type === 'messages' ? watchMajority(context) : null;
  let isOver = false;
  const ticket = crypto.randomUUID();
  const look = async (): Promise<void> => {
    const read = await client.tasks.reading({ ticket }).catch(() => ({ transfer: null }));
    const words = read.transfer === null || isOver ? '' : `Reading the input: ${transferWords(read.transfer)}`;
    if (line.seen) line.show(words);
    else notice.update(words);
  };
  const timer = setInterval(() => void look(), lookMs);
  try {
    return await send({ ...submission, ticket });
  } finally {
    isOver = true;
    clearInterval(timer);
    unwatch?.();
    notice.update('');
    line.show('');
  }
}

/** How long `submit` waits to hear how far the copies of its inputs are. Small ones are complete by then. */
const handoverMs = 1_000;

/** Says whether this machine is still needed for a job that was just submitted. */
export async function noteHandover(context: CliContext, job: number): Promise<void> {
  const { client } = await context.node();
  for (const until = performance.now() + handoverMs; ; await new Promise((resolve) => setTimeout(resolve, 25))) {
    const { handover, reason, hint } = (await client.tasks.show({ selector: String(job), limit: 1 })).view.job;
    if (hint !== undefined) return context.note(`It waits: ${reason}. ${hint}`);
    if (handover === undefined) return;
    if (handover.state !== 'copying' || handover.bytesLeft !== undefined || performance.now() > until)
      return context.note(handover.words);
  }
}
