import { resolve } from 'node:path';
import type { Command } from 'commander';
import type { SkeinClient } from '../../../../shared/contract/client.ts';
import { dhtValueBytesMax, type DhtRecordView } from '../../../../shared/contract/dht.ts';
import type { CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { computeFileContentHash } from '../sending/file-content-hash.ts';
import { exitCodes } from '../exit-codes.ts';
import { readStdin } from '../task-streams/standard-input.ts';
import { formatTimeAgo, formatTimeSpan } from '../terminal/format.ts';

const traceHelp = 'show which machines are queried, and their answers';

/** Adds `skein dht`, for small records in the distributed hash table, which needs no majority. */
export function addDhtCommands(program: Command, run: ActionFactory): void {
  const dht = program.command('dht').description('store small records in the distributed hash table');
  dht
    .command('put')
    .argument('<name>', 'record name')
    .argument('<value>', 'up to 4,096 bytes; “-” reads it from standard input')
    .description('publish a record, replacing this machine’s record of that name')
    .action(run(put));
  dht
    .command('get')
    .argument('<name>', 'record name')
    .option('--of <machine>', 'machine that published it (default: any; the newest wins)')
    .option('--trace', traceHelp)
    .description('print a record')
    .action(run(get));
  dht.command('list').alias('ls').description('list the records published by this machine').action(run(list));
  dht
    .command('rm')
    .argument('<name>', 'record name')
    .description('remove a record published by this machine')
    .action(run(remove));
  dht
    .command('closest')
    .argument('<name>', 'record name')
    .option('--of <machine>', 'machine that published the record (default: this one)')
    .option('--trace', traceHelp)
    .description('list the machines that store a record, closest to its key first')
    .action(run(closest));
  dht
    .command('find')
    .argument('<content>', 'a file, or a content hash')
    .option('--trace', traceHelp)
    .description('list the machines that have a large file, nearest first')
    .action(run(find));
  dht.command('table').description('show this machine’s routing table, closest first').action(run(showRoutingTable));
}

interface TraceFlags {
  readonly trace?: boolean;
}

type RecordFlags = TraceFlags & { readonly of?: string };

type Lookup = Awaited<ReturnType<SkeinClient['table']['lookup']>>;

/**
 * With `--trace`, runs a lookup of `key` and returns its steps, to be printed beside the result or included in its
 * JSON.
 */
async function traceLookup(
  client: SkeinClient,
  { trace = false }: TraceFlags,
  key: string,
  of?: string,
): Promise<{ readonly lookup?: Lookup }> {
  return trace ? { lookup: await client.table.lookup({ key, of }) } : {};
}

function printTrace(context: CliContext, { lookup }: { readonly lookup?: Lookup }): void {
  if (lookup === undefined) return;
  if (lookup.steps.length === 0) context.note('No machines were queried: this machine does not know any others.');
  for (const { machine, atMs, tookMs, told } of lookup.steps) {
    const knew = told.length === 0 ? 'nobody closer' : told.map(({ name }) => name).join(', ');
    const answer = tookMs === null ? 'no answer' : `answered in ${formatTimeSpan(tookMs)}, knew ${knew}`;
    context.note(`${formatTimeSpan(atMs).padStart(7)}  asked ${machine.name}: ${answer}`);
  }
}

async function put(context: CliContext, _flags: object, name: string, input: string): Promise<number> {
  const value = input === '-' ? await readStdin(context, 'the value', dhtValueBytesMax) : input;
  const { client } = await context.node();
  const { at } = await client.table.put({ name, value });
  if (!context.outJson('TableRecord', { name, value, at })) context.note(`Stored “${name}”.`);
  return exitCodes.done;
}

async function get(context: CliContext, flags: RecordFlags, name: string): Promise<number> {
  const { of } = flags;
  const { client } = await context.node();
  const { records } = await client.table.get({ name, of });
  const [newest] = records;
  if (newest === undefined) {
    context.note(`No record named “${name}” was found.`);
    return exitCodes.notFound;
  }
  const trace = await traceLookup(client, flags, name, newest.owner.id);
  if (context.outJson('TableRecord', { ...newest, ...trace })) return exitCodes.done;
  printTrace(context, trace);
  context.outRaw(newest.value);
  return exitCodes.done;
}

async function list(context: CliContext): Promise<number> {
  const { client } = await context.node();
  const own = await client.table.own();
  if (context.outJson('TableRecords', own)) return exitCodes.done;
  if (own.records.length === 0) context.note('This machine has no records. Add one: skein dht put NAME VALUE');
  else
    await printTable(
      context,
      ['NAME', 'VALUE', 'PUT'],
      own.records.map((record) => rowOf(context, record)),
    );
  return exitCodes.done;
}

const rowOf = (context: CliContext, { name, value, at }: DhtRecordView): readonly string[] => [
  ...[name, value.split('\n', 1)[0] ?? '', formatTimeAgo(at, context.world.wall())],
];

async function remove(context: CliContext, _flags: object, name: string): Promise<number> {
  const { client } = await context.node();
  const { removed, published } = await client.table.remove({ name });
  if (published === false)
    context.note(`Removed here, but no other machine has confirmed it: they may return “${name}” for up to two days.`);
  if (!removed) context.note(`This machine has no record named “${name}”.`);
  return removed ? exitCodes.done : exitCodes.notFound;
}

async function closest(context: CliContext, flags: RecordFlags, name: string): Promise<number> {
  const { of } = flags;
  const { client } = await context.node();
  const found = await client.table.place({ name, of });
  const trace = await traceLookup(client, flags, name, of);
  if (context.outJson('TablePlace', { ...found, ...trace })) return exitCodes.done;
  printTrace(context, trace);
  context.out(`Key ${found.keyHash}`);
  await printTable(
    context,
    ['MACHINE', 'BITS IN COMMON'],
    found.machines.map((machine) => [machine.name, String(machine.commonBits)]),
  );
  return exitCodes.done;
}

async function find(context: CliContext, flags: TraceFlags, input: string): Promise<number> {
  const hash = /^[0-9a-f]{64}$/.test(input) ? input : await computeFileContentHash(resolve(context.world.cwd, input));
  const { client } = await context.node();
  const { machines } = await client.table.find({ hash });
  const trace = await traceLookup(client, flags, hash);
  if (context.outJson('ContentHolders', { hash, machines, ...trace })) return exitCodes.done;
  printTrace(context, trace);
  if (machines.length === 0) {
    context.note('No reachable machine has announced this content.');
    return exitCodes.notFound;
  }
  await printTable(
    context,
    ['MACHINE', 'ROUND TRIP'],
    machines.map(({ name, roundTripMs }) => [name, formatTimeSpan(roundTripMs)]),
  );
  return exitCodes.done;
}

async function showRoutingTable(context: CliContext): Promise<number> {
  const { client } = await context.node();
  const known = await client.table.known();
  if (context.outJson('RoutingTable', known)) return exitCodes.done;
  if (known.machines.length === 0) context.note('This machine does not know any others yet.');
  else
    await printTable(
      context,
      ['MACHINE', 'BITS IN COMMON'],
      known.machines.map(({ name, commonBits }) => [name, String(commonBits)]),
    );
  return exitCodes.done;
}

async function printTable(
  context: CliContext,
  headers: readonly string[],
  rows: readonly (readonly string[])[],
): Promise<void> {
  const { columns = null } = context.world.stdout;
  await context.table(headers, rows, columns);
}
