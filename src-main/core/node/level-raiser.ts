import type { Instant } from '../machine/time.ts';
import type { LevelCommand } from '../levels/commands.ts';
import { levelToRaiseTo, type CoordinatorView } from './level-gate.ts';

/**
 * A raise that has not been applied after this long is proposed again: it was lost, or refused because of an older
 * version's session.
 */
const repeatMs = 2_000;

/** The coordinator raises the feature level as soon as `levelToRaiseTo` allows it. */
export class LevelRaiser {
  readonly #supports: number;
  #proposedAt: Instant | null = null;

  constructor(supports: number) {
    this.#supports = supports;
  }

  due(now: Instant, view: CoordinatorView): LevelCommand | null {
    const level = levelToRaiseTo(view, this.#supports);
    if (level === null || (this.#proposedAt !== null && now - this.#proposedAt < repeatMs)) return null;
    this.#proposedAt = now;
    return { type: 'level-raised', level };
  }
}
