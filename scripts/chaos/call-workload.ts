import { setTimeout as sleep } from 'node:timers/promises';
import type { Random } from '../../src-main/core/machine/random.ts';
import type { MachineClient } from './machine-clients.ts';
import type { ChaosRecorder } from './chaos-recorder.ts';

const service = 'echo';
const deadlineMs = 5_000;
/** How far a call may overrun its deadline on a busy system. */
const lateMsMax = 10_000;
/** The allowed overrun when the caller's node was suspended or killed, and has to come back first. */
const awayMsMax = 90_000;
/** Length of the requests that are meant to span several packets. */
const longChars = 200_000;

/**
 * Service call workload: each machine runs one service instance, and one caller that calls the instances on all
 * machines.
 */
export class CallWorkload {
  answered = 0;
  readonly #clients: readonly MachineClient[];
  readonly #recorder: ChaosRecorder;
  readonly #receivedIds = new Set<string>();
  #callCount = 0;

  constructor(clients: readonly MachineClient[], recorder: ChaosRecorder) {
    this.#clients = clients;
    this.#recorder = recorder;
  }

  async registerServices(): Promise<void> {
    await Promise.all(
      this.#clients.map(({ machine: { name }, skein }) =>
        skein.offer(service, async (request) => this.#answer(name, request), {
          onError: (error) => this.#recorder.log(`the service of ${name}: ${String(error).slice(0, 150)}`),
        }),
      ),
    );
  }

  async #answer(name: string, request: Request): Promise<Response> {
    const id = new URL(request.url).pathname;
    // Calls that are not idempotent must be delivered at most once.
    if (this.#receivedIds.has(id)) this.#recorder.violation(`call ${id} was made twice`);
    this.#receivedIds.add(id);
    return new Response(answerOf(name, await request.text()));
  }

  /** Calls a random machine, or any instance, in a loop while `running()` is true. */
  async runCaller(from: MachineClient, random: Random, running: () => boolean): Promise<void> {
    while (running()) {
      const on = this.#clients[random.below(this.#clients.length + 1)];
      if (from.machine.awake) await this.#callOnce(from, on, random.below(10) === 0 ? longChars : 0);
      await sleep(100 + random.below(300));
    }
  }

  async #callOnce(from: MachineClient, on: MachineClient | undefined, chars: number): Promise<void> {
    const { machine } = from;
    const start = this.#recorder.now;
    const { pid } = machine.node;
    const what = `a call from ${machine.name} to ${on?.machine.name ?? 'anybody'}`;
    try {
      await this.#call(from, on, chars);
      this.answered += 1;
    } catch (error) {
      if (error instanceof WrongAnswer) this.#recorder.violation(`${what}: ${error.message}`);
      else this.#recorder.log(`${what} failed: ${String(error).slice(0, 150)}`);
    }
    const tookMs = this.#recorder.now - start;
    if (tookMs > deadlineMs + (machine.disturbedSince(start, pid) ? awayMsMax : lateMsMax))
      this.#recorder.violation(`${what} took ${tookMs.toFixed(0)} ms, ${deadlineMs} were given`);
  }

  /** Throws if there is no response, and a `WrongAnswer` if the response belongs to another request or machine. */
  async #call({ skein }: MachineClient, on: MachineClient | undefined, chars: number): Promise<void> {
    const id = String(++this.#callCount);
    const question = id.padEnd(chars, '.');
    const there = on === undefined ? {} : { on: on.machine.name };
    const answer = await skein.call(service, { path: id, body: question, timeoutMs: deadlineMs, ...there });
    const text = await answer.text();
    const right = (on === undefined ? this.#clients : [on]).map(({ machine }) => answerOf(machine.name, question));
    if (answer.status !== 200 || !right.includes(text))
      throw new WrongAnswer(`question ${id} was answered ${answer.status} ${text.slice(0, 100)}`);
  }

  /** Checks after healing that every machine can call every other. Throws if a call fails. */
  async probe(): Promise<true> {
    for (const from of this.#clients) for (const on of this.#clients) await this.#call(from, on, 0);
    return true;
  }
}

class WrongAnswer extends Error {}

const answerOf = (machine: string, question: string): string => `${machine} heard ${question}`;
