import { balancePolicies } from '../../../shared/domain/balance.ts';
import { FailureError, fail, valueOf } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { ServiceCalls } from '../../api/services.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { memberNamed, nodeRef } from '../common/names.ts';
import type { PeerHolder } from '../common/peer-holder.ts';
import { requireNonObserver } from './non-observer.ts';
import type { Switchboard } from './switchboard.ts';

export interface ServiceCallsDependencies {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly switchboard: Switchboard;
}

/** Who may be asked for one call, best first. Whoever could not be reached is not offered again. */
export function createServiceCalls(holder: PeerHolder<ServiceCallsDependencies>): ServiceCalls {
  return function* ({ name, on, policy: typed }) {
    const { membership, switchboard } = requireNonObserver(holder, 'call services');
    const policy = typed === undefined ? 'two-random' : balancePolicies.find((known) => known === typed);
    if (policy === undefined)
      throw new FailureError(
        fail('bad-input', `“${typed}” is no way to choose.`, `Give one of ${balancePolicies.join(', ')}.`).failure,
      );
    const there = on === undefined ? null : valueOf(memberNamed(membership, on));
    const tried = new Set<string>();
    for (;;) {
      const place = switchboard.choose({ service: name.toLowerCase(), on: there, policy }, tried);
      if (place === null) return;
      const { instance, reason, isOnlyOne, end } = place;
      tried.add(instance.id);
      const { id, node, speaks, isRepeatable } = instance;
      yield {
        ...{ instance: id, machine: nodeRef(membership, node).name, speaks, isRepeatable, reason, isOnlyOne, end },
        open: () => switchboard.open(instance),
      };
    }
  };
}
