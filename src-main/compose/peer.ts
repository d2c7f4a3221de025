import { systemClock } from '../adapters/system/system-clock.ts';
import { cancelTasks } from '../services/jobs/change-job.ts';
import { DeferredCancellations } from '../services/jobs/deferred-cancellations.ts';
import { cancelUnannounced } from '../services/jobs/submit/steps/unannounced-jobs.ts';
import { ExclusiveLocks } from '../services/locks/exclusive-locks.ts';
import { LockDelayReleaser } from '../services/locks/lock-delay-releaser.ts';
import type { OpenedPeer, PeerOpening } from '../services/peer-lifecycle.ts';
import { recordDestinations } from '../services/plans/results-disk.ts';
import type { ConsensusParts, LockParts, RunningPeer, SchedulingParts } from '../services/running-peer.ts';
import { serveOwnNames } from '../services/swarm/own-name.ts';
import { serveRemovalHandover } from '../services/swarm/removal-handover.ts';
import { openAutomationParts } from './automation.ts';
import { openConsensusStack } from './consensus.ts';
import { createExecutionParts } from './execution.ts';
import { openFileParts } from './file-transfer.ts';
import type { StackWithJobs } from './job-logs.ts';
import type { MachineContext } from './machine.ts';
import { createMachineParts } from './machines.ts';
import { openMessagingParts } from './messaging.ts';
import { endRightsOfDeparted, prepareForTasks, routeEvents } from './peer-events.ts';
import { startParts, stopParts } from './peer-parts.ts';
import { openResilienceParts } from './resilience.ts';
import { createSchedulingParts } from './scheduling.ts';

/** Builds and starts the peer for one membership. On failure, everything already started is stopped. */
export async function openPeer(machine: MachineContext, opening: PeerOpening): Promise<OpenedPeer> {
  // An area gets the earlier ones as values. It reaches later ones through this, and only once the peer has started.
  const later = (): RunningPeer => peer;
  const consensus = await openConsensusStack(machine, opening);
  const scheduling = createSchedulingParts(machine, consensus, later);
  const stack: StackWithJobs = { ...consensus, replica: scheduling.replica };
  const locks = createLockParts(machine, stack, scheduling);
  const folderCreated = (): void => void recordDestinations(automation.planStore);
  const files = await openFileParts(machine, stack, scheduling.jobs, later, folderCreated);
  const execution = createExecutionParts(machine, stack, { ...scheduling, ...locks, ...files }, later);
  const machines = await createMachineParts(machine, stack, { ...scheduling, ...files, ...execution }, later);
  const messaging = await openMessagingParts(machine, stack, { ...scheduling, ...files, ...machines });
  const automation = await openAutomationParts(machine, stack, files, later);
  const resilience = await openResilienceParts(machine, consensus, scheduling.replica);

  const parts = {
    ...scheduling,
    ...locks,
    ...files,
    ...execution,
    ...machines,
    ...messaging,
    ...automation,
    ...resilience,
  };
  const unsubscribe = routeEvents(machine, consensus, parts);
  const cancellations = new DeferredCancellations({
    home: machine.home.root,
    clock: systemClock,
    logger: machine.logger,
    cancel: (selector, reason) => cancelTasks(peer, { selector, reason }),
  });
  const peer: RunningPeer = {
    ...parts,
    ...consensusPartsOf(machine, stack),
    stop: () => {
      cancellations.stop();
      return stopParts(stack, parts, unsubscribe);
    },
  };
  await endRightsOfDeparted(machine, consensus, parts);
  serveRemovalHandover(peer);
  serveOwnNames(peer, systemClock);
  await cancellations.load();
  await startParts(stack, parts);
  cancellations.start();
  cancelUnannounced(peer).catch((error: unknown) =>
    machine.logger.warn('could not cancel an interrupted submission', { reason: String(error) }),
  );
  parts.plans.start();
  prepareForTasks(machine, consensus);
  await parts.hooks.open();
  // Last, because an admin's calls go to the API, which takes the machine to be in no swarm until this function has returned.
  machine.managed.serve(consensus);
  return { peer };
}

const createLockParts = (
  { runner }: MachineContext,
  { self, replica }: StackWithJobs,
  { sessionManager }: SchedulingParts,
): LockParts => ({
  exclusiveLocks: new ExclusiveLocks({ replica, sessionManager, clock: systemClock }),
  lockDelayReleaser: new LockDelayReleaser({
    self,
    replica,
    sessionManager,
    earlierTasksEnded: runner.earlierRunEnded,
  }),
});

const consensusPartsOf = (
  { home, identity, logger }: MachineContext,
  {
    self,
    membership,
    network,
    driver,
    rpc,
    replica,
    activity,
    coordinationHistory,
    diskTiming,
    journalBytes,
    judgeRemoval,
  }: StackWithJobs,
): ConsensusParts => ({
  self,
  nodeHome: home.root,
  membership,
  rpc,
  replica,
  activity,
  coordinationHistory,
  diskTiming,
  journalBytes,
  signer: identity,
  logger,
  clock: systemClock,
  network: {
    addresses: () => network.addresses(),
    peers: () => network.peers(),
    connect: (address) => network.connect(address),
    ping: (id) => network.ping(id),
    tableRecord: (owner, name) => network.dht.get(owner, name),
    tableKey: (owner, name) => network.dht.keyOf(owner, name),
    tableContentKey: (content) => network.dht.contentKeyOf(content),
    tableKnown: () => network.dht.routingTablePeers(),
    closestPeers: (key) => network.dht.closestPeers(key),
  },
  announceDeparture: (departure) => driver.input({ type: 'departing', departure }),
  announceRemoval: (node) => driver.input({ type: 'removing', node }),
  judgeRemoval,
});
