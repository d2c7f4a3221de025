import { SvelteMap } from 'svelte/reactivity';
import { failureOf, type SkeinClient } from '../../shared/contract/client.ts';
import { isOutage, type FailureCode } from '../../shared/domain/failure.ts';
import { waitFor } from './live-view.svelte.ts';

const waitMsMax = 7 * 24 * 3_600_000;
const retryMs = 1_000;

interface LockWait {
  readonly name: string;
  readonly label: string;
  readonly permits: number | null;
  /** Called once if the wait loses its place in the queue, as at a restart of the node. */
  readonly onInterrupted: () => void;
}

const passes = (code: FailureCode): boolean => code === 'not-running' || (isOutage(code) && code !== 'timed-out');

/** The locks that this window waits for. A wait lasts as long as the page exists, and queues again after an outage. */
export class LockRequests {
  readonly #pending = new SvelteMap<string, { readonly label: string; readonly abort: AbortController }>();

  get list(): readonly { readonly name: string; readonly label: string }[] {
    return Array.from(this.#pending, ([name, { label }]) => ({ name, label }));
  }

  /** The label under which this window waits for the lock; undefined if it does not. */
  labelOf(name: string): string | undefined {
    return this.#pending.get(name)?.label;
  }

  /** Resolves with true once the lock is held, and with false if the wait was cancelled. Throws a FailureError. */
  async acquire(
    node: { readonly client: SkeinClient },
    { name, label, permits, onInterrupted }: LockWait,
  ): Promise<boolean> {
    if (this.#pending.has(name)) return false;
    const abort = new AbortController();
    const { signal } = abort;
    this.#pending.set(name, { label, abort });
    const mode = permits === null ? {} : { mode: 'permit' as const, permits };
    // With the same id, a repeated request finds a grant whose answer was lost.
    const request = { name, label, waitMs: waitMsMax, requestId: crypto.randomUUID(), ...mode };
    try {
      for (let tries = 0; !signal.aborted; tries += 1) {
        try {
          await node.client.locks.acquire(request, { signal });
          return true;
        } catch (error) {
          if (signal.aborted) break;
          if (!passes(failureOf(error).code)) throw error;
        }
        if (tries === 0) onInterrupted();
        await waitFor(retryMs, signal);
      }
      return false;
    } finally {
      this.#pending.delete(name);
    }
  }

  cancel(name: string): void {
    this.#pending.get(name)?.abort.abort();
  }
}
