import { systemClock } from '../adapters/system/system-clock.ts';
import { nodeRef } from '../services/common/name-resolution.ts';
import { ElectionReports } from '../services/consensus/election-reports.ts';
import { Drills } from '../services/drills/drills.ts';
import { QuorumRecovery } from '../services/recovery/quorum-recovery.ts';
import { RecoveryOrderStore } from '../services/recovery/recovery-order-store.ts';
import { describeOrderChange } from '../services/recovery/recovery-view.ts';
import type { Replica } from '../services/replica/replica.ts';
import type { ResilienceParts } from '../services/running-peer.ts';
import type { ConsensusStack } from './consensus.ts';
import type { MachineContext } from './machine.ts';

export async function openResilienceParts(
  { identity, logger, changes, cable }: MachineContext,
  { self, home, membership, network, rpc, driver, replica: log, activity, connected, roleOf, nameOf }: ConsensusStack,
  replica: Replica,
): Promise<ResilienceParts & { readonly electionReports: ElectionReports }> {
  const common = { self, rpc, connected, clock: systemClock };
  const drills = new Drills({
    ...common,
    cable,
    roleOf,
    coordinator: () => replica.status().coordinator,
    state: () => replica.state(),
    nameOf: (id) => nodeRef(membership, id),
    changed: () => changes.changed(),
    recordActivity: (text) => activity.record('member', text),
  });
  const electionReports = new ElectionReports({
    ...common,
    nameOf,
    voters: () => replica.status().config?.voters ?? [],
    announce: (text, more) => {
      activity.record('coordinator', text, more);
      changes.changed();
    },
  });
  const orders = await RecoveryOrderStore.open({
    home: home.root,
    membership,
    voters: () => log.status().config?.voters.map(({ node }) => node) ?? [],
    clock: systemClock,
    logger,
    onOrderChanged: (order, before) => {
      activity.record('config', describeOrderChange(membership, order, before));
      changes.changed();
    },
  });
  const recovery = new QuorumRecovery({
    ...common,
    signer: identity,
    membership,
    replica: log,
    orders,
    logger,
    advance: () => log.advance,
    setAside: () => log.setAside,
    input: (input) => driver.input(input),
    changed: () => changes.changed(),
  });
  network.transport.watchPeers(() => recovery.onPeersChanged());
  return { drills, electionReports, recovery };
}
