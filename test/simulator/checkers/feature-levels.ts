import type { NodeId } from '../../../shared/domain/ids.ts';
import { lowestLevel } from '../../../src-main/core/levels/feature-levels.ts';
import { level40 } from '../../released-levels.ts';
import { expectedFeatureLevel } from '../older-version.ts';
import type { AgreedEntry, AppliedEvent, ReportViolation, Checker, NodeRun } from './checker.ts';

export interface MixedWorld {
  /** Returns the machines that have been members from the start. The coordinator may not know of readmitted ones yet. */
  readonly settledMembers: () => readonly NodeId[];
  /** Returns the level that a machine supports now. A downgraded machine has announced a higher one. */
  readonly supportedBy: (node: NodeId) => number;
  readonly wasDowngraded: (node: NodeId) => boolean;
}

/**
 * Checks U1: no log holds a command before its feature level is reached, the level never falls, a level above 40 is reached only
 * after every member has announced support, and a machine that does not support the level stops taking part.
 */
export class FeatureLevelChecker implements Checker {
  readonly name = 'feature levels';
  readonly #fail: ReportViolation;
  readonly #world: MixedWorld;
  readonly #announced = new Map<NodeId, number>();
  /** The last level seen in each run. */
  readonly #seen = new WeakMap<NodeRun, number>();
  /** Requests that were refused because their feature level had not been reached. */
  readonly #refused = new Set<string>();
  #level: number;

  constructor(fail: ReportViolation, foundedLevel: number, world: MixedWorld) {
    this.#fail = fail;
    this.#level = foundedLevel;
    this.#world = world;
  }

  /** The feature level according to the agreed log. */
  get level(): number {
    return this.#level;
  }

  refused(client: string, sequence: number): void {
    this.#refused.add(`${client}/${sequence}`);
  }

  onAgreed({ slot, request, result, events }: AgreedEntry): void {
    if (request === null) return;
    const { command } = request;
    if (command.type === 'session-opened' && result.type === 'done')
      this.#announced.set(command.node, command.program?.supports ?? lowestLevel);
    for (const event of events) if (event.type === 'level-raised') this.#raised(slot, event.level);
    const level = expectedFeatureLevel(command);
    if (level === lowestLevel) return;
    if (this.#level < level)
      this.#fail('gated entry', `slot ${slot} holds what level ${level} brought, at level ${this.#level}`);
    if (this.#refused.has(`${request.client}/${request.sequence}`))
      this.#fail('gated entry', `slot ${slot} holds a request whose client was told that it came too early`);
  }

  #raised(slot: number, level: number): void {
    if (level <= this.#level) this.#fail('level falls', `from ${this.#level} to ${level} at slot ${slot}`);
    this.#level = level;
    if (level <= level40) return;
    for (const node of this.#world.settledMembers()) {
      const announced = this.#announced.get(node) ?? 0;
      if (announced < level)
        this.#fail('level too high', `${level} at slot ${slot}, but ${node} has said ${announced}`);
      const supports = this.#world.supportedBy(node);
      if (supports < level && !this.#world.wasDowngraded(node))
        this.#fail('level too high', `${level} at slot ${slot}, but ${node} supports ${supports}`);
    }
  }

  onStep(run: NodeRun): void {
    const { level } = run.machine.state.levels;
    const before = this.#seen.get(run) ?? 0;
    if (level < before) this.#fail('level falls', `from ${before} to ${level} at ${run.node}`);
    this.#seen.set(run, level);
    if (level > run.supports && run.machine.outdated === null)
      this.#fail('goes on too old', `${run.node} supports ${run.supports} and takes part at level ${level}`);
  }

  onApplied(run: NodeRun, { slot, request }: AppliedEvent): void {
    if (request !== null && run.supports < expectedFeatureLevel(request.command))
      this.#fail('gated entry', `${run.node} applies slot ${slot} with a program of level ${run.supports}`);
  }
}
