import { digestOf } from '../machine/digest.ts';
import { recordsPerCheckpoint } from '../machine/limits.ts';
import { tasksPerBlock } from '../tasks/job.ts';
import type { MutableJob } from '../tasks/mutable-job.ts';
import { jobToSnapshot } from './snapshot.ts';
import { taskRow } from './snapshot-task-rows.ts';
import type { SwarmState } from './state.ts';

/** Characters that cost about as much to digest as one ordinary record. */
const charsPerRecord = 200;

/** Packed tasks that cost about as much to digest as one ordinary record. */
const packedPerRecord = 8;

/** A part of the state whose records have the same order on every machine. */
interface Section {
  readonly count: number;
  /** The average cost of one record, in ordinary records. */
  readonly weight: number;
  readonly slice: (from: number, to: number) => unknown;
}

/**
 * Returns the digest of the state at a checkpoint. A large state would take too long, so each checkpoint covers one
 * slice of every section, chosen by the checkpoint number `turn` and the size of the state. The record count of every
 * section is always included. Reads the live records, never the cached snapshot texts, which would hide later
 * corruption.
 */
export function stateDigest(state: SwarmState, turn: number): string {
  const sections = sectionsOf(state);
  const weight = sections.reduce((sum, section) => sum + section.count * section.weight, 0);
  // A power of two, so that a growing state is still covered completely.
  let sliceCount = 1;
  while (sliceCount * recordsPerCheckpoint < weight) sliceCount *= 2;
  const sliceIndex = turn % sliceCount;
  return digestOf(
    sections.map(({ count, slice }) => [
      count,
      slice(Math.floor((count * sliceIndex) / sliceCount), Math.floor((count * (sliceIndex + 1)) / sliceCount)),
    ]),
  );
}

function sectionsOf(state: SwarmState): readonly Section[] {
  const { sessions, locks, kv, queues, ranks, levels, inventory, tasks, clients } = state;
  const described = inventory.toSnapshot();
  const { level, machines } = levels.toSnapshot();
  const { nextJob, jobs } = tasks.toSnapshot();
  const kvWeight = 1 + Math.floor(kv.bytes / Math.max(1, kv.size) / charsPerRecord);
  const historyWeight = 1 + Math.floor(kv.history.bytes / Math.max(1, kv.history.size) / charsPerRecord);
  return [
    listSection([nextJob, kv.oldestRevision, level]),
    listSection(sessions.list()),
    listSection(ranks.toSnapshot()),
    listSection(machines),
    listSection(locks.toSnapshot(), 4),
    listSection(clients.toSnapshot(), 4),
    { count: kv.size, weight: kvWeight, slice: (from, to) => kv.page(from, to) },
    { count: kv.history.size, weight: historyWeight, slice: (from, to) => kv.history.page(from, to) },
    { count: jobs.length, weight: 4, slice: (from, to) => jobs.slice(from, to).map(jobToSnapshot) },
    ...jobs.filter(({ touched, packed }) => touched.size + packed.count > 0).map(taskSection),
    // These sections are omitted while empty, as they are below their feature level, so that older versions compute the
    // same digest.
    ...(described.length === 0 ? [] : [listSection(described, 2)]),
    ...queues.toSnapshot().flatMap(({ messages, ...queue }) => [listSection([queue], 4), listSection(messages, 2)]),
  ];
}

const listSection = (records: readonly unknown[], weight = 1): Section => ({
  count: records.length,
  weight,
  slice: (from, to) => records.slice(from, to),
});

/** Sliced by block, because untouched tasks have no record. */
function taskSection(job: MutableJob): Section {
  const count = Math.ceil(job.taskCount / tasksPerBlock);
  return {
    count,
    weight: Math.ceil((job.touched.size + job.packed.count / packedPerRecord) / count),
    slice: (from, to) => {
      const rows: unknown[] = [];
      const end = Math.min(job.taskCount, to * tasksPerBlock);
      for (let index = from * tasksPerBlock; index < end; index++) {
        const task = job.touched.get(index);
        if (task !== undefined) rows.push(taskRow(job, task));
        const packed = index % tasksPerBlock === 0 ? job.packed.textOf(index / tasksPerBlock) : '';
        if (packed !== '') rows.push(packed);
      }
      return rows;
    },
  };
}
