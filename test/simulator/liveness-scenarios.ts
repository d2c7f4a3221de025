import { lockName, type LockName } from '../../shared/domain/ids.ts';
import { majority } from '../../src-main/core/machine/quorum.ts';
import type { Random } from '../../src-main/core/machine/random.ts';
import type { LockMode } from '../../src-main/core/locks/commands.ts';
import type { LockHolder } from '../../src-main/core/locks/records.ts';
import type { NodeMachine } from '../../src-main/core/node/node.ts';
import { rankPerBand, topBand } from '../../src-main/core/ranks/rank-table.ts';
import { mixedLockPrefix } from './checkers/histories.ts';
import type { MembershipFaults } from './membership-faults.ts';
import { between, chance, pick } from './random-streams.ts';
import { sessionTtlMs } from './sim-client.ts';
import type { SimNode } from './sim-node.ts';
import type { World } from './world.ts';

/** Far more than an election, a change of voters or a session's expiry takes on a healthy network. */
const patienceMs = 60_000;
/** How long a departing machine waits here. The real limit is shorter, but so are real delays. */
const departureMs = 10_000;
const pollMs = 50;

const scanner = lockName(`${mixedLockPrefix}scanner`);
const catalog = lockName(`${mixedLockPrefix}catalog`);

/**
 * Checks the promises of docs/protocols/membership.md that random faults cannot, because they need machines to stay away.
 * One scenario runs on a swarm that has recovered from its storm, with whatever voters, ranks and versions that left.
 */
export class LivenessScenarios {
  readonly #world: World;
  readonly #membership: MembershipFaults;
  readonly #random: Random;

  constructor(world: World, membership: MembershipFaults) {
    this.#world = world;
    this.#membership = membership;
    this.#random = world.forks.named('liveness');
  }

  run(): void {
    const { nodes } = this.#world;
    if (nodes.length < 3) return;
    for (const node of nodes) node.client?.resumeRenewing();
    this.#wait(sessionTtlMs / 2);
    if (this.#voters.length < 3 || this.#mayHaveAnchor) return;
    pick(this.#random, [() => this.#anyMajority(), () => this.#closeAllButOne(), () => this.#removeHolder()])();
  }

  /** M5: after an orderly departure, any majority of the voters goes on, such as any two of three. */
  #anyMajority(): void {
    const voters = this.#withoutLearners();
    const first = pick(this.#random, voters);
    this.#depart([first]);
    this.#wait(between(this.#random, 0, 15_000));
    const others = this.#shuffled(voters.filter((node) => node !== first));
    const lost = others.slice(0, voters.length - majority(voters.length));
    for (const node of lost) node.stop(chance(this.#random, 0.5));
    this.#wait(between(this.#random, 0, 15_000));
    this.#bringBack(first);
    this.#expectCoordinator('any majority');
    // Five voters have shrunk to three by now, since two are silent.
    if (voters.length > 3) return;
    this.#wait(5_000);
    others.at(-1)?.stop(true);
    for (const node of lost) this.#bringBack(node);
    this.#expectCoordinator('any majority');
  }

  /**
   * M6: if all voters but one depart in order, one by one or together, the last one goes on. If some of them
   * are known to be on much more, it may have to wait for those.
   */
  #closeAllButOne(): void {
    const [last, ...closing] = this.#shuffled(this.#withoutLearners());
    const moreAvailable = closing.filter((node) => last !== undefined && this.#isKnownToBeOnMore(node, last));
    for (const group of chance(this.#random, 0.5) ? [closing] : closing.map((node) => [node])) {
      this.#depart(group);
      this.#wait(between(this.#random, 0, 15_000));
    }
    for (const node of moreAvailable) this.#bringBack(node);
    this.#expectCoordinator('last one goes on');
  }

  /** Whether any machine has seen `node` for half a day, and has reason to prefer it to `other`. */
  #isKnownToBeOnMore(node: SimNode, other: SimNode): boolean {
    return this.#awake.some(({ machine }) => {
      if (machine === null) return false;
      const { ranks } = machine.state;
      const hoursOf = ({ id }: SimNode): number => machine.evidence?.met.find((met) => met.node === id)?.hours ?? 0;
      const isOutranked = ranks.pinOf(other.id) === 'never' || ranks.bandOf(node.id) >= ranks.bandOf(other.id) + 2;
      // An hour may begin while the machines depart, so the limits are a little wider than the coordinator's.
      return hoursOf(node) >= 11 && (isOutranked || hoursOf(other) < 0.8 * hoursOf(node));
    });
  }

  /** L9: a lock that outlives its session stays while its machine is off, and goes when that machine is removed. */
  #removeHolder(): void {
    const world = this.#world;
    const [gone, other] = this.#shuffled(world.nodes.filter(({ id }) => world.memberRole(id).role !== 'observer'));
    if (gone === undefined || other === undefined || !this.#takeLocks(gone, other)) return;
    const heldBy = ({ id }: SimNode): number =>
      [scanner, catalog].flatMap((name) => this.#holders(name)).filter(({ node }) => node === id).length;
    gone.stop(true);
    this.#until(() => this.#machine?.state.sessions.ofNode(gone.id) === null);
    this.#wait(10_000);
    if (heldBy(gone) !== 2) return world.reportViolation('kept locks', `${gone.id} is only off, but lost a lock`);
    const left = this.#machine?.state.levels.isBelowBase === false ? 0 : 1;
    this.#membership.revoke(gone, this.#random);
    if (!this.#until(() => heldBy(gone) <= left && this.#machine?.state.locks.isFree(scanner) === true))
      return world.reportViolation('kept locks', `${gone.id} was removed, but its locks are not free`);
    this.#wait(5_000);
    if (heldBy(other) !== 1)
      world.reportViolation('kept locks', `${other.id} lost its lock when ${gone.id} was removed`);
  }

  /** `first` gets one lock alone. Both wait behind a writer for another, so that they read it under one token. */
  #takeLocks(first: SimNode, second: SimNode): boolean {
    const request = (node: SimNode, name: LockName, mode: LockMode, owner: string): void => {
      const session = node.machine?.state.sessions.ofNode(node.id)?.id;
      const terms = { label: '', wait: true, wishes: [{ name, mode }], delayMs: 3_000, keeps: true };
      if (session !== undefined) node.client?.submit({ type: 'locks-requested', session, owner, ...terms });
      this.#wait(2_000);
    };
    request(first, scanner, { type: 'exclusive' }, 'hand:1');
    request(second, catalog, { type: 'exclusive' }, 'hand:2');
    for (const node of [first, second]) request(node, catalog, { type: 'shared' }, 'hand:3');
    const [writer] = this.#holders(catalog);
    if (writer === undefined) return false;
    const { session, owner, token } = writer;
    second.client?.submit({ type: 'locks-released', names: [catalog], session, owner, token });
    return this.#until(() => this.#holders(scanner).length === 1 && this.#holders(catalog).length === 2);
  }

  /** Each machine announces its departure, and goes as soon as the real node would (`handOverVote`). */
  #depart(nodes: readonly SimNode[]): void {
    const world = this.#world;
    const sleeps = chance(this.#random, 0.5);
    const waiting = new Set(nodes);
    for (const node of nodes) {
      world.log(`${node.id} is about to ${sleeps ? 'sleep' : 'stop'}`);
      node.dispatch({ type: 'departing', departure: sleeps ? 'suspend' : 'shutdown' });
    }
    const areGone = this.#until(() => {
      for (const node of [...waiting].filter(mayGo)) {
        waiting.delete(node);
        if (sleeps) {
          node.clock.sleep(100 * patienceMs);
          world.network.suspend(node.id);
        } else node.stop(false);
      }
      return waiting.size === 0;
    }, departureMs);
    if (!areGone) world.reportViolation('departure', `${[...waiting].map(({ id }) => id).join()} is kept waiting`);
  }

  #bringBack(node: SimNode): void {
    node.clock.wakeNow();
    this.#world.network.resume(node.id);
    node.start();
    node.dispatch({ type: 'departing', departure: null });
  }

  /** Turns the learners off, so that no voter has a replacement, and returns the voters. */
  #withoutLearners(): readonly SimNode[] {
    const voters = this.#voters;
    for (const node of this.#world.nodes) if (!voters.includes(node)) node.stop(false);
    this.#wait(5_000);
    return voters;
  }

  /** Only a linearizable read shows that a coordinator has a majority now, and is not just about to step down. */
  #expectCoordinator(claim: string): void {
    const names = this.#awake.map(({ id }) => id).join();
    let isRead = false;
    const works = this.#until(() => {
      this.#awake[0]?.client?.confirmCoordinator(() => (isRead = true));
      this.#wait(1_000);
      return isRead;
    });
    if (!works) this.#world.reportViolation(claim, `${names} are on, but have no coordinator`);
  }

  get #awake(): readonly SimNode[] {
    return this.#world.nodes.filter((node) => node.up && !node.clock.asleep);
  }

  /** The running node that has applied the most. */
  get #machine(): NodeMachine | undefined {
    return this.#awake
      .flatMap(({ machine }) => machine ?? [])
      .sort((left, right) => right.committed - left.committed)[0];
  }

  get #voters(): readonly SimNode[] {
    const voters = this.#machine?.config?.voters ?? [];
    return this.#world.nodes.filter(({ id }) => voters.some(({ node }) => node === id));
  }

  /** An anchor votes alone instead, and then the swarm depends on it. */
  get #mayHaveAnchor(): boolean {
    const ranks = this.#machine?.state.ranks;
    return this.#world.nodes.some(
      ({ id }) => ranks?.pinOf(id) === 'home-base' || (ranks?.rankOf(id) ?? 0) >= topBand * rankPerBand,
    );
  }

  #holders(name: LockName): readonly LockHolder[] {
    return this.#machine?.state.locks.get(name)?.holders ?? [];
  }

  #shuffled(nodes: readonly SimNode[]): readonly SimNode[] {
    const keyed = nodes.map((node) => ({ node, key: this.#random.next() }));
    return keyed.sort((left, right) => left.key - right.key).map(({ node }) => node);
  }

  #wait(forMs: number): void {
    this.#world.runUntil(this.#world.queue.now + forMs);
  }

  #until(holds: () => boolean, withinMs = patienceMs): boolean {
    const deadline = this.#world.queue.now + withinMs;
    while (!holds()) {
      if (this.#world.isBroken || this.#world.queue.now >= deadline) return false;
      this.#wait(pollMs);
    }
    return true;
  }
}

function mayGo({ id, machine }: SimNode): boolean {
  if (machine === null || machine.isSeatKept) return true;
  const { config, coordinator } = machine;
  return config?.voters.every(({ node }) => node !== id) === true && coordinator?.ballot.config === config.id;
}
