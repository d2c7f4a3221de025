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
/** How often an unchanged report is broadcast again. One that is not repeated within `staleMs` expires. */
const repeatMs = 2_000;
const staleMs = 7_000;
/** When the owed results in a report expire. It is longer than the connection to a sleeping machine stays open. */
const owedStaleMs = 30_000;

type LoggedAttempt = Pick<LiveAttempt, 'key' | 'node' | 'state'>;

/** What one machine broadcasts. */
interface Report {
  /** The actual activity of attempts for which the log suggests another, by `correctionName`. */
  readonly corrections: readonly (readonly [attempt: string, activity: TaskActivity])[];
  /** The jobs whose tasks follow each other too quickly for the log, and how many of them run at a time. */
  readonly busy: readonly (readonly [job: JobId, taskCount: number])[];
  /** The results of this machine's own jobs that are not in their folders yet. */
  readonly owed: OwedResults;
}

const indexed = ({ corrections, busy, owed }: Report) => ({
  corrections: new Map(corrections),
  busy: new Map(busy),
  owed: new Map(owed.map((row) => [row[0], row])),
});

interface ReceivedReport extends ReturnType<typeof indexed> {
  receivedAt: number;
  /** The report's JSON, to detect changes. Empty once its corrections and busy jobs have expired. */
  text: string;
}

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

/**
 * Tracks what each machine is doing with its tasks and results, in more detail than the log has, for status displays. A
 * machine broadcasts only the activities that differ from what the log suggests.
 */
export class TaskActivities {
  readonly #options: TaskActivitiesOptions;
  readonly #local = new Map<string, { readonly job: JobId; readonly activity: TaskActivity }>();
  readonly #reports = new Map<NodeId, ReceivedReport>();
  readonly #timer: EarliestTimer;
  readonly #resend: EarliestTimer;
  /** The attempts that differed from the log at the last poll. */
  #differing = new Set<string>();
  /** The jobs that have had a process exit here since the last poll. */
  readonly #jobsWithExit = new Set<JobId>();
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

  /**
   * A peer that reconnects may still remember results as owed that have been delivered since, so even an empty report
   * is sent again.
   */
  onPeerConnected(): void {
    this.#resend.within(repeatMs);
  }

  /** Loads the undelivered results that were saved before a restart. */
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
    this.#local.set(attemptId(key), { job: key.job, activity });
    if (activity === 'returning') this.#jobsWithExit.add(key.job);
    this.#timer.onTick(pollMs);
  }

  /** An attempt's activity. Null if the log has lost track of the attempt, and its worker has not reported on it. */
  activityOf(attempt: LoggedAttempt): TaskActivity | null {
    return this.#reports.get(attempt.node)?.corrections.get(correctionName(attempt)) ?? this.#suggested(attempt);
  }

  /** How many tasks of a job a worker runs at a time, if they follow each other too quickly for the log; otherwise 0. */
  runningCountOf(job: JobId, node: NodeId): number {
    return this.#reports.get(node)?.busy.get(job) ?? 0;
  }

  /** What the submitter has reported about the results of a job, or of its task `index`. */
  resultsOf(job: JobId, submitter: NodeId, index?: number): PendingResults | null {
    const row = this.#reports.get(submitter)?.owed.get(job);
    if (row === undefined) return null;
    const [, results, taskRanges] = row;
    if (index !== undefined && !taskRanges.some(([first, last]) => first <= index && index <= last)) return null;
    return this.#options.isConnected(submitter) ? results : 'undelivered';
  }

  /** The activity that follows from the log alone. */
  #suggested({ key, node, state }: LoggedAttempt): TaskActivity | null {
    const job = state === 'fetching' ? this.#options.tasks().job(key.job) : null;
    return job !== null && pendingEnvironment(job, node) !== undefined
      ? 'installing'
      : (activityByState[state] ?? null);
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

  /**
   * Saves other submitters' undelivered results, because a submitter that is away cannot repeat its report after this
   * machine restarts. Results that are being delivered normally cause no writes.
   */
  #save(): void {
    const { self, file } = this.#options;
    const rows = [...this.#reports].flatMap(([node, { owed }]): [NodeId, OwedResults][] => {
      const undelivered = [...owed.values()].filter(([job]) => this.resultsOf(job, node) === 'undelivered');
      return node === self || undelivered.length === 0 ? [] : [[node, undelivered]];
    });
    const text = JSON.stringify(rows);
    if (text !== this.#saved) void file.write(rows);
    this.#saved = text;
  }

  /**
   * Drops reports that have not been repeated. Owed results stay for as long as their submitter is away, because
   * nothing can deliver them meanwhile.
   */
  #expire(now: number): void {
    const { isMember, isConnected, changed } = this.#options;
    for (const [node, report] of this.#reports) {
      if (now - report.receivedAt <= staleMs) continue;
      if (report.text !== '') {
        report.text = '';
        report.corrections.clear();
        report.busy.clear();
        changed();
      }
      if (report.owed.size === 0) {
        this.#reports.delete(node);
      } else if (isMember(node) && !isConnected(node)) {
        report.receivedAt = now;
      } else if (now - report.receivedAt > owedStaleMs) {
        this.#reports.delete(node);
        changed();
      }
    }
  }

  /** The local attempts whose activity has differed from the log in two polls in a row. */
  #corrections(): Report['corrections'] {
    const open = this.#options.tasks().openOn(this.#options.self);
    const names = new Set(open.map(({ key }) => attemptId(key)));
    for (const [name, { activity }] of this.#local)
      if (activity === 'ended' && !names.has(name)) this.#local.delete(name);
    const before = this.#differing;
    this.#differing = new Set();
    const corrections: [string, TaskActivity][] = [];
    for (const attempt of open) {
      const name = attemptId(attempt.key);
      const activity = this.#local.get(name)?.activity ?? (attempt.state === 'running' ? 'ended' : null);
      if (activity === null || activity === this.#suggested(attempt)) continue;
      this.#differing.add(name);
      if (before.has(name)) corrections.push([correctionName(attempt), activity]);
    }
    return corrections.slice(0, activityRowsMax);
  }

  /** Counts the starting and running tasks of each job that has had a process exit here since the last poll. */
  #busy(): Report['busy'] {
    const counts = new Map([...this.#jobsWithExit].map((job) => [job, 0]));
    this.#jobsWithExit.clear();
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
    else this.#reports.set(node, { receivedAt: clock.now(), text, ...indexed(report) });
    this.#timer.within(repeatMs);
    if (text !== before) changed();
  }
}

const activityByState: Partial<Record<TaskState, TaskActivity>> = {
  assigned: 'queued',
  fetching: 'fetching',
  running: 'running',
  uploading: 'returning',
};

const isEmpty = ({ corrections, busy, owed }: Report): boolean => corrections.length + busy.length + owed.length === 0;
const attemptId = ({ job, index, token }: AttemptKey): string => `${job}.${index}#${token}`;
/** Includes the logged state, so that a correction ends as soon as the log moves on. */
const correctionName = ({ key, state }: LoggedAttempt): string => `${attemptId(key)} ${state}`;
