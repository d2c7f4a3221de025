import { createReadStream } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { SkeinClient } from '../../../../shared/contract/client.ts';
import type { MessageOutcome, TakenMessage } from '../../../../shared/contract/queues.ts';
import { parseDuration } from '../../../../shared/domain/duration.ts';
import { wholeNumber } from '../../../../shared/domain/whole-number.ts';
import { usage, type CliContext } from '../cli-context.ts';
import { withConfirmedOutput, type ConfirmedOutput } from '../confirmed-output.ts';
import { exitCodes, isRetryable } from '../exit-codes.ts';
import { runForMessage } from '../message-command.ts';
import { acrossRestarts } from '../reconnect.ts';
import { SharedGate } from '../shared-gate.ts';
import { notingWait } from '../wait-notice.ts';

const jobsMax = 64;
/** How long a taker that is stopping waits for the answer to its last report. The node logs the report either way. */
const lastReportMs = 2_000;
const reportAgainMs = 500;

export interface TakeFlags {
  readonly jobs?: string;
  readonly untilEmpty?: boolean;
  readonly timeout?: string;
}

/** A taker on one connection to the node. */
interface Taker {
  readonly context: CliContext;
  readonly client: SkeinClient;
  readonly queue: string;
  readonly output: ConfirmedOutput;
  /** Aborts when it has to stop, also because the node is gone. */
  readonly signal: AbortSignal;
}

/** Takes messages as fast as the command deals with them; each is done, or goes back with the reason. */
export async function takeFromQueue(context: CliContext, flags: TakeFlags, queue: string): Promise<number> {
  const jobs = wholeNumber('--jobs', flags.jobs, 1, jobsMax) ?? 1;
  const timeoutMs = flags.timeout === undefined ? undefined : parseDuration(flags.timeout, '--timeout');
  return withConfirmedOutput(context, async (output) => {
    const end = await acrossRestarts(context, output.signal, (client, signal) => {
      const taker = { context, client, queue, output, signal };
      return context.command === null ? printOne(taker) : runAll(taker, jobs, timeoutMs, flags.untilEmpty === true);
    });
    if (typeof end === 'object') throw end.error;
    return end;
  });
}

/** Once a message is on its way out, an error is final: starting over after a restart would print a second one. */
async function printOne(taker: Taker): Promise<number | { readonly error: unknown } | undefined> {
  for await (const message of messagesFor(taker, true)) {
    let outcome: MessageOutcome = { type: 'back' };
    const { mark } = message;
    if (mark !== undefined && !(await begin(taker, message))) continue;
    try {
      try {
        if (await print(taker, message)) outcome = { type: 'done' };
      } finally {
        await settle(taker, message, outcome);
      }
      return outcome.type === 'done' ? exitCodes.done : undefined;
    } catch (error) {
      return { error };
    }
  }
  return undefined;
}

async function print({ context, queue, output }: Taker, { id, body, file }: TakenMessage): Promise<boolean> {
  if (file === undefined || context.format === 'json')
    return output.print('QueueMessage', { id, body, ...(file === undefined ? {} : { file }) }, body);
  if (context.world.stdout.isTTY === true)
    throw usage(`message ${id} is too large for a terminal, or no text`, `skein queue take ${queue} > FILE`);
  for await (const part of createReadStream(file)) if (!(await output.write(part as Buffer))) return false;
  return true;
}

async function runAll(
  connected: Taker,
  jobs: number,
  timeoutMs: number | undefined,
  endsWhenEmpty: boolean,
): Promise<number | undefined> {
  const ending = new AbortController();
  const taker = { ...connected, signal: AbortSignal.any([connected.signal, ending.signal]) };
  const gate = new SharedGate();
  const work = async (isFirst: boolean): Promise<undefined> => {
    for await (const message of messagesFor(taker, isFirst))
      await gate.run(message.alone === true, () => runOne(taker, message, timeoutMs));
  };
  const parts: Promise<number | undefined>[] = Array.from({ length: jobs }, (_, at) => work(at === 0));
  if (endsWhenEmpty) parts.push(untilEmpty(taker));
  try {
    return await Promise.race(parts);
  } finally {
    ending.abort();
    await Promise.allSettled(parts);
  }
}

async function runOne(taker: Taker, message: TakenMessage, timeoutMs: number | undefined): Promise<void> {
  const { context, queue, output, signal } = taker;
  const { id, tries, mark } = message;
  if (signal.aborted || (mark !== undefined && !(await begin(taker, message, { guard: true })))) return;
  const outcome = await runForMessage(context, {
    ...{ message, output, signal, timeoutMs },
    variables: { SKEIN_QUEUE: queue, SKEIN_MESSAGE: String(id), SKEIN_TRY: String(tries) },
    guard: mark === undefined ? undefined : { mark, watch: (pid) => begin(taker, message, { pid }) },
  });
  try {
    await settle(taker, message, outcome);
    if (outcome.type === 'failed') context.note(`Message ${id} of “${queue}”: ${outcome.reason}`);
  } catch (error) {
    const failure = context.failureOf(error);
    if (failure.code !== 'precondition-failed') throw error;
    context.note(failure.message);
  }
}

/**
 * Ends with `signal`, but never while the caller has a message: the node takes a subscription that ends with an unsettled message
 * for a taker that has died.
 */
async function* messagesFor(taker: Taker, notesWait: boolean): AsyncGenerator<TakenMessage> {
  const { context, client, queue, signal } = taker;
  const leaving = new AbortController();
  const leave = (): void => leaving.abort();
  const waiting = notesWait ? `Waiting for a message in “${queue}”. Add one with: skein queue put` : '';
  try {
    signal.throwIfAborted();
    signal.addEventListener('abort', leave);
    const messages = await client.queues.take({ queue, callsBegin: true }, { signal: leaving.signal });
    for await (const message of notingWait(context, waiting, messages)) {
      signal.removeEventListener('abort', leave);
      yield message;
      if (signal.aborted) return;
      signal.addEventListener('abort', leave);
    }
  } finally {
    signal.removeEventListener('abort', leave);
    leave();
  }
}

/** False if the message is no longer this taker's. */
async function begin(
  { context, client, queue, signal }: Taker,
  { id, token }: TakenMessage,
  process: { readonly guard?: boolean; readonly pid?: number } = {},
): Promise<boolean> {
  try {
    await client.queues.begin({ queue, id, token, ...process }, { signal });
    return true;
  } catch (error) {
    // Stopped while asking: the node may count it as begun, so the caller goes on to give it back.
    if (signal.aborted) return true;
    if (context.failureOf(error).code === 'precondition-failed') return false;
    throw error;
  }
}

/** Keeps trying while there is no majority: the node hands out nothing else until this message is settled. */
async function settle({ context, client, queue, signal }: Taker, { id, token }: TakenMessage, outcome: MessageOutcome) {
  const givingUp = new AbortController();
  const giveUpSoon = (): void => void setTimeout(() => givingUp.abort(), lastReportMs).unref();
  if (signal.aborted) giveUpSoon();
  signal.addEventListener('abort', giveUpSoon, { once: true });
  try {
    for (;;) {
      try {
        await client.queues.settle({ queue, id, token, outcome }, { signal: givingUp.signal });
        return;
      } catch (error) {
        const failure = context.failureOf(error);
        if (signal.aborted || !(isRetryable(failure) || failure.code === 'unknown-outcome')) throw error;
        await sleep(reportAgainMs);
      }
    }
  } finally {
    signal.removeEventListener('abort', giveUpSoon);
  }
}

/** Also what others have counts: it may come back. */
async function untilEmpty({ client, queue, signal }: Taker): Promise<number | undefined> {
  for await (const { view } of await client.queues.watch(undefined, { signal })) {
    const found = view.queues.find(({ name }) => name === queue);
    if (found === undefined || found.ready + found.taken + found.resting === 0) return exitCodes.done;
  }
  return undefined;
}
