import type { CliContext } from '../cli-context.ts';

/** Runs `work` until Ctrl+C, which is not treated as a failure. */
export async function untilInterrupted(
  context: CliContext,
  work: (signal: AbortSignal) => Promise<void>,
): Promise<void> {
  const stop = new AbortController();
  const unhook = context.world.onInterrupt(() => stop.abort());
  try {
    await work(stop.signal);
  } catch (error) {
    if (!stop.signal.aborted) throw error;
  } finally {
    unhook();
    stop.abort();
  }
}
