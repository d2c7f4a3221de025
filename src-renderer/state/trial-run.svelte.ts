import { failureOf, type SkeinClient } from '../../shared/contract/client.ts';
import { submitJob } from '../../shared/contract/submit-job.ts';
import type { JobDetail } from '../../shared/contract/job-views.ts';
import type { Submission } from '../../shared/contract/submission.ts';
import type { Failure } from '../../shared/domain/failure.ts';
import { finalTaskStates } from '../../shared/domain/task.ts';
import { LiveView } from './live-view.svelte.ts';
import { TaskOutput } from './task-output.svelte.ts';
import { pollUncollectedFiles, type UncollectedFiles } from './uncollected-files.ts';

/**
 * Runs only the first task of a job, to show what the command does and which files it creates. Those files are deleted
 * with the task's folder. A trial triggers nothing else and does not wait for other jobs.
 */
export class TrialRun {
  /** Null while there is no trial. `id` is null until the job is accepted. */
  job = $state.raw<{ readonly id: number | null } | null>(null);
  readonly detail = new LiveView<JobDetail>();
  readonly output = new TaskOutput();
  /** The files that the trial created or deleted: undefined until known, null if there are none. */
  made = $state.raw<UncollectedFiles | null | undefined>(undefined);
  /** False for a whole folder: the worker keeps its copy, and does not report what a trial has changed in it. */
  seesFiles = $state(true);
  failure = $state.raw<Failure | null>(null);
  /** The submission that was tried, to detect whether the form has changed since. */
  #submissionJson = $state('');
  #abort = new AbortController();

  get state(): JobDetail['job']['state'] {
    return this.detail.view?.job.state ?? 'waiting';
  }

  get isOver(): boolean {
    return this.failure !== null || finalTaskStates.has(this.state);
  }

  isOf(submission: Submission): boolean {
    return this.#submissionJson === JSON.stringify(toTrialSubmission(submission));
  }

  /** Submits the trial and resolves when its output and files are known. Rejects only if the user must answer a question first. */
  async run(client: SkeinClient, name: string, submission: Submission): Promise<void> {
    this.clear();
    const { signal } = this.#abort;
    this.job = { id: null };
    this.#submissionJson = JSON.stringify(toTrialSubmission(submission));
    try {
      const { job, runsInWorkspace = false } = await submitJob(
        client.tasks,
        { ...toTrialSubmission(submission), name, mayReadInPlace: true, canAsk: true },
        { signal },
      );
      if (signal.aborted) return;
      this.job = { id: job };
      this.seesFiles = !runsInWorkspace;
      const selector = String(job);
      void this.detail.follow((until) => client.tasks.watchOne({ selector }, { signal: until }));
      await this.output.follow(client.tasks.readOutput, { selector, attempt: undefined, only: undefined });
      if (!signal.aborted && this.seesFiles) this.made = await pollUncollectedFiles(client, selector, signal);
    } catch (error) {
      if (signal.aborted) return;
      this.failure = failureOf(error);
      if (this.failure.code !== 'needs-answer') return;
      this.clear();
      throw error;
    }
  }

  /** Closes the trial, and cancels it if it is still running. If that fails, this rejects and the trial stays open. */
  async leave(client: SkeinClient): Promise<void> {
    const id = this.job?.id ?? null;
    if (id !== null && !this.isOver) await client.tasks.cancel({ selector: String(id) });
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

function toTrialSubmission(submission: Submission): Submission {
  const { name: _name, after: _after, stopAfter: _stop, resultsTo: _queue, newOnly: _new, ...rest } = submission;
  const { outputFolder: _folder, overwrite: _overwrite, apply: _apply, ...undelivered } = rest;
  const { timeoutUsual: _usual, atOnce: _atOnce, ...job } = undelivered;
  // High priority, because the user is waiting.
  return { ...job, firstOnly: true, outputs: [], noOutput: true, retries: 0, priority: 'high' };
}
