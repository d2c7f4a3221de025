import type { Command } from 'commander';
import type { SkeinClient } from '../../../../shared/contract/client.ts';
import type { Peer } from '../../../../shared/contract/peers.ts';
import { tagOf } from '../../../../shared/domain/machine-facts.ts';
import { valueOf } from '../../../../shared/domain/failure.ts';
import { noteProvenance, type CliContext } from '../cli-context.ts';
import type { Run } from '../command-action.ts';
import { exitCodes } from '../exit-codes.ts';
import { provenanceFields } from '../json-output.ts';
import { loadSpan, showLoad, type LoadSpan } from '../load-table.ts';
import { machineCalled, machineId } from '../machine-id.ts';
import { tableLines } from '../table.ts';
import { agoWords, bytesWords, spanWords } from '../words.ts';

/** What a machine can do, and the words of its owner about it. */
export function addPeerShow(peer: Command, run: Run): void {
  peer
    .command('show')
    .argument('<machine>', 'name or id')
    .argument('[program...]', 'programs to ask it for, such as ffmpeg')
    .description('what a machine can do: its system, processor, memory, disk, graphics cards, tags and programs')
    .option('--load [time]', 'how busy it was instead, for so long: 1h unless told otherwise, at most 24h')
    .action(
      run((context, flags: { load?: string | true }, machine: string, programs: string[]) =>
        flags.load === undefined ? show(context, machine, programs) : load(context, machine, loadSpan(flags.load)),
      ),
    );
}

export function addWakeCommand(program: Command, run: Run): void {
  program
    .command('wake')
    .argument('<machine>', 'name or id')
    .description('wake a machine that sleeps, if its owner allows that')
    .action(run((context, _flags, machine: string) => wake(context, machine)));
}

export function addTagCommand(program: Command, run: Run): void {
  program
    .command('tag')
    .argument('[tag...]', 'words such as studio')
    .option('--remove', 'take these away')
    .description('give this machine tags, by which jobs can ask for it')
    .action(run((context, flags: { remove?: boolean }, tags: string[]) => tag(context, tags, flags.remove === true)));
}

type Programs = Awaited<ReturnType<SkeinClient['peers']['programs']>>['programs'];

async function show(context: CliContext, machine: string, asked: readonly string[]): Promise<number> {
  const { client } = await context.node();
  const frame = await client.peers.list();
  const peer = machineCalled(frame.view.peers, machine);
  const programs =
    asked.length === 0 ? [] : (await client.peers.programs({ id: peer.id, programs: [...asked] })).programs;
  if (context.outJson('Peer', { ...provenanceFields(frame, context.world.wall()), ...peer, programs }))
    return exitCodes.done;
  noteProvenance(context, frame);
  const rows = [...peerRows(peer, context.world.wall()), ...programs.map((each) => [each.program, programWords(each)])];
  const painted = rows.map(([name = '', value = '']) => [context.paint('quiet', name), value]);
  for (const line of tableLines(['', ''], painted, { paint: context.paint, headers: false, columns: null }))
    context.out(line);
  return exitCodes.done;
}

async function load(context: CliContext, machine: string, span: LoadSpan): Promise<number> {
  const { client } = await context.node();
  const id = await machineId(client, machine);
  const { machines } = await client.peers.loads({ machines: [id], ...span });
  for (const each of machines) if (!context.outJson('Load', each)) showLoad(context, each);
  return exitCodes.done;
}

function peerRows(peer: Peer, now: number): string[][] {
  const { facts } = peer;
  const seen = peer.state === 'online' || peer.lastSeen === null ? '' : `, last heard ${agoWords(peer.lastSeen, now)}`;
  return [
    ['machine', `${peer.name}${peer.self ? ' (here)' : ''}`],
    ['state', `${peer.state}${seen}`],
    ...(peer.wakeable === undefined ? [] : [['woken', wokenWords(peer.wakeable)]]),
    ...(peer.via === undefined ? [] : [['connection', `relayed through ${peer.via.name}`]]),
    ['role', peer.role],
    ['runs for others', peer.accepts],
    ['slots', peer.slots === null ? '—' : `${peer.running} of ${peer.slots} in use`],
    ['system', peer.os === '' ? '—' : `${peer.os} ${peer.arch}`],
    ...(facts === undefined
      ? [['memory', peer.memoryBytes === null ? '—' : bytesWords(peer.memoryBytes)]]
      : [
          ['processor', facts.processor || '—'],
          ['cores', String(facts.cores)],
          ['memory', bytesWords(facts.memoryBytes)],
          ['free disk', `about ${bytesWords(facts.diskBytes)}`],
          ['graphics', facts.graphics.join(', ') || 'none'],
          ['tags', facts.tags.join(', ') || 'none'],
        ]),
    ['version', peer.version || '—'],
    ['id', peer.id],
  ];
}

const wokenWords = ({ wokenAgoMs }: NonNullable<Peer['wakeable']>): string =>
  wokenAgoMs === null ? 'not yet: skein wake' : `${spanWords(wokenAgoMs)} ago`;

function programWords({ has, version }: Programs[number]): string {
  if (has === null) return 'no answer: it is away, or does not run work of this machine';
  return has ? (version ?? 'there, in a version that it does not say') : 'not there';
}

async function wake(context: CliContext, machine: string): Promise<number> {
  const { client } = await context.node();
  const id = await machineId(client, machine);
  const { by } = await client.peers.wake({ id });
  if (context.outJson('Wake', { id, by })) return exitCodes.done;
  const callers = by.map(({ name }) => name).join(' and ');
  context.note(`${machine} was called by ${callers}. It should be here within a minute: skein peer list`);
  return exitCodes.done;
}

async function tag(context: CliContext, typed: readonly string[], remove: boolean): Promise<number> {
  const words = typed.map((each) => valueOf(tagOf(each)));
  const { client } = await context.node();
  const { tags: before = [] } = await client.policy.get();
  const wanted = remove ? before.filter((each) => !words.includes(each)) : [...before, ...words];
  const { tags = [] } = words.length === 0 ? { tags: before } : await client.policy.set({ tags: wanted });
  if (context.outJson('Tags', { tags })) return exitCodes.done;
  for (const each of tags) context.outRaw(each);
  if (tags.length === 0) context.note('This machine has no tags. Give it some: skein tag studio');
  return exitCodes.done;
}
