/** A member reads scenes in an ordinary job, so its owner's rules and sandbox apply. */
import { submissionSchema, type CheckedSubmission } from '../../../../../shared/contract/tasks.ts';
import { fail, FailureError } from '../../../../../shared/domain/failure.ts';
import type { JobId } from '../../../../../shared/domain/ids.ts';
import { english } from '../../../../../shared/language/message.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { ContentStore } from '../../../../ports/content-store.ts';
import { findAttempt } from '../../output/bulk-output.ts';
import type { LastErrorsDependencies } from '../../output/last-errors.ts';
import { withFiles } from '../plan/planned-files.ts';
import type { SubmissionPlan } from '../plan/submission-plan.ts';
import { ProjectLayout, scriptFiles, taskScripts } from './project-paths.ts';
import type { SceneQuestion } from './scene-reader.ts';

export interface ReadingJobDependencies extends LastErrorsDependencies {
  readonly store: ContentStore;
}

export interface ReadingJobOptions {
  readonly signal: AbortSignal;
  /** Submits a job whose plan `adjust` completes. */
  readonly submit: (submission: CheckedSubmission, adjust: (plan: SubmissionPlan) => SubmissionPlan) => Promise<JobId>;
}

const outputBytesMax = 16 * 1_024 ** 2;

/** Returns what the job has printed. It runs only where the job with the `needs` may. Throws a FailureError. */
export async function runReadingJob(
  peer: ReadingJobDependencies,
  questions: readonly SceneQuestion[],
  { cwd, on, notOn, private: isPrivate, priority, needs }: CheckedSubmission,
  { submit, signal }: ReadingJobOptions,
): Promise<string> {
  const layout = new ProjectLayout(
    questions.flatMap(({ scene, libraries }) => [scene, ...libraries].map(({ path }) => path)),
  );
  const items = questions.map(({ scene, libraries }, index) => ({
    ...{ file: null, line: scene.path.replace(/.*\//, ''), index },
    named: { project: JSON.stringify({ scene: scene.path, root: layout.root }) },
    namedFiles: layout.place([scene, ...libraries]),
  }));
  const shared = await scriptFiles(peer.store.statReader);
  const submission = submissionSchema.parse({
    ...{
      cwd,
      on,
      notOn,
      private: isPrivate,
      priority,
      needs,
      uses: ['blender'],
      name: english(msg('blender.readingJob')),
    },
    argv: ['blender', '-b', '--python', `${taskScripts}/describe.py`, '--', '{project}'],
  });
  const job = await submit(submission, (plan) => withFiles(plan, { shared, items }));
  try {
    await untilEnded(peer, job, signal);
    if (peer.replica.state().tasks.job(job)?.counts.cancelled !== 0 || signal.aborted)
      throw new FailureError(fail('cancelled', msg('blender.readingCancelled')).failure);
    let output = '';
    for (const { index } of items) output += `${await outputOf(peer, job, index, signal)}\n`;
    return output;
  } finally {
    if (signal.aborted)
      await peer.replica.propose({ type: 'tasks-cancelled', job, indices: null, by: 'Skein', reason: '' });
    await peer.replica.propose({ type: 'job-deleted', job, submitter: peer.self });
  }
}

async function untilEnded({ replica }: ReadingJobDependencies, job: JobId, signal: AbortSignal): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  const check = (): void => {
    if (signal.aborted || replica.state().tasks.job(job)?.endedAt !== null) resolve();
  };
  const unsubscribe = replica.onJobEvent(check);
  signal.addEventListener('abort', check);
  check();
  await promise;
  unsubscribe();
  signal.removeEventListener('abort', check);
}

async function outputOf(peer: ReadingJobDependencies, job: JobId, index: number, signal: AbortSignal): Promise<string> {
  const attempt = findAttempt(peer, { job, index }, undefined);
  let output = '';
  for (let offset = 0; attempt !== null && output.length < outputBytesMax;) {
    const request = {
      stream: 'stdout',
      offset,
      bytesMax: 1_024 ** 2,
      encoding: 'text',
      waitMs: 0,
      hold: false,
    } as const;
    const { text, nextOffset } = await peer.logs.read(attempt.key, attempt.node, request, signal);
    if (text === '') break;
    [output, offset] = [output + text, nextOffset];
  }
  return output;
}
