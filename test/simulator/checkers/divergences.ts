import type { NodeId, Slot } from '../../../shared/domain/ids.ts';
import { compareCheckpoints, type Checkpoint } from '../../../src-main/core/node/checkpoints.ts';
import type { NodeInput } from '../../../src-main/core/node/messages.ts';
import type { NodeEffect } from '../../../src-main/runtime/effect-queue.ts';
import type { ReportViolation, Checker, NodeRun } from './checker.ts';

/**
 * Checks replica comparison: at each checkpoint slot, a machine's log and state match those of every other machine that
 * reached it, and no machine wrongly reports another, or itself, as diverged.
 */
export class DivergenceChecker implements Checker {
  readonly name = 'divergences';
  readonly #fail: ReportViolation;
  readonly #known = new Map<string, { readonly node: NodeId; readonly checkpoint: Checkpoint }>();
  /** Each run's latest checkpoint, so that it is compared only once. */
  readonly #latest = new WeakMap<NodeRun, Checkpoint>();
  /** The slot at which a machine's state was corrupted, and the slot at which that was detected. */
  #corruption: { readonly node: NodeId; readonly slot: Slot; foundAt: Slot | null } | null = null;

  /** Machines that may hold the corrupted state. */
  readonly #tainted = new Set<NodeId>();

  constructor(fail: ReportViolation) {
    this.#fail = fail;
  }

  /** Records that this run's state no longer matches its log. */
  recordCorruption(run: NodeRun): void {
    this.#tainted.add(run.node);
    this.#corruption = { node: run.node, slot: run.machine.committed, foundAt: null };
  }

  /**
   * The number of entries between the corruption and its detection. Null if undetected, undefined if nothing was
   * corrupted.
   */
  get foundAfter(): number | null | undefined {
    const corruption = this.#corruption;
    return corruption === null ? undefined : corruption.foundAt === null ? null : corruption.foundAt - corruption.slot;
  }

  onStep(run: NodeRun, input: NodeInput, effects: readonly NodeEffect[]): void {
    for (const effect of effects) {
      if (effect.type !== 'emit') continue;
      if (effect.event.type === 'state-replaced' && input.type === 'received') this.#inherit(run.node, input.from);
      if (effect.event.type !== 'diverged') continue;
      const { node, slot, which, settled } = effect.event.divergence;
      if (this.#tainted.has(node)) {
        if (this.#corruption?.node === run.node && node === run.node && settled) this.#corruption.foundAt ??= slot;
      } else if (settled || this.#corruption === null)
        this.#fail('false divergence', `${run.node} says that ${node} has another ${which} at slot ${slot}`);
    }
    const { checkpoint } = run.machine;
    if (checkpoint === null || this.#latest.get(run) === checkpoint) return;
    this.#latest.set(run, checkpoint);
    if (!this.#tainted.has(run.node)) this.#compare(run, checkpoint);
  }

  /** A node that installs a snapshot is corrupted exactly if the sender was. */
  #inherit(node: NodeId, from: NodeId): void {
    if (this.#tainted.has(from)) this.#tainted.add(node);
    else this.#tainted.delete(node);
  }

  #compare(run: NodeRun, checkpoint: Checkpoint): void {
    const { slot, chain, epoch } = checkpoint;
    const key = `${epoch}/${slot}/${chain.origin}`;
    const known = this.#known.get(key);
    if (known === undefined) {
      this.#known.set(key, { node: run.node, checkpoint });
      return;
    }
    const which = compareCheckpoints(known.checkpoint, checkpoint);
    if (which === null) return;
    this.#fail(
      'replica comparison',
      `${run.node} has another ${which} at slot ${slot} than ${known.node}: ${JSON.stringify([checkpoint, known.checkpoint])}`,
    );
  }
}
