import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '../../src-main/core/machine/random.ts';
import type { ChaosMachine } from './machines.ts';
import type { ChaosRecorder } from './chaos-recorder.ts';

const topic = 'chaos';
const callMs = 40_000;

/** Topic workload: every machine publishes totally ordered posts and subscribes to them. */
export class TopicWorkload {
  readonly #recorder: ChaosRecorder;
  /** The first body received for each post number. */
  readonly #posts = new Map<number, string>();
  /** The highest post number that was acknowledged to a publisher. */
  #latest = 0;
  /** The last post number that each machine received. */
  readonly #lastReceived = new Map<string, number>();
  readonly #abort = new AbortController();

  constructor(recorder: ChaosRecorder) {
    this.#recorder = recorder;
  }

  get receivedCount(): number {
    return this.#posts.size;
  }

  /** Returns the machines that have not received the latest post, or have received none. */
  behind(machines: readonly ChaosMachine[]): readonly string[] {
    return machines.map(({ name }) => name).filter((name) => (this.#lastReceived.get(name) ?? -1) < this.#latest);
  }

  async publish(machine: ChaosMachine, random: Random, running: () => boolean): Promise<void> {
    for (let number = 1; running(); number++) {
      const body = `${machine.name} ${number}`;
      try {
        const signal = AbortSignal.timeout(callMs);
        const post = await machine.node.api.topics.publish({ topic, body, order: 'total' }, { signal });
        this.#latest = Math.max(this.#latest, post.number);
      } catch (error) {
        this.#recorder.log(`post ${body} was not taken: ${String(error).slice(0, 150)}`);
      }
      await sleep(200 + random.below(500));
    }
  }

  /** Subscribes and checks the order of posts until `stop`. */
  async listen(machine: ChaosMachine): Promise<void> {
    const { signal } = this.#abort;
    while (!signal.aborted) {
      try {
        // A new subscription may replay posts that were missed.
        let last = 0;
        for await (const event of await machine.node.api.topics.subscribe({ topic }, { signal })) {
          if (event.type !== 'post') continue;
          const { number, body } = event;
          if (number <= last) this.#recorder.violation(`${machine.name} heard post ${number} after ${last}`);
          last = number;
          this.#lastReceived.set(machine.name, number);
          const known = this.#posts.get(number) ?? body;
          this.#posts.set(number, known);
          if (known !== body)
            this.#recorder.violation(`post ${number} is “${body}” for ${machine.name}, “${known}” for others`);
        }
      } catch (error) {
        if (!signal.aborted) this.#recorder.log(`${machine.name} hears no posts: ${String(error).slice(0, 150)}`);
      }
      await sleep(100);
    }
  }

  stop(): void {
    this.#abort.abort();
  }
}
