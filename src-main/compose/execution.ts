import { systemClock } from '../adapters/system/system-clock.ts';
import type { MemoryReports } from '../services/jobs/assign/memory-reports.ts';
import type { SchedulingView } from '../services/jobs/assign/scheduling-view.ts';
import type { AttachedTasks } from '../services/jobs/attach/attached-tasks.ts';
import type { JobStores } from '../services/jobs/log/job-store.ts';
import type { GpuAllocator } from '../services/jobs/run/resources/gpu-allocator.ts';
import type { TaskServices } from '../services/jobs/run/resources/task-services.ts';
import type { LocalFaultBreaker } from '../services/jobs/run/supervise/fault-breaker.ts';
import { TaskExecutor } from '../services/jobs/run/task-executor.ts';
import { withLoadRecording } from '../services/load/load-recording-runner.ts';
import type { LockDelayReleaser } from '../services/locks/lock-delay-releaser.ts';
import type { SessionManager } from '../services/replica/session-manager.ts';
import { effectivePolicy } from '../services/swarm/owner-policy.ts';
import type { MachineContext } from './consensus.ts';
import type { FileParts } from './file-transfer.ts';
import type { StackWithJobs } from './job-logs.ts';
import { guardedInventory } from './programs.ts';

export function createExecutor(
  {
    policy,
    sharing,
    runner,
    confinement,
    logger,
    store,
    load,
    stayAwake,
    workspaces,
    disk,
    programs,
    inventory,
  }: MachineContext,
  { self, replica, network, membership }: StackWithJobs,
  parts: Pick<
    FileParts,
    | 'exchange'
    | 'manifests'
    | 'parts'
    | 'transfers'
    | 'progress'
    | 'taskActivities'
    | 'uploader'
    | 'tailSender'
    | 'inputs'
    | 'held'
    | 'environmentParts'
  > & {
    readonly attached: AttachedTasks;
    readonly memoryReports: MemoryReports;
    readonly gpus: GpuAllocator;
    readonly services: TaskServices;
    readonly sessionManager: SessionManager;
    readonly lostLocks: LockDelayReleaser;
    readonly faults: LocalFaultBreaker;
    readonly stores: JobStores;
    readonly view: SchedulingView;
    readonly attemptsHome: string;
  },
): TaskExecutor {
  return new TaskExecutor({
    ...parts,
    disk,
    takes: (bytes) => disk.canAccept(bytes),
    workspaces,
    environments: parts.environmentParts.environments,
    self,
    swarm: membership.swarm,
    replica,
    store,
    runner: stayAwake.watchRunner(withLoadRecording(runner, load)),
    meter: runner,
    confinement,
    programs,
    ...guardedInventory({ inventory, confinement }),
    prepareRunner: () => runner.prepare(),
    clock: systemClock,
    logger,
    killGraceMs: parts.sessionManager.graceMs,
    policy: () => effectivePolicy(policy.current, systemClock.wall()),
    rest: () => sharing.rest,
    checkAvailability: () => sharing.refresh(),
    roleOf: (id) => membership.member(id)?.role ?? null,
    connected: () => network.transport.connected(),
  });
}
