import { unwrapResult } from '../../../shared/domain/failure.ts';
import { slot, type WallTime } from '../../../shared/domain/ids.ts';
import { clientsMax } from '../machine/limits.ts';
import { ClientTable } from '../state-machine/client-table.ts';
import { restoreSnapshot, serializeSnapshotParts } from '../state-machine/snapshot.ts';
import { type SwarmState } from '../state-machine/state.ts';
import { taskRules } from '../tasks/task-rules.ts';
import type { LogCopy } from './log-copy.ts';
import { mergeTables } from './merge-jobs.ts';

/**
 * Merges what another writer of the same log has recorded into this machine's copy. `other` may leave out jobs that are the same
 * on both sides, and may be below the base level. `own` is not changed, but shares such jobs with the result.
 */
export function mergeLogs(own: LogCopy, other: LogCopy, at: WallTime, isOwner: boolean): SwarmState {
  const state = unwrapResult(restoreSnapshot(serializeSnapshotParts(own.state, []).join('')));
  state.levels.initialize(Math.max(state.levels.level, other.state.levels.level));
  const tasks = mergeTables(own.state.tasks, other.state.tasks, { at, isOwner });
  const nodes = new Set(tasks.jobs().flatMap(({ where }) => [...where]));
  for (const node of [...nodes].filter((node) => state.sessions.ofNode(node) === null))
    for (const id of new Set(tasks.runningOn(node).map(({ session }) => session)))
      tasks.endSession({ id, node }, 'expired', taskRules, at);
  return { ...state, tasks, clients: mergeClients(state.clients, other.state.clients) };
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
