import type { Random } from '../../src-main/core/machine/random.ts';
import type { KvChange } from '../../src-main/core/kv/records.ts';
import type { DivergenceChecker } from './checkers/divergences.ts';
import { between, pick } from './random-streams.ts';
import type { World } from './world.ts';

/** Retry interval until some node has state that can be corrupted. */
const retryMs = 2_000;

/**
 * Simulates a bit flip in one machine's memory, so that its replicated state no longer matches its log. No frame or
 * record checksum can detect this; the checkpoint comparison between replicas must.
 */
export class MemoryCorruption {
  readonly #world: World;
  readonly #divergences: DivergenceChecker;
  readonly #random: Random;

  constructor(world: World, divergences: DivergenceChecker) {
    this.#world = world;
    this.#divergences = divergences;
    this.#random = world.forks.named('alteration');
  }

  schedule(): void {
    const atMs = between(this.#random, 0.2, 0.4) * this.#world.options.faultPhaseMs;
    this.#world.queue.after(atMs, () => this.#corrupt());
  }

  #corrupt(): void {
    const candidates = this.#world.nodes.filter(({ machine }) => machine?.config?.voters.length === 3);
    const run = candidates.length === 0 ? null : pick(this.#random, candidates).run;
    const [change] = run?.machine.state.kv.history.page(0, 1) ?? [];
    if (run === null || change === undefined) {
      if (!this.#world.quiet) this.#world.queue.after(retryMs, () => this.#corrupt());
      return;
    }
    this.#world.log(`${run.node} has its memory altered at slot ${run.machine.committed}`);
    flip(change);
    this.#divergences.recordCorruption(run);
  }
}

/** Uses Reflect to write to a readonly field. */
function flip(change: KvChange): void {
  const at = change.type === 'put' ? change.entry.at : change.at;
  Reflect.set(change.type === 'put' ? change.entry : change, 'at', at + 1);
}
