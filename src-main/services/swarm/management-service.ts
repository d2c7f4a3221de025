import { requests } from '../../formats/requests.ts';
import { assert } from '../../../shared/assert.ts';
import {
  FailureError,
  fallbackOnFailure,
  unwrapResult,
  usageError,
  failureError,
} from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { RequestOf } from '../../formats/request-type.ts';
import { withTextsOf } from '../../formats/texts.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Member } from '../../swarm/membership-set.ts';
import { resolveMember, type NodeRef } from '../common/name-resolution.ts';
import { type PeerHolder, requirePeer } from '../common/peer-holder.ts';
import type { ManagedMachine } from './managed-machine.ts';
import { askForOwnName, checkNewName, type OwnNameDependencies } from './own-name.ts';
import type { SkeinServices } from '../../api/service-interfaces.ts';

export interface ManagementDependencies extends OwnNameDependencies {
  readonly self: NodeId;
}

export interface ManagementOptions {
  readonly holder: PeerHolder<ManagementDependencies>;
  readonly managed: ManagedMachine;
  readonly clock: Clock;
}

/** The `management` API: an admin's side of managing other machines. */
export function createManagementService({ holder, managed, clock }: ManagementOptions): SkeinServices['management'] {
  const find = (machine: string): [ManagementDependencies, Member] => {
    const peer = requirePeer(holder);
    const member = peer.membership.member(unwrapResult(resolveMember(peer.membership, machine)));
    assert(member !== undefined, 'a resolved name belongs to a member');
    return [peer, member];
  };
  const grant = (peer: ManagementDependencies, { id, name, role }: Member): NodeRef => {
    unwrapResult(peer.membership.grant(peer.signer, { member: id, name, role, now: clock.wall() }));
    return { id, name };
  };
  return {
    about: async ({ machine }) => {
      const [{ self, membership, rpc }, { id }] = find(machine);
      if (id === self) return { info: managed.infoFor(membership) };
      return { info: await rpc.ask(requests.machineInfo, id, {}).catch(fallbackOnFailure(null)) };
    },
    call: async ({ machine, ...request }, { signal }) => ({ output: await manage(...find(machine), request, signal) }),
    changes: async () => [...managed.changes],
    rename: async (input, { signal }) => {
      const [peer, member] = find(input.machine);
      const name = input.name.trim();
      if (member.id !== peer.self) requireAdmin(peer);
      unwrapResult(checkNewName(peer.membership, member.id, name));
      if (name === member.name) return { id: member.id, name };
      if (member.id === peer.self && member.role !== 'admin') {
        await askForOwnName(peer, name, signal);
        return { id: member.id, name };
      }
      if (member.id !== peer.self)
        await manage(peer, member, { procedure: 'management.rename', input: { name } }, signal);
      // Looked up again: a grant would undo a removal or a change of role that arrived meanwhile.
      return grant(peer, { ...find(member.id)[1], name });
    },
    setRole: async ({ machine, role }) => {
      const [peer, member] = find(machine);
      requireAdmin(peer);
      if (role === member.role) return { id: member.id, name: member.name };
      if (member.id === peer.self) throw usageError(msg('swarm.ownRole'), msg('swarm.askOtherAdmin'));
      return grant(peer, { ...member, role });
    },
  };
}

function requireAdmin({ self, membership }: ManagementDependencies): void {
  if (membership.member(self)?.role !== 'admin')
    throw failureError('not-authorised', msg('swarm.onlyAdminsChangeMembers'), msg('log.runOnAdmin'));
}

async function manage(
  { self, rpc }: ManagementDependencies,
  { id, name }: Member,
  request: RequestOf<typeof requests.manage>,
  signal: AbortSignal,
): Promise<unknown> {
  if (id === self) throw failureError('bad-input', msg('swarm.isThisMachine', { name }));
  const response = await rpc.ask(requests.manage, id, request, signal).catch(fallbackOnFailure(null));
  if (response === null) throw failureError('peer-unreachable', msg('swarm.didNotAnswer', { name }));
  if ('failure' in response) throw new FailureError(response.failure);
  return withTextsOf(request.procedure, response.output);
}
