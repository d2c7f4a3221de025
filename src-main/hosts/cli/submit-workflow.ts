import type { SkeinClient } from '../../../shared/contract/client.ts';
import type { Plan, PlanRun } from '../../../shared/contract/plans.ts';
import { namingPlan } from '../../../shared/contract/submit-job.ts';
import { describePlanTrigger, planRunLabels } from '../../../shared/domain/plan.ts';
import { english } from '../../../shared/language/message.ts';
import { usage, type CliContext } from './cli-context.ts';
import { exitCodes } from './exit-codes.ts';
import { outcomeExitCode } from './job-outcome.ts';
import { ProgressLine } from './progress-line.ts';
import { resumingClient } from './reconnect.ts';
import type { RequestedJobs } from './requested-jobs.ts';
import { withInputFile } from './standard-input.ts';
import { passesInput, type SubmissionFlags } from './submission-flags.ts';
import { reportJobOutcome, waitForJob } from './wait-for-job.ts';
import { WaitNotice } from './wait-notice.ts';

/** Asks the node to submit a workflow's steps in dependency order, and prints their plan ids. */
export async function submitWorkflow(
  context: CliContext,
  { name, first, others }: RequestedJobs,
  flags: SubmissionFlags & { readonly wait?: boolean },
): Promise<number> {
  if (passesInput(flags))
    await withInputFile(context, async (stdin) => {
      if (stdin !== undefined)
        throw usage(
          'a job that depends on other jobs cannot read this standard input',
          'Send a file instead: --input FILE',
        );
    });
  const { client } = await context.node();
  const steps = [first, ...others].map(({ after, ...step }) => ({ ...step, after: [...after] }));
  const named = namingPlan(name || first.name || first.submission.argv.join(' '), (error) => context.failureOf(error));
  const { plans, warnings, going } = await client.plans
    .follow({ name, steps, overlap: flags.overlap === true })
    .catch(named);
  for (const warning of warnings) context.note(context.paint('warn', warning));
  if (going)
    context.note('These steps are already in progress and were not started again. To start them anyway: --overlap');
  if (flags.wait === true) return waitForSteps(context, plans, warnings).catch(named);
  return printSteps(context, { plans, warnings, going });
}

export function printSteps(
  context: CliContext,
  { plans, warnings, going }: Awaited<ReturnType<SkeinClient['plans']['follow']>>,
): number {
  if (context.outJson('Plans', { plans, warnings, going })) return exitCodes.done;
  context.out(plans.map(({ id }) => id).join(' '));
  for (const plan of plans) context.note(`${nameOf(plan)}: ${english(describePlanTrigger(plan.when))}`);
  context.note('These are numbers of plans, which skein wait and --after do not take. To wait, add --wait.');
  context.note('Each step starts when it is ready, while Skein runs on this machine. Next: skein plans');
  return exitCodes.done;
}

/**
 * Waits until every step has finished or can no longer run. Returns the exit code of the first step that did not
 * succeed.
 */
export async function waitForSteps(
  context: CliContext,
  plans: readonly Plan[],
  printedWarnings: readonly string[],
): Promise<number> {
  const codes: number[] = [];
  const jobs: unknown[] = [];
  for (const plan of plans)
    for (const run of await waitForStepRuns(context, plan)) {
      for (const warning of run.warnings ?? [])
        if (!printedWarnings.some((text) => text.endsWith(warning)))
          context.note(context.paint('warn', `${nameOf(plan)}: ${warning}`));
      if (run.job === null) {
        context.note(`${nameOf(plan)}: ${english(planRunLabels[run.state])}. ${run.reason}`);
        // The step that caused this has a code of its own, which is 0 if this one only waited for a failure.
        const isSpare = run.state === 'left-out' && plan.step?.after.every(({ job }) => job === undefined) === true;
        codes.push(run.state === 'succeeded' || isSpare ? exitCodes.done : exitCodes.taskCancelled);
        continue;
      }
      const detail = await waitForJob(context, String(run.job), null);
      await reportJobOutcome(context, detail);
      jobs.push(detail.job);
      codes.push(outcomeExitCode(detail, false));
    }
  if (!context.outJson('Jobs', { jobs })) context.out(plans.map(({ id }) => id).join(' '));
  return codes.find((code) => code !== exitCodes.done) ?? exitCodes.done;
}

/** Waits until a step has all its jobs, or is known to get none, and returns its runs. */
async function waitForStepRuns(context: CliContext, { id }: Plan): Promise<readonly PlanRun[]> {
  const stop = new AbortController();
  const line = new ProgressLine(context);
  const notice = new WaitNotice((text) => line.note(text));
  try {
    for await (const { view } of await resumingClient(context).plans.watch(undefined, { signal: stop.signal })) {
      const plan = view.plans.find((each) => each.id === id);
      const run = plan?.runs[0];
      if (plan === undefined) break;
      if (run !== undefined && run.state !== 'submitting' && plan.step?.isFeeding !== true)
        return plan.step?.isFeeding === false ? plan.runs.toReversed() : [run];
      const reason = [plan.step?.waits, run?.reason].find(Boolean) ?? 'Its files are being collected.';
      const message = `${nameOf(plan)}: ${reason}`;
      if (line.isVisible) line.show(message);
      else notice.update(message);
    }
  } finally {
    notice.update('');
    line.show('');
    stop.abort();
  }
  return [{ dueAt: 0, state: 'cancelled', job: null, reason: 'It was removed.' }];
}

const nameOf = ({ name, command }: Plan): string => (name === '' ? command : name);
