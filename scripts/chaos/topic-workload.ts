import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '../../src-main/core/machine/random.ts';
import type { MachineClient } from './machine-clients.ts';
import type { ChaosMachine } from './machines.ts';
import type { ChaosRecorder } from './chaos-recorder.ts';

const totalTopic = 'chaos';
const callMs = 40_000;
/** The time after `publish` in which a crash may lose a post, as docs/topics.md states it. */
const windowMs = 200;
const storedOrders = ['sender', 'causal'] as const;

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
        const post = await machine.node.api.topics.publish({ topic: totalTopic, body, order: 'total' }, { signal });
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
        for await (const event of await machine.node.api.topics.subscribe({ topic: totalTopic }, { signal })) {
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

interface AcceptedPost {
  readonly topic: string;
  readonly sender: string;
  readonly body: string;
  readonly at: number;
  /** Cleared once the publisher's process and disk have survived the window. */
  isInWindow: boolean;
}

/** Every machine publishes with the orders `sender` and `causal`, on a topic for each, and subscribes to both. */
export class StoredPostWorkload {
  readonly #recorder: ChaosRecorder;
  readonly #accepted: AcceptedPost[] = [];
  /** For each subscriber, the bodies that it received, and how many posts of each sender were reported as missed. */
  readonly #subscribers: { topic: string; bodies: Set<string>; missed: Map<string | null, number> }[] = [];
  readonly #abort = new AbortController();

  constructor(recorder: ChaosRecorder) {
    this.#recorder = recorder;
  }

  get acceptedCount(): number {
    return this.#accepted.length;
  }

  /** Names the accepted posts that some subscriber has not received. */
  get absent(): string {
    const isAbsent = (post: AcceptedPost): boolean =>
      this.#subscribers.some(({ topic, bodies }) => topic === post.topic && !bodies.has(post.body));
    return this.#accepted
      .filter(isAbsent)
      .map(({ body, at }) => `${body} at ${at.toFixed(0)} ms`)
      .join(', ');
  }

  /** How often a subscriber has neither received an accepted post nor been told of its loss. */
  silentlyLost(where: 'outside the window' | 'anywhere'): number {
    const due = this.#accepted.filter(({ isInWindow }) => where === 'anywhere' || !isInWindow);
    let lost = 0;
    for (const { topic, bodies, missed } of this.#subscribers) {
      const absent = Map.groupBy(
        due.filter((post) => post.topic === topic && !bodies.has(post.body)),
        ({ sender }) => sender,
      );
      let unreported = 0;
      for (const [sender, posts] of absent) unreported += Math.max(0, posts.length - (missed.get(sender) ?? 0));
      lost += Math.max(0, unreported - (missed.get(null) ?? 0));
    }
    return lost;
  }

  async publish(machine: ChaosMachine, random: Random, running: () => boolean): Promise<void> {
    for (let number = 1; running(); number++) {
      const order = random.below(2) === 0 ? 'sender' : 'causal';
      const body = `${machine.name} ${number}`;
      try {
        const { pid, api } = machine.node;
        const signal = AbortSignal.timeout(callMs);
        await api.topics.publish({ topic: order, body, order }, { signal });
        const post = { topic: order, sender: machine.name, body, at: this.#recorder.now, isInWindow: true };
        this.#accepted.push(post);
        void sleep(windowMs).then(() => {
          post.isInWindow = machine.disturbedSince(post.at, pid) || machine.diskFailed || machine.isDiskFull;
        });
      } catch (error) {
        this.#recorder.log(`post ${body} was not taken: ${String(error).slice(0, 150)}`);
      }
      await sleep(20 + random.below(600));
    }
  }

  async listen(client: MachineClient): Promise<void> {
    await Promise.all(storedOrders.map((order) => this.#subscribe(client, order)));
  }

  /** One subscription for the whole run, which the client library resumes after each restart of its node. */
  async #subscribe({ machine: { name }, skein }: MachineClient, topic: string): Promise<void> {
    const { signal } = this.#abort;
    const bodies = new Set<string>();
    const missed = new Map<string | null, number>();
    this.#subscribers.push({ topic, bodies, missed });
    try {
      // Clocks jump by years, and the publishers may have begun.
      const sinceMs = Date.now();
      for await (const event of await skein.subscribe(topic, { sinceMs, signal }))
        if (event.type === 'missed') missed.set(event.from, (missed.get(event.from) ?? 0) + event.count);
        else if (bodies.has(event.body)) this.#recorder.violation(`${name} received the post ${event.body} twice`);
        else bodies.add(event.body);
    } catch (error) {
      if (!signal.aborted) this.#recorder.violation(`the subscription of ${name} ended: ${String(error)}`);
    }
  }

  stop(): void {
    this.#abort.abort();
  }
}
