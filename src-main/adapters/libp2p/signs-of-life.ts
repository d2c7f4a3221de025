import type { NodeId } from '../../../shared/domain/ids.ts';

/** Up to so many other machines each hears from each all the time. */
const fewMax = 10;
/**
 * A machine that has nothing to say to the others says that it is there this often: more seldom to many, for each of them
 * is woken by all. Every time is a multiple of the shorter ones, so that machines that count differently speak together.
 */
const signOfLifeMs = (others: number): number => (others <= fewMax ? 2_000 : others <= 20 ? 4_000 : 8_000);
/** How long a renewal in the log speaks for its machine: a crowd hears of one at least every 8.4 seconds. */
const vouchedMs = 10_000;
/** The signs that are left then find a link that is cut between two machines alone. The library ends one after two silent minutes. */
const vouchedSignMs = 60_000;
/** Somebody is missed after so many times the pause between signs. */
const missedAfter = 1.5;

export interface SignsOptions {
  readonly self: NodeId;
  /** How many machines are connected. */
  readonly others: () => number;
  /** Whether something is under way with that machine that would wait for it in vain. */
  readonly isInExchange: (peer: NodeId) => boolean;
  /** A clock that nobody sets. */
  readonly now: () => number;
}

/**
 * To whom this machine owes a sign of life, and whose it misses. Among many, signs from each to each would be most of what an
 * idle machine hears. But the log tells everybody who renews a session: two machines that both do, and have nothing to do with
 * each other, let it vouch for them. Without a coordinator, or for a machine that sleeps, that ends by itself.
 */
export class SignsOfLife {
  readonly #options: SignsOptions;
  readonly #vouchedAt = new Map<NodeId, number>();

  constructor(options: SignsOptions) {
    this.#options = options;
  }

  /** Between the moments at which signs are given. */
  get everyMs(): number {
    return signOfLifeMs(this.#options.others());
  }

  get isAmongMany(): boolean {
    return this.#options.others() > fewMax;
  }

  /** The log shows that this machine, perhaps the own one, was alive a moment ago. */
  vouch(node: NodeId): void {
    this.#vouchedAt.set(node, this.#options.now());
  }

  /** `sentAt`: when the peer was last sent anything. */
  isOwed(peer: NodeId, sentAt: number): boolean {
    const silentMs = this.#options.now() - sentAt;
    return silentMs >= this.everyMs / 4 && (silentMs >= vouchedSignMs || !this.#isVouched(peer));
  }

  /** How long the peer may send nothing before it is pinged. */
  allowedSilenceMs(peer: NodeId): number {
    return missedAfter * (this.#isVouched(peer) ? vouchedSignMs : this.everyMs);
  }

  #isVouched(peer: NodeId): boolean {
    const { self, isInExchange } = this.#options;
    const oldestMs = Math.max(this.#sinceVouchedMs(self), this.#sinceVouchedMs(peer));
    return this.isAmongMany && oldestMs <= vouchedMs && !isInExchange(peer);
  }

  #sinceVouchedMs(node: NodeId): number {
    return this.#options.now() - (this.#vouchedAt.get(node) ?? Number.NEGATIVE_INFINITY);
  }
}
