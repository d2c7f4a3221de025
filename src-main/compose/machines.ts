import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import { wallTime } from '../../shared/domain/ids.ts';
import { restrictsCommands } from '../../shared/domain/accept-limits.ts';
import { gpuNames } from '../adapters/process/gpus.ts';
import { readMachineMemory } from '../adapters/process/machine-memory.ts';
import { loadMeter } from '../adapters/system/load-meter.ts';
import { createAttributeProbe } from '../adapters/system/machine-attributes.ts';
import { createSpeedProbe } from '../adapters/system/speed-probe.ts';
import { systemClock } from '../adapters/system/system-clock.ts';
import { createWakeOnLan } from '../adapters/system/wake-on-lan.ts';
import { isOnWifi } from '../adapters/system/wireless.ts';
import { records } from '../formats/records.ts';
import { CloneDetector } from '../services/doctor/clone-detector.ts';
import { ReachabilityProbe } from '../services/doctor/reachability-probe.ts';
import type { TaskExecutor } from '../services/jobs/run/task-executor.ts';
import { LoadQueries } from '../services/load/load-queries.ts';
import { AttributePublisher } from '../services/replica/attribute-publisher.ts';
import type { MachineParts, RunningPeer } from '../services/running-peer.ts';
import { advertisedWakeInfo } from '../services/swarm/advertised-capacity.ts';
import { AutoWaker } from '../services/swarm/auto-waker.ts';
import { folderCreatedAt } from '../services/swarm/folder-fingerprint.ts';
import { createLinkQueries } from '../services/swarm/link-queries.ts';
import type { MachineReports } from '../services/swarm/machine-reports.ts';
import { CoordinatorContact } from '../services/swarm/coordinator-contact.ts';
import { HintExchange } from '../services/swarm/peer-hints.ts';
import { Waker } from '../services/swarm/waker.ts';
import { installedLocales } from '../adapters/process/local-locale.ts';
import { StoredRecord } from '../store/record.ts';
import type { AllExecutionParts } from './execution.ts';
import type { AllFileParts } from './file-transfer.ts';
import type { StackWithJobs } from './job-logs.ts';
import type { MachineContext } from './machine.ts';
import { capacityContextOf, type AllSchedulingParts } from './scheduling.ts';

export async function createMachineParts(
  machine: MachineContext,
  stack: StackWithJobs,
  { sessionManager, reports, traffic, executor, gpus, graphics }: AllSchedulingParts & AllFileParts & AllExecutionParts,
  peer: () => RunningPeer,
): Promise<MachineParts & { readonly autoWaker: AutoWaker }> {
  const { options, logger, cable, policy } = machine;
  const { self, home, rpc, network, replica, membership, connected } = stack;
  const common = { self, rpc, connected, clock: systemClock };
  const signal = options.wakeSignal ?? createWakeOnLan({ listenHost: options.listenHost });
  const survey = createAttributeProbe(home.root, async () => gpuNames(await gpus.offered, await graphics));
  const hints = createHints(machine, stack, executor, reports, await openContact(machine, stack));
  const clonesRecord = new StoredRecord(records.clones, home.root, { logger });
  return {
    attributePublisher: new AttributePublisher({
      replica,
      sessionManager,
      logger,
      survey: async () => ({
        ...(await survey()),
        vram: (await gpus.offered).map(({ memoryBytes }) => memoryBytes),
        locales: await installedLocales(),
      }),
      tags: () => policy.current.tags,
      hasView: async () => (await machine.machineViews.isAvailable()) && !restrictsCommands(policy.current.limits),
      wakeable: () => advertisedWakeInfo(machine, capacityContextOf(stack), signal.cards()),
    }),
    hints,
    loadQueries: new LoadQueries({ ...common, history: machine.load }),
    reachabilityProbe: new ReachabilityProbe({ ...common, reaches: (id) => network.isPortReachable(id) }),
    cloneDetector: new CloneDetector({
      ...common,
      process: { run: randomUUID(), host: hostname(), home: home.root, createdAt: await folderCreatedAt(home.journal) },
      record: clonesRecord,
      stored: await clonesRecord.read(),
      connections: network.connections,
      nameOf: stack.nameOf,
      changed: () => machine.changes.changed(),
    }),
    queryLinks: createLinkQueries({ self, rpc, network, traffic }),
    isOnWifi,
    waker: new Waker({
      ...common,
      signal: { cards: () => signal.cards(), call: async (card) => !cable.isOut && signal.call(card) },
      broadcast: network.broadcast,
      members: () => membership.members(),
      attributesOf: (node) => replica.state().inventory.attributesOf(node),
      absenceOf: (node) => hints.absenceOf(node),
      lastSeen: (node) => hints.lastSeen(node),
      changed: () => machine.changes.changed(),
    }),
    autoWaker: new AutoWaker({ peer, clock: systemClock, logger }),
  };
}

async function openContact(
  { logger }: MachineContext,
  { self, home, membership }: StackWithJobs,
): Promise<CoordinatorContact> {
  const record = new StoredRecord(records.lastContact, home.root, { logger });
  // Without a record, all that is known is that the data is no older than the membership.
  const lastAt = (await record.read())?.at ?? membership.member(self)?.joinedAt ?? systemClock.wall();
  return new CoordinatorContact({ clock: systemClock, lastAt, save: (at) => record.write({ at: wallTime(at) }) });
}

function createHints(
  { load: history }: MachineContext,
  { self, network, membership, replica, diskTiming, connected }: StackWithJobs,
  executor: TaskExecutor,
  reports: MachineReports,
  contact: CoordinatorContact,
): HintExchange {
  return new HintExchange({
    self,
    clock: systemClock,
    broadcast: network.broadcast,
    connected,
    isMember: (id) => membership.isMember(id),
    running: () => executor.running,
    ownLoad: loadMeter(),
    ownMemory: () => {
      const { availableBytes, totalBytes } = readMachineMemory();
      return 1 - availableBytes / totalBytes;
    },
    reports,
    contact,
    ownSpeed: createSpeedProbe(),
    committed: () => replica.status().committed,
    sync: () => diskTiming.percentiles(),
    ping: async (id) => {
      const answered = await network.ping(id);
      return answered.ok ? answered.value : null;
    },
    sessions: () => replica.state().sessions,
    renewed: (id) => network.vouch(id),
    onLoadSampled: (load) => history.addSample(load),
    members: () => membership.digest,
    onMembersDigest: (id, members) => network.compareMembers(id, members),
  });
}
