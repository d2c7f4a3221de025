import { createReadStream } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { SkeinClient } from '../../../../shared/contract/client.ts';
import type { MessageOutcome, TakenMessage } from '../../../../shared/contract/queues.ts';
import { parseDuration } from '../../../../shared/domain/duration.ts';
import { parseIntegerOption } from '../../../../shared/domain/parse-integer.ts';
import { english } from '../../../../shared/language/message.ts';
import { usage, type CliContext } from '../cli-context.ts';
import { withConfirmedOutput, type ConfirmedOutput } from '../confirmed-output.ts';
import { exitCodes, isRetryable } from '../exit-codes.ts';
import { runForMessage } from '../message-handler-process.ts';
import { acrossRestarts } from '../reconnect.ts';
import { ReadWriteLock } from '../read-write-lock.ts';
import { withWaitNotice } from '../wait-notice.ts';

const jobsMax = 64;
/** How long a stopping consumer waits for the response to its last report. The node logs the report either way. */
const lastReportMs = 2_000;
const reportRetryMs = 500;

export interface TakeFlags {
  readonly jobs?: string;
  readonly untilEmpty?: boolean;
  readonly timeout?: string;
}

/** A queue consumer on one connection to the node. */
interface Consumer {
  readonly context: CliContext;
  readonly client: SkeinClient;
  readonly queue: string;
  readonly output: ConfirmedOutput;
  /** Aborts when the consumer must stop, including when the node is gone. */
  readonly signal: AbortSignal;
}

/**
 * Consumes messages as fast as the command processes them. Each is acknowledged, or returned to the queue with the
 * reason.
 */
export async function takeFromQueue(context: CliContext, flags: TakeFlags, queue: string): Promise<number> {
  const jobs = parseIntegerOption('--jobs', flags.jobs, 1, jobsMax) ?? 1;
  const timeoutMs = flags.timeout === undefined ? undefined : parseDuration(flags.timeout, '--timeout');
  return withConfirmedOutput(context, async (output) => {
    const end = await acrossRestarts(context, output.signal, (client, signal) => {
      const consumer = { context, client, queue, output, signal };
      return context.command === null
        ? printOne(consumer)
        : runAll(consumer, jobs, timeoutMs, flags.untilEmpty === true);
    });
    if (typeof end === 'object') throw end.error;
    return end;
  });
}

/**
 * Prints one message. Once printing has started, errors are final: retrying after a node restart would print a second
 * message.
 */
async function printOne(consumer: Consumer): Promise<number | { readonly error: unknown } | undefined> {
  for await (const message of receiveMessages(consumer, true)) {
    let outcome: MessageOutcome = { type: 'back' };
    const { mark } = message;
    if (mark !== undefined && !(await markStarted(consumer, message))) continue;
    try {
      try {
        if (await print(consumer, message)) outcome = { type: 'done' };
      } finally {
        await settle(consumer, message, outcome);
      }
      return outcome.type === 'done' ? exitCodes.done : undefined;
    } catch (error) {
      return { error };
    }
  }
  return undefined;
}

async function print({ context, queue, output }: Consumer, { id, body, file }: TakenMessage): Promise<boolean> {
  if (file === undefined || context.format === 'json')
    return output.print('QueueMessage', { id, body, ...(file === undefined ? {} : { file }) }, body);
  if (context.world.stdout.isTTY === true)
    throw usage(`message ${id} is binary or too large for a terminal`, `skein queue take ${queue} > FILE`);
  for await (const part of createReadStream(file)) if (!(await output.write(part as Buffer))) return false;
  return true;
}

async function runAll(
  connected: Consumer,
  jobs: number,
  timeoutMs: number | undefined,
  endsWhenEmpty: boolean,
): Promise<number | undefined> {
  const ending = new AbortController();
  const consumer = { ...connected, signal: AbortSignal.any([connected.signal, ending.signal]) };
  const gate = new ReadWriteLock();
  const work = async (isFirst: boolean): Promise<undefined> => {
    for await (const message of receiveMessages(consumer, isFirst))
      await gate.run(message.alone === true, () => runOne(consumer, message, timeoutMs));
  };
  const parts: Promise<number | undefined>[] = Array.from({ length: jobs }, (_, at) => work(at === 0));
  if (endsWhenEmpty) parts.push(untilEmpty(consumer));
  try {
    return await Promise.race(parts);
  } finally {
    ending.abort();
    await Promise.allSettled(parts);
  }
}

async function runOne(consumer: Consumer, message: TakenMessage, timeoutMs: number | undefined): Promise<void> {
  const { context, queue, output, signal } = consumer;
  const { id, tries, mark } = message;
  if (signal.aborted || (mark !== undefined && !(await markStarted(consumer, message, { guard: true })))) return;
  const outcome = await runForMessage(context, {
    ...{ message, output, signal, timeoutMs },
    variables: { SKEIN_QUEUE: queue, SKEIN_MESSAGE: String(id), SKEIN_TRY: String(tries) },
    guard: mark === undefined ? undefined : { mark, watch: (pid) => markStarted(consumer, message, { pid }) },
  });
  try {
    await settle(consumer, message, outcome);
    if (outcome.type === 'failed') context.note(`Message ${id} of “${queue}”: ${outcome.reason}`);
  } catch (error) {
    const failure = context.failureOf(error);
    if (failure.code !== 'precondition-failed') throw error;
    context.note(english(failure.message));
  }
}

/**
 * Yields messages until `signal` aborts, but never unsubscribes while the caller holds a message: the node treats a
 * subscription that ends with an unsettled message as a crashed consumer.
 */
async function* receiveMessages(consumer: Consumer, showsWaitNotice: boolean): AsyncGenerator<TakenMessage> {
  const { context, client, queue, signal } = consumer;
  const subscription = new AbortController();
  const unsubscribe = (): void => subscription.abort();
  const waiting = showsWaitNotice ? `Waiting for a message in “${queue}”. Add one with: skein queue put` : '';
  try {
    signal.throwIfAborted();
    signal.addEventListener('abort', unsubscribe);
    const messages = await client.queues.take({ queue, callsBegin: true }, { signal: subscription.signal });
    for await (const message of withWaitNotice(context, waiting, messages)) {
      signal.removeEventListener('abort', unsubscribe);
      yield message;
      if (signal.aborted) return;
      signal.addEventListener('abort', unsubscribe);
    }
  } finally {
    signal.removeEventListener('abort', unsubscribe);
    unsubscribe();
  }
}

/** Tells the node that processing has started. Returns false if the message is no longer assigned to this consumer. */
async function markStarted(
  { context, client, queue, signal }: Consumer,
  { id, token }: TakenMessage,
  process: { readonly guard?: boolean; readonly pid?: number } = {},
): Promise<boolean> {
  try {
    await client.queues.begin({ queue, id, token, ...process }, { signal });
    return true;
  } catch (error) {
    // Aborted during the call: the node may count the message as started, so the caller continues and returns it to the
    // queue.
    if (signal.aborted) return true;
    if (context.failureOf(error).code === 'precondition-failed') return false;
    throw error;
  }
}

/**
 * Reports a message's outcome, retrying while there is no majority: the node delivers nothing else until this message
 * is settled.
 */
async function settle(
  { context, client, queue, signal }: Consumer,
  { id, token }: TakenMessage,
  outcome: MessageOutcome,
) {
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
        await sleep(reportRetryMs);
      }
    }
  } finally {
    signal.removeEventListener('abort', giveUpSoon);
  }
}

/** Waits until the queue is empty. Messages held by other consumers count, since they may be returned. */
async function untilEmpty({ client, queue, signal }: Consumer): Promise<number | undefined> {
  for await (const { view } of await client.queues.watch(undefined, { signal })) {
    const found = view.queues.find(({ name }) => name === queue);
    if (found === undefined || found.ready + found.taken + found.resting === 0) return exitCodes.done;
  }
  return undefined;
}
