import type { Random } from '../../src-main/core/machine/random.ts';
import { clockJumpMs, clockTickMs } from '../../src-main/runtime/clock-jump-detector.ts';
import { between, chance, exponential, pick } from './random-streams.ts';
import type { SimNode } from './sim-node.ts';
import type { World } from './world.ts';

const hourMs = 3_600_000;

/** A clock step that is just too small to be detected as a jump. */
const unnoticedMs = 0.95 * clockJumpMs;

/** Injects machine faults: crashes, sleep, clock changes and requested coordinator hand-overs. */
export class SimMachineFaults {
  readonly #world: World;

  constructor(world: World) {
    this.#world = world;
  }

  schedule(): void {
    const { machine } = this.#world.options;
    const { nodes } = this.#world;
    this.#world.repeatFault('crash', machine.crashEveryMs, (random) =>
      this.#crash(pick(random, nodes), chance(random, 0.5)),
    );
    this.#world.repeatFault('outage', machine.outageEveryMs, (random) => {
      for (const node of nodes) if (chance(random, 0.6)) this.#crash(node, chance(random, 0.5));
    });
    this.#world.repeatFault('sleep', machine.sleepEveryMs, (random) => this.#sleep(pick(random, nodes), random));
    this.#world.repeatFault('jump', machine.jumpEveryMs, (random) => this.#jump(pick(random, nodes), random));
    this.#world.repeatFault('hour', machine.hourEveryMs, () => {
      this.#world.advanceCalendars(hourMs);
    });
    this.#world.repeatFault('misled', machine.badTimeServerEveryMs, (random) => this.#skewAllClocks(random));
    this.#world.repeatFault('hand-over', machine.handOverEveryMs, (random) => this.#handOver(random));
  }

  #crash(node: SimNode, powerLost: boolean): void {
    if (!node.up) return;
    node.stop(powerLost);
    this.#world.restartLater(node);
  }

  #sleep(node: SimNode, random: Random): void {
    if (!node.up || node.clock.asleep) return;
    const forMs = exponential(random, this.#world.options.machine.sleepMs);
    this.#world.log(`${node.id} sleeps for ${forMs.toFixed(0)} ms`);
    node.clock.sleep(forMs);
  }

  #jump(node: SimNode, random: Random): void {
    const byMs = (random.next() * 2 - 1) * (chance(random, 0.5) ? unnoticedMs : 3_600_000);
    this.#world.log(`${node.id} has its clock set by ${byMs.toFixed(0)} ms`);
    node.clock.jump(byMs);
  }

  /** Simulates a faulty time server that all clocks follow, in steps too small to be detected. */
  #skewAllClocks(random: Random): void {
    const byMs = (chance(random, 0.8) ? 1 : -1) * between(random, 0.5, 1) * unnoticedMs;
    const steps = 1 + random.below(40);
    this.#world.log(`all clocks are set by ${byMs.toFixed(0)} ms, ${steps} times`);
    for (let step = 0; step < steps; step++) {
      this.#world.queue.after((clockTickMs + 100) * step, () => {
        for (const { clock } of this.#world.nodes) clock.jump(byMs);
      });
    }
  }

  #handOver(random: Random): void {
    const to = chance(random, 0.5) ? null : pick(random, this.#world.nodes).id;
    for (const node of this.#world.nodes) {
      if (node.machine?.role === 'coordinator' && !node.clock.asleep)
        node.input({ type: 'hand-over', to, reason: 'the owner asks for it' });
    }
  }
}
