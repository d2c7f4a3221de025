import { join } from 'node:path';
import type { Failure } from '../../shared/domain/failure.ts';
import { nodeId, sessionId } from '../../shared/domain/ids.ts';
import { openJournal } from '../adapters/disk/segment-journal.ts';
import { createOnlineCheck } from '../adapters/system/has-network.ts';
import { systemClock } from '../adapters/system/system-clock.ts';
import { quorumOf } from '../core/paxos/voters.ts';
import type { SchedulerCommand } from '../core/tasks/commands.ts';
import { listOwn, moveTree, removeTree } from '../os/own-folders.ts';
import { levelViewOf } from '../services/common/feature-level-view.ts';
import { JobManager, type JobManagerOptions } from '../services/jobs/assign/job-manager.ts';
import { addConsensusStore } from '../services/jobs/log/consensus-store.ts';
import type { JobLogFolder } from '../services/jobs/log/job-log-storage.ts';
import { JobStores } from '../services/jobs/log/job-store.ts';
import { JoinedReplica } from '../services/jobs/log/joined-replica.ts';
import { JobSecrets } from '../services/jobs/variables/job-secrets.ts';
import type { Replica } from '../services/replica/replica.ts';
import type { SessionManager } from '../services/replica/session-manager.ts';
import type { ConsensusStack } from './consensus.ts';
import type { MachineContext } from './machine.ts';

/** A `ConsensusStack` whose replica also includes the jobs of all job logs. */
export interface StackWithJobs extends Omit<ConsensusStack, 'replica'> {
  readonly replica: Replica;
}

interface JobsParts extends Pick<
  JobManagerOptions,
  'capacity' | 'isDelivering' | 'loadOf' | 'measured' | 'sessionTtlMs'
> {
  readonly sessionManager: SessionManager;
}

export function createJobs(
  { disk, logger, name, cable, options, identity, changes }: MachineContext,
  { self, record, connected, rpc, replica: log, membership, driver, home, roleOf, nameOf }: ConsensusStack,
  { sessionManager, ...parts }: JobsParts,
): { readonly jobs: JobManager; readonly replica: Replica; readonly jobSecrets: JobSecrets } {
  const folderAt = (path: string): JobLogFolder => ({
    open: () => openJournal(path, { freeSpace: () => disk.freeSpace() }),
    setAside: async () => {
      await removeTree(`${path}.damaged`);
      await moveTree(path, `${path}.damaged`);
    },
  });
  const stores = new JobStores(logger);
  const refusal = (): Failure | null => disk.refusal();
  const assign = (command: SchedulerCommand): void => driver.input({ type: 'assign', command });
  const isOnLoopback = /^(127\.|::1$|localhost$)/.test(options.listenHost ?? '');
  const isOnline = createOnlineCheck(
    () => connected().length > 0,
    () => systemClock.now(),
  );
  const jobSecrets = new JobSecrets({
    identity,
    membership,
    rpc,
    connected,
    clock: systemClock,
    level: () => log.state().levels.level,
    loggedJob: (id) => stores.of(id)?.state.tasks.job(id) ?? null,
    changed: () => changes.changed(),
  });
  const jobs = new JobManager({
    wholeSpecOf: (job) => jobSecrets.specOf(job),
    self,
    stores,
    logger,
    connected,
    refusal,
    ...parts,
    consensus: addConsensusStore({ stores, log, sessionManager, assign, clock: systemClock }),
    run: sessionId(`${self}#${record.incarnation}.${record.boot}`),
    name: () => membership.member(self)?.name ?? name,
    folders: {
      owners: async () =>
        (await listOwn(home.jobLogs)).filter((owner) => /^\w+$/.test(owner)).map((owner) => nodeId(owner)),
      of: (owner) => folderAt(join(home.jobLogs, owner)),
      balancedLog: folderAt(home.balancedJobLog),
      hasBalancedLog: async () => (await listOwn(home.balancedJobLog)).length > 0,
    },
    rpc,
    clock: systemClock,
    random: Math.random,
    roleOf,
    nameOf,
    isRemoved: (id) => membership.formerMember(id) !== undefined,
    hasLeft: (id) => membership.formerMember(id)?.revocation.admin === id,
    fullMembers: () => membership.members().flatMap(({ id, role }) => (role === 'observer' ? [] : id)),
    isOnlyMember: () => membership.members().length === 1,
    isOnline: () => !cable.isOut && (isOnLoopback || isOnline()),
    hasMajority: () => {
      const { coordinator, config } = log.status();
      const reachable = config?.voters.filter(({ node }) => node === self || connected().includes(node)) ?? [];
      return coordinator !== null || (config !== null && reachable.length >= quorumOf(config));
    },
  });
  return {
    jobs,
    jobSecrets,
    replica: new JoinedReplica({
      revealer: jobSecrets,
      log,
      stores,
      levels: () => levelViewOf({ membership, replica: log }),
      refusal,
      knowsOwnJobs: () => jobs.logs.knowsOwnJobs,
    }),
  };
}
