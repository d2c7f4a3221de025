import type { SkeinClient } from '../../../../shared/contract/client.ts';
import { systemIdleSeconds } from './power-reporter.ts';

const sampleMs = 2_000;
const awayAfterSeconds = 300;

/**
 * Tasks ask for settings files only while somebody is there, so that no job waits all night for one. This tells the node that the
 * user is there for as long as they use the computer and `isNotified`, until the returned function is called.
 */
export function attendQuestions({ files }: SkeinClient, isNotified: () => boolean): () => void {
  let attendance: AbortController | null = null;

  async function attend(): Promise<void> {
    attendance = new AbortController();
    const { signal } = attendance;
    try {
      // The questions themselves come with the summary.
      for await (const _ of await files.watchQuestions({ isAttended: true }, { signal })) continue;
    } catch (error) {
      if (!signal.aborted) console.warn('the questions of tasks could not be followed:', error);
    }
    attendance = null;
  }

  function sample(): void {
    const isThere = isNotified() && (systemIdleSeconds() ?? Infinity) < awayAfterSeconds;
    if (!isThere) attendance?.abort();
    else if (attendance === null) void attend();
  }

  const timer = setInterval(sample, sampleMs);
  sample();
  return () => {
    clearInterval(timer);
    attendance?.abort();
  };
}
