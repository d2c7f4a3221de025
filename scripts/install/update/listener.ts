import assert from 'node:assert/strict';
import { until } from '../../swarm/node-process.ts';
import { patienceMs, type Channel, type Client } from './client.ts';

/** A program that reads a topic, a mailbox and a queue and offers a service, all through the update of its node. */
export class Listener {
  readonly machine: string;
  readonly #name: string;
  readonly #sent: string[] = [];
  readonly #heard: Record<Channel, string[]> = { topic: [], mail: [], queue: [] };

  private constructor(machine: string) {
    this.machine = machine;
    this.#name = `for-${machine}`;
  }

  static async start(client: Client, machine: string): Promise<Listener> {
    const listener = new Listener(machine);
    await client.listen(listener.#name, (channel, body) => listener.#heard[channel].push(body));
    return listener;
  }

  /** Sends a message on each channel. The listener's machine may be off. */
  async sendFrom(client: Client): Promise<void> {
    const body = `message-${this.#sent.length}`;
    this.#sent.push(body);
    await client.publish(this.#name, body);
    await client.send(this.machine, this.#name, body);
    await client.enqueue(this.#name, body);
  }

  /** A call fails until the service has been offered to a node that has just started. */
  async callFrom(client: Client): Promise<void> {
    const answer = await until(
      `an answer from ${this.machine}`,
      patienceMs,
      () => client.call(this.#name, 'hi'),
      1_000,
    );
    assert.equal(answer, 'HI');
  }

  /** Waits until every message has arrived. Mail and queue messages may come again if a restart cuts off their confirmation. */
  async verify(): Promise<void> {
    const sent = this.#sent.toSorted();
    await until(`the messages for ${this.machine}`, patienceMs, async () => {
      const { topic, mail, queue } = this.#heard;
      assert.deepEqual(
        { topic: topic.toSorted(), mail: [...new Set(mail)].sort(), queue: [...new Set(queue)].sort() },
        { topic: sent, mail: sent, queue: sent },
      );
      return true;
    });
    console.log(`${this.machine} got ${sent.length} messages each by topic, mailbox and queue`);
  }
}
