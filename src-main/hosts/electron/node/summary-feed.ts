import { setTimeout as sleep } from 'node:timers/promises';
import { failureOf, type SkeinClient } from '../../../../shared/contract/client.ts';
import { jobsToSummarize, summarize, type Summary } from '../../../../shared/contract/summary.ts';
import { english } from '../../../../shared/language/message.ts';

const resubscribeMs = 3_000;

/** The app's one subscription to its node. It lasts until the returned function is called. */
export function subscribeToSummary(client: SkeinClient, onSummary: (summary: Summary) => void): () => void {
  const abort = new AbortController();
  const { signal } = abort;
  async function run(): Promise<void> {
    while (!signal.aborted) {
      try {
        for await (const summary of followSummary(client, signal)) if (!signal.aborted) onSummary(summary);
      } catch (error) {
        if (!signal.aborted) console.warn('the node’s summary could not be read:', error);
      }
      await sleep(resubscribeMs);
    }
  }
  void run();
  return () => abort.abort();
}

/**
 * Yields the node's summaries. A node of Skein 0.5 or older, which may finish its tasks after an update, has no such
 * subscription: then this yields one summary and ends, and the caller repeats it.
 */
async function* followSummary(client: SkeinClient, signal: AbortSignal): AsyncGenerator<Summary> {
  try {
    yield* await client.host.watch(undefined, { signal });
  } catch (error) {
    if (!['not-found', 'unsupported-version'].includes(failureOf(error).code)) throw error;
    yield english(summarize(await readViews(client)));
  }
}

async function readViews(client: SkeinClient): Promise<Parameters<typeof summarize>[0]> {
  const { view: overview } = await client.swarm.overview();
  if (overview.swarm === null) return { overview };
  const [jobs, peers, sending, locks] = await Promise.all([
    client.tasks.list(),
    client.peers.list(),
    client.sending.list(),
    client.locks.list(),
  ]);
  return {
    overview,
    jobs: jobsToSummarize(jobs.view.jobs, ({ submitter }) => submitter.id === overview.self.id),
    peers: peers.view.peers,
    transfers: sending.view.parcels,
    locks: locks.view.locks,
  };
}
