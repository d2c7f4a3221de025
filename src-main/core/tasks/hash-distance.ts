import type { NodeId } from '../../../shared/domain/ids.ts';
import { digestOf } from '../machine/digest.ts';
import type { Task } from './job.ts';

/**
 * Odd, and near the golden ratio, so that values that differ in few bits end up far apart (Knuth, volume 3, section
 * 6.4).
 */
const goldenRatioMultiplier = 0x9e3779b1;

const hash32 = (value: unknown): number => Number.parseInt(digestOf(value).slice(0, 8), 16);

export const hashOfNode = (node: NodeId): number => hash32(node);

/** The same task of a job with the same name has the same hash, so it goes to the machine that may still have its files. */
export const hashOfTask = (jobName: string, { index }: Pick<Task, 'index'>): number => hash32([jobName, index]);

/**
 * A distance from 0 to 1. Every machine computes the same value for each pair, so all agree on a task's machine without
 * communicating. As in consistent hashing, a machine that joins or leaves moves only its own share. A plain XOR, as in
 * Kademlia, would give one of three machines half of all tasks.
 */
export const hashDistance = (task: number, node: number): number =>
  (Math.imul(task ^ node, goldenRatioMultiplier) >>> 0) / 2 ** 32;

/** Returns these machines with their distance from a task, nearest first. */
export function sortByHashDistance(
  jobName: string,
  task: Pick<Task, 'index'>,
  nodes: readonly NodeId[],
): readonly { readonly node: NodeId; readonly distance: number }[] {
  const taskHash = hashOfTask(jobName, task);
  return nodes
    .map((node) => ({ node, distance: hashDistance(taskHash, hashOfNode(node)) }))
    .sort((left, right) => left.distance - right.distance);
}
