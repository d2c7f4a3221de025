import { failureOf, type SkeinClient } from '../../shared/contract/client.ts';
import type { JobDetail, Submission } from '../../shared/contract/tasks.ts';
import type { Failure } from '../../shared/domain/failure.ts';
import { finalTaskStates } from '../../shared/domain/task.ts';
import { LiveView } from './live-view.svelte.ts';
import { TaskOutput } from './task-output.svelte.ts';
import { findUnasked, type UnaskedFiles } from './unasked-files.ts';

/**
 * The first element of a job run alone, to see what the command does and which files it makes. Those go with the folder of the
 * task; nothing follows from a trial, nor does it wait for other jobs.
 */
export class TrialRun {
  /** Null while there is none; then the job, once it has a number. */
  job = $state.raw<{ readonly id: number | null } | null>(null);
  readonly detail = new LiveView<JobDetail>();
  readonly output = new TaskOutput();
  /** Undefined until that is known. */
  made = $state.raw<UnaskedFiles | null | undefined>(undefined);
  failure = $state.raw<Failure | null>(null);
  /** What was tried, to tell whether the form has changed since. */
  #asked = $state('');
  #abort = new AbortController();

  get state(): JobDetail['job']['state'] {
    return this.detail.view?.job.state ?? 'waiting';
  }

  get isOver(): boolean {
    return this.failure !== null || finalTaskStates.has(this.state);
  }

  isOf(submission: Submission): boolean {
    return this.#asked === JSON.stringify(trialOf(submission));
  }

  /** Goes on until all is known of it. */
  async run(client: SkeinClient, name: string, submission: Submission): Promise<void> {
    this.clear();
    const { signal } = this.#abort;
    this.job = { id: null };
    this.#asked = JSON.stringify(trialOf(submission));
    try {
      const { job } = await client.tasks.submit({ ...trialOf(submission), name }, { signal });
      if (signal.aborted) return;
      this.job = { id: job };
      const selector = String(job);
      void this.detail.follow((until) => client.tasks.watchOne({ selector }, { signal: until }));
      await this.output.follow(client.tasks.readOutput, { selector, attempt: undefined, only: undefined });
      if (!signal.aborted) this.made = await findUnasked(client, selector, signal);
    } catch (error) {
      if (!signal.aborted) this.failure = failureOf(error);
    }
  }

  /** Shows it no longer. What runs of it is cancelled. */
  leave(client: SkeinClient): void {
    const id = this.job?.id ?? null;
    if (id !== null && !this.isOver) client.tasks.cancel({ selector: String(id) }).catch(() => undefined);
    this.clear();
  }

  clear(): void {
    this.#abort.abort();
    this.#abort = new AbortController();
    this.detail.stop();
    this.detail.clear();
    this.output.stop();
    this.job = this.failure = null;
    this.made = undefined;
  }
}

function trialOf(submission: Submission): Submission {
  const { name: _name, after: _after, stopAfter: _stop, resultsTo: _queue, newOnly: _new, ...rest } = submission;
  const { outputFolder: _folder, overwrite: _overwrite, timeoutUsual: _usual, atOnce: _atOnce, ...job } = rest;
  // Somebody waits for it.
  return { ...job, firstOnly: true, outputs: [], noOutput: true, retries: 0, priority: 'high' };
}
