import { Option } from 'commander';
import type { CliContext } from '../cli-context.ts';
import type { Peer } from '../../../../shared/contract/peers.ts';
import { quoteShellCommand } from '../../../../shared/domain/shell-quote.ts';
import { labelFor, MachineOutcomes } from './machine-outcomes.ts';
import { collect } from './option-values.ts';
import { selectMachines } from './select-machines.ts';

export const machineOption = (
  help = 'do this on another machine instead: a name, tag:NAME or “all”; repeatable. For admins, on machines where “skein accept management” was run',
): Option => new Option('--machine <name>', help).argParser(collect);

/** Wraps a command so that it runs for each machine that `--machine` names, with its calls going there. */
export const onMachine =
  <Flags extends object, Arguments extends readonly unknown[]>(
    command: (context: CliContext, flags: Flags, ...args: Arguments) => Promise<number>,
  ) =>
  async (
    local: CliContext,
    { machine: names, ...flags }: Flags & { machine?: readonly string[] },
    ...args: Arguments
  ): Promise<number> => {
    const run = (context: CliContext): Promise<number> => command(context, flags as Flags, ...args);
    if (names === undefined) return run(local);
    const { machines, single } = await selectMachines(local, names);
    return single === null ? onEach(local, machines, run) : run(await contextOf(local, single, names[0]));
  };

async function contextOf(local: CliContext, peer: Peer, name = peer.name): Promise<CliContext> {
  if (peer.self) return local;
  const connection = await local.node();
  const { managedClient } = await import('../../../../shared/contract/managed-client.ts');
  const routed = { ...connection, client: managedClient(connection.client, peer.id) };
  return { ...local, machine: { id: peer.id, name }, node: async () => routed };
}

/** Acts on all machines at once, so that none waits for one that is slow or off, but prints in their order. */
async function onEach(
  local: CliContext,
  machines: readonly Peer[],
  run: (context: CliContext) => Promise<number>,
): Promise<number> {
  const outcomes = new MachineOutcomes(local);
  // Without a terminal, no progress lines overwrite each other.
  const stderr = { write: local.world.stderr.write.bind(local.world.stderr) };
  const world = Object.create(local.world, { stderr: { value: stderr } }) as CliContext['world'];
  const runOn = async (earlier: Promise<void>, peer: Peer): Promise<void> => {
    const labelled = (print: 'out' | 'outRaw' | 'note') => (line: string) =>
      void earlier.then(() => local[print]((print === 'outRaw' ? `${peer.name}: ` : labelFor(peer.name, line)) + line));
    let result = {};
    try {
      const exitCode = await run({
        ...(await contextOf(local, peer)),
        world,
        out: labelled('out'),
        outRaw: labelled('outRaw'),
        note: labelled('note'),
        outJson(kind, fields) {
          result = { kind, ...fields };
          return local.format === 'json';
        },
      }).finally(() => earlier);
      outcomes.add(peer, result, exitCode);
    } catch (error) {
      outcomes.addFailure(peer, local.failureOf(error));
    }
  };
  await machines.reduce(runOn, Promise.resolve());
  return outcomes.finish();
}

/** The machine that a command acts on, as the subject of a sentence. */
export const subjectOf = ({ machine }: CliContext): string => machine?.name ?? 'This machine';

/** What a suggested command needs at its end to act on the same machine. */
export const machineFlag = ({ machine }: CliContext): string =>
  machine === undefined ? '' : ` --machine ${quoteShellCommand([machine.name])}`;

export const isTarget = ({ machine }: CliContext, peer: Peer): boolean =>
  machine === undefined ? peer.self : peer.id === machine.id;
