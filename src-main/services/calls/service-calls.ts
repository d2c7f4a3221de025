import { balancePolicies } from '../../../shared/domain/balance-policies.ts';
import { unwrapResult, usageError } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { ServiceCalls } from '../../api/service-interfaces.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { resolveMember, nodeRef } from '../common/name-resolution.ts';
import type { PeerHolder } from '../common/peer-holder.ts';
import { requireNonObserver } from './require-non-observer.ts';
import type { ServiceRouter } from './service-router.ts';

export interface ServiceCallsDependencies {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly serviceRouter: ServiceRouter;
}

/** Yields the instances to try for one call, best first. Each instance is yielded at most once. */
export function createServiceCalls(holder: PeerHolder<ServiceCallsDependencies>): ServiceCalls {
  return function* ({ name, on, policy: policyName }) {
    const { membership, serviceRouter } = requireNonObserver(holder, msg('messaging.callServices'));
    const policy = policyName === undefined ? 'two-random' : balancePolicies.find((known) => known === policyName);
    if (policy === undefined)
      throw usageError(
        msg('messaging.unknownPolicy', { policyName: policyName ?? '' }),
        msg('messaging.choosePolicy', { choices: balancePolicies.join(', ') }),
      );
    const onNode = on === undefined ? null : unwrapResult(resolveMember(membership, on));
    const tried = new Set<string>();
    for (;;) {
      const selection = serviceRouter.choose({ service: name.toLowerCase(), on: onNode, policy }, tried);
      if (selection === null) return;
      const { instance, reason, isOnlyOne, end } = selection;
      tried.add(instance.id);
      const { id, node, speaks, isRepeatable } = instance;
      yield {
        ...{ instance: id, machine: nodeRef(membership, node).name, speaks, isRepeatable, reason, isOnlyOne, end },
        mayBeCommand: instance.isCommand !== false,
        open: () => serviceRouter.open(instance),
      };
    }
  };
}
