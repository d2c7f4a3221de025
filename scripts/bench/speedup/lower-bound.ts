export interface TaskCost {
  /** The task's part of the time that the submitter needs alone. */
  readonly seconds: number;
  readonly inputBytes: number;
  readonly outputBytes: number;
}

export interface Capacity {
  /** Each machine's speed relative to the submitter, which is first. */
  readonly speeds: readonly number[];
  /** Of the submitter's link, in each direction. */
  readonly bytesPerSecond: number;
}

/**
 * A time that no schedule beats if files are sent uncompressed. Work may be divided at will, transfers overlap with it
 * and use no processor time, and the tasks with the most work per byte are the ones that are sent. Unless tasks are
 * `divisible`, the longest must also fit on the fastest machine.
 */
export function lowerBoundSeconds(tasks: readonly TaskCost[], capacity: Capacity, divisible: boolean): number {
  const [own = 1, ...others] = capacity.speeds;
  const work = tasks.reduce((sum, task) => sum + task.seconds, 0);
  const linkBound = (direction: 'inputBytes' | 'outputBytes'): number => {
    let local = work / own;
    let link = 0;
    for (const task of tasks.toSorted((a, b) => a[direction] / a.seconds - b[direction] / b.seconds)) {
      const saved = task.seconds / own;
      const cost = task[direction] / capacity.bytesPerSecond;
      // Send tasks away until the link needs as long as the submitter does for the rest.
      const part = Math.min(1, (local - link) / (saved + cost));
      local = local - part * saved;
      link = link + part * cost;
    }
    return link;
  };
  return Math.max(
    work / others.reduce((sum, speed) => sum + speed, own),
    linkBound('inputBytes'),
    linkBound('outputBytes'),
    divisible ? 0 : Math.max(...tasks.map((task) => task.seconds)) / Math.max(...capacity.speeds),
  );
}
