import type { SkeinClient } from '../contract/client.ts';
import type { JobSummary, Summary } from '../contract/summary.ts';
import type { SystemNotification } from '../domain/notification.ts';
import { t, translated } from '../language/i18n.ts';
import { storedText } from '../language/message.ts';
import { describeEndedJobs, hasFailed } from './ended-jobs.ts';
import { jobTitle } from '../contract/job-title.ts';

/** The user is probably still watching a shorter job, so only its failure is worth a notification. */
const longJobMs = 30_000;

/** A schedule that fails every minute is reported only this often. */
const repeatedFailureMs = 60 * 60_000;

const nodeText = (text: string): string => translated(storedText(text));

/** `settled` comes with a notification that asks for an answer, and resolves when that is no longer needed. */
type Show = (notification: SystemNotification, settled?: Promise<void>) => void;

/** Compares each summary with the one before it, for the desktop app and for the page in a browser. */
export class NotificationDetector {
  readonly #show: Show;
  readonly #startedAt: number;
  readonly #locksLostAfter: number;
  readonly #unfinishedJobs = new Set<number>();
  #quickFailures: readonly JobSummary[] = [];
  #lastJobEndedAt: number;
  /** By key, the function that reports a notification as settled. */
  readonly #announced = new Map<string, () => void>();

  /** What has ended before `startedAt` is not reported, except for a lock that the user may still believe to hold. */
  constructor(startedAt: number, show: Show, locksLostAfter = startedAt) {
    this.#locksLostAfter = locksLostAfter;
    this.#startedAt = this.#lastJobEndedAt = startedAt;
    this.#show = show;
  }

  /** Never rejects. It may take a while to ask another machine why a task failed, so callers need not wait. */
  async update(summary: Summary, client: Pick<SkeinClient, 'tasks'>): Promise<void> {
    const ownJobs = summary.jobs.filter(({ from }) => from === null);
    const asking = new Map(awaitingAnswer(summary));
    const current = new Map([...asking, ...this.#problems(summary, ownJobs)]);
    for (const [key, notification] of current) {
      if (this.#announced.has(key)) continue;
      const settled = new Promise<void>((resolve) => void this.#announced.set(key, resolve));
      this.#show(notification, asking.has(key) ? settled : undefined);
    }
    // A node that is starting lists nothing yet.
    if (summary.swarm !== null) this.#settleAllBut(current);
    const ended = this.#takeEnded(ownJobs).filter(
      (job) => (job.endedAt ?? 0) - job.submittedAt >= longJobMs || this.#isNewFailure(job),
    );
    for (const notification of await describeEndedJobs(ended, client)) this.#show(notification);
  }

  #settleAllBut(current: ReadonlyMap<string, unknown>): void {
    for (const [key, settle] of this.#announced) {
      if (current.has(key)) continue;
      this.#announced.delete(key);
      settle();
    }
  }

  #isNewFailure(job: JobSummary): boolean {
    if (!hasFailed(job) || job.isAwaited) return false;
    const recent = this.#quickFailures.filter(({ submittedAt }) => job.submittedAt - submittedAt < repeatedFailureMs);
    if (recent.some((earlier) => jobTitle(earlier) === jobTitle(job))) return false;
    this.#quickFailures = [...recent, job];
    return true;
  }

  #takeEnded(jobs: readonly JobSummary[]): JobSummary[] {
    const since = this.#lastJobEndedAt;
    const ended: JobSummary[] = [];
    for (const job of jobs) {
      if (job.outcome === null) this.#unfinishedJobs.add(job.id);
      // A quick job begins and ends between two summaries.
      else if (this.#unfinishedJobs.delete(job.id) || (job.endedAt ?? 0) > since) ended.push(job);
    }
    this.#lastJobEndedAt = Math.max(since, ...ended.map(({ endedAt }) => endedAt ?? 0));
    return ended;
  }

  *#problems({ lostLocks, unsent, blockedWatches, drillBy }: Summary, jobs: readonly JobSummary[]): Generator<Keyed> {
    for (const job of jobs.filter(({ isBlocked }) => isBlocked)) {
      const title = t('jobs.jobBlocked', { name: jobTitle(job) });
      yield [`job:${job.id}`, { kind: 'jobs', title, body: nodeText(job.reason), route: `#/tasks/${job.id}` }];
    }
    for (const { id, name, reason } of blockedWatches) {
      const title = t('jobs.jobBlocked', { name });
      yield [`watch:${id}`, { kind: 'jobs', title, body: nodeText(reason), route: '#/tasks' }];
    }
    for (const { name, at, remark } of lostLocks.filter((lock) => lock.at > this.#locksLostAfter)) {
      const title = t('locks.lost', { name, remark: nodeText(remark) });
      const route = `#/locks/${encodeURIComponent(name)}`;
      yield [`lock:${at}:${name}`, { kind: 'locks', title, body: t('locks.lostHint'), route }];
    }
    for (const { id, to, content, isDeclined, note } of unsent.filter(({ at }) => at > this.#startedAt)) {
      const title = t('send.notDelivered', { name: to, content: nodeText(content) });
      const body = isDeclined ? t('send.declined') : nodeText(note);
      yield [`unsent:${id}`, { kind: 'arrivals', title, body, route: '#/send' }];
    }
    if (drillBy === null) return;
    const title = t('machines.localDrillNotice', { name: drillBy });
    yield ['drill', { kind: 'plug', title, body: t('machines.localDrillReturn'), route: '' }];
  }
}

/** A notification is shown once for as long as its key stays in the summaries. */
type Keyed = readonly [key: string, SystemNotification];

/** Every page shows these, so they have no route. */
function* awaitingAnswer(summary: Summary): Generator<Keyed> {
  const { requests, questions, taskQuestions = [], planQuestions = [], arrivals } = summary;
  for (const { name, words, swarm } of requests) {
    const title = swarm === undefined ? t('pairing.asksToJoin', { name }) : t('pairing.invites', { name, swarm });
    const body = t('pairing.expectedWords', { words: words.join(' ') });
    yield [`request:${words.join()}`, { kind: 'requests', title, body, route: '' }];
  }
  for (const { from, program, command } of questions) {
    const title = t('machines.approvalTitle', { name: from, program });
    yield [`question:${from}:${program}`, { kind: 'questions', title, body: command, route: '' }];
  }
  for (const { id, job, text } of taskQuestions) {
    const title = t('jobs.waitsForAnswer', { id: job });
    yield [`file:${id}`, { kind: 'questions', title, body: nodeText(text), route: '' }];
  }
  for (const { plan, name, text } of planQuestions) {
    const title = t('jobs.planWaitsForAnswer', { name });
    yield [`plan:${plan}`, { kind: 'questions', title, body: nodeText(text), route: '' }];
  }
  for (const { id, from, content, text } of arrivals) {
    const title = t('send.incoming', { name: from, content: nodeText(content) });
    yield [`arrival:${id}`, { kind: 'arrivals', title, body: text || t('send.acceptInWindow'), route: '' }];
  }
}
