import type { Slot } from '../../shared/domain/ids.ts';
import { baseLevel } from '../../src-main/core/levels/feature-levels.ts';
import type { Random } from '../../src-main/core/machine/random.ts';
import { removalAnnouncedMs } from '../../src-main/core/membership/pending-removals.ts';
import { voteMoveMs } from '../../src-main/core/membership/removal-rule.ts';
import type { MembershipFaults } from './membership-faults.ts';
import { between, chance, pick } from './random-streams.ts';
import type { SimNode } from './sim-node.ts';
import type { World } from './world.ts';

const pollMs = 100;
/** Far more than an election or a change of voters takes on a healthy network. */
const patienceMs = 60_000;
/** Enough for announcements to expire, and for the voters to change once more after that. */
const settleMs = 2 * removalAnnouncedMs;

type Outcome = 'removed' | 'refused' | 'interrupted';

interface Removal {
  readonly remover: SimNode;
  /** The remover itself, if it leaves. */
  readonly target: SimNode;
  outcome: Outcome | null;
}

/**
 * Removes voters as `prepareRemoval` does, by the product's rule alone. `MembershipFaults` instead asks a checker
 * which machines can be spared.
 */
export class VoterRemovals {
  readonly #world: World;
  readonly #membership: MembershipFaults;
  readonly #random: Random;

  constructor(world: World, membership: MembershipFaults) {
    this.#world = world;
    this.#membership = membership;
    this.#random = world.forks.named('voter removals');
  }

  /**
   * During the storm a remover gives up unless the vote has moved. What the rule allows after its wait rests on the
   * remover's own knowledge, which the storm can make arbitrarily stale.
   */
  schedule(): void {
    this.#world.repeatFault('remove-voter', this.#world.options.upheaval.removeVoterEveryMs, (random) =>
      this.#start(random, true),
    );
  }

  /**
   * M7: takes a recovered swarm apart, with machines that are off, removals at the same time, and removers that crash.
   * After each round, the machines that are left must have a majority.
   */
  dismantle(): void {
    const world = this.#world;
    const random = this.#random;
    for (let round = 0; round < 3 && this.#members.length > 1 && !world.isBroken; round++) {
      for (const node of this.#members) this.#turnOn(node);
      this.#wait(settleMs);
      if (!this.#expectMajority('with all members on')) return;
      if (chance(random, 0.5)) pick(random, this.#members).stop(true);
      this.#wait(between(random, 3_000, 6_000));
      const hadMajority = this.#hasMajority(voteMoveMs);
      const removals = this.#runRound();
      if (hadMajority) this.#expectMajority('after a removal');
      if (hadMajority) this.#expectNoRefusal(removals);
    }
    for (const node of this.#members) this.#turnOn(node);
    this.#expectMajority('after the last removal');
  }

  #runRound(): readonly Removal[] {
    const random = this.#random;
    const first = this.#start(random, false);
    this.#wait(chance(random, 0.5) ? between(random, 0, 20) : between(random, 0, 1_000));
    const second = chance(random, 0.5) ? this.#start(random, false) : null;
    if (first !== null && chance(random, 0.2)) {
      first.remover.stop(false);
      if (this.#isMember(first.remover)) first.remover.start();
    }
    const removals = [first, second].filter((removal) => removal !== null);
    while (removals.some(({ outcome }) => outcome === null) && !this.#world.isBroken) this.#wait(pollMs);
    this.#wait(settleMs);
    return removals;
  }

  /** A single removal succeeds if another machine is on to take the vote. Older versions ignore announcements. */
  #expectNoRefusal([removal, other]: readonly Removal[]): void {
    if (removal?.outcome !== 'refused' || other !== undefined || !this.#world.versions.isUniform) return;
    if (this.#members.some((node) => node.up && node !== removal.target))
      this.#world.reportViolation('removal', `${removal.target.id} keeps its vote, although others are on`);
  }

  /** Starts to remove a machine, usually a voter. Returns null if no machine can do that now. */
  #start(random: Random, needsMove: boolean): Removal | null {
    const world = this.#world;
    const removers = this.#members.filter(
      ({ id, up, clock }) => up && !clock.asleep && world.versions.supportedBy(id) >= baseLevel,
    );
    if (removers.length === 0) return null;
    const remover = pick(random, removers);
    const voters = this.#members.filter(({ id }) => remover.machine?.config?.voters.some(({ node }) => node === id));
    const chosen = pick(random, voters.length > 0 && chance(random, 0.8) ? voters : this.#members);
    const target = world.memberRole(remover.id).role === 'admin' ? chosen : remover;
    const removal: Removal = { remover, target, outcome: null };
    world.log(`${remover.id} is about to remove ${target.id}`);
    this.#poll(removal, random, needsMove);
    return removal;
  }

  #poll(removal: Removal, random: Random, needsMove: boolean): void {
    const { remover, target } = removal;
    const world = this.#world;
    const { machine } = remover;
    const startedAt = world.queue.now;
    const end = (outcome: Outcome): void => {
      removal.outcome = outcome;
      world.log(`the removal of ${target.id} ends as ${outcome}`);
    };
    /** Returns whether the removal is over. */
    const decide = (readSlot: Slot | null): boolean => {
      if (removal.outcome !== null) return true;
      const waitedMs = world.queue.now - startedAt;
      const isGivenUp = needsMove && (world.quiet || waitedMs > voteMoveMs);
      const mayRemove = this.#isMember(remover) && this.#isMember(target) && this.#members.length > 1;
      if (machine === null || remover.machine !== machine || isGivenUp || !mayRemove) end('interrupted');
      else {
        const attempt = { target: target.id, waitedMs: needsMove ? 0 : waitedMs, readSlot, lostVotes: [] };
        const { type } = machine.judgeRemoval(attempt);
        if (type === 'wait') return false;
        end(type === 'remove' ? 'removed' : 'refused');
        if (type === 'remove') this.#membership.remove(target, random);
      }
      return true;
    };
    const next = (): void => {
      if (decide(null)) return;
      if (!remover.clock.asleep) {
        remover.dispatch({ type: 'removing', node: target.id });
        const askedAt = world.queue.now;
        // Like the product, it gives up a read long before the announcement expires.
        remover.client?.confirmCoordinator((slot) => world.queue.now - askedAt <= 1_000 && decide(slot));
      }
      world.queue.after(pollMs, next);
    };
    next();
  }

  #expectMajority(when: string): boolean {
    if (this.#world.isBroken) return false;
    if (this.#hasMajority(patienceMs)) return true;
    const names = this.#members.flatMap(({ id, up }) => (up ? id : [])).join();
    this.#world.reportViolation('removal', `${names} have no majority ${when}`);
    return false;
  }

  /** True also if no member is on. */
  #hasMajority(withinMs: number): boolean {
    const reader = this.#members.find(({ up }) => up);
    let isRead = reader === undefined;
    for (let waitedMs = 0; !isRead && waitedMs < withinMs; waitedMs += 1_000) {
      reader?.client?.confirmCoordinator(() => (isRead = true));
      this.#wait(1_000);
    }
    return isRead;
  }

  #turnOn(node: SimNode): void {
    node.clock.wakeNow();
    this.#world.network.resume(node.id);
    node.start();
    node.dispatch({ type: 'departing', departure: null });
  }

  get #members(): readonly SimNode[] {
    return this.#world.nodes.filter((node) => this.#isMember(node));
  }

  #isMember({ id }: SimNode): boolean {
    return this.#world.members.includes(id);
  }

  #wait(forMs: number): void {
    this.#world.runUntil(this.#world.queue.now + forMs);
  }
}
