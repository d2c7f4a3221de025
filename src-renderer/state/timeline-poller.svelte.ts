import { failureOf } from '../../shared/contract/client.ts';
import type { Timeline } from '../../shared/contract/job-views.ts';
import type { Failure } from '../../shared/domain/failure.ts';
import { untilPageVisible, waitFor } from './live-view.svelte.ts';

/** The wait between polls as a multiple of the request's duration, since a timeline of many attempts is expensive. */
const waitFactor = 10;

export interface TimelineQuery<Data> {
  readonly ask: (signal: AbortSignal) => Promise<Data>;
  readonly leastWaitMs: number;
  /** Whether the next response is the last. */
  readonly isOver: () => boolean;
}

/** Polls a timeline of attempts while it can still change and the page is visible. */
export class TimelinePoller<Data extends Timeline> {
  timeline = $state.raw<Data | null>(null);
  failure = $state.raw<Failure | null>(null);

  async follow({ ask, leastWaitMs, isOver }: TimelineQuery<Data>, signal: AbortSignal): Promise<void> {
    for (let last = false; !signal.aborted && !last;) {
      await untilPageVisible(document, signal);
      last = isOver();
      const startedAt = performance.now();
      try {
        const timeline = await ask(signal);
        if (signal.aborted) return;
        this.timeline = timeline;
        this.failure = null;
      } catch (error) {
        if (!signal.aborted) this.failure = failureOf(error);
        last = false;
      }
      if (!last) await waitFor(Math.max(leastWaitMs, waitFactor * (performance.now() - startedAt)), signal);
    }
  }
}
