import { join } from 'node:path';
import { unwrapResult } from '../../shared/domain/failure.ts';
import { gpuVariablesOf } from '../../shared/domain/gpu-variables.ts';
import { findGpus, gpuNames, readGpuUsage } from '../adapters/process/gpus.ts';
import { graphicsCards } from '../adapters/process/graphics-cards.ts';
import { runTool } from '../adapters/process/local-tool.ts';
import { localSockets } from '../adapters/system/local-sockets.ts';
import { createAttributeProbe } from '../adapters/system/machine-attributes.ts';
import { systemClock } from '../adapters/system/system-clock.ts';
import { createWakeOnLan } from '../adapters/system/wake-on-lan.ts';
import { isOnWifi } from '../adapters/system/wireless.ts';
import type { Capacity } from '../core/state-machine/command.ts';
import type { WakeOnLan } from '../ports/wake-on-lan.ts';
import type { SwarmHome } from '../services/common/home-paths.ts';
import { nodeRef } from '../services/common/name-resolution.ts';
import { beginBoot } from '../services/common/node-record.ts';
import { watchConnections } from '../services/common/watch-connections.ts';
import { ElectionReports } from '../services/consensus/election-reports.ts';
import { levelViewOf } from '../services/common/feature-level-view.ts';
import { OwnDhtRecords } from '../services/dht/own-dht-records.ts';
import { ReachabilityProbe } from '../services/doctor/reachability-probe.ts';
import { Drills } from '../services/drills/drills.ts';
import { BrowserUploads } from '../services/files/inputs/browser-uploads.ts';
import { JobUploads } from '../services/files/inputs/job-uploads.ts';
import { fetchDeferredResults } from '../services/files/copies/fetch-deferred-results.ts';
import { removeStaleWorkFolders } from '../services/files/task-folders/attempt-folder-retention.ts';
import { MemoryReports } from '../services/jobs/assign/memory-reports.ts';
import { AttachedTasks } from '../services/jobs/attach/attached-tasks.ts';
import { cleanUpDeletedJobs } from '../services/jobs/delete-job.ts';
import { JobHooks } from '../services/jobs/hooks/job-hooks.ts';
import { LocalFaultBreaker } from '../services/jobs/run/supervise/fault-breaker.ts';
import { GpuAllocator } from '../services/jobs/run/resources/gpu-allocator.ts';
import type { TaskExecutor } from '../services/jobs/run/task-executor.ts';
import { TaskServices } from '../services/jobs/run/resources/task-services.ts';
import { ledgerTasksOf } from '../services/jobs/submit/reuse/upstream-steps.ts';
import { InputReadProgress } from '../services/jobs/submit/store/input-read-progress.ts';
import { submitJob } from '../services/jobs/submit/submit-job.ts';
import { cancelUnannounced } from '../services/jobs/submit/steps/unannounced-jobs.ts';
import { jobView } from '../services/jobs/views/jobs-view.ts';
import { readTaskStatus } from '../services/jobs/views/status-facts.ts';
import { LoadQueries } from '../services/load/load-queries.ts';
import { ExclusiveLocks } from '../services/locks/exclusive-locks.ts';
import { LockDelayReleaser } from '../services/locks/lock-delay-releaser.ts';
import type { OpenedPeer, PeerOpening } from '../services/peer-lifecycle.ts';
import { PlanScheduler } from '../services/plans/plan-scheduler.ts';
import { PlanStore } from '../services/plans/plan-store.ts';
import { withoutRemovedMachines } from '../services/plans/removed-machines.ts';
import { recordDestinations } from '../services/plans/results-disk.ts';
import { QuorumRecovery } from '../services/recovery/quorum-recovery.ts';
import { RecoveryOrderStore } from '../services/recovery/recovery-order-store.ts';
import { describeOrderChange } from '../services/recovery/recovery-view.ts';
import { AttributePublisher } from '../services/replica/attribute-publisher.ts';
import { SessionManager } from '../services/replica/session-manager.ts';
import type { RunningPeer } from '../services/running-peer.ts';
import { advertisedCapacity, advertisedWakeInfo, type CapacityContext } from '../services/swarm/advertised-capacity.ts';
import { AutoWaker } from '../services/swarm/auto-waker.ts';
import { createLinkQueries } from '../services/swarm/link-queries.ts';
import type { HintExchange } from '../services/swarm/peer-hints.ts';
import { jobUploadsOf } from '../services/swarm/swarm-home.ts';
import { Waker } from '../services/swarm/waker.ts';
import { openConsensusStack, type ConsensusStack, type MachineContext } from './consensus.ts';
import { createExecutor } from './execution.ts';
import { createFileParts, type FileParts } from './file-transfer.ts';
import { createHints, createMachineReports } from './hints.ts';
import { createJobs, type StackWithJobs } from './job-logs.ts';
import { createCallParts, createMailParts, createTopics } from './messaging.ts';
import { createMessageParts } from './queues.ts';
import { createSendingParts } from './sending.ts';

/** How long a session lives without renewals. */
const sessionTtlMs = 20_000;

/** Builds and starts the peer for one membership. On failure, everything already started is stopped. */
export async function openPeer(machine: MachineContext, opening: PeerOpening): Promise<OpenedPeer> {
  const opened = await openConsensusStack(machine, opening);
  const { self, membership, network, rpc, replica: log, activity, coordination, diskTiming, journalBytes } = opened;
  const announceCapacity = (): void => {
    void sessionManager.announceCapacity();
    jobs.logs.announce();
    reports.announce();
  };
  const faults = new LocalFaultBreaker(systemClock, announceCapacity);
  const reports = createMachineReports(machine, opened, faults);
  const capacity = (isSubmitterAway = false): Capacity => {
    const offered = advertisedCapacity(machine, standingOf(opened));
    const isFull = isSubmitterAway && files.keptResults.waiting.bytes > machine.keptLimitBytes();
    return faults.isPaused || isFull ? { ...offered, slots: 0 } : offered;
  };
  const sessionManager = createKeeper(machine, opened, opening.home, capacity);
  sessionManager.onRenewed(() => machine.runner.rely(() => sessionManager.guardLeftMs(), sessionManager.graceMs));
  const memoryReports = new MemoryReports({ self, clock: systemClock, broadcast: network.broadcast });
  const { jobs, replica } = createJobs(machine, opened, {
    home: opening.home,
    sessionManager,
    capacity,
    sessionTtlMs: machine.options.sessionTtlMs ?? sessionTtlMs,
    isDelivering: (id) => files.delivery.isDelivering(id),
    loadOf: (node) => hints.load(node)?.load ?? null,
    measured: {
      speedOf: (node) => hints.speedOf(node),
      memoryOf: (node) => memoryReports.of(node),
      rateOf: (from, to) => files.linkRates.rateOf(from, to),
      transferTo: (receiver, task) => files.transfers.transferTo(receiver, task),
    },
  });
  const base: StackWithJobs = { ...opened, replica };
  activity.setJobLookup((id) => replica.state().tasks.job(id));
  const signal = machine.options.wakeSignal ?? createWakeOnLan({ listenHost: machine.options.listenHost });
  const wakeSignal: WakeOnLan = {
    cards: () => signal.cards(),
    call: async (card) => !machine.cable.isOut && signal.call(card),
  };
  const graphics = graphicsCards();
  const gpus = new GpuAllocator(
    graphics.then(({ length }) => findGpus(length > 0)),
    gpuVariablesOf(process.env),
    readGpuUsage,
  );
  const survey = createAttributeProbe(opening.home.root, async () => gpuNames(await gpus.offered, await graphics));
  const description = new AttributePublisher({
    replica,
    sessionManager,
    survey: async () => ({ ...(await survey()), vram: (await gpus.offered).map(({ memoryBytes }) => memoryBytes) }),
    tags: () => machine.policy.current.tags,
    wakeable: () => advertisedWakeInfo(machine, standingOf(opened), wakeSignal.cards()),
    logger: machine.logger,
  });
  const ownLocks = new ExclusiveLocks({ replica, sessionManager, clock: systemClock });
  const lostLocks = new LockDelayReleaser({
    self,
    replica,
    sessionManager,
    earlierTasksEnded: machine.runner.earlierRunEnded,
  });
  const files: FileParts = createFileParts(machine, base, opening.home, jobs, {
    folderCreated: () => void recordDestinations(keptPlans),
    statusOf: (job, task) => readTaskStatus(peer, job, task),
  });
  await removeStaleWorkFolders(opening.home.attempts, machine.logger);
  await Promise.all([files.linkRates.load(), files.taskActivities.load()]);
  await files.environmentParts.packages.load();
  const terminals = watchConnections(network.bulk, () => files.link.recordTerminalUse());
  const attached = new AttachedTasks(terminals, localSockets, systemClock);
  const executor: TaskExecutor = createExecutor(machine, base, {
    ...files,
    sessionManager,
    lostLocks,
    faults,
    stores: jobs.stores,
    view: jobs.view,
    attemptsHome: opening.home.attempts,
    attached,
    memoryReports,
    gpus,
    services: new TaskServices(localSockets, (...wanted) => calls.offers.register(...wanted), machine.logger),
  });
  const reach = new ReachabilityProbe({
    rpc,
    connected: () => network.transport.connected(),
    reaches: (id) => network.isPortReachable(id),
    clock: systemClock,
  });
  const hints: HintExchange = createHints(machine, base, executor, reports);
  const loads = new LoadQueries({
    ...{ self, clock: systemClock, history: machine.load, rpc },
    connected: () => network.transport.connected(),
  });
  const outages = new Drills({
    ...{ self, clock: systemClock, cable: machine.cable, rpc },
    connected: () => network.transport.connected(),
    coordinator: () => replica.status().coordinator,
    state: () => replica.state(),
    nameOf: (id) => nodeRef(membership, id),
    roleOf: (id) => membership.member(id)?.role ?? null,
    changed: () => machine.changes.changed(),
    recordActivity: (text) => activity.record('member', text),
  });
  const elections = new ElectionReports({
    ...{ self, clock: systemClock, rpc },
    voters: () => replica.status().config?.voters ?? [],
    nameOf: (id) => nodeRef(membership, id).name,
    announce: (text, more) => {
      activity.record('coordinator', text, more);
      machine.changes.changed();
    },
  });
  const calls = createCallParts(machine, base, sessionManager, hints);
  const waker = new Waker({
    ...{ self, clock: systemClock, signal: wakeSignal, rpc, broadcast: network.broadcast },
    connected: () => network.transport.connected(),
    members: () => membership.members(),
    attributesOf: (node) => replica.state().inventory.attributesOf(node),
    absenceOf: (node) => hints.absenceOf(node),
    lastSeen: (node) => hints.lastSeen(node),
    changed: () => machine.changes.changed(),
  });
  const wakeWatch = new AutoWaker({ peer: () => peer, clock: systemClock, logger: machine.logger });
  const sending = await createSendingParts(machine, base, files, opening.home);
  const mail = await createMailParts(machine, base, opening.home);
  const messages = createMessageParts(machine, base, files);
  const topics = await createTopics(machine, base, opening.home);
  const table = await OwnDhtRecords.open({
    home: opening.home.root,
    clock: systemClock,
    logger: machine.logger,
    put: (name, value, sequence) => network.dht.put(name, value, sequence),
    mayPublish: () => (membership.member(self)?.role ?? 'observer') !== 'observer',
    levelView: () => levelViewOf({ replica, membership }),
  });
  const keptPlans = await PlanStore.open(opening.home.plans, machine.logger);
  const uploads = new BrowserUploads(join(opening.home.sending, 'uploads'), systemClock);
  const jobUploads = new JobUploads({
    ...{ uploads, clock: systemClock, logger: machine.logger },
    home: jobUploadsOf(opening.home),
    planned: () => keptPlans.list().map(({ submission }) => submission.cwd),
  });
  const plans = new PlanScheduler({
    ...{ self, replica, clock: systemClock, logger: machine.logger },
    store: keptPlans,
    held: files.held,
    peer: () => peer,
    submit: (submission, options) =>
      submitJob(peer, withoutRemovedMachines(submission, membership, options.isDetached), {
        ...options,
        readings: new InputReadProgress(systemClock),
      }),
    isDelivering: (id) => files.delivery.isDelivering(id),
    tasksOf: (job) => ledgerTasksOf(peer, job),
    fetchResults: (id, signal) => fetchDeferredResults(peer, id, signal),
    changed: () => machine.changes.changed(),
    report: (text) => activity.record('task', text),
  });
  const hooks = new JobHooks({
    ...{ replica, runTool, clock: systemClock, logger: machine.logger, home: opening.home.hooks },
    isOwed: (job) => files.delivery.owedJobs().some((id) => id === job),
    viewOf: (job) => jobView(peer, job),
    report: (text) => activity.record('task', text),
  });
  const recovery = await createRecovery(machine, opened, opening.home.root);
  machine.managed.serve(opened);
  let role = membership.member(self)?.role;
  // A machine that is alone has no other to keep waiting.
  const fillInventory = (): void => {
    if (machine.options.fillsInventory === true && membership.members().length > 1) machine.inventory.fillSoon();
  };
  const unsubscribes = [
    membership.onChange(fillInventory),
    replica.onJobEvent((event) => machine.retention.onJobEvent(event)),
    cleanUpDeletedJobs({ replica, delivery: files.delivery, home: opening.home, logger: machine.logger }),
    membership.onChange(() => {
      const before = role;
      role = membership.member(self)?.role;
      if (role !== before && role !== undefined) announceCapacity();
    }),
    log.onEvent((event) => {
      hints.onEvent(event);
      recovery.onEvent(event);
      activity.onEvent(event);
      elections.onEvent(event);
      outages.onEvent(event);
      coordination.record(event);
      machine.changes.changed();
    }),
    jobs.stores.onEvent((event, { owner }) => {
      if (event.type === 'applied' && event.request?.command.type === 'session-opened') {
        files.linkRates.onPeerConnected();
        files.taskActivities.onPeerConnected();
      }
      if (owner === null) return;
      machine.changes.changed();
      if (event.type !== 'applied') return;
      // Membership and session events are reported from the consensus log, so keep only job and task events.
      const events = event.events.filter((change) => 'key' in change || 'job' in change);
      activity.onEvent({ ...event, events });
      outages.onEvent({ ...event, events });
    }),
    membership.onChange(() => machine.changes.changed()),

    membership.onChange(() => sending.inbox.failFromRemovedMembers()),

    machine.disk.onState(announceCapacity),
  ];
  const {
    exchange,
    transfers,
    progress,
    timesLeft,
    delivery,
    logs,
    inputs,
    submissions,
    sharedResults,
    jobInfo,
    manifests,
    tailSender,
  } = files;

  const stop = async (): Promise<void> => {
    await plans.stop();
    jobs.stop();
    await executor.stop();
    await Promise.all([sessionManager.stop(), jobs.logs.leave()]);
    for (const end of unsubscribes) end();
    ownLocks.stop();
    lostLocks.stop();
    for (const part of [
      files.keptResults,
      files.replicator,
      hooks,
      files.inputCopies,
      files.copyDelays,
      jobUploads,
      sending.outbox,
      sending.inbox,
      mail.outgoing,
      mail.incoming,
      messages.resultMessages,
      table,
      hints,
      reports,
      wakeWatch,
      outages,
      elections,
      tailSender,
      transfers,
      progress,
      exchange.holders,
      files.inputReader,
      files.absentInputs,
    ])
      part.stop();
    files.environmentParts.packages.stop();
    await Promise.all([topics.stop(), files.linkRates.stop(), files.taskActivities.stop()]);
    await delivery.stop();
    await files.recorder.stop();
    await recovery.stop();
    await jobs.logs.stop();
    await mail.store.close();
    await base.stop();
  };
  const peer: RunningPeer = {
    self,
    signer: machine.identity,
    membership,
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
    replica,
    jobs,
    faults,
    disk: machine.disk,
    replicator: files.replicator,
    copyDelays: files.copyDelays,
    keptResults: files.keptResults,
    ...files.environmentParts,
    rpc,
    pieces: files.pieces,
    inputReader: files.inputReader,
    absentInputs: files.absentInputs,
    attached,
    runTool,
    bulk: terminals,
    hooks,
    held: files.held,
    ledger: files.ledger,
    recorder: files.recorder,
    sessionManager,
    description,
    ownLocks,
    lostLocks,
    executor,
    delivery,
    logs,
    inputs,
    reach,
    store: machine.store,
    exchange,
    transfers,
    progress,
    taskActivities: files.taskActivities,
    timesLeft,
    isOnWifi,
    submissions,
    sharedResults,
    jobInfo,
    manifests,
    hints,
    activity,
    loads,
    queryLinks: createLinkQueries({ self, rpc, network, traffic: files.traffic }),
    outages,
    waker,
    offers: calls.offers,
    serviceRouter: calls.serviceRouter,
    ...{ sending, uploads, jobUploads },
    mail,
    ...messages,
    topics,
    plans,
    table,
    recovery,
    announceDeparture: (departure) => base.driver.input({ type: 'departing', departure }),
    coordination,
    diskTiming,
    journalBytes,
    stop,
  };
  await jobs.logs.start();
  unwrapResult(await base.start());
  for (const part of [
    calls.connector,
    hints,
    reports,
    jobs,
    executor,
    files.replicator,
    files.keptResults,
    files.inputCopies,
    jobUploads,
    files.absentInputs,
    delivery,
    files.recorder,
    sessionManager,
    recovery,
    sending.inbox,
    sending.outbox,
    mail.incoming,
    mail.outgoing,
    messages.resultMessages,
    topics,
    table,
    wakeWatch,
  ])
    part.start();

  cancelUnannounced(peer).catch((error: unknown) =>
    machine.logger.warn('could not cancel an interrupted submission', { reason: String(error) }),
  );
  plans.start();
  fillInventory();
  await hooks.open();
  return { peer };
}

const standingOf = ({ self, membership, replica }: ConsensusStack): CapacityContext => ({
  role: membership.member(self)?.role,
  level: replica.state().levels.level,
  at: systemClock.wall(),
});

function createKeeper(
  machine: MachineContext,
  base: ConsensusStack,
  home: SwarmHome,
  capacity: () => Capacity,
): SessionManager {
  const { self, membership, replica, record } = base;
  return new SessionManager({
    self,
    name: membership.member(self)?.name ?? machine.name,
    ttlMs: machine.options.sessionTtlMs ?? sessionTtlMs,
    replica,
    clock: systemClock,
    logger: machine.logger,
    capacity,
    firstRecord: record,
    nextRecord: () => beginBoot(home.root),
  });
}

async function createRecovery(
  { identity, logger, changes }: MachineContext,
  { membership, network, rpc, driver, replica, activity }: ConsensusStack,
  home: string,
): Promise<QuorumRecovery> {
  const orders = await RecoveryOrderStore.open({
    home,
    membership,
    clock: systemClock,
    logger,
    onOrderChanged: (order, before) => {
      activity.record('config', describeOrderChange(membership, order, before));
      changes.changed();
    },
  });
  return new QuorumRecovery({
    signer: identity,
    membership,
    replica,
    orders,
    rpc,
    clock: systemClock,
    logger,
    connected: () => network.transport.connected(),
    advance: () => replica.advance,
    setAside: () => replica.setAside,
    input: (input) => driver.input(input),
  });
}
