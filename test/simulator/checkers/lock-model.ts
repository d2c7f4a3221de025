import type { LockName, SessionId } from '../../../shared/domain/ids.ts';
import type { LockCommand, LockMode, RequestedLock } from '../../../src-main/core/locks/commands.ts';

interface LockRequest {
  readonly session: SessionId;
  readonly owner: string;
  readonly wishes: readonly RequestedLock[];
  readonly delayMs: number;
  readonly keeps: boolean;
  readonly ticketed?: boolean | undefined;
}

/** A request in the wait queue. Its `ticket` is its future token; without one, the token is the slot of the grant. */
interface Waiter extends LockRequest {
  readonly ticket: number | null;
}

interface Holding {
  readonly name: LockName;
  readonly claim: LockRequest;
  readonly token: number;
  mode: LockMode;
  /** The slot at which the lock was lost, or null while it is held. */
  lostAt: number | null;
}

/** One effect of a log entry on a lock, such as `grant x a#1/client:1@7`. An entry's transitions are unordered. */
export type LockTransition = string;

const who = ({ session, owner }: { readonly session: SessionId; readonly owner: string }): string =>
  `${session}/${owner}`;

/**
 * A reference model of the lock table, deliberately structured differently: one wait queue for all locks, in log order,
 * and one list of holdings. A request is granted when no earlier waiter wants any of the same locks and all of them are
 * available.
 */
export class LockModel {
  #waitQueue: Waiter[] = [];
  #holdings: Holding[] = [];

  /** Applies a command and returns its transitions, or null if it is refused. */
  apply(slot: number, command: LockCommand): LockTransition[] | null {
    switch (command.type) {
      case 'lock-requested': {
        const wishes = [{ name: command.name, mode: { type: 'exclusive' as const } }];
        return this.#request(slot, { ...command, wishes, delayMs: 15_000, keeps: false }, command.wait);
      }
      case 'locks-requested':
        return this.#request(slot, command, command.wait);
      case 'lock-abandoned': {
        this.#waitQueue = this.#waitQueue.filter(
          (each) => who(each) !== who(command) || !each.wishes.some(({ name }) => name === command.name),
        );
        return this.#end(
          slot,
          (holding) => holding.name === command.name && who(holding.claim) === who(command),
          false,
        );
      }
      case 'lock-released': {
        const held = this.#held(command.name).find(
          ({ claim, token }) => claim.session === command.session && token === command.token,
        );
        return held === undefined ? null : this.#end(slot, (holding) => holding === held, false);
      }
      case 'locks-released': {
        const held = command.names.map((name) =>
          this.#held(name).find(({ claim, token }) => who(claim) === who(command) && token === command.token),
        );
        return held.includes(undefined) ? null : this.#end(slot, (holding) => held.includes(holding), false);
      }
      case 'lock-downgraded': {
        const held = this.#held(command.name).find(
          ({ claim, token }) => who(claim) === who(command) && token === command.token,
        );
        if (held === undefined || held.mode.type === 'permit') return null;
        held.mode = { type: 'shared' };
        return this.#admit(slot);
      }
      case 'lock-force-released': {
        const held = this.#held(command.name)
          .filter(({ token }) => token === command.expectedToken)
          .filter(({ claim }) => command.node === undefined || claim.session.startsWith(`${command.node}#`));
        return held.length === 0 ? null : this.#end(slot, (holding) => held.includes(holding), true);
      }
      case 'lock-delay-ended': {
        const over = this.#holdings.filter(({ name, lostAt }) => name === command.name && lostAt === command.since);
        this.#holdings = this.#holdings.filter((holding) => !over.includes(holding));
        return over.length === 0 ? null : this.#admit(slot);
      }
    }
  }

  endSession(slot: number, session: SessionId, isLost: boolean): LockTransition[] {
    const passedOn = isLost ? this.#passOn(slot, session) : [];
    this.#waitQueue = this.#waitQueue.filter((each) => each.session !== session);
    return [...passedOn, ...this.#end(slot, ({ claim }) => claim.session === session && !claim.keeps, isLost)];
  }

  /**
   * A waiter of a lost session may already have received the lock by local hand-over. Its lock delay then applies, if
   * it is longer than the holder's.
   */
  #passOn(slot: number, session: SessionId): LockTransition[] {
    const transitions: LockTransition[] = [];
    for (const name of new Set(this.#holdings.map((holding) => holding.name))) {
      const holdings = this.#holdings.filter((holding) => holding.name === name);
      const held = holdings.filter(({ lostAt }) => lostAt === null);
      const last = (held.length > 0 ? held : holdings).find(({ claim }) => claim.session === session);
      if (last === undefined || last.claim.keeps) continue;
      const waiters = this.#waitQueue.filter(({ wishes }) => wishes.some((request) => request.name === name));
      const end = waiters.findIndex(
        (each) =>
          each.session !== session ||
          each.ticket === null ||
          each.wishes.length > 1 ||
          each.wishes[0]?.mode.type !== 'exclusive',
      );
      const chain = end < 0 ? waiters : waiters.slice(0, end);
      const longest = chain.toSorted((left, right) => right.delayMs - left.delayMs)[0];
      if (longest === undefined || longest.delayMs <= (held.length > 0 ? last.claim.delayMs : 0)) continue;
      const token = longest.ticket ?? slot;
      this.#holdings.push({ name, claim: longest, token, mode: { type: 'exclusive' }, lostAt: slot });
      transitions.push(`end ${name} ${who(longest)}@${token}`);
    }
    return transitions;
  }

  endOwner(slot: number, session: SessionId, owner: string): LockTransition[] {
    this.#waitQueue = this.#waitQueue.filter((each) => who(each) !== who({ session, owner }));
    return this.#end(slot, ({ claim }) => who(claim) === who({ session, owner }), false);
  }

  #held(name: LockName): Holding[] {
    return this.#holdings.filter((holding) => holding.name === name && holding.lostAt === null);
  }

  #request(slot: number, request: LockRequest, wait: boolean): LockTransition[] | null {
    const own = this.#holdings.filter(({ claim, lostAt }) => lostAt === null && who(claim) === who(request));
    const names = request.wishes.map(({ name }) => name);
    const isKnown =
      own.some(({ name }) => names.includes(name)) ||
      this.#waitQueue.some(
        (each) => who(each) === who(request) && each.wishes.some(({ name }) => names.includes(name)),
      );
    // A repeated request gets a reply and changes nothing. That the reply is the same is checked elsewhere.
    if (isKnown) return [];
    if (!this.#isSameKind(request.wishes)) return null;
    // Tokens increase along each wait queue, so no request gets a ticket behind a waiter whose token is not known yet.
    const isAmongTickets = this.#waitQueue.every(
      (each) => each.ticket !== null || !each.wishes.some(({ name }) => names.includes(name)),
    );
    const waiting = { ...request, ticket: request.ticketed === true && isAmongTickets ? slot : null };
    this.#waitQueue.push(waiting);
    const transitions = this.#admit(slot);
    if (!wait && this.#waitQueue.includes(waiting)) {
      this.#waitQueue = this.#waitQueue.filter((each) => each !== waiting);
      return null;
    }
    return transitions;
  }

  #isSameKind(wishes: readonly RequestedLock[]): boolean {
    const used = [...this.#holdings, ...this.#waitQueue.flatMap((each) => each.wishes)];
    return wishes.every(({ name, mode }) =>
      used.every((other) => other.name !== name || kind(other.mode) === kind(mode)),
    );
  }

  #end(slot: number, isEnded: (holding: Holding) => boolean, isLost: boolean): LockTransition[] {
    const ended = this.#holdings.filter((holding) => holding.lostAt === null && isEnded(holding));
    for (const holding of ended) if (isLost && holding.claim.delayMs > 0) holding.lostAt = slot;
    this.#holdings = this.#holdings.filter((holding) => !ended.includes(holding) || holding.lostAt !== null);
    return [
      ...ended.map((holding) => `end ${holding.name} ${who(holding.claim)}@${holding.token}`),
      ...this.#admit(slot),
    ];
  }

  #admit(slot: number): LockTransition[] {
    const transitions: LockTransition[] = [];
    const wanted = new Set<LockName>();
    for (const request of [...this.#waitQueue]) {
      const isIn = request.wishes.every(({ name, mode }) => !wanted.has(name) && this.#canGrant(name, mode));
      if (!isIn) {
        for (const { name } of request.wishes) wanted.add(name);
        continue;
      }
      this.#waitQueue = this.#waitQueue.filter((each) => each !== request);
      const token = request.ticket ?? slot;
      for (const { name, mode } of request.wishes) {
        this.#holdings.push({ name, claim: request, token, mode, lostAt: null });
        transitions.push(`grant ${name} ${who(request)}@${token}`);
      }
    }
    return transitions;
  }

  #canGrant(name: LockName, mode: LockMode): boolean {
    const inside = this.#holdings.filter((holding) => holding.name === name);
    if (mode.type === 'exclusive') return inside.length === 0;
    if (mode.type === 'shared') return inside.every((holding) => holding.mode.type === 'shared');
    return inside.length < mode.permits;
  }
}

const kind = (mode: LockMode): string => (mode.type === 'permit' ? `semaphore ${mode.permits}` : 'lock');
