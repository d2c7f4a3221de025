import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import type { Command } from 'commander';
import { backoffMs } from '../../../../shared/domain/backoff.ts';
import { quoteShellArgument } from '../../../../shared/domain/shell-quote.ts';
import { formatIecSize } from '../../../../shared/domain/byte-sizes.ts';
import type { SkeinClient } from '../../../../shared/contract/client.ts';
import type { MailMessage } from '../../../../shared/contract/mail.ts';
import { failureError } from '../../../../shared/domain/failure.ts';
import { usage, type CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { withConfirmedOutput, type ConfirmedOutput } from '../terminal/confirmed-output.ts';
import { exitCodes } from '../exit-codes.ts';
import { sendLines, withEachLineHint, type InputLine } from '../arguments/input-lines.ts';
import { runForMessage, type HandlerOutcome } from '../child-processes/message-handler-process.ts';
import { reconnectorOf } from '../connection/reconnect.ts';
import { readStdin } from '../task-streams/standard-input.ts';
import { untilInterrupted } from '../terminal/until-interrupted.ts';
import { parseIntegerOption } from '../../../../shared/domain/parse-integer.ts';
import { formatTimeAgo, formatCountOf } from '../terminal/format.ts';

const inputBytesMax = 256 * 1_024;
/** A line that the node may refuse as too long is sent alone, so that no later line has gone out by then. */
const lineOptions = { lineBytesMax: inputBytesMax, batchLinesMax: 128, batchBytesMax: 64 * 1_024, isIdempotent: true };
/** The backoff before retrying a message on which the command failed. */
const handlerRetry = { firstMs: 1_000, longestMs: 60_000 };

const sendHelp = `
Exit code 0 means that the message is stored on the other machine. Exit code 8
means that it cannot be delivered yet: it stays in the outbox and is sent
automatically, unless you withdraw it.
`;

const readHelp = `
Prints each message on one line after its sender’s name, then deletes it.
With a command, each message is passed on standard input and is deleted only if
the command exits with 0. The command also gets SKEIN_MAILBOX, SKEIN_FROM and
SKEIN_MESSAGE.
`;

/** Adds `skein mail`, for durable messages addressed to a mailbox on one machine. */
export function addMailCommands(program: Command, run: ActionFactory): void {
  const mail = program.command('mail').description('send messages to a mailbox on one machine');
  mail
    .command('send')
    .argument('<machine>', 'machine name or id')
    .argument('<box>', 'mailbox name; created by the first message')
    .argument('[text]', 'message text; “-” reads it from standard input', '-')
    .description('send a message and confirm its delivery')
    .option('--each-line', 'send each line as a separate message as soon as it is read')
    .option('--key <text>', 'deduplication key; later messages with the same key are ignored')
    .option('--wait', 'wait until the message is delivered, even if the machine is offline')
    .addHelpText('after', sendHelp)
    .action(run(send));
  mail
    .command('read')
    .argument('<box>', 'mailbox name')
    .description('read and delete the messages in a mailbox on this machine')
    .usage('BOX [options] [-- COMMAND…]')
    .option('--follow', 'keep reading new messages until Ctrl+C')
    .addHelpText('after', readHelp)
    .action(run(read));
  mail.command('list').alias('ls').description('list this machine’s mailboxes that contain messages').action(run(list));
  mail
    .command('peek')
    .argument('<box>', 'mailbox name')
    .description('print the next message without removing it')
    .action(run(peek));
  mail
    .command('clear')
    .argument('<box>', 'mailbox name')
    .description('delete all messages in a mailbox')
    .option('--message <number>', 'delete only this message')
    .action(run(clear));
  mail.command('outbox').description('list messages that have not been delivered yet').action(run(outbox));
  mail
    .command('withdraw')
    .argument('[number]', 'message number, from skein mail outbox')
    .description('delete undelivered messages from the outbox')
    .option('--to <machine>', 'withdraw all messages for this machine')
    .action(run(withdraw));
}

interface SendFlags {
  readonly wait?: boolean;
  readonly eachLine?: boolean;
  readonly key?: string;
}

async function send(context: CliContext, flags: SendFlags, to: string, box: string, input: string): Promise<number> {
  if (flags.eachLine === true && flags.key !== undefined)
    throw usage('--key and --each-line cannot be used together', 'Every line would have the same key.');
  if (flags.eachLine === true) return sendEachLine(context, { to, box, wait: flags.wait === true }, input);
  const read = () => readStdin(context, 'the message', inputBytesMax);
  const text = input === '-' ? { body: await withEachLineHint(context, read) } : { body: input, isLine: true };
  const { wait, key = randomUUID() } = flags;
  const message = { to, box, ...text, key };
  let code: number = exitCodes.interrupted;
  await untilInterrupted(context, async (signal) => {
    const { client } = await context.node();
    let receipt = await client.mail.send(message, { signal });
    if (!receipt.arrived) context.note(`${receipt.reason} The message stays in the outbox and is sent automatically.`);
    if (!receipt.arrived && wait === true) {
      context.note('Ctrl+C stops waiting; the message will still be sent.');
      receipt = await reconnectorOf(context).retry(signal, (node) =>
        node.client.mail.send({ ...message, wait }, { signal }),
      );
    }
    if (!context.outJson('MailReceipt', receipt))
      context.note(receipt.arrived ? 'Delivered.' : `To cancel it: skein mail withdraw ${receipt.id}`);
    code = receipt.arrived ? exitCodes.done : exitCodes.timedOut;
  });
  return code;
}

async function sendEachLine(
  context: CliContext,
  { wait, ...address }: { readonly to: string; readonly box: string; readonly wait: boolean },
  input: string,
): Promise<number> {
  // A line keeps its idempotency key, so that it is delivered once even if it is resent after a node restart.
  const keys = new WeakMap<InputLine, string>();
  // Messages arrive in order, so the last receipt covers all earlier ones.
  const sent = { count: 0, arrived: true };
  let isDelayed = false;
  const sendLine = async ({ mail }: SkeinClient, line: InputLine) => {
    const key = keys.get(line) ?? randomUUID();
    keys.set(line, key);
    const message = { ...address, body: line.text, isLine: true, key };
    const receipt = await mail.send(message);
    if (!receipt.arrived && !isDelayed)
      context.note(`${receipt.reason} The message stays in the outbox and is sent automatically.`);
    isDelayed = !receipt.arrived;
    return !receipt.arrived && wait ? mail.send({ ...message, wait }) : receipt;
  };
  await sendLines(context, input, lineOptions, {
    send: (client, lines) => lines.map((line) => sendLine(client, line)),
    accepted(receipt) {
      context.outJson('MailReceipt', receipt);
      sent.count += 1;
      sent.arrived = receipt.arrived;
      isDelayed = !receipt.arrived;
    },
  });
  if (context.format !== 'json') context.note(`${formatCountOf(sent.count, 'message')} sent to “${address.box}”.`);
  return sent.arrived ? exitCodes.done : exitCodes.timedOut;
}

/** The state of a mailbox reader, which survives node restarts. */
interface ReaderState {
  readonly box: string;
  readonly isFollowing: boolean;
  readonly output: ConfirmedOutput;
  failures: number;
  hasWaited: boolean;
  /** The id of the last handled message. That message is redelivered if a restart interrupted its confirmation. */
  handled: number | null;
}

function read(context: CliContext, { follow }: { readonly follow?: boolean }, box: string): Promise<number> {
  return withConfirmedOutput(context, async (output) => {
    const isFollowing = follow === true;
    const state: ReaderState = { box, isFollowing, output, failures: 0, hasWaited: false, handled: null };
    if (!isFollowing) return readMessages(context, (await context.node()).client, state, output.signal);
    const { signal } = output;
    return reconnectorOf(context).run<number>(signal, async ({ client }) => {
      for (;;) {
        const code = await readMessages(context, client, state, signal);
        if (code !== exitCodes.error) return code;
        // Read the message again after the delay, since it may have been removed meanwhile.
        await pause(backoffMs(handlerRetry, ++state.failures), undefined, { signal });
      }
    });
  });
}

/**
 * Returns `exitCodes.error` if the command failed on a message (which stays in the box), `exitCodes.done` if the box is
 * empty, 126 or 127 if a program is missing, and undefined if reading was stopped.
 */
async function readMessages(
  context: CliContext,
  client: SkeinClient,
  state: ReaderState,
  signal: AbortSignal,
): Promise<number | undefined> {
  const { box, isFollowing } = state;
  for await (const next of await client.mail.read({ box }, { signal })) {
    if (next.type === 'behind') context.note(`Another client is reading “${box}”. Waiting for it to finish.`);
    if (next.type === 'empty' && !isFollowing) return exitCodes.done;
    if (next.type === 'empty' && !state.hasWaited)
      context.note(`Waiting for messages in “${box}”. Press Ctrl+C to stop.`);
    state.hasWaited ||= next.type === 'empty';
    if (next.type !== 'message') continue;
    if (next.id !== state.handled) {
      const outcome = await handle(context, state, next);
      if (outcome.type === 'back') return undefined;
      if (outcome.type !== 'done') {
        context.note(`Message ${next.id} from ${next.from.name}: ${outcome.reason}. It stays first in “${box}”.`);
        context.note(
          `  If the message is at fault, remove it: skein mail clear ${quoteShellArgument(box)} --message ${next.id}`,
        );
        return outcome.type === 'failed' ? exitCodes.error : outcome.exitCode;
      }
      state.handled = next.id;
    }
    await client.mail.confirm({ id: next.id });
    state.failures = 0;
  }
  return undefined;
}

async function handle(
  context: CliContext,
  { box, output }: ReaderState,
  message: MailMessage,
): Promise<HandlerOutcome> {
  const { id, from, at, body } = message;
  const { signal } = output;
  if (signal.aborted) return { type: 'back' };
  if (context.command === null) {
    const isWritten = await output.print('MailMessage', { box, id, from, at, body }, formatMessage(from.name, body));
    return { type: isWritten ? 'done' : 'back' };
  }
  const variables = { SKEIN_MAILBOX: box, SKEIN_FROM: from.name, SKEIN_MESSAGE: String(id) };
  return runForMessage(context, { message, variables, output, signal });
}

const formatMessage = (from: string, body: string): string =>
  `${from}\t${body.replace(/\n$/, '').replaceAll('\n', '\\n')}`;

async function list(context: CliContext): Promise<number> {
  const { client } = await context.node();
  const frame = await client.mail.list();
  const { boxes, outbox: outgoing } = frame.view;
  await context.list('Mailboxes', frame, boxes, {
    headers: ['BOX', 'WAITING', 'SIZE', 'OLDEST', 'FROM'],
    rows: boxes.map(({ name, messages, bytes, oldestAt, from }) => [
      ...[name, String(messages), formatIecSize(bytes), formatTimeAgo(oldestAt, context.world.wall())],
      from.map(({ machine }) => machine.name).join(', '),
    ]),
    names: boxes.map(({ name }) => name),
    empty: 'No messages. To send one from another machine: skein mail send MACHINE BOX TEXT',
  });
  if (outgoing.length > 0 && context.format === 'table')
    context.note(`${formatCountOf(outgoing.length, 'message')} for other machines: skein mail outbox`);
  return exitCodes.done;
}

async function outbox(context: CliContext): Promise<number> {
  const { client } = await context.node();
  const frame = await client.mail.list();
  const messages = frame.view.outbox;
  await context.list('Outbox', frame, messages, {
    headers: ['NUMBER', 'TO', 'BOX', 'SIZE', 'SENT', 'WHY IT IS HERE'],
    rows: messages.map(({ id, to, box, bytes, at, reason }) => [
      ...[String(id), to.name, box, formatIecSize(bytes), formatTimeAgo(at, context.world.wall()), reason],
    ]),
    names: messages.map(({ id }) => String(id)),
    empty: 'All messages have been delivered.',
  });
  return exitCodes.done;
}

async function peek(context: CliContext, _flags: object, box: string): Promise<number> {
  const { client } = await context.node();
  const [next] = (await client.mail.show({ box, limit: 1 })).messages;
  if (next === undefined) {
    context.note(`No messages in “${box}”.`);
    return exitCodes.notFound;
  }
  if (!context.outJson('MailMessage', { box, ...next })) context.outRaw(formatMessage(next.from.name, next.body));
  return exitCodes.done;
}

async function clear(context: CliContext, { message }: { readonly message?: string }, box: string): Promise<number> {
  const id = parseIntegerOption('--message', message, 1, Number.MAX_SAFE_INTEGER);
  const { client } = await context.node();
  const { count } = await client.mail.clear({ box, id });
  if (!context.outJson('MailClear', { box, count }))
    context.note(`${formatCountOf(count, 'message')} deleted from “${box}”.`);
  return exitCodes.done;
}

async function withdraw(context: CliContext, { to }: { readonly to?: string }, input?: string): Promise<number> {
  if ((to === undefined) === (input === undefined))
    throw usage('give either a message number or --to MACHINE', 'List the messages: skein mail outbox');
  if (to !== undefined) return withdrawAll(context, to);
  const id = parseIntegerOption('the number', input, 1, Number.MAX_SAFE_INTEGER) ?? 0;
  const { client } = await context.node();
  await client.mail.withdraw({ id });
  if (!context.outJson('MailWithdraw', { id })) context.note('Message withdrawn.');
  return exitCodes.done;
}

/** Matches the names in the outbox, because the machine may no longer be a member. */
async function withdrawAll(context: CliContext, machine: string): Promise<number> {
  const { client } = await context.node();
  const messages = (await client.mail.list()).view.outbox.filter(
    ({ to }) => to.id === machine || to.name.toLowerCase() === machine.toLowerCase(),
  );
  if (messages.length === 0)
    throw failureError('not-found', `the outbox has no messages for “${machine}”`, 'List them: skein mail outbox');
  for (const { id } of messages) {
    await client.mail.withdraw({ id });
    context.outJson('MailWithdraw', { id });
  }
  if (context.format !== 'json') context.note(`${formatCountOf(messages.length, 'message')} withdrawn.`);
  return exitCodes.done;
}
