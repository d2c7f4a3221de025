import { FailureError, type Failure } from '../domain/failure.ts';
import { msg } from '../language/msg.ts';
import { failureOf, type SkeinClient } from './client.ts';
import type { Submission } from './submission.ts';

export type Submitted = Awaited<ReturnType<SkeinClient['tasks']['submit']>>;
type Signal = NonNullable<NonNullable<Parameters<SkeinClient['tasks']['submit']>[1]>['signal']>;
type Call<Input, Output> = (input: Input, options: { readonly signal: Signal }) => Promise<Output>;

// Node and browsers both have these, but this folder is compiled without their types.
declare const crypto: { randomUUID(): string };
declare const AbortController: new () => { readonly signal: Signal; abort(): void };

interface Procedures {
  readonly submit: Call<Submission, Submitted>;
  readonly watchSubmission: Call<{ ticket: string }, AsyncIterable<{ readonly job: number | null }>>;
}

/** Adds the number of a job that may have outlived the failure. */
export const namingJob = (failure: Failure, job: number): Failure => ({
  ...failure,
  hint: msg('submit.jobMayExist', { job }),
});

/** Submits a job. If the connection is lost after the job got its number, throws a FailureError that names it. */
export async function submitJob(
  tasks: Procedures,
  { ticket = crypto.randomUUID(), ...submission }: Submission,
  {
    signal,
    toFailure = failureOf,
  }: { readonly signal?: Signal | undefined; readonly toFailure?: typeof failureOf } = {},
): Promise<Submitted> {
  const watching = new AbortController();
  const options = { signal: signal ?? watching.signal };
  const frames = (await tasks.watchSubmission({ ticket }, { signal: watching.signal }))[Symbol.asyncIterator]();
  await frames.next();
  const numbered = frames.next().then(
    (frame) => (frame.done === true ? null : frame.value.job),
    () => null,
  );
  try {
    return await tasks.submit({ ...submission, ticket }, options).finally(() => watching.abort());
  } catch (error) {
    const failure = toFailure(error);
    const job = failure.code === 'not-running' || failure.code === 'unknown-outcome' ? await numbered : null;
    throw job === null ? error : new FailureError(namingJob(failure, job), { cause: error });
  }
}

/** Returns a catch handler for `plans.now`, whose job may outlive a lost connection. */
export const namingPlanRun =
  (name: string, toFailure = failureOf) =>
  (error: unknown): never => {
    const failure = toFailure(error);
    if (!['not-running', 'unknown-outcome', 'cancelled'].includes(failure.code)) throw error;
    throw new FailureError({ ...failure, hint: msg('submit.planRunMayExist', { name }) }, { cause: error });
  };

/** Returns a catch handler for a call that adds a schedule or a workflow, which may outlive a lost connection. */
export const namingPlan =
  (name: string, toFailure = failureOf) =>
  (error: unknown): never => {
    const failure = toFailure(error);
    if (failure.code !== 'not-running' && failure.code !== 'unknown-outcome') throw error;
    throw new FailureError({ ...failure, hint: msg('submit.planMayExist', { name }) }, { cause: error });
  };
