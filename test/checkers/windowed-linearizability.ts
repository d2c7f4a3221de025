import type { Operation } from './history.ts';
import { checkLinearizability, type LinearizabilityResult, type SearchBounds } from './linearizability.ts';
import { anyState, lockModel, modelOf } from './sequential-models.ts';

/** Operations of one key per window. The cost of searching a non-linearizable history grows quickly with its length. */
const windowOperations = 80;

/**
 * Splits each key's history into windows and checks each separately, so that runs of any length can be checked. A
 * window starts in any state, and operations that cross its edges may or may not take effect in it. Both make the check
 * more lenient, so a violation in a window is a real one; violations that span windows are left to the witness check.
 * Lock histories are not split: tokens fix their order, so the search hardly branches, and a waiter would cross many
 * edges. If a window is undecided, the key's whole history is searched.
 */
export function checkWindows(
  operations: readonly Operation[],
  bounds: SearchBounds = {},
): LinearizabilityResult & { windows: number; undecided: number } {
  const byKey = new Map<string, Operation[]>();
  for (const operation of operations) {
    const model = modelOf(operation.kind);
    if (model === null) continue;
    const name = `${model.name}/${operation.key}`;
    const part = byKey.get(name);
    if (part === undefined) byKey.set(name, [operation]);
    else part.push(operation);
  }
  const total = { operations: 0, configurations: 0, windows: 0, undecided: 0 };
  let worst: LinearizabilityResult | null = null;
  for (const part of byKey.values()) {
    const judged = checkKey(part, bounds);
    total.operations += part.length;
    total.configurations += judged.configurations;
    total.windows += judged.windows;
    total.undecided += judged.undecided;
    if (judged.verdict === 'ok' || worst?.verdict === 'violation') continue;
    if (judged.verdict === 'violation' || worst === null) worst = judged;
  }
  const { verdict, detail } = worst ?? { verdict: 'ok' as const, detail: '' };
  return { verdict, detail, ...total };
}

type KeyResult = LinearizabilityResult & { readonly windows: number; readonly undecided: number };

function checkKey(part: readonly Operation[], bounds: SearchBounds): KeyResult {
  const ordered = part.toSorted((left, right) => left.start - right.start);
  const size = part.some(({ kind }) => lockModel.kinds.has(kind)) ? ordered.length : windowOperations;
  const results: LinearizabilityResult[] = [];
  for (let from = 0; from < ordered.length; from += size)
    results.push(
      checkLinearizability(windowAt(ordered, from, size), from === 0 ? bounds : { ...bounds, from: anyState }),
    );
  const windows = results.length;
  const undecided = results.filter(({ verdict }) => verdict === 'unknown').length;
  const violation = results.find(({ verdict }) => verdict === 'violation');
  // A window that may start in any state can be harder to decide than the whole history, whose initial state is known.
  if (violation === undefined && undecided > 0 && windows > 1) results.push(checkLinearizability(ordered, bounds));
  const configurations = results.reduce((sum, one) => sum + one.configurations, 0);
  const whole = results[windows];
  if (whole !== undefined && whole.verdict !== 'unknown') return { ...whole, configurations, windows, undecided: 0 };
  const worst = violation ?? results.find(({ verdict }) => verdict === 'unknown');
  const { verdict, detail } = worst ?? { verdict: 'ok', detail: '' };
  return { verdict, detail, operations: ordered.length, configurations, windows, undecided };
}

function windowAt(ordered: readonly Operation[], from: number, size: number): Operation[] {
  const begins = ordered[from]?.start ?? 0;
  const ends = ordered[from + size]?.start ?? Number.POSITIVE_INFINITY;
  // Keep the result but make the operation optional. Dropping it would make the check stricter, not more lenient.
  const loosen = (operation: Operation): Operation => ({ ...operation, end: null });
  const earlier = ordered.slice(0, from).filter(({ end }) => end === null || end >= begins);
  const own = ordered.slice(from, from + size);
  return [
    ...earlier.map(loosen),
    ...own.map((operation) => (operation.end !== null && operation.end >= ends ? loosen(operation) : operation)),
  ];
}
