import type { FencingToken, LockName, SessionId } from '../../../shared/domain/ids.ts';
import type { LockOwner } from '../../../src-main/core/locks/commands.ts';
import type { StateEvent } from '../../../src-main/core/state-machine/events.ts';
import type { AgreedEntry, ReportViolation, Checker } from './checker.ts';

/** A client working under an exclusive lock, in simulated real time. */
export interface LockUse {
  readonly name: LockName;
  readonly session: SessionId;
  readonly owner: LockOwner;
  readonly token: FencingToken;
  readonly delayMs: number;
  /** False once its process is gone. */
  readonly isLive: () => boolean;
}

const claimOf = ({ session, owner }: Pick<LockUse, 'session' | 'owner'>): string => `${session}/${owner}`;

/**
 * Checks L6: passing locks on locally has the same outcome as going through the log. One client at a time uses a lock,
 * in wait queue order and with the token that the log assigns. A client that lost its lock or session may not know yet,
 * which is what fencing tokens are for.
 */
export class LockUseChecker implements Checker {
  readonly name = 'lock uses';
  readonly #fail: ReportViolation;
  #count = 0;
  readonly #uses = new Map<LockName, LockUse[]>();
  /** The highest token with which each lock has been used. */
  readonly #highest = new Map<LockName, FencingToken>();
  /** Tokens by lock and claim, both as given to clients and as recorded in the log. */
  readonly #tokens = new Map<string, FencingToken>();
  readonly #open = new Set<SessionId>();
  readonly #lost = new Set<string>();
  /** For a lock that was lost while in use, the time until which it must not be granted. */
  readonly #delayed = new Map<LockName, number>();
  /** The fraction by which clocks may run fast. */
  readonly #drift: number;

  constructor(fail: ReportViolation, drift: number) {
    this.#fail = fail;
    this.#drift = drift;
  }

  /** The number of lock uses that have started. */
  get count(): number {
    return this.#count;
  }

  recordStart(use: LockUse): void {
    this.#count += 1;
    // A lagging machine does not know yet that its session has ended or that the lock was taken away.
    if (!this.#open.has(use.session) || this.#lost.has(`${use.name} ${claimOf(use)}`)) return;
    const { name, token } = use;
    const present = this.#liveUses(name);
    const [other] = present;
    if (other !== undefined) this.#fail('alone', `${claimOf(use)} uses ${name} beside ${claimOf(other)}`);
    const highest = this.#highest.get(name) ?? 0;
    if (token <= highest) this.#fail('in line', `${claimOf(use)} uses ${name} with ${token} after ${highest}`);
    this.#highest.set(name, token);
    this.#uses.set(name, [...present, use]);
    this.#compare(name, claimOf(use), token);
  }

  recordEnd(name: LockName, session: SessionId, owner: LockOwner): void {
    this.#remove(name, (use) => use.session === session && use.owner === owner);
  }

  onAgreed({ events }: AgreedEntry, now: number): void {
    for (const event of events) this.#onEvent(event, now);
  }

  #onEvent(event: StateEvent, now: number): void {
    if (event.type === 'session-opened') this.#open.add(event.session);
    else if (event.type === 'session-ended') {
      this.#open.delete(event.session);
      for (const name of this.#uses.keys()) this.#loseSession(name, event, now);
    } else if (event.type === 'lock-ended' && event.cause !== 'released') {
      this.#lost.add(`${event.name} ${claimOf(event)}`);
      this.recordEnd(event.name, event.session, event.owner);
    } else if (event.type === 'lock-granted' && event.mode.type === 'exclusive') {
      const other = this.#liveUses(event.name).find(({ session }) => session !== event.session);
      if (other !== undefined)
        this.#fail('alone', `${event.name} is granted to ${claimOf(event)} while ${claimOf(other)} uses it`);
      if (now < (this.#delayed.get(event.name) ?? 0))
        this.#fail(
          'lock delay',
          `${event.name} is granted to ${claimOf(event)} while whoever lost it may still use it`,
        );
      this.#compare(event.name, claimOf(event), event.token);
    }
  }

  #loseSession(name: LockName, { session, expired }: { session: SessionId; expired: boolean }, now: number): void {
    for (const use of this.#liveUses(name)) {
      if (use.session !== session || !expired) continue;
      const until = now + use.delayMs * (1 - 2 * this.#drift) - 1;
      this.#delayed.set(name, Math.max(until, this.#delayed.get(name) ?? 0));
    }
    this.#remove(name, (use) => use.session === session);
  }

  #compare(name: LockName, claim: string, token: FencingToken): void {
    const key = `${name} ${claim}`;
    const known = this.#tokens.get(key);
    if (known !== undefined && known !== token)
      this.#fail('one token', `${claim} has ${name} with ${known} and with ${token}`);
    this.#tokens.set(key, token);
  }

  #liveUses(name: LockName): readonly LockUse[] {
    return (this.#uses.get(name) ?? []).filter((use) => use.isLive());
  }

  #remove(name: LockName, isOver: (use: LockUse) => boolean): void {
    this.#uses.set(
      name,
      (this.#uses.get(name) ?? []).filter((use) => !isOver(use)),
    );
  }
}
