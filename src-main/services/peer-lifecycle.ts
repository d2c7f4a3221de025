import { existsSync } from 'node:fs';
import {
  FailureError,
  fail,
  toFailure,
  toResult,
  ok,
  unwrapResult,
  failureError,
  type Failure,
  type Result,
} from '../../shared/domain/failure.ts';
import type { Invitation } from '../../shared/contract/swarm.ts';
import type { NodeId } from '../../shared/domain/ids.ts';
import type { Role } from '../../shared/domain/member.ts';
import { sentences, type Text } from '../../shared/language/message.ts';
import { msg } from '../../shared/language/msg.ts';
import type { MembershipSet } from '../swarm/membership-set.ts';
import type { WordComparison } from '../swarm/pairing-protocol.ts';
import { resolveMember } from './common/name-resolution.ts';
import { selfRemoved } from './common/member-removal.ts';
import { requirePeer, type PeerHolder } from './common/peer-holder.ts';
import type { RunningPeer } from './running-peer.ts';
import type { InviteParameters, MembershipControl } from './swarm/swarm-service.ts';
import { closeMembership, type CloseMembershipOptions } from './swarm/close-membership.ts';
import { MachineName, type MachineNameOptions } from './swarm/machine-name.ts';
import {
  announceShutdown,
  announceSleep,
  announceWaking,
  departForGood,
  type DepartureOptions,
} from './swarm/peer-departure.ts';
import { lastArchivedMembership } from './swarm/membership-archive.ts';
import type { SwarmHome } from './common/home-paths.ts';
import { unfinishedJobs } from './swarm/start-over.ts';

export interface PeerOpening {
  readonly membership: MembershipSet;
  readonly home: SwarmHome;
  /** Whether to write the first snapshot and the membership; otherwise both are read from disk. */
  readonly founding: boolean;
  /** Why the journal on disk must not be used, in which case the machine starts afresh as a new voter. Otherwise null. */
  readonly suspect: Failure | null;
}

export interface OpenedPeer {
  readonly peer: RunningPeer;
}

/** The membership that another machine has granted to this one. */
export interface GrantedMembership {
  readonly membership: MembershipSet;
  readonly addresses: readonly string[];
  readonly role: Role;
  readonly words: readonly string[];
}

interface JoinSteps {
  readonly signal: AbortSignal;
  readonly onWords: (shown: WordComparison) => void;
  readonly enter: (granted: GrantedMembership) => Promise<Result<null>>;
}

export interface PeerLifecycleOptions
  extends MachineNameOptions, DepartureOptions, CloseMembershipOptions<RunningPeer> {
  saveMembership(membership: MembershipSet): Promise<Result<void>>;
  foundMembership(name: string): Result<MembershipSet>;
  join(link: string, steps: JoinSteps): Promise<Result<GrantedMembership>>;
  rememberAddresses(addresses: readonly string[]): Promise<void>;
  open(opening: PeerOpening): Promise<OpenedPeer>;
  invite(opened: OpenedPeer, request: InviteParameters): Promise<Result<Invitation>>;
  closeInvitations(): Promise<void>;
}

interface ArchiveOptions {
  readonly withKey?: boolean;
  readonly pausePlans?: boolean;
  /** Runs when the peer has stopped, before anything is archived. */
  readonly onStopped?: () => Promise<void>;
}

/** Starts and stops this machine's peer as it founds, joins and leaves swarms within one process. */
export class PeerLifecycle implements PeerHolder<RunningPeer>, MembershipControl {
  readonly self: NodeId;
  readonly #options: PeerLifecycleOptions;
  readonly #name: MachineName;
  #opened: OpenedPeer | null = null;
  #replaced = new AbortController();
  /** Founding, joining and leaving are mutually exclusive. */
  #busy = false;
  /** A removed machine already shows as being in no swarm while it cleans up, so joining again waits for this. */
  #removing: Promise<void> | null = null;
  #stopWatching: (() => void) | null = null;
  /** Set when a restart failed half-way: the peer still shows its last state, but all its components have stopped. */
  #ended = false;
  #removal: Failure | null = null;

  constructor(options: PeerLifecycleOptions) {
    this.self = options.self;
    this.#options = options;
    this.#name = new MachineName(options);
  }

  /** This machine's name in its swarm, or the one that it takes into the next. Undefined if it has never had one. */
  get name(): string | undefined {
    return this.#name.get(this.current?.membership);
  }

  nameSelf(name: string): Promise<void> {
    return this.#name.choose(name);
  }

  get current(): RunningPeer | null {
    return this.#opened?.peer ?? null;
  }

  get removal(): Failure | null {
    const removal = this.#removal;
    if (removal === null || this.#busy) return removal;
    const { notice } = this.#options.cleanup;
    return notice === '' ? removal : { ...removal, message: sentences(removal.message, notice) };
  }

  get replaced(): AbortSignal {
    return this.#replaced.signal;
  }

  /** Starts the peer for the membership on disk, if there is one. */
  async resume(): Promise<void> {
    const membership = unwrapResult(await this.#options.openMembership(this.#options.home.root));
    if (membership === null) return this.#loadLastMembership();
    if (membership.isMember(this.self)) await this.#open(membership, false);
    // Checked after opening, because the revocation can arrive with the first connection.
    if (!membership.isMember(this.self)) await this.#handleRemoval(membership);
  }

  async #loadLastMembership(): Promise<void> {
    await this.#completeDeparture();
    await this.#name.loadChosen();
    const folder = await lastArchivedMembership(this.#options.home);
    // A journal is left if the membership file was moved aside by hand.
    await this.#options.bindPermissions(null, folder !== null || existsSync(this.#options.home.journal));
    const last = folder === null ? null : await this.#options.openMembership(folder);
    if (last?.ok !== true || last.value === null) return;
    this.#removal = selfRemoved(last.value, this.self);
    this.#name.fallBackTo(last.value);
  }

  /** Goes on with a departure that a crash has interrupted. The node starts even if that fails. */
  async #completeDeparture(): Promise<void> {
    const { cleanup, logger } = this.#options;
    await cleanup.load();
    if (cleanup.begunAt === null) return;
    await this.#exclusively(() => this.#archive()).catch((error: unknown) =>
      logger.error('could not archive the files of the former swarm', { reason: String(error) }),
    );
  }

  /** Notifies the swarm immediately that this machine is about to sleep or has woken up. Resolves when it may sleep. */
  async reportSleep(aboutToSleep: boolean): Promise<void> {
    const peer = this.current;
    if (peer === null) return;
    if (aboutToSleep) await announceSleep(this.#options, peer);
    else announceWaking(peer);
  }

  async stop(): Promise<void> {
    await this.#removing;
    await this.#options.closeInvitations();
    if (this.current !== null) await announceShutdown(this.#options, this.current);
    await this.#close();
  }

  /**
   * Stops the peer and restarts it from disk, or from scratch if `suspect` is given. Until the new peer runs, the old
   * one keeps showing its last state. Returns the failure if it could not be started.
   */
  async restart(suspect: Failure | null): Promise<Result<null>> {
    try {
      return await this.#exclusively(async () => {
        const peer = this.current;
        if (peer === null) return ok(null);
        await this.#options.closeInvitations();
        this.#stopWatching?.();
        if (!this.#ended) await peer.stop();
        this.#ended = true;
        await this.#open(peer.membership, false, suspect);
        this.#endSubscriptions();
        return ok(null);
      });
    } catch (error) {
      if (error instanceof FailureError) return { ok: false, failure: error.failure };
      return fail('internal', error instanceof Error ? error.message : String(error));
    }
  }

  found(name: string): Promise<RunningPeer> {
    return this.#exclusively(async () => {
      const membership = unwrapResult(this.#options.foundMembership(name));
      await this.#archive();
      return this.#open(membership, true);
    });
  }

  join(
    link: string,
    signal: AbortSignal,
    onWords: (shown: WordComparison) => void,
  ): Promise<{ peer: RunningPeer; role: Role; words: readonly string[] }> {
    return this.#exclusively(async () => {
      const enter: JoinSteps['enter'] = (granted) => toResult(() => this.#adoptMembership(granted).then(() => null));
      const { role, words } = unwrapResult(await this.#options.join(link, { signal, onWords, enter }));
      return { peer: requirePeer(this), role, words };
    });
  }

  /** Joins with a membership that was granted without an invitation link. A machine that is alone in its swarm leaves that. */
  async enter(granted: GrantedMembership): Promise<Result<null>> {
    try {
      return await this.#exclusively(async () => {
        await this.#options.closeInvitations();
        if ((this.current?.membership.members().length ?? 0) > 1)
          return fail('already-exists', msg('node.alreadyInSwarm'));
        await this.#adoptMembership(granted);
        return ok(null);
      });
    } catch (error) {
      return { ok: false, failure: toFailure(error) };
    }
  }

  async #adoptMembership({ membership, addresses }: GrantedMembership): Promise<RunningPeer> {
    await this.#archive();
    await this.#options.rememberAddresses(addresses);
    unwrapResult(await this.#options.saveMembership(membership));
    return this.#open(membership, false);
  }

  async invite(request: InviteParameters): Promise<Result<Invitation>> {
    if (this.#opened === null) return fail('not-a-member', msg('node.notInSwarm'));
    return this.#options.invite(this.#opened, request);
  }

  async leave(): Promise<Text> {
    await this.#exclusively(() => this.#leave());
    return this.#options.cleanup.notice;
  }

  refound(name: string): Promise<RunningPeer> {
    return this.#exclusively(async () => {
      const membership = unwrapResult(this.#options.foundMembership(name));
      await this.#leave({ pausePlans: false });
      return this.#open(membership, true);
    });
  }

  async #leave(options: ArchiveOptions = {}): Promise<void> {
    const peer = this.current;
    if (peer === null) return;
    await this.#options.closeInvitations();
    if (peer.membership.members().length > 1) {
      this.#stopWatching?.();
      await departForGood(this.#options, peer);
    }
    await this.#archive(options);
  }

  /**
   * Discards the key and membership of a machine that is a copy of another. Notifies nobody, so that the original stays
   * a member. The node must be restarted afterwards.
   */
  renew(onStopped: () => Promise<void>): Promise<void> {
    return this.#exclusively(async () => {
      await this.#options.closeInvitations();
      await this.#archive({ withKey: true, onStopped });
    });
  }

  revoke(member: string, reason: string): Result<null> {
    const peer = this.current;
    if (peer === null) return fail('not-a-member', msg('node.notInSwarm'));
    const found = resolveMember(peer.membership, member);
    return found.ok ? this.#options.revoke(peer.membership, found.value, reason) : found;
  }

  async #open(membership: MembershipSet, founding: boolean, suspect: Failure | null = null): Promise<RunningPeer> {
    await this.#options.cleanup.end();
    await this.#options.bindPermissions(membership.swarm);
    const opened = await this.#options.open({ membership, home: this.#options.home, founding, suspect });
    this.#opened = opened;
    this.#ended = false;
    this.#removal = null;
    this.#stopWatching = membership.onChange(() => {
      if (!membership.isMember(this.self))
        this.#removing ??= this.#handleRemoval(membership).finally(() => (this.#removing = null));
    });
    this.#options.changes.changed();
    return opened.peer;
  }

  /** Called when an admin's revocation of this machine arrives; stops participating immediately. */
  async #handleRemoval(membership: MembershipSet): Promise<void> {
    this.#removal = selfRemoved(membership, this.self);
    this.#name.fallBackTo(membership);
    this.#options.logger.warn('this machine was removed from its swarm');
    try {
      await this.#exclusively(async () => {
        await this.#options.closeInvitations();
        await this.#archive();
      });
    } catch (error) {
      this.#options.logger.error('could not archive the files of the former swarm', { reason: String(error) });
    }
    this.#endSubscriptions();
  }

  /** Subscribers move on to the current peer, or fail if there is none. */
  #endSubscriptions(): void {
    const before = this.#replaced;
    this.#replaced = new AbortController();
    before.abort();
  }

  /** Stops the peer, if there is one, and puts away what belonged to its swarm. */
  async #archive({ withKey = false, pausePlans = true, onStopped }: ArchiveOptions = {}): Promise<void> {
    const peer = this.current;
    // Otherwise a watched folder could submit another job while the peer stops.
    await peer?.plans.stop();
    const unfinished = peer && unfinishedJobs(peer);
    this.#name.keepFrom(peer?.membership);
    await this.#close();
    // Otherwise a service or a consumer would wait, and serve the next swarm after a restart.
    this.#endSubscriptions();
    await onStopped?.();
    await closeMembership(this.#options, { peer, unfinished, withKey, pausePlans });
  }

  async #close(): Promise<void> {
    const peer = this.current;
    this.#stopWatching?.();
    this.#opened = null;
    if (!this.#ended) await peer?.stop();
    this.#ended = false;
    this.#options.changes.changed();
  }

  async #exclusively<Value>(work: () => Promise<Value>): Promise<Value> {
    if (this.#removing !== null) await this.#removing;
    if (this.#busy) throw failureError('precondition-failed', msg('node.joiningOrLeaving'), msg('node.retrySoon'));
    this.#busy = true;
    try {
      return await work();
    } finally {
      this.#busy = false;
    }
  }
}
