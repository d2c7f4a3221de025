import { systemClock } from '../adapters/system/system-clock.ts';
import type { Capacity } from '../core/state-machine/command.ts';
import { beginBoot } from '../services/common/node-record.ts';
import { MemoryReports } from '../services/jobs/assign/memory-reports.ts';
import { LocalFaultBreaker } from '../services/jobs/run/supervise/fault-breaker.ts';
import type { Replica } from '../services/replica/replica.ts';
import { SessionManager } from '../services/replica/session-manager.ts';
import type { RunningPeer, SchedulingParts } from '../services/running-peer.ts';
import {
  advertisedCapacity,
  ownReport,
  withoutSlots,
  type CapacityContext,
} from '../services/swarm/advertised-capacity.ts';
import { MachineReports } from '../services/swarm/machine-reports.ts';
import type { ConsensusStack } from './consensus.ts';
import { createJobs, type StackWithJobs } from './job-logs.ts';
import type { MachineContext } from './machine.ts';

/** How long a session lives without renewals. */
const defaultSessionTtlMs = 20_000;

export interface AllSchedulingParts extends SchedulingParts {
  /** With the jobs of all job logs. */
  readonly replica: Replica;
  readonly reports: MachineReports;
  readonly memoryReports: MemoryReports;
  readonly announceCapacity: () => void;
}

export function createSchedulingParts(
  machine: MachineContext,
  stack: ConsensusStack,
  peer: () => RunningPeer,
): AllSchedulingParts {
  const { self, home, membership, network, rpc } = stack;
  const { sessionTtlMs = defaultSessionTtlMs } = machine.options;
  const announceCapacity = (): void => {
    void sessionManager.announceCapacity();
    jobs.logs.announce();
    reports.announce();
  };
  const faultBreaker = new LocalFaultBreaker(systemClock, announceCapacity);
  const reports = new MachineReports({
    self,
    rpc,
    clock: systemClock,
    transport: network.transport,
    own: () => ownReport(machine, { swarm: membership.swarm, at: systemClock.wall(), hasFault: faultBreaker.isPaused }),
    changed: () => machine.changes.changed(),
  });
  const capacity = (isSubmitterAway = false): Capacity => {
    const offered = advertisedCapacity(machine, capacityContextOf(stack));
    const isFull = isSubmitterAway && peer().resultForwarder.waiting.bytes > machine.blobQuota.limitBytes;
    return faultBreaker.isPaused || isFull ? { ...offered, slots: 0 } : offered;
  };
  const sessionManager: SessionManager = new SessionManager({
    self,
    capacity: () => (stack.replica.state().levels.isBelowBase ? withoutSlots(capacity()) : capacity()),
    replica: stack.replica,
    clock: systemClock,
    logger: machine.logger,
    name: membership.member(self)?.name ?? machine.name,
    ttlMs: sessionTtlMs,
    firstRecord: stack.record,
    nextRecord: () => beginBoot(home.root),
  });
  sessionManager.onRenewed(() => machine.runner.rely(() => sessionManager.guardLeftMs(), sessionManager.graceMs));
  const memoryReports = new MemoryReports({ self, clock: systemClock, broadcast: network.broadcast });
  const { jobs, jobSecrets, replica } = createJobs(machine, stack, {
    sessionManager,
    capacity,
    sessionTtlMs,
    isDelivering: (id) => peer().delivery.isDelivering(id),
    loadOf: (node) => peer().hints.load(node)?.load ?? null,
    measured: {
      speedOf: (node) => peer().hints.speedOf(node),
      memoryOf: (node) => memoryReports.of(node),
      rateOf: (from, to) => peer().linkRates.rateOf(from, to),
      transferTo: (receiver, task) => peer().transferProgress.transferTo(receiver, task),
    },
  });
  stack.activity.setJobLookup((id) => replica.state().tasks.job(id));
  return { sessionManager, faultBreaker, jobs, jobSecrets, replica, reports, memoryReports, announceCapacity };
}

export const capacityContextOf = ({ self, membership }: StackWithJobs): CapacityContext => ({
  role: membership.member(self)?.role,
  at: systemClock.wall(),
});
