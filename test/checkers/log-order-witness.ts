import type { Operation } from './history.ts';
import { anyState, modelOf, type SequentialModel } from './sequential-models.ts';

/** At most this many operations of unknown log position are inserted between two of known position. */
const bridgeMax = 2;
const problemsMax = 100;

/**
 * Checks linearizability using the log position in each reply as a witness, so no search is needed: sorts by position,
 * replays through the sequential model, compares every result, and checks the order against real time. It takes linear
 * time, so it can check every operation of every run. Returns a message per problem.
 *
 * Operations without a reply, or whose reply has no position, may be anywhere in the order. They are used only where a
 * result cannot be explained without them.
 */
export function checkWitness(operations: readonly Operation[]): string[] {
  const ordered = operations.filter(({ index, kind }) => index !== undefined && modelOf(kind) !== null);
  return [...replay(operations, ordered), ...checkRealTimeOrder(ordered)].slice(0, problemsMax);
}

interface Replayed {
  readonly model: SequentialModel;
  /** Operations of unknown position that have not been used yet. */
  unordered: Operation[];
  state: string;
}

/** Orders operations that share a position: releases first, then writes, then the reads that saw them. */
function rank(operation: Operation): number {
  const model = modelOf(operation.kind);
  if (model?.isRead(operation) === true) return 2;
  return operation.kind === 'release' ? 0 : 1;
}

const inOrder = (operations: readonly Operation[]): Operation[] =>
  operations.toSorted((left, right) => (left.index ?? 0) - (right.index ?? 0) || rank(left) - rank(right));

function replay(operations: readonly Operation[], ordered: readonly Operation[]): string[] {
  const objects = new Map<string, Replayed>();
  for (const operation of operations) {
    const model = modelOf(operation.kind);
    if (model === null) continue;
    const name = `${model.name}/${operation.key}`;
    const object = objects.get(name) ?? { model, unordered: [], state: model.initial };
    objects.set(name, object);
    if (operation.index === undefined) object.unordered.push(operation);
  }
  const problems: string[] = [];
  for (const operation of inOrder(ordered)) {
    const object = objects.get(`${modelOf(operation.kind)?.name ?? ''}/${operation.key}`);
    if (object === undefined) continue;
    const before = object.state;
    const after = object.model.step(before, operation) ?? bridge(object, operation, bridgeMax);
    if (after === null) problems.push(`in state ${before.slice(0, 100)} stands ${show(operation)}`);
    // Continue as if the reply were right, so that one error is reported only once.
    object.state = after ?? object.model.step(anyState, operation) ?? before;
  }
  return problems;
}

/**
 * Returns the state after `operation` with up to `depth` unordered operations inserted before it, or null if none
 * explains its result.
 */
function bridge(object: Replayed, operation: Operation, depth: number): string | null {
  const { model, state, unordered } = object;
  for (const candidate of unordered) {
    // An operation that started after the reply cannot explain it.
    if (operation.end !== null && candidate.start > operation.end) continue;
    const between = model.step(state, candidate);
    if (between === null || between === state) continue;
    const rest = unordered.filter((other) => other !== candidate);
    const after = model.step(between, operation);
    if (after !== null) {
      object.unordered = rest;
      return after;
    }
    if (depth <= 1) continue;
    const attempt: Replayed = { model, state: between, unordered: rest };
    const further = bridge(attempt, operation, depth - 1);
    if (further === null) continue;
    object.unordered = attempt.unordered;
    return further;
  }
  return null;
}

/** An operation that returned before another started must precede it in the log. A read may share the position. */
function checkRealTimeOrder(ordered: readonly Operation[]): string[] {
  const problems: string[] = [];
  const byEnd = ordered.filter(({ end }) => end !== null).toSorted((left, right) => (left.end ?? 0) - (right.end ?? 0));
  let latest: Operation | null = null;
  let ended = 0;
  for (const operation of ordered.toSorted((left, right) => left.start - right.start)) {
    for (let next = byEnd[ended]; next !== undefined && (next.end ?? 0) < operation.start; next = byEnd[++ended])
      if (latest === null || (next.index ?? 0) > (latest.index ?? 0)) latest = next;
    if (latest === null) continue;
    const before = latest.index ?? 0;
    const now = operation.index ?? 0;
    const mayShare =
      modelOf(operation.kind)?.isRead(operation) === true || modelOf(latest.kind)?.isRead(latest) === true;
    if (now < before || (now === before && !mayShare))
      problems.push(`${show(operation)} began after this was answered, and stands not behind it: ${show(latest)}`);
  }
  return problems;
}

const show = (operation: Operation): string => JSON.stringify(operation).slice(0, 300);
