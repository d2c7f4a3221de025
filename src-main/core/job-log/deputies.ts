import { compareText, type NodeId } from '../../../shared/domain/ids.ts';
import { hashDistance, hashOfNode } from '../tasks/hash-distance.ts';

/** The order in which machines may write a job log: its owner, then the others by their hash distance from it. */
export function outranks(owner: NodeId, left: NodeId, right: NodeId): boolean {
  if (left === owner || right === owner) return left === owner && right !== owner;
  const distance = (node: NodeId): number => hashDistance(hashOfNode(owner), hashOfNode(node));
  return (distance(left) - distance(right) || compareText(left, right)) < 0;
}

/** How long a log must have had no writer before `self` takes over. Machines that outrank it get their chance first. */
export function takeoverDelayMs(owner: NodeId, self: NodeId, connected: readonly NodeId[]): number {
  const ahead = connected.filter((node) => node !== owner && outranks(owner, node, self)).length;
  // A connected owner gets longer, because it is probably about to reopen its stream.
  return (connected.includes(owner) ? 5_000 : 1_000) + ahead * 1_000;
}
