import { sessionId, type NodeId } from '../../../shared/domain/ids.ts';
import type { Clock } from '../../../src-main/ports/clock.ts';
import { Jobs } from '../../../src-main/services/jobs/jobs.ts';
import { addConsensusStore } from '../../../src-main/services/jobs/log/consensus-store.ts';
import { JobStores } from '../../../src-main/services/jobs/log/job-store.ts';
import type { SessionKeeper } from '../../../src-main/services/log/session-keeper.ts';
import { ManualClock, silentLogger, type LocalReplica } from './fakes.ts';
import { StreamSwitch } from './paired-streams.ts';

interface Options {
  readonly clock?: Clock;
  readonly keeper?: Pick<SessionKeeper, 'session' | 'held' | 'onState'>;
  readonly connected?: () => readonly NodeId[];
}

/** Jobs on a machine whose job log stays closed, so that all are in this replica. By default whoever has a session is connected. */
export function jobsOver(log: LocalReplica, options: Options = {}) {
  const {
    clock = new ManualClock(),
    keeper = { session: null, held: null, onState: () => () => undefined },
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
    keeper,
    clock,
    assign: (assignments) => void log.apply({ type: 'tasks-assigned', assignments }),
  });
  const unused = (): never => {
    throw new Error('job logs are not opened in this test');
  };
  return new Jobs({
    ...{ self: log.self, stores, consensus, clock, connected, logger: silentLogger, sessionTtlMs: 20_000 },
    ...{ run: sessionId('self#jobs'), random: () => 0, streams: new StreamSwitch().of(log.self) },
    ...{ isOnline: () => true, hasMajority: () => true, isRemoved: () => false, isOnlyMember: () => false },
    ...{ loadOf: () => null, refusal: () => null, name: unused, nameOf: unused, roleOf: unused, capacity: unused },
    folders: {
      owners: unused,
      hasLegacy: unused,
      legacy: { open: unused, setAside: unused },
      of: () => ({ open: unused, setAside: unused }),
    },
  });
}
