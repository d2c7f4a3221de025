import { readMachineMemory } from '../adapters/process/machine-memory.ts';
import { systemClock } from '../adapters/system/system-clock.ts';
import { loadMeter } from '../adapters/system/load-meter.ts';
import { createSpeedProbe } from '../adapters/system/speed-probe.ts';
import type { LocalFaultBreaker } from '../services/jobs/run/supervise/fault-breaker.ts';
import type { TaskExecutor } from '../services/jobs/run/task-executor.ts';
import { ownReport } from '../services/swarm/advertised-capacity.ts';
import { MachineReports } from '../services/swarm/machine-reports.ts';
import { HintExchange } from '../services/swarm/peer-hints.ts';
import type { ConsensusStack } from './consensus.ts';
import type { StackWithJobs } from './job-logs.ts';
import type { MachineContext } from './consensus.ts';

export const createMachineReports = (
  machine: MachineContext,
  { self, rpc, network, membership }: ConsensusStack,
  faults: LocalFaultBreaker,
): MachineReports =>
  new MachineReports({
    ...{ self, rpc, clock: systemClock, transport: network.transport },
    own: () => ownReport(machine, { swarm: membership.swarm, at: systemClock.wall(), hasFault: faults.isPaused }),
    changed: () => machine.changes.changed(),
  });

export function createHints(
  { load: history }: MachineContext,
  { self, network, membership, replica, diskTiming }: StackWithJobs,
  executor: TaskExecutor,
  reports: MachineReports,
): HintExchange {
  return new HintExchange({
    self,
    clock: systemClock,
    broadcast: network.broadcast,
    connected: () => network.transport.connected(),
    isMember: (id) => membership.isMember(id),
    running: () => executor.running,
    ownLoad: loadMeter(),
    ownMemory: () => {
      const { availableBytes, totalBytes } = readMachineMemory();
      return 1 - availableBytes / totalBytes;
    },
    reports,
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
