import type { SkeinClient } from '../../shared/contract/client.ts';
import type { Task } from '../../shared/contract/job-views.ts';

type LastError = Awaited<ReturnType<SkeinClient['tasks']['lastErrors']>>['errors'][number];

/** Caches the last error line of each failed task of one job. Each attempt is requested until a request succeeds. */
export class LastErrors {
  #errors = $state.raw<ReadonlyMap<string, LastError | undefined>>(new Map());
  readonly #requested = new Set<string>();

  of(task: Task): string {
    return this.#errors.get(attemptKey(task))?.text ?? '';
  }

  isUnreadable(task: Task): boolean {
    return this.#errors.get(attemptKey(task))?.isUnreadable === true;
  }

  async find(client: SkeinClient, job: number, tasks: readonly Task[]): Promise<void> {
    const failed = tasks.filter((task) => task.state === 'failed' && !this.#requested.has(attemptKey(task)));
    if (failed.length === 0) return;
    for (const task of failed) this.#requested.add(attemptKey(task));
    const request = { selector: String(job), tasks: failed.map((task) => task.index) };
    const { errors } = await client.tasks.lastErrors(request).catch((error: unknown) => {
      for (const task of failed) this.#requested.delete(attemptKey(task));
      throw error;
    });
    const found = failed.map((task) => [attemptKey(task), errors.find((error) => error.task === task.index)] as const);
    this.#errors = new Map([...this.#errors, ...found]);
  }
}

const attemptKey = ({ index, attempts }: Task): string => `${index}#${attempts.at(-1)?.number ?? 0}`;
