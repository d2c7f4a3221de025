import { valueOf } from '../../../shared/domain/failure.ts';
import type { Service } from '../../../shared/contract/services.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { SkeinServices } from '../../api/services.ts';
import type { LocalSockets } from '../../ports/local-sockets.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import type { Changes } from '../common/live-view.ts';
import { memberNamed, nodeRef } from '../common/names.ts';
import type { PeerHints } from '../common/peer-hints.ts';
import { provenanceOf } from '../common/provenance.ts';
import { fromEachPeer, requirePeer, type PeerHolder } from '../common/peer-holder.ts';
import type { Replica } from '../log/replica.ts';
import { forward } from './forwards.ts';
import { requireNonObserver } from './non-observer.ts';
import type { Offers } from './offers.ts';
import { instancesIn } from './registry.ts';
import type { Wanted, Switchboard } from './switchboard.ts';

export interface ServicesDependencies {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly replica: Replica;
  readonly hints: PeerHints;
  readonly offers: Offers;
  readonly switchboard: Switchboard;
}

/** What programs offer and use of each other, for people and scripts. */
export function createServicesService(
  holder: PeerHolder<ServicesDependencies>,
  changes: Changes,
  sockets: LocalSockets,
): SkeinServices['services'] {
  const view = () => {
    const peer = holder.current;
    const listed = peer === null ? [] : servicesOf(peer);
    return { sequence: changes.sequence, provenance: provenanceOf(peer), view: { services: listed } };
  };
  return {
    list: async () => {
      requirePeer(holder);
      return view();
    },
    watch: ({ signal }) => changes.watch(view, signal),
    offer: ({ name, callers, checkPath, ...wish }, { signal }) => {
      const { membership } = requireNonObserver(holder, 'offer services');
      const allowed = callers?.map((text) => valueOf(memberNamed(membership, text))) ?? null;
      const whole = { ...wish, service: name, checkPath: checkPath ?? null, callers: allowed };
      return fromEachPeer(holder, signal, ({ offers }, until) => offers.hold(whole, until));
    },
    forward: ({ name, on, policy, port }, { signal }) => {
      const { membership } = requireNonObserver(holder, 'connect to services');
      const there = on === undefined ? null : valueOf(memberNamed(membership, on));
      const nameOf = (node: Parameters<typeof nodeRef>[1]): string => nodeRef(membership, node).name;
      const connect = (wanted: Wanted) => requirePeer(holder).switchboard.connect(wanted);
      return forward({ sockets, connect, nameOf }, { service: name, on: there, policy, port: port ?? 0 }, signal);
    },
  };
}

function servicesOf(peer: ServicesDependencies): Service[] {
  const byName = Map.groupBy(instancesIn(peer.replica.state()), ({ service }) => service);
  return [...byName].map(([name, instances]) => ({
    name,
    instances: instances.map((instance) => {
      const { id, node, speaks, version, tags, since } = instance;
      return {
        ...{ id, speaks, version, tags: [...tags], since, node: nodeRef(peer.membership, node) },
        roundTripMs: node === peer.self ? 0 : peer.hints.roundTripMs(node),
        ...peer.switchboard.tally(instance),
      };
    }),
  }));
}
