import { setImmediate as nextTurn } from 'node:timers/promises';
import type { JobId } from '../../../../shared/domain/ids.ts';
import { unlessAborted } from '../../common/concurrency.ts';

/** Sends clients the number of their job before it can exist, so that they can name it if the node dies. */
export class SubmissionWatchers {
  readonly #byTicket = new Map<string, (job: JobId | null) => Promise<void>>();

  async *watch(ticket: string, signal: AbortSignal): AsyncGenerator<{ job: JobId | null }> {
    const { promise, resolve } = Promise.withResolvers<JobId | null>();
    const sent = Promise.withResolvers<void>();
    const send = (job: JobId | null): Promise<void> => {
      resolve(job);
      return sent.promise.then(() => nextTurn());
    };
    this.#byTicket.set(ticket, send);
    try {
      yield { job: null };
      const job = await unlessAborted(promise, signal).catch(() => null);
      sent.resolve();
      if (job !== null) yield { job };
    } finally {
      sent.resolve();
      if (this.#byTicket.get(ticket) === send) this.#byTicket.delete(ticket);
    }
  }

  /**
   * Undefined if nobody watches. The function resolves once the number has been written to the client's connection; null
   * ends the subscription without one.
   */
  announcerFor(ticket: string | undefined): ((job: JobId | null) => Promise<void>) | undefined {
    return ticket === undefined ? undefined : this.#byTicket.get(ticket);
  }
}
