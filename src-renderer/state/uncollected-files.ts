import type { SkeinClient } from '../../shared/contract/client.ts';
import { waitFor } from './live-view.svelte.ts';

/** Workers report these files shortly after the job has ended, so the request is repeated. */
const pollDelaysMs = [0, 1_000, 5_000];

export type UncollectedFiles = Awaited<ReturnType<SkeinClient['tasks']['unaskedFiles']>>;

/** The files that an ended job's tasks created, changed or deleted to no effect; null if there are none. */
export async function pollUncollectedFiles(
  client: SkeinClient,
  selector: string,
  signal: AbortSignal,
): Promise<UncollectedFiles | null> {
  for (const afterMs of pollDelaysMs) {
    await waitFor(afterMs, signal);
    signal.throwIfAborted();
    const answer = await client.tasks.unaskedFiles({ selector }, { signal });
    if (answer.files.length > 0 || (answer.deleted ?? []).length > 0) return answer;
  }
  return null;
}
