import type { Plan, PlanRun } from '../../../shared/contract/plans.ts';
import { toFailure } from '../../../shared/domain/failure.ts';
import type { Unrendered } from '../../../shared/language/message.ts';
import type { StoredPlan } from '../../formats/job-records.ts';
import type { Logger } from '../../ports/logger.ts';
import type { PlanStore } from './plan-store.ts';

interface PlanUpdatesOptions {
  readonly store: PlanStore;
  readonly logger: Logger;
  readonly changed: () => void;
}

/** Records what plans do by themselves. No user waits for these changes, so a failed write is only logged. */
export class PlanUpdates {
  readonly #options: PlanUpdatesOptions;

  constructor(options: PlanUpdatesOptions) {
    this.#options = options;
  }

  async run(
    id: number,
    due: number,
    change: Partial<Unrendered<PlanRun>>,
    more: Pick<StoredPlan, 'reused' | 'seen' | 'batch'> = {},
  ): Promise<void> {
    const { store } = this.#options;
    const runs = store.get(id)?.shown.runs.map((run) => (run.dueAt === due ? { ...run, ...change } : run));
    if (runs !== undefined)
      await this.plan(id, { runs }, change.state === undefined ? {} : { ...more, manifest: null });
  }

  /**
   * Updates a plan in memory immediately. If the disk is full, the change is written with the next one; no job is
   * submitted before that.
   */
  async plan(
    id: number,
    shown: Partial<Unrendered<Plan>>,
    more: Partial<Omit<StoredPlan, 'shown'>> = {},
  ): Promise<void> {
    const { store, logger, changed } = this.#options;
    const written = store.change(id, { ...more, shown });
    changed();
    await written.catch((error: unknown) =>
      logger.warn('could not save a schedule or workflow', { plan: id, reason: toFailure(error).message }),
    );
  }
}
