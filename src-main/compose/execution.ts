import { gpuVariablesOf } from '../../shared/domain/gpu-variables.ts';
import { systemLocales } from '../adapters/process/local-locale.ts';
import { findGpus, readGpuUsage } from '../adapters/process/gpus.ts';
import { graphicsCards } from '../adapters/process/graphics-cards.ts';
import { runTool } from '../adapters/process/local-tool.ts';
import { localSockets } from '../adapters/system/local-sockets.ts';
import { systemClock } from '../adapters/system/system-clock.ts';
import { watchConnections } from '../services/common/watch-connections.ts';
import { AttachedTasks } from '../services/jobs/attach/attached-tasks.ts';
import { OutsideResults } from '../services/jobs/run/finish/outside-results.ts';
import { GpuAllocator } from '../services/jobs/run/resources/gpu-allocator.ts';
import { TaskServices } from '../services/jobs/run/resources/task-services.ts';
import { TaskExecutor } from '../services/jobs/run/task-executor.ts';
import { withLoadRecording } from '../services/load/load-recording-runner.ts';
import type { ExecutionParts, LockParts, RunningPeer } from '../services/running-peer.ts';
import { effectivePolicy } from '../services/swarm/owner-policy.ts';
import type { AllFileParts } from './file-transfer.ts';
import type { StackWithJobs } from './job-logs.ts';
import type { MachineContext } from './machine.ts';
import type { AllSchedulingParts } from './scheduling.ts';

export interface AllExecutionParts extends ExecutionParts {
  readonly gpus: GpuAllocator;
  readonly graphics: ReturnType<typeof graphicsCards>;
}

export function createExecutionParts(
  machine: MachineContext,
  { self, home, replica, network, membership, connected, roleOf, nameOf, rpc }: StackWithJobs,
  parts: AllSchedulingParts & LockParts & AllFileParts,
  peer: () => RunningPeer,
): AllExecutionParts {
  const { policy, sharing, runner, sandboxPolicy, logger, load, stayAwake, workspaces, disk, inventory } = machine;
  const graphics = graphicsCards();
  const gpus = new GpuAllocator(
    graphics.then(({ length }) => findGpus(length > 0)),
    gpuVariablesOf(process.env),
    readGpuUsage,
  );
  const bulk = watchConnections(network.bulk, () => parts.link.recordTerminalUse());
  const attachedTasks = new AttachedTasks(bulk, localSockets, systemClock);
  const executor = new TaskExecutor({
    ...parts,
    runTool,
    self,
    replica,
    disk,
    workspaces,
    sandboxPolicy,
    machineViews: machine.machineViews,
    rpc,
    nameOf,
    attachedTasks,
    outsideResults: new OutsideResults({ ...parts, self, replica, rpc, connected }),
    gpus,
    roleOf,
    connected,
    logger,
    hasProgram: inventory.hasProgram,
    locales: systemLocales,
    programPath: inventory.programPath,
    storedOutput: inventory.storedOutput,
    versionOf: inventory.versionOf,
    stores: parts.jobs.stores,
    view: parts.jobs.view,
    catchUp: parts.jobs.catchUp,
    attemptsHome: home.attempts,
    services: new TaskServices(localSockets, (...wanted) => peer().serviceRegistrar.register(...wanted), logger),
    hasSpaceFor: (bytes) => disk.canAccept(bytes),
    swarm: membership.swarm,
    runner: stayAwake.watchRunner(withLoadRecording(runner, load)),
    meter: runner,
    prepareRunner: () => runner.prepare(),
    clock: systemClock,
    killGraceMs: parts.sessionManager.graceMs,
    policy: () => effectivePolicy(policy.current, systemClock.wall()),
    unavailability: () => sharing.rest,
    checkAvailability: () => sharing.refresh(),
  });
  return { executor, attachedTasks, bulk, runTool, gpus, graphics };
}
