import { setTimeout as sleep } from 'node:timers/promises';
import type { SkeinClient } from '../../../../shared/contract/client.ts';
import type { Summary } from '../../../../shared/contract/summary.ts';

const resubscribeMs = 3_000;

/** The app's one subscription to its node. It lasts until the returned function is called. */
export function subscribeToSummary(client: SkeinClient, onSummary: (summary: Summary) => void): () => void {
  const abort = new AbortController();
  const { signal } = abort;
  async function run(): Promise<void> {
    while (!signal.aborted) {
      try {
        for await (const summary of await client.host.watch(undefined, { signal }))
          if (!signal.aborted) onSummary(summary);
      } catch (error) {
        if (!signal.aborted) console.warn('the node’s summary could not be read:', error);
      }
      await sleep(resubscribeMs);
    }
  }
  void run();
  return () => abort.abort();
}
