import { resolve } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { createORPCClient } from '@orpc/client';
import { assert } from '../../../shared/assert.ts';
import { submitJob } from '../../../shared/contract/submit-job.ts';
import { FailureError } from '../../../shared/domain/failure.ts';
import { finalTaskStates } from '../../../shared/domain/task.ts';
import { isDelivering, isOver, selectedState } from '../cli/jobs/job-outcome.ts';
import { anySignal, Cancellation } from '../operations/cancellation.ts';
import { createResumingLink } from '../operations/resuming-link.ts';
import type { Cancellable, Contract, Failure, Job, Task } from './contract.ts';
import { failureOfError, framesOf, retryIdempotent, type NodeLink } from './node-link.ts';
import { NeedsAnswerError, SkeinError } from './skein-error.ts';
import type { Skein, SubmittedJob, TaskResult } from './skein.ts';
import { definedVariables } from '../../../shared/domain/job-variables.ts';

/** The number of tasks watched in one subscription. */
const tasksPerPage = 100;
const partBytesMax = 1_048_576;
/** The retry interval and timeout for reading a task's output while its machine is unreachable. */
const outputRetryMs = 500;
const outputTimeoutMs = 30_000;

export const createJobs = (api: Contract, link: NodeLink): Pick<Skein, 'submit' | 'job'> => ({
  async submit(command, { files, lines, cwd = '.', outputFolder, signal, ...more } = {}) {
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
  async function* follow({ signal }: Cancellable = {}): AsyncGenerator<Job, void, void> {
    const until = link.withCloseSignal(signal);
    const subscribe = () => following.tasks.watchOne({ selector, limit: 1 }, { signal: until });
    for await (const { view } of framesOf(subscribe, until)) {
      yield { ...view.job, state: selectedState(view, false) };
      if (isOver(view, false) && !isDelivering(view)) return;
    }
  }
  const job: SubmittedJob = {
    id,
    warnings: warnings ?? [],
    follow,
    async done({ signal, waitMs } = {}) {
      const waiting = new Cancellation(link.withCloseSignal(signal));
      waiting.abortAfter(
        waitMs,
        () => new SkeinError({ code: 'timed-out', message: `job ${id} has not finished in time` }),
      );
      let latest: Job | null = null;
      try {
        for await (const shown of follow(waiting)) latest = shown;
      } finally {
        waiting.detach();
      }
      waiting.signal.throwIfAborted();
      assert(latest !== null, 'a job is shown at least once');
      if (latest.state === 'succeeded') checkDelivery(latest);
      if (latest.state === 'failed') {
        const { view } = await retryIdempotent(() =>
          api.tasks.show({ selector, limit: 1, failedFirst: true }, { signal }),
        );
        view.tasks.forEach(checkCarriedOut);
      }
      return latest;
    },
    async *results({ signal } = {}) {
      const until = link.withCloseSignal(signal);
      yield* results(api, following, selector, until);
      // Deletions, and changes that several tasks make to one file, are carried out only after the last task.
      if (!until.aborted) await job.done({ signal });
    },
    async cancel(reason = '', options = {}) {
      await api.tasks.cancel({ selector, reason }, options);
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

async function* results(
  api: Contract,
  following: Contract,
  selector: string,
  signal: AbortSignal,
): AsyncGenerator<TaskResult, void, void> {
  let yielded = 0;
  for (let total = Infinity; yielded < total && !signal.aborted;) {
    const offset = yielded;
    const subscribe = () => following.tasks.watchOne({ selector, offset, limit: tasksPerPage }, { signal });
    for await (const { view } of framesOf(subscribe, signal)) {
      total = view.tasksTotal;
      const remaining = view.tasks.slice(yielded - offset);
      const running = remaining.findIndex(({ state, undelivered }) => !finalTaskStates.has(state) || undelivered);
      for (const task of running < 0 ? remaining : remaining.slice(0, running)) {
        yielded += 1;
        yield resultOf(api, task, signal);
      }
      if (running < 0) break;
      if (finalTaskStates.has(view.job.state)) checkDelivery(view.job);
    }
  }
}

function resultOf(
  api: Contract,
  { job, index, label, state, reason, attempts }: Task,
  signal: AbortSignal,
): TaskResult {
  const last = attempts.at(-1);
  return {
    index,
    label,
    state,
    reason,
    exitCode: last?.exitCode ?? null,
    machine: last?.node.name ?? null,
    // A task that was cancelled before it started has no output.
    text: async (stream = 'stdout', options = {}) =>
      last === undefined
        ? ''
        : readOutputText(
            api,
            { selector: `${job}.${index}`, attempt: last.number, stream },
            anySignal(signal, options.signal),
          ),
  };
}

interface Output {
  readonly selector: string;
  readonly attempt: number;
  readonly stream: 'stdout' | 'stderr';
}

/** Reads a task's complete output. Throws if part of it was not retained or is unreachable. */
async function readOutputText(api: Contract, output: Output, signal: AbortSignal): Promise<string> {
  const giveUpAt = performance.now() + outputTimeoutMs;
  const parts: Buffer[] = [];
  for (let offset = 0; ;) {
    const request = { ...output, offset, bytesMax: partBytesMax, encoding: 'base64' as const };
    const part = await retryIdempotent(() => api.tasks.readLog(request, { signal }));
    if (part.missingBytes > 0 || part.droppedBytes > 0) throw new SkeinError(outputNotRetained(output));
    if (part.source === 'none') {
      if (performance.now() > giveUpAt) throw new SkeinError(outputUnreachable(output));
      await pause(outputRetryMs, undefined, { signal });
      continue;
    }
    parts.push(Buffer.from(part.base64 ?? '', 'base64'));
    if (part.ended && part.nextOffset >= part.totalBytes) return toText(Buffer.concat(parts), part.codePage);
    offset = part.nextOffset;
  }
}

async function toText(bytes: Buffer, codePage: number | undefined): Promise<string> {
  if (codePage === undefined) return bytes.toString('utf8');
  // Only output from Windows has a code page, and loading their tables takes 10 ms.
  const { decodeOutput } = await import('../../windows/code-page.ts');
  return decodeOutput(bytes, codePage);
}

const outputNotRetained = ({ selector, stream }: Output): Failure => ({
  code: 'limit-reached',
  message: `task ${selector} wrote more to ${stream} than is kept`,
  hint: 'Have it write a file and name that in outputs; api.tasks.readLog reads what there is.',
});

const outputUnreachable = ({ selector, stream }: Output): Failure => ({
  code: 'peer-unreachable',
  message: `the ${stream} of task ${selector} is on a machine that cannot be asked`,
  hint: 'Ask again when that machine is back.',
});
