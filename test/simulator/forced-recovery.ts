import type { NodeId } from '../../shared/domain/ids.ts';
import type { Random } from '../../src-main/core/machine/random.ts';
import type { EpochChecker } from './checkers/epochs.ts';
import { between, chance, pick } from './random-streams.ts';
import type { SimNode } from './sim-node.ts';
import type { World } from './world.ts';

/** Interval between attempts to open the epoch, because the opener may have crashed meanwhile. */
const retryMs = 3_000;

interface Decision {
  readonly epoch: number;
  readonly opener: SimNode;
  readonly survivors: readonly SimNode[];
}

/**
 * Simulates an admin who forces a new quorum. In the middle of the fault phase some machines are given up, either
 * crashed or only partitioned and still running, and the others open a new epoch. All come back when the faults end.
 */
export class ForcedRecovery {
  readonly #world: World;
  readonly #epochs: EpochChecker;
  readonly #random: Random;
  readonly #givenUp = new Set<NodeId>();

  constructor(world: World, epochs: EpochChecker) {
    this.#world = world;
    this.#epochs = epochs;
    this.#random = world.forks.named('drill');
  }

  schedule(): void {
    const { faultPhaseMs: stormMs } = this.#world.options;
    this.#world.queue.after(between(this.#random, 0.3, 0.5) * stormMs, () => this.#giveUp());
    // Some swarms are recovered twice.
    if (chance(this.#random, 0.3))
      this.#world.queue.after(between(this.#random, 0.7, 0.8) * stormMs, () => this.#giveUp());
  }

  isGivenUp(node: NodeId): boolean {
    return this.#givenUp.has(node);
  }

  heal(): void {
    this.#givenUp.clear();
  }

  #giveUp(): void {
    const nodes = this.#world.nodes.filter((node) => !this.#givenUp.has(node.id));
    const lost = nodes.filter(() => chance(this.#random, 0.6));
    const survivors = nodes.filter((node) => !lost.includes(node));
    const opener = survivors.find((node) => (node.machine?.config ?? null) !== null);
    if (opener === undefined) return;
    const cutOff = chance(this.#random, 0.4);
    this.#world.log(`${lost.map(({ id }) => id).join()} given up${cutOff ? ', but they still run' : ''}`);
    if (cutOff)
      this.#world.network.partition(
        survivors.map(({ id }) => id),
        lost.map(({ id }) => id),
        false,
      );
    for (const node of lost) {
      this.#givenUp.add(node.id);
      if (!cutOff && node.up) node.stop(true);
    }
    const known = survivors.map((node) => node.machine?.advance.epochPromised ?? 0);
    this.#tryOpenEpoch({ epoch: 1 + Math.max(...known), opener, survivors });
  }

  /** Asks all running survivors to open the epoch, and retries until it is open. */
  #tryOpenEpoch(decision: Decision): void {
    const { epoch, opener, survivors } = decision;
    if (this.#world.quiet || this.#epochs.highest >= epoch) return;
    const asked = survivors.filter((node) => node.up);
    if (opener.up && opener.incarnation !== '') {
      this.#world.log(`${opener.id} is to open epoch ${epoch} with ${asked.map(({ id }) => id).join()}`);
      const voters = this.#voters(opener, asked);
      for (const node of asked) node.dispatch({ type: 'promise-epoch', epoch, to: opener.id });
      opener.dispatch({ type: 'open-epoch', epoch, voters, from: asked.map(({ id }) => id) });
    }
    this.#world.queue.after(retryMs, () => this.#tryOpenEpoch(decision));
  }

  #voters(opener: SimNode, asked: readonly SimNode[]) {
    const others = asked.filter((node) => node !== opener);
    const chosen = others.length >= 2 && chance(this.#random, 0.5) ? others.slice(0, 2) : [];
    return [opener, ...chosen].map(({ id, incarnation }) => ({
      node: id,
      incarnation,
      rank: pick(this.#random, [50, 100]),
    }));
  }
}
