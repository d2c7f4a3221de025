import { sessionId, type NodeId, type SessionId, type WallTime } from '../../../shared/domain/ids.ts';
import type { Instant } from '../../core/machine/time.ts';
import { supportedLevel } from '../../core/levels/feature-levels.ts';
import type { Program } from '../../core/levels/level-table.ts';
import type { NodeEvent } from '../../core/node/messages.ts';
import type { Capacity } from '../../core/state-machine/command.ts';
import { sortedText } from '../../core/state-machine/sorted-text.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import { pause, withBackoff } from '../common/backoff.ts';
import type { Boot } from '../common/node-record.ts';
import { untilAnsweredMs, type Replica } from './replica.ts';
import { version } from '../common/version.ts';

/** Share of the TTL after which a lease that was not renewed may no longer be relied on. */
const trustedShare = 0.7;
/** Share after which others end what works under the lease, if this process hangs. */
const guardedShare = 0.75;
const renewalsPerTtl = 4;
/** Whoever sees another machine renew its session after this share of the time joins in: then all do so at once. */
const joinsAfter = 0.5;
const checksPerTtl = 20;
const reopenWaitMs = 500;
/** For as long as this machine runs: without a session it takes no part. */
const recordRetry = { firstMs: 500, longestMs: 10_000, triesMax: Number.POSITIVE_INFINITY };
/** How long a stopping node waits for its session to be closed in the log; expiry does the same later. */
const closeWaitMs = 1_500;
/** Beyond its grace a program that is killed is gone within this time. */
const endedWithinMs = 500;

/**
 * `opening`: no session yet, or none any more. `held`: surely alive. `uncertain`: not renewed in time, so the
 * swarm may be about to give its locks and attempts to others: what runs under it must stop now.
 */
export type SessionState = 'opening' | 'held' | 'uncertain' | 'closed';

/**
 * Time that whatever works under a session gets to end by itself once it is uncertain: with the shares above and one
 * look at the clock in between, it is dead before 90 % of the lease.
 */
export const graceOf = (ttlMs: number): number => Math.min(2_000, 0.1 * ttlMs);

export interface SessionKeeperOptions {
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

/** What the others must know before the log may hold what only newer programs understand. */
const program: Program = { version, supports: supportedLevel };

/** Keeps this run's session alive in the log, and knows by its own clocks when it may be over. */
export class SessionKeeper {
  readonly #options: SessionKeeperOptions;
  readonly #stopping = new AbortController();
  readonly #listeners = new Set<(state: SessionState) => void>();
  readonly #renewed = new Set<() => void>();
  readonly #attended = new Set<Promise<void>>();
  #session: SessionId | null = null;
  #state: SessionState = 'opening';
  #renewal = 0;
  #renewing = false;
  /** When one entry last renewed many sessions. */
  #jointAt = Number.NEGATIVE_INFINITY;
  /** Both clocks at the moment the last successful renewal was sent, not answered. */
  #trustedFrom: { instant: Instant; wall: WallTime };
  #unsubscribe: (() => void) | null = null;
  #cancelCheck: (() => void) | null = null;

  constructor(options: SessionKeeperOptions) {
    this.#options = options;
    this.#trustedFrom = this.#clocks();
  }

  get state(): SessionState {
    return this.#state;
  }

  /** The session this machine may act under right now, or null. */
  get held(): SessionId | null {
    return this.#state === 'held' ? this.#session : null;
  }

  /** The session opened last, whether or not it can still be relied on. */
  get session(): SessionId | null {
    return this.#session;
  }

  get graceMs(): number {
    return graceOf(this.#options.ttlMs);
  }

  /** Milliseconds for which the lease is still relied on. */
  trustLeftMs(): number {
    return Math.max(0, trustedShare * this.#options.ttlMs - this.#sinceTrustedMs());
  }

  /** Milliseconds after which others have to end what works under the lease, if this process does not. */
  guardLeftMs(): number {
    return guardedShare * this.#options.ttlMs - this.#sinceTrustedMs();
  }

  /** The lease can be relied on for longer. */
  onRenewed(listener: () => void): void {
    this.#renewed.add(listener);
  }

  onState(listener: (state: SessionState) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  start(): void {
    this.#unsubscribe = this.#options.replica.onEvent((event) => this.#heard(event));
    void this.#open(this.#options.firstRecord);
  }

  /** Something works under the session until `ended` resolves: so long the swarm must not give its locks to others. */
  attend(ended: Promise<void>): void {
    this.#attended.add(ended);
    void ended.then(() => this.#attended.delete(ended));
  }

  /**
   * Closes the session in the log, so that its work moves on at once; waits a bounded time for it. What has not ended by then
   * keeps the session open: it expires later, and the delays of its locks count.
   */
  async stop(): Promise<void> {
    const session = this.#session;
    if (this.#stopping.signal.aborted) return;
    this.#stopping.abort();
    this.#cancelCheck?.();
    this.#become('closed');
    this.#unsubscribe?.();
    if (session === null) return;
    if (await this.#allEnded())
      await this.#options.replica.propose({ type: 'session-closed', session }, { timeoutMs: closeWaitMs });
    else
      this.#options.logger.warn('programs still use locks of this machine: its session is left to expire', { session });
  }

  /** False when something goes on although it had its time to end. */
  async #allEnded(): Promise<boolean> {
    if (this.#attended.size === 0) return true;
    const ended = new AbortController();
    void Promise.all(this.#attended).then(() => ended.abort());
    return !(await pause(this.#options.clock, this.graceMs + endedWithinMs, ended.signal));
  }

  /** Tells the swarm what this machine offers now. */
  async announceCapacity(): Promise<void> {
    const session = this.#session;
    if (session === null) return;
    const told = await this.#options.replica.propose(
      { type: 'capacity-changed', session, capacity: this.#options.capacity() },
      { timeoutMs: 10_000 },
    );
    if (!told.ok)
      this.#options.logger.warn('the change of policy could not be announced', { reason: told.failure.message });
  }

  /** Announces what this machine offers where the log says something else. */
  #correctCapacity(session: SessionId): void {
    const { replica, capacity } = this.#options;
    const known = replica.state().sessions.get(session)?.capacity;
    if (known !== undefined && sortedText(known) !== sortedText(capacity())) void this.announceCapacity();
  }

  async #open(record: Boot): Promise<void> {
    const { self, name, ttlMs, replica, clock, logger, capacity } = this.#options;
    const session = sessionId(`${self}#${record.incarnation}.${record.boot}`);
    while (!this.#stopping.signal.aborted) {
      const sent = this.#clocks();
      const opened = await replica.propose(
        { type: 'session-opened', session, node: self, name, ttlMs, capacity: capacity(), program },
        { signal: this.#stopping.signal, timeoutMs: untilAnsweredMs },
      );
      if (this.#stopping.signal.aborted) return;
      if (opened.ok || replica.state().sessions.get(session) !== null) {
        this.#session = session;
        this.#renewal = replica.state().sessions.get(session)?.renewal ?? 0;
        this.#trust(sent);
        this.#become('held');
        this.#check();
        // The owner may have changed the policy while the opening was under way.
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
    if (sinceMs >= trustedShare * ttlMs) this.#become('uncertain');
    // All machines renew at the same moments, as far as their clocks agree: then all of them share a round of the log.
    // Where many do so in one entry, that sets the pace: a second one would only add rounds.
    const [wall, checkMs, everyMs] = [clock.wall(), ttlMs / checksPerTtl, ttlMs / renewalsPerTtl];
    const isTheMoment = wall % everyMs < checkMs && clock.now() - this.#jointAt > everyMs;
    this.#renewAfter(isTheMoment ? joinsAfter : 1);
    this.#cancelCheck = clock.setTimer(checkMs - (wall % checkMs), () => this.#check());
  }

  /** Renews the session if this share of the time between two renewals is over. */
  #renewAfter(share: number): void {
    const dueMs = (share * this.#options.ttlMs) / renewalsPerTtl;
    if (this.#session !== null && !this.#renewing && this.#sinceTrustedMs() >= dueMs) void this.#renew(this.#session);
  }

  async #renew(session: SessionId): Promise<void> {
    this.#renewing = true;
    const sent = this.#clocks();
    const renewed = await this.#options.replica.propose(
      { type: 'session-renewed', session, renewal: this.#renewal + 1 },
      { signal: this.#stopping.signal, timeoutMs: untilAnsweredMs },
    );
    this.#renewing = false;
    if (this.#stopping.signal.aborted || this.#session !== session) return;
    if (!renewed.ok) {
      this.#options.logger.warn('the session was not renewed', { reason: renewed.failure.message });
      if (this.#options.replica.state().sessions.get(session) === null) this.#lost();
      return;
    }
    this.#renewal++;
    this.#trust(sent);
    // An announcement may have been lost, or have overtaken a later one.
    this.#correctCapacity(session);
    // A renewal that took long to be chosen proves little about now: only a fresh one makes the lease certain again.
    if (this.#sinceTrustedMs() < trustedShare * this.#options.ttlMs) this.#become('held');
    // Whoever hears the coordinator seldom has just heard it: what is said now goes with the answer.
    this.#renewAfter(joinsAfter);
  }

  #heard(event: NodeEvent): void {
    if (this.#session === null) return;
    if (event.type === 'applied') {
      const type = event.request?.command.type;
      if (type === 'sessions-renewed') this.#jointAt = this.#options.clock.now();
      if (event.events.some((change) => change.type === 'session-ended' && change.session === this.#session))
        this.#lost();
      else if (type === 'session-renewed' || type === 'sessions-renewed') this.#renewAfter(joinsAfter);
    } else if (event.type === 'state-replaced' && this.#options.replica.state().sessions.get(this.#session) === null) {
      this.#lost();
    }
  }

  #lost(): void {
    if (this.#stopping.signal.aborted) return;
    this.#options.logger.warn('the session is over; opening another', { session: this.#session });
    this.#session = null;
    this.#cancelCheck?.();
    this.#become('opening');
    void this.#openAnother();
  }

  /** Its number must be on disk first: while that is full or fails, the machine has no session and tries again. */
  async #openAnother(): Promise<void> {
    const { nextRecord, logger, clock } = this.#options;
    const record = await withBackoff(clock, recordRetry, this.#stopping.signal, () =>
      nextRecord().catch((error: unknown) => {
        logger.warn('no further session can be opened yet', { reason: String(error) });
        return null;
      }),
    );
    if (record !== null) await this.#open(record);
  }

  #trust(sent: { instant: Instant; wall: WallTime }): void {
    this.#trustedFrom = sent;
    for (const listener of this.#renewed) listener();
  }

  #become(state: SessionState): void {
    if (this.#state === state) return;
    this.#state = state;
    for (const listener of this.#listeners) listener(state);
  }

  /** The longer of both clocks' opinions: the monotonic one may stand still while the machine sleeps. */
  #sinceTrustedMs(): number {
    const now = this.#clocks();
    return Math.max(now.instant - this.#trustedFrom.instant, now.wall - this.#trustedFrom.wall);
  }

  #clocks(): { instant: Instant; wall: WallTime } {
    return { instant: this.#options.clock.now(), wall: this.#options.clock.wall() };
  }
}
