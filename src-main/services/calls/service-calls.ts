import { balancePolicies } from '../../../shared/domain/balance-policies.ts';
import { unwrapResult, usageError } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { ServiceCalls, ServiceEndpoint } from '../../api/service-interfaces.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { resolveMember, nodeRef } from '../common/name-resolution.ts';
import type { PeerHolder } from '../common/peer-holder.ts';
import { pinOf } from './instance-groups.ts';
import { requireNonObserver } from './require-non-observer.ts';
import type { ServiceQuery, ServiceRouter } from './service-router.ts';

export interface ServiceCallsDependencies {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly serviceRouter: ServiceRouter;
}

/** Yields the instances to try for one call, best first. Each instance is yielded at most once. */
export function createServiceCalls(holder: PeerHolder<ServiceCallsDependencies>): ServiceCalls {
  return function* ({ name, on, policy: policyName }) {
    const { membership, serviceRouter } = requireNonObserver(holder, msg('messaging.callServices'));
    const policy = balancePolicies.find((known) => known === policyName);
    if (policyName !== undefined && policy === undefined)
      throw usageError(
        msg('messaging.unknownPolicy', { policyName }),
        msg('messaging.choosePolicy', { choices: balancePolicies.join(', ') }),
      );
    const onNode = on === undefined ? null : unwrapResult(resolveMember(membership, on));
    let query: ServiceQuery = { service: name.toLowerCase(), on: onNode, policy };
    const tried = new Set<string>();
    /** Why the latest instance could not be reached; null if it could. */
    let openFailure: unknown = null;

    function* knownInstances(): Generator<ServiceEndpoint> {
      for (;;) {
        const selection = serviceRouter.choose(query, tried);
        if (selection === null) return;
        const { instance, reason, isOnlyOne, end } = selection;
        tried.add(instance.id);
        query = { pin: pinOf(instance), ...query };
        openFailure = null;
        yield {
          instance: instance.id,
          machine: nodeRef(membership, instance.node).name,
          speaks: instance.speaks,
          isRepeatable: instance.isRepeatable,
          mayBeCommand: instance.isCommand !== false,
          reason,
          isOnlyOne,
          end,
          open: () =>
            serviceRouter.open(instance).catch((error: unknown) => {
              openFailure = error;
              throw error;
            }),
        };
      }
    }

    const failure = (): Error => (openFailure instanceof Error ? openFailure : serviceRouter.notOffered(query));
    if (serviceRouter.isStale(query)) yield lookupAttempt(() => serviceRouter.refresh(query), failure);
    yield* knownInstances();
    if (tried.size > 0 && openFailure === null) return;
    yield lookupAttempt(() => serviceRouter.lookUp(query), failure);
    yield* knownInstances();
  };
}

/**
 * Callers wait only while an endpoint opens. This one looks for more instances and then fails, so that the caller goes on to
 * those that were found. If there are none, its error is the call's.
 */
const lookupAttempt = (lookUp: () => Promise<void>, failure: () => Error): ServiceEndpoint => ({
  instance: '',
  machine: '',
  speaks: 'http',
  isRepeatable: false,
  mayBeCommand: true,
  reason: '',
  isOnlyOne: false,
  end: () => undefined,
  open: async () => {
    await lookUp();
    throw failure();
  },
});
