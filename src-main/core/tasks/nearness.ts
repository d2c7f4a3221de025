import type { NodeId } from '../../../shared/domain/ids.ts';
import { digestOf } from '../machine/digest.ts';
import type { Task } from './job.ts';

/** Odd, and near the golden ratio: what differs in few bits ends far apart (Knuth, volume 3, section 6.4). */
const spread = 0x9e3779b1;

const placeOf = (value: unknown): number => Number.parseInt(digestOf(value).slice(0, 8), 16);

export const placeOfNode = (node: NodeId): number => placeOf(node);

/** The same task of a job with the same name has the same place: its machine may still have the files. */
export const placeOfTask = (jobName: string, { index }: Pick<Task, 'index'>): number => placeOf([jobName, index]);

/**
 * From 0 to 1. Every machine works out the same for each pair, so that all agree on whose a task is without a word. As in a
 * hash table of machines, one that comes or goes moves only its own share. A plain XOR, as Kademlia has it, would give one of
 * three machines half of all tasks.
 */
export const distanceOf = (task: number, node: number): number => (Math.imul(task ^ node, spread) >>> 0) / 2 ** 32;

/** How far each of these machines is from a task, the nearest first. */
export function nearestTo(
  jobName: string,
  task: Pick<Task, 'index'>,
  nodes: readonly NodeId[],
): readonly { readonly node: NodeId; readonly distance: number }[] {
  const place = placeOfTask(jobName, task);
  return nodes
    .map((node) => ({ node, distance: distanceOf(place, placeOfNode(node)) }))
    .sort((left, right) => left.distance - right.distance);
}
