import { failureOf, type SkeinClient } from '../../shared/contract/client.ts';
import type { FailureSummary, Job } from '../../shared/contract/job-views.ts';
import type { Failure } from '../../shared/domain/failure.ts';
import { useApp } from './app.svelte.ts';
import { waitFor } from './live-view.svelte.ts';

const pollMs = 2_000;

/** Follows the node's summary of a job's failures. Create it while a component initialises. */
export class JobFailures {
  summary = $state.raw<FailureSummary | null>(null);
  /** Why the last attempt to read the summary failed. */
  failure = $state.raw<Failure | null>(null);

  constructor(jobOf: () => Job) {
    const app = useApp();
    const selector = $derived(String(jobOf().id));
    const hasFailures = $derived(jobOf().counts.failed > 0);
    const endedAt = $derived(jobOf().endedAt);
    $effect(() => {
      const { client } = app.connection;
      this.failure = null;
      if (!hasFailures) this.summary = null;
      if (client === null || !hasFailures) return;
      const abort = new AbortController();
      void this.#follow(client, selector, endedAt !== null, abort.signal);
      return () => abort.abort();
    });
  }

  async #follow(client: SkeinClient, selector: string, hasEnded: boolean, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      try {
        const summary = await client.tasks.failures({ selector }, { signal });
        if (signal.aborted) return;
        this.summary = summary;
        this.failure = null;
        if (hasEnded && !summary.isIncomplete) return;
      } catch (error) {
        if (!signal.aborted) this.failure = failureOf(error);
      }
      await waitFor(pollMs, signal);
    }
  }
}
