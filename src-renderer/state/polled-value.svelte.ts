import { untrack } from 'svelte';
import { failureOf, type SkeinClient } from '../../shared/contract/client.ts';
import type { Failure } from '../../shared/domain/failure.ts';
import { useApp } from './app.svelte.ts';
import { untilPageVisible, waitFor } from './live-view.svelte.ts';

/**
 * Follows state for which there is no live view, such as another machine's settings. It is read at an interval, and at
 * once when this machine's policy changes. Create it while a component initialises.
 */
export class PolledValue<Value> {
  /** Null before the first answer. The last answer stays after a failure. */
  value = $state.raw<Value | null>(null);
  failure = $state.raw<Failure | null>(null);
  #restarts = $state(0);

  constructor(read: (client: SkeinClient) => Promise<Value>, everyMs = 2_000) {
    const app = useApp();
    const lastChange = $derived(app.overview.view?.activity.find(({ kind }) => kind === 'policy')?.id);
    $effect(() => {
      void [lastChange, this.#restarts];
      const { client } = app.connection;
      const stop = new AbortController();
      if (client !== null) untrack(() => void this.#poll(() => read(client), everyMs, stop.signal));
      return () => stop.abort();
    });
  }

  /** Shows the result of a change, if given, and reads again. An answer that is under way may be older, and is dropped. */
  refresh(value: Value | null = null): void {
    this.value = value ?? this.value;
    this.#restarts += 1;
  }

  async #poll(read: () => Promise<Value>, everyMs: number, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      try {
        const value = await read();
        if (!signal.aborted) {
          this.value = value;
          this.failure = null;
        }
      } catch (error) {
        if (!signal.aborted) this.failure = failureOf(error);
      }
      await waitFor(everyMs, signal);
      await untilPageVisible(document, signal);
    }
  }
}
