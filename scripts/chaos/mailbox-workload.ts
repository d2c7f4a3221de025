import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '../../src-main/core/machine/random.ts';
import type { MachineClient } from './machine-clients.ts';
import type { ChaosRecorder } from './chaos-recorder.ts';
import { isDefinite } from './outcomes.ts';

const box = 'chaos';

/** The last message that a reader received from one sender. */
interface Delivery {
  readonly number: number;
  isConfirmed: boolean;
}

/** Mailbox workload: each machine sends numbered messages to the others and reads its own mailbox. */
export class MailboxWorkload {
  readonly #clients: readonly MachineClient[];
  readonly #recorder: ChaosRecorder;
  /** Messages whose send succeeded, which must therefore be delivered. Keyed by sender, recipient and number. */
  readonly #accepted = new Set<string>();
  readonly #confirmed = new Set<string>();
  /**
   * Messages that were read but whose confirmation failed. The confirmation may still have reached the disk, so the
   * message may rightly be gone.
   */
  readonly #inDoubt = new Set<string>();
  /** Messages whose `send` definitely failed. */
  readonly #refused = new Set<string>();
  readonly #abort = new AbortController();

  constructor(clients: readonly MachineClient[], recorder: ChaosRecorder) {
    this.#clients = clients;
    this.#recorder = recorder;
  }

  get confirmed(): number {
    return this.#confirmed.size;
  }

  /** Accepted messages that have not been read and confirmed yet. */
  get open(): readonly string[] {
    return [...this.#accepted].filter((message) => !this.#confirmed.has(message) && !this.#inDoubt.has(message));
  }

  async send({ machine: { name }, skein }: MachineClient, random: Random, running: () => boolean): Promise<void> {
    const others = this.#clients.map(({ machine }) => machine.name).filter((other) => other !== name);
    for (let number = 1; running(); number++) {
      const to = others[random.below(others.length)] ?? name;
      const message = `${name} to ${to} ${number}`;
      try {
        const { arrived, reason } = await skein.send(to, box, String(number));
        this.#accepted.add(message);
        if (!arrived) this.#recorder.log(`message ${message} waits: ${reason}`);
      } catch (error) {
        if (isDefinite(error)) this.#refused.add(message);
        this.#checkNotRefused(message);
        this.#recorder.log(`message ${message} was not taken: ${String(error).slice(0, 150)}`);
      }
      await sleep(50 + random.below(300));
    }
  }

  /** Reads until `stop`. Sometimes disconnects without confirming, like a client that crashes. */
  async read(program: MachineClient, random: Random): Promise<void> {
    const { signal } = this.#abort;
    const last = new Map<string, Delivery>();
    while (!signal.aborted) {
      try {
        for await (const { from, body, confirm } of program.skein.receive(box, { signal })) {
          const delivery = this.#checkDelivery(last.get(from), Number(body), `${from} to ${program.machine.name}`);
          last.set(from, delivery);
          const message = `${from} to ${program.machine.name} ${body}`;
          if (this.#inDoubt.delete(message)) this.#recorder.log(`message ${message} is delivered again`);
          if (random.below(20) === 0) break;
          await confirm().catch((error: unknown) => {
            this.#inDoubt.add(message);
            this.#recorder.log(`message ${message} was read, but its confirmation failed`);
            throw error;
          });
          delivery.isConfirmed = true;
          this.#confirmed.add(message);
          this.#checkNotRefused(message);
        }
      } catch (error) {
        this.#recorder.log(`${program.machine.name} reads no messages: ${String(error).slice(0, 150)}`);
        await sleep(100);
      }
    }
  }

  #checkNotRefused(message: string): void {
    if (this.#refused.has(message) && this.#confirmed.has(message))
      this.#recorder.violation(`message ${message} arrived although its send had definitely failed`);
  }

  #checkDelivery(before: Delivery | undefined, number: number, way: string): Delivery {
    if (before !== undefined && number < before.number)
      this.#recorder.violation(`message ${way} ${number} was given after ${before.number}`);
    if (before?.number === number && before.isConfirmed)
      this.#recorder.violation(`message ${way} ${number} was given again after it was confirmed`);
    return { number, isConfirmed: false };
  }

  stop(): void {
    this.#abort.abort();
  }
}
