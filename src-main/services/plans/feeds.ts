import type { StoredPlan, Batch } from '../../formats/job-records.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Logger } from '../../ports/logger.ts';
import { EarliestTimer } from '../common/earliest-timer.ts';
import type { PlanStore } from './plan-store.ts';

/** A source of elements that arrive over time. */
export interface Feed {
  /** The elements that have arrived since the plan's last job, if any, and how soon to look again. */
  next(plan: StoredPlan): Promise<{ readonly batch: Batch | null; readonly againMs: number }>;
  close?(): void;
}

export interface FeedsOptions {
  readonly store: PlanStore;
  readonly clock: Clock;
  readonly logger: Logger;
  /** `wake` asks for an earlier look. */
  readonly open: (plan: StoredPlan, wake: () => void) => Feed;
  /** Resolves with false if the job was refused. */
  readonly submit: (id: number, batch: Batch) => Promise<boolean>;
}

const wakeMs = 500;
const afterFailureMs = 10_000;

/** Whether a plan submits a job for each batch of new elements: a watched folder, or a step with `each-result`. */
export const hasFeed = ({ shown, submission }: Pick<StoredPlan, 'shown' | 'submission'>): boolean =>
  shown.when.type === 'watch' || submission.eachResult !== undefined;

/** The change that marks the elements of a plan's current batch as done. */
export function withBatchSeen(plan: StoredPlan | null, job?: number): Pick<StoredPlan, 'seen' | 'batch'> {
  if (plan?.batch === undefined) return {};
  const added = Object.entries(plan.batch.seen).map(([key, entry]) => [key, { ...entry, job }] as const);
  return { batch: undefined, seen: { ...plan.seen, ...Object.fromEntries(added) } };
}

/** Follows the feeds of all active plans. */
export class Feeds {
  readonly #options: FeedsOptions;
  readonly #open = new Map<number, { readonly feed: Feed; readonly timer: EarliestTimer }>();
  /** The plans whose feed is being read, also if they were paused and resumed meanwhile. */
  readonly #busy = new Set<number>();

  constructor(options: FeedsOptions) {
    this.#options = options;
  }

  /** Opens and closes feeds so that exactly those of these plans are followed. */
  follow(plans: readonly StoredPlan[]): void {
    const wanted = plans.filter((plan) => plan.shown.state === 'active' && hasFeed(plan));
    for (const [id, { feed, timer }] of this.#open) {
      if (wanted.some(({ shown }) => shown.id === id)) continue;
      timer.stop();
      feed.close?.();
      this.#open.delete(id);
    }
    for (const plan of wanted.filter(({ shown }) => !this.#open.has(shown.id))) {
      const { id } = plan.shown;
      const timer: EarliestTimer = new EarliestTimer(
        this.#options.clock,
        () => void this.#look(id).then((ms) => this.#open.get(id)?.timer.within(ms)),
      );
      this.#open.set(id, { timer, feed: this.#options.open(plan, () => timer.within(wakeMs)) });
      timer.within(0);
    }
  }

  /** Returns how soon to look again. */
  async #look(id: number): Promise<number> {
    const { store, submit, logger } = this.#options;
    const plan = store.get(id);
    const feed = this.#open.get(id)?.feed;
    if (plan === null || feed === undefined || this.#busy.has(id) || plan.shown.runs[0]?.state === 'submitting')
      return wakeMs;
    this.#busy.add(id);
    try {
      const { batch, againMs } = await feed.next(plan);
      return batch === null || !this.#open.has(id) || (await submit(id, batch)) ? againMs : afterFailureMs;
    } catch (error) {
      logger.warn('could not check a watched folder or workflow for new inputs', { plan: id, reason: String(error) });
      return afterFailureMs;
    } finally {
      this.#busy.delete(id);
    }
  }
}
