import { setImmediate as nextTurn } from 'node:timers/promises';
import type { JobId } from '../../../../shared/domain/ids.ts';
import { unlessAborted } from '../../common/concurrency.ts';

/**
 * Sends a client the number of its job before the job is proposed. If the node then dies before it answers, the client
 * can still tell the user which job to look for. A client identifies its submission by a ticket that it has chosen.
 */
export class SubmissionWatchers {
  readonly #byTicket = new Map<string, (job: JobId | null) => Promise<void>>();

  /** Yields null once the subscription is in place, and then the job's number. */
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
   * Returns the function that sends the number, or undefined if no client watches the ticket. The function resolves
   * once the number has been written to the client's connection. Passing null ends the subscription without a number.
   */
  announcerFor(ticket: string | undefined): ((job: JobId | null) => Promise<void>) | undefined {
    return ticket === undefined ? undefined : this.#byTicket.get(ticket);
  }
}
