import type { Plan } from '../../../shared/contract/plans.ts';
import { failureError } from '../../../shared/domain/failure.ts';
import { planNumberBase, shortPlanNumber } from '../../../shared/domain/plan-number.ts';
import type { Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { StoredPlan } from '../../formats/job-records.ts';
import { records } from '../../formats/records.ts';
import type { Logger } from '../../ports/logger.ts';
import { readRecords, StoredRecord } from '../../store/record.ts';
import { parseSchedule } from './parse-schedule.ts';
import { submissionVersion, upgradePlan } from '../../formats/stored-submission.ts';

const plansMax = 1_000;

type UnnumberedPlan = Omit<StoredPlan, 'shown'> & { readonly shown: Omit<Unrendered<Plan>, 'id'> };

/** Stores this machine's plans, one file per plan id. A workflow's steps share one file, so they are stored atomically. */
export class PlanStore {
  readonly #home: string;
  readonly #plans = new Map<number, StoredPlan>();
  /** The highest id assigned so far. It is stored, since a script may still hold the id of a plan that is gone. */
  #lastId = 0;
  #writing: Promise<unknown> = Promise.resolve();
  /** By file, the write that has yet to begin. */
  readonly #queued = new Map<number, Promise<void>>();
  #isClosed = false;

  private constructor(home: string) {
    this.#home = home;
  }

  /** Loads all plans. Unreadable files are skipped and left in place. Throws a FailureError on disk errors. */
  static async open(home: string, logger: Logger): Promise<PlanStore> {
    const plans = new PlanStore(home);
    plans.#lastId = (await new StoredRecord({ ...records.lastPlan, isHint: true }, home, { logger }).read()) ?? 0;
    const files = [...(await readRecords(records.plans, home, logger))].filter(([key]) => /^[1-9]\d{0,8}$/.test(key));
    for (const [key, file] of files.sort(([one], [other]) => Number(one) - Number(other)))
      for (const plan of file !== null && 'plans' in file ? file.plans : [file]) {
        if (plan !== null && fileIdOf(plan) === Number(key) && hasValidTime(plan))
          plans.#plans.set(plan.shown.id, upgradePlan(plan));
        else logger.warn('ignoring a damaged schedule or workflow step', { file: key });
        plans.#lastId = Math.max(plans.#lastId, Number(key), plan?.shown.id ?? 0);
      }
    return plans;
  }

  /** Returns all plans, oldest first. */
  list(): readonly StoredPlan[] {
    return [...this.#plans.values()];
  }

  get(id: number): StoredPlan | null {
    return this.#plans.get(id) ?? null;
  }

  /**
   * Adds a plan, which is durable when this resolves. Throws `limit-reached` or a disk failure, in which case nothing
   * is added.
   */
  async add(plan: UnnumberedPlan): Promise<StoredPlan> {
    const [added] = await this.addAll(() => [plan]);
    if (added === undefined) throw failureError('internal', msg('schedule.planNotCreated'));
    return added;
  }

  /** Like `add`, for several plans; `make` receives the id that the first of them will get. */
  async addAll(make: (first: number) => readonly UnnumberedPlan[]): Promise<readonly StoredPlan[]> {
    const first = planNumberBase + shortPlanNumber(this.#lastId) + 1;
    const added = make(first).map((plan, index) => ({
      ...plan,
      version: submissionVersion,
      shown: { ...plan.shown, id: first + index },
    }));
    if (this.#plans.size + added.length > plansMax)
      throw failureError('limit-reached', msg('schedule.tooManyPlans', { max: plansMax }), msg('schedule.removePlans'));
    this.#lastId = first + added.length - 1;
    for (const plan of added) this.#plans.set(plan.shown.id, plan);
    try {
      await this.#write(first, this.#lastId);
    } catch (error) {
      for (const plan of added) this.#plans.delete(plan.shown.id);
      throw error;
    }
    return added;
  }

  /**
   * Updates a plan in memory immediately and on disk before resolving. Does nothing if the plan is gone. Throws a
   * FailureError on disk errors.
   */
  async change(
    id: number,
    change: Partial<Omit<StoredPlan, 'shown'>> & { readonly shown?: Partial<Unrendered<Plan>> },
  ): Promise<void> {
    const before = this.#plans.get(id);
    if (before === undefined) return;
    this.#plans.set(id, { ...before, ...change, shown: { ...before.shown, ...change.shown } });
    await this.#write(fileIdOf(before));
  }

  /** Throws a FailureError on disk errors. */
  async remove(id: number): Promise<void> {
    const plan = this.#plans.get(id);
    this.#plans.delete(id);
    if (plan !== undefined) await this.#write(fileIdOf(plan));
  }

  /** Stops all further writes, because a restarted peer may take over these files. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#writing;
  }

  /** Writes are serialised so that an older state never overwrites a newer one. Changes that wait for one share the next. */
  #write(file: number, lastId?: number): Promise<void> {
    if (this.#isClosed) return Promise.reject(failureError('cancelled', msg('schedule.shuttingDown')));
    const queued = this.#queued.get(file);
    if (queued !== undefined) return queued;
    const written = this.#writing.then(async () => {
      this.#queued.delete(file);
      if (lastId !== undefined) await new StoredRecord(records.lastPlan, this.#home).write(lastId);
      const own = this.list().filter((plan) => fileIdOf(plan) === file);
      const [plan] = own;
      const record = new StoredRecord(records.plans, this.#home, { key: String(file) });
      await (plan === undefined ? record.remove() : record.write(plan.shown.step ? { plans: own } : plan));
    });
    this.#queued.set(file, written);
    this.#writing = written.catch(() => undefined);
    return written;
  }
}

/** The id of the file that holds a plan: its workflow's first id, or its own. */
const fileIdOf = ({ shown }: StoredPlan): number => shown.step?.group ?? shown.id;

const hasValidTime = ({ shown: { when }, since }: StoredPlan): boolean =>
  when.type === 'after' || when.type === 'watch' || parseSchedule(when, since).ok;
