import { mayStart } from '../shared/domain/accept-limits.ts';
import { valueOf } from '../shared/domain/failure.ts';
import type { NodeId } from '../shared/domain/ids.ts';
import { join } from 'node:path';
import { graphicsCards } from './adapters/process/graphics-cards.ts';
import { versionOf } from './adapters/process/program-version.ts';
import { loadMeter } from './adapters/system/load-meter.ts';
import { machineSurvey } from './adapters/system/machine-survey.ts';
import { magicPackets } from './adapters/system/magic-packet.ts';
import { hasProgram, programPath } from './adapters/system/program-search.ts';
import { systemClock } from './adapters/system/system-clock.ts';
import type { Capacity } from './core/state-machine/command.ts';
import { keptContents, reasonsToKeep } from './services/disk/kept-contents.ts';
import { removeEarlierWork } from './services/files/ended-folders.ts';
import { fetchResults } from './services/files/fetch-results.ts';
import { JobUploads } from './services/files/job-uploads.ts';
import { Uploads } from './services/files/uploads.ts';
import type { SwarmView } from './services/jobs/assign/swarm-view.ts';
import type { JobStores } from './services/jobs/log/job-store.ts';
import { Executor, refusalOf } from './services/jobs/run/executor.ts';
import { ReachQuestions } from './services/doctor/reach-questions.ts';
import { ProgramQuestions } from './services/jobs/program-questions.ts';
import { LocalFaults } from './services/jobs/run/local-faults.ts';
import { LoadQuestions } from './services/load/load-questions.ts';
import { recorded } from './services/load/recorded-runner.ts';
import { Inbox } from './services/sending/inbox.ts';
import { Outbox } from './services/sending/outbox.ts';
import { Parcels } from './services/sending/parcels.ts';
import type { Sending } from './services/sending/sending.ts';
import { nodeRef } from './services/common/names.ts';
import { Hints } from './services/swarm/hints.ts';
import { beginBoot } from './services/common/node-record.ts';
import type { RunningPeer } from './services/running-peer.ts';
import type { OpenedPeer, PeerOpening } from './services/peer-life.ts';
import { Outages } from './services/outages/outages.ts';
import { KeptPlans } from './services/plans/kept-plans.ts';
import { Plans } from './services/plans/plans.ts';
import { withoutRemovedMachines } from './services/plans/removed-machines.ts';
import { LostLocks } from './services/locks/lost-locks.ts';
import { OwnLocks } from './services/locks/own-locks.ts';
import { Recovery } from './services/recovery/recovery.ts';
import { RecoveryOrders } from './services/recovery/recovery-orders.ts';
import { recoveryNews } from './services/recovery/recovery-view.ts';
import { offeredCapacity, offeredWaking, type Standing } from './services/swarm/own-offer.ts';
import { inForce } from './services/swarm/policy.ts';
import { WakeWatch } from './services/swarm/wake-watch.ts';
import { Waker } from './services/swarm/waker.ts';
import { SelfDescription } from './services/log/self-description.ts';
import type { WakeSignal } from './ports/wake-signal.ts';
import { SessionKeeper } from './services/log/session-keeper.ts';
import type { SwarmHome } from './services/common/home-paths.ts';
import { Readings } from './services/jobs/submit/readings.ts';
import { submitJob } from './services/jobs/submit/submit-job.ts';
import { OwnRecords } from './services/table/own-records.ts';
import { openBase, type Base, type Machine } from './compose-base.ts';
import { createJobs, type Joined } from './compose-jobs.ts';
import { createCallParts, createMailParts, createTopics } from './compose-talk.ts';
import { createFileParts, type FileParts } from './compose-files.ts';
import { createMessageParts } from './compose-queues.ts';
import { runsWindows } from './services/files/windows-modes.ts';

/** How long a session lives without renewals. */
const sessionTtlMs = 20_000;

/** Builds and starts the peer of one membership. On a failure everything begun is ended again. */
export async function openPeer(machine: Machine, opening: PeerOpening): Promise<OpenedPeer> {
  const opened = await openBase(machine, opening);
  const { self, membership, network, replica: log, activity, coordination, diskTiming, journalBytes } = opened;
  const announceCapacity = (): void => {
    void keeper.announceCapacity();
    jobs.logs.announce();
  };
  const faults = new LocalFaults(systemClock, announceCapacity);
  const capacity = (isSubmitterAway = false): Capacity => {
    const offered = offeredCapacity(machine, standingOf(opened));
    const isFull = isSubmitterAway && files.keptResults.waiting.bytes > machine.keptLimitBytes();
    return faults.isPaused || isFull ? { ...offered, slots: 0 } : offered;
  };
  const keeper = createKeeper(machine, opened, opening.home, capacity);
  keeper.onRenewed(() => machine.runner.rely(() => keeper.guardLeftMs(), keeper.graceMs));
  const { jobs, replica } = createJobs(machine, opened, {
    home: opening.home,
    keeper,
    capacity,
    sessionTtlMs: machine.options.sessionTtlMs ?? sessionTtlMs,
    loadOf: (node) => hints.load(node)?.load ?? null,
  });
  const base: Joined = { ...opened, replica };
  activity.lookUp((id) => replica.state().tasks.job(id));
  const signal = machine.options.wakeSignal ?? magicPackets({ listenHost: machine.options.listenHost });
  const wakeSignal: WakeSignal = {
    cards: () => signal.cards(),
    call: async (card) => !machine.cable.isOut && signal.call(card),
  };
  const description = new SelfDescription({
    replica,
    keeper,
    survey: machineSurvey(opening.home.root, graphicsCards),
    tags: () => machine.policy.current.tags,
    wakeable: () => offeredWaking(machine, standingOf(opened), wakeSignal.cards()),
    logger: machine.logger,
  });
  const ownLocks = new OwnLocks({ replica, keeper, clock: systemClock });
  const lostLocks = new LostLocks({ self, replica, keeper, earlierTasksEnded: machine.runner.earlierRunEnded });
  const files = createFileParts(machine, base, opening.home, jobs);
  await removeEarlierWork(opening.home.attempts, machine.logger);
  const executor = createExecutor(machine, base, {
    ...files,
    keeper,
    lostLocks,
    faults,
    stores: jobs.stores,
    view: jobs.view,
    attemptsHome: opening.home.attempts,
  });
  const programs = createProgramQuestions(machine, base);
  const reach = new ReachQuestions({
    streams: network.streams,
    connected: () => network.transport.connected(),
    reaches: (id) => network.reaches(id),
    clock: systemClock,
  });
  const hints: Hints = createHints(machine, base, executor);
  hints.noteRest(machine.lending.rest);
  const loads = new LoadQuestions({
    ...{ self, clock: systemClock, history: machine.load, streams: network.streams },
    connected: () => network.transport.connected(),
  });
  const outages = new Outages({
    ...{ self, clock: systemClock, cable: machine.cable, streams: network.streams },
    connected: () => network.transport.connected(),
    coordinator: () => replica.status().coordinator,
    state: () => replica.state(),
    nameOf: (id) => nodeRef(membership, id),
    roleOf: (id) => membership.member(id)?.role ?? null,
    changed: () => machine.changes.changed(),
    say: (text) => activity.note('member', text),
  });
  const calls = createCallParts(machine, base, keeper, hints);
  const waker = new Waker({
    ...{ self, clock: systemClock, signal: wakeSignal, streams: network.streams, broadcast: network.broadcast },
    connected: () => network.transport.connected(),
    members: () => membership.members(),
    factsOf: (node) => replica.state().inventory.factsOf(node),
    absenceOf: (node) => hints.absenceOf(node),
    lastSeen: (node) => hints.lastSeen(node),
    changed: () => machine.changes.changed(),
  });
  const wakeWatch = new WakeWatch({ peer: () => peer, clock: systemClock, logger: machine.logger });
  const sending = await createSendingParts(machine, base, files, opening.home);
  const mail = await createMailParts(machine, base, opening.home);
  const messages = await createMessageParts(machine, base, files);
  const topics = createTopics(machine, base);
  const table = await OwnRecords.open({
    home: opening.home.root,
    clock: systemClock,
    logger: machine.logger,
    put: (name, value, sequence) => network.dht.put(name, value, sequence),
    mayPublish: () => (membership.member(self)?.role ?? 'observer') !== 'observer',
  });
  const keptPlans = await KeptPlans.open(opening.home.plans, machine.logger);
  const uploads = new Uploads(join(opening.home.sending, 'uploads'), systemClock);
  const jobUploads = new JobUploads({
    ...{ uploads, clock: systemClock, logger: machine.logger },
    home: join(opening.home.sending, 'for-jobs'),
    planned: () => keptPlans.list().map(({ submission }) => submission.cwd),
  });
  const plans = new Plans({
    ...{ self, replica, clock: systemClock, logger: machine.logger },
    kept: keptPlans,
    submit: (submission, options) =>
      submitJob(peer, withoutRemovedMachines(submission, membership), {
        ...options,
        readings: new Readings(systemClock),
      }),
    isDelivering: (id) => (files.delivery.stateOf(id)?.pending ?? 0) > 0,
    fetchResults: (id, signal) => fetchResults(peer, id, signal),
    changed: () => machine.changes.changed(),
    say: (text) => activity.note('task', text),
  });
  const recovery = await createRecovery(machine, opened, opening.home.root);
  const ends = [
    log.onEvent((event) => {
      hints.heard(event);
      recovery.heard(event);
      activity.heard(event);
      outages.heard(event);
      coordination.heard(event);
      machine.changes.changed();
    }),
    jobs.stores.onEvent((event, { owner }) => {
      if (owner === null) return;
      machine.changes.changed();
      if (event.type !== 'applied') return;
      // Who comes and goes is reported from the consensus log.
      const events = event.events.filter((change) => 'key' in change || 'job' in change);
      activity.heard({ ...event, events });
      outages.heard({ ...event, events });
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
    manifests,
    tailSender,
  } = files;

  const stop = async (): Promise<void> => {
    await plans.stop();
    jobs.stop();
    await executor.stop();
    await Promise.all([keeper.stop(), jobs.logs.leave()]);
    for (const end of ends) end();
    ownLocks.stop();
    lostLocks.stop();
    for (const part of [
      files.keptResults,
      files.inputCopies,
      jobUploads,
      sending.outbox,
      sending.inbox,
      mail.outgoing,
      mail.incoming,
      messages,
      topics,
      table,
      hints,
      wakeWatch,
      outages,
      tailSender,
      transfers,
      progress,
      exchange.holders,
    ])
      part.stop();
    await delivery.stop();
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
      tableKnown: () => network.dht.known(),
      closestPeers: (key) => network.dht.closestPeers(key),
    },
    replica,
    jobs,
    faults,
    keptResults: files.keptResults,
    keeper,
    description,
    ownLocks,
    lostLocks,
    executor,
    delivery,
    logs,
    inputs,
    programs,
    reach,
    store: machine.store,
    exchange,
    transfers,
    progress,
    timesLeft,
    submissions,
    sharedResults,
    manifests,
    hints,
    activity,
    loads,
    outages,
    waker,
    offers: calls.offers,
    switchboard: calls.switchboard,
    ...{ sending, uploads, jobUploads },
    mail,
    ...{ largeBodies: messages.largeBodies, resultMessages: messages.resultMessages },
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
  await files.keptResults.open();
  await jobs.logs.start();
  valueOf(await base.start());
  for (const part of [
    calls.lines,
    hints,
    jobs,
    executor,
    files.inputCopies,
    jobUploads,
    delivery,
    keeper,
    recovery,
    sending.inbox,
    sending.outbox,
    mail.incoming,
    mail.outgoing,
    messages,
    topics,
    table,
    wakeWatch,
  ])
    part.start();

  plans.start();
  return { peer };
}

const standingOf = ({ self, membership, replica }: Base): Standing => ({
  role: membership.member(self)?.role,
  level: replica.state().levels.level,
  at: systemClock.wall(),
});

function createKeeper(machine: Machine, base: Base, home: SwarmHome, capacity: () => Capacity): SessionKeeper {
  const { self, membership, replica, record } = base;
  return new SessionKeeper({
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

async function createSendingParts(
  { changes, disk, logger, store }: Machine,
  { self, network, replica, membership }: Joined,
  { exchange, submissions, copies }: FileParts,
  home: SwarmHome,
): Promise<Sending> {
  const parcels = await Parcels.open({
    home: home.sending,
    clock: systemClock,
    logger,
    changed: () => changes.changed(),
  });
  const common = {
    ...{ self, parcels, store, exchange, logger },
    streams: network.streams,
    clock: systemClock,
    roleOf: (id: NodeId) => membership.member(id)?.role ?? null,
    nameOf: (id: NodeId) => nodeRef(membership, id).name,
  };
  const tasks = () => replica.state().tasks;
  return {
    parcels,
    outbox: new Outbox({
      ...common,
      level: () => replica.state().levels.level,
      isConnected: (id) => network.transport.connected().includes(id),
    }),
    inbox: new Inbox({
      ...common,
      runsWindows: (node) => runsWindows(replica.state(), node),
      takes: (bytes) => disk.takes(bytes),
      kept: async () => keptContents(await reasonsToKeep({ ...common, records: submissions, copies, tasks })),
    }),
  };
}

function createExecutor(
  { policy, lending, runner, confinement, logger, store, load, stayAwake }: Machine,
  { self, replica, network, membership }: Joined,
  parts: Pick<FileParts, 'exchange' | 'manifests' | 'transfers' | 'progress' | 'courier' | 'tailSender' | 'inputs'> & {
    readonly keeper: SessionKeeper;
    readonly lostLocks: LostLocks;
    readonly faults: LocalFaults;
    readonly stores: JobStores;
    readonly view: SwarmView;
    readonly attemptsHome: string;
  },
): Executor {
  return new Executor({
    ...parts,
    self,
    swarm: membership.swarm,
    replica,
    store,
    runner: stayAwake.watchRunner(recorded(runner, load)),
    confinement,
    hasProgram,
    programPath,
    versionOf: confinement.versions(versionOf),
    clock: systemClock,
    logger,
    killGraceMs: parts.keeper.graceMs,
    policy: () => inForce(policy.current, systemClock.wall()),
    rest: () => lending.rest,
    lookAtRest: () => lending.look(),
    roleOf: (id) => membership.member(id)?.role ?? null,
    connected: () => network.transport.connected(),
  });
}

function createProgramQuestions(
  { policy, confinement }: Machine,
  { self, network, membership }: Joined,
): ProgramQuestions {
  return new ProgramQuestions({
    self,
    hasProgram,
    versionOf: confinement.versions(versionOf),
    streams: network.streams,
    connected: () => network.transport.connected(),
    accepts: (id) =>
      refusalOf(
        inForce(policy.current, systemClock.wall()),
        { id, role: membership.member(id)?.role ?? null },
        self,
      ) === null,
    mayStart: (program, submitter) => mayStart(policy.current.limits, submitter, program),
  });
}

async function createRecovery(
  { identity, logger, changes }: Machine,
  { membership, network, driver, replica, activity }: Base,
  home: string,
): Promise<Recovery> {
  const orders = await RecoveryOrders.open({
    home,
    membership,
    clock: systemClock,
    logger,
    onNews: (order, before) => {
      activity.note('config', recoveryNews(membership, order, before));
      changes.changed();
    },
  });
  return new Recovery({
    signer: identity,
    membership,
    replica,
    orders,
    streams: network.streams,
    clock: systemClock,
    logger,
    connected: () => network.transport.connected(),
    advance: () => replica.advance,
    setAside: () => replica.setAside,
    input: (input) => driver.input(input),
  });
}

function createHints(
  { load: history }: Machine,
  { self, network, membership, replica, diskTiming }: Joined,
  executor: Executor,
): Hints {
  return new Hints({
    self,
    clock: systemClock,
    broadcast: network.broadcast,
    connected: () => network.transport.connected(),
    isMember: (id) => membership.isMember(id),
    running: () => executor.running,
    ownLoad: loadMeter(),
    committed: () => replica.status().committed,
    sync: () => diskTiming.figures(),
    ping: async (id) => {
      const answered = await network.ping(id);
      return answered.ok ? answered.value : null;
    },

    sessions: () => replica.state().sessions,
    renewed: (id) => network.vouch(id),
    looked: (load) => history.look(load),
    members: () => membership.digest,
    membersHeard: (id, members) => network.compareMembers(id, members),
  });
}
