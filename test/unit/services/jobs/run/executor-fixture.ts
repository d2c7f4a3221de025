import { join } from 'node:path';
import type { AcceptLimits } from '../../../../../shared/domain/accept-limits.ts';
import { nodeId, type NodeId, type SwarmId } from '../../../../../shared/domain/ids.ts';
import type { AcceptPolicy, Role } from '../../../../../shared/domain/member.ts';
import type { Unavailability } from '../../../../../shared/domain/sharing-conditions.ts';
import { systemLocales } from '../../../../../src-main/adapters/process/local-locale.ts';
import { localSockets } from '../../../../../src-main/adapters/system/local-sockets.ts';
import { systemClock } from '../../../../../src-main/adapters/system/system-clock.ts';
import type { ContentStore } from '../../../../../src-main/ports/content-store.ts';
import { ManifestParts } from '../../../../../src-main/services/files/manifests/manifest-parts.ts';
import { ManifestStore } from '../../../../../src-main/services/files/manifests/manifest-store.ts';
import { ResultUploader } from '../../../../../src-main/services/files/results/transport/result-uploader.ts';
import { SubmissionRecords } from '../../../../../src-main/services/files/results/records/submission-records.ts';
import { BlobExchange } from '../../../../../src-main/services/files/transfer/blob-exchange.ts';
import { Workspaces } from '../../../../../src-main/services/files/workspaces/workspaces.ts';
import { AttachedTasks } from '../../../../../src-main/services/jobs/attach/attached-tasks.ts';
import { LocalFaultBreaker } from '../../../../../src-main/services/jobs/run/supervise/fault-breaker.ts';
import { GpuAllocator } from '../../../../../src-main/services/jobs/run/resources/gpu-allocator.ts';
import { TaskExecutor } from '../../../../../src-main/services/jobs/run/task-executor.ts';
import { TaskServices } from '../../../../../src-main/services/jobs/run/resources/task-services.ts';
import { LockDelayReleaser } from '../../../../../src-main/services/locks/lock-delay-releaser.ts';
import { SessionManager } from '../../../../../src-main/services/replica/session-manager.ts';
import { testPrograms } from '../../../../programs-registry.ts';
import { jobsOver } from '../fake-jobs.ts';
import type { FakeProcessRunner } from '../../fake-process-runner.ts';
import { emptyTable, pacing, quietTransfers, silentLogger, type LocalReplica, type ManualClock } from '../../fakes.ts';
import { StreamSwitch } from '../../paired-streams.ts';

interface Fixture {
  readonly root: string;
  readonly clock: ManualClock;
  readonly replica: LocalReplica;
  readonly store: ContentStore;
  readonly programs: FakeProcessRunner;
  readonly swarm: SwarmId;
  readonly roles: ReadonlyMap<NodeId, Role>;
  readonly ttlMs: number;
  /** The machine's current policy and state, which tests change. */
  readonly owner: () => {
    accepts: AcceptPolicy;
    limits: AcceptLimits;
    unavailability: Unavailability | null;
    hasProgram: boolean;
    slots?: number;
    isSandboxed?: boolean;
  };
}

/** Starts an executor with two slots, and its session. */
export function startExecutor({ root, clock, replica, store, programs, swarm, roles, ttlMs, owner }: Fixture) {
  const network = new StreamSwitch();
  const rpc = network.rpcOf(replica.self);
  const bulk = network.bulkConnectionsOf(replica.self);
  const records = new SubmissionRecords(join(root, 'submissions'));
  const common = { self: replica.self, replica, store, records, rpc, clock, logger: silentLogger };
  const sessionManager: SessionManager = new SessionManager({
    ...common,
    name: 'me',
    ttlMs,
    capacity: () => ({
      slots: 2 + executor.suspendedSlots,
      os: 'linux',
      arch: 'x64',
      memoryBytes: 1,
      accepts: owner().accepts,
    }),
    firstRecord: { incarnation: 'aa', boot: 1 },
    nextRecord: async () => ({ incarnation: 'aa', boot: 2 }),
  });
  const lockDelayReleaser = new LockDelayReleaser({ ...common, sessionManager, earlierTasksEnded: true });

  const exchange = new BlobExchange({
    roleOf: () => 'worker',
    ...pacing(),
    ...common,
    ...emptyTable,
    bulk,
    jobs: () => replica.state().tasks.jobs(),
  });
  const executor: TaskExecutor = new TaskExecutor({
    programs: testPrograms,
    readReporter: { report: async () => undefined },
    outsideResults: { check: async () => ({}) },
    jobVariables: {
      ofLogin: async () => ({}),
      forAttempt: async ({ spec }) => ({ env: { ...spec.env }, inherited: [], optionalEnv: {} }),
    },
    ...jobsOver(replica, { clock, sessionManager, connected: () => [nodeId('other')] }),
    faultBreaker: new LocalFaultBreaker(clock, () => undefined),
    ...common,
    swarm,
    lockDelayReleaser,
    attemptsHome: join(root, 'attempts'),
    exchange,
    taskFiles: {
      put: () => Promise.reject(new Error('no task here leaves files')),
      latestCheckpoint: async () => null,
    },
    environments: {
      preinstall: async () => undefined,
      use: () => Promise.reject(new Error('no job here has packages')),
      stop: async () => undefined,
    },
    workspaces: new Workspaces(join(root, 'workspaces'), store, systemClock, silentLogger, () => 2),
    attachedTasks: new AttachedTasks(bulk, localSockets, clock),
    gpus: new GpuAllocator(Promise.resolve([])),
    services: new TaskServices(localSockets, async function* () {}, silentLogger),
    manifests: new ManifestStore(store),
    parts: new ManifestParts({
      roleOf: () => 'worker',
      ...common,
      stored: records.parts,
      jobOf: () => null,
      read: async () => null,
    }),
    disk: { state: 'ready', wasFullSince: async () => false, reportNoSpace: async () => false },
    hasSpaceFor: async () => true,
    transferProgress: quietTransfers(clock),
    taskActivities: { refresh: () => undefined, set: () => undefined },
    progress: { follow: () => () => undefined },
    runner: programs,
    meter: {
      readMemory: () => ({ totalBytes: 2 ** 40, availableBytes: 2 ** 40, swapBytes: 0 }),
      onMemorySample: () => () => undefined,
    },
    memoryReports: { publishIfDue: () => undefined },
    jobViews: { sourceOf: async () => null },
    nameOf: String,
    announceCapacity: () => undefined,
    machineViews: {
      isAvailable: async () => false,
      driverFor: () => ({ mountPoint: '', open: () => Promise.reject(new Error('this machine has no views')) }),
    },
    sandboxPolicy: {
      appliesTo: () => false,
      allowsNetwork: () => true,
      rightsFor: () => ({ sandboxed: owner().isSandboxed === true, network: 'shared' }),
      lacksNetwork: () => false,
      mayProbeVersion: () => true,
      blocks: async () => false,
      refusal: () => null,
      freePaths: async () => [],
      mountPoints: async () => new Map(),
      portOf: (_submitter, _folder, port) => ({ port }),
      wrapRunner: () => programs,
    },
    hasProgram: async () => owner().hasProgram,
    locales: systemLocales,
    programPath: async (program) => ({ file: `/usr/bin/${program}`, folders: '/usr/bin' }),
    runTool: () => Promise.reject(new Error('no job here is watched for evidence')),
    storedOutput: async () => null,
    prepareRunner: () => undefined,
    versionOf: async () => '4.4.1',
    stdinStreams: { of: async function* () {} },
    lockTurns: { isSubmitterPresent: () => false, refreshInputs: async () => null, awaitDelivery: async () => {} },
    uploader: new ResultUploader(common),
    tailSender: { send: () => undefined, flush: () => undefined },
    killGraceMs: 7,
    policy: () => ({ accepts: owner().accepts, limits: owner().limits, slots: owner().slots ?? 2 }),
    unavailability: () => owner().unavailability,
    checkAvailability: async () => owner().unavailability,
    roleOf: (node) => roles.get(node) ?? null,
    connected: () => [nodeId('other')],
  });
  executor.start();
  sessionManager.start();
  return { sessionManager, executor };
}
