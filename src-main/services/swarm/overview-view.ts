import type { Finding } from '../../../shared/contract/diagnosis.ts';
import type { DiskUsage } from '../../../shared/contract/disk.ts';
import type { Overview } from '../../../shared/contract/swarm.ts';
import { nodeId } from '../../../shared/domain/ids.ts';
import type { Unavailability } from '../../../shared/domain/sharing-conditions.ts';
import { joined, phrase, sentences, type Text, type Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { hiddenCommandsLevel } from '../../core/levels/feature-levels.ts';
import { formatBallot } from '../../core/paxos/ballot.ts';
import { quorumOf } from '../../core/paxos/voters.ts';
import { liveCount, type Job } from '../../core/tasks/job.ts';
import type { MachineReport } from '../../formats/machine-report.ts';
import { machineStatus } from '../common/machine-status.ts';
import type { PeerNetwork } from '../common/peer-network.ts';
import type { CoordinationHistory } from '../consensus/coordination-history.ts';
import type { CloneDetector, CloneReport } from '../doctor/clone-detector.ts';
import type { TaskExecutor } from '../jobs/run/task-executor.ts';
import type { LocalFaultBreaker } from '../jobs/run/supervise/fault-breaker.ts';
import { faultNotice } from '../jobs/views/job-diagnostics.ts';
import { isolated, jobRow, type JobListDependencies } from '../jobs/views/job-list.ts';
import { whyWaiting } from '../jobs/views/jobs-view.ts';
import { divergenceReason, divergenceText, isRecentDivergence } from '../consensus/divergence-format.ts';
import { machineFacts, swarmFacts } from '../jobs/views/machine-facts.ts';
import { countUnfinished } from '../jobs/views/job-status.ts';
import { phasesOfJob } from '../jobs/views/task-phases.ts';
import { waitersOf } from '../locks/locks-view.ts';
import { nodeRef, listedJobs } from '../common/name-resolution.ts';
import { formatUnavailability } from '../common/unavailability.ts';
import { describeLostVotes, recoveriesView } from '../recovery/recovery-view.ts';
import type { PeerHolder } from '../common/peer-holder.ts';
import type { QuorumRecovery } from '../recovery/quorum-recovery.ts';
import type { PackageExchange } from '../environments/package-exchange.ts';
import type { Sending } from '../sending/sending.ts';
import type { ActivityFeed } from './activity-feed.ts';
import type { HintExchange } from './peer-hints.ts';
import { outdatedNotice, versionsView } from './version-messages.ts';
import { availableWorkers, unconfirmedAttempts } from '../jobs/views/machine-work.ts';

const latestMax = 5;
/** Elections take seconds; one that lasts this long is stuck. */
const longElectionMs = 30_000;

export interface LocalNodeInfo {
  readonly version: string;
  readonly home: string;
  readonly name: string;
  /** When these facts were read. */
  readonly at: number;
  readonly startedAt: number;
  readonly slots: number;
  /** Whether the owner has chosen whose work the machine accepts. */
  readonly decided: boolean;
  readonly managedBy?: string | undefined;
  readonly paused: MachineReport['paused'];
  readonly rest: Unavailability | null;
  /**
   * Describes any problem with this machine's disk, depending on whether the machine is a voter; empty if there is
   * none.
   */
  readonly diskNotice: (votes: boolean) => Text;
  /** Whether a disk problem has halted this machine, so that it only shows its last known state. */
  readonly diskHalted: () => boolean;
  readonly kept: Unrendered<DiskUsage>;
}

/**
 * The overview without the parts that come from other machines: pairing requests, nearby machines and approval
 * requests.
 */
type MachineView = Omit<Unrendered<Overview>, 'requests' | 'nearby' | 'questions'>;

type Health = Pick<Unrendered<Overview>, 'state' | 'message' | 'localProblem' | 'routine' | 'clone' | 'mayKeepKey'>;

export interface OverviewDependencies extends JobListDependencies {
  readonly network: PeerNetwork;
  readonly faultBreaker: LocalFaultBreaker;
  readonly executor: TaskExecutor;
  readonly hints: HintExchange;
  readonly cloneDetector: Pick<CloneDetector, 'reports'>;
  readonly activity: ActivityFeed;
  readonly sending: Sending;
  readonly packages: Pick<PackageExchange, 'downloads'>;
  readonly coordinationHistory: CoordinationHistory;
  readonly recovery: QuorumRecovery;
  readonly drills: { readonly isUnplugged: boolean };
  readonly plans: {
    problems(): Unrendered<Overview>['stuckPlans'];
    questions(): Unrendered<Overview>['planQuestions'];
  };
}

/** Builds this machine's overview, whether or not it is in a swarm. */
export function buildOverview(holder: PeerHolder<OverviewDependencies>, local: LocalNodeInfo): MachineView {
  const { current } = holder;
  return current === null ? withoutSwarm(holder, local) : withSwarm(current, local);
}

function withoutSwarm(holder: PeerHolder<OverviewDependencies>, local: LocalNodeInfo): MachineView {
  return {
    version: local.version,
    self: {
      id: holder.self,
      name: local.name,
      role: 'learner',
      addresses: [],
      home: local.home,
      startedAt: local.startedAt,
      slots: local.slots,
      running: 0,
      status: machineStatus(
        { ...local, presence: 'online', problem: undefined, unavailable: local.rest, tasks: 0 },
        local.at,
      ),
      paused: local.paused,
      undecided: false,
    },
    swarm: null,
    state: 'none',
    message: msg('node.notInSwarm'),
    ...(holder.removal ? { removed: true, message: holder.removal.message } : {}),
    members: { total: 0, reachable: 0 },
    versions: null,
    coordinator: null,
    quorum: { voters: [], reachable: 0, needed: 0, mayFail: 0 },
    log: { committed: 0, applied: 0, configId: 0 },
    tasks: { waiting: 0, running: 0, succeeded: 0, failed: 0, slotsUsed: 0, slotsTotal: 0 },
    locks: { held: 0, waiting: 0 },
    kept: local.kept,
    inbox: [],
    insight: '',
    activity: [],
  };
}

function withSwarm(peer: OverviewDependencies, local: LocalNodeInfo): MachineView {
  const status = peer.replica.status();
  const members = peer.membership.members();
  const role = peer.membership.member(peer.self)?.role;
  const connected = new Set([peer.self, ...peer.network.peers().flatMap((link) => (link.connected ? [link.id] : []))]);
  const jobs = listedJobs(peer.replica.state());
  const quorum = quorumView(peer, connected);
  const reachable = members.filter((member) => connected.has(member.id)).length;
  const machine = machineFacts(peer, peer.self, swarmFacts(peer));
  const seen = withClones(
    peer.cloneDetector.reports(),
    swarmHealth(peer, quorum, { total: members.length, reachable }),
  );
  // During its own drill, this machine knows that nothing is wrong with the others.
  const shown: Health = peer.drills.isUnplugged
    ? { ...seen, message: msg('drill.unpluggedHere'), localProblem: 'unplugged' }
    : seen;
  const health = withDiskNotice(local, faultNotice(peer), shown, status.role);
  return {
    version: local.version,
    self: {
      id: peer.self,
      name: nodeRef(peer.membership, peer.self).name,
      // A halted machine plays no part in the swarm, whatever its last role was.
      role: local.diskHalted() ? 'learner' : status.role,
      addresses: [...peer.network.addresses()],
      home: local.home,
      startedAt: local.startedAt,
      slots: local.slots,
      running: machine.tasks - machine.returning,
      status: machineStatus(machine, local.at),
      paused: local.paused,
      rests: local.rest === null ? undefined : formatUnavailability(local.rest, local.at),
      managed: local.managedBy === peer.membership.swarm,
      undecided: !local.decided && members.length > 1 && (role === 'worker' || role === 'admin'),
    },
    swarm: { id: peer.membership.swarm, name: peer.membership.genesis.name },
    jobVisibility: msg(
      peer.replica.state().levels.level >= hiddenCommandsLevel ? 'swarm.commandsHidden' : 'swarm.commandsVisible',
    ),
    ...health,
    members: { total: members.length, reachable },
    versions: versionsView(peer),
    coordinator: coordinatorView(peer),
    quorum,
    log: {
      committed: status.committed,
      applied: status.applied,
      configId: status.config?.id ?? 0,
      // A lone machine has only one copy of everything, which the state `alone` already says.
      singleCopies: members.length > 1 ? status.singleCopies : null,
    },
    tasks: countTasks(peer, jobs),
    latest: latestJobs(peer, jobs),
    locks: countLocks(peer),
    kept: local.kept,
    downloads: peer.packages.downloads.length === 0 ? undefined : peer.packages.downloads,
    inbox: peer.sending.inbox.waiting(),
    insight: explainIdleSlots(peer, jobs),
    stuckPlans: peer.plans.problems(),
    planQuestions: peer.plans.questions(),
    activity: [...peer.activity.entries()],
  };
}

function latestJobs(peer: OverviewDependencies, jobs: readonly Job[]): NonNullable<Unrendered<Overview>['latest']> {
  const open = jobs.filter(({ endedAt }) => endedAt === null);
  const over = jobs.slice(0, latestMax).filter(({ endedAt }) => endedAt !== null);
  return [...open, ...over].slice(0, latestMax).map((job) => jobRow(peer, job));
}

function quorumView(peer: OverviewDependencies, connected: ReadonlySet<string>): Unrendered<Overview>['quorum'] {
  const { config } = peer.replica.status();
  if (config === null) return { voters: [], reachable: 0, needed: 1, mayFail: 0 };
  const { renewed } = peer.recovery.votes;
  const voters = config.voters.map((voter) => ({
    node: nodeRef(peer.membership, voter.node),
    rank: voter.rank,
    reachable: connected.has(voter.node),
    lostVote: connected.has(voter.node) && renewed.includes(voter.node) ? true : undefined,
  }));
  const needed = quorumOf(config);
  const reachable = voters.filter((voter) => voter.reachable && voter.lostVote !== true).length;
  return { voters, reachable, needed, mayFail: Math.max(0, reachable - needed) };
}

function swarmHealth(
  peer: OverviewDependencies,
  quorum: Unrendered<Overview>['quorum'],
  members: Overview['members'],
): Health {
  const { coordinator, config, outdated } = peer.replica.status();
  if (outdated !== null) return { state: 'degraded', message: outdatedNotice, localProblem: 'outdated' };
  const seconds = Math.round(peer.hints.coordinatorSilentMs() / 1_000);
  const lostVotes = describeLostVotes(peer);
  if (lostVotes !== null) return { state: 'no-quorum', message: phrase`${lostVotes}${pendingRecoveryText(peer)}` };
  if (coordinator === null && config === null) {
    return { state: 'electing', message: msg('swarm.waitingForCoordinator') };
  }
  if (coordinator === null && quorum.reachable < quorum.needed) {
    const gone = quorum.voters
      .filter(({ node, reachable }) => !reachable && peer.membership.formerMember(nodeId(node.id)) === undefined)
      .map(({ node }) => node.name);
    const lost = msg('swarm.noMajority', { seconds });
    const missing = msg(gone.length === 1 ? 'swarm.oneMissing' : 'swarm.severalMissing', {
      names: joined(gone, ' and '),
    });
    return {
      state: 'no-quorum',
      routine: pendingRecoveryText(peer) === '',
      message: phrase`${lost} ${missing} ${msg('node.onlyJobsContinue')}${pendingRecoveryText(peer)}`,
    };
  }
  if (coordinator === null && seconds * 1_000 >= longElectionMs)
    return {
      state: 'no-quorum',
      message: msg('swarm.votersLostState', { seconds, pendingRecovery: pendingRecoveryText(peer) }),
    };
  if (coordinator === null) return { state: 'electing', message: msg('swarm.electing', { seconds }) };
  if (members.total === 1) return { state: 'alone', message: '' };
  const disputed = disputeText(peer);
  if (disputed !== null) return { state: 'degraded', message: disputed };
  const single = peer.replica.status().singleCopies;
  if (single !== null) {
    const { count } = single;
    return {
      state: 'degraded',
      routine: true,
      message: count === 1 ? msg('swarm.entryNotCopied') : msg('swarm.entriesNotCopied', { count }),
    };
  }
  const missing = quorum.voters.filter((voter) => !voter.reachable);
  if (missing.length > 0) {
    const spare =
      quorum.mayFail === 0 ? msg('swarm.noSpareVoter') : msg('swarm.spareVoters', { count: quorum.mayFail });
    return {
      state: 'degraded',
      routine: true,
      message: msg('swarm.votersUnreachable', {
        missing: joined(
          missing.map((voter) => voter.node.name),
          ' and ',
        ),
        spare,
      }),
    };
  }
  const [only] = quorum.voters.length === 1 ? quorum.voters : [];
  // Three machines are expected to survive the loss of any one, unless their owner has chosen a home base.
  const isShrunk = only !== undefined && members.total >= 3 && members.reachable < 3;
  if (isShrunk && peer.replica.state().ranks.pinOf(nodeId(only.node.id)) !== 'home-base')
    return { state: 'degraded', routine: true, message: msg('swarm.soleVoter', { name: only.node.name }) };
  return { state: 'healthy', message: '' };
}

/** A copy comes first, since it disturbs connections and so may be the cause of the rest. */
function withClones(reports: readonly CloneReport[], health: Health): Health {
  const [first] = reports;
  if (first === undefined) return health;
  const problems = sentences(...reports.map(({ problem }) => problem), msg('doctor.mailWaits'), first.remedy);
  return {
    state: health.state === 'healthy' ? 'degraded' : health.state,
    message: sentences(problems, health.routine === true ? '' : health.message),
    clone: reports.some(({ mayBeThisMachine }) => mayBeThisMachine) ? 'this-machine' : 'other-machine',
    ...(reports.some(({ mayKeepKey }) => mayKeepKey) && { mayKeepKey: true }),
  };
}

/** Mentions a pending request to recover without a majority: users should know of it, and any admin can stop it. */
function pendingRecoveryText(peer: OverviewDependencies): Text {
  const asked = recoveriesView(peer).find(({ waitMs }) => waitMs !== null);
  if (asked === undefined) return '';
  const names = asked.abandon.map(({ name }) => name).join(' and ');
  return phrase` ${msg('swarm.recoveryRequested', { name: asked.by.name, request: names === '' ? msg('swarm.forThat') : msg('swarm.toContinueWithout', { names }) })}`;
}

/** Describes an unresolved divergence: two replicas differ, and a person must decide which is right. Normally null. */
function disputeText(peer: OverviewDependencies): Text | null {
  const { committed } = peer.replica.status();
  const disputed = peer.coordinationHistory
    .divergences()
    .find((one) => !one.settled && isRecentDivergence(one, committed));
  if (disputed === undefined) return null;
  const text = divergenceText(disputed, (node) => nodeRef(peer.membership, node).name);
  return phrase`${text}: ${divergenceReason(disputed)}.`;
}

/** Puts this machine's own problem first, because that is what its user can fix. */
function withDiskNotice(
  local: LocalNodeInfo,
  fault: Text,
  shown: Health,
  role: Unrendered<Overview>['self']['role'],
): Health {
  const notice = local.diskNotice(role !== 'learner') || fault;
  if (notice === '') return shown;
  const localProblem = notice === fault ? 'fault' : 'disk';
  if (local.diskHalted()) return { state: 'degraded', message: notice, localProblem };
  const state = shown.state === 'healthy' || shown.state === 'alone' ? 'degraded' : shown.state;
  return { state, localProblem, message: shown.message === '' ? notice : phrase`${notice} ${shown.message}` };
}

function coordinatorView(peer: OverviewDependencies): Unrendered<Overview>['coordinator'] {
  const { coordinator, ballot } = peer.replica.status();
  if (coordinator === null) return null;
  const since = peer.hints.coordinatorSince();
  return {
    node: nodeRef(peer.membership, coordinator),
    ballot: ballot === null ? '' : formatBallot(ballot),
    since: since.at,
    reason: since.reason,
  };
}

function countTasks(peer: OverviewDependencies, jobs: readonly Job[]): Unrendered<Overview>['tasks'] {
  const numbers = {
    byStatus: countUnfinished(
      jobs,
      jobs.flatMap((job) => isolated(peer, job, () => [...phasesOfJob(peer, job).values()]) ?? []),
    ),
    waiting: 0,
    running: 0,
    succeeded: 0,
    failed: 0,
    slotsUsed: 0,
    slotsTotal: 0,
    slotsFree: 0,
    unconfirmed: 0,
  };
  for (const job of jobs) {
    const { counts } = job;
    const unconfirmed = isolated(peer, job, () => unconfirmedAttempts(peer, job).length) ?? 0;
    numbers.unconfirmed += unconfirmed;
    numbers.waiting += counts.waiting;
    numbers.running += liveCount(counts) - unconfirmed;
    numbers.succeeded += counts.succeeded;
    numbers.failed += counts.failed + counts['timed-out'];
  }
  const swarm = swarmFacts(peer);
  for (const { id } of peer.membership.members()) {
    const { presence, slotsUsed, slotsOffered } = machineFacts(peer, id, swarm);
    numbers.slotsUsed += slotsUsed;
    numbers.slotsTotal += Math.max(slotsUsed, presence === 'online' ? (slotsOffered ?? 0) : 0);
  }
  for (const { slotsFree } of availableWorkers(peer)) numbers.slotsFree += slotsFree;
  return numbers;
}

function countLocks(peer: OverviewDependencies): Unrendered<Overview>['locks'] {
  const locks = peer.replica.state().locks.list();
  return {
    held: locks.filter((lock) => lock.holders.length > 0).length,
    waiting: locks.reduce((sum, lock) => sum + waitersOf(lock).length, 0),
  };
}

/** Explains why work is waiting although machines have free slots; empty otherwise. */
function explainIdleSlots(peer: OverviewDependencies, jobs: readonly Job[]): Text {
  const idle = availableWorkers(peer).filter(({ slotsFree }) => slotsFree > 0);
  if (idle.length === 0) return '';
  for (const job of jobs) {
    const why = isolated(peer, job, () => whyWaiting(peer, job)) ?? '';
    if (why === '') continue;
    if (idle.length > 1) return msg('swarm.machinesIdle', { count: idle.length, job: job.id, why });
    return msg('swarm.machineIdle', {
      name: nodeRef(peer.membership, idle[0]?.node ?? peer.self).name,
      job: job.id,
      why,
    });
  }
  return '';
}

/** Reports a lost majority as a finding of `skein doctor`. */
export const majorityFindings = ({
  state,
  message,
}: Pick<Unrendered<Overview>, 'state' | 'message'>): readonly Unrendered<Finding>[] =>
  state === 'no-quorum'
    ? [
        {
          about: 'swarm',
          state: 'bad',
          text: message,
          next: msg('swarm.turnOnOrRecover'),
        },
      ]
    : [];
