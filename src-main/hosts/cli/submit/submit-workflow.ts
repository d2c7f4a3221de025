import type { SkeinClient } from '../../../../shared/contract/client.ts';
import type { Plan } from '../../../../shared/contract/plans.ts';
import { namingPlan } from '../../../../shared/contract/submit-job.ts';
import { isPlanNumber } from '../../../../shared/domain/plan-number.ts';
import { describePlanTrigger } from '../../../../shared/domain/plan.ts';
import { english } from '../../../../shared/language/message.ts';
import { usage, type CliContext } from '../cli-context.ts';
import { exitCodes } from '../exit-codes.ts';
import { withAnswers } from './ask-questions.ts';
import type { RequestedJobs } from './requested-jobs.ts';
import { withInputFile } from './submit-input.ts';
import type { SubmissionFlags } from './submission-flags.ts';
import { followPlans, nameOf } from '../plans/wait-for-plans.ts';
import { stepsToSend } from './submit-job.ts';

/** Asks the node to submit a workflow's steps in dependency order, and prints their plan ids. */
export async function submitWorkflow(
  context: CliContext,
  { name, first, others }: RequestedJobs,
  flags: SubmissionFlags & { readonly wait?: boolean },
): Promise<number> {
  await withInputFile(context, flags, async (stdin) => {
    if (stdin !== undefined)
      throw usage(
        'a job that depends on other jobs cannot read this standard input',
        'Send a file instead: --input FILE',
      );
  });
  const { client } = await context.node();
  const steps = stepsToSend(context, [first, ...others]);
  const named = namingPlan(name || first.name || first.submission.argv.join(' '), (error) => context.failureOf(error));
  const { plans, warnings, going } = await withAnswers(context, steps, (answered) =>
    client.plans.follow({ name, steps: answered, overlap: flags.overlap === true }).catch(named),
  );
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
  const ids = plans.map(({ id }) => String(id));
  context.out(ids.join(' '));
  for (const plan of plans) context.note(`${nameOf(plan)}: ${english(describePlanTrigger(plan.when))}`);
  // Steps that were in progress already may have been stored with numbers like those of jobs.
  const next = ids.every(isPlanNumber) ? `skein wait ${ids.join(' ')}, skein plans` : 'skein plans';
  context.note(`Each step starts when it is ready, while Skein runs on this machine. Next: ${next}`);
  return exitCodes.done;
}

/** What `--wait` does for steps: waits for them, and then prints their plan ids. */
export async function waitForSteps(
  context: CliContext,
  plans: readonly Plan[],
  printedWarnings: readonly string[],
): Promise<number> {
  const { exitCode, jobs } = await followPlans(context, plans, { printedWarnings });
  if (!context.outJson('Jobs', { jobs })) context.out(plans.map(({ id }) => id).join(' '));
  return exitCode;
}
