/** Exchanges small messages between clients on two or more machines. */
export interface MessagingClient {
  /**
   * Resolves when one exchange is complete: the response has arrived, all subscribers have the post, or the queue
   * message is acknowledged.
   */
  readonly roundTrip: () => Promise<unknown>;
  readonly stop: () => Promise<void>;
}

export const requestPayload = Buffer.alloc(128, 'q');
export const responsePayload = Buffer.alloc(128, 'a');

/** Tracks messages in flight by their unique text. */
export class DeliveryTracker {
  readonly #pending = new Map<string, { left: number; readonly resolve: () => void }>();
  #last = 0;

  /** Sends a new unique text and waits until `recordDelivery` has been called `times` times for it. */
  async sendAndWait(times: number, send: (text: string) => Promise<unknown>): Promise<void> {
    const text = String((this.#last += 1)).padEnd(requestPayload.length, '.');
    const { promise, resolve } = Promise.withResolvers<void>();
    this.#pending.set(text, { left: times, resolve });
    await send(text);
    await promise;
  }

  recordDelivery(text: string): void {
    const awaited = this.#pending.get(text);
    if (awaited === undefined || --awaited.left > 0) return;
    this.#pending.delete(text);
    awaited.resolve();
  }
}
