import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { tasksPerBlock } from '../tasks/job.ts';
import { isLongJob } from '../tasks/long-jobs.ts';
import { packedIndicesOf, type PackedBlock } from '../tasks/packed-tasks.ts';
import type { JobSnapshot, TaskSnapshot } from './snapshot-schema.ts';

/** Checks that a job's packed and unpacked tasks together make up whole blocks. Returns an error message, or null. */
export function validatePackedTasks(
  job: Pick<JobSnapshot, 'id' | 'taskCount'>,
  tasks: readonly TaskSnapshot[],
  blocks: readonly PackedBlock[],
): Text | null {
  if (blocks.length === 0) return null;
  const others = Map.groupBy(tasks, ({ index }) => Math.floor(index / tasksPerBlock));
  const isRight = blocks.every((packed, at) => {
    const [block, count] = packed;
    const from = block * tasksPerBlock;
    const to = Math.min(job.taskCount, from + tasksPerBlock);
    const known = others.get(block) ?? [];
    if (block <= (blocks[at - 1]?.[0] ?? -1) || count < 1 || count + known.length !== to - from) return false;
    const all = new Set([...packedIndicesOf(packed), ...known.map(({ index }) => index)]);
    return all.size === to - from && [...all].every((index) => index >= from && index < to);
  });
  return isLongJob(job) && isRight ? null : msg('log.finishedTasksMismatch', { id: job.id });
}
