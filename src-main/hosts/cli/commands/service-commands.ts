import { availableParallelism } from 'node:os';
import type { Command } from 'commander';
import type { Service } from '../../../../shared/contract/services.ts';
import { serviceCallHeaders } from '../../../../shared/contract/service-calls.ts';
import { balancePolicies, type BalancePolicy } from '../../../../shared/domain/balance-policies.ts';
import { encodeMachine, encodeTarget } from '../../call-target.ts';
import { usage, type CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { serveCommand } from '../command-server.ts';
import { parseDuration } from '../../../../shared/domain/duration.ts';
import { exitCodes } from '../exit-codes.ts';
import { parseLocalAddress } from '../local-address.ts';
import { callService } from '../service-call.ts';
import { followUntilInterrupted } from '../reconnect.ts';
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
  readonly repeatable?: boolean;
  readonly slots?: string;
}

interface CallFlags extends RoutingFlags {
  readonly timeout?: string;
  readonly method?: string;
  readonly header?: readonly string[];
  readonly stdin?: boolean;
}

const serveHelp = `
Examples
  skein serve resize -- convert - -resize 800 -     each call is a run: request in, answer out
  skein serve wiki --http 8080                      calls, and ports, to a web server of this machine
  skein serve db --tcp 5432 --for laptop            connections to a database, from one machine only
`;

const callHelp = `
The answer is the exit code of a command behind “skein serve NAME -- CMD”; otherwise 0, or 1 for an HTTP error.

Examples
  skein call resize < photo.jpg > small.jpg
  skein call wiki /search?q=boat
`;

/** Adds the commands that list, register, call and forward services. */
export function addServiceCommands(program: Command, run: ActionFactory): void {
  const collect = (value: string, before: readonly string[] | undefined): readonly string[] => [
    ...(before ?? []),
    value,
  ];
  program.command('services').description('what programs offer to this swarm, and where').action(run(list));
  program
    .command('serve')
    .argument('<name>', 'what others call it')
    .description('offer a command or a local server to the other machines, until Ctrl+C')
    .usage('NAME [options] -- COMMAND… | NAME --http PORT | NAME --tcp PORT')
    .option('--http <port>', 'a web server of this machine: PORT, localhost:PORT or its URL')
    .option('--tcp <port>', 'any other server of this machine: a database, SSH, a game')
    .option('--check <path>', 'leave it out while a GET of this path does not answer 2xx or 3xx')
    .option('--for <machine...>', 'only these machines may call; may be repeated', collect)
    .option('--repeatable', 'a call that broke off may be made again elsewhere')
    .option(
      '--slots <n>',
      'runs of the command at a time, further calls wait; as many as there are processors by default',
    )
    .option('--release <text>', 'version of the program, for people')
    .option('--tag <text>', 'for people; may be repeated', collect)
    .addHelpText('after', serveHelp)
    .action(run(serve));
  addRoutingFlags(
    program.command('call').argument('<name>', 'which service').argument('[path]', 'what to ask for', '/'),
  )
    .description('ask a service: standard input is the request, the answer goes to standard output')
    .option('--timeout <duration>', 'give up after this long, waiting for a free slot included')
    .option('--method <method>', 'POST where there is an input, else GET')
    .option('--header <line>', 'such as “accept: text/plain”; may be repeated', collect)
    .option('-n, --no-stdin', 'do not pass on standard input')
    .addHelpText('after', callHelp)
    .action(run(call));
  addRoutingFlags(
    program.command('forward').argument('<name>', 'which service').argument('[port]', 'of this machine; any free one'),
  )
    .description('open a port on this machine that leads to a service, until Ctrl+C')
    .action(run(forward));
}

const addRoutingFlags = (command: Command): Command =>
  command
    .option('--on <machine>', 'use the one there')
    .option('--policy <policy>', `how one of several is chosen: ${balancePolicies.join(', ')}`);

async function list(context: CliContext): Promise<number> {
  const { client } = await context.node();
  const frame = await client.services.list();
  const { services } = frame.view;
  context.list('Services', frame, services, {
    headers: ['NAME', 'MACHINE', 'SPEAKS', 'RELEASE', 'OPEN', 'DONE', 'FAILED'],
    rows: services.flatMap(rowsOf),
    names: services.map(({ name }) => name),
    empty: 'No program is offered. Offer one with: skein serve NAME -- COMMAND…',
  });
  return exitCodes.done;
}

const rowsOf = ({ name, instances }: Service): readonly (readonly string[])[] =>
  instances.map(({ node, speaks, version, tags, open, done, failed }) => [
    ...[name, node.name, speaks, [version, ...tags].join(' ').trim()],
    ...[open, done, failed].map(String),
  ]);

async function serve(context: CliContext, flags: ServeFlags, name: string): Promise<number> {
  const { command } = context;
  const ways = [flags.http, flags.tcp, command].filter((way) => way !== null && way !== undefined).length;
  if (ways !== 1 || command?.length === 0)
    throw usage(
      ways > 1 ? 'only one thing can be offered at a time' : 'there is nothing to offer',
      `Say: skein serve ${name} -- COMMAND…, or --http PORT, or --tcp PORT`,
    );
  const slots = parseIntegerOption('--slots', flags.slots, 1, 10_000) ?? availableParallelism();
  const { cwd, env } = context.world;
  const onProblem = (problem: string): void => context.note(`A call failed: ${problem}`);
  const server = command === null ? null : await serveCommand({ argv: command, cwd, env, slots, onProblem });
  const target =
    server !== null
      ? { path: server.path }
      : parseLocalAddress(flags.tcp === undefined ? '--http' : '--tcp', flags.tcp ?? flags.http ?? '');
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
          version: flags.release ?? '',
          tags: [...(flags.tag ?? [])],
        },
        { signal },
      );
      for await (const { isOffered, reason } of states)
        context.note(isOffered ? `Offering “${name.toLowerCase()}”. Ctrl+C ends it.` : `Not offered now: ${reason}`);
    });
  } finally {
    await server?.close();
  }
  return exitCodes.interrupted;
}

async function forward(context: CliContext, flags: RoutingFlags, name: string, input?: string): Promise<number> {
  let port = parseIntegerOption('the port', input, 1, 65_535);
  let isAnnounced = false;
  await followUntilInterrupted(context, async (client, signal) => {
    const wanted = { name: name.toLowerCase(), ...parseRoutingFlags(flags), ...(port === undefined ? {} : { port }) };
    for await (const event of await client.services.forward(wanted, { signal })) {
      if (event.type === 'listening' && !isAnnounced) {
        // Remember the port: clients already know it, so the same one is reopened after a node restart.
        port = event.port;
        isAnnounced = true;
        if (!context.outJson('Forward', { port })) context.outRaw(`127.0.0.1:${port}`);
        context.note(`This port leads to “${wanted.name}”. Ctrl+C closes it.`);
      } else if (event.type === 'failed') context.note(`A connection found nobody: ${event.failure.message}`);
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

function parseRoutingFlags({ on, policy: input }: RoutingFlags): {
  readonly on?: string;
  readonly policy?: BalancePolicy;
} {
  const policy = balancePolicies.find((known) => known === input);
  if (input !== undefined && policy === undefined)
    throw usage(`--policy cannot be “${input}”`, `Give one of ${balancePolicies.join(', ')}.`);
  return { ...(on === undefined ? {} : { on }), ...(policy === undefined ? {} : { policy }) };
}

function parseHeader(line: string): readonly [string, string] {
  const at = line.indexOf(':');
  if (at < 1) throw usage(`--header cannot be “${line}”`, 'Give NAME: VALUE.');
  return [line.slice(0, at).trim().toLowerCase(), line.slice(at + 1).trim()];
}
