import { isUtf8 } from 'node:buffer';
import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { Command } from 'commander';
import { formatIecSize } from '../../../../shared/domain/byte-sizes.ts';
import { quoteShellArgument } from '../../../../shared/domain/shell-quote.ts';
import { failureError } from '../../../../shared/domain/failure.ts';
import type { Queue, QueueMessage } from '../../../../shared/contract/queues.ts';
import { usage, type CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { parseDuration } from '../../../../shared/domain/duration.ts';
import { exitCodes } from '../exit-codes.ts';
import { sendLines, withEachLineHint } from '../arguments/input-lines.ts';
import { withStdinFile } from '../task-streams/standard-input.ts';
import { readingFile } from '../submit/unfinished-files.ts';
import { parseIntegerOption } from '../../../../shared/domain/parse-integer.ts';
import { formatTimeAgo } from '../terminal/format.ts';
import { takeFromQueue } from './queue-take-command.ts';
import { rulerFor } from '../terminal/text-width.ts';
import { defaultLimit } from '../terminal/list-limit.ts';
import { listedMessagesMax } from '../../../../shared/domain/queue-limits.ts';

/** The limits on what the node accepts in one call. */
const lineLimits = { lineBytesMax: 1_024 * 1_024, batchLinesMax: 64, batchBytesMax: 512 * 1_024 };
const textBytesMax = 16 * 1_024;
const bodyColumns = 60;

interface PutFlags {
  readonly priority?: string;
  readonly key?: string;
  readonly delay?: string;
  readonly retries?: string;
  readonly eachLine?: boolean;
  readonly file?: string;
}

const takeHelp = `
The command gets each message on standard input, and a line with its newline.
Exit code 0 means success. At 126 or 127, which report a missing program, the
message goes back to the queue and “take” exits.
`;

/** Adds `skein queue`, for work queues whose messages are retained until a consumer has processed them. */
export function addQueueCommands(program: Command, run: ActionFactory): void {
  const queue = program.command('queue').description('distribute messages to workers through queues');
  queue.command('list').alias('ls').description('list queues and their message counts').action(run(list));
  queue
    .command('put')
    .argument('<name>', 'queue name; created by the first message')
    .argument('[text]', 'message text; “-” reads it from standard input', '-')
    .description('add a message')
    .option('--each-line', 'add each line as a separate message as soon as it is read')
    .option('--file <path>', 'use a file as the message (any content, up to 1 GiB, as for standard input)')
    .option('--priority <n>', '0 to 9; higher priorities are delivered first')
    .option('--key <text>', 'deduplication key; later messages with the same key are ignored')
    .option('--delay <duration>', 'do not deliver the message until this time has passed')
    .option('--retries <n>', 'number of retries after a failure', '5')
    .action(run(put));
  queue
    .command('take')
    .argument('<name>', 'queue name')
    .description(
      'run a command for each message until Ctrl+C, and delete the message if it succeeds. Without a command, print the next message and delete it. Several machines can take from one queue',
    )
    .summary('process messages and delete them from the queue')
    .usage('NAME [options] [-- COMMAND…]')
    .option('--jobs <n>', 'number of messages to process at the same time', '1')
    .option('--until-empty', 'exit when the queue is empty; code 10 if one failed')
    .option('--timeout <duration>', 'stop a command that takes longer than this, and fail its message')
    .addHelpText('after', takeHelp)
    .action(run(takeFromQueue));
  queue
    .command('show')
    .argument('<name>', 'queue name')
    .description('list a queue’s messages, failed ones first')
    .option('--limit <n>', 'messages per state (20 on a terminal, otherwise all)')
    .action(run(show));
  queue
    .command('peek')
    .argument('<name>', 'queue name')
    .description('print the next message without removing it')
    .action(run(peek));
  queue
    .command('retry')
    .argument('<name>', 'queue name')
    .argument('[id...]', 'message ids (default: all failed messages)')
    .description('retry failed messages')
    .action(run(retry));
  queue
    .command('remove')
    .argument('<name>', 'queue name')
    .argument('<number>', 'message number, from skein queue show')
    .description('delete one message that is not being processed')
    .action(run(remove));
  queue
    .command('purge')
    .argument('<name>', 'queue name')
    .description('delete all of a queue’s messages that are not being processed')
    .option('--failed', 'delete only failed messages')
    .action(run(purge));
}

async function list(context: CliContext): Promise<number> {
  const { client } = await context.node();
  const frame = await client.queues.list();
  const { queues } = frame.view;
  await context.list('Queues', frame, queues, {
    headers: ['NAME', 'READY', 'TAKEN', 'RESTING', 'FAILED', 'DONE', 'WAITING PROGRAMS', 'SIZE'],
    rows: queues.map(({ name, ready, taken, resting, failed, done, waiting, bytes }) => [
      ...[name, ...[ready, taken, resting, failed, done, waiting].map(String), formatIecSize(bytes)],
    ]),
    names: queues.map(({ name }) => name),
    empty: 'No queues yet. The first message creates one: skein queue put NAME TEXT',
  });
  return exitCodes.done;
}

async function put(context: CliContext, flags: PutFlags, name: string, input: string): Promise<number> {
  const priority = parseIntegerOption('--priority', flags.priority, 0, 9) ?? 0;
  const retries = parseIntegerOption('--retries', flags.retries, 0, 100) ?? 5;
  const delayMs = flags.delay === undefined ? 0 : parseDuration(flags.delay, '--delay');
  if (flags.key !== undefined && flags.eachLine === true)
    throw usage('--key and --each-line cannot be used together', 'Every line would have the same key.');
  if (flags.file !== undefined && (flags.eachLine === true || input !== '-'))
    throw usage('--file cannot be used with a text or --each-line', 'The file is the whole message.');
  const { client } = await context.node();
  const more = { priority, retries, delayMs, key: flags.key ?? '' };
  const putOne = async (
    message: { readonly file: string } | { readonly body: string; readonly isLine?: true },
  ): Promise<number> => {
    const { count } = await client.queues.put({ queue: name, messages: [{ ...message, ...more }] });
    return reportAdded(context, name, count, 1);
  };
  const file = flags.file === undefined ? undefined : resolve(context.world.cwd, flags.file);
  if (file !== undefined) return readingFile(context, file, () => putOne({ file }));
  if (flags.eachLine === true) {
    let count = 0;
    await sendLines(context, input, lineLimits, {
      send({ queues }, lines) {
        // A batch is added whole or not at all.
        const added = queues.put({
          queue: name,
          messages: lines.map(({ text }) => ({ body: text, isLine: true, ...more })),
        });
        return lines.map(() => added);
      },
      accepted: () => (count += 1),
    });
    return reportAdded(context, name, count, count);
  }
  if (input !== '-') return putOne({ body: input, isLine: true });
  return withEachLineHint(context, (ended) =>
    withStdinFile(context, async ({ path, bytes }) => {
      ended();
      // Short text goes inline, so that the node need not read the file.
      const text = bytes <= textBytesMax ? await readFile(path) : null;
      return putOne(text !== null && isUtf8(text) ? { body: text.toString('utf8') } : { file: path });
    }),
  );
}

function reportAdded(context: CliContext, name: string, count: number, submitted: number): number {
  if (context.outJson('QueuePut', { queue: name, count })) return exitCodes.done;
  if (count === 0 && submitted > 0) context.note('Skipped: a message with this key was already added.');
  else context.note(`${count} ${count === 1 ? 'message' : 'messages'} added to “${name}”.`);
  return exitCodes.done;
}

async function show(context: CliContext, { limit }: { readonly limit?: string }, name: string): Promise<number> {
  const { client } = await context.node();
  const shown = await client.queues.show({
    queue: name,
    limit: parseIntegerOption('--limit', limit, 1, listedMessagesMax) ?? defaultLimit(context, 20, listedMessagesMax),
  });
  if (context.outJson('Queue', shown)) return exitCodes.done;
  const rank = ['failed', 'taken', 'ready', 'resting'];
  const messages = shown.messages.toSorted((left, right) => rank.indexOf(left.state) - rank.indexOf(right.state));
  context.out(formatQueueSummary(shown.queue));
  const rows = await Promise.all(messages.map((message) => rowOf(context, message)));
  const { columns = null } = context.world.stdout;
  await context.table(['ID', 'STATE', 'MESSAGE', 'TRIES', 'ADDED', 'WHY'], rows, columns);
  const { ready, taken, resting, failed } = shown.queue;
  const total = ready + taken + resting + failed;
  if (messages.length < total) context.note(`${messages.length} of ${total} messages; more with --limit ${total}.`);
  return exitCodes.done;
}

const formatQueueSummary = ({ name, ready, taken, resting, failed, done }: Queue): string =>
  `${name}: ${ready} ready, ${taken} taken, ${resting} resting, ${failed} failed, ${done} done`;

async function rowOf(context: CliContext, message: QueueMessage): Promise<readonly string[]> {
  const { id, state, taker, tries, triesMax, at, by, reason } = message;
  const where = taker === null ? state : `with ${taker.name}`;
  return [
    String(id),
    where,
    await previewBody(message),
    `${tries} of ${triesMax}`,
    `${formatTimeAgo(at, context.world.wall())} by ${by.name}`,
    reason,
  ];
}

/** The first line of a message, truncated, plus the size if the message is large. */
async function previewBody({ body, bytes }: QueueMessage): Promise<string> {
  const line = body.replace(/\n.*/s, '…');
  const short = (await rulerFor([line])).truncate(line, bodyColumns);
  return bytes === undefined ? short : `${short} (${formatIecSize(bytes)})`.trimStart();
}

async function peek(context: CliContext, _flags: object, name: string): Promise<number> {
  const { client } = await context.node();
  const { messages } = await client.queues.show({ queue: name, limit: listedMessagesMax });
  const next = messages
    .filter(({ state }) => state === 'ready')
    .toSorted((left, right) => right.priority - left.priority || left.id - right.id)[0];
  if (next === undefined) {
    context.note(`No message of “${name}” is ready.`);
    return exitCodes.notFound;
  }
  if (context.outJson('QueueMessage', next)) return exitCodes.done;
  // A script would take the preview for the message.
  if (next.bytes !== undefined && context.world.stdout.isTTY !== true)
    throw usage(
      `message ${next.id} is binary or too large to peek at`,
      `To get it and remove it: skein queue take ${name} > FILE`,
    );
  context.outRaw(next.bytes === undefined ? next.body : await previewBody(next));
  return exitCodes.done;
}

async function retry(context: CliContext, _flags: object, name: string, input: readonly string[]): Promise<number> {
  const ids = input.map((id) => parseIntegerOption('the id', id, 1, Number.MAX_SAFE_INTEGER) ?? 0);
  const { client } = await context.node();
  const { count } = await client.queues.retry({ queue: name, ...(ids.length === 0 ? {} : { ids }) });
  if (!context.outJson('QueueRetry', { queue: name, count }))
    context.note(`Retrying ${count} of the messages in “${name}”.`);
  return exitCodes.done;
}

async function remove(context: CliContext, _flags: object, name: string, input: string): Promise<number> {
  const id = parseIntegerOption('the number', input, 1, Number.MAX_SAFE_INTEGER) ?? 0;
  const { client } = await context.node();
  const { count } = await client.queues.remove({ queue: name, id });
  if (count === 0)
    throw failureError(
      'not-found',
      `“${name}” has no message ${id}, or a consumer is processing it.`,
      `See: skein queue show ${quoteShellArgument(name)}`,
    );
  if (!context.outJson('QueuePurge', { queue: name, count })) context.note(`Message ${id} deleted from “${name}”.`);
  return exitCodes.done;
}

async function purge(context: CliContext, { failed }: { readonly failed?: boolean }, name: string): Promise<number> {
  const { client } = await context.node();
  const { count } = await client.queues.purge({ queue: name, failedOnly: failed === true });
  if (!context.outJson('QueuePurge', { queue: name, count })) context.note(`${count} deleted from “${name}”.`);
  return exitCodes.done;
}
