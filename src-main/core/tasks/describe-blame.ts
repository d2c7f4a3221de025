import { formatNameList } from '../../../shared/domain/format-name-list.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Attempt } from '../../../shared/domain/task.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { currentWording } from '../../../shared/language/stored-text.ts';
import { soleFailingWorker, tallyOf, whyWorkerIsFaulty } from './faulty-workers.ts';
import type { Job, Task } from './job.ts';
import type { MutableJob } from './mutable-job.ts';

type NameOf = (node: NodeId) => string;

/** A sentence for each machine that gets no tasks of the job because of its failures. */
export const describeLeftOut = (job: Job, nameOf: NameOf): readonly Text[] =>
  [...job.tallies].flatMap(([node, { standing }]) => {
    const why = standing === 'held' && job.endedAt !== null ? null : whyWorkerIsFaulty(job, node);
    return why === null ? [] : msg('placement.leftOut', { name: nameOf(node), why });
  });

export const hasRunAndFailed = ({ state, outcome }: Attempt): boolean =>
  (state === 'failed' || state === 'timed-out') && !(outcome?.type === 'broken' && outcome.retryable);

/** Names the machine that has probably failed the job, and says how to run the tasks elsewhere. */
export function describeSoleFailing(job: MutableJob | undefined, nameOf: NameOf): readonly Text[] {
  if (job === undefined) return [];
  const node = job.endedAt === null || job.state === 'succeeded' ? null : soleFailingWorker(job);
  // In the stored jobs of earlier releases, there is no `failedAt`, and a retry avoids no machine.
  if (node === null || tallyOf(job, node).failedAt === undefined) return [];
  // A single task may well fail on any machine.
  if (job.counts.failed + job.counts['timed-out'] < 2) return [];
  // The tallies leave out an attempt that failed while another was racing it.
  for (const { attempts } of job.touched.values())
    if (attempts.some((attempt) => attempt.node !== node && hasRunAndFailed(attempt))) return [];
  const name = nameOf(node);
  return [job.counts.cancelled > 0 ? msg('placement.stoppedByOne', { name }) : msg('placement.failedOnlyOn', { name })];
}

/** The machines on which a task has succeeded. The tallies alone would not do, because a retry clears them. */
export function successfulWorkers(job: MutableJob): readonly NodeId[] {
  const nodes = new Set(
    [...job.touched.values(), ...job.packed.latest(job.id)].flatMap(({ state, attempts }) =>
      state === 'succeeded' ? (attempts.at(-1)?.node ?? []) : [],
    ),
  );
  return [...job.where].filter((node) => nodes.has(node) || tallyOf(job, node).done > 0);
}

/** Why a task that has failed is waiting; null for other tasks. */
export function describeDoubt({ doubt, reason, attempts }: Task, nameOf: NameOf): Text | null {
  const node = attempts.at(-1)?.node;
  if (doubt === undefined || node === undefined) return null;
  const values = { what: currentWording(reason), name: nameOf(node) };
  return doubt === 'parked' ? msg('placement.failureParked', values) : msg('placement.failureOnTrial', values);
}

/** Completes “it waits …” if all of the job's waiting tasks are failures in doubt; otherwise null. */
export function describeAwaitedBlame(job: MutableJob | undefined, nameOf: NameOf): Text | null {
  if (job === undefined || job.waiting.size === 0 || job.waiting.size < job.counts.waiting) return null;
  const nodes = new Set<NodeId>();
  for (const index of job.waiting) {
    const task = job.touched.get(index);
    if (task?.doubt === undefined) return null;
    for (const node of task.avoided) nodes.add(node);
  }
  return msg('placement.blameUnclear', { names: formatNameList([...nodes].map(nameOf)) });
}
