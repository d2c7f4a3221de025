import type { Failure, Result } from '../../shared/domain/failure.ts';
import type { LockName, SessionId } from '../../shared/domain/ids.ts';
import type { Text } from '../../shared/language/message.ts';
import { msg } from '../../shared/language/msg.ts';
import type { LockOwner } from '../core/locks/commands.ts';
import { isSameClaim, type Lock } from '../core/locks/records.ts';
import { isStandbyClaim, standbyOwner, findLocalHolder, type LocalLockHolder } from '../core/locks/local-handoff.ts';
import type { NodeEvent } from '../core/node/messages.ts';
import type { Command, CommandResult } from '../core/state-machine/command.ts';
import type { SwarmStateView } from '../core/state-machine/state.ts';
import type { Clock } from '../ports/clock.ts';
import {
  isQueuedOrGranted,
  isStandby,
  newClaim,
  type LocalLockQueue,
  type LockClaim,
  type LockClient,
} from './lock-wait-queue.ts';
import { describeLockLoss, type LockEnded } from './describe-lock-loss.ts';

/** A client that requests a lock again within this time is expected to keep doing so. */
export const reacquireWindowMs = 100;
/**
 * The maximum number of standby claims in one wait queue: as many clients as can come and go while the log commits a
 * request.
 */
const standbyClaimsMax = 12;
/**
 * If another machine was among this many most recent holders, it is likely to return, and a standby claim would delay
 * it.
 */
const recentHoldersChecked = 4;
/** How long a try-lock waits for a holder that may only be a standby claim. */
export const tryLockWaitMs = 300;
/** The delay before retrying a command that was refused with `limit-reached`. */
const retryMs = 1_000;

export interface LockClaimsOptions {
  readonly clock: Clock;
  readonly state: () => SwarmStateView;
  /** The session that this machine may currently act under, or null. */
  readonly session: () => SessionId | null;
  /** Proposes a command and calls `answer` when it has been applied or refused, however long that takes. */
  readonly ask: (command: Command, answer: (result: Result<CommandResult>) => void) => void;
  /** Returns an id that no claim of this machine has used before. */
  readonly unique: () => string;
}

/**
 * This machine's claims on exclusive locks. As long as the next waiter is also local (`findLocalHolder`), the lock is handed
 * over without waiting for the log. For clients that lock repeatedly, standby claims are kept in the wait queue until
 * another machine wants the lock. Every use is still a request and a release in the log with its own token, but no
 * client has to wait for them.
 */
export class LockClaims {
  readonly #options: LockClaimsOptions;
  readonly #queues = new Map<LockName, LocalLockQueue>();
  /** Claims whose lock was handed over before their release was committed, with the callbacks that wait for that commit. */
  readonly #uncommittedReleases = new Map<LockOwner, (() => void)[]>();

  constructor(options: LockClaimsOptions) {
    this.#options = options;
  }

  /** Joins the wait queue for `name`, or takes a standby claim. Returns null if there is no valid session. */
  take(name: LockName, user: LockClient): LockClaim | null {
    const session = this.#options.session();
    if (session === null) return null;
    const queue = this.#queueOf(name);
    queue.returns = this.#wasRecentlyUsed(queue) ? Math.min(standbyClaimsMax, queue.returns + 1) : 0;
    const claim = this.#findStandby(queue, session, user) ?? newClaim(name, session, user, this.#newOwner());
    claim.user = user;
    if (!queue.claims.includes(claim)) this.#request(queue, claim, user.wait);
    this.#addStandbys(queue, claim);
    this.#advance(queue);
    if (claim.state === 'in-line') user.waiting(this.#positionOf(claim));
    return claim;
  }

  /**
   * Releases a claim whose client has finished or stopped waiting. Calls `done` once the next waiter, on any machine,
   * can get the lock.
   */
  leave(claim: LockClaim, done: () => void = () => undefined): void {
    const queue = this.#queues.get(claim.name);
    claim.user = null;
    if (queue === undefined || !queue.claims.includes(claim)) return done();
    queue.lastEnd = this.#options.clock.now();
    this.#scheduleCleanup(queue);
    // A request in flight cannot be withdrawn; once queued, it becomes an ordinary standby claim.
    if (claim.state === 'out') this.#forget(queue, claim);
    if (claim.state === 'out' || claim.state === 'asked') return done();
    let isNotified = false;
    const notify = (): void => {
      if (!isNotified) done();
      isNotified = true;
    };
    this.#release(queue, claim, notify);
    this.#advance(queue);
    if (this.#nextTurn(queue, claim.session) !== null) notify();
  }

  /** Whether the releases of all locally handed-over claims have been committed. */
  get isCaughtUp(): boolean {
    return this.#uncommittedReleases.size === 0;
  }

  /**
   * Calls `done` when the releases of all claims handed over so far have been committed. Until then the log may still
   * accept a write of the previous holder, because it considers that holder's token valid.
   */
  whenCaughtUp(done: () => void): void {
    let left = this.#uncommittedReleases.size;
    if (left === 0) return done();
    for (const waiting of this.#uncommittedReleases.values())
      waiting.push(() => {
        if (--left === 0) done();
      });
  }

  onEvent(event: NodeEvent): void {
    if (event.type === 'state-replaced') this.#reconcile();
    if (event.type !== 'applied' || this.#queues.size === 0) return;
    const command = event.request?.command;
    if (command?.type === 'lock-requested') this.#advanceByName(command.name);
    else if (command?.type === 'locks-requested') for (const { name } of command.wishes) this.#advanceByName(name);
    for (const change of event.events) {
      if (change.type === 'session-ended') this.#reconcile();
      else if (change.type === 'lock-granted') this.#advanceByName(change.name);
      else if (change.type === 'lock-ended') this.#onEnded(change);
    }
  }

  /** Called when a valid session is available, whether the same as before or a new one. */
  onTrusted(): void {
    for (const queue of this.#queues.values()) {
      for (const claim of queue.claims.filter(({ state }) => state === 'out')) this.#requeue(queue, claim);
      this.#advance(queue);
    }
  }

  /** Requeues a claim that lost its position, provided there is a valid session. */
  #requeue(queue: LocalLockQueue, claim: LockClaim): void {
    const session = this.#options.session();
    if (session === null || this.#options.state().sessions.get(session) === null) return;
    claim.session = session;
    claim.owner = this.#newOwner();
    this.#request(queue, claim, true);
  }

  #newOwner(): LockOwner {
    return `client:${this.#options.unique()}`;
  }

  #queueOf(name: LockName): LocalLockQueue {
    const known = this.#queues.get(name);
    if (known !== undefined) return known;
    const queue: LocalLockQueue = { name, claims: [], ended: new Set(), lastEnd: null, returns: 0, isWatched: false };
    this.#queues.set(name, queue);
    return queue;
  }

  #lockOf({ name }: Pick<LocalLockQueue, 'name'>): Lock | null {
    return this.#options.state().locks.get(name);
  }

  #nextTurn(queue: LocalLockQueue, session: SessionId): LocalLockHolder | null {
    return findLocalHolder(this.#lockOf(queue), session, (owner) => queue.ended.has(owner));
  }

  #positionOf(claim: LockClaim): number {
    return 1 + (this.#lockOf(claim)?.waiters.findIndex(({ owner }) => owner === claim.owner) ?? 0);
  }

  #wasRecentlyUsed({ lastEnd }: LocalLockQueue): boolean {
    return lastEnd !== null && this.#options.clock.now() - lastEnd < reacquireWindowMs;
  }

  /** Returns the first standby claim with matching options. A try-lock takes it only if it is first in turn. */
  #findStandby(queue: LocalLockQueue, session: SessionId, { label, delayMs, wait }: LockClient): LockClaim | undefined {
    const standby = queue.claims.find(
      (claim) => isStandby(claim) && claim.session === session && claim.label === label && claim.delayMs === delayMs,
    );
    return wait || this.#nextTurn(queue, session)?.owner === standby?.owner ? standby : undefined;
  }

  #request(queue: LocalLockQueue, claim: LockClaim, wait: boolean): void {
    const { name, session, owner, label, delayMs } = claim;
    claim.state = 'asked';
    if (!queue.claims.includes(claim)) queue.claims.push(claim);
    const wishes = [{ name, mode: { type: 'exclusive' } }] as const;
    const command = {
      type: 'locks-requested',
      session,
      owner,
      label,
      wait,
      wishes,
      delayMs,
      keeps: false,
      ticketed: true,
    } as const;
    this.#options.ask(command, (result) => {
      if (queue.claims.includes(claim) && claim.owner === owner) this.#onRequestResult(queue, claim, wait, result);
    });
  }

  #onRequestResult(queue: LocalLockQueue, claim: LockClaim, waits: boolean, result: Result<CommandResult>): void {
    if (!result.ok) return this.#onRequestRefused(queue, claim, waits, result.failure);
    if (claim.state === 'asked') claim.state = 'in-line';
    // The result may arrive together with a later snapshot in which the claim is already gone.
    if (this.#isGone(claim)) return this.#lose(queue, claim, outOfTouch);
    if (result.value.type === 'lock-waiting' && claim.state === 'in-line' && claim.user?.wait === true)
      claim.user.waiting(result.value.position);
    if (isStandby(claim) && !this.#wasRecentlyUsed(queue)) this.#release(queue, claim);
    this.#advance(queue);
  }

  #onRequestRefused(queue: LocalLockQueue, claim: LockClaim, waits: boolean, failure: Failure): void {
    const { user } = claim;
    const isOver = this.#options.state().sessions.get(claim.session) === null;
    if (user?.wait === true && isOver) {
      claim.state = 'out';
      return this.#requeue(queue, claim);
    }
    const [holder] = this.#lockOf(queue)?.holders ?? [];
    // The holder may be an unused standby claim. Queue briefly to find out, because a standby claim yields to waiters.
    if (user !== null && !waits && !isOver && holder !== undefined && isStandbyClaim(holder)) {
      this.#request(queue, claim, true);
      this.#options.clock.setTimer(tryLockWaitMs, () => {
        if (claim.user !== user || claim.state === 'granted') return;
        this.leave(claim);
        user.refused(failure);
      });
      return;
    }
    this.#forget(queue, claim);
    user?.refused(failure);
  }

  /** Grants the lock to the local claim whose turn it is, and releases standby claims if another machine is waiting. */
  #advance(queue: LocalLockQueue): void {
    const session = this.#options.session();
    const lock = this.#lockOf(queue);
    if (session === null || lock === null) return;
    if (lock.waiters.some((waiter) => waiter.session !== session)) this.#releaseStandbys(queue);
    for (let turn = this.#nextTurn(queue, session); turn !== null; turn = this.#nextTurn(queue, session)) {
      const { owner, token } = turn;
      const claim = queue.claims.find((each) => each.owner === owner);
      if (claim === undefined || claim.state === 'granted') return;
      claim.state = 'in-line';
      if (claim.user !== null) {
        claim.state = 'granted';
        for (const former of queue.ended)
          this.#uncommittedReleases.set(former, this.#uncommittedReleases.get(former) ?? []);
        claim.user.granted(token, claim);
        return;
      }
      // An unused standby claim must not block a local client that waits behind it.
      if (!queue.claims.some(({ user, state }) => user !== null && state !== 'granted')) return;
      this.#release(queue, claim);
    }
  }

  #advanceByName(name: LockName): void {
    const queue = this.#queues.get(name);
    if (queue !== undefined) this.#advance(queue);
  }

  #addStandbys(queue: LocalLockQueue, like: LockClaim): void {
    const { waiters = [], history = [] } = this.#lockOf(queue) ?? {};
    const isOthers = ({ session }: { readonly session: SessionId }): boolean => session !== like.session;
    if (waiters.some(isOthers) || history.slice(0, recentHoldersChecked).some(isOthers)) return;
    for (let ready = queue.claims.filter(isStandby).length; ready < queue.returns; ready++)
      this.#request(queue, newClaim(queue.name, like.session, like, standbyOwner(this.#options.unique())), true);
  }

  /** Releases from the back of the queue, so that no standby claim is granted needlessly. */
  #releaseStandbys(queue: LocalLockQueue): void {
    for (const claim of queue.claims.filter(isStandby).reverse())
      if (claim.state === 'in-line') this.#release(queue, claim);
  }

  /** Drops the queue and its standby claims once the lock has been unused for `reacquireWindowMs`. */
  #scheduleCleanup(queue: LocalLockQueue): void {
    if (queue.isWatched) return;
    queue.isWatched = true;
    this.#options.clock.setTimer(reacquireWindowMs, () => {
      queue.isWatched = false;
      if (this.#wasRecentlyUsed(queue)) return this.#scheduleCleanup(queue);
      this.#releaseStandbys(queue);
      if (queue.claims.length === 0 && queue.ended.size === 0) this.#queues.delete(queue.name);
    });
  }

  /** Proposes the release, retrying until it is committed or the session has ended. */
  #release(queue: LocalLockQueue, claim: LockClaim, done: () => void = () => undefined): void {
    const { name, session, owner } = claim;
    queue.claims = queue.claims.filter((each) => each !== claim);
    queue.ended.add(owner);
    this.#options.ask({ type: 'lock-abandoned', name, session, owner }, (result) => {
      if (!result.ok && result.failure.code === 'limit-reached') {
        this.#options.clock.setTimer(retryMs, () => this.#release(queue, claim, done));
        return;
      }
      queue.ended.delete(owner);
      this.#onReleaseCommitted(owner);
      this.#scheduleCleanup(queue);
      done();
    });
  }

  #onEnded(ended: LockEnded): void {
    const queue = this.#queues.get(ended.name);
    const claim = queue?.claims.find((each) => isSameClaim(each, ended));
    if (queue === undefined) return;
    if (claim !== undefined) this.#lose(queue, claim, describeLockLoss(this.#options.state(), ended));
    else if (queue.ended.has(ended.owner)) this.#onReleaseCommitted(ended.owner);
    this.#advance(queue);
  }

  /**
   * Compares the claims with the current state. Needed after a snapshot, which carries no events, and after a session
   * ends, which removes its claims.
   */
  #reconcile(): void {
    for (const queue of this.#queues.values()) {
      const gone = queue.claims.filter((claim) => isQueuedOrGranted(claim.state) && this.#isGone(claim));
      for (const claim of gone) this.#lose(queue, claim, outOfTouch);
      this.#advance(queue);
    }
  }

  #isGone(claim: LockClaim): boolean {
    const lock = this.#lockOf(claim);
    return ![...(lock?.holders ?? []), ...(lock?.waiters ?? [])].some((each) => isSameClaim(each, claim));
  }

  /**
   * Handles a claim that has disappeared from the log. A client that was only waiting is requeued with the next
   * session.
   */
  #lose(queue: LocalLockQueue, claim: LockClaim, reason: Text): void {
    const { user, state } = claim;
    claim.state = 'out';
    if (user !== null && state !== 'granted') return this.#requeue(queue, claim);
    this.#forget(queue, claim);
    user?.lost(reason);
  }

  #onReleaseCommitted(owner: LockOwner): void {
    const waiting = this.#uncommittedReleases.get(owner) ?? [];
    this.#uncommittedReleases.delete(owner);
    for (const done of waiting) done();
  }

  #forget(queue: LocalLockQueue, claim: LockClaim): void {
    queue.claims = queue.claims.filter((each) => each !== claim);
    this.#scheduleCleanup(queue);
  }
}

const outOfTouch = msg('coordination.lockRevokedWhileAway');
