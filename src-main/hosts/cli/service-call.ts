import { request as httpRequest, type IncomingMessage } from 'node:http';
import type { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { callHeaders, callPath, timedOut } from '../../../shared/contract/service-calls.ts';
import { failureSchema } from '../../../shared/contract/base.ts';
import { FailureError, type Failure } from '../../../shared/domain/failure.ts';
import { encodeTarget } from '../call-target.ts';
import { pour, type CliContext } from './cli-context.ts';
import { controlPath, notRunning } from './control-path.ts';
import { exitCodes } from './exit-codes.ts';
import { givenInput } from './standard-input.ts';
import { readingStdin } from './unfinished-files.ts';

export interface CallWish {
  readonly name: string;
  readonly path: string;
  /** What to ask with; null: POST where there is an input, else GET. */
  readonly method: string | null;
  readonly passesInput: boolean;
  readonly headers: Readonly<Record<string, string>>;
}

/** Calls a service with standard input as the request, and writes its answer to standard output. Answers the exit code. */
export async function callService(context: CliContext, wish: CallWish): Promise<number> {
  const leaving = new AbortController();
  context.world.onInterrupt(() => leaving.abort());
  const input = wish.passesInput ? givenInput(context.world) : null;
  const sentAt = performance.now();
  let isAccepted = false;
  try {
    const answer = await ask(context, wish, input, leaving.signal);
    if (answer.headers[callHeaders.failure] !== undefined) throw new FailureError(await failureIn(answer));
    try {
      for await (const bytes of answer as AsyncIterable<Buffer>) await pour(context.world.stdout, bytes);
    } catch (cause) {
      if (leaving.signal.aborted) throw interrupted();
      const timeoutMs = Number(wish.headers[callHeaders.timeoutMs]);
      const isLate = timeoutMs > 0 && performance.now() - sentAt >= timeoutMs;
      throw new FailureError(isLate ? timedOut(timeoutMs) : brokenOff, { cause });
    }
    const commandExit = answer.headers[callHeaders.exitCode] ?? answer.trailers[callHeaders.exitCode];
    if (commandExit !== undefined) return Number(commandExit);
    const status = answer.statusCode ?? 0;
    isAccepted = status < 400;
    if (isAccepted) return exitCodes.done;
    context.note(`“${wish.name}” answered ${status} ${answer.statusMessage ?? ''}`.trimEnd());
    return exitCodes.error;
  } finally {
    // A web server may accept an upload before it has read it. In every other case nobody needs the rest of the input.
    if (!isAccepted) input?.destroy();
  }
}

async function ask(
  context: CliContext,
  wish: CallWish,
  input: Readable | null,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  const isChunked = input !== null && wish.headers['content-length'] === undefined;
  const outgoing = httpRequest({
    socketPath: await controlPath(context.home),
    method: wish.method ?? (input === null ? 'GET' : 'POST'),
    path: `${callPath}${encodeURIComponent(wish.name)}${encodeTarget(wish.path)}`,
    headers: {
      ...wish.headers,
      ...(isChunked ? { 'transfer-encoding': 'chunked' } : {}),
      host: 'localhost',
      te: 'trailers',
    },
    signal,
  });
  return new Promise((resolve, reject) => {
    outgoing.once('response', resolve);
    outgoing.on('error', (error) => reject(signal.aborted ? interrupted() : notRunning(context.home, error)));
    if (input === null) return void outgoing.end();
    // The call, and its deadline, start even while the input is silent.
    outgoing.flushHeaders();
    // Without effect once there is an answer: a program need not read everything.
    readingStdin(context, () => pipeline(input, outgoing)).catch(reject);
  });
}

async function failureIn(answer: IncomingMessage): Promise<Failure> {
  const parts: Buffer[] = [];
  for await (const part of answer as AsyncIterable<Buffer>) parts.push(part);
  const { error } = JSON.parse(Buffer.concat(parts).toString('utf8')) as { readonly error: unknown };
  const { code, message, hint } = failureSchema.parse(error);
  return hint === undefined ? { code, message } : { code, message, hint };
}

const interrupted = (): FailureError => new FailureError({ code: 'cancelled', message: 'the call was given up' });

const brokenOff: Failure = {
  code: 'peer-unreachable',
  message: 'the answer broke off before its end',
  hint: 'See who offers the service now: skein services',
};
