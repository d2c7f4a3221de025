import { fail, ok, type Result } from '../../../shared/domain/failure.ts';
import { slot, type JobId, type NodeId, type Slot } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import { baseLevel } from '../levels/feature-levels.ts';
import { firstLocalJob } from '../machine/limits.ts';
import type { ApplyResult } from '../state-machine/apply-result.ts';
import { apply } from '../state-machine/apply.ts';
import type { Command, LoggedRequest } from '../state-machine/command.ts';
import { isJobLogCommand } from '../state-machine/command-table.ts';
import { restoreSnapshot, serializeSnapshotParts } from '../state-machine/snapshot.ts';
import { createState, type SwarmState } from '../state-machine/state.ts';
import type { MutableJob } from '../tasks/mutable-job.ts';
import { TaskTable } from '../tasks/task-table.ts';

export interface LogSnapshot {
  readonly slot: Slot;
  /** The state in the format that `takeSnapshot` writes. */
  readonly state: string;
  /** Present in an incremental snapshot: all jobs in order. Those that `state` leaves out are unchanged. */
  readonly jobs?: readonly JobId[] | undefined;
}

export interface LogEntry {
  readonly slot: Slot;
  readonly logged: LoggedRequest;
}

/** An update to a copy of a job log, as streamed to followers and as stored on disk. */
export type LogUpdate =
  | { readonly type: 'snapshot'; readonly snapshot: LogSnapshot }
  | { readonly type: 'entries'; readonly entries: readonly LogEntry[] };

export const belongsInJobLog = (owner: NodeId, command: Command): boolean =>
  command.type === 'job-submitted'
    ? command.submitter === owner && command.spec.lock === null && command.spec.messages === undefined
    : isJobLogCommand(command);

/** One machine's copy of a job log. It uses the state machine of the consensus log, restricted to the jobs of one owner. */
export class LogCopy {
  readonly owner: NodeId;
  readonly state: SwarmState;
  #slot: Slot;

  constructor(owner: NodeId, state: SwarmState, at: Slot) {
    this.owner = owner;
    this.state = state;
    this.#slot = at;
  }

  /** `random`, from 0 to 1, picks the log's first job number, so that different logs do not use the same numbers. */
  static empty(owner: NodeId, random: number): LogCopy {
    const nextJob = firstLocalJob + Math.floor(random * 9 * firstLocalJob);
    const state = { ...createState(), tasks: TaskTable.restore({ nextJob, jobs: [] }) };
    state.levels.initialize(baseLevel);
    // Start at slot 1, because slot 0 denotes a follower without a copy.
    return new LogCopy(owner, state, slot(1));
  }

  /** An incremental snapshot takes its unchanged jobs from `base`, which must not be used afterwards. */
  static restore(owner: NodeId, snapshot: LogSnapshot, base: LogCopy | null = null): Result<LogCopy> {
    const restored = restoreSnapshot(snapshot.state);
    if (!restored.ok) return restored;
    const state = restored.value;
    const records = state.tasks.toSnapshot();
    if (records.jobs.some(({ submitter, signature }) => submitter !== owner || signature === undefined))
      return fail('malformed', msg('log.unsignedJob'));
    if (snapshot.jobs === undefined) return ok(new LogCopy(owner, state, snapshot.slot));
    const known = new Map([...(base?.state.tasks.records() ?? []), ...records.jobs].map((job) => [job.id, job]));
    const jobs = [...new Set(snapshot.jobs)].flatMap((id) => known.get(id) ?? []);
    if (jobs.length < snapshot.jobs.length) return fail('malformed', msg('log.incompleteSnapshot'));
    return ok(new LogCopy(owner, { ...state, tasks: TaskTable.restore({ ...records, jobs }) }, snapshot.slot));
  }

  /** The slot of the last entry applied. */
  get slot(): Slot {
    return this.#slot;
  }

  /** Takes a snapshot, which is incremental if `isChanged` is given. */
  snapshot(isChanged?: (job: MutableJob) => boolean): LogSnapshot {
    const all = [...this.state.tasks.records()];
    const changed = isChanged === undefined ? all : all.filter(isChanged);
    const jobs = changed.length < all.length ? all.map(({ id }) => id) : undefined;
    return { slot: this.#slot, state: serializeSnapshotParts(this.state, changed).join(''), jobs };
  }

  /** Returns null and changes nothing if the entry is not the next one or does not belong in this log. */
  apply({ slot: at, logged }: LogEntry): ApplyResult | null {
    if (at !== this.#slot + 1 || !belongsInJobLog(this.owner, logged.request.command)) return null;
    this.#slot = at;
    return apply(this.state, at, logged);
  }
}
