import { describeSettings } from '../../../shared/contract/describe-change.ts';
import type { Policy, PolicyChange, MachineLinks } from '../../../shared/contract/peers.ts';
import { parseSavedJobEntry } from '../../../shared/domain/accept-limits.ts';
import { unwrapResult, failureError } from '../../../shared/domain/failure.ts';
import { nodeId, wallTime, type NodeId } from '../../../shared/domain/ids.ts';
import { parseTag, tagsMax } from '../../../shared/domain/machine-attributes.ts';
import type { AcceptPolicy } from '../../../shared/domain/member.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { Call, SkeinServices } from '../../api/service-interfaces.ts';
import { nextSwarm, type OwnerPolicy } from '../../formats/owner-policy.ts';
import type { Clock } from '../../ports/clock.ts';
import type { ChangeNotifier } from '../common/live-view.ts';
import { nodeRef, resolveMember } from '../common/name-resolution.ts';
import { requirePeer, type PeerHolder } from '../common/peer-holder.ts';
import { provenanceOf } from '../common/provenance.ts';
import { formatUnavailability } from '../common/unavailability.ts';
import { pinMachine } from '../consensus/coordinator-pins.ts';
import type { DeclineJob } from '../jobs/change-job.ts';
import type { ProgramQueries } from '../programs/program-queries.ts';
import type { SandboxPolicy } from '../jobs/run/admit/sandbox-policy.ts';
import type { TaskExecutor } from '../jobs/run/task-executor.ts';
import type { LoadQueries } from '../load/load-queries.ts';
import type { ProgramRegistry } from '../programs/program-registry.ts';
import type { AttributePublisher } from '../replica/attribute-publisher.ts';
import type { SessionManager } from '../replica/session-manager.ts';
import { applyAcceptLimitsChange, normalizeAllowList, standingAnswers } from './accept-limits.ts';
import type { ActivityFeed } from './activity-feed.ts';
import { prepareConsent } from './full-rights.ts';
import { listAllowableSavedJobs, listAllowedSavedJobs, resolveAllowedCommands } from './allowed-saved-jobs.ts';
import {
  applyOwnerDecision,
  declinedJobs,
  pendingApprovals,
  withDeclinedJob,
  type QuestionDependencies,
} from './owner-approval.ts';
import { effectivePolicy, latestList, type PolicyFile, type PolicyUpdate } from './owner-policy.ts';
import type { HintExchange } from './peer-hints.ts';
import { peersView, type PeersViewDependencies } from './peers-view.ts';
import { rebasePolicyChange } from './rebase-policy-change.ts';
import type { SharingMonitor } from './sharing-monitor.ts';

type PeersFrame = Awaited<ReturnType<SkeinServices['peers']['list']>>;

export interface PeersDependencies extends PeersViewDependencies {
  readonly programs: ProgramRegistry;
  readonly programQueries: ProgramQueries;
  readonly loadQueries: LoadQueries;
  readonly queryLinks: () => Promise<MachineLinks[]>;
}

/** The `peers` API: the swarm's members, their reachability and round-trip times. */
export function createPeersService(
  holder: PeerHolder<PeersDependencies>,
  changes: ChangeNotifier,
): SkeinServices['peers'] {
  const currentFrame = async (): Promise<PeersFrame> => {
    const peer = holder.current;
    return {
      sequence: changes.sequence,
      provenance: provenanceOf(peer),
      view: peer === null ? { peers: [], versions: null } : await peersView(peer),
    };
  };
  return {
    list: async () => currentFrame(),
    watch: (call) => changes.watch(currentFrame, call.signal),
    ping: async ({ id }) => {
      const peer = requirePeer(holder);
      const node = unwrapResult(resolveMember(peer.membership, id));
      return { rttMs: node === peer.self ? 0 : unwrapResult(await peer.network.ping(node)) };
    },
    connect: async ({ address }) => {
      const peer = requirePeer(holder);
      return nodeRef(peer.membership, unwrapResult(await peer.network.connect(address)));
    },
    loads: async ({ machines, minutes, step }) => {
      const { membership, loadQueries } = requirePeer(holder);
      const nodes =
        machines?.map((machine) => unwrapResult(resolveMember(membership, machine))) ??
        membership.members().map(({ id }) => id);
      const answers = await loadQueries.ask(nodes, { minutes, step });
      return {
        machines: answers.map((answer, at) => ({ ...nodeRef(membership, nodes[at] ?? holder.self), ...answer })),
      };
    },
    links: async () => ({ machines: await requirePeer(holder).queryLinks() }),
    knownPrograms: async () => requirePeer(holder).programs.describe(),
    programs: async ({ id, programs }) => {
      const peer = requirePeer(holder);
      const node = unwrapResult(resolveMember(peer.membership, id));
      const answers = programs.map(async (program) => ({
        program,
        ...((await peer.programQueries.askVersions(program, [node])).get(node) ?? { has: null, version: null }),
      }));
      return { programs: await Promise.all(answers) };
    },
    pin: async ({ id, pin }) => {
      const peer = requirePeer(holder);
      await pinMachine(peer, unwrapResult(resolveMember(peer.membership, id)), pin);
      return { pin };
    },
    wake: async ({ id }) => {
      const peer = requirePeer(holder);
      const callers = await peer.waker.wake(unwrapResult(resolveMember(peer.membership, id)));
      return { by: callers.map((caller) => nodeRef(peer.membership, caller)) };
    },
    closest: async ({ key }) => {
      const peer = requirePeer(holder);
      const found = await peer.network.closestPeers(Buffer.from(key, 'utf8'));
      return {
        keyHash: found.keyHash,
        peers: found.peers.map((near) => ({ ...nodeRef(peer.membership, near.id), commonBits: near.commonBits })),
      };
    },
  };
}

export interface PolicyDependencies extends QuestionDependencies {
  readonly sessionManager: SessionManager;
  readonly attributePublisher: AttributePublisher;
  readonly executor: TaskExecutor;
  readonly hints: HintExchange;
  readonly activity: ActivityFeed;
}

export interface PolicyServiceOptions {
  readonly holder: PeerHolder<PolicyDependencies>;
  readonly policy: PolicyFile;
  readonly sandboxPolicy: Pick<SandboxPolicy, 'isOn' | 'turnOnByDefault'>;
  readonly sharing: Pick<SharingMonitor, 'refresh' | 'onChange' | 'check'>;
  readonly changes: ChangeNotifier;
  readonly clock: Clock;
}

/** The `policy` API: the owner's settings for this machine. `declineJob` keeps a job away, whatever else they change. */
export function createPolicyService(
  options: PolicyServiceOptions,
): SkeinServices['policy'] & { readonly declineJob: DeclineJob } {
  const { holder, policy, sandboxPolicy, sharing, changes, clock } = options;
  const swarm = (): string => holder.current?.membership.swarm ?? nextSwarm;
  const isNoFormerMember = (id: NodeId): boolean => holder.current?.membership.formerMember(id) === undefined;
  const policyView = async (): Promise<Policy> => {
    const { accepts, limits, slots, when, wakes, staysAwake, keepBytes, filesPerSecond, tags } = policy.current;
    const { paused } = effectivePolicy(policy.current, clock.wall());
    return {
      accepts: accepts.from === 'listed' ? { from: 'listed', members: [...accepts.members] } : accepts,
      lastListed: latestList(policy.current)?.filter(isNoFormerMember),
      sandboxed: sandboxPolicy.isOn,
      fullRights: policy.current.fullRights.filter(isNoFormerMember),
      only: [...limits.only],
      saved: await listAllowedSavedJobs(holder.current, limits),
      asks: limits.asks,
      answers: standingAnswers(limits, holder.current),
      declined: holder.current === null ? [] : declinedJobs(holder.current, limits),
      cores: limits.cores ?? null,
      memoryBytes: limits.memoryBytes ?? null,
      slots,
      when: { ...when },
      wakes,
      staysAwake,
      paused,
      keepBytes,
      filesPerSecond,
      tags: [...tags],
      management: policy.current.managedBy === swarm(),
    };
  };
  const applyChange = async (change: PolicyUpdate, what: Text, isRemote = false): Promise<Policy> => {
    await policy.set(change, isRemote);
    await sharing.refresh();
    // `ManagedMachine` reports an admin's change, under the admin's name.
    announce(isRemote ? null : what);
    void holder.current?.attributePublisher.publish();
    return policyView();
  };
  // The policy is already enforced here; announcing it only saves the others useless assignments.
  const announce = (what: Text | null): void => {
    changes.changed();
    void holder.current?.sessionManager.announceCapacity();
    holder.current?.jobs.logs.announce();
    holder.current?.hints.announceReport();
    if (what !== null) holder.current?.activity.record('policy', what);
  };
  sharing.onChange((rest) => {
    holder.current?.executor.updateSuspension();
    announce(
      rest === null
        ? msg('swarm.availableAgain')
        : msg('swarm.unavailable', { reason: formatUnavailability(rest, clock.wall()) }),
    );
  });
  // A machine may sleep through the end of its pause, so the wall clock is polled.
  const pausePollMs = 60_000;
  let cancelPoll = (): void => undefined;
  const awaitPauseEnd = (): void => {
    cancelPoll();
    const until = policy.current.paused?.until ?? null;
    if (until === null) return;
    const leftMs = until - clock.wall();
    cancelPoll = clock.setTimer(Math.max(0, Math.min(leftMs, pausePollMs)), () => {
      if (clock.wall() < until) return awaitPauseEnd();
      // The pause ends by the clock even if the policy file cannot be written.
      applyChange({ paused: null }, msg('swarm.pauseEnded')).catch(() => announce(msg('swarm.pauseEnded')));
    });
  };
  awaitPauseEnd();
  const paused = async (pause: OwnerPolicy['paused'], what: Text, call: Call): Promise<Policy> => {
    const answer = await applyChange({ paused: pause }, what, call.isRemote);
    awaitPauseEnd();
    return answer;
  };
  /** Returns the allowed commands of the saved jobs in the allow list. */
  const commandsFor = async (
    only: readonly string[] | undefined,
    anew: Parameters<typeof resolveAllowedCommands>[3] = [],
  ): ReturnType<typeof resolveAllowedCommands> => {
    const { limits } = policy.current;
    const choices = only === undefined ? limits.only : normalizeAllowList(only);
    if (!choices.some((choice) => parseSavedJobEntry(choice) !== null)) return [];
    return resolveAllowedCommands(requirePeer(holder), limits, choices, anew);
  };
  const toStored = async (input: PolicyChange, isRemote: boolean): Promise<Partial<OwnerPolicy>> => {
    const { accepts, slots, when, wakes, staysAwake, keepBytes, filesPerSecond, tags, anew, ...limited } = input;
    const { management = accepts?.from === 'nobody' && !isRemote ? false : undefined } = input;
    if (isRemote && (input.only ?? anew ?? input.fullRights ?? management) !== undefined)
      throw failureError('not-authorised', msg('swarm.onlyLocally'));
    if (slots !== undefined && !Number.isInteger(slots)) throw failureError('bad-input', msg('swarm.slotsNotInteger'));
    if (when !== undefined) await sharing.check(when);
    const accepted = accepts === undefined ? undefined : resolveAcceptPolicy(holder, accepts);
    const saved = limited.only === undefined && anew === undefined ? undefined : await commandsFor(limited.only, anew);
    const limits = applyAcceptLimitsChange(policy.current.limits, { ...limited, saved });
    const parsedTags = tags === undefined ? undefined : parseTags(tags);
    const named = input.fullRights && resolveMembers(requirePeer(holder), input.fullRights);
    // This may turn the sandbox on, so it comes after everything that can refuse the change.
    const fullRights = await prepareConsent(policy.current, { accepts: accepted, fullRights: named }, sandboxPolicy);
    return {
      fullRights,
      ...(accepted === undefined ? {} : { accepts: accepted }),
      ...(limits === null ? {} : { limits }),
      ...(management === undefined ? {} : { managedBy: management ? swarm() : undefined }),
      ...(slots === undefined ? {} : { slots }),
      ...(when === undefined ? {} : { when }),
      ...(wakes === undefined ? {} : { wakes }),
      ...(staysAwake === undefined ? {} : { staysAwake }),
      ...(keepBytes === undefined ? {} : { keepBytes }),
      ...(filesPerSecond === undefined ? {} : { filesPerSecond }),
      ...(parsedTags === undefined ? {} : { tags: parsedTags }),
    };
  };
  return {
    get: async () => policyView(),
    set: (input, { isRemote = false }) =>
      applyChange(
        async () => toStored(rebasePolicyChange(input, await policyView()), isRemote),
        msg('change.byOwner', { settings: describeSettings(input, holder.current?.membership.members() ?? []) }),
        isRemote,
      ),
    pause: async ({ forMs, until = forMs === null ? null : clock.wall() + forMs }, call) =>
      paused({ until: until === null ? null : wallTime(until) }, msg('swarm.paused'), call),
    drain: async (input, call) => {
      const forMs = input?.forMs;
      const { executor } = requirePeer(holder);
      const { until: earlier } = policy.current.paused ?? { until: 0 };
      const until = forMs === undefined || earlier === null ? null : wallTime(Math.max(earlier, clock.wall() + forMs));
      await paused({ until }, msg('swarm.paused'), call);
      const moving = executor.moveTasks(msg('run.drained'));
      const withState = moving.flatMap(({ key, spec }) => (spec.state === undefined ? [] : `${key.job}.${key.index}`));
      return { moving: moving.length, withState, paused: { until } };
    },
    resume: async (call) => paused(null, msg('swarm.resumed'), call),
    offers: async () => listAllowableSavedJobs(requirePeer(holder)),
    running: async () => holder.current?.executor.hostedTasks ?? [],
    questions: async () =>
      holder.current === null ? [] : pendingApprovals(holder.current, policy.current, clock.wall()),
    answer: (decision) =>
      applyChange(
        async () => ({ limits: applyOwnerDecision(requirePeer(holder), policy.current, decision, clock.wall()) }),
        msg('swarm.ownerAnswered', { answer: decision.yes ? 'yes' : 'no', job: decision.job }),
      ),
    declineJob: async (job) => {
      await applyChange(
        async () => ({ limits: withDeclinedJob(requirePeer(holder), policy.current.limits, job) }),
        msg('swarm.ownerAnswered', { answer: 'no', job: job.id }),
      );
    },
  };
}

function parseTags(input: readonly string[]): readonly string[] {
  const tags = [...new Set(input.map((tag) => unwrapResult(parseTag(tag))))].sort();
  if (tags.length <= tagsMax) return tags;
  throw failureError('limit-reached', msg('swarm.tooManyTags', { max: tagsMax }), msg('jobFile.omitFields'));
}

function resolveAcceptPolicy({ current }: PeerHolder<PolicyDependencies>, accepts: Policy['accepts']): AcceptPolicy {
  if (accepts.from !== 'listed') return accepts;
  const members = current === null ? accepts.members.map(nodeId) : resolveMembers(current, accepts.members);
  return { from: 'listed', members };
}

/** Members may be given by name, but their ids are stored, so that nobody gains access by taking over a name. */
function resolveMembers({ membership }: PolicyDependencies, members: readonly string[]): NodeId[] {
  // The UI sends back the stored list, which may include machines that have since been removed.
  return members
    .filter((member) => membership.formerMember(nodeId(member)) === undefined)
    .map((member) => unwrapResult(resolveMember(membership, member)));
}
