import { isUtf8 } from 'node:buffer';
import type { SkeinClient } from '../../../../shared/contract/client.ts';
import { FailureError, isInterruption, failureError } from '../../../../shared/domain/failure.ts';
import { english } from '../../../../shared/language/message.ts';
import { usage, type CliContext } from '../cli-context.ts';
import { formatCountOf } from '../terminal/format.ts';
import { reconnectorOf } from '../connection/reconnect.ts';
import { readingStdin } from '../submit/unfinished-files.ts';
import { catchUp } from '../../operations/resuming-link.ts';

const newline = 0x0a;
const hintAfterMs = 3_000;

interface InputLine {
  /** The 1-based line number, counting empty lines. */
  readonly number: number;
  readonly text: string;
}

type Send = (client: SkeinClient, texts: readonly string[]) => Promise<void>;

interface LineOptions {
  /** Whether sending a batch twice has the effect of sending it once. */
  readonly isIdempotent?: boolean;
  readonly lineBytesMax: number;
  /** Limits per batch; a single line may exceed `batchBytesMax`. */
  readonly batchLinesMax?: number;
  readonly batchBytesMax?: number;
}

/**
 * Sends each non-empty line of `argument`, or of standard input for `-`, as soon as it is complete. Lines that arrive
 * together form one batch, and reading pauses until the batch is sent. After an outage, a batch is resent only if
 * it cannot arrive twice. Otherwise the input goes on, and the command fails at its end.
 */
export function sendLines(context: CliContext, argument: string, options: LineOptions, send: Send): Promise<void> {
  if (argument !== '-') return sendBatches(context, lineBatches([argument], options), options, send);
  const input = context.world.stdin as AsyncIterable<Buffer | string>;
  return readingStdin(context, () => sendBatches(context, lineBatches(input, options), options, send));
}

async function sendBatches(
  context: CliContext,
  batches: AsyncGenerator<readonly InputLine[], undefined>,
  { isIdempotent = false }: LineOptions,
  send: Send,
): Promise<void> {
  let batch: readonly InputLine[] | undefined;
  let sentThrough = 0;
  let unconfirmed = 0;
  const { signal } = new AbortController();
  const next = (): Promise<IteratorResult<readonly InputLine[], undefined> | Error> =>
    batches.next().catch((error: unknown) => error as Error);
  try {
    // Errors that must end the command are returned rather than thrown.
    const end = await reconnectorOf(context).run(signal, async ({ client, lost }) => {
      for (;;) {
        if (batch === undefined) {
          const read = await next();
          if (read instanceof Error || read.done === true) return read;
          batch = read.value;
        }
        try {
          await send(
            client,
            batch.map(({ text }) => text),
          );
        } catch (error) {
          const { code } = context.failureOf(error);
          const mayArriveTwice = isInterruption(code) && !isIdempotent;
          if (lost.aborted && !mayArriveTwice) return undefined;
          if (sentThrough === 0 || !(code === 'no-coordinator' || isInterruption(code))) return error as Error;
          if (mayArriveTwice) {
            const first = batch[0]?.number;
            const last = batch.at(-1)?.number ?? sentThrough;
            const lines = first === last ? `Line ${last}` : `Lines ${first} to ${last}`;
            context.note(`${lines} may or may not arrive, and will not be sent again.`);
            unconfirmed += batch.length;
            sentThrough = last;
            batch = undefined;
          }
          await reconnectorOf(context).retry(signal, (node) => catchUp(node.client, signal));
          return undefined;
        }
        sentThrough = batch.at(-1)?.number ?? sentThrough;
        batch = undefined;
      }
    });
    if (end instanceof Error) throw end;
  } catch (error) {
    if (sentThrough === 0) throw error;
    const failure = context.failureOf(error);
    const hint = `The input was sent up to and including line ${sentThrough}. ${english(failure.hint) ?? ''}`.trimEnd();
    throw new FailureError({ ...failure, hint });
  } finally {
    await batches.return(undefined);
  }
  if (unconfirmed === 0) return;
  const message = `${formatCountOf(unconfirmed, 'line')} may not have arrived`;
  throw failureError('unknown-outcome', message, 'All other lines were sent.');
}

async function* lineBatches(
  input: AsyncIterable<Buffer | string> | Iterable<string>,
  { lineBytesMax, batchLinesMax = 1, batchBytesMax = Infinity }: LineOptions,
): AsyncGenerator<readonly InputLine[], undefined> {
  let number = 0;
  let rest = Buffer.alloc(0);
  const tooLong = () => usage(`line ${number + 1} is too long`, `A line may have ${lineBytesMax} bytes.`);
  // Checks a whole chunk before any of it is sent, so that a short input with a bad line sends nothing.
  const batchesOf = (chunk: Buffer): InputLine[][] => {
    const batches: InputLine[][] = [];
    let bytes = 0;
    rest = Buffer.concat([rest, chunk]);
    for (let end = rest.indexOf(newline); end >= 0; end = rest.indexOf(newline)) {
      const line = rest.subarray(0, rest[end - 1] === 0x0d ? end - 1 : end);
      rest = rest.subarray(end + 1);
      if (line.length > lineBytesMax) throw tooLong();
      number += 1;
      if (!isUtf8(line))
        throw usage(`line ${number} is not UTF-8 text`, 'Convert the input first, such as with iconv.');
      if (line.length === 0) continue;
      bytes += line.length;
      if ((batches.at(-1)?.length ?? Infinity) >= batchLinesMax || bytes > batchBytesMax) {
        batches.push([]);
        bytes = line.length;
      }
      batches.at(-1)?.push({ number, text: line.toString('utf8') });
    }
    // Allow one extra byte for the carriage return of a CRLF line ending.
    if (rest.length > lineBytesMax + 1) throw tooLong();
    return batches;
  };
  for await (const chunk of input) yield* batchesOf(Buffer.from(chunk));
  yield* batchesOf(Buffer.of(newline));
  return undefined;
}

/** Runs `read`, which waits for the end of standard input, and suggests `--each-line` if a pipe stays open, as from `tail -f`. */
export async function withEachLineHint<Value>(context: CliContext, read: (ended: () => void) => Promise<Value>) {
  const hint = 'Waiting for the end of the input, to send all of it as one. To send each line as it comes: --each-line';
  const isPipe = context.world.stdinKind === 'pipe' || context.world.stdinKind === 'socket';
  const timer = isPipe ? setTimeout(() => context.note(hint), hintAfterMs) : undefined;
  const ended = (): void => clearTimeout(timer);
  return read(ended).finally(ended);
}
