import type { Random } from '../../src-main/core/machine/random.ts';
import { chance, exponential, pick } from './random-streams.ts';
import type { SimNode } from './sim-node.ts';
import type { MembershipFaults } from './membership-faults.ts';
import type { World } from './world.ts';

/**
 * Injects disk faults: bit rot, failed fsyncs and full disks. A machine whose journal cannot be trusted restarts as a
 * new, empty voter, provided that a quorum of disks stays intact. A full disk makes a machine resign, or halt until
 * there is space.
 */
export class SimDiskFaults {
  readonly #world: World;
  readonly #upheaval: MembershipFaults;
  /** Machines that are low on disk space and have released their reserve. */
  readonly #low = new Set<SimNode>();

  constructor(world: World, upheaval: MembershipFaults) {
    this.#world = world;
    this.#upheaval = upheaval;
  }

  schedule(): void {
    const { slowEveryMs, failEveryMs, rotEveryMs, fullEveryMs } = this.#world.options.disk;
    const { nodes } = this.#world;
    this.#world.repeatFault('slow disk', slowEveryMs, (random) =>
      pick(random, nodes).disk.slow(exponential(random, 4_000)),
    );
    this.#world.repeatFault('failing disk', failEveryMs, (random) => pick(random, nodes).disk.failOnce());
    this.#world.repeatFault('rotten disk', rotEveryMs, (random) => this.#rot(pick(random, nodes), random));
    this.#world.repeatFault('full disk', fullEveryMs, (random) => this.#fill(pick(random, nodes), random));
  }

  /** Frees all disks and cancels pending failures. */
  heal(): void {
    for (const node of this.#world.nodes) {
      this.#freeSpace(node);
      node.disk.cancelPendingFailure();
    }
  }

  /** Called when a machine has started, to notify it if its disk is still full. */
  started(node: SimNode): void {
    if (this.#low.has(node)) this.#notifyFull(node);
  }

  /** Called when an fsync has failed. Returns whether the machine restarts as a new voter, discarding its state. */
  failed(node: SimNode): boolean {
    // A disk that the quorum cannot spare continues from whatever it still holds.
    if (!this.#upheaval.mayLose(node)) return false;
    this.#upheaval.renew(node, 'wiped');
    return true;
  }

  /** Cuts the power and flips a bit on the disk before the restart. */
  #rot(node: SimNode, random: Random): void {
    if (!node.up || !this.#upheaval.mayLose(node)) return;
    this.#world.log(`the disk of ${node.id} rots`);
    node.stop(true);
    node.disk.rot(random);
    if (node.disk.isDamaged) this.#upheaval.renew(node, 'wiped');
    this.#world.restartLater(node);
  }

  #fill(node: SimNode, random: Random): void {
    const forMs = exponential(random, 10_000);
    const whole = chance(random, 0.4);
    this.#world.log(`the disk of ${node.id} is ${whole ? 'full' : 'low'} for ${forMs.toFixed(0)} ms`);
    if (whole) node.disk.full = true;
    this.#low.add(node);
    this.#notifyFull(node);
    this.#world.queue.after(forMs, () => this.#freeSpace(node));
  }

  /** Checks S4: a coordinator resigns as soon as its disk is full. */
  #notifyFull(node: SimNode): void {
    node.dispatch({ type: 'disk-full' });
    if (node.machine?.role === 'coordinator')
      this.#world.reportViolation('resigning', `${node.id} coordinates although its disk is full`);
  }

  #freeSpace(node: SimNode): void {
    node.disk.full = false;
    if (this.#low.delete(node)) node.dispatch({ type: 'disk-ready' });
  }
}
