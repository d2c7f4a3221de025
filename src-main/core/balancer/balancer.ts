import { compareText } from '../../../shared/domain/ids.ts';
import type { BalancePolicy } from '../../../shared/domain/balance.ts';

/** One of several that could do the work. */
export interface Candidate {
  readonly id: string;
  /** How much it can do beside the others, such as its processors; above 0. */
  readonly weight: number;
  /** A measured round trip; null where none is known. */
  readonly distanceMs: number | null;
}

export interface Choice {
  readonly id: string;
  /** Ends the sentence “it was chosen as …”. */
  readonly reason: string;
}

/** What has come of the work that one was given. */
export interface Tally {
  readonly open: number;
  readonly done: number;
  readonly failed: number;
  /** Left out for so much longer because it failed; 0 when it is not. */
  readonly restsMs: number;
}

interface Account {
  open: number;
  done: number;
  failed: number;
  restsUntil: number;
  restMs: number;
  /** For `weighted`: what it is owed. */
  credit: number;
}

/** A failed one is left out this long, then twice as long each time until it succeeds. */
const restMinMs = 1_000;
const restMaxMs = 30_000;
const accountsMax = 4_096;

/** Chooses who does the next piece of work, and remembers what came of it. Told the time and a random number from 0 to 1. */
export class Balancer {
  readonly #accounts = new Map<string, Account>();
  #last = '';

  /** Null when there is nobody. When all have failed lately, whoever has rested longest is tried. */
  choose(candidates: readonly Candidate[], policy: BalancePolicy, nowMs: number, random: () => number): Choice | null {
    const awake = candidates.filter(({ id }) => this.#of(id).restsUntil <= nowMs);
    const [first, ...others] = awake;
    if (first === undefined) {
      const longest = least(candidates, ({ id }) => this.#of(id).restsUntil);
      return longest === null ? null : { id: longest.id, reason: 'the one whose failure is longest ago' };
    }
    if (others.length === 0) return { id: first.id, reason: 'the only one there' };
    return this.#among(awake, policy, random);
  }

  began(id: string): void {
    this.#of(id).open += 1;
    this.#last = id;
  }

  /** `succeeded` is null for work that was not taken because it was busy: that counts neither way. */
  ended(id: string, succeeded: boolean | null, nowMs: number): void {
    const account = this.#of(id);
    account.open = Math.max(0, account.open - 1);
    if (succeeded === null) return;
    if (succeeded) {
      account.done += 1;
      account.restMs = 0;
      account.restsUntil = 0;
      return;
    }
    account.failed += 1;
    account.restMs = Math.min(restMaxMs, Math.max(restMinMs, 2 * account.restMs));
    account.restsUntil = nowMs + account.restMs;
  }

  tally(id: string, nowMs: number): Tally {
    const { open, done, failed, restsUntil } = this.#accounts.get(id) ?? newAccount();
    return { open, done, failed, restsMs: Math.max(0, Math.ceil(restsUntil - nowMs)) };
  }

  #among(awake: readonly Candidate[], policy: BalancePolicy, random: () => number): Choice | null {
    switch (policy) {
      case 'two-random': {
        const one = Math.floor(random() * awake.length);
        const other = (one + 1 + Math.floor(random() * (awake.length - 1))) % awake.length;
        const pair = [awake[one], awake[other]].filter((candidate) => candidate !== undefined);
        return chosen(this.#leastBusy(pair), 'the less busy of two that were drawn');
      }
      case 'least-loaded':
        return chosen(this.#leastBusy(awake), 'the least busy');
      case 'round-robin': {
        const inOrder = [...awake].sort((left, right) => compareText(left.id, right.id));
        return chosen(inOrder.find(({ id }) => id > this.#last) ?? inOrder[0] ?? null, 'the next in turn');
      }
      case 'weighted':
        return chosen(this.#owed(awake), 'the next in turn, by what each can do');
      case 'nearest':
        return chosen(
          least(awake, ({ distanceMs }) => distanceMs ?? Number.POSITIVE_INFINITY),
          'the nearest',
        );
    }
  }

  #leastBusy(candidates: readonly Candidate[]): Candidate | null {
    return least(candidates, ({ id, weight }) => (this.#of(id).open + 1) / weight);
  }

  /** Smooth weighted round robin, as in nginx: shares are exact over a round, and nobody gets his in one lump. */
  #owed(awake: readonly Candidate[]): Candidate | null {
    for (const { id, weight } of awake) this.#of(id).credit += weight;
    const next = least(awake, ({ id }) => -this.#of(id).credit);
    if (next !== null) this.#of(next.id).credit -= awake.reduce((sum, { weight }) => sum + weight, 0);
    return next;
  }

  #of(id: string): Account {
    const known = this.#accounts.get(id);
    if (known !== undefined) return known;
    // The oldest that has nothing to do: names come and go for as long as the process lives.
    if (this.#accounts.size >= accountsMax)
      for (const [old, { open }] of this.#accounts) {
        if (open > 0) continue;
        this.#accounts.delete(old);
        break;
      }
    const account = newAccount();
    this.#accounts.set(id, account);
    return account;
  }
}

const newAccount = (): Account => ({ open: 0, done: 0, failed: 0, restsUntil: 0, restMs: 0, credit: 0 });

const chosen = (candidate: Candidate | null, reason: string): Choice | null =>
  candidate === null ? null : { id: candidate.id, reason };

/** The first of those with the smallest measure. */
function least<Value>(values: readonly Value[], measure: (value: Value) => number): Value | null {
  let best: Value | null = null;
  let bestMeasure = Number.POSITIVE_INFINITY;
  for (const value of values) {
    const own = measure(value);
    if (best !== null && own >= bestMeasure) continue;
    best = value;
    bestMeasure = own;
  }
  return best;
}
