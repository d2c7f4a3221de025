import type { Command } from 'commander';
import type { SkeinClient } from '../../../../shared/contract/client.ts';
import type { TopicEvent } from '../../../../shared/contract/topics.ts';
import { topicOrders, topicOrderLabels } from '../../../../shared/domain/topic-order.ts';
import { english } from '../../../../shared/language/message.ts';
import type { CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { parseDuration } from '../../../../shared/domain/duration.ts';
import { parseIntegerOption } from '../../../../shared/domain/parse-integer.ts';
import { withConfirmedOutput } from '../terminal/confirmed-output.ts';
import { exitCodes } from '../exit-codes.ts';
import { sendLines, withEachLineHint } from '../arguments/input-lines.ts';
import { parseChoice } from '../arguments/option-values.ts';
import { resumingClient } from '../connection/reconnect.ts';
import { readStdin } from '../task-streams/standard-input.ts';
import { formatCountOf, formatTimeAgo } from '../terminal/format.ts';

const bodyBytesMax = 12_000;
/**
 * Larger batches would outrun the subscribers. A line that the node may refuse as too large is sent alone, so that no
 * later line has gone out by then.
 */
const lineLimits = { lineBytesMax: bodyBytesMax, batchLinesMax: 16, batchBytesMax: 9_000 };

const help = `
Ordering guarantees:
${topicOrders.map((order) => `  ${order.padEnd(8)}${english(topicOrderLabels[order])}${order === 'total' ? ', which needs a majority' : ''}`).join('\n')}
`;

/** Adds `skein topic`, for publishing and subscribing to text messages. */
export function addTopicCommands(program: Command, run: ActionFactory): void {
  const topic = program.command('topic').description('publish and subscribe to topics');
  topic.command('list').alias('ls').description('list recently active topics').action(run(list));
  topic
    .command('pub')
    .argument('<name>', 'topic name')
    .argument('[text]', 'message text; “-” reads it from standard input', '-')
    .description('publish a message to all subscribers')
    .option('--each-line', 'publish each line as a separate message as soon as it is read')
    .option('--order <order>', `ordering guarantee: ${topicOrders.join(', ')}`, 'sender')
    .addHelpText('after', help)
    .action(run(publish));
  topic
    .command('sub')
    .argument('<name>', 'topic name')
    .description('print messages, one per line, until Ctrl+C')
    .option('--prefix', 'follow every topic that starts with this name, and print each message’s topic first')
    .option('--since <duration>', 'also print retained messages from this long ago')
    .option('--from <number>', 'also print messages starting at this number (--json shows the numbers)')
    .action(run(subscribe));
}

async function list(context: CliContext): Promise<number> {
  const { client } = await context.node();
  const frame = await client.topics.list();
  const { topics } = frame.view;
  const now = context.world.wall();
  await context.list('Topics', frame, topics, {
    headers: ['NAME', 'ORDER', 'KEPT', 'A MINUTE', 'LAST'],
    rows: topics.map(({ name, order, kept, perMinute, lastAt, lastBy }) => [
      ...[name, order, String(kept), String(perMinute), `${formatTimeAgo(lastAt, now)} by ${lastBy.name}`],
    ]),
    names: topics.map(({ name }) => name),
    empty: 'No recent messages. Publish one: skein topic pub NAME TEXT',
  });
  return exitCodes.done;
}

async function publish(
  context: CliContext,
  flags: { readonly order: string; readonly eachLine?: boolean },
  name: string,
  input: string,
): Promise<number> {
  const order = parseChoice('--order', flags.order, topicOrders);
  const post = (client: SkeinClient, body: string) => client.topics.publish({ topic: name, body, order });
  const report = (receipt: { readonly number: number }) => context.outJson('TopicPost', { topic: name, ...receipt });
  if (flags.eachLine === true) {
    // The log may choose proposals that are open at the same time in any order.
    const limits = order === 'total' ? { ...lineLimits, batchLinesMax: 1 } : lineLimits;
    await sendLines(context, input, limits, {
      send: (client, lines) => lines.map(({ text }) => post(client, text)),
      accepted: report,
    });
    return exitCodes.done;
  }
  const read = async () => (await readStdin(context, 'the text', bodyBytesMax)).replace(/\r?\n$/, '');
  const body = input === '-' ? await withEachLineHint(context, read) : input;
  report(await post((await context.node()).client, body));
  return exitCodes.done;
}

interface SubscribeFlags {
  readonly prefix?: boolean;
  readonly since?: string;
  readonly from?: string;
}

async function subscribe(context: CliContext, flags: SubscribeFlags, name: string): Promise<number> {
  const sinceMs = flags.since === undefined ? 0 : parseDuration(flags.since, '--since');
  const from = parseIntegerOption('--from', flags.from, 0, Number.MAX_SAFE_INTEGER);
  const subject = flags.prefix === true ? `topics that start with “${name}”` : `“${name}”`;
  return withConfirmedOutput(context, async ({ signal, print }) => {
    for await (const event of await resumingClient(context).topics.subscribe(
      { topic: name, prefix: flags.prefix, sinceMs, from },
      { signal },
    )) {
      if (event.type === 'listening') context.note(`Listening to ${subject}. Press Ctrl+C to stop.`);
      else if (event.type === 'missed') {
        if (!context.outJson('TopicNews', event)) context.note(formatMissed(event));
      } else {
        const { source: _source, cursor: _cursor, ...post } = event;
        if (!(await print('TopicNews', post, formatPost(event)))) break;
      }
    }
    return undefined;
  });
}

const formatPost = ({ topic, sender, body }: Extract<TopicEvent, { type: 'post' }>): string =>
  `${topic === undefined ? '' : `${topic}\t`}${sender.name}\t${body.replaceAll('\n', '\\n')}`;

function formatMissed({ topic, sender, count, isUpperBound }: Extract<TopicEvent, { type: 'missed' }>): string {
  const amount = `${isUpperBound === true ? 'up to ' : ''}${formatCountOf(count, 'message')}`;
  const origin = `${sender === null ? '' : ` from ${sender.name}`}${topic === undefined ? '' : ` on “${topic}”`}`;
  return `Missed ${amount}${origin}: no longer available.`;
}
