import { rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Failure } from '../shared/domain/failure.ts';
import { nodeId, sessionId, type NodeId } from '../shared/domain/ids.ts';
import { openJournal } from './adapters/disk/segment-journal.ts';
import { hasNetwork } from './adapters/system/has-network.ts';
import { systemClock } from './adapters/system/system-clock.ts';
import type { Base, Machine } from './compose-base.ts';
import { quorumOf } from './core/paxos/voters.ts';
import type { Assignment } from './core/tasks/commands.ts';
import { keptIn } from './services/common/folder-entries.ts';
import { nodeRef } from './services/common/names.ts';
import { Jobs, type JobsOptions } from './services/jobs/jobs.ts';
import { addConsensusStore } from './services/jobs/log/consensus-store.ts';
import { JobStores } from './services/jobs/log/job-store.ts';
import { JoinedReplica } from './services/jobs/log/joined-replica.ts';
import type { LogFolder } from './services/jobs/log/log-disk.ts';
import type { Replica } from './services/log/replica.ts';
import type { SessionKeeper } from './services/log/session-keeper.ts';
import type { SwarmHome } from './services/common/home-paths.ts';

/** The same, with a replica that also shows the jobs of all job logs. */
export interface Joined extends Omit<Base, 'replica'> {
  readonly replica: Replica;
}

interface JobsParts extends Pick<JobsOptions, 'capacity' | 'loadOf' | 'sessionTtlMs'> {
  readonly home: SwarmHome;
  readonly keeper: SessionKeeper;
}

export function createJobs(
  { disk, logger, name, cable, options }: Machine,
  { self, record, network, replica: log, membership, driver }: Base,
  { home, keeper, ...parts }: JobsParts,
): { readonly jobs: Jobs; readonly replica: Replica } {
  const folderAt = (path: string): LogFolder => ({
    open: () => openJournal(path, { makeRoom: () => disk.makeRoom() }),
    setAside: async () => {
      await rm(`${path}.damaged`, { recursive: true, force: true });
      await rename(path, `${path}.damaged`);
    },
  });
  const stores = new JobStores(logger);
  const connected = (): readonly NodeId[] => network.transport.connected();
  const refusal = (): Failure | null => disk.refusal();
  const assign = (assignments: readonly Assignment[]): void => driver.input({ type: 'assign', assignments });
  const isOnLoopback = /^(127\.|::1$|localhost$)/.test(options.listenHost ?? '');
  const jobs = new Jobs({
    ...{ self, stores, logger, connected, refusal, ...parts },
    consensus: addConsensusStore({ stores, log, keeper, assign, clock: systemClock }),
    run: sessionId(`${self}#${record.incarnation}.${record.boot}`),
    name: () => membership.member(self)?.name ?? name,
    folders: {
      owners: async () =>
        (await keptIn(home.jobLogs)).filter((owner) => /^\w+$/.test(owner)).map((owner) => nodeId(owner)),
      of: (owner) => folderAt(join(home.jobLogs, owner)),
      legacy: folderAt(home.legacyJobLog),
      hasLegacy: async () => (await keptIn(home.legacyJobLog)).length > 0,
    },
    streams: network.streams,
    clock: systemClock,
    random: Math.random,
    roleOf: (id) => membership.member(id)?.role ?? null,
    nameOf: (id) => nodeRef(membership, id).name,
    isRemoved: (id) => membership.formerMember(id) !== undefined,
    isOnlyMember: () => membership.members().length === 1,
    isOnline: () => !cable.isOut && (isOnLoopback || connected().length > 0 || hasNetwork()),
    hasMajority: () => {
      const { coordinator, config } = log.status();
      const reachable = config?.voters.filter(({ node }) => node === self || connected().includes(node)) ?? [];
      return coordinator !== null || (config !== null && reachable.length >= quorumOf(config));
    },
  });
  return { jobs, replica: new JoinedReplica({ log, stores, refusal, knowsOwnJobs: () => jobs.logs.knowsOwnJobs }) };
}
