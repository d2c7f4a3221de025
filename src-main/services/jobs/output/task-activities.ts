import type { JobId, NodeId } from '../../../../shared/domain/ids.ts';
import type { PendingResults, TaskActivity } from '../../../../shared/domain/task-activity.ts';
import type { TaskState } from '../../../../shared/domain/task.ts';
import type { AttemptKey } from '../../../core/tasks/commands.ts';
import { pendingEnvironment } from '../../../core/tasks/job-requirements.ts';
import type { LiveAttempt } from '../../../core/tasks/job.ts';
import type { TaskTableView } from '../../../core/tasks/task-table.ts';
import { decodeMessage } from '../../../formats/request-type.ts';
import { activityRowsMax, type OwedResults } from '../../../formats/owed-results.ts';
import { messages } from '../../../formats/requests.ts';
import type { Broadcast } from '../../../ports/broadcast.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { StoredRecord } from '../../../store/record.ts';
import { EarliestTimer } from '../../common/earliest-timer.ts';

const topic = 'skein/activities/1';
/** Longer than a worker delays its entries in the log, so that short tasks cause no corrections. */
const pollMs = 400;
const repeatMs = 2_000;
const staleMs = 7_000;
/** Longer than the connection to a machine that has fallen asleep stays open. */
const owedStaleMs = 30_000;

type LoggedAttempt = Pick<LiveAttempt, 'key' | 'node' | 'state'>;

interface Report {
  readonly corrections: readonly (readonly [string, TaskActivity])[];
  readonly busy: readonly (readonly [JobId, number])[];
  readonly owed: OwedResults;
}

const indexed = ({ corrections, busy, owed }: Report) => ({
  corrections: new Map(corrections),
  busy: new Map(busy),
  owed: new Map(owed.map((row) => [row[0], row])),
});

interface TaskActivitiesOptions {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly broadcast: Broadcast;
  readonly tasks: () => Pick<TaskTableView, 'job' | 'openOn'>;
  readonly owed: () => Report['owed'];
  readonly file: Pick<StoredRecord<readonly [NodeId, OwedResults][]>, 'read' | 'write' | 'settled'>;
  readonly isMember: (node: NodeId) => boolean;
  readonly isConnected: (node: NodeId) => boolean;
  readonly changed: () => void;
}

/** What the machines are doing with tasks and results. Each broadcasts only where that differs from what the log suggests. */
export class TaskActivities {
  readonly #options: TaskActivitiesOptions;
  readonly #local = new Map<string, { readonly job: JobId; readonly activity: TaskActivity }>();
  readonly #reports = new Map<NodeId, ReturnType<typeof indexed> & { at: number; text: string }>();
  readonly #timer: EarliestTimer;
  readonly #resend: EarliestTimer;
  /** The attempts that differed from the log at the last poll. */
  #differing = new Set<string>();
  /** The jobs that have had a process exit here since the last poll. */
  readonly #exited = new Set<JobId>();
  #sent = { text: JSON.stringify({ corrections: [], busy: [], owed: [] }), at: 0 };
  #saved = '[]';

  constructor(options: TaskActivitiesOptions) {
    this.#options = options;
    this.#timer = new EarliestTimer(options.clock, () => this.#poll());
    this.#resend = new EarliestTimer(options.clock, () => {
      this.#sent.text = '';
      this.#poll();
    });
    options.broadcast.subscribe(topic, (from, bytes) => {
      const report = options.isMember(from) ? decodeMessage(messages.taskActivities, bytes) : undefined;
      if (report !== undefined) this.#record(from, report);
    });
  }

  /** Call when a delivery has changed, and after a restart, when the log may still show processes that are gone. */
  refresh(): void {
    this.#timer.onTick(pollMs);
  }

  /** The machine may remember results as due that have been delivered since, so even an empty report is sent again. */
  onPeerConnected(): void {
    this.#resend.within(repeatMs);
  }

  async load(): Promise<void> {
    const rows = (await this.#options.file.read()) ?? [];
    this.#saved = JSON.stringify(rows);
    for (const [node, owed] of rows)
      if (!this.#reports.has(node)) this.#record(node, { corrections: [], busy: [], owed });
  }

  stop(): Promise<void> {
    this.#timer.stop();
    this.#resend.stop();
    this.#save();
    return this.#options.file.settled();
  }

  set(key: AttemptKey, activity: TaskActivity): void {
    this.#local.set(nameOf(key), { job: key.job, activity });
    if (activity === 'returning') this.#exited.add(key.job);
    this.#timer.onTick(pollMs);
  }

  /** Null if the log has lost track of the attempt, and its worker has not reported on it. */
  of(attempt: LoggedAttempt): TaskActivity | null {
    return this.#reports.get(attempt.node)?.corrections.get(correctionName(attempt)) ?? this.#suggested(attempt);
  }

  /** How many tasks of a job a worker runs at a time, if they follow each other too quickly for the log; otherwise 0. */
  busyWith(job: JobId, node: NodeId): number {
    return this.#reports.get(node)?.busy.get(job) ?? 0;
  }

  /** What the submitter has reported about the results of a job, or of its task `index`. */
  resultsOf(job: JobId, submitter: NodeId, index?: number): PendingResults | null {
    const [, results = null, tasks = []] = this.#reports.get(submitter)?.owed.get(job) ?? [];
    if (index !== undefined && !tasks.some(([first, last]) => first <= index && index <= last)) return null;
    return results === null || this.#options.isConnected(submitter) ? results : 'undelivered';
  }

  #suggested({ key, node, state }: LoggedAttempt): TaskActivity | null {
    const job = state === 'fetching' ? this.#options.tasks().job(key.job) : null;
    return job !== null && pendingEnvironment(job, node) !== undefined ? 'installing' : (byState[state] ?? null);
  }

  #poll(): void {
    const { self, clock, broadcast, owed } = this.#options;
    const now = clock.now();
    const report = { corrections: this.#corrections(), busy: this.#busy(), owed: owed().slice(0, activityRowsMax) };
    const text = JSON.stringify(report);
    if (text !== this.#sent.text || (!isEmpty(report) && now - this.#sent.at >= repeatMs)) {
      this.#sent = { text, at: now };
      broadcast.publish(topic, Buffer.from(text));
      this.#record(self, report);
    }
    this.#expire(now);
    this.#save();
    if (this.#differing.size + report.busy.length > 0) this.#timer.onTick(pollMs);
    else if (this.#reports.size > 0) this.#timer.within(repeatMs);
  }

  /** A submitter that is away cannot repeat its report after a restart here. A delivery that goes well causes no writes. */
  #save(): void {
    const { self, file } = this.#options;
    const rows = [...this.#reports].flatMap(([node, { owed }]): [NodeId, OwedResults][] => {
      const stuck = [...owed.values()].filter(([job]) => this.resultsOf(job, node) === 'undelivered');
      return node === self || stuck.length === 0 ? [] : [[node, stuck]];
    });
    const text = JSON.stringify(rows);
    if (text !== this.#saved) void file.write(rows);
    this.#saved = text;
  }

  /** Results stay due for as long as their submitter is away, because nothing can deliver them. */
  #expire(now: number): void {
    const { isMember, isConnected, changed } = this.#options;
    for (const [node, report] of this.#reports) {
      if (now - report.at <= staleMs) continue;
      if (report.text !== '') {
        report.text = '';
        report.corrections.clear();
        report.busy.clear();
        changed();
      }
      if (report.owed.size === 0) this.#reports.delete(node);
      else if (isMember(node) && !isConnected(node)) report.at = now;
      else if (now - report.at > owedStaleMs && this.#reports.delete(node)) changed();
    }
  }

  #corrections(): Report['corrections'] {
    const open = this.#options.tasks().openOn(this.#options.self);
    const names = new Set(open.map(({ key }) => nameOf(key)));
    for (const [name, { activity }] of this.#local)
      if (activity === 'ended' && !names.has(name)) this.#local.delete(name);
    const before = this.#differing;
    this.#differing = new Set();
    const corrections: [string, TaskActivity][] = [];
    for (const attempt of open) {
      const name = nameOf(attempt.key);
      const activity = this.#local.get(name)?.activity ?? (attempt.state === 'running' ? 'ended' : null);
      if (activity === null || activity === this.#suggested(attempt)) continue;
      this.#differing.add(name);
      if (before.has(name)) corrections.push([correctionName(attempt), activity]);
    }
    return corrections.slice(0, activityRowsMax);
  }

  #busy(): Report['busy'] {
    const counts = new Map([...this.#exited].map((job) => [job, 0]));
    this.#exited.clear();
    for (const { job, activity } of this.#local.values()) {
      const count = counts.get(job);
      if (count !== undefined && (activity === 'starting' || activity === 'running')) counts.set(job, count + 1);
    }
    return [...counts].filter(([, count]) => count > 0).slice(0, activityRowsMax);
  }

  #record(node: NodeId, report: Report): void {
    const { clock, changed } = this.#options;
    if (isEmpty(report) && !this.#reports.has(node)) return;
    const before = this.#reports.get(node)?.text;
    const text = JSON.stringify(report);
    if (isEmpty(report)) this.#reports.delete(node);
    else this.#reports.set(node, { at: clock.now(), text, ...indexed(report) });
    this.#timer.within(repeatMs);
    if (text !== before) changed();
  }
}

const byState: Partial<Record<TaskState, TaskActivity>> = {
  assigned: 'queued',
  fetching: 'fetching',
  running: 'running',
  uploading: 'returning',
};

const isEmpty = ({ corrections, busy, owed }: Report): boolean => corrections.length + busy.length + owed.length === 0;
const nameOf = ({ job, index, token }: AttemptKey): string => `${job}.${index}#${token}`;
/** Includes the logged state, so that a correction ends as soon as the log moves on. */
const correctionName = ({ key, state }: LoggedAttempt): string => `${nameOf(key)} ${state}`;
