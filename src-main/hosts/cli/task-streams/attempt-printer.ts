import type { AttemptView } from '../../../../shared/contract/job-views.ts';
import { english } from '../../../../shared/language/message.ts';
import { writeAndFlush, type CliContext } from '../cli-context.ts';
import { RepeatedOutput } from './repeated-output.ts';
import { describeMissingOutput, followLog, noteRemarks } from './task-output-reader.ts';
import { OutputTranscoder } from '../../../windows/output-transcoder.ts';

/** Prints the complete output of a task's attempts, one attempt at a time, with stdout and stderr in parallel. */
export class AttemptPrinter {
  readonly #context: CliContext;
  readonly #selector: string;
  readonly #signal: AbortSignal;
  readonly #nodeRestarted: AbortSignal;
  /** Per attempt number, the controller that aborts printing that attempt. */
  readonly #queued = new Map<number, AbortController>();
  /** The attempts whose output has been printed in full. */
  readonly #fullyPrinted = new Set<number>();
  #attempts: readonly AttemptView[] = [];
  /** Null once standard output holds two runs that differ. */
  #stdout: RepeatedOutput | null = new RepeatedOutput();
  #onFrame: (() => void) | null = null;
  #queue: Promise<void> = Promise.resolve();

  constructor(context: CliContext, selector: string, signal: AbortSignal, nodeRestarted: AbortSignal) {
    this.#nodeRestarted = nodeRestarted;
    this.#context = context;
    this.#selector = selector;
    this.#signal = signal;
  }

  /** Queues printing for every attempt that has started since the last call. */
  follow(attempts: readonly AttemptView[]): void {
    this.#attempts = attempts;
    this.#onFrame?.();
    for (const attempt of attempts) {
      // Do not wait for the remaining output of a superseded attempt.
      if (this.#isSuperseded(attempt)) this.#queued.get(attempt.number)?.abort();
      // A short attempt can finish before its start was reported.
      if (this.#queued.has(attempt.number) || (attempt.startedAt === null && attempt.endedAt === null)) continue;
      const overlaps = attempts.some(({ number, endedAt }) => endedAt === null && this.#queued.has(number));
      const stop = new AbortController();
      this.#queued.set(attempt.number, stop);
      if (overlaps && attempt.endedAt === null)
        this.#context.note(`It also runs on ${attempt.node.name} now. That output follows if it finishes first.`);
      this.#queue = this.#queue.then(async () => {
        // The earlier attempt's output may end just before the frame that reports which attempt won.
        while (overlaps && this.#attempts.filter(({ endedAt }) => endedAt === null).length > 1)
          await new Promise<void>((resolve) => (this.#onFrame = resolve));
        if (this.#isSuperseded(attempt)) return;
        if (attempt.number > 1 && attempt.startedAt !== null)
          this.#context.note(`Attempt ${attempt.number}, on ${attempt.node.name}.`);
        if (await this.#print(attempt, AbortSignal.any([this.#signal, stop.signal])))
          this.#fullyPrinted.add(attempt.number);
      });
    }
  }

  /**
   * Waits until all output is printed, however slow the reader is. Returns false if output of the final attempt is
   * missing, or is mixed with that of a requeued one.
   */
  async drain(): Promise<boolean> {
    await this.#queue;
    const last = this.#attempts.at(-1);
    if (last?.exitCode === 0 && this.#stdout?.isBehind === true) await this.#printAgain(last, this.#signal);
    return last === undefined || (this.#fullyPrinted.has(last.number) && this.#stdout !== null);
  }

  #isSuperseded({ number }: AttemptView): boolean {
    return this.#attempts
      .slice(0, -1)
      .some((other) => other.number === number && (other.state === 'cancelled' || other.state === 'lost'));
  }

  async #print(attempt: AttemptView, signal: AbortSignal): Promise<boolean> {
    const isComplete = await Promise.all([
      this.#printStream(attempt, 'stdout', signal),
      this.#printStream(attempt, 'stderr', signal),
    ]);
    return !isComplete.includes(false);
  }

  /** After a requeue or a restart, a file or pipe must not get the beginning of the output twice. */
  #stdoutOf(attempt: AttemptView): RepeatedOutput | null {
    const previous = this.#attempts
      .filter(({ number, startedAt }) => number < attempt.number && startedAt !== null)
      .pop();
    if (previous !== undefined && (previous.requeued === true || this.#nodeRestarted.aborted))
      this.#stdout?.startOver();
    else this.#stdout &&= new RepeatedOutput();
    return this.#stdout;
  }

  #printAgain(attempt: AttemptView, signal: AbortSignal): Promise<boolean> {
    this.#stdout = null;
    this.#context.note(
      `The command started over because ${this.#nodeRestarted.aborted ? 'the node restarted' : 'memory ran short'}, and printed something else. The output holds both runs; “skein logs ${this.#selector}” has only the last.`,
    );
    return this.#printStream(attempt, 'stdout', signal);
  }

  async #printStream(attempt: AttemptView, stream: 'stdout' | 'stderr', signal: AbortSignal): Promise<boolean> {
    const location = { selector: this.#selector, attempt: attempt.number, stream };
    const output = this.#context.world[stream];
    // Transcode only for a terminal: files and pipes get exactly the bytes that the task wrote.
    const transcoder = output.isTTY === true ? new OutputTranscoder() : null;
    const joined = stream === 'stdout' && transcoder === null ? this.#stdoutOf(attempt) : null;
    let isComplete = true;
    try {
      for await (const { bytes, chunk } of followLog(this.#context, {
        ...location,
        follow: true,
        hold: true,
        encoding: 'base64',
        signal,
      })) {
        const fresh = joined === null ? bytes : joined.next(bytes);
        if (fresh === null) return await this.#printAgain(attempt, signal);
        await writeAndFlush(output, (await transcoder?.next(fresh, chunk?.codePage)) ?? fresh);
        noteRemarks(this.#context, chunk);
        const missing = describeMissingOutput(chunk, stream);
        if (missing === '') continue;
        isComplete = false;
        this.#context.note(missing);
      }
      if (transcoder !== null) await writeAndFlush(output, await transcoder.end());
    } catch (error) {
      if (!signal.aborted) this.#context.note(`skein: ${english(this.#context.failureOf(error).message)}`);
      return false;
    }
    return isComplete;
  }
}
