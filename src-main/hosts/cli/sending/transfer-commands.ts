import type { Command } from 'commander';
import { formatIecSize } from '../../../../shared/domain/byte-sizes.ts';
import type { SkeinClient } from '../../../../shared/contract/client.ts';
import type { UserTransfer } from '../../../../shared/contract/sending.ts';
import { failureError } from '../../../../shared/domain/failure.ts';
import {
  isTransferFinished,
  describeTransferContent,
  needsUserAttention,
  type UserTransferState,
} from '../../../../shared/domain/user-transfer.ts';
import { english } from '../../../../shared/language/message.ts';
import { usage, type CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { exitCodes } from '../exit-codes.ts';
import { ProgressLine, formatTransferProgress } from '../terminal/progress-line.ts';
import { withInputToSend } from '../task-streams/standard-input.ts';
import { parseIntegerOption } from '../../../../shared/domain/parse-integer.ts';
import { formatTimeAgo } from '../terminal/format.ts';
import { reconnectorOf, resumingClient } from '../connection/reconnect.ts';
import { untilUnanswered } from '../connection/stop-request.ts';

interface SendFlags {
  readonly text?: string;
  readonly name?: string;
  readonly wait?: boolean;
}

const sendHelp = `
The recipient is asked to accept. Files are saved in their downloads folder, and
text is shown for them to copy.
`;

const inboxHelp = `
If only one transfer is waiting, accept and decline do not need its number.
`;

/** Adds `skein send` and `skein inbox`, which transfer files and text to the users of other machines. */
export function addTransferCommands(program: Command, run: ActionFactory): void {
  program
    .command('send')
    .argument('<machine>', 'machine name or id')
    .argument('[file...]', 'files or folders; “-” for standard input')
    .option('--text <text>', 'send text instead of files')
    .option('--name <name>', 'name to give a single file on the other machine')
    .option('--wait', 'keep waiting even if the machine is offline')
    .description('send files or text to another machine’s user')
    .addHelpText('after', sendHelp)
    .action(run((context, flags: SendFlags, to: string, files: string[]) => send(context, flags, to, files)));
  const inbox = program
    .command('inbox')
    .description('list, accept or decline incoming files and text')
    .addHelpText('after', inboxHelp)
    .action(run((context) => list(context)));
  inbox
    .command('accept')
    .argument('[number]', 'transfer number, from skein inbox')
    .option('--always', 'also accept future transfers from this sender')
    .description('accept a transfer and print the file locations or the text')
    .action(run((context, flags: { always?: boolean }, id?: string) => accept(context, flags.always === true, id)));
  inbox
    .command('decline')
    .argument('[number]', 'transfer number, from skein inbox')
    .description('decline a transfer')
    .action(run((context, _flags, id?: string) => decline(context, id)));
  for (const verb of ['always', 'ask'] as const)
    inbox
      .command(verb)
      .argument('<machine>', 'machine name or id')
      .description(
        verb === 'always'
          ? 'accept files from a machine without asking'
          : 'ask again before accepting files from a machine',
      )
      .action(run((context, _flags, machine: string) => trust(context, machine, verb === 'always')));
}

async function send(context: CliContext, flags: SendFlags, to: string, files: readonly string[]): Promise<number> {
  const { text, name } = flags;
  const wait = flags.wait === true;
  if (text !== undefined && files.length > 0)
    throw usage('--text and files cannot be used together', 'Send them separately.');
  if (text === undefined && files.length === 0)
    throw usage('there is nothing to send', 'Use: skein send MACHINE FILE, or --text TEXT, or - for standard input');
  const { client } = await context.node();
  const go = async (content: Parameters<SkeinClient['sending']['send']>[0]['content']): Promise<number> => {
    const { id } = await client.sending.send({ to, content, wait });
    return follow(context, id);
  };
  if (text !== undefined) return go({ type: 'text', text });
  if (files.length === 1 && files[0] === '-') return withInputToSend(context, name, go);
  return go({ type: 'files', cwd: context.world.cwd, paths: [...files], ...(name === undefined ? {} : { name }) });
}

/** Shows a transfer's progress until it finishes. Ctrl+C cancels the transfer. */
async function follow(context: CliContext, id: number): Promise<number> {
  const done = new AbortController();
  const unanswered = Promise.withResolvers<null>();
  const unhook = context.world.onInterrupt(() => {
    const cancelled = reconnectorOf(context).retry(done.signal, ({ client }) =>
      client.sending.cancel({ id, fences: [] }),
    );
    unanswered.resolve(untilUnanswered(context, cancelled, done.signal));
  });
  try {
    const transfer = await Promise.race([waitForState(context, id, isTransferFinished), unanswered.promise]);
    if (transfer === null) {
      context.note('The transfer may continue when the node is back. You can cancel it in the window.');
      return exitCodes.interrupted;
    }
    const what = describeTransferContent(transfer);
    if (!context.outJson('Sent', transfer) && transfer.state === 'done')
      context.note(transfer.text === null ? `${transfer.machine.name} received ${english(what)}.` : 'Delivered.');
    if (transfer.state === 'declined') context.note(`${transfer.machine.name} declined ${english(what)}.`);
    if (transfer.state === 'cancelled') context.note('Transfer cancelled.');
    if (transfer.note !== '') context.note(transfer.note);
    return exitCodeByState[transfer.state] ?? exitCodes.error;
  } finally {
    done.abort();
    unhook();
  }
}

const exitCodeByState: Readonly<Partial<Record<UserTransferState, number>>> = {
  done: exitCodes.done,
  declined: exitCodes.refused,
  cancelled: exitCodes.interrupted,
};

/**
 * Waits until the transfer reaches a state accepted by `isEnd`, showing progress. Without a terminal, each state is
 * printed on its own line.
 */
async function waitForState(
  context: CliContext,
  id: number,
  isEnd: (state: UserTransferState) => boolean,
): Promise<UserTransfer> {
  const client = resumingClient(context);
  const stop = new AbortController();
  const line = new ProgressLine(context);
  let last: UserTransferState | null = null;
  let lastNote = '';
  try {
    for await (const { view } of await client.sending.watch(undefined, { signal: stop.signal })) {
      const transfer = view.parcels.find((one) => one.id === id);
      if (transfer === undefined) break;
      if (isEnd(transfer.state)) return transfer;
      if (line.isVisible) line.show(formatSendStatus(transfer));
      else if (transfer.state !== last)
        context.note(
          transfer.state === 'coming' ? `On its way: ${formatIecSize(transfer.bytes)}.` : formatSendStatus(transfer),
        );
      if (transfer.state === 'coming' && transfer.note !== '' && transfer.note !== lastNote) line.note(transfer.note);
      last = transfer.state;
      lastNote = transfer.note;
    }
  } finally {
    line.show('');
    stop.abort();
  }
  throw failureError('not-running', `transfer ${id} was removed while this command was waiting`);
}

function formatSendStatus(transfer: UserTransfer): string {
  const { machine, state, bytes, arrived, bytesPerSecond, note } = transfer;
  switch (state) {
    case 'reading':
      return `Reading ${formatIecSize(bytes)}…`;
    case 'away':
      return `${machine.name} is offline. The transfer continues when it returns; Ctrl+C cancels it.`;
    case 'asked':
      if (transfer.text !== null) return `Sending it to ${machine.name}…`;
      return `Waiting for ${machine.name} to accept ${english(describeTransferContent(transfer))}, ${formatIecSize(bytes)}. ${note}`.trim();
    default:
      return formatTransferProgress({ bytes: arrived, total: bytes, bytesPerSecond });
  }
}

async function list(context: CliContext): Promise<number> {
  const { client } = await context.node();
  const frame = await client.sending.list();
  const incoming = frame.view.parcels.filter((transfer) => transfer.incoming);
  const now = context.world.wall();
  await context.list('Inbox', frame, incoming, {
    headers: ['NUMBER', 'FROM', 'WHAT', 'SIZE', 'WHEN', 'STATE'],
    rows: incoming.map((transfer) => [
      String(transfer.id),
      transfer.machine.name,
      transfer.text ?? english(describeTransferContent(transfer)),
      formatIecSize(transfer.bytes),
      formatTimeAgo(transfer.at, now),
      formatInboxState(transfer),
    ]),
    names: incoming.map(({ id }) => String(id)),
    empty: 'Nobody has sent anything.',
  });
  if (incoming.some(({ state }) => state === 'asked')) context.note('To accept: skein inbox accept NUMBER');
  const always = frame.view.always.map(({ name }) => name).join(', ');
  if (always !== '' && context.format === 'table') context.note(`Files from ${always} are accepted automatically.`);
  return exitCodes.done;
}

function formatInboxState(transfer: UserTransfer): string {
  const { state, paths, note, text, seen } = transfer;
  if (state === 'asked') return note === '' ? 'waits for you' : `waits for you: ${note}`;
  if (state === 'coming') return `coming: ${formatSendStatus(transfer)}`;
  if (state === 'done') return text === null ? formatPaths(paths) : seen ? 'read' : 'new';
  return state === 'cancelled' ? 'taken back' : state;
}

/** The first path and the number of further ones. */
const formatPaths = ([first = 'here', ...others]: readonly string[]): string =>
  others.length === 0 ? first : `${first} and ${others.length} more`;

async function accept(context: CliContext, always: boolean, number: string | undefined): Promise<number> {
  const { client } = await context.node();
  const { id, text, machine, state } = await selectTransfer(context, number);
  // A finished transfer is not accepted again; its result is only printed.
  if (!isTransferFinished(state)) await client.sending.accept({ id, always });
  else if (always) await client.sending.trust({ machine: machine.id, always });
  // A transfer returns to `asked` if a local problem blocked it; its `note` gives the reason.
  const transfer = await waitForState(context, id, (now) => isTransferFinished(now) || now === 'asked');
  if (isTransferFinished(transfer.state)) await client.sending.see({ id });
  if (!context.outJson('Received', transfer))
    for (const line of text === null ? transfer.paths : [text]) context.outRaw(line);
  if (transfer.note !== '') context.note(transfer.note);
  if (transfer.state === 'cancelled') context.note(`${machine.name} cancelled the transfer.`);
  return transfer.state === 'done' ? exitCodes.done : exitCodes.error;
}

async function decline(context: CliContext, number: string | undefined): Promise<number> {
  const { client } = await context.node();
  const { id, text } = await selectTransfer(context, number);
  await (text === null ? client.sending.decline({ id }) : client.sending.see({ id }));
  if (!context.outJson('Declined', { id })) context.note(text === null ? 'Declined.' : 'Marked as read.');
  return exitCodes.done;
}

/** Finds the transfer with the given inbox number or, without a number, the only pending one. */
async function selectTransfer(context: CliContext, input: string | undefined): Promise<UserTransfer> {
  const number = parseIntegerOption('the number', input, 1, Number.MAX_SAFE_INTEGER);
  const { client } = await context.node();
  const incoming = (await client.sending.list()).view.parcels.filter((transfer) => transfer.incoming);
  const found = incoming.filter((transfer) =>
    number === undefined ? needsUserAttention(transfer) : transfer.id === number,
  );
  const [only, second] = found;
  if (second !== undefined)
    throw usage(`${found.length} transfers are waiting`, 'Give the number of one, from skein inbox.');
  if (only !== undefined) return only;
  const message = number === undefined ? 'no transfer is waiting' : `there is no transfer with the number ${number}`;
  throw failureError('not-found', message, 'List them with: skein inbox');
}

async function trust(context: CliContext, machine: string, always: boolean): Promise<number> {
  const { client } = await context.node();
  const trusted = await client.sending.trust({ machine, always });
  if (context.outJson('Trusted', trusted)) return exitCodes.done;
  const names = trusted.always.map(({ name }) => name).join(', ');
  context.note(
    names === '' ? 'Every transfer needs your approval.' : `Files from ${names} are accepted automatically.`,
  );
  return exitCodes.done;
}
