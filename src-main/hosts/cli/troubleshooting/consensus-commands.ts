import type { Command } from 'commander';
import { formatIecSize } from '../../../../shared/domain/byte-sizes.ts';
import type { ConsensusView, ReplicaView } from '../../../../shared/contract/consensus.ts';
import { warnIfStale, outViewJson, type CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { exitCodes } from '../exit-codes.ts';
import { formatFields } from '../terminal/format-table.ts';
import { followUntilInterrupted } from '../connection/reconnect.ts';
import { parseIntegerOption } from '../../../../shared/domain/parse-integer.ts';
import { formatTimeAgo, formatTimeSpan } from '../terminal/format.ts';

const eventsShown = 8;

/** Adds `skein consensus`, which shows ballots, voters and the replicated log for inspection and troubleshooting. */
export function addConsensusCommands(program: Command, run: ActionFactory): void {
  const group = program.command('consensus').description('inspect the consensus protocol and its log');
  group
    .command('status')
    .description('show the ballot, configuration, fault tolerance and coordinator history')
    .summary('show the state of the consensus protocol')
    .action(run(status));
  group
    .command('members')
    .alias('ls')
    .description('list voters and learners with their log position and disk latency')
    .action(run(members));
  group
    .command('log')
    .description('show the latest entries applied on this machine')
    .option('-n, --last <n>', 'number of entries (default: 50)')
    .option('-f, --follow', 'keep printing new entries')
    .action(
      run((context, flags: { last?: string; follow?: boolean }) =>
        flags.follow === true ? followLog(context) : log(context, flags.last),
      ),
    );
}

async function status(context: CliContext): Promise<number> {
  const { client } = await context.node();
  const frame = await client.consensus.status();
  if (outViewJson(context, 'Consensus', frame, frame.view)) return exitCodes.done;
  warnIfStale(context, frame);
  for (const line of await statusLines(context, frame.view)) context.out(line);
  return exitCodes.done;
}

async function statusLines(context: CliContext, view: ConsensusView): Promise<string[]> {
  const now = context.world.wall();
  const { coordinator, ballot, config, quorum, log, sync } = view;
  const paint = (name: string): string => context.paint('quiet', name);
  const rows = [
    [
      'coordinator',
      coordinator === null
        ? '—'
        : `${coordinator.node.name} for ${formatTimeSpan(now - coordinator.since)}: ${coordinator.reason}`,
    ],
    [
      'ballot',
      ballot === null
        ? '—'
        : `epoch ${ballot.epoch}, config ${ballot.config}, round ${ballot.round}, rank ${ballot.rank}, by ${ballot.voter.name}`,
    ],
    ['voters', config === null ? '—' : `${config.voters} in configuration ${config.id}, from slot ${config.firstSlot}`],
    ['may fail', quorum.words],
    [
      'log',
      `decided to ${log.committed}, applied here to ${log.applied}, ${formatIecSize(log.journalBytes)} of journal`,
    ],
    ['snapshot', log.snapshot === null ? 'none yet' : `up to slot ${log.snapshot.slot}`],
    ['compared', log.comparedSlot === null ? 'not yet' : `log and state with the others, at slot ${log.comparedSlot}`],
    [
      'disk',
      sync === null
        ? '—'
        : `${formatMillis(sync.p50Ms)} to keep a write, 99 % within ${formatMillis(sync.p99Ms)}, worst ${formatMillis(sync.worstMs)}`,
    ],
  ].map(([name = '', value = '']) => [paint(name), value]);
  const lines = await formatFields(rows, context.paint);
  if (log.singleCopies !== null)
    lines.push(
      context.paint('warn', `1 copy: ${log.singleCopies.count} entries from slot ${log.singleCopies.firstSlot} on`),
    );
  for (const { text, reason } of view.divergences) lines.push(context.paint('bad', `${text}: ${reason}`));
  for (const wait of view.waits) lines.push(context.paint('warn', wait));
  for (const event of view.history.slice(0, eventsShown))
    lines.push(`${paint(formatTimeAgo(event.at, now))}  ${event.text}: ${event.reason}`);
  return lines;
}

async function members(context: CliContext): Promise<number> {
  const { client } = await context.node();
  const frame = await client.consensus.status();
  const { replicas } = frame.view;
  await context.list('ReplicaList', frame, replicas, {
    headers: ['NAME', 'PART', 'REACHED', 'LOG TO', 'BEHIND', 'DISK P50', 'DISK P99', 'RTT', 'RANK', 'PIN', 'SEAT'],
    rows: replicas.map((replica) => replicaRow(context, replica)),
    names: replicas.map((replica) => replica.node.name),
    empty: 'There is no consensus log yet.',
  });
  return exitCodes.done;
}

function replicaRow(context: CliContext, replica: ReplicaView): string[] {
  const orDash = (value: number | null): string => (value === null ? '—' : String(value));
  return [
    replica.node.name,
    replica.coordinator ? 'coordinator' : replica.voter ? 'voter' : 'learner',
    context.paint(replica.reachable ? 'good' : 'bad', replica.reachable ? 'yes' : 'no'),
    orDash(replica.committed),
    orDash(replica.lagEntries),
    replica.sync === null ? '—' : formatMillis(replica.sync.p50Ms),
    replica.sync === null ? '—' : formatMillis(replica.sync.p99Ms),
    replica.self ? 'here' : replica.roundTripMs === null ? '—' : formatMillis(replica.roundTripMs),
    orDash(replica.rank),
    replica.pin === 'none' ? '—' : replica.pin,
    replica.incarnation?.slice(0, 8) ?? '—',
  ];
}

async function log(context: CliContext, last: string | undefined): Promise<number> {
  const limit = parseIntegerOption('--last', last, 1, 500) ?? 50;
  const { client } = await context.node();
  const frame = await client.consensus.log({ limit });
  const entries = [...frame.view.entries].reverse();
  await context.list('LogEntryList', frame, entries, {
    headers: ['SLOT', 'WHEN', 'BY', 'COMMAND', 'ABOUT', 'ANSWER'],
    rows: entries.map((entry) => entryRow(context, entry)),
    names: entries.map((entry) => String(entry.slot)),
    empty: 'No entries have been applied since this node started.',
  });
  return exitCodes.done;
}

type Entry = ConsensusLog['entries'][number];
type ConsensusLog = Awaited<ReturnType<Awaited<ReturnType<CliContext['node']>>['client']['consensus']['log']>>['view'];

function entryRow(context: CliContext, entry: Entry): string[] {
  const when = formatTimeAgo(entry.at, context.world.wall());
  const outcome = entry.refused ? context.paint('bad', entry.outcome) : entry.outcome === '' ? 'done' : entry.outcome;
  return [String(entry.slot), when, entry.node?.name ?? '—', entry.type, entry.text, outcome];
}

/** Prints one line per log entry as it is applied, until Ctrl+C. */
async function followLog(context: CliContext): Promise<number> {
  let shown = 0;
  await followUntilInterrupted(context, async (client, signal) => {
    for await (const frame of await client.consensus.watchLog({ limit: 200 }, { signal })) {
      const fresh = frame.view.entries.filter((entry) => entry.slot > shown).reverse();
      for (const entry of fresh)
        if (!context.outJson('LogEntry', entry)) context.out(entryRow(context, entry).join('  '));
      shown = fresh.at(-1)?.slot ?? shown;
    }
  });
  return exitCodes.interrupted;
}

/** Formats short durations with decimals, because disk latencies are often below a millisecond. */
const formatMillis = (ms: number): string => (ms < 10 ? `${ms.toFixed(2)} ms` : formatTimeSpan(ms));
