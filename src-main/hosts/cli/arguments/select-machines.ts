import type { SkeinClient } from '../../../../shared/contract/client.ts';
import type { Peer } from '../../../../shared/contract/peers.ts';
import { failureError } from '../../../../shared/domain/failure.ts';
import { matchMachines } from '../../../../shared/domain/machine-lookup.ts';
import type { CliContext } from '../cli-context.ts';
import { resolvePeer } from './resolve-machine.ts';

export interface MachineSelection {
  readonly machines: readonly Peer[];
  /** Set if one machine was named. A tag never sets it, so that the form of the output does not depend on what it matches. */
  readonly single: Peer | null;
}

/** A machine may be called “all”, or have a comma in its name. */
const isName = (peers: readonly Peer[], text: string): boolean =>
  !/^all$|^tag:|,/i.test(text) || matchMachines(peers, text).length > 0;

export const namesOneMachine = (peers: readonly Peer[], values: readonly string[]): boolean =>
  values.length === 1 && values.every((value) => isName(peers, value));

/** Resolves the values of `--machine`: names, `tag:NAME` and `all`, also separated by commas. Throws `not-found`. */
export async function selectMachines(
  context: Pick<CliContext, 'node' | 'note'>,
  values: readonly string[],
): Promise<MachineSelection> {
  const { client } = await context.node();
  const { peers } = (await client.peers.list()).view;
  const terms = values.flatMap((value) => (isName(peers, value) ? value : value.split(',').map((term) => term.trim())));
  const usesTags = terms.some((term) => /^tag:/i.test(term));
  const tags = usesTags ? await Promise.all(peers.map((peer) => tagsOf(client, peer))) : [];
  const unknown = peers.filter((_, index) => tags[index] === null).map(({ name }) => name);
  if (unknown.length > 0)
    context.note(`No tag selects these machines, because their tags are unknown: ${unknown.join(', ')}`);
  const machines = terms.flatMap((term) =>
    isName(peers, term) ? resolvePeer(peers, term) : group(peers, tags, term.toLowerCase().normalize()),
  );
  return { machines: [...new Set(machines)], single: namesOneMachine(peers, values) ? (machines[0] ?? null) : null };
}

/** Null if unknown. */
type Tags = readonly string[] | null;

/** A machine that is too old for the swarm, or has only just joined, has published no tags, but can be asked. */
async function tagsOf(client: SkeinClient, { id, self, state, facts }: Peer): Promise<Tags> {
  if (facts !== undefined || state !== 'online') return facts?.tags ?? null;
  const { managedClient } = await import('../../../../shared/contract/managed-client.ts');
  const policy = await (self ? client : managedClient(client, id)).policy.get().catch(() => null);
  return policy?.tags ?? null;
}

function group(peers: readonly Peer[], tags: readonly Tags[], term: string): readonly Peer[] {
  const tag = term.slice('tag:'.length);
  const found = peers.filter((_, index) => term === 'all' || tags[index]?.includes(tag));
  if (found.length > 0) return found.sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  throw failureError(
    'not-found',
    `no machine in this swarm has the tag “${tag}”`,
    'To add one, run this on each machine: skein tag NAME',
  );
}
