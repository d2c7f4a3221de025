import { sessionId, type NodeId, type SessionId, type WallTime } from '../../../shared/domain/ids.ts';
import type { Instant } from '../../core/machine/time.ts';
import { supportedLevel } from '../../core/levels/feature-levels.ts';
import type { SoftwareVersion } from '../../core/levels/level-table.ts';
import type { NodeEvent } from '../../core/node/messages.ts';
import type { Capacity } from '../../core/state-machine/command.ts';
import { toCanonicalJson } from '../../core/state-machine/canonical-json.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import { pause, withBackoff } from '../common/backoff.ts';
import type { Boot } from '../common/node-record.ts';
import { mayChangeLevel } from './level-waiter.ts';
import { noTimeoutMs, type Replica } from './replica.ts';
import { version } from '../../../shared/domain/version.ts';

/** The share of the TTL after which an unrenewed lease can no longer be relied on. */
const trustedShare = 0.7;
/** The share of the TTL after which other processes stop the work under the lease, in case this process hangs. */
const guardedShare = 0.75;
const renewalsPerTtl = 4;
/**
 * After this share of the renewal interval, a machine renews as soon as it sees another do so, which aligns the
 * renewals of all machines.
 */
const piggybackShare = 0.5;
const checksPerTtl = 20;
const reopenWaitMs = 500;
/** Long enough to reconnect and elect a coordinator after a start or a sleep. */
const heldWaitMs = 15_000;
/** Retries forever, because without a session this machine cannot take part. */
const recordRetry = { firstMs: 500, longestMs: 10_000, triesMax: Number.POSITIVE_INFINITY };
/** How long a stopping node waits for its session to be closed in the log. Otherwise the session expires later. */
const closeWaitMs = 1_500;
/** A killed process is gone within this time after its grace period. */
const killWaitMs = 500;

/**
 * `opening`: there is no session, yet or any more. `held`: the session is certainly alive. `uncertain`: it was not
 * renewed in time, so the swarm may be about to give its locks and attempts to others, and work under it must stop now.
 */
export type SessionState = 'opening' | 'held' | 'uncertain' | 'closed';

/**
 * How long work under an uncertain session gets to exit by itself. With the shares above and one timer check in
 * between, it is dead before 90 % of the lease has passed.
 */
export const sessionGraceMs = (ttlMs: number): number => Math.min(2_000, 0.1 * ttlMs);

export interface SessionManagerOptions {
  readonly self: NodeId;
  readonly name: string;
  readonly ttlMs: number;
  readonly replica: Replica;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly capacity: () => Capacity;
  readonly firstRecord: Boot;
  readonly nextRecord: () => Promise<Boot>;
}

/** This node's version and supported feature level. The swarm must know these before the log may use newer features. */
const program: SoftwareVersion = { version, supports: supportedLevel };

/** Keeps this run's session alive in the log, and uses the local clocks to detect when it may have expired. */
export class SessionManager {
  readonly #options: SessionManagerOptions;
  readonly #stopping = new AbortController();
  readonly #listeners = new Set<(state: SessionState) => void>();
  readonly #renewed = new Set<() => void>();
  readonly #activeWork = new Set<Promise<void>>();
  #session: SessionId | null = null;
  #state: SessionState = 'opening';
  /** Never reused, or the answer to an earlier attempt could be taken for that of a later one. */
  #renewal = 0;
  #renewing = false;
  /** When a single entry or message last renewed many sessions. */
  #batchRenewedAt = Number.NEGATIVE_INFINITY;
  /** Both clocks at the time that the last successful renewal was sent (not acknowledged). */
  #trustedFrom: { instant: Instant; wall: WallTime };
  #unsubscribe: (() => void) | null = null;
  #cancelCheck: (() => void) | null = null;

  constructor(options: SessionManagerOptions) {
    this.#options = options;
    this.#trustedFrom = this.#clocks();
  }

  get state(): SessionState {
    return this.#state;
  }

  /** The session that is currently valid for this machine, or null. */
  get held(): SessionId | null {
    return this.#state === 'held' ? this.#session : null;
  }

  /** Like `held`, but gives a machine that has just started or woken up some time to get its session. */
  async waitUntilHeld(signal: AbortSignal): Promise<SessionId | null> {
    const { clock } = this.#options;
    const deadline = clock.now() + heldWaitMs;
    while (this.#state !== 'held' && this.#state !== 'closed' && !signal.aborted && clock.now() < deadline) {
      const changed = new AbortController();
      const unsubscribe = this.onState(() => changed.abort());
      await pause(clock, deadline - clock.now(), AbortSignal.any([signal, changed.signal]));
      unsubscribe();
    }
    return this.held;
  }

  /** The most recently opened session, even if its lease is no longer trusted. */
  get session(): SessionId | null {
    return this.#session;
  }

  get graceMs(): number {
    return sessionGraceMs(this.#options.ttlMs);
  }

  /** How many more milliseconds the lease can be relied on. */
  trustLeftMs(): number {
    return Math.max(0, trustedShare * this.#options.ttlMs - this.#sinceTrustedMs());
  }

  /** Milliseconds until other processes must stop the work under the lease, if this process has not. */
  guardLeftMs(): number {
    return guardedShare * this.#options.ttlMs - this.#sinceTrustedMs();
  }

  /** Subscribes to extensions of the lease. */
  onRenewed(listener: () => void): void {
    this.#renewed.add(listener);
  }

  onState(listener: (state: SessionState) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  start(): void {
    this.#unsubscribe = this.#options.replica.onEvent((event) => this.#onEvent(event));
    void this.#open(this.#options.firstRecord);
  }

  /**
   * Registers work that runs under the session until `ended` resolves. Until then the swarm must not give its locks to
   * others.
   */
  trackWork(ended: Promise<void>): void {
    this.#activeWork.add(ended);
    void ended.then(() => this.#activeWork.delete(ended));
  }

  /**
   * Closes the session in the log, so that its work is reassigned at once, and waits a bounded time for that. If work
   * is still running, the session is left to expire instead, and its locks' delays apply.
   */
  async stop(): Promise<void> {
    const session = this.#session;
    if (this.#stopping.signal.aborted) return;
    this.#stopping.abort();
    this.#cancelCheck?.();
    this.#setState('closed');
    this.#unsubscribe?.();
    if (session === null) return;
    if (await this.#allEnded())
      await this.#options.replica.propose({ type: 'session-closed', session }, { timeoutMs: closeWaitMs });
    else
      this.#options.logger.warn('programs still use locks of this machine: its session is left to expire', { session });
  }

  /** Returns false if some work is still running after its grace period. */
  async #allEnded(): Promise<boolean> {
    if (this.#activeWork.size === 0) return true;
    const ended = new AbortController();
    void Promise.all(this.#activeWork).then(() => ended.abort());
    return !(await pause(this.#options.clock, this.graceMs + killWaitMs, ended.signal));
  }

  /** Publishes this machine's current capacity to the log. */
  async announceCapacity(): Promise<void> {
    const session = this.#session;
    if (session === null) return;
    const result = await this.#options.replica.propose(
      { type: 'capacity-changed', session, capacity: this.#options.capacity() },
      { timeoutMs: 10_000 },
    );
    if (!result.ok)
      this.#options.logger.warn('the change of policy could not be announced', { reason: result.failure.message });
  }

  /** Announces the capacity again if the log's value differs. */
  #correctCapacity(session: SessionId): void {
    const { replica, capacity } = this.#options;
    const known = replica.state().sessions.get(session)?.capacity;
    if (known !== undefined && toCanonicalJson(known) !== toCanonicalJson(capacity())) void this.announceCapacity();
  }

  async #open(record: Boot): Promise<void> {
    const { self, name, ttlMs, replica, clock, logger, capacity } = this.#options;
    const session = sessionId(`${self}#${record.incarnation}.${record.boot}`);
    while (!this.#stopping.signal.aborted) {
      const sent = this.#clocks();
      const opened = await replica.propose(
        { type: 'session-opened', session, node: self, name, ttlMs, capacity: capacity(), program },
        { signal: this.#stopping.signal, timeoutMs: noTimeoutMs },
      );
      if (this.#stopping.signal.aborted) return;
      if (opened.ok || replica.state().sessions.get(session) !== null) {
        this.#session = session;
        this.#renewal = replica.state().sessions.get(session)?.renewal ?? 0;
        this.#trust(sent);
        this.#setState('held');
        this.#check();
        // The owner may have changed the policy while the session was being opened.
        this.#correctCapacity(session);
        return;
      }
      logger.warn('the session could not be opened', { reason: opened.failure.message });
      await pause(clock, reopenWaitMs, this.#stopping.signal);
    }
  }

  #check(): void {
    if (this.#stopping.signal.aborted || this.#session === null) return;
    const { ttlMs, clock } = this.#options;
    const sinceMs = this.#sinceTrustedMs();
    if (sinceMs >= trustedShare * ttlMs) this.#setState('uncertain');
    // All machines renew at the same wall-clock times, as far as their clocks agree, so that they share one consensus
    // round. Where one entry renews many sessions, that entry sets the pace instead: a second schedule would only add
    // rounds.
    const wall = clock.wall();
    const checkMs = ttlMs / checksPerTtl;
    const everyMs = ttlMs / renewalsPerTtl;
    const isTheMoment = wall % everyMs < checkMs && clock.now() - this.#batchRenewedAt > everyMs;
    this.#renewAfter(isTheMoment ? piggybackShare : 1);
    this.#cancelCheck = clock.setTimer(checkMs - (wall % checkMs), () => this.#check());
  }

  /** Renews the session if this share of the renewal interval has passed. */
  #renewAfter(share: number): void {
    const dueMs = (share * this.#options.ttlMs) / renewalsPerTtl;
    if (this.#session !== null && !this.#renewing && this.#sinceTrustedMs() >= dueMs) void this.#renew(this.#session);
  }

  async #renew(session: SessionId): Promise<void> {
    this.#renewing = true;
    const sent = this.#clocks();
    const renewed = await this.#options.replica.propose(
      { type: 'session-renewed', session, renewal: ++this.#renewal },
      { signal: this.#stopping.signal, timeoutMs: noTimeoutMs },
    );
    this.#renewing = false;
    if (this.#stopping.signal.aborted || this.#session !== session) return;
    if (!renewed.ok) {
      this.#options.logger.warn('the session was not renewed', { reason: renewed.failure.message });
      if (this.#options.replica.state().sessions.get(session) === null) this.#lost();
      return;
    }
    this.#trust(sent);
    // An announcement may have been lost, or have overtaken a later one.
    this.#correctCapacity(session);
    // A renewal that took long to be chosen proves little about the present: only a recent one makes the lease certain
    // again.
    if (this.#sinceTrustedMs() < trustedShare * this.#options.ttlMs) this.#setState('held');
    // A machine that rarely hears from the coordinator has just done so, and a renewal proposed now travels with its
    // reply.
    this.#renewAfter(piggybackShare);
  }

  #onEvent(event: NodeEvent): void {
    if (this.#session === null) return;
    // What a machine may offer depends on the level.
    if (mayChangeLevel(event)) this.#correctCapacity(this.#session);
    if (event.type === 'applied') {
      const type = event.request?.command.type;
      if (type === 'sessions-renewed') this.#batchRenewedAt = this.#options.clock.now();
      if (event.events.some((change) => change.type === 'session-ended' && change.session === this.#session))
        this.#lost();
      else if (type === 'session-renewed' || type === 'sessions-renewed') this.#renewAfter(piggybackShare);
    } else if (event.type === 'leases-extended') {
      if (event.isBatched) this.#batchRenewedAt = this.#options.clock.now();
      this.#renewAfter(piggybackShare);
    } else if (event.type === 'state-replaced' && this.#options.replica.state().sessions.get(this.#session) === null) {
      this.#lost();
    }
  }

  #lost(): void {
    if (this.#stopping.signal.aborted) return;
    this.#options.logger.warn('the session expired; opening another', { session: this.#session });
    this.#session = null;
    this.#cancelCheck?.();
    this.#setState('opening');
    void this.#openAnother();
  }

  /**
   * Opens a new session. Its number must be on disk first, so while the disk is full or failing the machine has no
   * session and retries.
   */
  async #openAnother(): Promise<void> {
    const { nextRecord, logger, clock } = this.#options;
    const record = await withBackoff(clock, recordRetry, this.#stopping.signal, () =>
      nextRecord().catch((error: unknown) => {
        logger.warn('cannot open another session yet', { reason: String(error) });
        return null;
      }),
    );
    if (record !== null) await this.#open(record);
  }

  #trust(sent: { instant: Instant; wall: WallTime }): void {
    this.#trustedFrom = sent;
    for (const listener of this.#renewed) listener();
  }

  #setState(state: SessionState): void {
    if (this.#state === state) return;
    this.#state = state;
    for (const listener of this.#listeners) listener(state);
  }

  /** The larger of the two clocks' elapsed times, because the monotonic clock may stop while the machine sleeps. */
  #sinceTrustedMs(): number {
    const now = this.#clocks();
    return Math.max(now.instant - this.#trustedFrom.instant, now.wall - this.#trustedFrom.wall);
  }

  #clocks(): { instant: Instant; wall: WallTime } {
    return { instant: this.#options.clock.now(), wall: this.#options.clock.wall() };
  }
}
