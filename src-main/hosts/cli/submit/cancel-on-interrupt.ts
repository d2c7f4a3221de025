import type { CliContext } from '../cli-context.ts';
import { exitCodes } from '../exit-codes.ts';
import { JobCanceller, reasonOfSignal } from './job-canceller.ts';

/** Like a local command, the job ends with Ctrl+C. A second one does not wait for that. Returns the exit code. */
export async function cancelOnInterrupt(
  context: CliContext,
  job: number,
  follow: () => Promise<number>,
): Promise<number> {
  const canceller = new JobCanceller(context, job);
  const left = Promise.withResolvers<null>();
  let isInterrupted = false;
  const unhook = context.world.onInterrupt((signal) => {
    if (isInterrupted) return left.resolve(null);
    isInterrupted = true;
    context.note(`Cancelling job ${job}. To take back what it has done so far: skein undo ${job}`);
    void canceller.cancel(reasonOfSignal(signal), () => left.resolve(null), { namesFolder: true });
  });
  let code: number | null = null;
  try {
    code = await Promise.race([follow(), left.promise]);
    return code === null || isInterrupted ? exitCodes.interrupted : code;
  } finally {
    await canceller.close({ hasEnded: code !== null });
    unhook();
  }
}
