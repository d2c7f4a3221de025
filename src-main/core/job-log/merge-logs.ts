import { unwrapResult } from '../../../shared/domain/failure.ts';
import { slot, type WallTime } from '../../../shared/domain/ids.ts';
import { finalTaskStates } from '../../../shared/domain/task.ts';
import { clientsMax } from '../machine/limits.ts';
import { ClientTable } from '../state-machine/client-table.ts';
import { jobToSnapshot, restoreSnapshot, serializeSnapshotParts } from '../state-machine/snapshot.ts';
import { taskRulesOf, type SwarmState } from '../state-machine/state.ts';
import { moveTask, recreateJob, setUntouched, taskOf, touchTask } from '../tasks/job-record.ts';
import type { Job } from '../tasks/job.ts';
import type { MutableJob } from '../tasks/mutable-job.ts';
import { TaskTable } from '../tasks/task-table.ts';
import type { LogCopy } from './log-copy.ts';
import { cloneTask, mergeTasks, type MergeContext } from './merge-tasks.ts';

/**
 * Merges what another writer of the same log has recorded into this machine's copy. `other` may leave out jobs that are the same
 * on both sides. `own` is not changed, but shares such jobs with the result.
 */
export function mergeLogs(own: LogCopy, other: LogCopy, at: WallTime, isOwner: boolean): SwarmState {
  const state = unwrapResult(restoreSnapshot(serializeSnapshotParts(own.state, []).join('')));
  state.levels.initialize(Math.max(state.levels.level, other.state.levels.level));
  const rules = taskRulesOf(state);
  if (!rules.isResilient) adoptSessions(state, other.state);
  const tasks = mergeTables(own.state.tasks, other.state.tasks, { at, isOwner, isResilient: rules.isResilient });
  for (const node of new Set(tasks.jobs().flatMap(({ where }) => [...where]))) {
    const current = state.sessions.ofNode(node)?.id;
    for (const id of new Set(tasks.runningOn(node).map(({ session }) => session)))
      if (rules.isResilient ? current === undefined : current !== id)
        tasks.endSession({ id, node }, 'expired', rules, at);
  }
  return { ...state, tasks, clients: mergeClients(state.clients, other.state.clients) };
}

/** Below feature level 33 an attempt only survives together with its session. */
function adoptSessions({ sessions, levels }: SwarmState, other: SwarmState): void {
  for (const session of other.sessions.list()) {
    const program = other.levels.versionOf(session.node);
    if (sessions.open(session).ok && program !== null) levels.record(session.node, session.name, program, () => true);
  }
}

/** A request that either side has applied must not be applied again. */
function mergeClients(own: ClientTable, other: ClientTable): ClientTable {
  const clients = new Map(other.toSnapshot().map((client) => [client.client, client]));
  for (const local of own.toSnapshot()) {
    const remote = clients.get(local.client) ?? local;
    const answeredBelow = Math.max(local.answeredBelow, remote.answeredBelow);
    clients.set(local.client, {
      client: local.client,
      lastSlot: slot(Math.max(local.lastSlot, remote.lastSlot)),
      answeredBelow,
      results: [...new Map([...remote.results, ...local.results])].filter(([sequence]) => sequence >= answeredBelow),
    });
  }
  const latest = [...clients.values()].sort((left, right) => right.lastSlot - left.lastSlot).slice(0, clientsMax);
  return ClientTable.restore(latest);
}

function mergeTables(own: TaskTable, other: TaskTable, context: MergeContext): TaskTable {
  const [ours, theirs] = [own.toSnapshot(), other.toSnapshot()];
  const twins = new Map(theirs.jobs.map((job) => [job.id, job]));
  const known = ours.jobs.map((job) => {
    const twin = twins.get(job.id);
    if (twin?.manifest === job.manifest) return mergeJobs(job, twin, context);
    return context.isResilient ? job : cloneJob(job);
  });
  // Even the owner may lack jobs, after its disk was damaged or restored from a backup.
  const isNew = ({ id, submittedAt }: Job): boolean =>
    context.isResilient
      ? own.job(id) === null && submittedAt > (ours.removedUpTo ?? 0)
      : !context.isOwner && id >= ours.nextJob;
  const added = theirs.jobs.filter(isNew);
  const jobs = [...known, ...added];
  if (added.length > 0 && context.isResilient) jobs.sort((left, right) => left.submittedAt - right.submittedAt);
  return TaskTable.restore({ ...ours, nextJob: Math.max(ours.nextJob, theirs.nextJob), jobs });
}

/** Finished tasks and their snapshot rows are shared until they change, because they make up most of a large job. */
function cloneJob(job: MutableJob): MutableJob {
  const tasks = [...job.touched.values()].map((task) => (finalTaskStates.has(task.state) ? task : cloneTask(task)));
  return { ...recreateJob({ ...jobToSnapshot(job), packed: job.packed.clone(), tasks }), rows: [...job.rows] };
}

function mergeJobs(own: MutableJob, other: MutableJob, context: MergeContext): MutableJob {
  const job = cloneJob(own);
  const indices = new Set([
    ...own.touched.keys(),
    ...other.touched.keys(),
    ...other.packed.indicesDifferingFrom(own.packed),
  ]);
  for (const index of [...indices].sort((left, right) => left - right)) {
    const [local, remote] = [taskOf(own, index), taskOf(other, index)];
    if (local === null || remote === null) continue;
    const merged = mergeTasks(local, remote, context);
    const { state } = merged;
    if (merged === local) continue;
    // Skip packed tasks that succeeded on both sides: unpacking a block only to extend their history costs too much.
    if (state === 'succeeded' && local.state === state && job.packed.covers(index)) continue;
    job.extraAttempts += Math.max(1, merged.attemptCount) - Math.max(1, local.attemptCount);
    const task = cloneTask(merged);
    task.state = touchTask(job, index).state;
    job.touched.set(index, task);
    moveTask(job, task, state, context.at);
  }
  const roundsAhead = (other.untouched.round ?? 0) - (own.untouched.round ?? 0);
  if (roundsAhead > 0 || (roundsAhead === 0 && own.untouched.state === 'waiting'))
    setUntouched(job, other.untouched, context.at);
  if (job.endedAt !== null && own.endedAt === null) job.endedAt = other.endedAt ?? job.endedAt;
  if (own.arranged === undefined || (other.arrangedAt ?? 0) > (own.arrangedAt ?? 0))
    Object.assign(job, { arranged: other.arranged, arrangedAt: other.arrangedAt });
  if (other.blocked !== true) job.blocked = undefined;
  job.refusedResults = Math.max(own.refusedResults, other.refusedResults);
  for (const node of other.where) job.where.add(node);
  // Either writer may have lifted a machine's exclusion. An exclusion that still applies is rediscovered at the cost of
  // one attempt.
  if (job.endedAt === null) {
    for (const node of own.lacking) if (!other.lacking.has(node)) job.lacking.delete(node);
    for (const node of own.rejectedBy.keys()) if (!other.rejectedBy.has(node)) job.rejectedBy.delete(node);
  }
  return job;
}
