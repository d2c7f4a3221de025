import type { NodeId } from '../../shared/domain/ids.ts';
import { supportedLevel } from '../../src-main/core/levels/feature-levels.ts';
import type { Random } from '../../src-main/core/machine/random.ts';
import { level38, level40 } from '../released-levels.ts';
import { chance, pick } from './random-streams.ts';
import type { SimNode } from './sim-node.ts';
import type { World } from './world.ts';

/** The probability that a user updates a machine that has reported being too old. */
const updateWhenTooOldShare = 0.5;

/**
 * Tracks which version each machine runs. In a mixed world the swarm was founded by an older version, and machines are
 * updated one by one: on restart, at random times, or only after the fault phase. A few are downgraded.
 */
export class MixedVersions {
  readonly #world: World;
  readonly #random: Random;
  /** The level of the older version: that of the last release, or one below the base level, from which the swarm must be raised. */
  readonly #olderLevel: number;
  readonly #older = new Set<NodeId>();
  /** Machines that have reported being too old. */
  readonly #reportedTooOld = new Set<NodeId>();
  readonly #downgraded = new Set<NodeId>();

  constructor(world: World) {
    this.#world = world;
    this.#random = world.forks.named('versions');
    this.#olderLevel = pick(world.forks.named('older release'), [level38, level40]);
  }

  get isMixed(): boolean {
    return this.#world.options.versions.olderShare > 0;
  }

  /** The level that the swarm is founded with. */
  get foundedLevel(): number {
    return this.isMixed ? this.#olderLevel : supportedLevel;
  }

  supportedBy(node: NodeId): number {
    return this.#older.has(node) ? this.#olderLevel : supportedLevel;
  }

  /** Whether this machine was downgraded, and so once announced a higher level than it now supports. */
  wasDowngraded(node: NodeId): boolean {
    return this.#downgraded.has(node);
  }

  schedule(): void {
    const { olderShare, updateEveryMs, downgradeEveryMs } = this.#world.options.versions;
    if (!this.isMixed) return;
    const { nodes } = this.#world;
    for (const node of nodes) if (chance(this.#random, olderShare)) this.#older.add(node.id);
    this.#world.repeatFault('update', updateEveryMs, (random) => this.#install(pick(random, nodes), supportedLevel));
    this.#world.repeatFault('downgrade', downgradeEveryMs, (random) =>
      this.#install(pick(random, nodes), this.#olderLevel),
    );
  }

  /** Called before a machine starts. It may be updated at this point. */
  onBoot(node: SimNode): void {
    if (!this.#older.has(node.id)) return;
    const { quiet, options } = this.#world;
    const heeds = this.#reportedTooOld.has(node.id) && (quiet || chance(this.#random, updateWhenTooOldShare));
    if (heeds || chance(this.#random, options.versions.updateShare)) this.#set(node, supportedLevel);
  }

  /** Called when a node has stopped or cannot start because the swarm or its own disk needs a newer version. */
  onTooOld(node: SimNode): void {
    this.#world.log(`${node.id} is too old for level ${this.#world.levels.level}`);
    this.#reportedTooOld.add(node.id);
    node.stop(false);
    this.#world.restartLater(node);
  }

  /** Ends the fault phase: updates every machine, or in some worlds only those that must. */
  heal(): void {
    for (const node of this.#world.nodes) {
      if (!this.#older.has(node.id)) continue;
      if (!this.#world.options.versions.endsMixed) this.#install(node, supportedLevel);
      else if (this.#world.levels.level > this.#olderLevel) this.#reportedTooOld.add(node.id);
    }
  }

  /** Whether every machine runs the newest version, in which case the swarm must reach its feature level. */
  get isUniform(): boolean {
    return this.#older.size === 0;
  }

  #install(node: SimNode, level: number): void {
    if (this.supportedBy(node.id) === level || this.#world.isAbandoned(node.id)) return;
    const runs = node.up;
    node.stop(false);
    this.#set(node, level);
    if (runs) this.#world.restartLater(node);
  }

  #set(node: SimNode, level: number): void {
    this.#world.log(`${node.id} gets a program of level ${level}`);
    if (level > this.#olderLevel) {
      this.#older.delete(node.id);
      this.#reportedTooOld.delete(node.id);
    } else {
      this.#older.add(node.id);
      this.#downgraded.add(node.id);
    }
  }
}
