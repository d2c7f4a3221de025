import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import type { Command } from 'commander';
import type { SkeinClient } from '../../../../shared/contract/client.ts';
import { pour, type CliContext } from '../cli-context.ts';
import type { Run } from '../command-action.ts';
import { exitCodes } from '../exit-codes.ts';
import { runForMessage } from '../message-command.ts';
import { readStdin } from '../standard-input.ts';
import { untilInterrupted } from '../until-interrupted.ts';
import { wholeNumber } from '../../../../shared/domain/whole-number.ts';
import { agoWords, bytesWords, countWords } from '../words.ts';

const inputBytesMax = 256 * 1_024;
/** Between tries at a message that the command fails on. */
const againMs = 1_000;
const againMsMax = 60_000;

const sendHelp = `
Exit code 0: it is on the disk of that machine. 8: it cannot be now; it waits here, for up to a week, and goes by itself.

Examples
  skein mail send laptop orders 'two coffees'
  ./report.sh | skein mail send laptop reports --wait
`;

const readHelp = `
Prints the messages that wait, one line each, after the name of the machine that sent them; those are gone then. A command gets each
on its standard input, and only exit code 0 takes it away. SKEIN_MAILBOX, SKEIN_FROM and SKEIN_MESSAGE tell it where it is.

Examples
  skein mail read orders
  skein mail read orders --follow -- ./brew.sh
`;

/** Messages for programs of one machine. */
export function addMailCommands(program: Command, run: Run): void {
  const mail = program
    .command('mail')
    .description('messages for a program of one machine, which keeps them until read');
  mail
    .command('send')
    .argument('<machine>', 'name or id')
    .argument('<box>', 'the first message makes it')
    .argument('[text]', 'standard input by default', '-')
    .description('send a message, and know that it is there')
    .option('--wait', 'until it has arrived, also while that machine is away')
    .addHelpText('after', sendHelp)
    .action(run(send));
  mail
    .command('read')
    .argument('<box>')
    .description('read what waits in a box of this machine')
    .usage('BOX [options] [-- COMMAND…]')
    .option('--follow', 'and what comes, until Ctrl+C')
    .addHelpText('after', readHelp)
    .action(run(read));
  mail.command('list').alias('ls').description('boxes of this machine in which something waits').action(run(list));
  mail.command('peek').argument('<box>').description('print the next message and leave it there').action(run(peek));
  mail.command('clear').argument('<box>').description('take away all messages of a box').action(run(clear));
  mail.command('outbox').description('messages that other machines do not have yet').action(run(outbox));
  mail
    .command('withdraw')
    .argument('<number>', 'from skein mail outbox')
    .description('take back a message that still waits here')
    .action(run(withdraw));
}

async function send(
  context: CliContext,
  { wait }: { readonly wait?: boolean },
  to: string,
  box: string,
  typed: string,
): Promise<number> {
  const body = typed === '-' ? await readStdin(context, 'the message', inputBytesMax) : typed;
  const message = { to, box, body, key: randomUUID() };
  let code: number = exitCodes.interrupted;
  await untilInterrupted(context, async (signal) => {
    const { client } = await context.node();
    let receipt = await client.mail.send(message, { signal });
    if (!receipt.arrived)
      context.note(`${receipt.reason} The message waits here, for up to a week, and goes by itself.`);
    if (!receipt.arrived && wait === true) {
      context.note('Ctrl+C ends the waiting, not the message.');
      receipt = await client.mail.send({ ...message, wait }, { signal });
    }
    if (!context.outJson('MailReceipt', receipt))
      context.note(receipt.arrived ? 'It is there.' : `To take it back: skein mail withdraw ${receipt.id}`);
    code = receipt.arrived ? exitCodes.done : exitCodes.timedOut;
  });
  return code;
}

async function read(context: CliContext, { follow }: { readonly follow?: boolean }, box: string): Promise<number> {
  let code: number = exitCodes.interrupted;
  await untilInterrupted(context, async (signal) => {
    const { client } = await context.node();
    let restMs = againMs;
    const onDone = (): void => void (restMs = againMs);
    while (await readOn(context, client, { box, isFollowing: follow === true, onDone, signal })) {
      if (follow !== true) return void (code = exitCodes.error);
      // Asked for anew: somebody may have taken it away meanwhile.
      await pause(restMs, undefined, { signal });
      restMs = Math.min(2 * restMs, againMsMax);
    }
    code = exitCodes.done;
  });
  return code;
}

interface Reading {
  readonly box: string;
  readonly isFollowing: boolean;
  readonly onDone: () => void;
  readonly signal: AbortSignal;
}

/** Answers whether the command failed on a message, which stays; otherwise nothing is left to read. */
async function readOn(
  context: CliContext,
  client: SkeinClient,
  { box, isFollowing, onDone, signal }: Reading,
): Promise<boolean> {
  let hasWaited = false;
  for await (const next of await client.mail.read({ box }, { signal })) {
    if (next.type === 'behind') context.note(`Another program reads “${box}”: this one is next.`);
    if (next.type === 'empty' && !isFollowing) return false;
    if (next.type === 'empty' && !hasWaited) context.note(`Waiting for messages in “${box}”. Ctrl+C ends it.`);
    hasWaited ||= next.type === 'empty';
    if (next.type !== 'message') continue;
    const { id, from, at, body } = next;
    if (context.command !== null) {
      const told = { SKEIN_MAILBOX: box, SKEIN_FROM: from.name, SKEIN_MESSAGE: String(id) };
      const reason = await runForMessage(context, body, told, signal);
      signal.throwIfAborted();
      if (reason !== '') {
        context.note(`Message ${id} of ${from.name}: ${reason}. It stays in “${box}”, before all others.`);
        return true;
      }
    } else if (!context.outJson('MailMessage', { box, id, from, at, body })) context.outRaw(lineOf(from.name, body));
    // Gone only when whoever reads our output has it.
    await pour(context.world.stdout, '');
    await client.mail.confirm({ id });
    onDone();
  }
  return false;
}

const lineOf = (from: string, body: string): string => `${from}\t${body.replace(/\n$/, '').replaceAll('\n', '\\n')}`;

async function list(context: CliContext): Promise<number> {
  const { client } = await context.node();
  const frame = await client.mail.list();
  const { boxes, outbox: leaving } = frame.view;
  context.list('Mailboxes', frame, boxes, {
    headers: ['BOX', 'WAITING', 'SIZE', 'OLDEST', 'FROM'],
    rows: boxes.map(({ name, messages, bytes, oldestAt, from }) => [
      ...[name, String(messages), bytesWords(bytes), agoWords(oldestAt, context.world.wall())],
      from.map(({ machine }) => machine.name).join(', '),
    ]),
    names: boxes.map(({ name }) => name),
    empty: 'Nothing waits here. Another machine sends with: skein mail send MACHINE BOX TEXT',
  });
  if (leaving.length > 0 && context.format === 'table')
    context.note(`${countWords(leaving.length, 'message')} for other machines: skein mail outbox`);
  return exitCodes.done;
}

async function outbox(context: CliContext): Promise<number> {
  const { client } = await context.node();
  const frame = await client.mail.list();
  const messages = frame.view.outbox;
  context.list('Outbox', frame, messages, {
    headers: ['NUMBER', 'TO', 'BOX', 'SIZE', 'SENT', 'WHY IT IS HERE'],
    rows: messages.map(({ id, to, box, bytes, at, reason }) => [
      ...[String(id), to.name, box, bytesWords(bytes), agoWords(at, context.world.wall()), reason],
    ]),
    names: messages.map(({ id }) => String(id)),
    empty: 'Other machines have all that was sent.',
  });
  return exitCodes.done;
}

async function peek(context: CliContext, _flags: object, box: string): Promise<number> {
  const { client } = await context.node();
  const [next] = (await client.mail.show({ box, limit: 1 })).messages;
  if (next === undefined) {
    context.note(`Nothing waits in “${box}”.`);
    return exitCodes.notFound;
  }
  if (!context.outJson('MailMessage', { box, ...next })) context.outRaw(lineOf(next.from.name, next.body));
  return exitCodes.done;
}

async function clear(context: CliContext, _flags: object, box: string): Promise<number> {
  const { client } = await context.node();
  const { count } = await client.mail.clear({ box });
  if (!context.outJson('MailClear', { box, count }))
    context.note(`${countWords(count, 'message')} taken away from “${box}”.`);
  return exitCodes.done;
}

async function withdraw(context: CliContext, _flags: object, typed: string): Promise<number> {
  const id = wholeNumber('the number', typed, 1, Number.MAX_SAFE_INTEGER) ?? 0;
  const { client } = await context.node();
  await client.mail.withdraw({ id });
  if (!context.outJson('MailWithdraw', { id })) context.note('Taken back.');
  return exitCodes.done;
}
