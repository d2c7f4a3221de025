import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { FailureError, fail } from '../../../shared/domain/failure.ts';
import type { JobId, NodeId } from '../../../shared/domain/ids.ts';
import type { AttemptKey } from '../../core/tasks/commands.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import type { ByteStream, ByteStreams } from '../../ports/streams.ts';
import type { AttemptWork } from '../common/attempt-work.ts';
import { pause } from '../common/backoff.ts';
import { breakOnAbort, isRecord, malformed, StreamReader, writeMessage } from '../common/stream-messages.ts';
import { attemptKeyOf } from '../files/courier.ts';
import type { OutputFiles } from '../files/output-files.ts';
import type { Replica } from '../log/replica.ts';
import { FedInput } from './run/fed-input.ts';

const inputService = 'input';
const partBytesMax = 1_024 * 1_024;
/** One question waits this long for more input before it is asked again. */
const waitMs = 10_000;
const askAgainMs = 500;

export interface InputsOptions {
  readonly self: NodeId;
  /** A folder per job, removed when the job is forgotten. */
  readonly tailsHome: string;
  readonly replica: Replica;
  readonly outputFiles: OutputFiles;
  readonly streams: ByteStreams;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Part {
  readonly bytes: Uint8Array;
  readonly ended: boolean;
  /** Nobody is there to give it: this machine was started again since the job was submitted. */
  readonly gone: boolean;
}

const nothing: Part = { bytes: new Uint8Array(0), ended: false, gone: false };

/** Standard input that is given while a job runs: the mirror of its output. It lies with the submitter and is read by byte offset. */
export class Inputs {
  readonly #options: InputsOptions;
  readonly #fed = new Map<JobId, FedInput>();

  constructor(options: InputsOptions) {
    this.#options = options;
    options.streams.handle(inputService, (stream) => this.#serve(stream));
  }

  /** Asks whoever gives the input of a job of this machine for its parts; the input ends when they stop listening. */
  async *wanted(job: JobId, signal: AbortSignal): AsyncGenerator<number> {
    const input = this.#inputOf(job);
    if (input === null) throw new FailureError(fail('not-found', `Job ${job} takes no input here.`).failure);
    try {
      yield* input.wanted(signal);
    } finally {
      input.end();
      await this.#forgetEnded();
    }
  }

  async feed(job: JobId, part: { readonly offset: number; readonly bytes: Uint8Array; readonly ended: boolean }) {
    const input = this.#inputOf(job);
    // A job that is over reads no more.
    if (input === null) return;
    await input.add(part.offset, part.bytes);
    if (part.ended) input.end();
  }

  /**
   * The whole input for an attempt on this machine, wherever the submitter is, until `signal` aborts. Throws `not-found`
   * when whoever gave it is gone with what was not read yet.
   */
  async *of({ key, submitter }: AttemptWork, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    for (let offset = 0; !signal.aborted;) {
      const part = await this.#ask(key, submitter, offset, signal);
      if (part === null) {
        // The submitter may sleep for a moment.
        await pause(this.#options.clock, askAgainMs, signal);
        continue;
      }
      if (part.gone)
        throw new FailureError(fail('not-found', 'Its standard input is gone with the command that gave it.').failure);
      offset += part.bytes.length;
      if (part.bytes.length > 0) yield part.bytes;
      if (part.ended) return;
    }
  }

  async #ask(key: AttemptKey, submitter: NodeId, offset: number, signal: AbortSignal): Promise<Part | null> {
    if (submitter === this.#options.self) return this.#read(key.job, offset, signal);
    try {
      const stream = await this.#options.streams.open(submitter, inputService, { signal, timeoutMs: 5_000 });
      const release = breakOnAbort(stream, signal);
      try {
        await writeMessage(stream, { key, offset });
        await stream.closeWrite();
        return await partOf(new StreamReader(stream));
      } finally {
        release();
      }
    } catch (error) {
      if (!(error instanceof FailureError)) throw error;
      this.#options.logger.debug('input could not be fetched yet', { job: key.job, reason: error.failure.message });
      return null;
    }
  }

  async #read(job: JobId, offset: number, signal: AbortSignal): Promise<Part> {
    const input = this.#inputOf(job);
    if (input === null) return { ...nothing, ended: true };
    const enough = new AbortController();
    const cancel = this.#options.clock.setTimer(waitMs, () => enough.abort());
    await input.arrival(offset, AbortSignal.any([signal, enough.signal]));
    cancel();
    const { ended, bytes, attended } = input;
    if (offset >= bytes) return { ...nothing, ended, gone: !attended && enough.signal.aborted };
    const piece = await this.#options.outputFiles.read(input.path, offset, Math.min(partBytesMax, bytes - offset), 0);
    if (!piece.ok) throw new FailureError(piece.failure);
    return { ...nothing, bytes: piece.value.bytes, ended: ended && piece.value.nextOffset >= bytes };
  }

  async #serve(stream: ByteStream): Promise<void> {
    try {
      const message = await new StreamReader(stream).message(4_096);
      const key = isRecord(message) ? attemptKeyOf(message['key']) : null;
      const offset = isRecord(message) ? message['offset'] : null;
      if (key === null || typeof offset !== 'number' || !Number.isSafeInteger(offset) || offset < 0)
        throw malformed('a request for input that is none');
      const { replica } = this.#options;
      // The worker is often a moment ahead in the log: it asks again.
      if (!replica.hasReached(key)) throw malformed('a request ahead of the log');
      const attempt = replica
        .state()
        .tasks.task(key.job, key.index)
        ?.attempts.find((other) => other.token === key.token);
      if (attempt?.node !== stream.peer) throw malformed('a request for the input of an attempt that is not its own');
      const part = await this.#read(key.job, offset, new AbortController().signal);
      await writeMessage(stream, { ...part, bytes: part.bytes.length });
      await stream.write(part.bytes);
      await stream.closeWrite();
    } catch (error) {
      this.#options.logger.debug('a request for input failed', { peer: stream.peer, reason: String(error) });
      stream.abort('the request failed');
    }
  }

  /** Null for a job that is over, or is no job of this machine. */
  #inputOf(job: JobId): FedInput | null {
    const record = this.#options.replica.state().tasks.job(job);
    if (record === null || record.submitter !== this.#options.self || record.endedAt !== null) return null;
    const known = this.#fed.get(job);
    if (known !== undefined) return known;
    const input = new FedInput(join(this.#options.tailsHome, String(job), 'stdin'));
    this.#fed.set(job, input);
    return input;
  }

  async #forgetEnded(): Promise<void> {
    const { tasks } = this.#options.replica.state();
    for (const [job, input] of this.#fed) {
      if (tasks.job(job)?.endedAt === null) continue;
      this.#fed.delete(job);
      await rm(input.path, { force: true });
    }
  }
}

async function partOf(reader: StreamReader): Promise<Part> {
  const message = await reader.message(4_096);
  if (!isRecord(message)) throw malformed('no answer to a request for input');
  const { bytes: count, ended, gone } = message;
  if (typeof count !== 'number' || !Number.isSafeInteger(count) || count < 0 || count > partBytesMax)
    throw malformed('input without its length');
  const parts: Uint8Array[] = [];
  for await (const part of reader.bytes(count)) parts.push(part);
  return { bytes: Buffer.concat(parts), ended: ended === true, gone: gone === true };
}
