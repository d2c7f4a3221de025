/**
 * Runs on a job's submitter, and decides when other machines may make backup copies of the job's inputs. Those copies let
 * the job go on if the submitter leaves. The downloads of workers for their own tasks are never delayed.
 *
 * A machine that wants to copy sends `awaitCopying`, and starts when it gets the answer. Copies double the traffic, and are
 * rarely needed while a "watcher", a local client that follows the job, waits for a short job. So the answer is delayed
 * for that time. A job counts as short until its estimate says otherwise. A delay that has ended never resumes.
 */
import { jobId, type JobId, type NodeId } from '../../../../shared/domain/ids.ts';
import type { Job } from '../../../core/tasks/job.ts';
import { requests } from '../../../formats/requests.ts';
import type { Clock } from '../../../ports/clock.ts';
import { EarliestTimer } from '../../common/earliest-timer.ts';
import type { PeerRpc } from '../../common/peer-rpc.ts';
import type { Replica } from '../../replica/replica.ts';

/** The longest delay, counted from the job's submission. */
const delayMsMax = 180_000;
/** Bridges the gap between submitting and watching, and between watching one task and the next. */
const graceMs = 2_000;
/** A delay is given up once the job has been expected to outlast it for this long. Early estimates vary widely. */
const lateMsMax = 10_000;
const checkMs = 1_000;
/** Each delayed job keeps a stream open to each machine that waits to copy. */
const delayedJobsMax = 8;

export interface CopyDelaysOptions {
  readonly self: NodeId;
  readonly rpc: PeerRpc;
  readonly replica: Pick<Replica, 'state'>;
  readonly clock: Clock;
  /** The job's estimated end by the wall clock; null if there is no estimate. */
  readonly endOf: (job: Job) => number | null;
  /** Refreshes the views, because the result of `isDelayed` may have changed. */
  readonly changed: () => void;
}

interface Delay {
  /** When the delay is over at the latest, by the monotonic clock. */
  readonly expiresAt: number;
  /** Each function answers the request of a machine that waits to copy. */
  readonly pendingCopies: (() => void)[];
  isOver: boolean;
  /** How many local clients are watching the job. */
  watchers: number;
  /** When the submission returned or a watcher last left; null before either has happened. */
  leftAt: number | null;
  /** Since when the job is expected to end after `expiresAt`. */
  lateSince: number | null;
}

export class CopyDelays {
  readonly #options: CopyDelaysOptions;
  readonly #delays = new Map<JobId, Delay>();
  readonly #timer: EarliestTimer;
  #submissionsInProgress = 0;

  constructor(options: CopyDelaysOptions) {
    this.#options = options;
    this.#timer = new EarliestTimer(options.clock, () => this.#releaseDueDelays());
    options.rpc.serve(requests.awaitCopying, ({ job }) => this.#whenOver(job).then(() => ({})));
  }

  stop(): void {
    this.#timer.stop();
    this.endAll();
  }

  /** Counts a submission in progress as a watcher. The job's tasks may start before the client can begin to watch them. */
  async whileSubmitting<Answer extends { readonly job: number }>(submit: () => Promise<Answer>): Promise<Answer> {
    this.#submissionsInProgress++;
    try {
      const answer = await submit();
      const delay = this.#getOrCreateDelay(jobId(answer.job));
      if (delay !== undefined) delay.leftAt = this.#options.clock.now();
      return answer;
    } finally {
      this.#submissionsInProgress--;
    }
  }

  /** Passes on the updates (`frames`) of a job's view, and counts the client that reads them as a watcher. */
  async *whileWatching<Frame extends { readonly view: { readonly job: { readonly id: number } } }>(
    frames: AsyncIterable<Frame>,
  ): AsyncGenerator<Frame> {
    let delay: Delay | undefined;
    try {
      for await (const frame of frames) {
        delay ??= this.#addWatcher(jobId(frame.view.job.id));
        yield frame;
      }
    } finally {
      if (delay !== undefined) {
        delay.watchers--;
        delay.leftAt = this.#options.clock.now();
      }
    }
  }

  /** For the job's status: whether a machine is holding back its copy because the job has a watcher. */
  isDelayed(job: JobId): boolean {
    const delay = this.#delays.get(job);
    return delay !== undefined && delay.watchers > 0 && delay.pendingCopies.length > 0;
  }

  /** Lets the copies of all current jobs start, because this machine is about to go. */
  endAll(): void {
    // Jobs without a delay get one first, so that it is marked as over and later requests are answered at once.
    for (const { id } of this.#options.replica.state().tasks.unfinishedJobs()) this.#getOrCreateDelay(id);
    for (const delay of this.#delays.values()) this.#releaseCopies(delay);
  }

  #addWatcher(id: JobId): Delay | undefined {
    const delay = this.#getOrCreateDelay(id);
    if (delay === undefined) return undefined;
    delay.watchers++;
    if (delay.pendingCopies.length > 0) this.#options.changed();
    return delay;
  }

  /** Returns a job's delay. Creates it if the job is this machine's, unfinished, and younger than `delayMsMax`. */
  #getOrCreateDelay(id: JobId): Delay | undefined {
    const { self, replica, clock } = this.#options;
    const job = replica.state().tasks.job(id);
    const existing = this.#delays.get(id);
    if (existing !== undefined) return existing;
    if (job?.submitter !== self || job.endedAt !== null) return undefined;

    const leftMs = delayMsMax - Math.max(0, clock.wall() - job.submittedAt);
    if (leftMs <= 0) return undefined;
    const expiresAt = clock.now() + leftMs;
    this.#delays.set(id, { expiresAt, pendingCopies: [], isOver: false, watchers: 0, leftAt: null, lateSince: null });
    this.#timer.within(leftMs);
    return this.#delays.get(id);
  }

  /** Resolves when the machine that asks may copy the job's inputs. */
  async #whenOver(id: JobId): Promise<void> {
    const delay = this.#getOrCreateDelay(id);
    if (delay === undefined || delay.isOver) return;
    const others = [...this.#delays.values()].filter((other) => other !== delay && other.pendingCopies.length > 0);
    if (others.length >= delayedJobsMax || !this.#countsAsWatched(delay)) return this.#releaseCopies(delay);
    const over = new Promise<void>((resolve) => delay.pendingCopies.push(resolve));
    this.#timer.within(checkMs);
    this.#options.changed();
    await over;
  }

  #releaseDueDelays(): void {
    const now = this.#options.clock.now();
    for (const [id, delay] of this.#delays) {
      const isExpired = now >= delay.expiresAt;
      if (isExpired) this.#releaseCopies(delay);
      else if (delay.pendingCopies.length > 0) this.#releaseIfUnwatchedOrLate(id, delay);

      if (isExpired) this.#delays.delete(id);
      else this.#timer.within(Math.min(delay.expiresAt - now, delay.pendingCopies.length > 0 ? checkMs : Infinity));
    }
  }

  #releaseIfUnwatchedOrLate(id: JobId, delay: Delay): void {
    if (!this.#countsAsWatched(delay)) return this.#releaseCopies(delay);
    this.#updateLateSince(id, delay);
    const staysLate = delay.lateSince !== null && this.#options.clock.now() - delay.lateSince >= lateMsMax;
    if (staysLate) this.#releaseCopies(delay);
  }

  /** Whether the job has a watcher, had one within `graceMs`, or may still be in the course of being submitted. */
  #countsAsWatched({ watchers, leftAt }: Delay): boolean {
    if (watchers > 0) return true;
    if (leftAt === null) return this.#submissionsInProgress > 0;
    return this.#options.clock.now() - leftAt < graceMs;
  }

  /** A job is late while it is expected to outlast its delay. */
  #updateLateSince(id: JobId, delay: Delay): void {
    const { replica, clock, endOf } = this.#options;
    const job = replica.state().tasks.job(id);
    const estimatedEnd = job === null ? null : endOf(job);
    const isLate = estimatedEnd !== null && estimatedEnd - clock.wall() > delay.expiresAt - clock.now();
    delay.lateSince = isLate ? (delay.lateSince ?? clock.now()) : null;
  }

  /** Ends a delay for good, and answers the machines that wait to copy. */
  #releaseCopies(delay: Delay): void {
    delay.isOver = true;
    if (delay.pendingCopies.length > 0) this.#options.changed();
    for (const answer of delay.pendingCopies.splice(0)) answer();
  }
}
