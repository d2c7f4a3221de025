import { jobId } from '../../../shared/domain/ids.ts';
import type { PeerHolder } from '../common/peer-holder.ts';
import type { TaskQuestions } from '../files/view/task-questions.ts';

/** Passes a job's frames on. Meanwhile their reader counts as one who answers the job's questions, or as a script that cannot. */
export async function* whileFollowing<Frame extends { readonly view: { readonly job: { readonly id: number } } }>(
  holder: PeerHolder<{ readonly taskQuestions: TaskQuestions }>,
  frames: AsyncIterable<Frame>,
  canAnswer: boolean,
  signal: AbortSignal,
): AsyncGenerator<Frame> {
  const left = new AbortController();
  let followed: TaskQuestions | undefined;
  try {
    for await (const frame of frames) {
      // The peer may restart during the subscription.
      if (holder.current?.taskQuestions !== followed) {
        followed = holder.current?.taskQuestions;
        followed?.follow({ job: jobId(frame.view.job.id), canAnswer }, AbortSignal.any([signal, left.signal]));
      }
      yield frame;
    }
  } finally {
    left.abort();
  }
}
