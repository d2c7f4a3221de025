import { cleanUpDeletedJobs } from '../services/jobs/delete-job.ts';
import { mayChangeLevel } from '../services/replica/level-waiter.ts';
import type { ConsensusStack } from './consensus.ts';
import type { MachineContext } from './machine.ts';
import type { PeerParts } from './peer-parts.ts';

/** Passes changes of the membership, the logs and the disk to the components that follow them. Returns a function that stops it. */
export function routeEvents(machine: MachineContext, stack: ConsensusStack, parts: PeerParts): () => void {
  const { self, home, membership, replica: log, activity, coordinationHistory } = stack;
  const { replica, jobs, delivery, linkRates, taskActivities, sending, announceCapacity } = parts;
  const { hints, recovery, electionReports, drills } = parts;
  const announceIfEnded = (hasEnded: boolean): void => {
    if (!hasEnded) return;
    announceCapacity();
    hints.announceReport();
    machine.changes.changed();
  };
  let role = membership.member(self)?.role;
  const unsubscribes = [
    membership.onChange(() => void endRightsOfDeparted(machine, stack, parts).then(announceIfEnded)),
    membership.onChange(() => prepareForTasks(machine, stack)),
    replica.onJobEvent((event) => machine.retention.onJobEvent(event)),
    replica.onJobEvent(() => parts.jobViews.forgetEnded()),
    replica.onJobEvent(() => parts.readReporter.retryNow()),
    cleanUpDeletedJobs({ replica, delivery, home, logger: machine.logger }),
    membership.onChange(() => {
      const before = role;
      role = membership.member(self)?.role;
      if (role !== before && role !== undefined) announceCapacity();
    }),
    log.onEvent((event) => {
      hints.onEvent(event);
      recovery.onEvent(event);
      activity.onEvent(event);
      electionReports.onEvent(event);
      drills.onEvent(event);
      coordinationHistory.record(event);
      // A higher level may allow more attributes.
      if (mayChangeLevel(event)) void parts.attributePublisher.publish();
      machine.changes.changed();
    }),
    jobs.stores.onEvent((event, { owner }) => {
      if (event.type === 'applied' && event.request?.command.type === 'session-opened') {
        linkRates.onPeerConnected();
        taskActivities.onPeerConnected();
      }
      if (owner === null) return;
      machine.changes.changed();
      if (event.type !== 'applied') return;
      // Membership and session events are reported from the consensus log, so keep only job and task events.
      const events = event.events.filter((change) => 'key' in change || 'job' in change);
      activity.onEvent({ ...event, events });
      drills.onEvent({ ...event, events });
    }),
    membership.onChange(() => activity.onMembershipChange()),
    membership.onChange(() => machine.changes.changed()),
    membership.onChange(() => sending.inbox.failFromRemovedMembers()),
    machine.disk.onState(announceCapacity),
  ];
  return () => {
    for (const end of unsubscribes) end();
  };
}

/** Ends the rights of machines that have left or were removed, even if they are back. Returns whether the policy may have changed. */
export async function endRightsOfDeparted(
  { policy, logger }: MachineContext,
  { membership: { departures } }: ConsensusStack,
  { sending }: Pick<PeerParts, 'sending'>,
): Promise<boolean> {
  try {
    const [hasEnded] = await Promise.all([policy.endRights(departures), sending.transfers.endRights(departures)]);
    return hasEnded;
  } catch (error) {
    logger.warn('could not save the sharing policy', { reason: String(error) });
    return true;
  }
}

/** Probes programs and starts the spawn helper, so that the first task need not wait. A machine that is alone skips this. */
export function prepareForTasks({ options, inventory, runner }: MachineContext, { membership }: ConsensusStack): void {
  if (options.preparesForTasks !== true || membership.members().length < 2) return;
  inventory.fillSoon();
  runner.prepare();
}
