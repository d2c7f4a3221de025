import type { NodeId } from '../../shared/domain/ids.ts';
import type { Random } from '../../src-main/core/machine/random.ts';
import { lossNoticedAfterMs, type ConfigurationChecker } from './checkers/configurations.ts';
import { between, chance, exponential, pick } from './random-streams.ts';
import type { SimNode } from './sim-node.ts';
import type { World } from './world.ts';

/**
 * Injects faults that change membership: disks wiped or restored from a backup, announced sleeps and shutdowns, and
 * members that are removed and readmitted. It never loses more disks than a quorum can tolerate.
 */
export class MembershipFaults {
  readonly #world: World;
  readonly #configurations: ConfigurationChecker;
  readonly #members: Set<NodeId>;
  /** When each machine lost its disk's contents. */
  readonly #lostAt = new Map<NodeId, number>();
  readonly #removedOnce = new Set<NodeId>();

  constructor(world: World, configurations: ConfigurationChecker, members: Set<NodeId>) {
    this.#world = world;
    this.#configurations = configurations;
    this.#members = members;
  }

  schedule(): void {
    const { wipeEveryMs, restoreEveryMs, departEveryMs, removeEveryMs } = this.#world.options.upheaval;
    this.#world.repeatFault('wipe', wipeEveryMs, (random) => this.#lose(pick(random, this.#world.nodes), 'wiped'));
    this.#world.repeatFault('backup', restoreEveryMs / 2, (random) => pick(random, this.#world.nodes).backUp());
    this.#world.repeatFault('restore', restoreEveryMs, (random) =>
      this.#lose(pick(random, this.#world.nodes), 'restored'),
    );
    this.#world.repeatFault('depart', departEveryMs, (random) => this.#depart(random));
    this.#world.repeatFault('remove', removeEveryMs, (random) => this.#remove(random));
  }

  /** Ends the fault phase: readmits every machine and cancels announced departures. */
  heal(): void {
    for (const node of this.#world.nodes) if (!this.#members.has(node.id)) this.#admit(node);
    for (const node of this.#world.nodes) node.dispatch({ type: 'departing', departure: null });
  }

  /** Members that have never been removed. */
  get settledMembers(): readonly NodeId[] {
    return [...this.#members].filter((node) => !this.#removedOnce.has(node));
  }

  /** How many more voters may be lost permanently. */
  get spare(): number {
    return this.#losable().spare;
  }

  #losable(): { voters: ReadonlySet<NodeId>; spare: number } {
    return this.#configurations.losable(
      (node, incarnation) =>
        !this.#members.has(node) || this.#world.nodes.find(({ id }) => id === node)?.incarnation !== incarnation,
    );
  }

  /**
   * Whether a quorum survives the loss of this machine's disk, among both the current voters and those that may be
   * chosen before earlier losses are noticed.
   */
  mayLose(node: SimNode): boolean {
    const { voters, spare } = this.#losable();
    const missed = [...this.#lostAt].every(
      ([id, at]) => id === node.id || this.#world.queue.now - at > lossNoticedAfterMs,
    );
    return missed && (!voters.has(node.id) || spare > 0);
  }

  #lose(node: SimNode, how: 'wiped' | 'restored'): void {
    // Machines that are down keep their disk, because a restart is already pending.
    if (!node.up || !this.#members.has(node.id) || !this.mayLose(node)) return;
    this.#world.log(`${node.id} is ${how}`);
    node.stop(true);
    this.renew(node, how);
    this.#world.restartLater(node);
  }

  /** Gives a stopped machine a new state directory. */
  renew(node: SimNode, how: 'wiped' | 'restored'): void {
    this.#configurations.lost(node.id, node.incarnation);
    this.#lostAt.set(node.id, this.#world.queue.now);
    node.renewDirectory(how);
  }

  #depart(random: Random): void {
    const node = pick(random, this.#world.nodes);
    if (!node.up || node.clock.asleep) return;
    const sleeps = chance(random, 0.6);
    this.#world.log(`${node.id} is about to ${sleeps ? 'sleep' : 'stop'}`);
    node.dispatch({ type: 'departing', departure: sleeps ? 'suspend' : 'shutdown' });
    const awayMs = exponential(random, this.#world.options.machine.sleepMs);
    this.#world.queue.after(between(random, 100, 2_500), () => {
      if (this.#world.quiet || !node.up) return;
      if (sleeps) {
        node.clock.sleep(awayMs);
        this.#world.queue.after(awayMs + 1, () => node.dispatch({ type: 'departing', departure: null }));
      } else {
        node.stop(false);
        this.#world.restartLater(node);
      }
    });
  }

  #remove(random: Random): void {
    const node = pick(random, this.#world.nodes);
    if (!node.up || !this.#members.has(node.id) || !this.mayLose(node) || this.#members.size === 1) return;
    this.remove(node, random);
  }

  /** Revokes the machine, which stops once it learns of that. During the storm it is later admitted again. */
  remove(node: SimNode, random: Random): void {
    this.revoke(node, random);
    if (this.#world.quiet) return node.stop(false);
    // The machine keeps sending until it learns of its own removal.
    this.#world.queue.after(between(random, 500, 6_000), () => {
      if (this.#world.quiet || this.#members.has(node.id)) return;
      node.stop(false);
      this.#world.queue.after(exponential(random, 10_000), () => {
        if (!this.#members.has(node.id)) this.#admit(node);
      });
    });
  }

  /** Ends the machine's membership. The others learn of it within seconds. */
  revoke(node: SimNode, random: Random): void {
    this.#world.log(`${node.id} is removed`);
    this.#members.delete(node.id);
    this.#removedOnce.add(node.id);
    this.#configurations.removed(node.id, node.incarnation);
    this.#broadcastMembers(random);
  }

  /** A removed machine rejoins with a new identity. */
  #admit(node: SimNode): void {
    node.stop(false);
    this.renew(node, 'wiped');
    this.#world.log(`${node.id} is admitted again`);
    this.#members.add(node.id);
    this.#broadcastMembers(this.#world.forks.named(`admit/${node.id}/${node.incarnation}`));
    node.start();
  }

  #broadcastMembers(random: Random): void {
    for (const node of this.#world.nodes) {
      this.#world.queue.after(between(random, 0, 2_000), () => {
        if (!this.#members.has(node.id)) return;
        node.dispatch({ type: 'members-changed', members: [...this.#members].map((id) => this.#world.memberRole(id)) });
      });
    }
  }
}
