import type { Command } from 'commander';
import type { Job } from '../../../../shared/contract/job-views.ts';
import type { Plan } from '../../../../shared/contract/plans.ts';
import { parseDuration } from '../../../../shared/domain/duration.ts';
import { failureError } from '../../../../shared/domain/failure.ts';
import { isPlanNumber } from '../../../../shared/domain/plan-number.ts';
import { Cancellation, unlessAborted } from '../../operations/cancellation.ts';
import type { CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { exitCodes } from '../exit-codes.ts';
import { finitePlans, followPlans } from '../plans/wait-for-plans.ts';
import { formatTimeSpan } from '../terminal/format.ts';
import { outcomeExitCode, selectsOneTask } from './job-outcome.ts';
import { showTasks } from './job-tasks.ts';
import { reportJobOutcome, waitForJob } from './wait-for-job.ts';

export function addWaitCommand(program: Command, run: ActionFactory): void {
  program
    .command('wait')
    .argument('<id...>', 'job or task id, or the ids that submit printed for workflow steps or with --at')
    .description('wait for a job or task to finish (exit code 10 if it failed, 11 if cancelled, 12 if lost)')
    .summary('wait for a job or task to finish')
    .option('--timeout <duration>', 'give up after this long (exit code 8)')
    .action(run(wait));
}

/** `skein wait`: waits for all jobs, tasks and plans. The exit code is that of the first one that did not succeed. */
async function wait(context: CliContext, flags: { timeout?: string }, words: string[]): Promise<number> {
  const timeoutMs = flags.timeout === undefined ? null : parseDuration(flags.timeout, '--timeout');
  // `submit` prints several ids for a workflow, which a script may pass on as one word.
  const given = words.flatMap((word) => word.trim().split(/\s+/));
  const latestStep = given.includes('last') ? (await (await context.node()).client.plans.latest()).number : null;
  const ids = [...new Set(given.map((id) => (id === 'last' ? String(latestStep ?? id) : id)))];
  const [first = ''] = ids;
  if (ids.length > 1 || isPlanNumber(first)) return waitForAll(context, ids, timeoutMs);
  const detail = await waitForJob(context, first, timeoutMs);
  if (!context.outJson('Job', detail.job)) await reportJobOutcome(context, detail);
  return outcomeExitCode(detail, selectsOneTask(first));
}

async function waitForAll(context: CliContext, ids: readonly string[], timeoutMs: number | null): Promise<number> {
  const deadline = performance.now() + (timeoutMs ?? 0);
  const remainingMs = () => (timeoutMs === null ? null : Math.max(0, deadline - performance.now()));
  const lookup = new Cancellation(undefined);
  lookup.abortAfter(timeoutMs ?? undefined, () => failureError('timed-out', 'the node does not answer'));
  const codes: number[] = [];
  const jobs: Job[] = [];
  try {
    const targets = await unlessAborted(lookUp(context, ids), lookup.signal).finally(() => lookup.detach());
    const among = targets.filter((target) => typeof target !== 'string');
    for (const target of targets)
      if (typeof target === 'string') {
        const detail = await waitForJob(context, target, remainingMs());
        await reportJobOutcome(context, detail);
        jobs.push(detail.job);
        codes.push(outcomeExitCode(detail, selectsOneTask(target)));
      } else {
        const outcome = await followPlans(context, [target], { remainingMs, among });
        jobs.push(...outcome.jobs);
        codes.push(outcome.exitCode);
      }
  } catch (error) {
    if (timeoutMs === null || context.failureOf(error).code !== 'timed-out') throw error;
    const [kind, list] = ids.every(isPlanNumber) ? ['plan', 'plans'] : ['job', 'ps'];
    throw failureError(
      'timed-out',
      `${kind} ${ids.join(', ')} did not finish within ${formatTimeSpan(timeoutMs)}`,
      `It continues. See it with: skein ${list}; wait again with: skein wait ${ids.join(' ')}`,
    );
  }
  context.outJson('Jobs', { jobs });
  return codes.find((code) => code !== exitCodes.done) ?? exitCodes.done;
}

/** The plan or the selector for each id. Done before waiting, so that a wrong id fails at once and `last` cannot change. */
async function lookUp(context: CliContext, ids: readonly string[]): Promise<readonly (Plan | string)[]> {
  const targets: (Plan | string)[] = [];
  for (const id of ids)
    if (isPlanNumber(id)) targets.push(...(await finitePlans(context, [id])));
    else {
      const { view } = await showTasks(context, { selector: id, offset: 0, limit: 1 });
      targets.push(id.replace(/^last/, String(view.job.id)));
    }
  return targets;
}
