import { createReadStream } from 'node:fs';
import type { SkeinClient } from '../../../../shared/contract/client.ts';
import { pour, usage, type CliContext } from '../cli-context.ts';
import { exitCodes } from '../exit-codes.ts';
import { runForMessage } from '../message-command.ts';
import { notingWait } from '../wait-notice.ts';
import { spanWords } from '../words.ts';
import { untilInterrupted } from '../until-interrupted.ts';
import { parseDuration } from '../../../../shared/domain/duration.ts';
import { wholeNumber } from '../../../../shared/domain/whole-number.ts';

const jobsMax = 64;

export interface TakeFlags {
  readonly jobs?: string;
  readonly untilEmpty?: boolean;
  readonly timeout?: string;
}

/** Takes messages as fast as the command deals with them; each is done, or goes back with the reason. */
export async function takeFromQueue(context: CliContext, flags: TakeFlags, queue: string): Promise<number> {
  const jobs = wholeNumber('--jobs', flags.jobs, 1, jobsMax) ?? 1;
  const limitMs = flags.timeout === undefined ? null : parseDuration(flags.timeout, '--timeout');
  const { client } = await context.node();
  if (context.command === null) return takeOne(context, client, queue);
  const ending = new AbortController();
  await untilInterrupted(context, async (interrupted) => {
    const signal = AbortSignal.any([interrupted, ending.signal]);
    const programs = Array.from({ length: jobs }, (_, at) =>
      takeInTurn(context, client, { queue, limitMs, isFirst: at === 0 }, signal),
    );
    if (flags.untilEmpty === true) programs.push(untilEmpty(client, queue, signal).finally(() => ending.abort()));
    await Promise.all(programs);
  });
  return ending.signal.aborted ? exitCodes.done : exitCodes.interrupted;
}

const emptyWords = (queue: string): string => `Waiting for a message in “${queue}”. Add one with: skein queue put`;

async function takeOne(context: CliContext, client: SkeinClient, queue: string): Promise<number> {
  let code: number = exitCodes.interrupted;
  await untilInterrupted(context, async (signal) => {
    for await (const { id, token, body, file } of notingWait(
      context,
      emptyWords(queue),
      await client.queues.take({ queue }, { signal }),
    )) {
      if (file === undefined) {
        if (!context.outJson('QueueMessage', { id, body })) context.outRaw(body);
      } else if (!context.outJson('QueueMessage', { id, body, file })) {
        // Ending without a word gives it back.
        if (context.world.stdout.isTTY === true)
          throw usage(`message ${id} is too large for a terminal, or no text`, `skein queue take ${queue} > FILE`);
        for await (const part of createReadStream(file)) await pour(context.world.stdout, part as Buffer);
      }
      await client.queues.settle({ queue, id, token, outcome: { type: 'done' } });
      code = exitCodes.done;
      break;
    }
  });
  return code;
}

interface Work {
  readonly queue: string;
  /** One of the programs speaks for all. */
  readonly isFirst: boolean;
  /** For one message; null for as long as it takes. */
  readonly limitMs: number | null;
}

async function takeInTurn(
  context: CliContext,
  client: SkeinClient,
  { queue, limitMs, isFirst }: Work,
  signal: AbortSignal,
): Promise<void> {
  try {
    const messages = await client.queues.take({ queue }, { signal });
    for await (const { id, token, body, file, tries } of notingWait(
      context,
      isFirst ? emptyWords(queue) : '',
      messages,
    )) {
      const told = { SKEIN_QUEUE: queue, SKEIN_MESSAGE: String(id), SKEIN_TRY: String(tries) };
      const message = file === undefined ? body : createReadStream(file);
      const limit = limitMs === null ? signal : AbortSignal.any([signal, AbortSignal.timeout(limitMs)]);
      const problem = await runForMessage(context, message, told, limit);
      const reason = problem !== '' && limitMs !== null && limit.aborted ? `took over ${spanWords(limitMs)}` : problem;
      const outcome = signal.aborted
        ? ({ type: 'back' } as const)
        : reason === ''
          ? ({ type: 'done' } as const)
          : ({ type: 'failed', reason } as const);
      if (reason !== '' && !signal.aborted) context.note(`Message ${id} of “${queue}”: ${reason}`);
      await client.queues.settle({ queue, id, token, outcome });
    }
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}

/** Also what others have counts: it may come back. */
async function untilEmpty(client: SkeinClient, queue: string, signal: AbortSignal): Promise<void> {
  for await (const { view } of await client.queues.watch(undefined, { signal })) {
    const found = view.queues.find(({ name }) => name === queue);
    if (found === undefined || found.ready + found.taken + found.resting === 0) return;
  }
}
