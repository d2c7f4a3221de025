import { logProgress } from './measure.ts';

export interface FailedStep {
  readonly what: string;
  readonly why: string;
}

/** Runs one benchmark step. A failure is recorded and logged instead of thrown, so the remaining steps still run. */
export async function runRecordingFailure(
  results: { readonly failed: FailedStep[] },
  what: string,
  run: () => Promise<void>,
): Promise<void> {
  try {
    await run();
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    results.failed.push({ what, why });
    logProgress(`bench: ${what} failed: ${why}`);
  }
}
