import type { Command } from 'commander';
import { hasDecidingVote } from '../../../../shared/contract/deciding-vote.ts';
import type { Overview } from '../../../../shared/contract/swarm.ts';
import { english } from '../../../../shared/language/message.ts';
import type { CliContext } from '../cli-context.ts';
import { controlRequest } from '../connection/control-request.ts';
import { runNode, startNodeInBackground, stopNode } from './node-process.ts';
import { exitCodes } from '../exit-codes.ts';
import { hasDesktop, openInBrowser } from './open-browser.ts';
import type { ActionFactory } from '../command-action.ts';
import { formatCountOf, formatTimeAgo } from '../terminal/format.ts';
import { machineOption, onMachine } from '../arguments/machine-option.ts';
import { addRestartCommand } from './restart-command.ts';

const voteNotice = `This machine had the deciding vote. Unless another has taken it over (see
“skein status” there), locks, queues and values stop working on all machines
until this one is back. To move the vote to a machine that stays on, start this
node again and run: skein peer pin NAME home-base`;

interface NodeFlags {
  readonly name?: string;
  readonly port?: string;
  readonly listen?: string;
  readonly webPort?: string;
  readonly mdns?: boolean;
  readonly slots?: string;
  readonly sessionTtlMs?: string;
  readonly logLevel?: string;
}

/** Adds `skein daemon`, which manages this machine's node process. */
export function addDaemonCommands(program: Command, run: ActionFactory): void {
  const daemon = program
    .command('daemon')
    .description('start, stop or check the node, Skein’s background process on this machine')
    .summary('start, stop or check Skein’s background process');
  addNodeFlags(daemon.command('start').description('start the node in the background')).action(
    run((context, flags: NodeFlags) => start(context, flags)),
  );
  addNodeFlags(daemon.command('run').description('run the node in the foreground until Ctrl+C')).action(
    run((context, flags: NodeFlags) => runNode(context, nodeArguments(context, flags))),
  );
  daemon.command('stop').description('stop the node; tasks that run on this machine are interrupted').action(run(stop));
  const managed = (name: string, description: string): Command =>
    daemon.command(name).description(description).addOption(machineOption());
  addRestartCommand(daemon, run);
  managed('log', 'print the last 500 lines of the node’s log').action(run(onMachine(log)));
  managed('changes', 'list what admins have changed from other machines').action(run(onMachine(changes)));
  daemon.command('status').description('show whether the node is running, and its web address').action(run(status));
  daemon.command('open').description('open the web interface in a browser').action(run(open));
}

function addNodeFlags(command: Command): Command {
  return command
    .option('--name <name>', 'name of this machine in the swarm')
    .option('--port <n>', 'port for other machines (default: the last one used, or 41731)')
    .option('--listen <address>', 'address to listen on for other machines')
    .option('--web-port <n>', 'port of the local web interface')
    .option('--no-mdns', 'do not discover machines on the local network')
    .option('--slots <n>', 'number of tasks to run at the same time')
    .option(
      '--session-ttl-ms <n>',
      'how long this machine can be unreachable before its locks and tasks are reassigned',
    )
    .option('--log-level <level>', 'debug, info, warn, error');
}

function nodeArguments(context: CliContext, flags: NodeFlags): string[] {
  const options: [string, string | undefined][] = [
    ['--home', context.home],
    ['--name', flags.name],
    ['--port', flags.port],
    ['--listen', flags.listen],
    ['--web-port', flags.webPort],
    ['--slots', flags.slots],
    ['--session-ttl-ms', flags.sessionTtlMs],
    ['--log-level', flags.logLevel],
  ];
  const args = options.flatMap(([flag, value]) => (value === undefined ? [] : [flag, value]));
  return flags.mdns === false ? [...args, '--no-mdns'] : args;
}

async function start(context: CliContext, flags: NodeFlags): Promise<number> {
  const started = await startNodeInBackground(context, nodeArguments(context, flags));
  if (context.outJson('Daemon', { running: true, ...started })) return exitCodes.done;
  context.out(started.address);
  const { client } = await context.node();
  const { swarm } = (await client.swarm.overview()).view;
  const next = swarm === null ? 'Next: skein init NAME, or skein join' : `It is in the swarm “${swarm.name}”.`;
  context.note(`The node is running as process ${started.pid} on ${context.home}. ${next}`);
  return exitCodes.done;
}

async function stop(context: CliContext): Promise<number> {
  const before = await controlRequest(context.home, 'GET', '/control/status');
  const overview = await readOverview(context).catch(() => null);
  const tasks = overview?.self.status.tasks ?? null;
  await stopNode(context.home, before);
  const interrupted =
    tasks === null
      ? ' It did not report its tasks, so some may have been interrupted.'
      : tasks === 0
        ? ''
        : ` It had ${formatCountOf(tasks, 'unfinished task')}.`;
  if (!context.outJson('Daemon', { running: false })) context.note(`The node has stopped.${interrupted}`);
  if (overview !== null && hasDecidingVote(overview)) context.note(voteNotice);
  return exitCodes.done;
}

/** A node that does not answer must still be stopped, so this gives up soon. */
async function readOverview(context: CliContext): Promise<Overview> {
  const { client } = await context.node();
  return (await client.swarm.overview(undefined, { signal: AbortSignal.timeout(2_000) })).view;
}

async function log(context: CliContext): Promise<number> {
  const { lines } = await (await context.node()).client.host.log();
  if (!context.outJson('NodeLog', { lines })) for (const line of lines) context.outRaw(line);
  return exitCodes.done;
}

async function changes(context: CliContext): Promise<number> {
  const { client } = await context.node();
  const { peers } = (await client.peers.list()).view;
  // Loaded on demand, because the schemas would slow down the start of every command.
  const { describeAdminChange } = await import('../../../../shared/contract/describe-change.ts');
  const recorded = await client.management.changes();
  const items = recorded.map((change) => ({ ...change, text: english(describeAdminChange(change, peers)) }));
  if (context.outJson('ChangeList', { items })) return exitCodes.done;
  if (items.length === 0) context.note('No admin has changed anything from another machine.');
  await context.table(
    ['WHEN', 'WHAT'],
    items.map(({ at, text }) => [formatTimeAgo(at, context.world.wall()), text]),
  );
  return exitCodes.done;
}

async function status(context: CliContext): Promise<number> {
  const now = await controlRequest(context.home, 'GET', '/control/status');
  const pid = Number(now['pid']);
  const web = String(now['web']);
  if (context.outJson('Daemon', { running: true, pid, web, home: context.home })) return exitCodes.done;
  context.out(`running as process ${pid}`);
  context.out(`home  ${context.home}`);
  context.out(`web   ${web} (sign in with: skein daemon open)`);
  return exitCodes.done;
}

async function open(context: CliContext): Promise<number> {
  const address = String((await controlRequest(context.home, 'POST', '/control/ui-address'))['address']);
  if (context.outJson('Address', { address })) return exitCodes.done;
  context.out(address);
  if (context.world.stdout.isTTY !== true) return exitCodes.done;
  context.note(
    (await showWindow(context))
      ? 'If your browser does not show it, open this address there; it works once.'
      : 'Open this address in a browser on this machine; it works once.',
  );
  return exitCodes.done;
}

/** Opens the UI in the system browser. Returns false if that is not possible. */
async function showWindow(context: CliContext): Promise<boolean> {
  const { env } = context.world;
  if (!hasDesktop(env)) return false;
  const { page } = await controlRequest(context.home, 'POST', '/control/ui-page');
  return typeof page === 'string' && openInBrowser(page, env);
}
