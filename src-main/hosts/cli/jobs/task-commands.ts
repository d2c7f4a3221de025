import type { Command } from 'commander';
import type { JobDetail } from '../../../../shared/contract/job-views.ts';
import type { Submission } from '../../../../shared/contract/submission.ts';
import { itemOfTask } from '../../../../shared/contract/task-item.ts';
import { formatApproximateDuration } from '../../../../shared/domain/approximate-duration.ts';
import { formatIecSize, toSizeOption } from '../../../../shared/domain/byte-sizes.ts';
import { failureError } from '../../../../shared/domain/failure.ts';
import { jobFields } from '../../../../shared/domain/job-fields.ts';
import { parseIntegerOption } from '../../../../shared/domain/parse-integer.ts';
import { isPlanNumber } from '../../../../shared/domain/plan-number.ts';
import { describePlanTrigger } from '../../../../shared/domain/plan.ts';
import { english } from '../../../../shared/language/message.ts';
import { localTimeZone } from '../../../os/local-time-zone.ts';
import { usage, warnIfStale, outViewJson, type CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { fetchedFileFields } from './fetched-files.ts';
import { describeFailures } from './describe-failures.ts';
import { dryRun } from '../submit/dry-run.ts';
import { addEachFlags } from '../submit/each-flags.ts';
import { exitCodes } from '../exit-codes.ts';
import { formatFields } from '../terminal/format-table.ts';
import { formatArgv, formatCountOf, formatTimeAgo } from '../terminal/format.ts';
import { groupJobFlags } from '../help/help-groups.ts';
import { describePartialResults, selectsOneTask } from './job-outcome.ts';
import { noteSubmitter } from './job-control-commands.ts';
import { jobTable } from './job-table.ts';
import { offerDownload } from '../submit/offer-download.ts';
import { parseSizeArgument } from '../arguments/option-values.ts';
import { reportSubmission, waitsForJob, type WaitFlags } from '../submit/report-submission.ts';
import { resolveRequestedJobs } from '../submit/requested-jobs.ts';
import { withInputFile } from '../submit/submit-input.ts';
import { addTaskFlags, type SubmissionFlags } from '../submit/submission-flags.ts';
import { warnOnce, submitNew, type Submitted } from '../submit/submit-job.ts';
import { afterEarlierJobs } from '../submit/earlier-jobs.ts';
import { submitWorkflow } from '../submit/submit-workflow.ts';
import { outputRetentionHelp } from '../task-streams/task-output-reader.ts';
import { formatTaskState } from '../terminal/terminal-colours.ts';
import { resultRemarks } from './wait-for-job.ts';
import { wait } from './wait-command.ts';
import { addLogsCommand } from './logs-command.ts';
import { addPlanFlags, scheduleJob } from '../plans/plan-commands.ts';
import { showTasks } from './job-tasks.ts';
import { defaultLimit } from '../terminal/list-limit.ts';

/** The whole view is held in memory. `--csv` streams any number of tasks. */
const tasksShownMax = 10_000;

interface ShowFlags {
  readonly offset?: string;
  readonly limit?: string;
  readonly asFile?: boolean;
  readonly csv?: boolean;
}

/** Adds the commands that submit, inspect and control jobs. */
export function addTaskCommands(program: Command, run: ActionFactory): void {
  const submitCommand = program
    .command('submit')
    .description(
      'start a job in the background and print its id. A job runs a command once, or as many tasks that are spread over the machines. Files that the tasks create are copied back',
    )
    .summary('start a job, such as one task per file, on all machines')
    .option('--stdin', 'read piped input to the end, and give it to every task as its standard input');
  addPlanFlags(addEachFlags(addTaskFlags(submitCommand)))
    .option('--wait', 'wait for the job to finish (exit code 10 if it failed, 11 if cancelled, 12 if lost)')
    .option(
      '-f, --file <file>',
      'read the job from a YAML or JSON file (“-” for standard input); flags override the file',
    )
    .option('-k, --keep-order', 'wait for the job, and print each task’s output in task order, without interleaving')
    .option(
      '--joblog <file>',
      'wait for the job, and write a CSV table of each task’s parameters, exit code, duration and machine; an existing file is kept as FILE.~1~',
    )
    .option('--saved <name>', 'run a saved job (see skein saved)')
    .option('-y, --yes', 'run a job saved by another machine without asking for confirmation')
    .argument('[field=value...]', 'values for the fields of a job file or saved job, such as size=800')
    .usage('[options] -- COMMAND…')
    .addHelpText(
      'after',
      `\nA redirected file (“< list”) becomes the standard input of every task. Piped\ninput needs --stdin, or -n to leave it alone, as in a “while read” loop.\n${outputRetentionHelp}`,
    )
    .action(run((context, flags: SubmissionFlags & WaitFlags, words: string[]) => submit(context, flags, words)));
  groupJobFlags(submitCommand);
  program
    .command('show')
    .argument('<id>', 'job or task id, such as 81, 81.3 or last')
    .description('show a job’s tasks and attempts')
    .option('--offset <n>', 'skip this many tasks')
    .option('--limit <n>', 'number of tasks (100 on a terminal, otherwise 10,000)')
    .option('--csv', 'print a table of each task’s parameters, exit code, duration and machine')
    .option('--as-file', 'print the job as a job file for skein submit -f')
    .action(run((context, flags: ShowFlags, id: string) => show(context, flags, id)));
  addLogsCommand(program, run);
  program
    .command('cancel')
    .argument('<id>', 'job or task id')
    .description('cancel a job or task; its running commands are stopped')
    .summary('cancel a job or task')
    .option('--reason <text>', 'reason, visible to other members')
    .option('--here', 'only stop its tasks on this machine, whoever submitted it')
    .action(
      run((context, flags: { reason?: string; here?: boolean }, id: string) =>
        flags.here === true ? stopHere(context, id) : cancel(context, flags, id),
      ),
    );
  program
    .command('again')
    .argument('<job>', 'job id')
    .description('submit a job again as a new job, with your files as they are now')
    .summary('resubmit a job with the current files')
    .option('--failed', 'run only the tasks that failed or were cancelled')
    .option('--new-only', 'skip tasks that succeeded and whose files are unchanged')
    .option('--project', 'send the whole project ahead this time')
    .option(jobFields.memoryBytes.flag, 'memory to reserve for each task this time')
    .option('--wait', 'wait for the job to finish (exit code 10 if it failed, 11 if cancelled, 12 if lost)')
    .action(run(again));
  program
    .command('retry')
    .argument('<id>', 'job or task id')
    .description(
      'run a job’s failed tasks again, with the files as they were submitted; skein again --failed uses the current files',
    )
    .summary('retry failed tasks')
    .action(run((context, _flags, id: string) => retry(context, id)));
  program
    .command('explain')
    .argument('<id>', 'job or task id, or the name of a step from skein plans')
    .description('explain why a job is waiting or where it ran')
    .action(run((context, _flags, id: string) => explain(context, id)));
  program
    .command('wait')
    .argument('<id...>', 'job or task id, or the ids that submit printed for workflow steps or with --at')
    .description('wait for a job or task to finish (exit code 10 if it failed, 11 if cancelled, 12 if lost)')
    .summary('wait for a job or task to finish')
    .option('--timeout <duration>', 'give up after this long (exit code 8)')
    .action(run(wait));
}

async function submit(
  context: CliContext,
  flags: SubmissionFlags & WaitFlags,
  words: readonly string[],
): Promise<number> {
  const requested = await resolveRequestedJobs(context, flags, words);
  const { later, isFollowing } = requested;
  const { submission } = requested.first;
  if (later?.when.type === 'watch') submission.each ??= { type: 'files', globs: [later.when.text] };
  if (flags.dryRun === true && later !== null && later.when.type !== 'watch')
    await (await context.node()).client.plans.times({ ...later.when, timeZone: localTimeZone(context.world.env) });
  if (flags.dryRun === true) return dryRun(context, [requested.first, ...requested.others]);
  if ((later !== null || isFollowing) && (flags.keepOrder ?? flags.joblog) !== undefined)
    throw usage(
      '--keep-order and --joblog need a single job that runs now',
      'Afterwards, use: skein logs JOB, skein show JOB --csv',
    );
  for (const step of [requested.first, ...requested.others])
    Object.assign(step.submission, await offerDownload(context, step.submission));
  if (later !== null) {
    if (flags.wait === true)
      throw usage('--wait cannot be used with a scheduled job', 'Check its runs with: skein plans');
    return scheduleJob(context, requested, later, flags);
  }
  if (waitsForJob(flags))
    for (const step of [requested.first, ...requested.others]) Object.assign(step.submission, whileWaiting);
  if (flags.keepOrder === true && submission.split !== undefined) submission.cutFirst = true;
  if (isFollowing) return submitWorkflow(context, requested, flags);
  const submitted = await withInputFile(context, flags, (stdin) =>
    submitNow(context, { ...submission, ...(stdin && { stdin }) }, flags),
  );
  if (submitted === 'later') return submitWorkflow(context, requested, flags);
  if (submission.port !== undefined) context.note(`To reach it from any machine: skein forward ${submission.name}`);
  return reportSubmission(context, submitted, flags);
}

/** The options of a job for which the command waits. */
const whileWaiting = { mayReadInPlace: true, isAwaited: true };

/** Returns `later` for a job that must become a step, because the jobs that it follows may still change its files. */
async function submitNow(
  context: CliContext,
  submission: Submission,
  flags: WaitFlags,
): Promise<Submitted | null | 'later'> {
  if (waitsForJob(flags)) return afterEarlierJobs(context, submission, (ready) => submitNew(context, ready));
  try {
    return await submitNew(context, submission);
  } catch (error) {
    // A step cannot keep standard input.
    if (context.failureOf(error).code !== 'results-pending' || submission.stdin !== undefined) throw error;
    return 'later';
  }
}

/** Resubmits a job with the current contents of its input files. */
async function again(
  context: CliContext,
  flags: WaitFlags & { failed?: boolean; newOnly?: boolean; project?: boolean; memory?: string },
  selector: string,
): Promise<number> {
  const memoryBytes = flags.memory === undefined ? undefined : parseSizeArgument(flags.memory);
  const { client } = await context.node();
  if (flags.failed === true && selectsOneTask(selector))
    throw usage('--failed needs a job, not a task', `Give only the job id, such as ${selector.split('.')[0] ?? ''}.`);
  const failedOf = flags.failed === true ? (await client.tasks.show({ selector, limit: 1 })).view.job.id : undefined;
  const { submission, warnings } = await client.jobFiles.reread({
    submission: await originalSubmission(context, String(failedOf ?? selector)),
  });
  warnOnce(context, english(warnings));
  const wanted = {
    ...submission,
    skipOwnResults: true,
    ...(waitsForJob(flags) && whileWaiting),
    ...(flags.keepOrder === true && submission.split !== undefined && { cutFirst: true }),
    ...(flags.newOnly === true ? { newOnly: true } : {}),
    ...(flags.project === true && !submission.project && { project: true, onlyNamed: undefined }),
    ...(flags.project === true && { isProjectAnswered: undefined }),
    ...(failedOf === undefined ? {} : { failedOf }),
    ...(memoryBytes === undefined ? {} : { memoryBytes }),
  };
  return reportSubmission(context, await submitNew(context, wanted), flags);
}

/** Returns the original submission of one of this machine's jobs. Throws `not-found` if the node does not have it. */
async function originalSubmission(context: CliContext, selector: string): Promise<Submission> {
  const { client } = await context.node();
  const { submission } = await client.tasks.asked({ selector });
  if (submission !== null) return submission;
  throw failureError(
    'not-found',
    `This machine does not have the original submission of job ${selector}.`,
    `Run this on the machine that submitted it, or see its command: skein show ${selector}`,
  );
}

async function show(context: CliContext, flags: ShowFlags, selector: string): Promise<number> {
  const { client } = await context.node();
  if (flags.csv === true) {
    for await (const row of jobTable(context, selector)) context.outRaw(row.slice(0, -1));
    return exitCodes.done;
  }
  if (flags.asFile === true) {
    const { surroundings, ...submission } = await originalSubmission(context, selector);
    const env = { ...surroundings?.env, ...submission.env };
    const { text } = await client.jobFiles.write({ submission: { ...submission, env } });
    if (!context.outJson('JobFile', { text })) context.outRaw(text.trimEnd());
    return exitCodes.done;
  }
  const offset = parseIntegerOption('--offset', flags.offset, 0, 1_000_000_000) ?? 0;
  const limit =
    parseIntegerOption('--limit', flags.limit, 1, tasksShownMax) ?? defaultLimit(context, 100, tasksShownMax);
  const frame = await showTasks(context, { selector, offset, limit: context.format === 'name' ? 1 : limit });
  if (context.format === 'name') {
    context.out(String(frame.view.job.id));
    return exitCodes.done;
  }
  if (!outViewJson(context, 'Task', frame, frame.view)) {
    warnIfStale(context, frame);
    await printDetail(context, frame.view, await describeFailures(context, frame.view.job, selector));
  }
  const { tasks, tasksTotal } = frame.view;
  if (offset + tasks.length < tasksTotal && !selectsOneTask(selector)) {
    context.note(
      `Tasks ${offset} to ${offset + tasks.length - 1} of ${tasksTotal}. Others: skein show ${selector} --offset ${offset + tasks.length}`,
    );
  }
  return exitCodes.done;
}

async function printDetail(context: CliContext, detail: JobDetail, failures: readonly string[]): Promise<void> {
  const { job } = detail;
  const now = context.world.wall();
  const status = job.status;
  const unfinished = Object.entries(status.counts)
    .filter(([name, count]) => count > 0 || name === 'running' || name === 'waiting')
    .map(([name, count]) => `${count} ${name}`);
  const variables = [...Object.keys(detail.env), ...(detail.hiddenVariables ?? [])];
  const fields: [string, string][] = [
    ['job', `${job.id} ${job.name}`.trim()],
    ['state', `${formatTaskState(status.kind, context.paint)}${status.text === '' ? '' : ` · ${status.text}`}`],
    ['command', formatArgv(detail.argv)],
    ...(variables.length > 0 ? [['variables', variables.join(', ')] as [string, string]] : []),
    ...(detail.stayedVariables
      ? [
          [
            'only here',
            `${detail.stayedVariables.map((name) => `$${name}`).join(', ')} (to send one: skein answers --send '$NAME')`,
          ] as [string, string],
        ]
      : []),
    ['submitted', `by ${job.submitter.name}, ${formatTimeAgo(job.submittedAt, now)}`],
    [
      'tasks',
      `${job.counts.succeeded} of ${job.taskCount} succeeded, ${unfinished.join(', ')}, ${job.counts.failed} failed`,
    ],
    [
      'again',
      `${formatCountOf(job.extraAttempts, 'further attempt')}, ${formatCountOf(job.refusedResults, 'late result')} refused`,
    ],
    [
      'placement',
      `${job.assign ?? job.policy}${job.priority === undefined ? '' : `, ${job.priority} priority`}${job.lock === null ? '' : `, holds the lock ${job.lock}`}, retries ${detail.retries}`,
    ],
  ];
  if (job.hint !== undefined) fields.splice(2, 0, ['', job.hint]);
  for (const [at, line] of failures.entries()) fields.push([at === 0 ? 'failed' : '', line]);
  if (job.handover !== undefined) fields.push(['this machine', job.handover.words]);
  if (detail.bottleneck !== undefined) fields.push(['speed', detail.bottleneck]);
  if (detail.raceHint !== undefined) fields.push(['', detail.raceHint]);
  for (const notice of detail.notices ?? []) fields.push(['note', notice]);
  fields.push(...fetchedFileFields(detail));
  if (detail.needs !== undefined) fields.push(['needs', detail.needs]);
  const { memoryBytes, cores } = detail;
  const takes = [
    ...(memoryBytes === undefined ? [] : [`${toSizeOption(memoryBytes)} memory`]),
    ...(cores === undefined ? [] : [formatCountOf(cores, 'core')]),
  ];
  if (takes.length > 0) fields.push(['each takes', takes.join(', ')]);
  for (const { platform, packages } of detail.builds ?? []) {
    const list = `${platform}: ${packages.map(({ name, version }) => `${name}=${version}`).join(' ')}`;
    for (const { 0: line, index } of list.matchAll(/\S.{0,99}(?= |$)|\S+/g))
      fields.push([index === 0 ? 'packages' : '', line]);
  }
  if (detail.notOn !== undefined) fields.push(['not on', detail.notOn.map(({ name }) => name).join(', ')]);
  if (detail.prefer !== undefined) fields.push(['prefers', detail.prefer.join(', ')]);
  if (job.after !== undefined) fields.push(['after', job.after.join(', ')]);
  if (job.stopAfter !== undefined) fields.push(['stops after', job.stopAfter]);
  if (detail.unreadable !== undefined) fields.push(['note', detail.unreadable]);
  else if (job.private === true) fields.push(['private', 'admins cannot see its results and output']);
  else if (job.restricted !== true) fields.push(['public', 'every member can see its results and output']);
  if (job.delivery !== null) {
    const { delivered, pending, folder, error } = job.delivery;
    fields.push([
      'outputs',
      `${delivered} delivered, ${pending} pending, into ${folder}${error === '' ? '' : ` · ${error}`}`,
    ]);
    for (const remark of resultRemarks(job)) fields.push(['', remark]);
  }
  for (const line of await formatFields(fields, context.paint)) context.out(line);
  context.out('');
  const hasMemory = detail.tasks.some(({ attempts }) => attempts.some(({ peakBytes }) => peakBytes !== undefined));
  const memory = (cell: string): readonly string[] => (hasMemory ? [cell] : []);
  const rows = detail.tasks.flatMap((task) => {
    const id = `${task.job}.${task.index}`;
    const { kind, text } = task.status;
    // A single command has no item.
    const item = job.taskCount === 1 && task.label === '#0' ? '—' : (itemOfTask(task) ?? '—');
    if (task.attempts.length === 0)
      return [[id, formatTaskState(kind, context.paint), '—', '—', ...memory('—'), item, text]];
    return task.attempts.map((attempt, at) => [
      at === 0 ? id : '',
      formatTaskState(
        at === task.attempts.length - 1 ? kind : attempt.moved === true ? 'moved' : attempt.state,
        context.paint,
      ),
      attempt.node.name,
      String(attempt.number),
      ...memory(attempt.peakBytes === undefined ? '—' : formatIecSize(attempt.peakBytes)),
      at === 0 ? item : '',
      at === task.attempts.length - 1 &&
      (attempt.outcome === '' ||
        (attempt.state === 'succeeded' && kind !== 'succeeded') ||
        (task.state === 'waiting' && text.startsWith(attempt.outcome)))
        ? text
        : attempt.outcome,
    ]);
  });
  await context.table(['TASK', 'STATE', 'MACHINE', 'ATTEMPT', ...memory('MEMORY'), 'ABOUT', 'REASON'], rows);
}

/** Such as “17 tasks of job 81” or “task 81.3”. */
function formatTasksOf(selector: string, count: number): string {
  if (selectsOneTask(selector)) return count === 0 ? 'no task' : `task ${selector}`;
  return `${count === 0 ? 'no task' : formatCountOf(count, 'task')} of ${selector === 'last' ? 'the last job' : `job ${selector}`}`;
}

async function cancel(context: CliContext, flags: { reason?: string }, selector: string): Promise<number> {
  const { client } = await context.node();
  const { cancelled, job, submittedBy, mayStillRunOn, partialResultsIn } = await client.tasks.cancel({
    selector,
    reason: flags.reason ?? '',
  });
  if (context.outJson('Cancelled', { selector, cancelled, job, submittedBy, mayStillRunOn })) return exitCodes.done;
  // The user has not typed the number of `last`, and must see which job it was.
  const numbered = selector.replace('last', (last) => String(job?.id ?? last));
  const name = numbered === selector || !job?.name ? '' : ` (${job.name})`;
  context.note(`Cancelled ${formatTasksOf(numbered, cancelled)}${name}.`);
  noteSubmitter(context, submittedBy);
  if (partialResultsIn !== undefined) context.note(describePartialResults(partialResultsIn));
  for (const { name } of mayStillRunOn ?? [])
    context.note(`${name} is offline, and may go on running its tasks until it is back.`);
  return exitCodes.done;
}

async function stopHere(context: CliContext, selector: string): Promise<number> {
  const { client } = await context.node();
  const { stopped } = await client.tasks.stopHere({ selector });
  if (!context.outJson('Stopped', { selector, stopped }))
    context.note(`Stopped ${formatTasksOf(selector, stopped)} on this machine.`);
  return exitCodes.done;
}

async function retry(context: CliContext, selector: string): Promise<number> {
  const { client } = await context.node();
  const { retried, submittedBy, changedInputs } = await client.tasks.retry({ selector });
  const words =
    retried === 0
      ? `Nothing to run again: ${selectsOneTask(selector) ? `task ${selector} has not` : `${formatTasksOf(selector, 0)} has`} failed.`
      : `Running ${formatTasksOf(selector, retried)} again. Next: skein wait ${selector}`;
  if (!context.outJson('Retried', { selector, retried, submittedBy, changedInputs })) {
    context.note(words);
    noteSubmitter(context, submittedBy);
  }
  if (changedInputs !== undefined) {
    const { paths, count } = changedInputs;
    const names = `${paths.join(', ')}${count > paths.length ? ` (+${count - paths.length})` : ''}`;
    context.note(context.paint('warn', `Changed since the job was submitted: ${names}. A retry uses the old files.`));
    context.note(`To run it with the files as they are now: skein again ${selector.replace(/\.\d+$/, '')} --failed`);
  }
  return exitCodes.done;
}

async function explain(context: CliContext, selector: string): Promise<number> {
  const { client } = await context.node();
  if (isPlanNumber(selector) || !/^(last|\d+)(\.|$)/.test(selector)) {
    const { plan } = await client.plans.show({ selector });
    const [run] = plan.runs;
    const sentence = plan.step?.waits || run?.reason || `It runs ${english(describePlanTrigger(plan.when))}.`;
    if (!context.outJson('Explanation', { selector, sentence, machines: [], history: [] })) context.out(sentence);
    return exitCodes.done;
  }
  const explanation = await client.tasks.explain({ selector });
  if (context.outJson('Explanation', { selector, ...explanation })) return exitCodes.done;
  context.out(explanation.sentence);
  const isTimed = explanation.machines.some(({ doneInMs }) => doneInMs !== undefined);
  const isFar = explanation.machines.some(({ distance }) => distance !== undefined);
  const rows = explanation.machines.map(({ node, verdict, eligible, doneInMs, distance }) => [
    context.paint(eligible ? 'good' : 'quiet', `${eligible ? '✓' : '✗'} ${node.name}`),
    ...(isTimed ? [doneInMs === undefined ? '' : formatApproximateDuration(doneInMs)] : []),
    ...(isFar ? [distance?.toFixed(3) ?? ''] : []),
    verdict,
  ]);
  await context.table(
    ['MACHINE', ...(isTimed ? ['DONE IN'] : []), ...(isFar ? ['DISTANCE'] : []), 'VERDICT'],
    english(rows),
  );
  for (const line of explanation.history) context.out(`· ${line}`);
  return exitCodes.done;
}
