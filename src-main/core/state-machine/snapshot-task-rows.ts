import type { SessionId } from '../../../shared/domain/ids.ts';
import type { Attempt, AttemptOutcome } from '../../../shared/domain/task.ts';
import { tasksPerBlock, type MutableTask } from '../tasks/job.ts';
import type { MutableJob } from '../tasks/mutable-job.ts';
import { withFieldsInSchemaOrder } from './schema.ts';
import { outcomeVariants } from './job-schema.ts';
import type { TaskRow, AttemptRow, TaskSnapshot } from './snapshot-schema.ts';

/** Serialises the task rows of all jobs as JSON: one list per job, in the order given, each sorted by index. */
export function serializeTaskRows(jobs: readonly MutableJob[]): string {
  return `[${jobs.map(jobRowsText).join(',')}]`;
}

/**
 * Serialises up to `blocksMax` uncached blocks ahead of the next snapshot, because serialising a hundred thousand tasks
 * at once would delay heartbeats. Returns how many it serialised.
 */
export function precomputeTaskRows(jobs: Iterable<MutableJob>, blocksMax: number): number {
  let done = 0;
  for (const job of jobs) {
    for (let block = 0; block < job.rows.length && done < blocksMax; block++) {
      // Null marks a changed block. Undefined means that the block never changed, or came entirely from a snapshot.
      if (job.rows[block] !== null) continue;
      blockText(job, block);
      done += 1;
    }
    if (done >= blocksMax) break;
  }
  return done;
}

function jobRowsText(job: MutableJob): string {
  if (job.touched.size === 0) return '[]';
  const texts: string[] = [];
  for (let block = 0; block * tasksPerBlock < job.taskCount; block++) {
    const text = blockText(job, block);
    if (text !== '') texts.push(text);
  }
  return `[${texts.join(',')}]`;
}

function blockText(job: MutableJob, block: number): string {
  const cached = job.rows[block];
  if (cached !== undefined && cached !== null) return cached;
  const rows: TaskRow[] = [];
  const end = Math.min(job.taskCount, (block + 1) * tasksPerBlock);
  for (let index = block * tasksPerBlock; index < end; index++) {
    const task = job.touched.get(index);
    if (task !== undefined) rows.push(taskRow(job, task));
  }
  const text = JSON.stringify(rows).slice(1, -1);
  job.rows[block] = text;
  return text;
}

export function taskRow(job: MutableJob, task: MutableTask): TaskRow {
  const { index, state, reason, attemptCount, failures, broken, lost, avoided, outputs } = task;
  const row = [
    index,
    state,
    reason,
    attemptCount,
    failures,
    broken,
    lost,
    avoided,
    outputs === null ? null : ([outputs.manifest, outputs.fileCount, outputs.bytes] as const),
    task.attempts.map((attempt) => attemptRow(job, attempt)),
  ] as const;
  if (task.doubt !== undefined) return [...row, task.round ?? 0, task.doubt];
  return task.round === undefined ? row : [...row, task.round];
}

function attemptRow(job: MutableJob, attempt: Attempt): AttemptRow {
  const { number, node, session, token, assignedAt, startedAt, endedAt, state, outcome, reason } = attempt;
  const sessionSuffix = session.startsWith(node) ? session.slice(node.length) : session;
  const row = [
    number,
    node,
    sessionSuffix,
    token,
    assignedAt,
    startedAt,
    endedAt,
    state,
    canonicalOutcome(job, outcome),
    reason,
  ] as const;
  const { silentSince = null, assignedAs = null } = attempt;
  return silentSince === null && assignedAs === null ? row : [...row, silentSince, assignedAs];
}

/** Normalises an outcome, because equal states must serialise identically. */
function canonicalOutcome(job: MutableJob, outcome: AttemptOutcome | null): AttemptOutcome | null {
  if (outcome === null) return null;
  const ordered = withFieldsInSchemaOrder(outcomeVariants, outcome);
  // Older versions omit this exit code, and all nodes must write the same text. Only jobs from newer versions are
  // signed.
  return ordered.type === 'broken' && job.signature === undefined ? { ...ordered, exitCode: undefined } : ordered;
}

export function taskFromRow(row: TaskRow): TaskSnapshot {
  const [index, state, reason, attemptCount, failures, broken, lost, avoided, outputs, attempts, round, doubt] = row;
  return {
    index,
    state,
    reason,
    attemptCount,
    failures,
    broken,
    lost,
    round: round === 0 ? undefined : round,
    ...(doubt && { doubt }),
    avoided: [...avoided],
    outputs: outputs === null ? null : { manifest: outputs[0], fileCount: outputs[1], bytes: outputs[2] },
    attempts: attempts.map(attemptFromRow),
  };
}

function attemptFromRow(row: AttemptRow): Attempt {
  const [
    number,
    node,
    sessionSuffix,
    token,
    assignedAt,
    startedAt,
    endedAt,
    state,
    outcome,
    reason,
    silentSince,
    assignedAs,
  ] = row;
  const session = (sessionSuffix.startsWith('#') ? `${node}${sessionSuffix}` : sessionSuffix) as SessionId;
  const attempt = { number, node, session, token, assignedAt, startedAt, endedAt, state, outcome, reason };
  return silentSince === undefined
    ? attempt
    : { ...attempt, silentSince: silentSince ?? undefined, assignedAs: assignedAs ?? undefined };
}
