import type { Finding } from '../../../shared/contract/diagnosis.ts';
import type { Text, Unrendered } from '../../../shared/language/message.ts';
import type { SkeinServices } from '../../api/service-interfaces.ts';
import type { NetworkProbe } from '../../ports/network-probe.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { nodeRef } from '../common/name-resolution.ts';
import { requirePeer, type PeerHolder } from '../common/peer-holder.ts';
import type { PeerNetwork } from '../common/peer-network.ts';
import type { CloneDetector } from './clone-detector.ts';
import { deriveFindings, type DoctorObservations } from './findings.ts';
import type { ReachabilityProbe } from './reachability-probe.ts';

export interface DoctorDependencies {
  readonly membership: MembershipSet;
  readonly network: PeerNetwork;
  readonly reachabilityProbe: ReachabilityProbe;
  readonly cloneDetector: Pick<CloneDetector, 'reports' | 'keepKey'>;
}

export interface DoctorOptions<Peer> {
  readonly holder: PeerHolder<Peer>;
  readonly probe: NetworkProbe;
  readonly nearby: () => DoctorObservations['nearby'];
  /** A sentence on which features are held back by machines on an older version; usually empty. */
  readonly versions: (peer: Peer) => Text;
  /** Repeats the tests of views and of the sandbox. */
  readonly testWorker: () => Promise<readonly Unrendered<Finding>[]>;
  /** Findings that do not concern the network. */
  readonly otherFindings: (peer: Peer) => readonly Unrendered<Finding>[];
}

/** Diagnoses why machines cannot discover or reach each other. */
export function createDoctor<Peer extends DoctorDependencies>({
  holder,
  probe,
  nearby,
  versions,
  testWorker,
  otherFindings,
}: DoctorOptions<Peer>): Pick<SkeinServices['swarm'], 'diagnose' | 'keepKey'> {
  return {
    keepKey: async () => {
      await requirePeer(holder).cloneDetector.keepKey();
      return { kept: true };
    },
    diagnose: async () => {
      const peer = holder.current;
      const [multicast, reached, views] = await Promise.all([
        probe.multicast(),
        peer?.reachabilityProbe.ask() ?? [],
        testWorker(),
      ]);
      const observations: DoctorObservations = {
        links: probe.links(),
        multicast,
        port: portOf(peer),
        system: probe.system,
        relayed: (peer?.network.peers() ?? []).flatMap(({ id, via }) =>
          via === null ? [] : { name: nameOf(peer, id), via: nameOf(peer, via) },
        ),
        reached: reached.map(({ node, ...found }) => ({ name: nameOf(peer, node), ...found })),
        swarm: peer === null ? null : { ...membersOf(peer), versions: versions(peer) },
        nearby: nearby(),
        removal: holder.removal,
        clones: peer?.cloneDetector.reports(),
      };
      return { findings: [...deriveFindings(observations), ...(peer === null ? [] : otherFindings(peer)), ...views] };
    },
  };
}

const nameOf = (peer: DoctorDependencies | null, node: Parameters<typeof nodeRef>[1]): string =>
  peer === null ? node : nodeRef(peer.membership, node).name;

function portOf(peer: DoctorDependencies | null): number | null {
  const port = /\/tcp\/(\d+)/.exec(peer?.network.addresses()[0] ?? '')?.[1];
  return port === undefined ? null : Number(port);
}

function membersOf({ membership, network }: DoctorDependencies): {
  name: string;
  away: readonly string[];
  members: number;
} {
  const away = network.peers().filter(({ connected }) => !connected);
  return {
    name: membership.genesis.name,
    away: away.map(({ id }) => nodeRef(membership, id).name),
    members: membership.members().length,
  };
}
