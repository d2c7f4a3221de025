import type { SkeinClient } from '../../../../shared/contract/client.ts';
import type { Peer } from '../../../../shared/contract/peers.ts';
import { failureError } from '../../../../shared/domain/failure.ts';
import { matchMachines } from '../../../../shared/domain/machine-lookup.ts';

/** Finds the machine with the given name or id. Throws `not-found`, listing the known machines. */
export function resolvePeer(peers: readonly Peer[], machine: string): Peer {
  const matches = matchMachines(peers, machine);
  const [only] = matches;
  if (only !== undefined && matches.length === 1) return only;
  throw failureError(
    'not-found',
    matches.length > 1
      ? `“${machine}” names ${matches.length} machines`
      : `there is no machine “${machine}” in this swarm`,
    `There are: ${peers
      .slice(0, 10)
      .map(({ name }) => name)
      .join(', ')}. See: skein peer list`,
  );
}

export const resolveMachineId = async (client: SkeinClient, machine: string): Promise<string> =>
  resolvePeer((await client.peers.list()).view.peers, machine).id;
