import type { FencingToken, LockName, SessionId } from '../../../shared/domain/ids.ts';
import type { NodeMessage } from '../../../src-main/core/node/messages.ts';
import { compareBallots, type Ballot } from '../../../src-main/core/paxos/ballot.ts';
import type { StateEvent } from '../../../src-main/core/state-machine/events.ts';
import type { AgreedEntry, ReportViolation, Checker, NodeRun } from './checker.ts';
import { level39 } from '../../released-levels.ts';
import { mixedLockPrefix } from './histories.ts';

interface Tenure {
  readonly session: SessionId;
  readonly token: FencingToken;
}

interface Lease {
  renewal: number;
  readonly ttlMs: number;
  /** When the latest renewal was first applied on any node, in simulated real time. */
  since: number;
  /** When the latest acknowledged renewal was sent. */
  trustedFrom: number;
  /** When an expiry was first proposed for each logged renewal. */
  readonly expiries: Map<number, number>;
}

/**
 * Checks L1: no other grant happens between a grant and its end. L2: a lock's tokens strictly increase. L3: a fenced
 * resource sees only tokens that were granted to the writer. L4: no session expires early or despite a renewal.
 */
export class LockChecker implements Checker {
  readonly name = 'locks';
  readonly #fail: ReportViolation;
  readonly #holders = new Map<LockName, Tenure>();
  readonly #highest = new Map<LockName, FencingToken>();
  readonly #granted = new Map<string, SessionId>();
  readonly #leases = new Map<SessionId, Lease>();
  /** The leases of all sessions, including those that have ended. */
  readonly #everLeased = new Map<SessionId, Lease>();
  /** The highest token that each fenced resource has seen. */
  readonly #seen = new Map<LockName, FencingToken>();
  /** The fraction by which clocks may run fast. */
  readonly #drift: number;

  readonly #now: () => number;
  #agreedSlot = 0;
  /** The highest ballot under which a coordinator has sent anything. */
  #latestTerm: Ballot | null = null;

  constructor(fail: ReportViolation, drift: number, now: () => number) {
    this.#now = now;
    this.#fail = fail;
    this.#drift = drift;
  }

  onAgreed(entry: AgreedEntry, now: number): void {
    this.#agreedSlot = entry.slot;
    this.#followLease(entry, now);
    for (const event of entry.events) this.#onEvent(entry, event, now);
  }

  onSent(_: NodeRun, message: NodeMessage): void {
    if (message.type === 'heartbeat' && compareBallots(message.ballot, this.#latestTerm ?? message.ballot) >= 0)
      this.#latestTerm = message.ballot;
    for (const entry of message.type === 'accept' ? message.entries : []) {
      const command = entry.type === 'payload' ? entry.payload.request.command : null;
      if (command?.type !== 'session-expired') continue;
      const lease = this.#leases.get(command.session);
      if (lease === undefined || lease.expiries.has(command.renewal)) continue;
      lease.expiries.set(command.renewal, this.#now());
      this.#checkProposedExpiry(command.session, lease);
    }
  }

  /** Called when a machine sends a renewal. Returns the function to call if it is acknowledged. */
  onRenewalSent(session: SessionId, renewal: number, machine: NodeRun['machine']): () => void {
    const sentAt = this.#now();
    const agreedSlot = this.#agreedSlot;
    const term = this.#latestTerm;
    return () => {
      const lease = this.#everLeased.get(session);
      const logged = lease?.renewal ?? 0;
      if (lease === undefined || (logged < renewal && machine.state.levels.level < level39))
        return this.#fail(
          'acknowledged is durable',
          `${session} was told of renewal ${renewal}; the log has ${logged}`,
        );
      if (machine.committed < agreedSlot)
        this.#fail(
          'stale renewal',
          `${session} is renewed at slot ${machine.committed}, but asked after ${agreedSlot}`,
        );
      const own = machine.role === 'coordinator' ? machine.ballot : null;
      if (logged < renewal && own !== null && compareBallots(own, term ?? own) < 0)
        this.#fail('expiry safety', `${session} is renewed by a coordinator whose successor already counts its lease`);
      lease.trustedFrom = Math.max(lease.trustedFrom, sentAt);
      this.#checkProposedExpiry(session, lease);
    };
  }

  /** A proposed expiry can be chosen at any time, even terms later, so it is already a fault to have an early one around. */
  #checkProposedExpiry(session: SessionId, lease: Lease): void {
    const afterMs = (lease.expiries.get(lease.renewal) ?? Number.POSITIVE_INFINITY) - lease.trustedFrom;
    if (this.#isEarly(afterMs, lease))
      this.#fail(
        'expiry safety',
        `the expiry of ${session} is proposed ${afterMs} ms after an acknowledged renewal was sent`,
      );
  }

  #isEarly(afterMs: number, { ttlMs }: Lease): boolean {
    return afterMs < ttlMs * (1 - 2 * this.#drift) - 1;
  }

  /** Simulates a write to the resource that a lock protects. Returns whether the resource accepted it. */
  fencedWrite(name: LockName, session: SessionId, token: FencingToken): boolean {
    const highest = this.#seen.get(name);
    if (highest !== undefined && token < highest) return false;
    this.#seen.set(name, token);
    const owner = this.#granted.get(`${name}@${token}`);
    if (owner !== session)
      this.#fail(
        'fenced effects',
        `${session} writes under ${name} with token ${token}, granted to ${owner ?? 'nobody'}`,
      );
    return true;
  }

  #onEvent({ slot }: AgreedEntry, event: StateEvent, now: number): void {
    // Locks that can have several holders have their own checker.
    if ('name' in event && event.name.startsWith(mixedLockPrefix)) return;
    if (event.type === 'lock-granted') {
      const holder = this.#holders.get(event.name);
      if (holder !== undefined)
        this.#fail(
          'lock exclusion',
          `slot ${slot} grants ${event.name} to ${event.session}, held by ${holder.session}`,
        );
      const highest = this.#highest.get(event.name) ?? 0;
      if (event.token <= highest)
        this.#fail('token growth', `slot ${slot} grants ${event.name} with ${event.token} after ${highest}`);
      if (!this.#leases.has(event.session))
        this.#fail('lock exclusion', `slot ${slot} grants ${event.name} to ${event.session}, which has ended`);
      this.#holders.set(event.name, event);
      this.#highest.set(event.name, event.token);
      this.#granted.set(`${event.name}@${event.token}`, event.session);
    } else if (event.type === 'lock-ended') {
      const holder = this.#holders.get(event.name);
      if (holder?.token !== event.token)
        this.#fail('lock exclusion', `slot ${slot} ends ${event.name} of token ${event.token}, not held`);
      this.#holders.delete(event.name);
    } else if (event.type === 'session-ended') {
      this.#endSession(event.session, event.expired, now, slot);
    }
  }

  /** A batched renewal identifies sessions by position, so it must be applied to the same session list it was built for. */
  #followJointRenewals(renewals: readonly number[], now: number): void {
    const leases = [...this.#leases].sort(([left], [right]) => (left < right ? -1 : 1)).map(([, lease]) => lease);
    const fits = leases.every(({ renewal }, index) => renewals[index] === 0 || renewals[index] === renewal + 1);
    if (!fits || leases.length !== renewals.length)
      this.#fail('expiry safety', `renewals ${renewals.join()} meet ${leases.map(({ renewal }) => renewal).join()}`);
    for (const lease of leases.filter((_, index) => renewals[index] !== 0)) {
      lease.renewal += 1;
      lease.since = now;
    }
  }

  #followLease({ request, result, events }: AgreedEntry, now: number): void {
    const command = request?.command;
    if (command?.type === 'session-opened' && events.some((event) => event.type === 'session-opened')) {
      const lease = {
        renewal: 0,
        ttlMs: command.ttlMs,
        since: now,
        trustedFrom: Number.NEGATIVE_INFINITY,
        expiries: new Map<number, number>(),
      };
      this.#leases.set(command.session, lease);
      this.#everLeased.set(command.session, lease);
    } else if (command?.type === 'session-renewed' && result.type === 'done') {
      const lease = this.#leases.get(command.session);
      if (lease === undefined || command.renewal <= lease.renewal) return;
      lease.renewal = command.renewal;
      lease.since = now;
    } else if (command?.type === 'sessions-renewed') {
      this.#followJointRenewals(command.renewals, now);
    } else if (command?.type === 'session-expired' && result.type === 'done') {
      const lease = this.#leases.get(command.session);
      if (lease !== undefined && lease.renewal !== command.renewal) {
        this.#fail(
          'expiry safety',
          `${command.session} expires for renewal ${command.renewal}, but was renewed as ${lease.renewal}`,
        );
      }
    }
  }

  #endSession(session: SessionId, expired: boolean, now: number, slot: number): void {
    const lease = this.#leases.get(session);
    if (lease === undefined) this.#fail('expiry safety', `slot ${slot} ends ${session}, which is not open`);
    else if (expired && this.#isEarly(now - lease.since, lease)) {
      this.#fail(
        'expiry safety',
        `${session} expires ${now - lease.since} ms after its renewal, before ${lease.ttlMs} ms`,
      );
    }
    this.#leases.delete(session);
  }
}
