/**
 * Reads the file system's clock, so that the files that a command writes in a workspace can be told from older ones.
 */
import { stat, writeFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';

/**
 * Writes the file `marker` until its ctime advances, and returns that ctime. Every earlier change has a smaller
 * timestamp, and no later change has. `Date.now()` cannot guarantee that: the file system's clock advances in ticks,
 * and lags behind it.
 */
export async function nextFileTime(marker: string, content = '\n'): Promise<number> {
  const touch = async (): Promise<number> => {
    await writeFile(marker, content);
    return (await stat(marker)).ctimeMs;
  };
  const before = await touch();
  for (;;) {
    const now = await touch();
    if (now !== before) return now;
    await sleep(1);
  }
}
