import { setTimeout as sleep } from 'node:timers/promises';
import { failureOf } from '../../shared/contract/client.ts';
import type { Random } from '../../src-main/core/machine/random.ts';
import type { ChaosMachine } from './machines.ts';
import type { ChaosRecorder } from './chaos-recorder.ts';
import { isDefinite } from './outcomes.ts';

const queue = 'chaos';
const callMs = 40_000;

/** Queue workload: every machine both produces to and consumes from one shared queue. */
export class QueueWorkload {
  readonly #recorder: ChaosRecorder;
  /** Messages whose `put` was acknowledged. */
  readonly #accepted = new Set<string>();
  /** The token with which each message was acknowledged, or null if the acknowledgement's outcome is unknown. */
  readonly #confirmed = new Map<string, number | null>();
  /** Messages whose `put` definitely failed. */
  readonly #refused = new Set<string>();
  readonly #abort = new AbortController();

  constructor(recorder: ChaosRecorder) {
    this.#recorder = recorder;
  }

  get confirmed(): number {
    return this.#confirmed.size;
  }

  /** Accepted messages that no consumer has acknowledged yet. */
  get open(): readonly string[] {
    return [...this.#accepted].filter((message) => !this.#confirmed.has(message));
  }

  /**
   * Throws unless the queue is empty and has completed exactly the messages that consumers acknowledged. `open` alone
   * would miss the loss of a message whose acknowledgement got no answer and never took effect.
   */
  async audit({ node }: ChaosMachine): Promise<true> {
    const revived = [...this.#refused].filter((body) => this.#confirmed.has(body));
    if (revived.length > 0) throw new Error(`delivered although the put had definitely failed: ${revived.join(', ')}`);
    const {
      queue: { done },
      messages,
    } = await node.api.queues.show({ queue, limit: 10 });
    if (this.open.length === 0 && messages.length === 0 && done === this.confirmed) return true;
    const left = messages.map(({ body, state }) => `${body} is ${state}`).join(', ');
    throw new Error(
      `the queue counts ${done} done, its consumers ${this.confirmed}; unacknowledged: ${this.open.length}; still queued: ${left || 'none'}`,
    );
  }

  async put(machine: ChaosMachine, random: Random, running: () => boolean): Promise<void> {
    for (let number = 1; running(); number++) {
      const body = `${machine.name} ${number}`;
      try {
        const signal = AbortSignal.timeout(callMs);
        await machine.node.api.queues.put({ queue, messages: [{ body, key: body, retries: 100 }] }, { signal });
        this.#accepted.add(body);
      } catch (error) {
        if (isDefinite(error)) this.#refused.add(body);
        this.#recorder.log(`message ${body} was not put: ${String(error).slice(0, 150)}`);
      }
      await sleep(50 + random.below(300));
    }
  }

  /**
   * Consumes until `stop`. Sometimes disconnects while holding a message, like a client that crashes, or returns one to
   * the queue.
   */
  async take(machine: ChaosMachine, random: Random): Promise<void> {
    const { signal } = this.#abort;
    while (!signal.aborted) {
      try {
        for await (const message of await machine.node.api.queues.take({ queue }, { signal })) {
          this.#checkDelivery(machine, message);
          const drawn = random.below(20);
          if (drawn === 0) break;
          await this.#settle(machine, message, drawn === 1 ? 'back' : 'done');
        }
      } catch (error) {
        if (!signal.aborted) this.#recorder.log(`${machine.name} takes no messages: ${String(error).slice(0, 150)}`);
      }
      await sleep(100);
    }
  }

  stop(): void {
    this.#abort.abort();
  }

  /**
   * A resumed machine may hand out a message it received earlier. Only a newer token shows that the queue really
   * redelivered it.
   */
  #checkDelivery({ name }: ChaosMachine, { body, token }: { readonly body: string; readonly token: number }): void {
    const before = this.#confirmed.get(body) ?? Infinity;
    if (token > before)
      this.#recorder.violation(
        `message ${body} was given to ${name} with ${token}, after it was confirmed with ${before}`,
      );
  }

  async #settle(
    { node }: ChaosMachine,
    { id, token, body }: { readonly id: number; readonly token: number; readonly body: string },
    type: 'done' | 'back',
  ): Promise<void> {
    try {
      await node.api.queues.settle({ queue, id, token, outcome: { type } }, { signal: AbortSignal.timeout(callMs) });
      if (type === 'done') this.#confirmed.set(body, token);
    } catch (error) {
      // The message has gone to another consumer, which will acknowledge it.
      if (failureOf(error).code === 'precondition-failed') return;
      if (type === 'done' && !this.#confirmed.has(body)) this.#confirmed.set(body, null);
      throw error;
    }
  }
}
