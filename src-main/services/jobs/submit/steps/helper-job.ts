/**
 * A helper job is a short job that a program's planner runs before the real one, to learn something that only the
 * program can tell. This builds its submission and collects what it prints.
 */
import { addAbortListener } from 'node:events';
import {
  submissionSchema,
  type CheckedSubmission,
  type ResolvedSubmission,
} from '../../../../../shared/contract/submission.ts';
import type { JobId } from '../../../../../shared/domain/ids.ts';
import type { HelperJob } from '../../../programs/planning.ts';
import { findAttempt } from '../../output/bulk-output.ts';
import type { LastErrorsDependencies } from '../../output/last-errors.ts';

const outputBytesMax = 16 * 1_024 ** 2;

/** The submission of a helper job, which may run only on the machines that the planned job may run on. */
export const helperSubmission = (
  { cwd, on, notOn, private: isPrivate, priority, needs = '' }: CheckedSubmission,
  { name, argv, uses, needs: helperNeeds }: HelperJob,
): ResolvedSubmission => ({
  ...submissionSchema.parse({
    cwd,
    on,
    notOn,
    private: isPrivate,
    priority,
    needs: `${needs},${helperNeeds}`,
    name,
    argv,
    uses,
    namedFiles: false,
    createdFiles: false,
  }),
  project: undefined,
});

/** Waits for a helper job and deletes it. Returns what its tasks have printed, or null if it was cancelled. */
export async function collectHelperOutput(
  peer: LastErrorsDependencies,
  job: JobId,
  { items }: HelperJob,
  signal: AbortSignal,
): Promise<string | null> {
  try {
    await untilEnded(peer, job, signal);
    if (peer.replica.state().tasks.job(job)?.counts.cancelled !== 0 || signal.aborted) return null;
    let output = '';
    for (const { index } of items) output += `${await outputOf(peer, job, index, signal)}\n`;
    return output;
  } finally {
    if (signal.aborted)
      await peer.replica.propose({ type: 'tasks-cancelled', job, indices: null, by: 'Skein', reason: '' });
    await peer.replica.propose({ type: 'job-deleted', job, submitter: peer.self });
  }
}

async function untilEnded({ replica }: LastErrorsDependencies, job: JobId, signal: AbortSignal): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  const check = (): void => {
    if (signal.aborted || replica.state().tasks.job(job)?.endedAt !== null) resolve();
  };
  const unsubscribe = replica.onJobEvent(check);
  using _ = addAbortListener(signal, check);
  check();
  await promise;
  unsubscribe();
}

async function outputOf(peer: LastErrorsDependencies, job: JobId, index: number, signal: AbortSignal): Promise<string> {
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
    const { text, nextOffset } = await peer.outputReader.read(attempt.key, attempt.node, request, signal);
    if (text === '') break;
    output += text;
    offset = nextOffset;
  }
  return output;
}
