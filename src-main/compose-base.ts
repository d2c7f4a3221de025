import type { Identity } from './adapters/libp2p/identity.ts';
import type { NetworkCable } from './adapters/libp2p/network-cable.ts';
import { createSkeinNetwork } from './adapters/libp2p/network.ts';
import type { ChildProcessRunner } from './adapters/process/child-process-runner.ts';
import { systemClock, systemSeed } from './adapters/system/system-clock.ts';
import { createNode } from './core/node/node.ts';
import type { NodeTiming } from './core/machine/timing.ts';
import type { Journal } from './ports/journal.ts';
import type { Logger } from './ports/logger.ts';
import type { WakeSignal } from './ports/wake-signal.ts';
import { inBatches } from './runtime/batches.ts';
import { createDriver } from './runtime/driver.ts';
import { found } from './runtime/recovery.ts';
import { ReadIndex } from './runtime/read-index.ts';
import { Requests } from './runtime/requests.ts';
import { divergenceFailure } from './services/consensus/divergence-words.ts';
import { outdatedFailure } from './services/swarm/version-words.ts';
import { Activity } from './services/swarm/activity.ts';
import { AppliedReplica } from './services/log/applied-replica.ts';
import { CoordinationRecord } from './services/consensus/coordination-record.ts';
import { DiskTiming, timedJournal } from './services/disk/disk-timing.ts';
import { postsTopic } from './services/topics/topics.ts';
import { transferTopic } from './services/files/transfers.ts';
import type { Confinement } from './services/jobs/run/confinement.ts';
import { loadTopic } from './services/swarm/hints.ts';
import type { DiskCare, DiskState } from './services/disk/disk-care.ts';
import { EvidenceFile } from './services/consensus/evidence-file.ts';
import type { Changes } from './services/common/live-view.ts';
import { nodeRef } from './services/common/names.ts';
import { selfRemoved } from './services/common/removal.ts';
import type { PeerOpening } from './services/peer-life.ts';
import type { LoadHistory } from './services/load/load-history.ts';
import type { StayAwake } from './services/load/stay-awake.ts';
import type { HostOptions } from './services/swarm/host-service.ts';
import type { Lending } from './services/swarm/lending.ts';
import type { PolicyFile } from './services/swarm/policy.ts';
import { keepSaved, saveMembership } from './swarm/swarm-file.ts';
import { openRecord } from './compose-disk.ts';
import { type Result, valueOf } from '../shared/domain/failure.ts';
import type { NodeId } from '../shared/domain/ids.ts';
import type { SkeinNetwork } from './adapters/libp2p/network.ts';
import type { Recovered } from './core/node/messages.ts';
import type { ContentStore } from './ports/content-store.ts';
import type { Driver } from './runtime/driver.ts';
import type { MembershipSet } from './swarm/membership-set.ts';
import type { NodeRecord } from './services/common/node-record.ts';

export interface SkeinOptions {
  /** State directory; created when missing. One process at a time. */
  readonly home: string;
  /** What this machine is called; its host name unless told otherwise. */
  readonly name?: string;
  /** Where to listen for other machines; all addresses unless told otherwise. */
  readonly listenHost?: string;
  readonly port?: number;
  readonly mdns?: boolean;
  readonly sessionTtlMs?: number;
  /** Tasks at once, above what the policy file says. */
  readonly slots?: number;
  readonly timing?: Partial<NodeTiming>;
  readonly logger?: Logger;
  /** The program of the command line, which can have the system start this one at login. */
  readonly commandLine?: string;
  /** Whether to ask systemd-logind for notice before this machine sleeps. */
  readonly watchesSleep?: boolean;
  /** Ends this node and starts it again from its home. Only for who runs a node for people. */
  readonly startAgain?: () => void;
  /** Describes the process that hosts this node. */
  readonly process?: HostOptions['process'];
  /** How machines that sleep are woken; by a broadcast into their network unless told otherwise. */
  readonly wakeSignal?: WakeSignal;
  /** Space set aside for a full disk, in bytes; 64 MiB, or less on a small disk, unless told otherwise. 0 for none. */
  readonly reserveBytes?: number;
}

/** Every voter starts with the same rank; evidence about machines changes it later. */
const foundingRank = 100;

/** This machine, whatever swarm it is in. */
export interface Machine {
  readonly options: SkeinOptions;
  readonly disk: DiskCare;
  readonly store: ContentStore;
  readonly logger: Logger;
  readonly identity: Identity;
  readonly policy: PolicyFile;
  readonly lending: Lending;
  readonly changes: Changes;
  readonly name: string;
  readonly runner: ChildProcessRunner;
  readonly confinement: Confinement;
  readonly load: LoadHistory;
  readonly stayAwake: StayAwake;
  readonly cable: NetworkCable;
  /** How much this machine may keep in its content store. */
  readonly keptLimitBytes: () => number;
}

/** The log of one membership with everything below it: disk, network, and the loop that drives the node. */
export interface Base {
  readonly record: NodeRecord;
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly network: SkeinNetwork;
  readonly driver: Driver;
  readonly replica: AppliedReplica;
  readonly activity: Activity;
  readonly coordination: CoordinationRecord;
  readonly diskTiming: DiskTiming;
  journalBytes(): number;
  /** Fails with `port-in-use`, `not-authorised`, `bad-input` (an address of another machine) or `internal`; everything is closed then. */
  start(): Promise<Result<null>>;
  stop(): Promise<void>;
}

/** Opens the disk and builds upward from it. Throws a FailureError of the disk; the journal is closed then. */
export async function openBase(machine: Machine, opening: PeerOpening): Promise<Base> {
  const { membership, home, founding } = opening;
  const {
    record,
    opened,
    recovered: known,
  } = await openRecord(machine.disk, opening, membership.members().length === 1);
  const self = { node: machine.identity.id, incarnation: record.incarnation };
  try {
    const recovered = founding ? valueOf(await found(opened.journal, { self, rank: foundingRank })) : known;
    // Saved only after the journal can speak for the founder: a swarm without its first voter could never begin.
    if (founding) valueOf(await saveMembership(home.root, membership));
    const evidence = await EvidenceFile.open(home.root, self.node, machine.logger);
    const { journal } = opened;
    return buildBase(machine, { membership, home: home.root, record, recovered, journal, evidence });
  } catch (error) {
    await opened.journal.close();
    throw error;
  }
}

interface Opened {
  readonly membership: MembershipSet;
  readonly home: string;
  readonly record: NodeRecord;
  readonly recovered: Recovered;
  readonly journal: Journal;
  readonly evidence: EvidenceFile;
}

function buildBase(machine: Machine, opened: Opened): Base {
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
    resumableLines: ['contents'],
    ...given({ listenHost: options.listenHost, port: options.port, mdns: options.mdns }),
  });
  const node = createNode({
    self: { node: self, incarnation: record.incarnation },
    recovered,
    evidence: evidence.found,
    seed: systemSeed(),
    members: membership.members(),
    wall: () => systemClock.wall(),
    ...given({ timing: options.timing }),
  });
  const requests: Requests = new Requests({
    client: `${self}#${record.incarnation}.${record.boot}`,
    clock: systemClock,
    submit: inBatches((requests) => driver.input({ type: 'requested', requests })),
    hasCoordinator: () => node.coordinator !== null,
  });
  const reads: ReadIndex = new ReadIndex(inBatches((ids) => driver.input({ type: 'read-requested', ids })));
  const refusal = () => machine.disk.refusal();
  const role = () => membership.member(self)?.role ?? null;
  const replica = new AppliedReplica({ self, node, requests, reads, clock: systemClock, logger, refusal, role });
  const activity = new Activity(
    systemClock,
    (id) => nodeRef(membership, id).name,
    (id) => replica.state().tasks.job(id),
  );
  const coordination = new CoordinationRecord(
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
      replica.heard(event);
      if (event.type === 'hours-counted') void evidence.keep(event.evidence);
      if (event.type === 'diverged' && event.divergence.node === self && event.divergence.settled)
        driver.halt(divergenceFailure(event.divergence));
      if (event.type === 'outdated') driver.halt(outdatedFailure(event.outdated));
    },
    onFailed: (failure) => {
      logger.error('the node has halted', { ...failure });
      coordination.halted(failure.message);
      activity.note('refused', `This machine has stopped taking part: ${failure.message}`);
      requests.end(failure);
      reads.end(failure);
      const { config } = node;
      machine.disk.halted(failure, config?.voters.length === 1 && config.voters[0]?.node === self);
    },
  });
  const onDisk = (state: DiskState): void => driver.input({ type: state === 'ready' ? 'disk-ready' : 'disk-full' });
  const unwatch = machine.disk.onState(onDisk);
  const saved = keepSaved(home, membership, (failure) =>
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
    await evidence.keep(node.evidence);
    await network.stop();
    await saved.stop();
    await journal.close();
  };
  const start = async (): Promise<Result<null>> => {
    // The driver sets the network's handlers, so it must be there before the first connection.
    driver.start();
    if (machine.disk.state !== 'ready') onDisk(machine.disk.state);
    const started = await network.start();
    if (!started.ok) await stop();
    return started;
  };
  const journalBytes = (): number => journal.bytes;
  const told = { activity, coordination, diskTiming, journalBytes };
  return { record, self, membership, network, driver, replica, ...told, start, stop };
}

/** Only what was given: an absent option is not the same as one that is undefined. */
export function given<Options extends object>(
  options: Options,
): { [Name in keyof Options]?: Exclude<Options[Name], undefined> } {
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)) as {
    [Name in keyof Options]?: Exclude<Options[Name], undefined>;
  };
}
