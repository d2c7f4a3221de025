import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { planSchema, type Plan } from '../../../shared/contract/plans.ts';
import { submissionSchema, type CheckedSubmission } from '../../../shared/contract/tasks.ts';
import { reusedTasksSchema, type ReusedTasks } from '../../../shared/contract/workflow.ts';
import { FailureError, fail, valueOf } from '../../../shared/domain/failure.ts';
import { contentHash, wallTime, type ContentHash, type WallTime } from '../../../shared/domain/ids.ts';
import type { Logger } from '../../ports/logger.ts';
import { readSmallFile, writeFileAtomically } from '../../swarm/atomic-file.ts';
import { keptIn } from '../common/folder-entries.ts';
import { parseJson } from '../common/node-record.ts';
import { isRecord } from '../common/stream-messages.ts';
import { readTimes } from './times.ts';

/** A list in a submission may take 32 MiB. */
const fileBytesMax = 256 * 1_024 * 1_024;
const plansMax = 1_000;

export interface KeptPlan {
  readonly shown: Plan;
  readonly submission: CheckedSubmission;
  /** When it was made: what “tomorrow” means follows from that. */
  readonly since: WallTime;
  /** The list of tasks of the run that is being submitted: by it the log tells whether it has that job already. */
  readonly manifest: ContentHash | null;
  /** For a step that had nothing new to do: the earlier tasks whose results the steps after it get. */
  readonly reused?: ReusedTasks | undefined;
}

type NewPlan = Omit<KeptPlan, 'shown'> & { readonly shown: Omit<Plan, 'id'> };

/** The plans of this machine: a file for each, by its number. Steps that belong together are in one, which is there whole or not at all. */
export class KeptPlans {
  readonly #home: string;
  readonly #plans = new Map<number, KeptPlan>();
  /** The highest number that was ever given here, as far as files tell. */
  #last = 0;
  #writing: Promise<unknown> = Promise.resolve();
  #isClosed = false;

  private constructor(home: string) {
    this.#home = home;
  }

  /** Throws a FailureError of the disk. What cannot be read stays where it is, and is left out. */
  static async open(home: string, logger: Logger): Promise<KeptPlans> {
    const plans = new KeptPlans(home);
    const ids = (await keptIn(home)).flatMap((name) => /^([1-9]\d{0,8})\.json$/.exec(name)?.[1] ?? []).map(Number);
    for (const id of ids.sort((one, other) => one - other)) {
      plans.#last = Math.max(plans.#last, id);
      const file = await readSmallFile(plans.#pathOf(id), fileBytesMax);
      const found = file.ok && file.value !== null ? plansIn(parseJson(file.value.toString('utf8'))) : [];
      for (const plan of found) {
        if (plan === null || fileOf(plan) !== id) logger.warn('a plan cannot be read', { file: plans.#pathOf(id) });
        else plans.#plans.set(plan.shown.id, plan);
        plans.#last = Math.max(plans.#last, plan?.shown.id ?? 0);
      }
    }
    return plans;
  }

  /** The oldest first. */
  list(): readonly KeptPlan[] {
    return [...this.#plans.values()];
  }

  get(id: number): KeptPlan | null {
    return this.#plans.get(id) ?? null;
  }

  /** On disk when it resolves. Throws `limit-reached`, or a FailureError of the disk, and then there is no plan. */
  async add(plan: NewPlan): Promise<KeptPlan> {
    const [added] = await this.addAll(() => [plan]);
    if (added === undefined) throw new FailureError(fail('internal', 'No plan was made.').failure);
    return added;
  }

  /** As `add`, for plans that are made with the number that the first of them gets. */
  async addAll(make: (first: number) => readonly NewPlan[]): Promise<readonly KeptPlan[]> {
    const first = this.#last + 1;
    const added = make(first).map((plan, place) => ({ ...plan, shown: { ...plan.shown, id: first + place } }));
    if (this.#plans.size + added.length > plansMax)
      throw new FailureError(fail('limit-reached', `This machine has ${plansMax} plans.`, 'Remove some.').failure);
    this.#last += added.length;
    for (const plan of added) this.#plans.set(plan.shown.id, plan);
    try {
      await this.#write(first);
    } catch (error) {
      for (const plan of added) this.#plans.delete(plan.shown.id);
      throw error;
    }
    return added;
  }

  /** In force at once, and on disk when it resolves. Throws a FailureError of the disk. Does nothing to one that is gone. */
  async change(
    id: number,
    change: Partial<Omit<KeptPlan, 'shown'>> & { readonly shown?: Partial<Plan> },
  ): Promise<void> {
    const before = this.#plans.get(id);
    if (before === undefined) return;
    this.#plans.set(id, { ...before, ...change, shown: { ...before.shown, ...change.shown } });
    await this.#write(fileOf(before));
  }

  /** Throws a FailureError of the disk. */
  async remove(id: number): Promise<void> {
    const plan = this.#plans.get(id);
    this.#plans.delete(id);
    if (plan !== undefined) await this.#write(fileOf(plan));
  }

  /** From now on nothing is written: another run of the engine may have these files. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#writing;
  }

  /** One after the other: what was so later never gives way to what was so before. */
  #write(file: number): Promise<void> {
    if (this.#isClosed) return Promise.reject(new FailureError(fail('cancelled', 'The engine stops.').failure));
    const written = this.#writing.then(async () => {
      const own = this.list().filter((plan) => fileOf(plan) === file);
      const [plan] = own;
      if (plan === undefined) await rm(this.#pathOf(file), { force: true });
      else
        valueOf(await writeFileAtomically(this.#pathOf(file), JSON.stringify(plan.shown.step ? { plans: own } : plan)));
    });
    this.#writing = written.catch(() => undefined);
    return written;
  }

  #pathOf(id: number): string {
    return join(this.#home, `${id}.json`);
  }
}

/** The number of the file that a plan is in. */
const fileOf = ({ shown }: KeptPlan): number => shown.step?.group ?? shown.id;

const plansIn = (document: unknown): readonly (KeptPlan | null)[] =>
  isRecord(document) && Array.isArray(document['plans']) ? document['plans'].map(planIn) : [planIn(document)];

function planIn(document: unknown): KeptPlan | null {
  if (!isRecord(document)) return null;
  const { since, manifest } = document;
  const shown = planSchema.safeParse(document['shown']);
  const submission = submissionSchema.safeParse(document['submission']);
  if (!shown.success || !submission.success || typeof since !== 'number') return null;
  const { when } = shown.data;
  if (when.type !== 'after' && !readTimes(when, wallTime(since)).ok) return null;
  return {
    shown: shown.data,
    submission: submission.data,
    since: wallTime(since),
    manifest: typeof manifest === 'string' ? contentHash(manifest) : null,
    reused: reusedTasksSchema.safeParse(document['reused']).data,
  };
}
