import type { Plan, PlanRun } from '../../../shared/contract/plans.ts';
import { runWords, whenWords } from '../../../shared/domain/plan.ts';
import { usage, type CliContext } from './cli-context.ts';
import { exitCodes } from './exit-codes.ts';
import type { AskedJobs } from './job-file.ts';
import { outcomeExitCode } from './job-outcome.ts';
import { ProgressLine } from './progress-line.ts';
import { withInputFile } from './standard-input.ts';
import { passesInput, type SubmissionFlags } from './submission-flags.ts';
import { WaitNotice } from './wait-notice.ts';
import { noteOutcome, waitForJob } from './waiting.ts';

/** Has this machine submit jobs one after the other, and prints the number of the first plan. */
export async function followJobs(
  context: CliContext,
  { name, first, others }: AskedJobs,
  flags: SubmissionFlags & { readonly wait?: boolean },
): Promise<number> {
  if (passesInput(flags))
    await withInputFile(context, async (stdin) => {
      if (stdin !== undefined)
        throw usage('a job that follows others gets nothing of this standard input', 'Send a file along: --input FILE');
    });
  const { client } = await context.node();
  const steps = [first, ...others].map(({ after, ...step }) => ({ ...step, after: [...after] }));
  const { plans, warnings, going } = await client.plans.follow({ name, steps, overlap: flags.overlap === true });
  for (const warning of warnings) context.note(context.paint('warn', warning));
  if (going) context.note('These are going already, and none begins twice. To begin them once more: --overlap');
  if (flags.wait === true) return waitForSteps(context, plans, warnings);
  if (context.outJson('Plans', { plans, warnings, going })) return exitCodes.done;
  context.out(plans.map(({ id }) => id).join(' '));
  for (const plan of plans) context.note(`${nameOf(plan)}: ${whenWords(plan.when)}`);
  context.note('Each begins when its turn comes, while Skein runs on this machine. Next: skein plans');
  return exitCodes.done;
}

/** Until all are over, or can come no more. The exit code is that of the first that did not succeed. */
async function waitForSteps(context: CliContext, plans: readonly Plan[], noted: readonly string[]): Promise<number> {
  const codes: number[] = [];
  const jobs: unknown[] = [];
  for (const plan of plans) {
    const run = await begunRun(context, plan);
    for (const warning of run.warnings ?? [])
      if (!noted.some((text) => text.endsWith(warning)))
        context.note(context.paint('warn', `${nameOf(plan)}: ${warning}`));
    if (run.job === null) {
      context.note(`${nameOf(plan)}: ${runWords[run.state]}. ${run.reason}`);
      codes.push(run.state === 'succeeded' ? exitCodes.done : exitCodes.taskCancelled);
      continue;
    }
    const detail = await waitForJob(context, String(run.job), null);
    noteOutcome(context, detail);
    jobs.push(detail.job);
    codes.push(outcomeExitCode(detail, false));
  }
  if (!context.outJson('Jobs', { jobs })) context.out(plans.map(({ id }) => id).join(' '));
  return codes.find((code) => code !== exitCodes.done) ?? exitCodes.done;
}

/** The run of a step once it has a job, or will have none. */
async function begunRun(context: CliContext, { id }: Plan): Promise<PlanRun> {
  const leaving = new AbortController();
  const line = new ProgressLine(context);
  const notice = new WaitNotice((text) => line.note(text));
  const { client } = await context.node();
  try {
    for await (const { view } of await client.plans.watch(undefined, { signal: leaving.signal })) {
      const plan = view.plans.find((each) => each.id === id);
      const run = plan?.runs[0];
      if (plan === undefined) return { dueAt: 0, state: 'cancelled', job: null, reason: 'It was removed.' };
      if (run !== undefined && run.state !== 'submitting') return run;
      const reason = [plan.step?.waits, run?.reason].find(Boolean) ?? 'Its files are being collected.';
      const words = `${nameOf(plan)}: ${reason}`;
      if (line.seen) line.show(words);
      else notice.update(words);
    }
  } finally {
    notice.update('');
    line.show('');
    leaving.abort();
  }
  throw usage('the node stopped while it was waited for', 'Start it again, and see: skein plans');
}

const nameOf = ({ name, command }: Plan): string => (name === '' ? command : name);
