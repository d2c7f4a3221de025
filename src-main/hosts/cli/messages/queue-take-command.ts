import { createReadStream } from 'node:fs';
import type { Queue, TakenMessage } from '../../../../shared/contract/queues.ts';
import { parseDuration } from '../../../../shared/domain/duration.ts';
import { FailureError } from '../../../../shared/domain/failure.ts';
import { parseIntegerOption } from '../../../../shared/domain/parse-integer.ts';
import { english } from '../../../../shared/language/message.ts';
import { catchUp } from '../../operations/resuming-link.ts';
import { removalHint, takeMessages, type Delivery } from '../../operations/take-messages.ts';
import { usage, type CliContext } from '../cli-context.ts';
import { withConfirmedOutput, type ConfirmedOutput } from '../terminal/confirmed-output.ts';
import { exitCodes } from '../exit-codes.ts';
import { runForMessage, type HandlerOutcome } from '../child-processes/message-handler-process.ts';
import { reconnectorOf } from '../connection/reconnect.ts';
import { ReadWriteLock } from '../submit/read-write-lock.ts';
import { withWaitNotice } from '../terminal/wait-notice.ts';
import type { SkeinClient } from '../../../../shared/contract/client.ts';
import { listedMessagesMax } from '../../../../shared/domain/queue-limits.ts';
import { formatCountOf } from '../terminal/format.ts';
import { endedWithNewline } from '../../../../shared/domain/message-text.ts';
import { readMessageText } from '../../operations/message-file.ts';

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
  const isTerminal = context.world.stdout.isTTY === true;
  if (context.format === 'json') {
    const text = file === undefined ? body : readMessageText(file);
    if (text === null) throw usage(`message ${id} is binary or too large for JSON`, `skein queue take ${queue} > FILE`);
    return output.print('QueueMessage', { id, body: text }, text);
  }
  if (file === undefined)
    return isTerminal ? output.print('QueueMessage', {}, body) : output.write(endedWithNewline(body));
  if (isTerminal)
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
  // Once a program is missing, no further message is begun. The commands that already run may finish.
  const taking = new AbortController();
  let exitCode: number | undefined;
  const work = async (isFirst: boolean): Promise<void> => {
    const signal = AbortSignal.any([consumer.signal, taking.signal]);
    for await (const delivery of receiveMessages({ ...consumer, signal }, isFirst))
      await gate.run(delivery.message.alone === true, async () => {
        const outcome = taking.signal.aborted ? null : await runOne(consumer, delivery, timeoutMs, onFailure);
        if (outcome?.type !== 'missing-program' || taking.signal.aborted) return;
        taking.abort();
        exitCode = outcome.exitCode;
        consumer.context.note(`skein: ${outcome.reason}`);
        const { id } = delivery.message;
        consumer.context.note(`  Message ${id} is back in “${consumer.queue}”. Install the program, and start again.`);
        if (outcome.hasStarted) consumer.context.note(`  ${removalHint(consumer.queue, id)}`);
      });
  };
  const workers = Array.from({ length: jobs }, (_, at) => work(at === 0));
  const parts: Promise<number | undefined>[] = [Promise.all(workers).then(() => undefined)];
  if (endsWhenEmpty) parts.push(untilEmpty(consumer, failedIds));
  try {
    return await Promise.race(parts).then((code) => exitCode ?? code);
  } finally {
    ending.abort();
    await Promise.allSettled([...workers, ...parts]);
  }
}

async function runOne(
  consumer: Consumer,
  delivery: Delivery,
  timeoutMs: number | undefined,
  onFailure: (id: number) => void,
): Promise<HandlerOutcome | null> {
  const { context, queue, output } = consumer;
  const { message } = delivery;
  const { id, tries, mark } = message;
  const signal = AbortSignal.any([consumer.signal, delivery.lost]);
  if (signal.aborted || !(await delivery.begin({ guard: true }))) return null;
  const outcome = await runForMessage(context, {
    message,
    output,
    signal,
    timeoutMs,
    variables: { SKEIN_QUEUE: queue, SKEIN_MESSAGE: String(id), SKEIN_TRY: String(tries) },
    guard: mark === undefined ? undefined : { mark, watch: (pid) => delivery.begin({ pid }) },
  });
  if (outcome.type === 'failed') onFailure(id);
  const loss = await delivery.settle(
    outcome.type === 'missing-program' ? { type: 'back', ...(outcome.hasStarted && { lacksProgram: true }) } : outcome,
  );
  if (loss !== null) context.note(english(loss.message));
  else if (outcome.type === 'failed') context.note(`Message ${id} of “${queue}”: ${outcome.reason}`);
  return outcome;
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
