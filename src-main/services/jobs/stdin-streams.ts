import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { FailureError, fail } from '../../../shared/domain/failure.ts';
import type { JobId, NodeId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { AttemptKey } from '../../core/tasks/commands.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import type { ByteStream, ByteStreams } from '../../ports/streams.ts';
import type { AttemptWork } from '../common/attempt-work.ts';
import { pause } from '../common/backoff.ts';
import { breakOnAbort, isRecord, malformed, StreamReader, writeMessage } from '../common/stream-messages.ts';
import { parseAttemptKey } from '../files/results/result-uploader.ts';
import type { OutputFiles } from '../files/task-folders/output-files.ts';
import type { Replica } from '../replica/replica.ts';
import { StdinBuffer } from './run/stdin-buffer.ts';

const inputService = 'input';
const chunkBytesMax = 1_024 * 1_024;
/** How long one request waits for more input before it returns empty. */
const longPollMs = 10_000;
const retryMs = 500;

export interface StdinStreamsOptions {
  readonly self: NodeId;
  /** A folder per job, removed when the job is forgotten. */
  readonly tailsHome: string;
  readonly replica: Replica;
  readonly outputFiles: OutputFiles;
  readonly streams: ByteStreams;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface StdinChunk {
  readonly bytes: Uint8Array;
  readonly ended: boolean;
  /** The client that supplied the input is gone, because the submitter restarted after the job was submitted. */
  readonly gone: boolean;
}

const emptyChunk: StdinChunk = { bytes: new Uint8Array(0), ended: false, gone: false };

/**
 * Streams standard input to running jobs. The input is stored on the submitter, and workers read it by byte offset, as
 * with output in the other direction.
 */
export class StdinStreams {
  readonly #options: StdinStreamsOptions;
  readonly #buffers = new Map<JobId, StdinBuffer>();

  constructor(options: StdinStreamsOptions) {
    this.#options = options;
    options.streams.handle(inputService, (stream) => this.#serve(stream));
  }

  /**
   * Yields requests for more input to the client that feeds a local job. The input ends when the client stops
   * listening.
   */
  async *wanted(job: JobId, signal: AbortSignal): AsyncGenerator<number> {
    const input = this.#bufferFor(job);
    if (input === null) throw new FailureError(fail('not-found', msg('status.takesNoStdin', { job })).failure);
    try {
      yield* input.wanted(signal);
    } finally {
      input.end();
      await this.#forgetEnded();
    }
  }

  async feed(job: JobId, part: { readonly offset: number; readonly bytes: Uint8Array; readonly ended: boolean }) {
    const input = this.#bufferFor(job);
    // A job that has ended reads no more input.
    if (input === null) return;
    await input.add(part.offset, part.bytes);
    if (part.ended) input.end();
  }

  /**
   * Yields the whole standard input of an attempt on this machine, fetched from the submitter, until `signal` aborts.
   * Throws `not-found` if the feeding client is gone and unread input was lost with it.
   */
  async *of({ key, submitter }: AttemptWork, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    for (let offset = 0; !signal.aborted;) {
      const part = await this.#fetch(key, submitter, offset, signal);
      if (part === null) {
        // The submitter may be asleep briefly, so retry.
        await pause(this.#options.clock, retryMs, signal);
        continue;
      }
      if (part.gone) throw new FailureError(fail('not-found', msg('status.stdinClosed')).failure);
      offset += part.bytes.length;
      if (part.bytes.length > 0) yield part.bytes;
      if (part.ended) return;
    }
  }

  async #fetch(key: AttemptKey, submitter: NodeId, offset: number, signal: AbortSignal): Promise<StdinChunk | null> {
    if (submitter === this.#options.self) return this.#read(key.job, offset, signal);
    try {
      const stream = await this.#options.streams.open(submitter, inputService, { signal, timeoutMs: 5_000 });
      const release = breakOnAbort(stream, signal);
      try {
        await writeMessage(stream, { key, offset });
        await stream.closeWrite();
        return await readChunk(new StreamReader(stream));
      } finally {
        release();
      }
    } catch (error) {
      if (!(error instanceof FailureError)) throw error;
      this.#options.logger.debug('input could not be fetched yet', { job: key.job, reason: error.failure.message });
      return null;
    }
  }

  async #read(job: JobId, offset: number, signal: AbortSignal): Promise<StdinChunk> {
    const input = this.#bufferFor(job);
    if (input === null) return { ...emptyChunk, ended: true };
    const timeout = new AbortController();
    const cancel = this.#options.clock.setTimer(longPollMs, () => timeout.abort());
    await input.waitForData(offset, AbortSignal.any([signal, timeout.signal]));
    cancel();
    const { ended, bytes, hasHadSource: attended } = input;
    if (offset >= bytes) return { ...emptyChunk, ended, gone: !attended && timeout.signal.aborted };
    const piece = await this.#options.outputFiles.read(input.path, offset, Math.min(chunkBytesMax, bytes - offset), 0);
    if (!piece.ok) throw new FailureError(piece.failure);
    return { ...emptyChunk, bytes: piece.value.bytes, ended: ended && piece.value.nextOffset >= bytes };
  }

  async #serve(stream: ByteStream): Promise<void> {
    try {
      const message = await new StreamReader(stream).message(4_096);
      const key = isRecord(message) ? parseAttemptKey(message['key']) : null;
      const offset = isRecord(message) ? message['offset'] : null;
      if (key === null || typeof offset !== 'number' || !Number.isSafeInteger(offset) || offset < 0)
        throw malformed('a request for input that is none');
      const { replica } = this.#options;
      // The worker is often slightly ahead in the log; it will retry.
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

  /** Null if the job has ended or was submitted by another machine. */
  #bufferFor(job: JobId): StdinBuffer | null {
    const record = this.#options.replica.state().tasks.job(job);
    if (record === null || record.submitter !== this.#options.self || record.endedAt !== null) return null;
    const known = this.#buffers.get(job);
    if (known !== undefined) return known;
    const input = new StdinBuffer(join(this.#options.tailsHome, String(job), 'stdin'));
    this.#buffers.set(job, input);
    return input;
  }

  async #forgetEnded(): Promise<void> {
    const { tasks } = this.#options.replica.state();
    for (const [job, input] of this.#buffers) {
      if (tasks.job(job)?.endedAt === null) continue;
      this.#buffers.delete(job);
      await rm(input.path, { force: true });
    }
  }
}

async function readChunk(reader: StreamReader): Promise<StdinChunk> {
  const message = await reader.message(4_096);
  if (!isRecord(message)) throw malformed('no answer to a request for input');
  const { bytes: count, ended, gone } = message;
  if (typeof count !== 'number' || !Number.isSafeInteger(count) || count < 0 || count > chunkBytesMax)
    throw malformed('input without its length');
  const parts: Uint8Array[] = [];
  for await (const part of reader.bytes(count)) parts.push(part);
  return { bytes: Buffer.concat(parts), ended: ended === true, gone: gone === true };
}
