import { fail, ok, makeFailure, type Failure, type Result } from '../../../shared/domain/failure.ts';
import { compareText, fencingToken } from '../../../shared/domain/ids.ts';
import type { FencingToken, JobId, LockName, NodeId, SessionId, Slot } from '../../../shared/domain/ids.ts';
import { msgToStore } from '../../../shared/language/msg.ts';
import { locksMax, waitersPerLockMax } from '../machine/limits.ts';
import type { LogMoment } from '../machine/time.ts';
import type { LockMode, LockOwner, RequestedLock } from './commands.ts';
import { acceptsJobWaiter, isJobFirst, jobClaim, jobOfClaim, jobsSession } from './job-waiters.ts';
import { canGrantMode, checkLockKind, permitsOf } from './lock-rules.ts';
import {
  isSameClaim,
  lockHistoryMax,
  type Lock,
  type LockRequestResult,
  type LockChange,
  type LockClaim,
  type LockDelay,
  type LockEndCause,
  type LockHolder,
  type LockTenure,
  type LockTerms,
  type LockWaiter,
} from './records.ts';
import { LockClaimIndex, type LockClaimKey } from './claim-index.ts';
import { localSuccessorsOf } from './local-handoff.ts';
import type { Fence } from '../../../shared/domain/fence.ts';

interface MutableLock {
  readonly name: LockName;
  holders: LockHolder[];
  delays: LockDelay[];
  waiters: LockWaiter[];
  history: LockTenure[];
}

/** A request for one or more locks, granted atomically. */
export interface LockRequest {
  readonly claim: LockClaim;
  readonly wishes: readonly RequestedLock[];
  readonly wait: boolean;
  readonly delayMs: number;
  readonly keeps: boolean;
  readonly ticketed?: boolean | undefined;
}

/** Why a hold ends. `invalidated` means that the holder did not release the lock itself and may still be working. */
interface EndReason {
  readonly cause: LockEndCause;
  readonly invalidated: boolean;
  readonly remark: string;
}

const released: EndReason = { cause: 'released', invalidated: false, remark: '' };

/**
 * Locks with first-come-first-served waiters: exclusive, shared by readers, or with a number of permits. A token is the
 * slot of its grant, so tokens of a lock only grow: every method that may grant is called at most once per slot.
 *
 * A claim on several locks is in the wait queue of each and holds none. Wait queues are in log order, so the oldest
 * waiter is first in all its queues and there can be no circular wait.
 *
 * A free lock is retained for its history until the table reaches `locksMax` names.
 */
export class LockTable {
  readonly #locks = new Map<LockName, MutableLock>();
  /** Names of locks without holders, delays or waiters, in eviction order: longest free first. */
  readonly #free = new Set<LockName>();
  /** Names of locks with a delay, indexed because the coordinator polls them often. */
  readonly #delayed = new Set<LockName>();
  readonly #claimIndex = new LockClaimIndex();

  get(name: LockName): Lock | null {
    return this.#locks.get(name) ?? null;
  }

  isFree(name: LockName): boolean {
    const lock = this.#locks.get(name);
    return lock === undefined || isUnused(lock);
  }

  isHeldWith(name: LockName, token: FencingToken): boolean {
    return this.#locks.get(name)?.holders.some((holder) => holder.token === token) === true;
  }

  holds({ name, token, session }: Fence): boolean {
    return (
      this.#locks.get(name)?.holders.some((holder) => holder.token === token && holder.session === session) === true
    );
  }

  /** Returns this claim's grant, if it has one. */
  holderOf(name: LockName, claim: { readonly session: SessionId; readonly owner: LockOwner }): LockHolder | null {
    return this.#locks.get(name)?.holders.find((holder) => isSameClaim(holder, claim)) ?? null;
  }

  /** Every lock in the table, sorted by name. */
  list(): readonly Lock[] {
    return [...this.#locks.values()].sort((left, right) => compareText(left.name, right.name));
  }

  /** The locks that the matching sessions hold or wait for, even if those sessions have ended. */
  claimedBy(matches: (session: SessionId) => boolean): readonly Lock[] {
    const sessions = this.#claimIndex.sessions().filter(matches);
    return sessions.flatMap((id) => this.#claimIndex.ofSession(id)).flatMap(({ name }) => this.get(name) ?? []);
  }

  /** Every running lock delay, by lock name and slot. */
  delays(): readonly { readonly name: LockName; readonly delay: LockDelay }[] {
    return [...this.#delayed]
      .sort(compareText)
      .flatMap((name) => (this.#locks.get(name)?.delays ?? []).map((delay) => ({ name, delay })));
  }

  /**
   * Grants all requested locks or none, or queues the claim for all of them. A repeated request by the same owner gives
   * the same result. Fails as `precondition-failed` if a lock is unavailable and the claim does not wait, or is in use
   * as another kind, and as `limit-reached`.
   */
  requestAll(request: LockRequest, moment: LogMoment): Result<LockRequestResult> {
    const wishes = [...request.wishes].sort((left, right) => compareText(left.name, right.name));
    const known = this.#resultOfRepeat(request.claim, wishes);
    if (known !== null) return known;
    const problem = this.#checkRequest(request, wishes);
    if (problem !== null) return { ok: false, failure: problem };
    const { claim, delayMs, keeps } = request;
    // Protect the requested locks from being evicted to make space for each other.
    for (const { name } of wishes) this.#free.delete(name);
    const locks = wishes.map(({ name, mode }) => ({ lock: this.#locks.get(name) ?? this.#create(name), mode }));
    for (const { lock } of locks) this.#claimIndex.add(claim.session, claim.owner, lock.name);
    if (locks.every(({ lock, mode }) => lock.waiters.length === 0 && canGrantMode(lock, mode))) {
      const changes = locks.map(({ lock, mode }) => this.#grant(lock, claim, { mode, delayMs, keeps }, moment));
      return ok({ type: 'granted', token: fencingToken(moment.slot), changes });
    }
    const names = wishes.map(({ name }) => name);
    const ticket =
      request.ticketed === true && locks.every(({ lock }) => isTicketed(lock)) ? { ticket: moment.slot } : {};
    for (const { lock, mode } of locks) {
      lock.waiters.push({ ...copyClaim(claim), mode, delayMs, keeps, since: moment.at, names, ...ticket });
      this.#free.delete(lock.name);
    }
    return ok({ type: 'waiting', position: Math.max(...locks.map(({ lock }) => lock.waiters.length)) });
  }

  /** Adds a waiter for the job to the end of the wait queue. Returns false if it has one already, or there is no room. */
  queueJob(name: LockName, job: JobId, by: Pick<LockClaim, 'node' | 'label'>, { slot, at }: LogMoment): boolean {
    const claim = { ...jobClaim(job), ...by };
    const terms = { mode: { type: 'exclusive' }, delayMs: 0, keeps: false } as const;
    const wishes = [{ name, mode: terms.mode }];
    if (!acceptsJobWaiter(this.get(name)) || this.#resultOfRepeat(claim, wishes) !== null) return false;
    if (this.#checkRequest({ ...terms, claim, wishes, wait: true }, wishes) !== null) return false;
    const lock = this.#locks.get(name) ?? this.#create(name);
    lock.waiters.push({ ...claim, ...terms, since: at, names: [name], ...(isTicketed(lock) ? { ticket: slot } : {}) });
    this.#claimIndex.add(claim.session, claim.owner, name);
    this.#reindex(lock);
    return true;
  }

  queuedJobs(): readonly JobId[] {
    return this.#claimIndex.ofSession(jobsSession).map(jobOfClaim);
  }

  /** Like `requestAll`, for an attempt of `job`. If it is the job's turn, the attempt is granted the lock in its place. */
  requestForJob(job: JobId, request: LockRequest, moment: LogMoment): Result<LockRequestResult> {
    const [wish, ...more] = request.wishes;
    const lock = wish?.mode.type === 'exclusive' && more.length === 0 ? this.#locks.get(wish.name) : undefined;
    if (wish === undefined || lock === undefined || !isJobFirst(lock, job) || !canGrantMode(lock, wish.mode))
      return this.requestAll(request, moment);
    const ticket = lock.waiters[0]?.ticket;
    this.#leaveWaitQueues(lock, { ...jobClaim(job), name: lock.name });
    this.#claimIndex.add(request.claim.session, request.claim.owner, lock.name);
    const change = this.#grant(lock, request.claim, { ...request, mode: wish.mode }, moment, ticket);
    return ok({ type: 'granted', token: change.holder.token, changes: [change] });
  }

  /** Cancels a wait (for all locks requested together) or releases a grant. Does nothing if the claim has neither. */
  abandon(name: LockName, session: SessionId, owner: LockOwner, moment: LogMoment): readonly LockChange[] {
    return this.#endAll([{ session, owner, name }], released, moment);
  }

  /** Releases the grant of lock `name` that `session` holds with `token`, regardless of its owner. */
  release(name: LockName, session: SessionId, token: FencingToken, moment: LogMoment): Result<readonly LockChange[]> {
    const lock = this.#locks.get(name);
    const holder = lock?.holders.find((each) => each.session === session && each.token === token);
    if (holder === undefined) return notHeldFailure(name, token, lock);
    return ok(this.#endAll([{ session, owner: holder.owner, name }], released, moment));
  }

  /** Releases all of `names` or none. A lock that outlives its session may be released by any session of its machine. */
  releaseAll(
    names: readonly LockName[],
    by: { readonly session: SessionId; readonly node: NodeId; readonly owner: LockOwner },
    token: FencingToken,
    moment: LogMoment,
  ): Result<readonly LockChange[]> {
    const ended: LockClaimKey[] = [];
    for (const name of names) {
      const lock = this.#locks.get(name);
      const holder = lock?.holders.find(
        (each) => each.token === token && (isSameClaim(each, by) || (each.keeps && each.node === by.node)),
      );
      if (holder === undefined) return notHeldFailure(name, token, lock);
      ended.push({ name, session: holder.session, owner: holder.owner });
    }
    return ok(this.#endAll(ended, released, moment));
  }

  /** Turns a writer into a reader. Fails as `precondition-failed` unless the claim holds the lock with that token. */
  downgrade(
    name: LockName,
    claim: { readonly session: SessionId; readonly owner: LockOwner },
    token: FencingToken,
    moment: LogMoment,
  ): Result<readonly LockChange[]> {
    const lock = this.#locks.get(name);
    const holder = lock?.holders.find((each) => each.token === token && isSameClaim(each, claim));
    if (lock === undefined || holder === undefined) return notHeldFailure(name, token, lock);
    if (holder.mode.type === 'shared') return ok([]);
    if (holder.mode.type === 'permit')
      return fail('precondition-failed', msgToStore('stored.semaphoreHasNoModes', { name }));
    holder.mode.type satisfies 'exclusive';
    const reader: LockHolder = { ...holder, mode: { type: 'shared' } };
    lock.holders = lock.holders.map((each) => (each === holder ? reader : each));
    return ok([{ type: 'downgraded', name, holder: reader }, ...this.#grantWaiting([lock], moment)]);
  }

  /** Takes the lock from every holder whose token is `expected`; with `only`, just from those on that machine. */
  forceRelease(
    name: LockName,
    expected: FencingToken,
    remark: string,
    moment: LogMoment,
    only?: NodeId,
  ): Result<readonly LockChange[]> {
    const lock = this.#locks.get(name);
    const holders = lock?.holders.filter(({ token, node }) => token === expected && node === (only ?? node)) ?? [];
    if (holders.length === 0) return notHeldFailure(name, expected, lock);
    const claims = holders.map(({ session, owner }) => ({ session, owner, name }));
    return ok(this.#endAll(claims, { cause: 'forced', invalidated: true, remark }, moment));
  }

  /**
   * Removes an ended session's waiters and passes its locks to the next waiters, after the lock delay if the session
   * was lost.
   */
  endSession(session: SessionId, invalidated: boolean, moment: LogMoment): readonly LockChange[] {
    const claims = this.#claimIndex
      .ofSession(session)
      .filter((stake) => this.holderOf(stake.name, stake)?.keeps !== true);
    const successors = invalidated ? this.#delayForSuccessors(session, claims, moment) : [];
    return [...successors, ...this.#endAll(claims, { cause: 'session-ended', invalidated, remark: '' }, moment)];
  }

  /**
   * The machine of a lost session may have handed a lock to later local claims without the log knowing. The longest
   * lock delay among those successors is applied, unless the holder's own delay is at least as long.
   */
  #delayForSuccessors(
    session: SessionId,
    claims: readonly LockClaimKey[],
    { slot, at }: LogMoment,
  ): readonly LockChange[] {
    const names = [...new Set(claims.map(({ name }) => name))].sort(compareText);
    return names.flatMap((name): LockChange[] => {
      const lock = this.#locks.get(name);
      const [holder] = lock?.holders ?? [];
      const hadIt = holder ?? lock?.delays.find((delay) => delay.holder.session === session)?.holder;
      if (lock === undefined || hadIt?.session !== session || hadIt.keeps) return [];
      const delayMs = Math.max(0, ...localSuccessorsOf(lock, session).map((each) => each.delayMs));
      const successor = localSuccessorsOf(lock, session).find((each) => each.delayMs === delayMs);
      if (successor === undefined || delayMs <= (holder?.delayMs ?? 0)) return [];
      const { mode, keeps, ticket } = successor;
      const user: LockHolder = {
        ...copyClaim(successor),
        mode,
        delayMs,
        keeps,
        token: fencingToken(ticket),
        since: at,
      };
      lock.delays.push({ holder: user, since: slot, at, delayMs });
      return [{ type: 'ended', name, holder: user, cause: 'session-ended', delayMs }];
    });
  }

  /**
   * Ends all holds and waits of these owners (ended attempts) in one log entry, with a lock delay if their processes
   * may still run.
   */
  endOwners(
    owners: readonly { readonly session: SessionId; readonly owner: LockOwner }[],
    invalidated: boolean,
    moment: LogMoment,
  ): readonly LockChange[] {
    const claims = owners.flatMap(({ session, owner }) => this.#claimIndex.ofOwner(session, owner));
    return claims.length === 0 ? [] : this.#endAll(claims, { cause: 'attempt-ended', invalidated, remark: '' }, moment);
  }

  /** Fails as `precondition-failed` if that delay has already been ended. */
  endDelay(name: LockName, since: Slot, moment: LogMoment): Result<readonly LockChange[]> {
    const lock = this.#locks.get(name);
    if (lock === undefined || !lock.delays.some((delay) => delay.since === since)) {
      return fail(
        'precondition-failed',
        msgToStore('stored.noLockDelay', { name, since }),
        msgToStore('stored.delayOver'),
      );
    }
    lock.delays = lock.delays.filter((delay) => delay.since !== since);
    const changes = this.#grantWaiting([lock], moment);
    this.#reindex(lock);
    return ok(changes);
  }

  /** Locks in restore order: those in use by name, then free ones, longest free first. */
  toSnapshot(): readonly Lock[] {
    const used = this.list().filter((lock) => !isUnused(lock));
    const free = [...this.#free].flatMap((name) => this.#locks.get(name) ?? []);
    return [...used, ...free].map(({ name, holders, delays, waiters, history }) => ({
      name,
      holders,
      delays,
      waiters,
      history,
    }));
  }

  static restore(locks: readonly Lock[]): LockTable {
    const table = new LockTable();
    for (const { name, holders, delays, waiters, history } of locks) {
      const lock: MutableLock = {
        name,
        holders: [...holders],
        delays: [...delays],
        waiters: [...waiters],
        history: [...history],
      };
      table.#locks.set(name, lock);
      table.#reindex(lock);
      for (const { session, owner } of [...holders, ...waiters]) table.#claimIndex.add(session, owner, name);
    }
    return table;
  }

  /** Returns the result for a repeated request, or null for a new one. */
  #resultOfRepeat(claim: LockClaim, wishes: readonly RequestedLock[]): Result<LockRequestResult> | null {
    const found = wishes.map(({ name, mode }) => {
      const lock = this.#locks.get(name);
      const holder = lock?.holders.find((each) => isSameClaim(each, claim));
      const position = 1 + (lock?.waiters.findIndex((each) => isSameClaim(each, claim)) ?? -1);
      return { token: holder !== undefined && isSameMode(holder.mode, mode) ? holder.token : null, position, holder };
    });
    const tokens = found.flatMap(({ token }) => token ?? []);
    if (tokens.length === wishes.length) {
      return ok({ type: 'granted', token: fencingToken(Math.max(...tokens)), changes: [] });
    }
    if (found.every(({ position }) => position > 0)) {
      return ok({ type: 'waiting', position: Math.max(...found.map(({ position }) => position)) });
    }
    if (found.every(({ position, holder }) => position === 0 && holder === undefined)) return null;
    return fail(
      'precondition-failed',
      msgToStore('stored.conflictingLockRequest', {
        owner: claim.owner,
        locks: wishes.map(({ name }) => name).join(', '),
      }),
      msgToStore('stored.releaseBeforeUpgrade'),
    );
  }

  #checkRequest({ claim, wait }: LockRequest, wishes: readonly RequestedLock[]): Failure | null {
    const created = wishes.filter(({ name }) => !this.#locks.has(name)).length;
    const named = wishes.filter(({ name }) => this.#free.has(name)).length;
    if (this.#locks.size + created > locksMax && this.#free.size - named < this.#locks.size + created - locksMax) {
      return makeFailure(
        'limit-reached',
        msgToStore('stored.tooManyLocks', { max: locksMax }),
        msgToStore('stored.releaseSomeLocks'),
      );
    }
    for (const { name, mode } of wishes) {
      const lock = this.#locks.get(name);
      if (lock === undefined) continue;
      const problem = checkLockKind(lock, mode);
      if (problem !== null) return problem;
      if (!wait && (lock.waiters.length > 0 || !canGrantMode(lock, mode))) return heldFailure(lock, claim);
      if (lock.waiters.length >= waitersPerLockMax) {
        return makeFailure(
          'limit-reached',
          msgToStore('stored.tooManyLockWaiters', { max: waitersPerLockMax, name }),
          msgToStore('stored.tryLater'),
        );
      }
    }
    return null;
  }

  /**
   * Ends all claims before granting any: a waiter that ends in this same entry must not be granted in between, or one
   * slot would be the token of two successive holders.
   */
  #endAll(ended: readonly LockClaimKey[], ending: EndReason, moment: LogMoment): readonly LockChange[] {
    const touched = new Map<LockName, MutableLock>();
    const changes: LockChange[] = [];
    for (const claim of [...ended].sort((left, right) => compareText(left.name, right.name))) {
      const lock = this.#locks.get(claim.name);
      if (lock === undefined) continue;
      touched.set(lock.name, lock);
      const holder = lock.holders.find((each) => isSameClaim(each, claim));
      if (holder === undefined) {
        for (const other of this.#leaveWaitQueues(lock, claim)) touched.set(other.name, other);
        continue;
      }
      this.#claimIndex.remove(claim.session, claim.owner, claim.name);
      changes.push(this.#removeHolder(lock, holder, ending, moment));
    }
    changes.push(...this.#grantWaiting([...touched.values()], moment));
    for (const lock of touched.values()) this.#reindex(lock);
    return changes;
  }

  /** Removes a waiter from the queues of all locks that it requested together, and returns those locks. */
  #leaveWaitQueues(lock: MutableLock, claim: LockClaimKey): readonly MutableLock[] {
    const waiter = lock.waiters.find((each) => isSameClaim(each, claim));
    const left = (waiter?.names ?? []).flatMap((name) => this.#locks.get(name) ?? []);
    for (const each of left) {
      each.waiters = each.waiters.filter((other) => !isSameClaim(other, claim));
      this.#claimIndex.remove(claim.session, claim.owner, each.name);
    }
    return left;
  }

  #removeHolder(lock: MutableLock, holder: LockHolder, ending: EndReason, { slot, at }: LogMoment): LockChange {
    const { cause, remark } = ending;
    const delayMs = ending.invalidated ? holder.delayMs : 0;
    lock.holders = lock.holders.filter((each) => each !== holder);
    lock.history = lock.history.map((tenure) =>
      tenure.endedAt === null && tenure.token === holder.token && isSameClaim(tenure, holder)
        ? { ...tenure, endedAt: at, cause, remark }
        : tenure,
    );
    if (delayMs > 0) lock.delays.push({ holder, since: slot, at, delayMs });
    return { type: 'ended', name: lock.name, holder, cause, delayMs };
  }

  /**
   * Grants from the front of each wait queue while the modes are compatible. A multi-lock grant may unblock other
   * queues.
   */
  #grantWaiting(locks: readonly MutableLock[], moment: LogMoment): readonly LockChange[] {
    const changes: LockChange[] = [];
    const open = new Map(locks.map((lock) => [lock.name, lock]));
    while (open.size > 0) {
      const [name] = [...open.keys()].sort(compareText);
      const lock = name === undefined ? undefined : open.get(name);
      if (name === undefined || lock === undefined) break;
      open.delete(name);
      const granted = this.#grantFirst(lock, moment);
      changes.push(...granted);
      for (const change of granted) {
        const next = this.#locks.get(change.name);
        if (next !== undefined) open.set(change.name, next);
      }
    }
    return changes;
  }

  #grantFirst(lock: MutableLock, moment: LogMoment): readonly LockChange[] {
    const [first] = lock.waiters;
    if (first === undefined || first.session === jobsSession) return [];
    const wanted = first.names.flatMap((name) => this.#locks.get(name) ?? []);
    const heads = wanted.map((each) => ({ lock: each, waiter: each.waiters[0] }));
    const isNext = heads.every(
      ({ lock: each, waiter }) => waiter !== undefined && isSameClaim(waiter, first) && canGrantMode(each, waiter.mode),
    );
    if (!isNext) return [];
    return heads.flatMap(({ lock: each, waiter }) => {
      each.waiters = each.waiters.slice(1);
      return waiter === undefined ? [] : this.#grant(each, waiter, waiter, moment, waiter.ticket);
    });
  }

  #grant(
    lock: MutableLock,
    claim: LockClaim,
    terms: LockTerms,
    { slot, at }: LogMoment,
    ticket: Slot = slot,
  ): LockChange {
    const { mode, delayMs, keeps } = terms;
    const token = fencingToken(ticket);
    const holder: LockHolder = { ...copyClaim(claim), mode, delayMs, keeps, token, since: at };
    lock.holders.push(holder);
    lock.history.unshift({ ...copyClaim(claim), mode, token, grantedAt: at, endedAt: null, cause: null, remark: '' });
    if (lock.history.length > lockHistoryMax) lock.history.pop();
    this.#free.delete(lock.name);
    return { type: 'granted', name: lock.name, holder };
  }

  /** Updates `#free` and `#delayed` for this lock. */
  #reindex(lock: MutableLock): void {
    if (lock.delays.length > 0) this.#delayed.add(lock.name);
    else this.#delayed.delete(lock.name);
    if (!isUnused(lock)) this.#free.delete(lock.name);
    else if (!this.#free.has(lock.name)) this.#free.add(lock.name);
  }

  #create(name: LockName): MutableLock {
    if (this.#locks.size >= locksMax) {
      const [oldest] = this.#free;
      if (oldest !== undefined) {
        this.#free.delete(oldest);
        this.#locks.delete(oldest);
      }
    }
    const lock: MutableLock = { name, holders: [], delays: [], waiters: [], history: [] };
    this.#locks.set(name, lock);
    return lock;
  }
}

const isUnused = (lock: Lock): boolean =>
  lock.holders.length === 0 && lock.delays.length === 0 && lock.waiters.length === 0;

/**
 * A claim queued behind one without a ticket gets no ticket either, because the earlier claim's token will be its grant
 * slot, which is larger.
 */
const isTicketed = (lock: Lock): boolean => lock.waiters.every(({ ticket }) => ticket !== undefined);

const isSameMode = (left: LockMode, right: LockMode): boolean =>
  left.type === right.type && permitsOf(left) === permitsOf(right);

const copyClaim = ({ session, node, owner, label }: LockClaim): LockClaim => ({ session, node, owner, label });

function heldFailure(lock: Lock, claim: LockClaim): Failure {
  const [holder] = lock.holders;
  const [delay] = lock.delays;
  const by =
    holder !== undefined
      ? msgToStore('stored.heldBy', { owner: holder.owner, token: holder.token })
      : delay !== undefined
        ? msgToStore('stored.inLockDelay', { owner: delay.holder.owner, seconds: delay.delayMs / 1_000 })
        : msgToStore('stored.hasWaiters');
  const message = msgToStore('stored.lockUnavailable', { name: lock.name, status: by });
  return makeFailure('precondition-failed', message, msgToStore('stored.waitForLock', { owner: claim.owner }));
}

function notHeldFailure(name: LockName, token: FencingToken, lock: Lock | undefined): ReturnType<typeof fail> {
  const [holder, ...more] = lock?.holders ?? [];
  const now =
    holder === undefined
      ? msgToStore('stored.noHolder')
      : msgToStore('stored.holder', {
          owner: holder.owner,
          token: holder.token,
          others: more.length > 0 ? `, ${msgToStore('stored.andMore', { count: more.length })}` : '',
        });
  return fail(
    'precondition-failed',
    msgToStore('stored.staleLockToken', { name, token, status: now }),
    msgToStore('stored.checkLockAgain'),
  );
}
