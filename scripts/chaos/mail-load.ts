import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '../../src-main/core/machine/random.ts';
import type { Program } from './programs.ts';
import type { Story } from './story.ts';

const box = 'chaos';

/** The last message of one sender that a reader was given. */
interface Given {
  readonly number: number;
  isConfirmed: boolean;
}

/** Each machine sends numbered messages to the others, and reads those that came for it. */
export class MailLoad {
  readonly #programs: readonly Program[];
  readonly #story: Story;
  /** By sender, reader and number: what a sender was told is there, or will be. */
  readonly #promised = new Set<string>();
  readonly #confirmed = new Set<string>();
  /** Read, but the confirmation failed. It may have reached the disk all the same, and then the message is rightly gone. */
  readonly #inDoubt = new Set<string>();
  readonly #leaving = new AbortController();

  constructor(programs: readonly Program[], story: Story) {
    this.#programs = programs;
    this.#story = story;
  }

  get confirmed(): number {
    return this.#confirmed.size;
  }

  /** Promised, and not yet read and confirmed. */
  get open(): readonly string[] {
    return [...this.#promised].filter((message) => !this.#confirmed.has(message) && !this.#inDoubt.has(message));
  }

  async send({ machine: { name }, skein }: Program, random: Random, running: () => boolean): Promise<void> {
    const others = this.#programs.map(({ machine }) => machine.name).filter((other) => other !== name);
    for (let number = 1; running(); number++) {
      const to = others[random.below(others.length)] ?? name;
      const message = `${name} to ${to} ${number}`;
      try {
        const { arrived, reason } = await skein.send(to, box, String(number));
        this.#promised.add(message);
        if (!arrived) this.#story.tell(`message ${message} waits: ${reason}`);
      } catch (error) {
        // Nobody was promised anything, and it may still come.
        this.#story.tell(`message ${message} was not taken: ${String(error).slice(0, 150)}`);
      }
      await sleep(50 + random.below(300));
    }
  }

  /** Until `stop`. Now and then it leaves without a confirmation, as a program that dies. */
  async read(program: Program, random: Random): Promise<void> {
    const { signal } = this.#leaving;
    const last = new Map<string, Given>();
    while (!signal.aborted) {
      try {
        for await (const { from, body, confirm } of program.skein.receive(box, { signal })) {
          const given = this.#given(last.get(from), Number(body), `${from} to ${program.machine.name}`);
          last.set(from, given);
          const message = `${from} to ${program.machine.name} ${body}`;
          if (this.#inDoubt.delete(message)) this.#story.tell(`message ${message} is delivered again`);
          if (random.below(20) === 0) break;
          await confirm().catch((error: unknown) => {
            this.#inDoubt.add(message);
            this.#story.tell(`message ${message} was read, but its confirmation failed`);
            throw error;
          });
          given.isConfirmed = true;
          this.#confirmed.add(message);
        }
      } catch (error) {
        this.#story.tell(`${program.machine.name} reads no messages: ${String(error).slice(0, 150)}`);
        await sleep(100);
      }
    }
  }

  #given(before: Given | undefined, number: number, way: string): Given {
    if (before !== undefined && number < before.number)
      this.#story.violation(`message ${way} ${number} was given after ${before.number}`);
    if (before?.number === number && before.isConfirmed)
      this.#story.violation(`message ${way} ${number} was given again after it was confirmed`);
    return { number, isConfirmed: false };
  }

  stop(): void {
    this.#leaving.abort();
  }
}
