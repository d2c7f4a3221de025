import type { Command } from 'commander';
import type { Job, JobDetail, Submission } from '../../../../shared/contract/tasks.ts';
import { fail, FailureError } from '../../../../shared/domain/failure.ts';
import { whenWords } from '../../../../shared/domain/plan.ts';
import { jobFields } from '../../../../shared/domain/job-fields.ts';
import { roughTime } from '../../../../shared/domain/rough-time.ts';
import { noteProvenance, usage, type CliContext } from '../cli-context.ts';
import { parseDuration } from '../../../../shared/domain/duration.ts';
import { exitCodes } from '../exit-codes.ts';
import { outcomeExitCode, selectsOneTask } from '../job-outcome.ts';
import { provenanceFields } from '../json-output.ts';
import { keptHelp } from '../log-reader.ts';
import type { Run } from '../command-action.ts';
import { dryRun } from '../dry-run.ts';
import { addEachFlags } from '../each-flags.ts';
import { followJobs } from '../following-jobs.ts';
import { askedJobs } from '../job-file.ts';
import { noteHandover, submitWatched, type Submitted } from '../submitting.ts';
import { stateWords } from '../style.ts';
import { addTaskFlags, passesInput, type SubmissionFlags } from '../submission-flags.ts';
import { parseSize } from '../size.ts';
import { typedSize } from '../../../../shared/domain/sizes.ts';
import { wholeNumber } from '../../../../shared/domain/whole-number.ts';
import { inputLeftWords, withInputFile } from '../standard-input.ts';
import { tableLines } from '../table.ts';
import { noteOutcome, resultRemarks, waitForJob } from '../waiting.ts';
import { addLogsCommand } from './logs-command.ts';
import { addPlanFlags, planJob } from './plan-commands.ts';
import { agoWords, bytesWords, commandWords, countWords, spanWords } from '../words.ts';

interface WaitFlags {
  readonly wait?: boolean;
}

interface ShowFlags {
  readonly offset?: string;
  readonly limit?: string;
  readonly asFile?: boolean;
}

/** Submitting work, looking at it and steering it. */
export function addTaskCommands(program: Command, run: Run): void {
  addPlanFlags(addEachFlags(addTaskFlags(program.command('submit').description('submit a job and print its id'))))
    .option('--wait', 'wait for its end; 10 to 12 say how it ended')
    .option('-f, --file <file>', 'take the job from a file in YAML or JSON, “-” for standard input; flags win over it')
    .option('--saved <name>', 'take the job that the swarm keeps under this name: skein saved')
    .option('-y, --yes', 'run what another machine has saved without asking')
    .argument('[field=value...]', 'values for the fields of such a job or file, such as size=800')
    .usage('[options] -- COMMAND…')
    .addHelpText(
      'after',
      `\nWhat is piped into it, up to its end, is what every task reads as its standard input.\n${keptHelp}`,
    )
    .action(run((context, flags: SubmissionFlags & WaitFlags, words: string[]) => submit(context, flags, words)));
  program.command('ps').alias('ls').description('list jobs').action(run(listJobs));
  program
    .command('show')
    .argument('<id>', 'job or task: 81, 81.3, last')
    .description('a job with its tasks and attempts')
    .option('--offset <n>', 'first task to show')
    .option('--limit <n>', 'how many tasks to show')
    .option('--as-file', 'print it as a text for skein submit -f')
    .action(run((context, flags: ShowFlags, id: string) => show(context, flags, id)));
  addLogsCommand(program, run);
  program
    .command('cancel')
    .argument('<id>', 'job or task')
    .description('stop a job or a task')
    .option('--reason <text>', 'why, for others to read')
    .action(run((context, flags: { reason?: string }, id: string) => cancel(context, flags, id)));
  program
    .command('again')
    .argument('<job>')
    .description('submit a job once more as it was, with the files as they are now')
    .option('--new-only', 'leave out what succeeded before and has not changed since')
    .option(jobFields.memoryBytes.flag, 'give each task so much memory this time')
    .option('--wait', 'return when all is over, with its exit code')
    .action(run(again));
  program
    .command('retry')
    .argument('<id>', 'job or task')
    .description('run failed tasks again')
    .action(run((context, _flags, id: string) => retry(context, id)));
  program
    .command('explain')
    .argument('<id>', 'job or task, or a step from skein plans by its name')
    .description('why it waits, or why it ran where it ran')
    .action(run((context, _flags, id: string) => explain(context, id)));
  program
    .command('wait')
    .argument('<id>', 'job or task')
    .description('wait for its end; 10 to 12 say how it ended')
    .option('--timeout <duration>', 'give up after this long (exit code 8)')
    .action(run((context, flags: { timeout?: string }, id: string) => wait(context, flags.timeout, id)));
}

async function submit(
  context: CliContext,
  flags: SubmissionFlags & WaitFlags,
  words: readonly string[],
): Promise<number> {
  const asked = await askedJobs(context, flags, words);
  if (flags.dryRun === true) return dryRun(context, [asked.first, ...asked.others]);
  const { later, isFollowing } = asked;
  const { submission } = asked.first;
  if (later !== null) {
    if (flags.wait === true)
      throw usage('--wait does not go with a job that runs later', 'See how it went: skein plans');
    return planJob(context, submission, later, flags);
  }
  if (isFollowing) return followJobs(context, asked, flags);
  const submitted = await (passesInput(flags)
    ? withInputFile(context, async (stdin) => {
        const done = await submitNew(context, { ...submission, ...(stdin === undefined ? {} : { stdin }) });
        if (stdin !== undefined && done !== null && done.stdin !== true) context.note(inputLeftWords);
        return done;
      })
    : submitNew(context, submission));
  return follow(context, submitted, flags);
}

/** The same job with the files as they are now. */
async function again(
  context: CliContext,
  flags: WaitFlags & { newOnly?: boolean; memory?: string },
  selector: string,
): Promise<number> {
  const memoryBytes = flags.memory === undefined ? undefined : parseSize(flags.memory);
  const submission = await askedBefore(context, selector);
  const wanted = {
    ...submission,
    skipOwnResults: true,
    ...(flags.newOnly === true ? { newOnly: true } : {}),
    ...(memoryBytes === undefined ? {} : { memoryBytes }),
  };
  return follow(context, await submitNew(context, wanted), flags);
}

/** A job of this machine as it was asked for. Throws `not-found` where that is not known. */
async function askedBefore(context: CliContext, selector: string): Promise<Submission> {
  const { client } = await context.node();
  const { submission } = await client.tasks.asked({ selector });
  if (submission !== null) return submission;
  throw new FailureError(
    fail(
      'not-found',
      `This machine does not know how job ${selector} was asked for.`,
      `Ask the machine that submitted it, or see its command: skein show ${selector}`,
    ).failure,
  );
}

/** Null when all of it was done before: then there is no job, and nothing is wrong. */
async function submitNew(context: CliContext, submission: Submission): Promise<Submitted | null> {
  try {
    return await submitWatched(context, submission);
  } catch (error) {
    const { code, message } = context.failureOf(error);
    if (submission.newOnly !== true || code !== 'already-exists') throw error;
    context.note(message);
    return null;
  }
}

async function follow(context: CliContext, submitted: Submitted | null, flags: WaitFlags): Promise<number> {
  if (submitted === null) {
    context.outJson('Submission', { id: null, taskCount: 0, inputBytes: 0, warnings: [] });
    return exitCodes.done;
  }
  const { job, taskCount, inputBytes, warnings = [] } = submitted;
  for (const warning of warnings) context.note(context.paint('warn', warning));
  if (flags.wait === true) {
    context.note(`Job ${job}: ${countWords(taskCount, 'task')}, ${bytesWords(inputBytes)} of input.`);
    const detail = await waitForJob(context, String(job), null);
    noteOutcome(context, detail);
    if (!context.outJson('Job', detail.job)) context.out(String(job));
    return outcomeExitCode(detail, false);
  }
  if (context.outJson('Submission', { id: job, taskCount, inputBytes, warnings })) return exitCodes.done;
  context.out(String(job));
  context.note(
    `${countWords(taskCount, 'task')}, ${bytesWords(inputBytes)} of input. Next: skein wait ${job}, skein show ${job}`,
  );
  await noteHandover(context, job);
  return exitCodes.done;
}

async function listJobs(context: CliContext): Promise<number> {
  const { client } = await context.node();
  const frame = await client.tasks.list();
  const { jobs } = frame.view;
  context.list('TaskList', frame, jobs, {
    headers: ['ID', 'STATE', 'DONE', 'NAME', 'FROM', 'AGE', 'REASON'],
    rows: jobs.map((job) => jobRow(context, job)),
    names: jobs.map((job) => String(job.id)),
    empty: 'No jobs yet. Submit one: skein run -- echo hello',
  });
  if (context.format === 'table') await noteSteps(context);
  return exitCodes.done;
}

/** What this machine submits when others have ended. */
async function noteSteps(context: CliContext): Promise<void> {
  const { client } = await context.node();
  const { view } = await client.plans.list();
  for (const { name, command, step } of view.plans)
    if (step !== undefined && step.waits !== '')
      context.note(`To come: ${name === '' ? command : name}. ${step.waits}`);
}

const jobRow = (context: CliContext, job: Job): string[] => [
  String(job.id),
  stateWords(job.state, context.paint),
  `${job.counts.succeeded}/${job.taskCount}${job.counts.failed > 0 ? ` (${job.counts.failed} failed)` : ''}`,
  job.name === '' ? job.command : job.name,
  job.submitter.name,
  spanWords(context.world.wall() - job.submittedAt),
  job.reason,
];

async function show(context: CliContext, flags: ShowFlags, selector: string): Promise<number> {
  const { client } = await context.node();
  if (flags.asFile === true) {
    const { text } = await client.jobFiles.write({ submission: await askedBefore(context, selector) });
    if (!context.outJson('JobFile', { text })) context.outRaw(text.trimEnd());
    return exitCodes.done;
  }
  const offset = wholeNumber('--offset', flags.offset, 0, 1_000_000_000) ?? 0;
  const limit = wholeNumber('--limit', flags.limit, 1, 1_000) ?? 100;
  const frame = await client.tasks.show({ selector, offset, limit });
  if (context.outJson('Task', { ...provenanceFields(frame, context.world.wall()), ...frame.view }))
    return exitCodes.done;
  if (context.format === 'name') {
    context.out(String(frame.view.job.id));
    return exitCodes.done;
  }
  noteProvenance(context, frame);
  printDetail(context, frame.view);
  const { tasks, tasksTotal } = frame.view;
  if (tasks.length < tasksTotal && !selectsOneTask(selector)) {
    context.note(
      `Tasks ${offset} to ${offset + tasks.length - 1} of ${tasksTotal}. Others: skein show ${selector} --offset ${offset + tasks.length}`,
    );
  }
  return exitCodes.done;
}

function printDetail(context: CliContext, detail: JobDetail): void {
  const { job } = detail;
  const now = context.world.wall();
  const facts: [string, string][] = [
    ['job', `${job.id} ${job.name}`.trim()],
    ['state', `${stateWords(job.state, context.paint)}${job.reason === '' ? '' : ` · ${job.reason}`}`],
    ['command', commandWords(detail.argv)],
    ['submitted', `by ${job.submitter.name}, ${agoWords(job.submittedAt, now)}`],
    [
      'tasks',
      `${job.counts.succeeded} of ${job.taskCount} succeeded, ${job.counts.active} active, ${job.counts.waiting} waiting, ${job.counts.failed} failed`,
    ],
    [
      'again',
      `${countWords(job.extraAttempts, 'further attempt')}, ${countWords(job.refusedResults, 'late result')} refused`,
    ],
    [
      'placement',
      `${job.assign ?? job.policy}${job.priority === undefined ? '' : `, ${job.priority} priority`}${job.lock === null ? '' : `, holds the lock ${job.lock}`}, retries ${detail.retries}`,
    ],
  ];
  if (job.hint !== undefined) facts.splice(2, 0, ['', job.hint]);
  if (job.handover !== undefined) facts.push(['this machine', job.handover.words]);
  if (detail.needs !== undefined) facts.push(['needs', detail.needs]);
  const { memoryBytes, cores } = detail;
  const takes = [
    ...(memoryBytes === undefined ? [] : [`${typedSize(memoryBytes)} memory`]),
    ...(cores === undefined ? [] : [countWords(cores, 'core')]),
  ];
  if (takes.length > 0) facts.push(['each takes', takes.join(', ')]);
  if (detail.notOn !== undefined) facts.push(['not on', detail.notOn.map(({ name }) => name).join(', ')]);
  if (detail.prefer !== undefined) facts.push(['prefers', detail.prefer.join(', ')]);
  if (job.after !== undefined) facts.push(['after', job.after.join(', ')]);
  if (job.stopAfter !== undefined) facts.push(['stops after', job.stopAfter]);
  if (job.private === true)
    facts.push(['private', `only ${job.submitter.name} and machines that run it read its output`]);
  if (job.delivery !== null) {
    const { delivered, pending, folder, error } = job.delivery;
    facts.push([
      'outputs',
      `${delivered} delivered, ${pending} pending, into ${folder}${error === '' ? '' : ` · ${error}`}`,
    ]);
    for (const remark of resultRemarks(job)) facts.push(['', remark]);
  }
  for (const line of tableLines(['', ''], facts, { paint: context.paint, headers: false, columns: null }))
    context.out(line);
  context.out('');
  const hasMemory = detail.tasks.some(({ attempts }) => attempts.some(({ peakBytes }) => peakBytes !== undefined));
  const memory = (cell: string): readonly string[] => (hasMemory ? [cell] : []);
  const rows = detail.tasks.flatMap((task) => {
    const id = `${task.job}.${task.index}`;
    if (task.attempts.length === 0)
      return [[id, stateWords(task.state, context.paint), '—', '—', ...memory('—'), task.label ?? '—', task.reason]];
    return task.attempts.map((attempt, at) => [
      at === 0 ? id : '',
      stateWords(at === task.attempts.length - 1 ? task.state : attempt.state, context.paint),
      attempt.node.name,
      String(attempt.number),
      ...memory(attempt.peakBytes === undefined ? '—' : bytesWords(attempt.peakBytes)),
      at === 0 ? (task.label ?? '—') : '',
      attempt.outcome === '' && at === task.attempts.length - 1 ? task.reason : attempt.outcome,
    ]);
  });
  context.table(['TASK', 'STATE', 'MACHINE', 'ATTEMPT', ...memory('MEMORY'), 'ABOUT', 'REASON'], rows);
}

async function cancel(context: CliContext, flags: { reason?: string }, selector: string): Promise<number> {
  const { client } = await context.node();
  const { cancelled } = await client.tasks.cancel({ selector, reason: flags.reason ?? '' });
  if (!context.outJson('Cancelled', { selector, cancelled }))
    context.note(`Cancelled ${countWords(cancelled, 'task')} of ${selector}.`);
  return exitCodes.done;
}

async function retry(context: CliContext, selector: string): Promise<number> {
  const { client } = await context.node();
  const { retried, changedInputs } = await client.tasks.retry({ selector });
  const words =
    retried === 0
      ? `Nothing to run again: no task of ${selector} has failed.`
      : `Running ${countWords(retried, 'task')} of ${selector} again. Next: skein wait ${selector}`;
  if (!context.outJson('Retried', { selector, retried, changedInputs })) context.note(words);
  if (changedInputs !== undefined) {
    const { paths, count } = changedInputs;
    const names = `${paths.join(', ')}${count > paths.length ? ` (+${count - paths.length})` : ''}`;
    context.note(context.paint('warn', `Changed since the job was submitted: ${names}. A retry uses the old files.`));
    context.note(`To run it with the files as they are now: skein again ${selector.replace(/\.\d+$/, '')} --new-only`);
  }
  return exitCodes.done;
}

async function explain(context: CliContext, selector: string): Promise<number> {
  const { client } = await context.node();
  if (!/^(last|\d+)(\.|$)/.test(selector)) {
    const { plan } = await client.plans.show({ selector });
    const [run] = plan.runs;
    const sentence = plan.step?.waits || run?.reason || `It runs ${whenWords(plan.when)}.`;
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
    ...(isTimed ? [doneInMs === undefined ? '' : roughTime(doneInMs)] : []),
    ...(isFar ? [distance?.toFixed(3) ?? ''] : []),
    verdict,
  ]);
  context.table(['MACHINE', ...(isTimed ? ['DONE IN'] : []), ...(isFar ? ['DISTANCE'] : []), 'VERDICT'], rows);
  for (const line of explanation.history) context.out(`· ${line}`);
  return exitCodes.done;
}

async function wait(context: CliContext, timeout: string | undefined, selector: string): Promise<number> {
  const timeoutMs = timeout === undefined ? null : parseDuration(timeout, '--timeout');
  const detail = await waitForJob(context, selector, timeoutMs);
  if (!context.outJson('Job', detail.job)) noteOutcome(context, detail);
  return outcomeExitCode(detail, selectsOneTask(selector));
}
