import { resolve } from 'node:path';
import { createORPCClient } from '@orpc/client';
import { assert } from '../../../shared/assert.ts';
import { submitJob } from '../../../shared/contract/submit-job.ts';
import { FailureError } from '../../../shared/domain/failure.ts';
import { finalTaskStates } from '../../../shared/domain/task.ts';
import { isDelivering, isOver, selectedState } from '../cli/jobs/job-outcome.ts';
import { anySignal, Cancellation } from '../operations/cancellation.ts';
import { createResumingLink } from '../operations/resuming-link.ts';
import type { Cancellable, Contract, Job, Task } from './contract.ts';
import { failureOfError, framesOf, retryIdempotent, type NodeLink } from './node-link.ts';
import { NeedsAnswerError, SkeinError } from './skein-error.ts';
import type { Skein, SubmittedJob } from './skein.ts';
import { definedVariables } from '../../../shared/domain/job-variables.ts';
import { resultOf } from './task-result.ts';
import { FailureCheck, observeReads } from './unchecked-failures.ts';

/** The number of tasks watched in one subscription. */
const tasksPerPage = 100;

export const createJobs = (api: Contract, link: NodeLink): Pick<Skein, 'submit' | 'job'> => ({
  async submit(command, { files, lines, cwd = '.', outputFolder, signal, ...more } = {}) {
    // Only one list makes the tasks.
    if (files !== undefined) link.warnOfUnused('submit', { lines });
    if (files !== undefined || lines !== undefined) link.warnOfUnused('submit', { each: more.each });
    const each =
      files !== undefined
        ? { each: { type: 'files' as const, globs: [files].flat() } }
        : lines !== undefined
          ? { each: { type: 'lines' as const, lines: [...lines] } }
          : {};
    await link.open(signal);
    const { job, warnings } = await submitJob(
      {
        submit: api.tasks.submit,
        watchSubmission: (input, own) => api.tasks.watchSubmission(input, { signal: anySignal(own.signal, signal) }),
      },
      {
        callerEnv: definedVariables(process.env),
        // A program that waits for its job would otherwise hang on a question.
        isAwaited: true,
        ...more,
        ...each,
        ...(outputFolder === undefined ? {} : { outputFolder: resolve(outputFolder) }),
        argv: [...command],
        cwd: resolve(cwd),
      },
      { signal, toFailure: failureOfError },
    ).catch((error: unknown) => {
      if (error instanceof SkeinError && error.code === 'needs-answer') throw new NeedsAnswerError(error, error.cause);
      throw error instanceof FailureError ? new SkeinError(error.failure, { cause: error.cause }) : error;
    });
    return jobOf(api, link, job, warnings);
  },
  job: (id) => jobOf(api, link, id, null),
});

/** `warnings` is null unless this program has submitted the job, with which waiting for it has begun. */
function jobOf(api: Contract, link: NodeLink, id: number, warnings: readonly string[] | null): SubmittedJob {
  const selector = String(id);
  const following = createORPCClient<Contract>(createResumingLink(link.reconnector, warnings !== null));
  const check = new FailureCheck(id);
  async function* follow(options?: Cancellable, canAnswer?: false): AsyncGenerator<Job, void, void> {
    const until = link.withCloseSignal(link.signalOf('follow', options));
    const subscribe = () => following.tasks.watchOne({ selector, limit: 1, canAnswer }, { signal: until });
    for await (const { view } of framesOf(subscribe, until)) {
      yield { ...view.job, state: selectedState(view, false) };
      if (isOver(view, false) && !isDelivering(view)) return;
    }
  }
  const job: SubmittedJob = {
    id,
    warnings: warnings ?? [],
    follow: (options) => follow(options),
    async done({ signal, waitMs, ...unused } = {}) {
      link.warnOfUnused('done', unused);
      const waiting = new Cancellation(link.withCloseSignal(signal));
      waiting.abortAfter(
        waitMs,
        () => new SkeinError({ code: 'timed-out', message: `job ${id} has not finished in time` }),
      );
      let latest: Job | null = null;
      try {
        for await (const shown of follow({ signal: waiting.signal }, false)) latest = shown;
      } finally {
        waiting.detach();
      }
      waiting.signal.throwIfAborted();
      assert(latest !== null, 'a job is shown at least once');
      if (latest.state === 'succeeded') checkDelivery(latest);
      if (latest.state === 'failed') {
        if (latest.unanswered !== undefined) throw new SkeinError(latest.unanswered);
        const { view } = await retryIdempotent(() =>
          api.tasks.show({ selector, limit: 1, failedFirst: true }, { signal }),
        );
        view.tasks.forEach(checkCarriedOut);
      }
      if (latest.state === 'succeeded') return latest;
      check.expect(`job ${id} has not succeeded`);
      return observeReads(latest, ['state', 'counts'], () => check.confirm());
    },
    async *results(options) {
      const signal = link.signalOf('results', options);
      const until = link.withCloseSignal(signal);
      for await (const task of finishedTasks(following, selector, until)) yield resultOf(api, link, task, check, until);
      // Deletions, and changes that several tasks make to one file, are carried out only after the last task.
      if (!until.aborted) await job.done({ signal });
    },
    async cancel(reason = '', options) {
      const signal = link.signalOf('cancel', options);
      // Whoever loses a lock must still be able to stop the work that they have started.
      await api.tasks.cancel({ selector, reason, ...(warnings !== null && { fences: [] }) }, { signal });
      check.confirm();
    },
  };
  return job;
}

function checkDelivery({ id, delivery }: Job): void {
  if (delivery === null || delivery.error === '') return;
  const message = `the results of job ${id} are not all in their folder: ${delivery.error}`;
  throw new SkeinError({ code: 'precondition-failed', message });
}

/** A task that has failed although its command succeeded left changes that could not be made here. */
function checkCarriedOut({ job, state, reason, attempts }: Task): void {
  if (state !== 'failed' || attempts.at(-1)?.exitCode !== 0) return;
  throw new SkeinError({ code: 'precondition-failed', message: `job ${job} could not be carried out: ${reason}` });
}

async function* finishedTasks(
  following: Contract,
  selector: string,
  signal: AbortSignal,
): AsyncGenerator<Task, void, void> {
  let yielded = 0;
  for (let total = Infinity; yielded < total && !signal.aborted;) {
    const offset = yielded;
    const subscribe = () =>
      following.tasks.watchOne({ selector, offset, limit: tasksPerPage, canAnswer: false }, { signal });
    for await (const { view } of framesOf(subscribe, signal)) {
      total = view.tasksTotal;
      const remaining = view.tasks.slice(yielded - offset);
      const running = remaining.findIndex(({ state, undelivered }) => !finalTaskStates.has(state) || undelivered);
      for (const task of running < 0 ? remaining : remaining.slice(0, running)) {
        yielded += 1;
        yield task;
      }
      if (running < 0) break;
      if (finalTaskStates.has(view.job.state)) checkDelivery(view.job);
    }
  }
}
