import { jobId, type JobId, type NodeId } from '../../../../shared/domain/ids.ts';
import type { Job } from '../../../core/tasks/job.ts';
import { requests } from '../../../formats/requests.ts';
import type { Clock } from '../../../ports/clock.ts';
import { EarliestTimer } from '../../common/earliest-timer.ts';
import type { PeerRpc } from '../../common/peer-rpc.ts';
import type { Replica } from '../../replica/replica.ts';

/** The longest delay, counted from the job's submission. */
const delayMsMax = 180_000;
/** Bridges the gap between submitting and waiting, and between waiting for one task and for the next. */
const graceMs = 2_000;
/** A delay ends once the job's estimated end has been past the delay's end for this long. Early estimates vary widely. */
const lateMsMax = 10_000;
const checkMs = 1_000;
/** Each delayed job keeps a stream to each of its holders open. */
const delayedJobsMax = 8;

export interface CopyDelaysOptions {
  readonly self: NodeId;
  readonly rpc: PeerRpc;
  readonly replica: Pick<Replica, 'state'>;
  readonly clock: Clock;
  /** The job's estimated end by the wall clock; null if there is no estimate. */
  readonly endOf: (job: Job) => number | null;
  readonly changed: () => void;
}

interface Delay {
  readonly endsAt: number;
  /** Each function answers the request of a machine that waits to copy. */
  readonly pendingCopies: (() => void)[];
  isOver: boolean;
  /** How many local clients are watching the job. */
  waiters: number;
  /** When the last caller left; null until the job's submission has returned. */
  leftAt: number | null;
  /** Since when the job is expected to end after `endsAt`. */
  lateSince: number | null;
}

/**
 * Decides when other machines may copy the inputs of this machine's jobs. Copies double the traffic, and are rarely needed
 * while someone here waits for a short job. A job counts as short until its estimate says otherwise. A delay never resumes.
 */
export class CopyDelays {
  readonly #options: CopyDelaysOptions;
  readonly #delays = new Map<JobId, Delay>();
  readonly #timer: EarliestTimer;
  #submissionsInProgress = 0;

  constructor(options: CopyDelaysOptions) {
    this.#options = options;
    this.#timer = new EarliestTimer(options.clock, () => this.#check());
    options.rpc.serve(requests.awaitCopying, ({ job }) => this.#whenOver(job).then(() => ({})));
  }

  stop(): void {
    this.#timer.stop();
    this.endAll();
  }

  /** Counts a submission in progress as someone who waits. Its tasks may start before the caller can begin to watch them. */
  async whileSubmitting<Answer extends { readonly job: number }>(submit: () => Promise<Answer>): Promise<Answer> {
    this.#submissionsInProgress++;
    try {
      const answer = await submit();
      const delay = this.#delayOf(jobId(answer.job));
      if (delay !== undefined) delay.leftAt = this.#options.clock.now();
      return answer;
    } finally {
      this.#submissionsInProgress--;
    }
  }

  /** Counts the reader of a job's frames as someone who waits for it. */
  async *whileWatching<Frame extends { readonly view: { readonly job: { readonly id: number } } }>(
    frames: AsyncIterable<Frame>,
  ): AsyncGenerator<Frame> {
    let delay: Delay | undefined;
    try {
      for await (const frame of frames) {
        delay ??= this.#addWaiter(jobId(frame.view.job.id));
        yield frame;
      }
    } finally {
      if (delay !== undefined) {
        delay.waiters--;
        delay.leftAt = this.#options.clock.now();
      }
    }
  }

  /** Whether a machine holds back its copy because someone waits for the job. */
  isDelayed(job: JobId): boolean {
    const delay = this.#delays.get(job);
    return delay !== undefined && delay.waiters > 0 && delay.pendingCopies.length > 0;
  }

  /** Lets the copies of all current jobs start, because this machine is about to go. */
  endAll(): void {
    for (const { id } of this.#options.replica.state().tasks.unfinishedJobs()) this.#delayOf(id);
    for (const delay of this.#delays.values()) this.#end(delay);
  }

  #addWaiter(id: JobId): Delay | undefined {
    const delay = this.#delayOf(id);
    if (delay === undefined) return undefined;
    delay.waiters++;
    if (delay.pendingCopies.length > 0) this.#options.changed();
    return delay;
  }

  /** Returns a job's delay. Creates it if the job is this machine's, unfinished, and younger than `delayMsMax`. */
  #delayOf(id: JobId): Delay | undefined {
    const { self, replica, clock } = this.#options;
    const job = replica.state().tasks.job(id);
    if (this.#delays.has(id) || job?.submitter !== self || job.endedAt !== null) return this.#delays.get(id);
    const leftMs = delayMsMax - Math.max(0, clock.wall() - job.submittedAt);
    if (leftMs <= 0) return undefined;
    const endsAt = clock.now() + leftMs;
    this.#delays.set(id, { endsAt, pendingCopies: [], isOver: false, waiters: 0, leftAt: null, lateSince: null });
    this.#timer.within(leftMs);
    return this.#delays.get(id);
  }

  /** Resolves when the machine that asks may copy the job's inputs. */
  async #whenOver(id: JobId): Promise<void> {
    const delay = this.#delayOf(id);
    if (delay === undefined || delay.isOver) return;
    const others = [...this.#delays.values()].filter((other) => other !== delay && other.pendingCopies.length > 0);
    if (others.length >= delayedJobsMax || !this.#isAwaited(delay)) return this.#end(delay);
    const over = new Promise<void>((resolve) => delay.pendingCopies.push(resolve));
    this.#timer.within(checkMs);
    this.#options.changed();
    await over;
  }

  #check(): void {
    const now = this.#options.clock.now();
    for (const [id, delay] of this.#delays) {
      const isExpired = now >= delay.endsAt;
      if (isExpired || this.#shouldEndEarly(id, delay)) this.#end(delay);
      if (isExpired) this.#delays.delete(id);
      else this.#timer.within(Math.min(delay.endsAt - now, delay.pendingCopies.length > 0 ? checkMs : Infinity));
    }
  }

  #shouldEndEarly(id: JobId, delay: Delay): boolean {
    if (delay.pendingCopies.length === 0) return false;
    return !this.#isAwaited(delay) || this.#staysLate(id, delay);
  }

  #isAwaited({ waiters, leftAt }: Delay): boolean {
    if (waiters > 0) return true;
    if (leftAt === null) return this.#submissionsInProgress > 0;
    return this.#options.clock.now() - leftAt < graceMs;
  }

  /** Whether the job has been expected to outlast its delay for `lateMsMax`. Updates `lateSince`. */
  #staysLate(id: JobId, delay: Delay): boolean {
    const { replica, clock, endOf } = this.#options;
    const job = replica.state().tasks.job(id);
    const end = job === null ? null : endOf(job);
    const isLate = end !== null && end - clock.wall() > delay.endsAt - clock.now();
    delay.lateSince = isLate ? (delay.lateSince ?? clock.now()) : null;
    return delay.lateSince !== null && clock.now() - delay.lateSince >= lateMsMax;
  }

  #end(delay: Delay): void {
    delay.isOver = true;
    if (delay.pendingCopies.length > 0) this.#options.changed();
    for (const answer of delay.pendingCopies.splice(0)) answer();
  }
}
