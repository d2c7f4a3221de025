import { setTimeout as sleep } from 'node:timers/promises';
import { failureOf } from '../../shared/contract/client.ts';
import type { Random } from '../../src-main/core/machine/random.ts';
import type { Machine } from './machines.ts';
import type { Story } from './story.ts';

const queue = 'chaos';
const callMs = 40_000;

/** Each machine puts messages into one queue, and takes whatever is next in it. */
export class QueueLoad {
  readonly #story: Story;
  /** What somebody was told is in the queue. */
  readonly #promised = new Set<string>();
  /** By message the token under which it was confirmed; null where nobody was told whether it was. */
  readonly #confirmed = new Map<string, number | null>();
  readonly #leaving = new AbortController();

  constructor(story: Story) {
    this.#story = story;
  }

  get confirmed(): number {
    return this.#confirmed.size;
  }

  /** Promised, and not yet taken and confirmed. */
  get open(): readonly string[] {
    return [...this.#promised].filter((message) => !this.#confirmed.has(message));
  }

  /**
   * Throws unless the queue is empty and has completed exactly the messages that consumers acknowledged. `open` alone
   * would miss the loss of a message whose acknowledgement got no answer and never took effect.
   */
  async audit({ node }: Machine): Promise<true> {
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

  async put(machine: Machine, random: Random, running: () => boolean): Promise<void> {
    for (let number = 1; running(); number++) {
      const body = `${machine.name} ${number}`;
      try {
        const signal = AbortSignal.timeout(callMs);
        await machine.node.api.queues.put({ queue, messages: [{ body, key: body, retries: 100 }] }, { signal });
        this.#promised.add(body);
      } catch (error) {
        // Nobody was promised anything, and it may still come.
        this.#story.tell(`message ${body} was not put: ${String(error).slice(0, 150)}`);
      }
      await sleep(50 + random.below(300));
    }
  }

  /** Until `stop`. Now and then it leaves with a message, as a program that dies, or gives one back. */
  async take(machine: Machine, random: Random): Promise<void> {
    const { signal } = this.#leaving;
    while (!signal.aborted) {
      try {
        for await (const message of await machine.node.api.queues.take({ queue }, { signal })) {
          this.#given(machine, message);
          const drawn = random.below(20);
          if (drawn === 0) break;
          await this.#settle(machine, message, drawn === 1 ? 'back' : 'done');
        }
      } catch (error) {
        if (!signal.aborted) this.#story.tell(`${machine.name} takes no messages: ${String(error).slice(0, 150)}`);
      }
      await sleep(100);
    }
  }

  stop(): void {
    this.#leaving.abort();
  }

  /** A machine that stood still may hand out what it was given before: only a newer token says that the queue gave it again. */
  #given({ name }: Machine, { body, token }: { readonly body: string; readonly token: number }): void {
    const before = this.#confirmed.get(body) ?? Infinity;
    if (token > before)
      this.#story.violation(
        `message ${body} was given to ${name} with ${token}, after it was confirmed with ${before}`,
      );
  }

  async #settle(
    { node }: Machine,
    { id, token, body }: { readonly id: number; readonly token: number; readonly body: string },
    type: 'done' | 'back',
  ): Promise<void> {
    try {
      await node.api.queues.settle({ queue, id, token, outcome: { type } }, { signal: AbortSignal.timeout(callMs) });
      if (type === 'done') this.#confirmed.set(body, token);
    } catch (error) {
      // Somebody else has it: that one confirms it.
      if (failureOf(error).code === 'precondition-failed') return;
      if (type === 'done' && !this.#confirmed.has(body)) this.#confirmed.set(body, null);
      throw error;
    }
  }
}
