import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import type { MessageBox } from './stand-in/electron.ts';
import type { Recorded } from './stand-in/recorded-calls.ts';
import type { StandInCommand } from './stand-in/run.ts';

const runner = fileURLToPath(new URL('./stand-in/run.ts', import.meta.url));
const endWithinMs = 30_000;
const pollEveryMs = 50;

interface Answer {
  readonly id: number;
  readonly value?: unknown;
  readonly error?: string;
}

/** The built desktop app, running on the stand-in for Electron. */
export class StandInApp {
  readonly #child: ChildProcess;
  readonly #pending = new Map<number, PromiseWithResolvers<unknown>>();
  #count = 0;
  #output = '';

  constructor(args: readonly string[], env: NodeJS.ProcessEnv, cwd: string) {
    const child = fork(runner, args, { stdio: ['ignore', 'pipe', 'pipe', 'ipc'], execArgv: [], env, cwd });
    this.#child = child;
    child.on('message', (message) => this.#settle(message as Answer));
    for (const output of [child.stdout, child.stderr])
      output?.on('data', (chunk: Buffer) => (this.#output = (this.#output + String(chunk)).slice(-8_000)));
    child.on('exit', () => {
      for (const open of this.#pending.values()) open.reject(new Error(`the app ended: ${this.#output}`));
      this.#pending.clear();
    });
  }

  /** Resolves when the app is ready. */
  started(): Promise<unknown> {
    const started = Promise.withResolvers<unknown>();
    this.#pending.set(0, started);
    return started.promise;
  }

  get output(): string {
    return this.#output;
  }

  ask(verb: StandInCommand['verb'], ...args: readonly unknown[]): Promise<unknown> {
    const id = ++this.#count;
    const open = Promise.withResolvers<unknown>();
    this.#pending.set(id, open);
    this.#child.send({ id, verb, args } satisfies StandInCommand);
    return open.promise;
  }

  /** Returns the app's recorded calls of one kind, oldest first. */
  async recorded(what: string): Promise<readonly unknown[]> {
    return ((await this.ask('recorded')) as readonly Recorded[])
      .filter((entry) => entry.what === what)
      .map((entry) => entry.value);
  }

  /** Polls until `predicate` accepts the result. Throws with the last result after `withinMs`. */
  async until<Value>(
    probe: () => Promise<Value>,
    predicate: (value: Value) => boolean,
    withinMs = 60_000,
  ): Promise<Value> {
    const deadline = performance.now() + withinMs;
    for (;;) {
      const value = await probe();
      if (predicate(value)) return value;
      if (performance.now() > deadline)
        throw new Error(`still not so after ${String(withinMs)} ms: ${JSON.stringify(value)}\n${this.#output}`);
      await new Promise((resolve) => setTimeout(resolve, pollEveryMs));
    }
  }

  async traySays(text: string): Promise<void> {
    await this.until(
      async () => String((await this.recorded('tray-tip')).at(-1)),
      (tip) => tip.includes(text),
    );
  }

  /** Waits for a message box, presses one of its buttons, and returns its text. */
  async answer(button: string): Promise<string> {
    const [box] = await this.until(
      async () => (await this.ask('boxes')) as readonly MessageBox[],
      (boxes) => boxes.length > 0,
    );
    await this.ask('answer', button);
    return `${box?.message ?? ''} ${box?.detail ?? ''}`;
  }

  /** Waits until the app exits by itself, and returns its exit code. */
  async ended(): Promise<number | null> {
    if (this.#child.exitCode === null) await once(this.#child, 'exit', { signal: AbortSignal.timeout(endWithinMs) });
    return this.#child.exitCode;
  }

  /** Stops the app, whatever state it is in. */
  async close(): Promise<void> {
    if (this.#child.exitCode === null && this.#child.signalCode === null) {
      const gone = once(this.#child, 'exit');
      const overdue = setTimeout(() => this.#child.kill('SIGKILL'), endWithinMs);
      if (this.#child.connected) this.#child.disconnect();
      await gone;
      clearTimeout(overdue);
    }
  }

  #settle(answer: Answer): void {
    const open = this.#pending.get(answer.id);
    this.#pending.delete(answer.id);
    if (answer.error === undefined) open?.resolve(answer.value);
    else open?.reject(new Error(answer.error));
  }
}
