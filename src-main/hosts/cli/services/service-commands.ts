import { availableParallelism } from 'node:os';
import type { Command } from 'commander';
import type { Service } from '../../../../shared/contract/services.ts';
import { serviceCallHeaders } from '../../../../shared/contract/service-calls.ts';
import { balancePolicies } from '../../../../shared/domain/balance-policies.ts';
import { encodeMachine, encodeTarget } from '../../call-target.ts';
import { commandGroup } from '../../command-group.ts';
import { usage, type CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { serveCommand } from './command-server.ts';
import { parseDuration } from '../../../../shared/domain/duration.ts';
import { exitCodes } from '../exit-codes.ts';
import { parseLocalAddress } from './local-address.ts';
import { parseChoice, collect } from '../arguments/option-values.ts';
import { callService } from './service-call.ts';
import { followUntilInterrupted } from '../connection/reconnect.ts';
import { parseIntegerOption } from '../../../../shared/domain/parse-integer.ts';

interface RoutingFlags {
  readonly on?: string;
  readonly policy?: string;
}

interface ServeFlags {
  readonly http?: string;
  readonly tcp?: string;
  readonly check?: string;
  readonly release?: string;
  readonly tag?: readonly string[];
  readonly for?: readonly string[];
  readonly group?: string;
  readonly repeatable?: boolean;
  readonly slots?: string;
}

interface CallFlags extends RoutingFlags {
  readonly timeout?: string;
  readonly method?: string;
  readonly header?: readonly string[];
  readonly stdin?: boolean;
}

const callHelp = `
If the service is a command (skein serve NAME -- CMD), exits with that command’s
exit code. Otherwise exits with 0, or with 1 on an HTTP error or a redirect.
`;

/** Adds the commands that list, register, call and forward services. */
export function addServiceCommands(program: Command, run: ActionFactory): void {
  program.command('services').description('list the services available in the swarm').action(run(list));
  program
    .command('serve')
    .argument('<name>', 'service name')
    .description('share a command or a local server with the other machines until Ctrl+C')
    .summary('share a command or local server as a service')
    .usage('NAME [options] (-- COMMAND… | --http PORT | --tcp PORT)')
    .option('--http <port>', 'share a local web server: PORT, localhost:PORT or a URL')
    .option('--tcp <port>', 'share any local TCP server, such as a database or SSH')
    .option('--check <path>', 'health check: take no calls unless a GET of this path returns 2xx or 3xx')
    .option('--for <machine...>', 'allow calls only from these machines; repeatable', collect)
    .option('--group <name>', 'balance calls between the instances in this group')
    .option('--repeatable', 'allow an interrupted call to be retried on another instance')
    .option('--slots <n>', 'maximum concurrent runs of the command; further calls wait (default: number of CPUs)')
    .option('--release <text>', 'version to show in the service list')
    .option('--tag <text>', 'tag to show in the service list; repeatable', collect)
    .action(run(serve));
  addRoutingFlags(program.command('call').argument('<name>', 'service name').argument('[path]', 'request path', '/'))
    .description('send standard input to a service and print the response')
    .summary('send a request to a service')
    .option('--timeout <duration>', 'give up after this long, including time spent waiting for a free slot')
    .option('--method <method>', 'HTTP method (default: POST if there is input, otherwise GET)')
    .option('--header <line>', 'HTTP header, such as “accept: text/plain”; repeatable', collect)
    .option('-n, --no-stdin', 'do not forward standard input')
    .addHelpText('after', callHelp)
    .action(run(call));
  addRoutingFlags(
    program
      .command('forward')
      .argument('<name>', 'service name')
      .argument('[port]', 'local port (default: any free port)'),
  )
    .description('forward a local port to a service until Ctrl+C')
    .summary('forward a local port to a service')
    .action(run(forward));
}

const addRoutingFlags = (command: Command): Command =>
  command
    .option('--on <machine>', 'use the instance on this machine')
    .option('--policy <policy>', `balance over all instances, even different ones: ${balancePolicies.join(', ')}`);

async function list(context: CliContext): Promise<number> {
  const { client } = await context.node();
  const frame = await client.services.list();
  const { services } = frame.view;
  await context.list('Services', frame, services, {
    headers: ['NAME', 'MACHINE', 'SPEAKS', 'RELEASE', 'OPEN', 'DONE', 'FAILED', 'STATE'],
    rows: services.flatMap(rowsOf),
    names: services.map(({ name }) => name),
    empty: 'No services. Offer one with: skein serve NAME -- COMMAND…',
  });
  if (context.format === 'table')
    for (const { name } of services.filter(({ needsChoice }) => needsChoice === true))
      context.note(
        `Different programs are offered as “${name}”. Choose one with --on MACHINE when you call or forward it.`,
      );
  return exitCodes.done;
}

const rowsOf = ({ name, instances }: Service): readonly (readonly string[])[] =>
  instances.map(({ node, speaks, version, tags, open, done, failed, status }) => [
    ...[name, node.name, speaks, [version, ...tags].join(' ').trim()],
    ...[open, done, failed].map(String),
    status.text,
  ]);

async function serve(context: CliContext, flags: ServeFlags, name: string): Promise<number> {
  const { command } = context;
  const ways = [flags.http, flags.tcp, command].filter((way) => way !== null && way !== undefined).length;
  if (ways !== 1 || command?.length === 0)
    throw usage(
      ways > 1 ? 'only one thing can be offered at a time' : 'there is nothing to offer',
      `Use: skein serve ${name} -- COMMAND…, or --http PORT, or --tcp PORT`,
    );
  const slots = parseIntegerOption('--slots', flags.slots, 1, 10_000) ?? availableParallelism();
  const { cwd, env } = context.world;
  const onProblem = (problem: string): void => context.note(`A call failed: ${problem}`);
  const onStderr = (bytes: Buffer): void => void context.world.stderr.write(bytes);
  const server = command === null ? null : await serveCommand({ argv: command, cwd, env, slots, onProblem, onStderr });
  const target =
    server !== null
      ? { path: server.path }
      : parseLocalAddress(flags.tcp === undefined ? '--http' : '--tcp', flags.tcp ?? flags.http ?? '');
  const departed = new Set<string>();
  try {
    await followUntilInterrupted(context, async (client, signal) => {
      const states = await client.services.offer(
        {
          name: name.toLowerCase(),
          target,
          speaks: flags.tcp === undefined ? 'http' : 'tcp',
          ...(flags.check === undefined ? {} : { checkPath: encodeTarget(flags.check) }),
          ...(flags.for === undefined ? {} : { callers: [...flags.for] }),
          isRepeatable: flags.repeatable === true,
          group: flags.group ?? (command === null ? undefined : commandGroup(command)),
          isCommand: server !== null,
          version: flags.release ?? '',
          tags: [...(flags.tag ?? [])],
        },
        { signal },
      );
      let shown = '';
      for await (const { isOffered, reason, departedCallers = [] } of states) {
        const line = isOffered
          ? `Offering “${name.toLowerCase()}”. Press Ctrl+C to stop.`
          : `Not offered now: ${reason}`;
        const newlyDeparted = new Set(departedCallers).difference(departed);
        // The same state without a departure follows a restart of the node.
        if (line !== shown || newlyDeparted.size === 0) context.note(line);
        shown = line;
        for (const caller of newlyDeparted) {
          departed.add(caller);
          context.note(
            `${caller} has left the swarm and may no longer call. If it joins again, start this command anew.`,
          );
        }
      }
    });
  } finally {
    await server?.close();
  }
  return exitCodes.interrupted;
}

async function forward(context: CliContext, flags: RoutingFlags, name: string, input?: string): Promise<number> {
  const port = parseIntegerOption('the port', input, 1, 65_535);
  await followUntilInterrupted(context, async (client, signal) => {
    const wanted = { name: name.toLowerCase(), ...parseRoutingFlags(flags), port };
    for await (const event of await client.services.forward(wanted, { signal })) {
      if (event.type === 'listening') {
        if (!context.outJson('Forward', { port: event.port })) context.outRaw(`127.0.0.1:${event.port}`);
        context.note(`Forwarding this port to “${wanted.name}”. Press Ctrl+C to stop.`);
      } else if (event.type === 'failed')
        context.note(
          `A connection could not be forwarded: ${event.failure.message} ${event.failure.hint ?? ''}`.trimEnd(),
        );
    }
  });
  return exitCodes.interrupted;
}

function call(context: CliContext, flags: CallFlags, name: string, path: string): Promise<number> {
  const { on, policy } = parseRoutingFlags(flags);
  const headers = Object.fromEntries((flags.header ?? []).map(parseHeader));
  if (on !== undefined) headers[serviceCallHeaders.on] = encodeMachine(on);
  if (policy !== undefined) headers[serviceCallHeaders.policy] = policy;
  if (flags.timeout !== undefined)
    headers[serviceCallHeaders.timeoutMs] = String(parseDuration(flags.timeout, '--timeout'));
  return callService(context, {
    name: name.toLowerCase(),
    path,
    method: flags.method?.toUpperCase() ?? null,
    passesInput: flags.stdin !== false,
    headers,
  });
}

function parseRoutingFlags({ on, policy }: RoutingFlags) {
  return { on, policy: policy === undefined ? undefined : parseChoice('--policy', policy, balancePolicies) };
}

function parseHeader(line: string): readonly [string, string] {
  const at = line.indexOf(':');
  if (at < 1) throw usage(`--header cannot be “${line}”`, 'Give NAME: VALUE.');
  return [line.slice(0, at).trim().toLowerCase(), line.slice(at + 1).trim()];
}
