import type { Operation } from './history.ts';
import { modelOf, type SequentialModel } from './sequential-models.ts';
import { EntryList, LinearizedSet } from './linearizability-search-state.ts';

export type LinearizabilityVerdict = 'ok' | 'violation' | 'unknown';

export interface LinearizabilityResult {
  readonly verdict: LinearizabilityVerdict;
  readonly operations: number;
  /** The number of distinct configurations visited over all keys, as a measure of the search's cost. */
  readonly configurations: number;
  /** For a violation, where the search got stuck. For `unknown`, which limit was reached. */
  readonly detail: string;
}

export interface SearchBounds {
  /** Time limit per key. */
  readonly withinMs?: number;
  /** Limit on memoised configurations per key. Each takes about 100 bytes. */
  readonly configurationsMax?: number;
  /** The initial state, for a history that is a window of a longer one. */
  readonly from?: string;
}

const defaultWithinMs = 20_000;
const defaultConfigurationsMax = 3_000_000;
const stepsPerClockCheck = 4_096;

/**
 * Searches for an order of the operations that respects real time and that the sequential model could have produced.
 * Uses the depth-first search of Wing and Gong (JPDC 1993), with memoised configurations as in Lowe (CCPE 2017),
 * section 3. Each key is checked separately, because a history is linearizable if and only if each key's is
 * (P-compositionality, Horn and Kroening, FORTE 2015, section 3). Kinds without a model are skipped.
 */
export function checkLinearizability(
  operations: readonly Operation[],
  bounds: SearchBounds = {},
): LinearizabilityResult {
  const parts = new Map<string, { model: SequentialModel; operations: Operation[] }>();
  for (const operation of operations) {
    const model = modelOf(operation.kind);
    if (model === null) continue;
    const name = `${model.name}/${operation.key}`;
    const part = parts.get(name) ?? { model, operations: [] };
    parts.set(name, part);
    part.operations.push(operation);
  }
  let judged = 0;
  let configurations = 0;
  let worst: { verdict: LinearizabilityVerdict; detail: string } = { verdict: 'ok', detail: '' };
  for (const [name, part] of parts) {
    const result = checkOne(part.model, part.operations, bounds);
    judged += part.operations.length;
    configurations += result.configurations;
    const { verdict } = result;
    if (verdict === 'ok' || worst.verdict === 'violation') continue;
    if (verdict === 'violation' || worst.verdict === 'ok') worst = { verdict, detail: `${name}: ${result.detail}` };
  }
  return { ...worst, operations: judged, configurations };
}

function checkOne(
  model: SequentialModel,
  operations: readonly Operation[],
  bounds: SearchBounds,
): LinearizabilityResult {
  // A read with an unknown outcome changes nothing and so constrains nothing.
  const relevant = operations.filter((operation) => operation.end !== null || !model.isRead(operation));
  return new Search(model, relevant, bounds).run();
}

interface Choice {
  readonly operation: number;
  readonly before: string;
  /**
   * The operation is a pure read. Any order that works without it also works with it, so backtracking never stops at
   * it.
   */
  readonly free: boolean;
}

class Search {
  readonly #model: SequentialModel;
  readonly #list: EntryList;
  readonly #linearized: LinearizedSet;
  readonly #bounds: Required<SearchBounds>;
  readonly #seen = new Set<string>();
  readonly #chosen: Choice[] = [];
  #state: string;
  #deepest = { placed: -1, stuckAt: '' };

  constructor(model: SequentialModel, operations: readonly Operation[], bounds: SearchBounds) {
    this.#model = model;
    this.#list = new EntryList(operations);
    this.#linearized = new LinearizedSet(this.#list.operations, (operation) => model.rank(operation));
    this.#bounds = {
      withinMs: defaultWithinMs,
      configurationsMax: defaultConfigurationsMax,
      from: model.initial,
      ...bounds,
    };
    this.#state = this.#bounds.from;
  }

  run(): LinearizabilityResult {
    const deadline = performance.now() + this.#bounds.withinMs;
    let entry = this.#list.first;
    for (let step = 0; this.#linearized.requiredLeft > 0; step++) {
      if (this.#seen.size > this.#bounds.configurationsMax)
        return this.#result('unknown', `more than ${this.#bounds.configurationsMax} configurations`);
      if (step % stepsPerClockCheck === stepsPerClockCheck - 1 && performance.now() > deadline)
        return this.#result('unknown', `not decided within ${this.#bounds.withinMs} ms`);
      if (this.#list.isCall(entry)) {
        entry = this.#tryLinearize(entry) ? this.#list.first : this.#list.after(entry);
        continue;
      }
      this.#recordDeadEnd(entry);
      const last = this.#backtrack();
      if (last === null) return this.#result('violation', this.#deepest.stuckAt);
      entry = this.#list.after(last.operation);
    }
    return this.#result('ok', '');
  }

  /** Undoes choices back to the latest one that had alternatives, and returns it. Returns null if there is none. */
  #backtrack(): Choice | null {
    for (let last = this.#chosen.pop(); last !== undefined; last = this.#chosen.pop()) {
      this.#state = last.before;
      this.#linearized.remove(last.operation);
      this.#list.putBack(last.operation);
      if (!last.free) return last;
    }
    return null;
  }

  /** Appends the operation to the linearization, if the model allows it and it leads to a new configuration. */
  #tryLinearize(index: number): boolean {
    const operation = this.#list.operation(index);
    const next = this.#model.step(this.#state, operation);
    if (next === null) return false;
    // An operation with an unknown outcome that changes nothing here may as well never have happened.
    if (operation.end === null && next === this.#state) return false;
    const rank = this.#model.rank(operation);
    if (rank !== null && this.#linearized.wouldSkipRank(rank)) return false;
    this.#linearized.add(index);
    const configuration = `${this.#linearized.text()}${next}`;
    if (this.#seen.has(configuration)) {
      this.#linearized.remove(index);
      return false;
    }
    this.#seen.add(configuration);
    const free = next === this.#state && this.#model.isRead(operation);
    this.#chosen.push({ operation: index, before: this.#state, free });
    this.#state = next;
    this.#list.takeOut(index);
    return true;
  }

  #recordDeadEnd(entry: number): void {
    if (this.#chosen.length <= this.#deepest.placed) return;
    const blocked = this.#list.operationOfReturn(entry);
    const what = blocked === null ? 'the end' : JSON.stringify(blocked);
    this.#deepest = {
      placed: this.#chosen.length,
      stuckAt: `after ${this.#chosen.length} operations, in state ${this.#state.slice(0, 200)}, nothing explains ${what.slice(0, 400)}`,
    };
  }

  #result(verdict: LinearizabilityVerdict, detail: string): LinearizabilityResult {
    return { verdict, detail, operations: this.#list.operations.length, configurations: this.#seen.size };
  }
}
