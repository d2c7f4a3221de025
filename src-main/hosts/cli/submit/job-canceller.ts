import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ctrlCReason, deferredCancellationsFolder } from '../../../../shared/domain/attach.ts';
import { english } from '../../../../shared/language/message.ts';
import type { CliContext } from '../cli-context.ts';
import { reconnectorOf } from '../connection/reconnect.ts';
import { untilUnanswered } from '../connection/stop-request.ts';
import { describePartialResults } from '../jobs/job-outcome.ts';

/** How long a command that leaves without waiting for its job still waits for the node to confirm the cancellation. */
const lastConfirmationMs = 2_000;

export const reasonOfSignal = (signal: NodeJS.Signals = 'SIGINT'): string =>
  signal === 'SIGINT' ? ctrlCReason : signal;

/** Ends the job of a command that is told to stop. If the node does not answer, it does so when it is back. */
export class JobCanceller {
  readonly #context: CliContext;
  readonly #job: number;
  readonly #interrupt: (reason: string) => Promise<boolean>;
  readonly #closing = new AbortController();
  #request: { readonly reason: string; readonly answered: Promise<void> } | null = null;
  #isUnanswered = false;

  /** `interrupt` tries to end the job more gently, and returns false if it has to be cancelled after all. */
  constructor(context: CliContext, job: number, interrupt: (reason: string) => Promise<boolean> = async () => false) {
    this.#context = context;
    this.#job = job;
    this.#interrupt = interrupt;
  }

  /**
   * Resolves when the node has answered, and calls `giveUp` if the command should stop waiting for it. Only the first call
   * has an effect. If `namesFolder`, the user is told where the files of running tasks go.
   */
  cancel(reason: string, giveUp: () => void, { namesFolder = false } = {}): Promise<void> {
    if (this.#request !== null) return this.#request.answered;
    const answered = this.#send(reason, namesFolder);
    this.#request = { reason, answered };
    void untilUnanswered(this.#context, answered, this.#closing.signal).then(() => {
      this.#isUnanswered = true;
      giveUp();
    });
    return answered;
  }

  /** Call before the command exits. Returns whether the cancellation was left to the node, which the user is told. */
  async close({ hasEnded }: { readonly hasEnded: boolean }): Promise<boolean> {
    const request = this.#closing.signal.aborted ? null : this.#request;
    // The job's end may be seen before the answer, which can have news for the user.
    const isConfirmed = request === null || (!this.#isUnanswered && (await this.#isConfirmed(request.answered)));
    const isDeferred = !isConfirmed && !hasEnded;
    this.#closing.abort();
    if (isDeferred) this.#defer(request.reason);
    return isDeferred;
  }

  #isConfirmed(answered: Promise<unknown>): Promise<boolean> {
    const late = sleep(lastConfirmationMs, false, { signal: this.#closing.signal }).catch(() => false);
    return Promise.race([answered.then(() => true), late]);
  }

  async #send(reason: string, namesFolder: boolean): Promise<void> {
    const context = this.#context;
    const { signal } = this.#closing;
    const selector = String(this.#job);
    try {
      if (await this.#interrupt(reason)) return;
      // Whoever loses a lock must still be able to stop the work that they have started.
      const { partialResultsIn } = await reconnectorOf(context).retry(signal, ({ client }) =>
        client.tasks.cancel({ selector, reason, fences: [] }),
      );
      if (namesFolder && partialResultsIn !== undefined) context.note(describePartialResults(partialResultsIn));
    } catch (error) {
      if (signal.aborted) return;
      context.note(`Job ${selector} could not be cancelled: ${english(context.failureOf(error).message)}`);
    }
  }

  #defer(reason: string): void {
    const job = this.#job;
    const folder = join(this.#context.home, deferredCancellationsFolder);
    try {
      mkdirSync(folder, { recursive: true, mode: 0o700 });
      writeFileSync(join(folder, String(job)), reason, { mode: 0o600, flush: true });
      this.#context.note(`Job ${job} may still be running. The node cancels it as soon as it can.`);
    } catch {
      this.#context.note(`Job ${job} may still be running. When the node is back: skein cancel ${job}`);
    }
  }
}
