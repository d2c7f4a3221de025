import type { Random } from '../../src-main/core/machine/random.ts';
import { chance, exponential, pick } from './random-streams.ts';
import { CoordinatorPartitions } from './coordinator-partitions.ts';
import { StalledExpiries } from './stalled-expiries.ts';
import type { World } from './world.ts';

/** Injects network faults: two-way and one-way partitions, unplugged machines and dropped connections. */
export class SimNetworkFaults {
  readonly #world: World;
  readonly pursuit: CoordinatorPartitions;

  constructor(world: World) {
    this.#world = world;
    this.pursuit = new CoordinatorPartitions(world);
  }

  schedule(): void {
    const { nodes, network } = this.#world;
    const { partitionEveryMs, unplugEveryMs, flapEveryMs } = this.#world.options.network;
    this.#world.repeatFault('partition', partitionEveryMs, (random) => this.#partition(random));
    this.#world.repeatFault('unplug', unplugEveryMs, (random) => this.#unplug(random));
    this.#world.repeatFault('flap', flapEveryMs, (random) => {
      const left = pick(random, nodes);
      const right = pick(random, nodes);
      if (left !== right) network.drop(left.id, right.id);
    });
    this.pursuit.schedule();
    new StalledExpiries(this.#world).schedule();
  }

  #partition(random: Random): void {
    const { nodes, network, queue, options } = this.#world;
    const first = nodes.filter(() => chance(random, 0.5)).map((node) => node.id);
    const second = nodes.map((node) => node.id).filter((id) => !first.includes(id));
    const oneWay = chance(random, options.network.oneWayShare);
    this.#world.log(`partition ${first.join(',')} ${oneWay ? '->' : '<->'} ${second.join(',')}`);
    network.partition(first, second, oneWay);
    queue.after(exponential(random, 8_000), () => {
      if (this.#world.quiet) return;
      this.#world.log('partition heals');
      network.heal();
    });
  }

  #unplug(random: Random): void {
    const { nodes, network, queue } = this.#world;
    const { id } = pick(random, nodes);
    this.#world.log(`${id} is unplugged`);
    network.unplug(id);
    queue.after(exponential(random, 3_000), () => {
      if (!this.#world.quiet) network.plugIn(id);
    });
  }
}
