import { unwrapResult, type Result } from '../../shared/domain/failure.ts';
import type { NodeId } from '../../shared/domain/ids.ts';
import type { Installation } from '../../shared/domain/installation.ts';
import type { Role } from '../../shared/domain/member.ts';
import { msg } from '../../shared/language/msg.ts';
import type { Identity } from '../adapters/libp2p/identity.ts';
import { createSkeinNetwork, type SkeinNetwork } from '../adapters/libp2p/network.ts';
import type { SimulatedCable } from '../adapters/libp2p/simulated-cable.ts';
import type { ChildProcessRunner } from '../adapters/process/child-process-runner.ts';
import { systemClock, systemSeed } from '../adapters/system/system-clock.ts';
import type { NodeTiming } from '../core/machine/timing.ts';
import type { RecoveredNodeData } from '../core/node/messages.ts';
import { createNode } from '../core/node/node.ts';
import type { ContentStore } from '../ports/content-store.ts';
import type { Journal } from '../ports/journal.ts';
import type { Logger } from '../ports/logger.ts';
import type { WakeOnLan } from '../ports/wake-on-lan.ts';
import { createBatcher } from '../runtime/batcher.ts';
import { createDriver, type Driver } from '../runtime/driver.ts';
import { writeFoundingSnapshot } from '../runtime/journal-bootstrap.ts';
import { ReadIndex } from '../runtime/read-index.ts';
import { RequestTracker } from '../runtime/request-tracker.ts';
import type { ChangeNotifier } from '../services/common/live-view.ts';
import { selfRemoved } from '../services/common/member-removal.ts';
import { nodeRef } from '../services/common/name-resolution.ts';
import type { NodeRecord } from '../services/common/node-record.ts';
import { PeerRpc } from '../services/common/peer-rpc.ts';
import { CoordinationHistory } from '../services/consensus/coordination-history.ts';
import { divergenceFailure } from '../services/consensus/divergence-format.ts';
import { openUptimeEvidence, type UptimeEvidenceFile } from '../services/consensus/uptime-evidence-file.ts';
import type { DiskMonitor, DiskState } from '../services/disk/disk-monitor.ts';
import type { Retention } from '../services/disk/retention.ts';
import { DiskTiming, timedJournal } from '../services/disk/sync-latency.ts';
import type { UndoStore } from '../services/files/changes/undo-store.ts';
import type { CopyStore } from '../services/files/copies/copy-store.ts';
import { blobServices } from '../services/files/transfer/blob-exchange.ts';
import { transferTopic } from '../services/files/transfer/transfer-progress.ts';
import type { Workspaces } from '../services/files/workspaces/workspaces.ts';
import type { SandboxPolicy } from '../services/jobs/run/admit/sandbox-policy.ts';
import type { LoadHistory } from '../services/load/load-history.ts';
import type { StayAwake } from '../services/load/stay-awake.ts';
import type { PeerOpening } from '../services/peer-lifecycle.ts';
import type { ProgramInventory } from '../services/programs/program-inventory.ts';
import type { ProgramRegistry } from '../services/programs/program-registry.ts';
import type { Program } from '../services/programs/program.ts';
import { NodeReplica } from '../services/replica/node-replica.ts';
import { ActivityFeed } from '../services/swarm/activity-feed.ts';
import type { HostOptions } from '../services/swarm/host-service.ts';
import type { ManagedMachine } from '../services/swarm/managed-machine.ts';
import type { PolicyFile } from '../services/swarm/owner-policy.ts';
import { loadTopic } from '../services/swarm/peer-hints.ts';
import type { SharingMonitor } from '../services/swarm/sharing-monitor.ts';
import { outdatedFailure } from '../services/swarm/version-messages.ts';
import { postsTopic } from '../services/topics/topics.ts';
import { autosaveMembership, saveMembership } from '../swarm/membership-file.ts';
import type { MembershipSet } from '../swarm/membership-set.ts';
import { openNodeStorage } from './node-storage.ts';

export interface SkeinOptions {
  /** State directory; created when missing. One process at a time. */
  readonly home: string;
  /** The machine's name; defaults to its host name. */
  readonly name?: string;
  /** In addition to the built-in ones. */
  readonly programs?: readonly Program[];
  /** The address to listen on for other machines; defaults to all addresses. */
  readonly listenHost?: string;
  readonly port?: number;
  readonly mdns?: boolean;
  readonly sessionTtlMs?: number;
  /** The number of concurrent tasks; overrides the policy file. */
  readonly slots?: number;
  readonly timing?: Partial<NodeTiming>;
  readonly logger?: Logger;
  /** The path of the CLI executable, which can register this node to start at login. */
  readonly commandLine?: string;
  /** The folder in which a built package has its micromamba. */
  readonly micromambaFolder?: string;
  /** Whether to ask systemd-logind for notice before this machine sleeps. */
  readonly watchesSleep?: boolean;
  /** Whether to examine the installed programs before any job asks. */
  readonly fillsInventory?: boolean;
  /** Stops this node and restarts it from its home. Only set by hosts that run a node for users. */
  readonly startAgain?: () => void;
  readonly installation?: Installation;
  readonly checkInstalled?: HostOptions['checkInstalled'];
  readonly recentLog?: HostOptions['recentLog'];
  /** Describes the process that hosts this node. */
  readonly process?: HostOptions['process'];
  /** How to wake sleeping machines; defaults to a broadcast on their network. */
  readonly wakeSignal?: WakeOnLan;
  /** Space reserved for recovering from a full disk, in bytes. Defaults to 64 MiB, or less on a small disk; 0 for none. */
  readonly reserveBytes?: number;
}

/** The initial rank of every voter. Ranks are later adjusted from observations of the machines. */
const foundingRank = 100;

/** The components of this machine that are independent of its swarm membership. */
export interface MachineContext {
  readonly programs: ProgramRegistry;
  readonly inventory: ProgramInventory;
  readonly managed: ManagedMachine;
  readonly options: SkeinOptions;
  readonly retention: Retention;
  readonly disk: DiskMonitor;
  readonly store: ContentStore;
  readonly logger: Logger;
  readonly identity: Identity;
  readonly policy: PolicyFile;
  readonly sharing: SharingMonitor;
  readonly changes: ChangeNotifier;
  readonly name: string;
  readonly workspaces: Workspaces;
  readonly undo: UndoStore;
  readonly runner: ChildProcessRunner;
  readonly confinement: SandboxPolicy;
  readonly load: LoadHistory;
  readonly stayAwake: StayAwake;
  readonly cable: SimulatedCable;
  /** The quota of the blob store. */
  readonly keptLimitBytes: () => number;
  readonly copies: CopyStore;
}

/** The replicated log of one membership and everything beneath it: disk, network, and the driver loop of the node. */
export interface ConsensusStack {
  readonly record: NodeRecord;
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly network: SkeinNetwork;
  readonly rpc: PeerRpc;
  readonly driver: Driver;
  readonly replica: NodeReplica;
  readonly activity: ActivityFeed;
  readonly coordination: CoordinationHistory;
  readonly diskTiming: DiskTiming;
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
    return buildConsensusStack(machine, { membership, home: home.root, record, recovered, journal, evidence });
  } catch (error) {
    await opened.journal.close();
    throw error;
  }
}

interface OpenedStorage {
  readonly membership: MembershipSet;
  readonly home: string;
  readonly record: NodeRecord;
  readonly recovered: RecoveredNodeData;
  readonly journal: Journal;
  readonly evidence: UptimeEvidenceFile;
}

function buildConsensusStack(machine: MachineContext, opened: OpenedStorage): ConsensusStack {
  const { membership, home, record, recovered, journal, evidence } = opened;
  const { options, logger, identity } = machine;
  const self = identity.id;
  const network = createSkeinNetwork({
    home,
    identity,
    membership,
    logger,
    cable: machine.cable,
    topics: [loadTopic, transferTopic, postsTopic],
    resumableServices: Object.values(blobServices),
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
  const role = () => membership.member(self)?.role ?? null;
  const replica = new NodeReplica({ self, node, requests, reads, clock: systemClock, logger, refusal, role });
  const activity = new ActivityFeed(
    systemClock,
    (id) => nodeRef(membership, id).name,
    (id) => replica.state().tasks.job(id),
  );
  const coordination = new CoordinationHistory(
    systemClock,
    (id) => nodeRef(membership, id).name,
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
      coordination.recordHalt(failure.message);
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
  const diagnostics = { activity, coordination, diskTiming, journalBytes };
  const roleOf = (id: NodeId): Role | null => membership.member(id)?.role ?? null;
  const rpc = new PeerRpc({ streams: network.streams, roleOf, clock: systemClock, logger });
  return { record, self, membership, network, rpc, driver, replica, ...diagnostics, start, stop };
}

/** Removes undefined properties, because an absent option differs from one set to undefined. */
export function omitUndefined<Options extends object>(
  options: Options,
): { [Name in keyof Options]?: Exclude<Options[Name], undefined> } {
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)) as {
    [Name in keyof Options]?: Exclude<Options[Name], undefined>;
  };
}
