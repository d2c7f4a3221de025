import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod/mini';
import { planSchema, type Plan } from '../../../shared/contract/plans.ts';
import { submissionSchema, type CheckedSubmission } from '../../../shared/contract/tasks.ts';
import { reusedTasksSchema, type ReusedTasks } from '../../../shared/contract/workflow.ts';
import { FailureError, fail, unwrapResult } from '../../../shared/domain/failure.ts';
import { contentHash, wallTime, type ContentHash, type WallTime } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { Logger } from '../../ports/logger.ts';
import { readSmallFile, writeFileAtomically } from '../../swarm/atomic-file.ts';
import { listStateFolder } from '../common/folder-entries.ts';
import { parseJson } from '../common/node-record.ts';
import { isRecord } from '../common/stream-messages.ts';
import { parseSchedule } from './parse-schedule.ts';
import { handOnModes, type JobSpec } from '../../../shared/domain/task.ts';

/** The limit is generous because a single submission's list may take 32 MiB. */
const fileBytesMax = 256 * 1_024 * 1_024;
const plansMax = 1_000;

const seenSchema = z.record(z.string(), z.object({ stamp: z.string(), job: z.optional(z.number()) }));
/** The elements of a feed that need no further task: in which version they were seen, and the job that got them. */
export type Seen = z.infer<typeof seenSchema>;

const batchSchema = z.object({ submission: submissionSchema, seen: seenSchema });
/** New elements of a feed, and the job for them. */
export type Batch = z.infer<typeof batchSchema>;

export interface StoredPlan {
  readonly shown: Plan;
  readonly submission: CheckedSubmission;
  /** When the plan was created; relative times such as "tomorrow" count from here. */
  readonly since: WallTime;
  /** The manifest of the run being submitted, used to check whether the log already has that job. */
  readonly manifest: ContentHash | null;
  /** For a step that had nothing new to do: the earlier tasks whose results are passed to later steps. */
  readonly reused?: ReusedTasks | undefined;
  readonly seen?: Seen | undefined;
  /** The batch being submitted. It is added to `seen` in the write that records its job, so it gets exactly one. */
  readonly batch?: Batch | undefined;
  /** Set while workers hold this step's results for later steps. */
  readonly handOn?: JobSpec['handOn'];
}

type UnnumberedPlan = Omit<StoredPlan, 'shown'> & { readonly shown: Omit<Plan, 'id'> };

/** Stores this machine's plans, one file per plan id. A workflow's steps share one file, so they are stored atomically. */
export class PlanStore {
  readonly #home: string;
  readonly #plans = new Map<number, StoredPlan>();
  /** The highest id assigned so far, as far as the existing files show. */
  #lastId = 0;
  #writing: Promise<unknown> = Promise.resolve();
  #isClosed = false;

  private constructor(home: string) {
    this.#home = home;
  }

  /** Loads all plans. Unreadable files are skipped and left in place. Throws a FailureError on disk errors. */
  static async open(home: string, logger: Logger): Promise<PlanStore> {
    const plans = new PlanStore(home);
    const ids = (await listStateFolder(home))
      .flatMap((name) => /^([1-9]\d{0,8})\.json$/.exec(name)?.[1] ?? [])
      .map(Number);
    for (const id of ids.sort((one, other) => one - other)) {
      plans.#lastId = Math.max(plans.#lastId, id);
      const file = await readSmallFile(plans.#pathOf(id), fileBytesMax);
      const found = file.ok && file.value !== null ? parsePlanFile(parseJson(file.value.toString('utf8'))) : [];
      for (const plan of found) {
        if (plan === null || fileIdOf(plan) !== id) logger.warn('a plan cannot be read', { file: plans.#pathOf(id) });
        else plans.#plans.set(plan.shown.id, plan);
        plans.#lastId = Math.max(plans.#lastId, plan?.shown.id ?? 0);
      }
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
    if (added === undefined) throw new FailureError(fail('internal', msg('schedule.planNotCreated')).failure);
    return added;
  }

  /** Like `add`, for several plans; `make` receives the id that the first of them will get. */
  async addAll(make: (first: number) => readonly UnnumberedPlan[]): Promise<readonly StoredPlan[]> {
    const first = this.#lastId + 1;
    const added = make(first).map((plan, index) => ({ ...plan, shown: { ...plan.shown, id: first + index } }));
    if (this.#plans.size + added.length > plansMax)
      throw new FailureError(
        fail('limit-reached', msg('schedule.tooManyPlans', { max: plansMax }), msg('schedule.removePlans')).failure,
      );
    this.#lastId += added.length;
    for (const plan of added) this.#plans.set(plan.shown.id, plan);
    try {
      await this.#write(first);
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
    change: Partial<Omit<StoredPlan, 'shown'>> & { readonly shown?: Partial<Plan> },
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

  /** Writes are serialised so that an older state never overwrites a newer one. */
  #write(file: number): Promise<void> {
    if (this.#isClosed)
      return Promise.reject(new FailureError(fail('cancelled', msg('schedule.shuttingDown')).failure));
    const written = this.#writing.then(async () => {
      const own = this.list().filter((plan) => fileIdOf(plan) === file);
      const [plan] = own;
      if (plan === undefined) await rm(this.#pathOf(file), { force: true });
      else
        unwrapResult(
          await writeFileAtomically(this.#pathOf(file), JSON.stringify(plan.shown.step ? { plans: own } : plan)),
        );
    });
    this.#writing = written.catch(() => undefined);
    return written;
  }

  #pathOf(id: number): string {
    return join(this.#home, `${id}.json`);
  }
}

/** The id of the file that holds a plan: its workflow's first id, or its own. */
const fileIdOf = ({ shown }: StoredPlan): number => shown.step?.group ?? shown.id;

const parsePlanFile = (document: unknown): readonly (StoredPlan | null)[] =>
  isRecord(document) && Array.isArray(document['plans']) ? document['plans'].map(parsePlan) : [parsePlan(document)];

function parsePlan(document: unknown): StoredPlan | null {
  if (!isRecord(document)) return null;
  const { since, manifest } = document;
  const shown = planSchema.safeParse(document['shown']);
  const submission = submissionSchema.safeParse(document['submission']);
  if (!shown.success || !submission.success || typeof since !== 'number') return null;
  const { when } = shown.data;
  if (when.type !== 'after' && when.type !== 'watch' && !parseSchedule(when, wallTime(since)).ok) return null;
  return {
    shown: shown.data,
    submission: submission.data,
    since: wallTime(since),
    manifest: typeof manifest === 'string' ? contentHash(manifest) : null,
    seen: seenSchema.safeParse(document['seen']).data,
    batch: batchSchema.safeParse(document['batch']).data,
    handOn: handOnModes.find((mode) => mode === document['handOn']),
    reused: reusedTasksSchema.safeParse(document['reused']).data,
  };
}
