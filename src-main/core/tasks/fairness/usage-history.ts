import type { JobId, NodeId } from '../../../../shared/domain/ids.ts';
import { traitsOf } from '../job-kinds.ts';
import type { Job } from '../job.ts';
import { addResources, noResources, scaleResources, type TaskResources } from '../task-resources.ts';

/** From 15 s to three days. A short memory forgets most of a long task, and a long one makes short tasks take long turns. */
const halfLivesMs = Array.from({ length: 15 }, (_, step) => 15_000 * 2 ** step);
/** The half-life is at least this many times the length of the competitors' tasks. */
const tasksPerHalfLife = 5;
/** The weight of use for which nobody else waited. It is small, so that a newcomer does not get everything. */
const uncontestedWeight = 0.1;

/** A period of use that lasts until now. */
interface Period {
  readonly ms: number;
  /** For how long another submitter has been waiting. */
  readonly contestedMs: number;
}

/** What a period contributes to a moving average. */
export function weightOf({ ms, contestedMs }: Period, halfLifeMs: number): number {
  const whole = 1 - 2 ** (-ms / halfLifeMs);
  const contested = 1 - 2 ** (-Math.min(ms, contestedMs) / halfLifeMs);
  return contested + uncontestedWeight * (whole - contested);
}

/** For how long a job of another submitter has been among the waiting ones. */
export const contestedMsFor = (
  submitter: NodeId,
  waiting: readonly Job[],
  timeFor: (job: Job) => number | null,
): number =>
  waiting.reduce(
    (ms, job) => (job.submitter === submitter ? ms : Math.max(ms, (timeFor(job) ?? 0) - job.submittedAt)),
    0,
  );

interface Account {
  /** One average for each half-life. */
  readonly machines: Map<NodeId, { readonly at: number; readonly averages: readonly TaskResources[] }>;
  longestTask: { readonly at: number; readonly ms: number };
}

/** The history as of one moment. */
export interface RecentUsage {
  halfLifeMsFor(submitters: readonly NodeId[]): number;
  /** The moving average of what the submitter's ended attempts held on the machine. */
  averageOn(node: NodeId, submitter: NodeId, halfLifeMs: number): TaskResources;
  /** The time since the job was submitted or one of its tasks last ended; null if neither was seen. */
  waitedMs(job: Job): number | null;
}

/** What each submitter has lately used. Every machine derives it from the attempts that it sees end; it is not stored. */
export class UsageHistory {
  readonly #accounts = new Map<NodeId, Account>();
  readonly #waitingSince = new Map<JobId, number>();

  /** Sends the job to the back of its submitter's queue. */
  requeue(job: JobId, now: number): void {
    this.#waitingSince.set(job, now);
  }

  retainJobs(isUnfinished: (job: JobId) => boolean): void {
    for (const job of this.#waitingSince.keys()) if (!isUnfinished(job)) this.#waitingSince.delete(job);
  }

  charge({ submitter, spec }: Job, node: NodeId, takes: TaskResources, period: Period, now: number): void {
    const account: Account = this.#accounts.get(submitter) ?? { machines: new Map(), longestTask: { at: now, ms: 0 } };
    const before = this.at(now);
    const averages = halfLivesMs.map((ms) =>
      addResources(before.averageOn(node, submitter, ms), scaleResources(takes, weightOf(period, ms))),
    );
    account.machines.set(node, { at: now, averages });
    if (!traitsOf(spec).isResident && period.ms >= taskMsOf(account, now))
      account.longestTask = { at: now, ms: period.ms };
    this.#accounts.set(submitter, account);
  }

  at(now: number): RecentUsage {
    return {
      halfLifeMsFor: (submitters) => {
        const taskMs = Math.max(...submitters.map((submitter) => taskMsOf(this.#accounts.get(submitter), now)));
        return halfLivesMs.find((ms) => ms >= tasksPerHalfLife * taskMs) ?? Math.max(...halfLivesMs);
      },
      averageOn: (node, submitter, halfLifeMs) => {
        const { at = now, averages = [] } = this.#accounts.get(submitter)?.machines.get(node) ?? {};
        return scaleResources(averages[halfLivesMs.indexOf(halfLifeMs)] ?? noResources, 2 ** ((at - now) / halfLifeMs));
      },
      waitedMs: ({ id }) => {
        const since = this.#waitingSince.get(id);
        return since === undefined ? null : now - since;
      },
    };
  }
}

/** The length of the submitter's longest task, fading as its use does. */
function taskMsOf(account: Account | undefined, now: number): number {
  const { at = now, ms = 0 } = account?.longestTask ?? {};
  return ms === 0 ? 0 : ms * 2 ** ((at - now) / (tasksPerHalfLife * ms));
}
