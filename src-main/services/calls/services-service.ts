import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { unwrapResult } from '../../../shared/domain/failure.ts';
import type { Service } from '../../../shared/contract/services.ts';
import { nodeId, type NodeId } from '../../../shared/domain/ids.ts';
import type { Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { SkeinServices } from '../../api/service-interfaces.ts';
import type { LocalSockets } from '../../ports/local-sockets.ts';
import { hasDeparted, type Departures } from '../../swarm/departures.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { listAndWatch, type ChangeNotifier } from '../common/live-view.ts';
import type { MachineState } from '../common/machine-status.ts';
import { resolveMember, nodeRef } from '../common/name-resolution.ts';
import type { PeerHints } from '../common/peer-hints.ts';
import { provenanceOf } from '../common/provenance.ts';
import { fromEachPeer, requirePeer, type PeerHolder } from '../common/peer-holder.ts';
import type { Replica } from '../replica/replica.ts';
import { areInterchangeable, openTo, pinOf, serverGroup } from './instance-groups.ts';
import { instanceStatus } from './instance-status.ts';
import { forwardPort } from './port-forward.ts';
import { requireNonObserver } from './require-non-observer.ts';
import type { LocalServiceRegistration, ServiceRegistrar, ServiceRegistrationState } from './service-registrar.ts';
import type { ServiceQuery, ServiceRouter } from './service-router.ts';
import { callWithText } from './text-call.ts';
import { requireAbsolute } from '../common/require-absolute.ts';

export interface ServicesDependencies {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly replica: Replica;
  readonly hints: PeerHints;
  readonly serviceRegistrar: ServiceRegistrar;
  readonly serviceRouter: ServiceRouter;
}

type PresenceOf = (node: NodeId) => MachineState['presence'];

/** Implements the `services` API: listing, registering and forwarding services. */
export function createServicesService(
  holder: PeerHolder<ServicesDependencies>,
  changes: ChangeNotifier,
  sockets: LocalSockets,
  presenceOf: PresenceOf,
): SkeinServices['services'] {
  const view = async () => {
    const peer = holder.current;
    const listed = peer === null ? [] : await servicesOf(peer, presenceOf);
    return changes.frame(provenanceOf(peer), { services: listed });
  };
  return {
    ...listAndWatch(holder, changes, view),
    offer: ({ name, callers, pinnedCallers: resumed, checkPath, target, ...settings }, { signal }) => {
      if ('path' in target) requireAbsolute(target.path);
      const { self, membership } = requireNonObserver(holder, msg('messaging.offerServices'));
      const pinnedCallers = resumed ?? (callers && pinCallers(membership, callers));
      const isSingleServer = 'port' in target && !settings.isRepeatable;
      const group = settings.group ?? (isSingleServer ? serverGroup(self, target.port) : undefined);
      return fromEachPeer(holder, signal, async function* (peer, until) {
        const registration = {
          ...settings,
          group,
          service: name,
          checkPath: checkPath ?? null,
          callers: pinnedCallers === undefined ? null : Object.keys(pinnedCallers).map(nodeId),
          hasDeparted: (caller: NodeId) => hasDeparted(caller, pinnedCallers ?? {}, peer.membership.departures),
        };
        const states =
          'echo' in target
            ? offerEcho(peer.serviceRegistrar, registration, until)
            : peer.serviceRegistrar.register({ ...registration, target }, until);
        for await (const { departed, ...state } of states) {
          const departedCallers = departed.map((caller) => nodeRef(peer.membership, caller).name);
          yield { ...state, ...(pinnedCallers && { pinnedCallers, departedCallers }) };
        }
      });
    },
    call: async (input, { signal }) => {
      const { membership, serviceRouter } = requireNonObserver(holder, msg('messaging.callServices'));
      const { node, ...answer } = await callWithText(
        serviceRouter,
        { ...input, on: machineOf(membership, input.on) },
        signal,
      );
      return { machine: nodeRef(membership, node), ...answer };
    },
    forward: ({ name, on, policy, port, pin }, { signal }) => {
      const { membership, serviceRouter } = requireNonObserver(holder, msg('messaging.connectToServices'));
      const nameOf = (node: Parameters<typeof nodeRef>[1]): string => nodeRef(membership, node).name;
      const connect = (wanted: ServiceQuery) => requirePeer(holder).serviceRouter.connect(wanted);
      const wanted = { service: name, on: machineOf(membership, on), policy, port: port ?? 0, pin };
      const [first] = pin === undefined ? serviceRouter.matching(wanted) : [];
      if (first !== undefined) wanted.pin = pinOf(first);
      return fromEachPeer(holder, signal, async function* (_peer, until) {
        for await (const event of forwardPort({ sockets, connect, nameOf }, wanted, until)) {
          if (event.type === 'listening') wanted.port = event.port;
          if (event.type === 'connected') wanted.pin = event.pin;
          yield event;
        }
      });
    },
  };
}

const machineOf = (membership: MembershipSet, name: string | undefined): NodeId | null =>
  name === undefined ? null : unwrapResult(resolveMember(membership, name));

async function servicesOf(peer: ServicesDependencies, presenceOf: PresenceOf): Promise<Unrendered<Service>[]> {
  const byName = Map.groupBy(await peer.serviceRouter.instances(), ({ service }) => service);
  return [...byName].map(([name, instances]) => ({
    name,
    needsChoice: !areInterchangeable(openTo(peer.self, instances)),
    instances: instances.map((instance) => {
      const { id, node, speaks, version, tags, since } = instance;
      const stats = peer.serviceRouter.callStats(instance);
      return {
        id,
        speaks,
        version,
        tags: [...tags],
        since,
        node: nodeRef(peer.membership, node),
        roundTripMs: node === peer.self ? 0 : peer.hints.roundTripMs(node),
        status: instanceStatus(presenceOf(node), stats.restsMs),
        ...stats,
      };
    }),
  }));
}

function pinCallers(membership: MembershipSet, names: readonly string[]): Departures {
  const ids = names.map((name) => unwrapResult(resolveMember(membership, name)));
  return Object.fromEntries(ids.map((id) => [id, membership.departures[id] ?? 0]));
}

async function* offerEcho(
  registrar: ServiceRegistrar,
  registration: Omit<LocalServiceRegistration, 'target'>,
  signal: AbortSignal,
): AsyncGenerator<ServiceRegistrationState> {
  const server = createServer((request, response) =>
    request.pipe(response.setHeader('content-type', 'text/plain;charset=UTF-8')),
  );
  try {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    const group = registration.group ?? 'echo';
    yield* registrar.register(
      { ...registration, group, isCommand: false, target: { port, host: '127.0.0.1' } },
      signal,
    );
  } finally {
    server.close();
  }
}
