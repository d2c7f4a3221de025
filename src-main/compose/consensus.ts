import { unwrapResult, type Result } from '../../shared/domain/failure.ts';
import type { NodeId } from '../../shared/domain/ids.ts';
import type { Role } from '../../shared/domain/member.ts';
import { msg } from '../../shared/language/msg.ts';
import { createSkeinNetwork, type SkeinNetwork } from '../adapters/libp2p/network.ts';
import { systemClock, systemSeed } from '../adapters/system/system-clock.ts';
import type { RecoveredNodeData } from '../core/node/messages.ts';
import { createNode, type NodeMachine } from '../core/node/node.ts';
import type { Journal } from '../ports/journal.ts';
import { createBatcher } from '../runtime/batcher.ts';
import { createDriver, type Driver } from '../runtime/driver.ts';
import { writeFoundingSnapshot } from '../runtime/journal-bootstrap.ts';
import { ReadIndex } from '../runtime/read-index.ts';
import { RequestTracker } from '../runtime/request-tracker.ts';
import type { SwarmHome } from '../services/common/home-paths.ts';
import { selfRemoved } from '../services/common/member-removal.ts';
import { nodeRef } from '../services/common/name-resolution.ts';
import type { NodeRecord } from '../services/common/node-record.ts';
import { PeerRpc } from '../services/common/peer-rpc.ts';
import { CoordinationHistory } from '../services/consensus/coordination-history.ts';
import { divergenceFailure } from '../services/consensus/divergence-format.ts';
import { openUptimeEvidence, type UptimeEvidenceFile } from '../services/consensus/uptime-evidence-file.ts';
import type { DiskState } from '../services/disk/disk-monitor.ts';
import { DiskTiming, timedJournal } from '../services/disk/sync-latency.ts';
import { blobService } from '../services/files/transfer/blob-exchange.ts';
import type { PeerOpening } from '../services/peer-lifecycle.ts';
import { NodeReplica } from '../services/replica/node-replica.ts';
import { ActivityFeed } from '../services/swarm/activity-feed.ts';
import { loadTopic } from '../services/swarm/peer-hints.ts';
import { outdatedFailure } from '../services/swarm/version-messages.ts';
import { postsTopic } from '../services/topics/post-publisher.ts';
import { autosaveMembership, saveMembership } from '../swarm/membership-file.ts';
import type { MembershipSet } from '../swarm/membership-set.ts';
import type { MachineContext } from './machine.ts';
import { openNodeStorage } from './node-storage.ts';

/** The initial rank of every voter. Ranks are later adjusted from observations of the machines. */
const foundingRank = 100;

/** The replicated log of one membership and everything beneath it: disk, network, and the driver loop of the node. */
export interface ConsensusStack {
  readonly record: NodeRecord;
  readonly self: NodeId;
  readonly home: SwarmHome;
  readonly membership: MembershipSet;
  readonly network: SkeinNetwork;
  readonly rpc: PeerRpc;
  readonly driver: Driver;
  readonly judgeRemoval: NodeMachine['judgeRemoval'];
  readonly replica: NodeReplica;
  readonly activity: ActivityFeed;
  readonly coordinationHistory: CoordinationHistory;
  readonly diskTiming: DiskTiming;
  readonly connected: () => readonly NodeId[];
  readonly roleOf: (id: NodeId) => Role | null;
  readonly nameOf: (id: NodeId) => string;
  journalBytes(): number;
  /**
   * Fails with `port-in-use`, `not-authorised`, `bad-input` (the listen address is not this machine's) or `internal`,
   * after closing everything.
   */
  start(): Promise<Result<null>>;
  stop(): Promise<void>;
}

/** Opens the journal and builds the stack on it. On a disk error, closes the journal and throws a FailureError. */
export async function openConsensusStack(machine: MachineContext, opening: PeerOpening): Promise<ConsensusStack> {
  const { membership, home, founding } = opening;
  const {
    record,
    opened,
    recovered: known,
  } = await openNodeStorage(machine.disk, opening, membership.members().length === 1);
  const self = { node: machine.identity.id, incarnation: record.incarnation };
  try {
    const recovered = founding
      ? unwrapResult(await writeFoundingSnapshot(opened.journal, { self, rank: foundingRank }))
      : known;
    // Save the membership only after the journal records the founder as voter: a swarm without its first voter could
    // never start.
    if (founding) unwrapResult(await saveMembership(home.root, membership));
    const evidence = await openUptimeEvidence(home.root, self.node, machine.logger);
    const { journal } = opened;
    return buildConsensusStack(machine, { membership, home, record, recovered, journal, evidence });
  } catch (error) {
    await opened.journal.close();
    throw error;
  }
}

interface OpenedStorage {
  readonly membership: MembershipSet;
  readonly home: SwarmHome;
  readonly record: NodeRecord;
  readonly recovered: RecoveredNodeData;
  readonly journal: Journal;
  readonly evidence: UptimeEvidenceFile;
}

function buildConsensusStack(machine: MachineContext, opened: OpenedStorage): ConsensusStack {
  const { membership, record, recovered, journal, evidence } = opened;
  const home = opened.home.root;
  const { options, logger, identity } = machine;
  const self = identity.id;
  const roleOf = (id: NodeId): Role | null => membership.member(id)?.role ?? null;
  const nameOf = (id: NodeId): string => nodeRef(membership, id).name;
  const network = createSkeinNetwork({
    home,
    identity,
    membership,
    logger,
    cable: machine.cable,
    topics: [loadTopic, postsTopic],
    resumableServices: [blobService],
    ...omitUndefined({ listenHost: options.listenHost, port: options.port, mdns: options.mdns }),
  });
  const node = createNode({
    self: { node: self, incarnation: record.incarnation },
    recovered,
    evidence: evidence.found,
    seed: systemSeed(),
    members: membership.members(),
    wall: () => systemClock.wall(),
    ...omitUndefined({ timing: options.timing }),
  });
  const requests: RequestTracker = new RequestTracker({
    client: `${self}#${record.incarnation}.${record.boot}`,
    clock: systemClock,
    submit: createBatcher((requests) => driver.input({ type: 'requested', requests })),
    withdraw: (request, failure) => driver.input({ type: 'withdraw', request, failure }),
  });
  const reads: ReadIndex = new ReadIndex(createBatcher((ids) => driver.input({ type: 'read-requested', ids })));
  const refusal = () => machine.disk.refusal();
  const role = () => roleOf(self);
  const memberIds = () => new Set(membership.members().map(({ id }) => id));
  const replica = new NodeReplica({
    self,
    node,
    requests,
    reads,
    clock: systemClock,
    logger,
    refusal,
    role,
    members: memberIds,
  });
  const activity = new ActivityFeed(systemClock, membership, (id) => replica.state().tasks.job(id));
  const coordinationHistory = new CoordinationHistory(
    machine.identity.id,
    systemClock,
    nameOf,
    recovered.snapshot?.slot ?? null,
  );
  const diskTiming = new DiskTiming();
  const driver: Driver = createDriver({
    node,
    journal: timedJournal(journal, systemClock, diskTiming),
    transport: network.transport,
    clock: systemClock,
    logger,
    onEvent: (event) => {
      replica.dispatch(event);
      if (event.type === 'hours-counted') void evidence.save(event.evidence);
      if (event.type === 'diverged' && event.divergence.node === self && event.divergence.settled)
        driver.halt(divergenceFailure(event.divergence));
      if (event.type === 'outdated') driver.halt(outdatedFailure);
    },
    onFailed: (failure) => {
      logger.error('the node has halted', { ...failure });
      coordinationHistory.recordHalt(failure.message);
      activity.record('refused', msg('node.halted', { message: failure.message }));
      requests.end(failure);
      reads.end(failure);
      const { config } = node;
      machine.disk.halted(failure, config?.voters.length === 1 && config.voters[0]?.node === self);
    },
  });
  const onDisk = (state: DiskState): void => driver.input({ type: state === 'ready' ? 'disk-ready' : 'disk-full' });
  const unwatch = machine.disk.onState(onDisk);
  const saved = autosaveMembership(home, membership, (failure) =>
    logger.error('the membership could not be saved', { ...failure }),
  );
  const unsubscribe = membership.onChange(() => {
    driver.input({ type: 'members-changed', members: membership.members() });
    const removal = selfRemoved(membership, self);
    if (removal !== null) for (const waiting of [requests, reads]) waiting.end(removal);
  });
  const stop = async (): Promise<void> => {
    unsubscribe();
    unwatch();
    driver.stop();
    await evidence.save(node.evidence);
    await network.stop();
    await saved.stop();
    await journal.close();
  };
  const start = async (): Promise<Result<null>> => {
    // The driver sets the network's handlers, so it must start before the first connection.
    driver.start();
    if (machine.disk.state !== 'ready') onDisk(machine.disk.state);
    const started = await network.start();
    if (!started.ok) await stop();
    return started;
  };
  const journalBytes = (): number => journal.bytes;
  const diagnostics = { activity, coordinationHistory, diskTiming, journalBytes };
  const rpc = new PeerRpc({ streams: network.streams, roleOf, clock: systemClock, logger });
  const members = { membership, roleOf, nameOf, connected: () => network.transport.connected() };
  const judgeRemoval = node.judgeRemoval.bind(node);
  return {
    record,
    self,
    home: opened.home,
    network,
    rpc,
    driver,
    judgeRemoval,
    replica,
    ...members,
    ...diagnostics,
    start,
    stop,
  };
}

/** Removes undefined properties, because an absent option differs from one set to undefined. */
export function omitUndefined<Options extends object>(
  options: Options,
): { [Name in keyof Options]?: Exclude<Options[Name], undefined> } {
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)) as {
    [Name in keyof Options]?: Exclude<Options[Name], undefined>;
  };
}
