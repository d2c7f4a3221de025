import { sessionId, type NodeId } from '../../../../shared/domain/ids.ts';
import type { Clock } from '../../../../src-main/ports/clock.ts';
import { noMeasurements } from '../../../../src-main/core/tasks/measurements.ts';
import { JobManager } from '../../../../src-main/services/jobs/assign/job-manager.ts';
import { addConsensusStore } from '../../../../src-main/services/jobs/log/consensus-store.ts';
import { JobStores } from '../../../../src-main/services/jobs/log/job-store.ts';
import type { SessionManager } from '../../../../src-main/services/replica/session-manager.ts';
import { ManualClock, silentLogger, type LocalReplica } from '../fakes.ts';
import { StreamSwitch } from '../paired-streams.ts';

interface Options {
  readonly clock?: Clock;
  readonly sessionManager?: Pick<SessionManager, 'session' | 'held' | 'onState'>;
  readonly connected?: () => readonly NodeId[];
}

/**
 * Creates `JobManager` for a machine whose job log is never opened, so that all jobs are in the consensus replica `log`. By
 * default, every machine with a session counts as connected.
 */
export function jobsOver(log: LocalReplica, options: Options = {}) {
  const {
    clock = new ManualClock(),
    sessionManager = { session: null, held: null, onState: () => () => undefined },
    connected = () =>
      log
        .state()
        .sessions.list()
        .map(({ node }) => node),
  } = options;
  const stores = new JobStores(silentLogger);
  const consensus = addConsensusStore({
    stores,
    log,
    sessionManager,
    clock,
    assign: (command) => void log.apply(command),
  });
  const unused = (): never => {
    throw new Error('job logs are not opened in this test');
  };
  return new JobManager({
    self: log.self,
    stores,
    consensus,
    clock,
    connected,
    logger: silentLogger,
    sessionTtlMs: 20_000,
    run: sessionId('self#jobs'),
    random: () => 0,
    rpc: new StreamSwitch().rpcOf(log.self),
    isOnline: () => true,
    hasMajority: () => true,
    isRemoved: () => false,
    isOnlyMember: () => false,
    loadOf: () => null,
    measured: noMeasurements,
    refusal: () => null,
    name: unused,
    nameOf: unused,
    roleOf: unused,
    capacity: unused,
    folders: {
      owners: unused,
      hasBalancedLog: unused,
      balancedLog: { open: unused, setAside: unused },
      of: () => ({ open: unused, setAside: unused }),
    },
  });
}
