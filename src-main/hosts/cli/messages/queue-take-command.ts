import { createReadStream } from 'node:fs';
import type { Queue, TakenMessage } from '../../../../shared/contract/queues.ts';
import { parseDuration } from '../../../../shared/domain/duration.ts';
import { FailureError } from '../../../../shared/domain/failure.ts';
import { parseIntegerOption } from '../../../../shared/domain/parse-integer.ts';
import { english } from '../../../../shared/language/message.ts';
import { catchUp } from '../../operations/resuming-link.ts';
import { takeMessages, type Delivery } from '../../operations/take-messages.ts';
import { usage, type CliContext } from '../cli-context.ts';
import { withConfirmedOutput, type ConfirmedOutput } from '../terminal/confirmed-output.ts';
import { exitCodes } from '../exit-codes.ts';
import { runForMessage } from '../child-processes/message-handler-process.ts';
import { reconnectorOf } from '../connection/reconnect.ts';
import { ReadWriteLock } from '../submit/read-write-lock.ts';
import { withWaitNotice } from '../terminal/wait-notice.ts';
import type { SkeinClient } from '../../../../shared/contract/client.ts';
import { listedMessagesMax } from '../../../../shared/domain/queue-limits.ts';
import { formatCountOf } from '../terminal/format.ts';

const jobsMax = 64;

export interface TakeFlags {
  readonly jobs?: string;
  readonly untilEmpty?: boolean;
  readonly timeout?: string;
}

interface Consumer {
  readonly context: CliContext;
  readonly queue: string;
  readonly output: ConfirmedOutput;
  /** Aborts when the consumer must stop. */
  readonly signal: AbortSignal;
}

/**
 * Consumes messages as fast as the command processes them. Each is acknowledged, or returned to the queue with the
 * reason.
 */
export async function takeFromQueue(context: CliContext, flags: TakeFlags, queue: string): Promise<number> {
  const jobs = parseIntegerOption('--jobs', flags.jobs, 1, jobsMax) ?? 1;
  const timeoutMs = flags.timeout === undefined ? undefined : parseDuration(flags.timeout, '--timeout');
  if (context.command === null && (jobs > 1 || (flags.timeout ?? flags.untilEmpty) !== undefined))
    context.note(
      'skein: --jobs, --timeout and --until-empty need a command. To print all messages: --until-empty -- cat',
    );
  return withConfirmedOutput(context, (output) => {
    const consumer = { context, queue, output, signal: output.signal };
    return context.command === null ? printOne(consumer) : runAll(consumer, jobs, timeoutMs, flags.untilEmpty === true);
  });
}

/** Once printing has started, errors are final: going on would print a second message. */
async function printOne(consumer: Consumer): Promise<number | undefined> {
  for await (const delivery of receiveMessages(consumer, true)) {
    if (!(await delivery.begin())) continue;
    const isPrinted = await print(consumer, delivery.message).catch(async (error: unknown) => {
      await delivery.settle({ type: 'back' });
      throw error;
    });
    const loss = await delivery.settle({ type: isPrinted ? 'done' : 'back' });
    if (loss !== null) throw new FailureError(loss);
    return isPrinted ? exitCodes.done : undefined;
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
  outer: Consumer,
  jobs: number,
  timeoutMs: number | undefined,
  endsWhenEmpty: boolean,
): Promise<number | undefined> {
  const ending = new AbortController();
  const consumer = { ...outer, signal: AbortSignal.any([outer.signal, ending.signal]) };
  const gate = new ReadWriteLock();
  const failedIds = new Set<number>();
  const onFailure = (id: number): void => {
    if (endsWhenEmpty) failedIds.add(id);
  };
  const work = async (isFirst: boolean): Promise<undefined> => {
    for await (const delivery of receiveMessages(consumer, isFirst))
      await gate.run(delivery.message.alone === true, () => runOne(consumer, delivery, timeoutMs, onFailure));
  };
  const parts: Promise<number | undefined>[] = Array.from({ length: jobs }, (_, at) => work(at === 0));
  if (endsWhenEmpty) parts.push(untilEmpty(consumer, failedIds));
  try {
    return await Promise.race(parts);
  } finally {
    ending.abort();
    await Promise.allSettled(parts);
  }
}

async function runOne(
  consumer: Consumer,
  delivery: Delivery,
  timeoutMs: number | undefined,
  onFailure: (id: number) => void,
): Promise<void> {
  const { context, queue, output } = consumer;
  const { message } = delivery;
  const { id, tries, mark } = message;
  const signal = AbortSignal.any([consumer.signal, delivery.lost]);
  if (signal.aborted || !(await delivery.begin({ guard: true }))) return;
  const outcome = await runForMessage(context, {
    message,
    output,
    signal,
    timeoutMs,
    variables: { SKEIN_QUEUE: queue, SKEIN_MESSAGE: String(id), SKEIN_TRY: String(tries) },
    guard: mark === undefined ? undefined : { mark, watch: (pid) => delivery.begin({ pid }) },
  });
  if (outcome.type === 'failed') onFailure(id);
  const loss = await delivery.settle(outcome);
  if (loss !== null) context.note(english(loss.message));
  else if (outcome.type === 'failed') context.note(`Message ${id} of “${queue}”: ${outcome.reason}`);
}

function receiveMessages({ context, queue, signal }: Consumer, showsWaitNotice: boolean): AsyncGenerator<Delivery> {
  const waiting = showsWaitNotice ? `Waiting for a message in “${queue}”. Add one with: skein queue put` : '';
  return withWaitNotice(context, waiting, takeMessages(reconnectorOf(context), { queue }, signal));
}

/** Waits until the queue is empty. Messages held by other consumers count, since they may be returned. */
function untilEmpty(consumer: Consumer, failedIds: ReadonlySet<number>): Promise<number> {
  const { context, queue, signal } = consumer;
  const isEmpty = (queues: readonly Queue[]): boolean =>
    queues.every(({ name, ready, taken, resting }) => name !== queue || ready + taken + resting === 0);
  return reconnectorOf(context).run(signal, async ({ client }, progress) => {
    for await (const { view } of await client.queues.watch(undefined, { signal })) {
      progress.hasBegun ||= !isEmpty(view.queues);
      if (!isEmpty(view.queues)) continue;
      // The view of a machine that has just started or woken up may be old.
      await catchUp(client, signal);
      const { queues } = (await client.queues.list(undefined, { signal })).view;
      if (!isEmpty(queues)) break;
      const hasFailures = failedIds.size > 0 && queues.some(({ name, failed }) => name === queue && failed > 0);
      return hasFailures ? reportGivenUp(consumer, client, failedIds) : exitCodes.done;
    }
    return undefined;
  });
}

/** A message that has failed here counts only if no later try, here or elsewhere, has succeeded. */
async function reportGivenUp(
  { context, queue, signal }: Consumer,
  client: Pick<SkeinClient, 'queues'>,
  failedIds: ReadonlySet<number>,
): Promise<number> {
  const { messages } = await client.queues.show({ queue, limit: listedMessagesMax }, { signal });
  const count = messages.filter(({ id, state }) => state === 'failed' && failedIds.has(id)).length;
  if (count === 0) return exitCodes.done;
  context.note(`${formatCountOf(count, 'message')} of “${queue}” failed. To try again: skein queue retry ${queue}`);
  return exitCodes.taskFailed;
}
