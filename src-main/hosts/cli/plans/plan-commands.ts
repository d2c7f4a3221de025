import type { Command } from 'commander';
import type { Plan, PlanRun } from '../../../../shared/contract/plans.ts';
import { namingPlan, namingPlanRun } from '../../../../shared/contract/submit-job.ts';
import type { Submission } from '../../../../shared/contract/submission.ts';
import { FailureError } from '../../../../shared/domain/failure.ts';
import { describePlanTrigger, planFlags, planRunLabels, type JobSchedule } from '../../../../shared/domain/plan.ts';
import { english } from '../../../../shared/language/message.ts';
import { localTimeZone, timeZoneFailure } from '../../../os/local-time-zone.ts';
import { usage, type CliContext } from '../cli-context.ts';
import { withAnswers } from '../submit/ask-questions.ts';
import type { ActionFactory } from '../command-action.ts';
import { exitCodes } from '../exit-codes.ts';
import { formatFields } from '../terminal/format-table.ts';
import { formatCountOf, formatLocalTime } from '../terminal/format.ts';
import { followJob, type WaitFlags } from '../submit/report-submission.ts';
import type { RequestedJobs } from '../submit/requested-jobs.ts';
import { withInputFile } from '../submit/submit-input.ts';
import type { SubmissionFlags } from '../submit/submission-flags.ts';
import { printSteps, waitForSteps } from '../submit/submit-workflow.ts';
import type { Paint } from '../terminal/terminal-colours.ts';
import { stepsToSend, warnOnce, withCallerEnv } from '../submit/submit-job.ts';

export function addPlanFlags(command: Command): Command {
  for (const { flag, help } of Object.values(planFlags)) command.option(flag, help);
  return command;
}

/** Adds `skein plans` and `skein plan`, which manage this machine's schedules and workflow steps. */
export function addPlanCommands(program: Command, run: ActionFactory): void {
  program
    .command('plans')
    .alias('schedules')
    .description('list this machine’s schedules, watched folders and workflow steps, with their last runs')
    .summary('list schedules and workflow steps')
    .action(run(list));
  const plan = program
    .command('plan')
    .description('manage a schedule or workflow step; create a schedule with skein submit --every')
    .summary('manage a schedule or workflow step');
  const add = (verb: string, description: string): Command =>
    plan.command(verb).argument('<plan>', 'plan id or name, from skein plans').description(description);
  add('show', 'show a plan’s command, schedule and recent runs').action(
    run((context, _flags, selector: string) => show(context, selector)),
  );
  add('now', 'submit the plan’s job now and print the job id, or the ids of a workflow’s steps')
    .summary('submit the plan’s job now')
    .option('--wait', 'wait for the run to finish, as submit --wait does')
    .action(run(runNow));
  add('retry', 'process the failed files of a watched folder again').action(
    run((context, _flags, selector: string) => retry(context, selector)),
  );
  for (const [verb, description] of [
    ['pause', 'skip runs until skein plan resume'],
    ['resume', 'resume a paused plan at its next scheduled time'],
    ['remove', 'delete a plan; running jobs continue'],
  ] as const)
    add(verb, description).action(run((context, _flags, selector: string) => change(context, verb, selector)));
}

/** Creates a schedule for a job instead of submitting it now. */
export async function scheduleJob(
  context: CliContext,
  { name, first, others }: RequestedJobs,
  { when, missed, overlap }: JobSchedule,
  flags: SubmissionFlags,
): Promise<number> {
  await withInputFile(context, flags, async (stdin) => {
    if (stdin !== undefined)
      throw usage(
        'a scheduled job cannot read this standard input',
        'Send a file instead: skein submit --input FILE --every … -- sh -c "COMMAND < FILE"',
      );
  });
  const failure = timeZoneFailure(context.world.env);
  if (failure !== null) throw new FailureError(failure);
  const timeZone = localTimeZone(context.world.env);
  const { client } = await context.node();
  const submission = withCallerEnv(context, first.submission);
  const named = namingPlan(name || submission.name || submission.argv.join(' '), (error) => context.failureOf(error));
  const times = { when: { ...when, timeZone }, missed, overlap };
  const adding =
    first.name === ''
      ? withAnswers(context, [{ submission }], ([answered]) => client.plans.add({ ...answered, ...times }))
      : withAnswers(context, stepsToSend(context, [first, ...others]), (steps) =>
          client.plans.addWorkflow({ name, steps, ...times }),
        );
  const { plan, warnings, existing } = await adding.catch(named);
  for (const warning of warnings) context.note(context.paint('warn', warning));
  if (hasInlineList(submission)) context.note('The list is saved as it is now; files are read again for each run.');
  if (context.outJson('Plan', { ...plan, warnings, existing })) return exitCodes.done;
  context.out(String(plan.id));
  if (plan.state === 'paused' || plan.problem !== undefined) context.note(formatNextRun(plan));
  else context.note(`${formatNextRun(plan)}, while Skein runs on this machine. Next: skein plan show ${plan.id}`);
  return exitCodes.done;
}

const hasInlineList = ({ each, origin }: Submission): boolean =>
  origin === undefined ? each?.type === 'lines' || each?.type === 'rows' : origin.isPiped === true;

async function list(context: CliContext): Promise<number> {
  const { client } = await context.node();
  const frame = await client.plans.list();
  const { plans } = frame.view;
  await context.list('Plans', frame, plans, {
    headers: ['ID', 'NAME', 'WHEN', 'NEXT', 'LAST RUN'],
    rows: plans.map((plan) => [
      String(plan.id),
      plan.name === '' ? plan.command : plan.name,
      english(describePlanTrigger(plan.when)),
      plan.problem === undefined ? formatOutlook(plan) : context.paint('bad', 'cannot run'),
      plan.runs[0] === undefined ? plan.step?.waits || '—' : formatLastRun(plan.runs[0], context.paint),
    ]),
    names: plans.map(({ id }) => String(id)),
    empty: "No plans yet. Make one: skein submit --every 'day at 02:00' -- COMMAND",
  });
  if (context.format === 'table')
    for (const { id, problem } of plans)
      if (problem !== undefined) context.note(context.paint('warn', `Plan ${id} cannot run: ${problem}`));
  return exitCodes.done;
}

async function show(context: CliContext, selector: string): Promise<number> {
  const { client } = await context.node();
  const { plan, submission, warnings = [] } = await client.plans.show({ selector });
  if (context.outJson('Plan', { ...plan, submission, warnings })) return exitCodes.done;
  const rows = [
    ['plan', `${plan.id} ${plan.name}`.trim()],
    [
      'when',
      plan.when.type === 'after' || plan.when.type === 'watch'
        ? describePlanTrigger(plan.when)
        : `${english(describePlanTrigger(plan.when))}, ${plan.when.timeZone}`,
    ],
    ['next', plan.nextAt === null || plan.problem !== undefined ? formatNextRun(plan) : formatLocalTime(plan.nextAt)],
    ['command', plan.command],
    ['folder', plan.folder],
  ];
  const variables = Object.keys({ ...submission.surroundings?.env, ...submission.env });
  if (variables.length > 0) rows.push(['variables', variables.join(', ')]);
  if (plan.step === undefined && plan.when.type !== 'watch')
    rows.push(
      ['missed', plan.missed === 'run' ? 'runs once when this machine is back' : 'skipped'],
      ['overlap', plan.overlap ? 'runs may overlap' : 'skipped while the previous run is active'],
    );
  for (const line of await formatFields(english(rows), context.paint)) context.out(line);
  if (plan.runs.length > 0) context.out('');
  await context.table(
    ['DUE', 'STATE', 'JOB', 'REMARK'],
    plan.runs.map((run) => [
      formatLocalTime(run.dueAt),
      formatRunState(run, context.paint),
      run.job === null ? '—' : String(run.job),
      run.reason,
    ]),
  );
  for (const notice of [...warnings, ...noticesOfRuns(plan)]) context.note(context.paint('warn', notice));
  const { failed = [] } = plan.watch ?? {};
  if (failed.length === 0) return exitCodes.done;
  context.out('');
  await context.table(
    ['FAILED FILE', 'TASK', 'REASON'],
    failed.map(({ file, job, task, reason }) => [file, `${job}.${task}`, reason]),
  );
  context.note(`See why: skein logs TASK --stderr; process them again: skein plan retry ${plan.id}`);
  return exitCodes.done;
}

/** Each notice once, with the latest run that had it. */
function noticesOfRuns({ runs }: Plan): Iterable<string> {
  const lines = new Map<string, string>();
  for (const [at, { job, warnings = [], notices = [] }] of runs.entries())
    for (const text of [...warnings, ...notices])
      if (!lines.has(text)) lines.set(text, `${at === 0 ? 'Last run' : `Job ${job ?? '—'}`}: ${text}`);
  return lines.values();
}

async function retry(context: CliContext, selector: string): Promise<number> {
  const { client } = await context.node();
  const { retried } = await client.plans.retry({ selector });
  if (!context.outJson('Retried', { selector, retried }))
    context.note(retried === 0 ? 'No file has failed.' : `Processing ${formatCountOf(retried, 'file')} again.`);
  return exitCodes.done;
}

async function runNow(context: CliContext, { wait = false }: WaitFlags, selector: string): Promise<number> {
  const { client } = await context.node();
  const { job, steps } = await client.plans
    .now({ selector })
    .catch(namingPlanRun(selector, (error) => context.failureOf(error)));
  if (steps !== undefined)
    return wait ? waitForSteps(context, steps, []) : printSteps(context, { plans: steps, warnings: [], going: false });
  const shown = await client.plans.show({ selector }).catch(() => null);
  warnOnce(context, shown?.plan.runs.find((run) => run.job === job)?.warnings ?? []);
  if (wait) return followJob(context, String(job), {});
  if (!context.outJson('Submission', { id: job })) context.out(String(job));
  context.note(`Next: skein wait ${job}, skein show ${job}`);
  return exitCodes.done;
}

async function change(context: CliContext, verb: 'pause' | 'resume' | 'remove', selector: string): Promise<number> {
  const { client } = await context.node();
  const plan = await client.plans[verb]({ selector });
  if (context.outJson('Plan', plan)) return exitCodes.done;
  const going = plan.runs.find(({ state }) => state === 'going')?.job ?? null;
  context.note(verb === 'remove' ? `Plan ${plan.id} is removed.` : formatNextRun(plan));
  if (verb === 'remove' && going !== null)
    context.note(`Its job ${going} is still running. To stop it: skein cancel ${going}`);
  return exitCodes.done;
}

const formatOutlook = (plan: Plan): string =>
  plan.nextAt === null ? (formatWatch(plan) ?? displayState(plan)) : formatLocalTime(plan.nextAt);

/** The state to display. An active workflow step has no due time, so it is shown as waiting or stopped. */
const displayState = ({ state, step, runs }: Plan): string =>
  step === undefined || state !== 'active' ? state : runs.length === 0 ? 'waits' : 'stopped';

/** The state of an active watch; null for other plans. */
function formatWatch({
  when,
  state,
  watch: { waiting, failed, error } = { waiting: 0, failed: [], error: '' },
}: Plan): string | null {
  if (when.type !== 'watch' || state !== 'active') return null;
  return [
    error || 'Watching',
    waiting > 0 && `${waiting} still being written`,
    failed.length > 0 && `${failed.length} failed`,
  ]
    .filter(Boolean)
    .join(', ');
}

function formatNextRun(plan: Plan): string {
  const { id, state, nextAt, step, problem } = plan;
  if (problem !== undefined) return `Cannot run: ${problem}`;
  if (step !== undefined && step.waits !== '') return step.waits;
  if (nextAt !== null) return `Runs next on ${formatLocalTime(nextAt)}`;
  return state === 'paused' ? `Paused. To resume: skein plan resume ${id}` : (formatWatch(plan) ?? 'Over');
}

const formatRunState = ({ state }: PlanRun, paint: Paint): string =>
  paint(
    state === 'succeeded' ? 'good' : ['failed', 'refused', 'lost'].includes(state) ? 'bad' : 'quiet',
    english(planRunLabels[state]),
  );

const formatLastRun = (run: PlanRun, paint: Paint): string =>
  `${formatRunState(run, paint)}${run.job === null ? '' : ` · job ${run.job}`}${run.reason === '' ? '' : ` · ${run.reason}`}`;
