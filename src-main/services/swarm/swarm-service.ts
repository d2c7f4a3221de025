import { setImmediate } from 'node:timers/promises';
import {
  FailureError,
  unwrapResult,
  failureError,
  usageError,
  toResult,
  type Result,
} from '../../../shared/domain/failure.ts';
import { nodeId, type NodeId } from '../../../shared/domain/ids.ts';
import type { Role } from '../../../shared/domain/member.ts';
import type { Invitation, JoinEvent, NearbyMachine } from '../../../shared/contract/swarm.ts';
import { runsTasks } from '../../../shared/domain/member.ts';
import { joined, sentences, type Text, type Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { SkeinServices } from '../../api/service-interfaces.ts';
import type { Clock } from '../../ports/clock.ts';
import type { NetworkProbe } from '../../ports/network-probe.ts';
import { findIntactLink } from '../../swarm/invitation-link-codec.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import type { WordComparison } from '../../swarm/pairing-protocol.ts';
import { isDisplayName, nameCharsMax } from '../../swarm/signed-records.ts';
import type { ChangeNotifier } from '../common/live-view.ts';
import { resolveMember, listedJobs } from '../common/name-resolution.ts';
import { prepareRemoval, type RemovingPeer } from '../consensus/prepare-removal.ts';
import type { PeerRpc } from '../common/peer-rpc.ts';
import type { CloneDetector } from '../doctor/clone-detector.ts';
import type { ReachabilityProbe } from '../doctor/reachability-probe.ts';
import { handOverCopies, handOverForGood, type HandoverParts } from '../jobs/handover.ts';
import { jobFindings } from '../jobs/views/job-diagnostics.ts';
import { majorityFindings, buildOverview, type LocalNodeInfo, type OverviewDependencies } from './overview-view.ts';
import { rightsView } from './full-rights.ts';
import { pendingApprovals } from './owner-approval.ts';
import type { PairingRequests } from './pairing-requests.ts';
import type { PolicyFile } from './owner-policy.ts';
import type { OnlyCopyEvidence } from './possible-only-copies.ts';
import { askToHandOver } from './removal-handover.ts';
import { versionsView } from './version-messages.ts';
import { provenanceOf } from '../common/provenance.ts';
import { createDoctor } from '../doctor/doctor.ts';
import { describeFilesOnDemand, filesOnDemandFinding } from '../doctor/files-on-demand.ts';
import { sandboxFindings, unusableProgramFinding } from '../doctor/sandbox-findings.ts';
import type { MachineViews } from '../files/view/machine-views.ts';
import type { SandboxPolicy } from '../jobs/run/admit/sandbox-policy.ts';
import { createRecoveryService } from '../recovery/recovery-service.ts';
import { requirePeer, type PeerHolder } from '../common/peer-holder.ts';
import type { JobSecrets } from '../jobs/variables/job-secrets.ts';

export interface InviteParameters {
  readonly role: Role;
  readonly ttlMs: number;
  readonly autoApprove: boolean;
  readonly machines: number;
}

export interface SwarmDependencies
  extends OverviewDependencies, Omit<HandoverParts, 'hints'>, OnlyCopyEvidence, Omit<RemovingPeer, 'recovery'> {
  readonly jobSecrets: Pick<JobSecrets, 'specOrFetch'>;
  readonly reachabilityProbe: ReachabilityProbe;
  readonly cloneDetector: Pick<CloneDetector, 'reports' | 'keepKey'>;
  readonly rpc: PeerRpc;
  readonly departedAt: number | null;
}

/** The operations by which a machine enters and leaves a swarm. Each ends with either a running peer or none. */
export interface MembershipControl {
  /** Sets the name that this machine takes into its next swarm. */
  nameSelf(name: string): Promise<void>;
  /** Fails with `already-exists` while this machine is in a swarm. */
  found(name: string): Promise<{ readonly membership: MembershipSet }>;
  join(
    link: string,
    signal: AbortSignal,
    onWords: (shown: WordComparison) => void,
  ): Promise<{
    readonly peer: { readonly membership: MembershipSet; readonly self: NodeId };
    readonly role: Role;
    readonly words: readonly string[];
  }>;
  invite(parameters: InviteParameters): Promise<Result<Invitation>>;
  /** Returns what the user must know about data of other members that is still here; empty if there is none. */
  leave(): Promise<Text>;
  /** Leaves and founds in one step. Schedules go on, since the new swarm has only this machine. */
  refound(name: string): Promise<unknown>;
  /**
   * Archives the membership together with this machine's key, after `onStopped` has run without a peer. The node must be
   * restarted to take part again.
   */
  renew(onStopped: () => Promise<void>): Promise<void>;
  revoke(member: string, reason: string): Result<null>;
}

/** The invitations that this machine has issued. */
export interface IssuedInvitations {
  list(): Invitation[];
  /** Returns false if there is no such invitation. */
  withdraw(id: string): boolean;
}

/** Machines on the local network that could join this swarm, or admit this machine to theirs. */
export interface Neighbours {
  list(): readonly NearbyMachine[];
  /** Starts pairing, and returns the id of the request that both machines then show. */
  meet(id: NodeId, join?: boolean): Promise<Result<string>>;
  meetAt(host: string, join?: boolean): Promise<Result<string>>;
}

export interface SwarmServiceOptions {
  readonly holder: PeerHolder<SwarmDependencies>;
  readonly membershipControl: MembershipControl;
  readonly invitations: IssuedInvitations;
  readonly requests: PairingRequests;
  readonly neighbours: Neighbours;
  readonly probe: NetworkProbe;
  readonly changes: ChangeNotifier;
  readonly policy: Pick<PolicyFile, 'current' | 'set'>;
  readonly sandboxPolicy: Pick<SandboxPolicy, 'isOn' | 'state' | 'unusablePrograms'>;
  readonly machineViews: Pick<MachineViews, 'flaw' | 'test'>;
  readonly clock: Clock;
  readonly facts: () => LocalNodeInfo;
  /** Describes the mail that stays on this machine when it leaves. */
  readonly mailNotice: () => Text;
  /** Takes a cloned machine's mail out of use, and says where it is. */
  readonly setMailAside: () => Promise<Text>;
  /** Stops this node and restarts it from its home. */
  readonly startAgain: () => void;
}

/** The `swarm` API: founding, inviting, joining, leaving, and the overview. */
export function createSwarmService({
  mailNotice,
  setMailAside,
  holder,
  membershipControl,
  invitations,
  requests,
  neighbours,
  probe,
  changes,
  policy,
  sandboxPolicy,
  machineViews,
  clock,
  facts,
  startAgain,
}: SwarmServiceOptions): Omit<SkeinServices['swarm'], 'startOver'> {
  const isWorker = (): boolean => runsTasks(holder.current?.membership.member(holder.self)?.role ?? 'worker');
  const overview = (): Awaited<ReturnType<SkeinServices['swarm']['overview']>> => ({
    sequence: changes.sequence,
    provenance: provenanceOf(holder.current),
    view: {
      ...buildOverview(holder, facts()),
      rights: isWorker()
        ? rightsView(policy.current, sandboxPolicy.isOn, holder.current?.membership.members() ?? [])
        : undefined,
      filesOnDemand:
        isWorker() && machineViews.flaw !== undefined
          ? describeFilesOnDemand(machineViews.flaw, policy.current.limits)
          : undefined,
      requests: requests.list(),
      endedRequests: requests.ended(),
      nearby: [...neighbours.list()],
      questions: holder.current === null ? [] : pendingApprovals(holder.current, policy.current, clock.wall()),
      taskQuestions: holder.current?.taskQuestions.open() ?? [],
    },
  });
  const requireNone = (): void => {
    const { current } = holder;
    if (current === null) return;
    const { name } = current.membership.genesis;
    throw failureError('already-exists', msg('swarm.alreadyMember', { name }), msg('swarm.leaveFirst'));
  };
  return {
    ...createRecoveryService(holder),
    ...createDoctor({
      holder,
      probe,
      nearby: () => neighbours.list(),
      versions: (peer) => versionsView(peer)?.words ?? '',
      testWorker: async () => {
        if (!isWorker()) return [];
        const [viewFlaw, sandbox] = await Promise.all([
          machineViews.test(),
          sandboxPolicy.isOn ? sandboxPolicy.state() : null,
        ]);
        return [
          filesOnDemandFinding(describeFilesOnDemand(viewFlaw, policy.current.limits)),
          ...sandboxFindings(sandbox),
        ];
      },
      otherFindings: (peer) => [
        ...majorityFindings(overview().view),
        ...jobFindings(peer),
        ...sandboxPolicy.unusablePrograms.map(unusableProgramFinding),
      ],
    }),
    overview: async () => overview(),
    watch: (call) => changes.watch(overview, call.signal),
    nameSelf: async (input) => {
      requireNone();
      const name = input.name.trim();
      if (!isDisplayName(name))
        throw usageError(msg('swarm.invalidName', { max: nameCharsMax }), msg('swarm.chooseOtherName'));
      await membershipControl.nameSelf(name);
      return { name };
    },
    create: async ({ name }) => {
      requireNone();
      const peer = await membershipControl.found(name);
      return { id: peer.membership.swarm, name: peer.membership.genesis.name };
    },
    invite: async (input) => {
      requirePeer(holder);
      return unwrapResult(await membershipControl.invite(input));
    },
    invitations: async () => invitations.list(),
    uninvite: async ({ id }) => {
      if (!invitations.withdraw(id))
        throw failureError('not-found', msg('swarm.noSuchInvitation'), msg('swarm.listInvitations'));
      return { withdrawn: true };
    },
    findLink: async ({ text }) => ({ link: findIntactLink(text) }),
    join: ({ link }, call) => {
      requireNone();
      return streamJoinEvents(membershipControl, link, call.signal);
    },
    meet: async ({ id, join }) => ({ request: unwrapResult(await neighbours.meet(nodeId(id), join)) }),
    meetAt: async ({ host, join }) => ({ request: unwrapResult(await neighbours.meetAt(host, join)) }),
    handOver: async ({ signal }) => ({ neededFor: await handOverCopies(requirePeer(holder), clock, signal) }),
    leave: async (input, { signal }) => {
      const peer = requirePeer(holder);
      refuseIfLastAdmin(peer);
      if (input?.force !== true) refuseIfUndelivered(peer);
      if (peer.membership.members().length > 1) await prepareToLeave(peer, signal, input?.force === true);
      const notice = sentences(await membershipControl.leave(), mailNotice());
      return notice === '' ? { left: true } : { left: true, notice };
    },
    renew: async () => {
      let notice: Text = '';
      await membershipControl.renew(async () => {
        notice = await setMailAside();
      });
      startAgain();
      return notice === '' ? { renewed: true } : { renewed: true, notice };
    },
    requests: async () => requests.list(),
    decide: async ({ id, admit, asAdmin, fullRights, force }) => {
      const member = requests.memberOf(id);
      unwrapResult(await requests.decide(id, admit && asAdmin === true ? 'admin' : admit, force));
      // Only now is a joining machine in the swarm to which this permission belongs.
      if (admit && fullRights === true && member !== undefined) {
        // The admission comes first, since it ends the earlier rights of a machine that had left unseen.
        await setImmediate();
        await policy.set(async () => ({ fullRights: [...new Set([...policy.current.fullRights, member])] }));
        changes.changed();
      }
      return { decided: true };
    },
    revoke: async ({ member, reason = '', force = false }, { signal }) => {
      const peer = requirePeer(holder);
      const id = unwrapResult(resolveMember(peer.membership, member));
      if (id === peer.self) throw usageError(msg('swarm.cannotRemoveSelf'), msg('swarm.useLeave'));
      // Anybody else is refused by `revoke`, before any vote has moved.
      const isAdmin = peer.membership.member(peer.self)?.role === 'admin';
      if (isAdmin) await prepareToRemove(peer, id, signal, force);
      unwrapResult(membershipControl.revoke(id, reason));
      return { revoked: true };
    },
  };
}

/** Yields the verification words as soon as both sides know them, then the membership. */
async function* streamJoinEvents(
  membershipControl: MembershipControl,
  link: string,
  signal: AbortSignal,
): AsyncGenerator<Unrendered<JoinEvent>, void, void> {
  const known = Promise.withResolvers<WordComparison>();
  const joining = membershipControl.join(link, signal, known.resolve);
  const compare = await Promise.race([known.promise, joining.then(() => null)]);
  if (compare !== null) yield { type: 'compare', ...compare, words: [...compare.words] };
  const { peer, role, words } = await joining;
  const { swarm: id, genesis } = peer.membership;
  const machine = peer.membership.member(peer.self)?.name;
  yield { type: 'joined', id, name: genesis.name, role, machine, words: [...words] };
}

/** Passes on this machine's files and its vote. Without `force`, throws a failure that names everything that would be lost. */
async function prepareToLeave(peer: SwarmDependencies, signal: AbortSignal, force: boolean): Promise<void> {
  const copied = await toResult(() => handOverForGood(peer, peer.clock, signal, force));
  try {
    // Last, because copying may take so long that the machine would become a voter again.
    const refusal = await prepareRemoval(peer, peer.self, signal);
    const failures = [...(copied.ok ? [] : [copied.failure]), ...(refusal === null || force ? [] : [refusal])];
    const messages = failures.map(({ message }) => message);
    if (failures[0] !== undefined) throw new FailureError({ ...failures[0], message: joined(messages, '\n') });
  } catch (error) {
    peer.replicator.isLeaving = false;
    throw error;
  }
}

/** Has the target's files and vote passed on. Without `force`, throws a failure that names what would be lost. */
async function prepareToRemove(
  peer: SwarmDependencies,
  target: NodeId,
  signal: AbortSignal,
  force: boolean,
): Promise<void> {
  const loss = await askToHandOver(peer, target, signal, force);
  const refusal = await prepareRemoval(peer, target, signal);
  // `--force` overrides both, so the user must hear of both.
  const failures = [refusal, loss].filter((failure) => failure !== null);
  const messages = failures.map(({ message }) => message);
  if (failures[0] !== undefined && !force) throw new FailureError({ ...failures[0], message: joined(messages, '\n') });
}

/** A swarm whose last admin left could never admit anyone again. */
export function refuseIfLastAdmin(peer: Pick<SwarmDependencies, 'self' | 'membership'>): void {
  const others = peer.membership.members().filter((member) => member.id !== peer.self);
  const isAdmin = peer.membership.member(peer.self)?.role === 'admin';
  if (!isAdmin || others.length === 0 || others.some((member) => member.role === 'admin')) return;
  throw failureError('precondition-failed', msg('swarm.onlyAdmin'), msg('swarm.inviteAdminFirst'));
}

/** Throws if results have arrived that cannot be written to their folder, since leaving would discard them. */
function refuseIfUndelivered({ replica, delivery, departedAt }: SwarmDependencies): void {
  // The results of an earlier membership were delivered or given up when it ended, and their records are archived.
  const jobs = listedJobs(replica.state()).filter(({ submittedAt }) => submittedAt > (departedAt ?? -Infinity));
  const blocked = jobs.find(
    ({ id }) => delivery.undelivered(id) > 0 && (delivery.stateOf(id)?.error !== '' || delivery.reasonOf(id) !== null),
  );
  if (blocked === undefined) return;
  const message = msg('status.resultsUndelivered', { id: blocked.id });
  throw failureError('precondition-failed', message, msg('swarm.repairFolderOrForce'));
}
