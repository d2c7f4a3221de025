import type { Command } from 'commander';
import type { JobDetail } from '../../../../shared/contract/job-views.ts';
import { itemOfTask } from '../../../../shared/contract/task-item.ts';
import { formatIecSize, toSizeOption } from '../../../../shared/domain/byte-sizes.ts';
import { parseIntegerOption } from '../../../../shared/domain/parse-integer.ts';
import { warnIfStale, outViewJson, type CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { fetchedFileFields } from './fetched-files.ts';
import { describeFailures } from './describe-failures.ts';
import { exitCodes } from '../exit-codes.ts';
import { formatFields } from '../terminal/format-table.ts';
import { formatArgv, formatCountOf, formatTimeAgo } from '../terminal/format.ts';
import { selectsOneTask } from './job-outcome.ts';
import { jobTable } from './job-table.ts';
import { formatTaskState } from '../terminal/terminal-colours.ts';
import { resultRemarks } from './wait-for-job.ts';
import { showTasks } from './job-tasks.ts';
import { defaultLimit } from '../terminal/list-limit.ts';
import { originalSubmission } from './original-submission.ts';

/** The whole view is held in memory. `--csv` streams any number of tasks. */
const tasksShownMax = 10_000;

interface ShowFlags {
  readonly offset?: string;
  readonly limit?: string;
  readonly asFile?: boolean;
  readonly csv?: boolean;
}

export function addShowCommand(program: Command, run: ActionFactory): void {
  program
    .command('show')
    .argument('<id>', 'job or task id, such as 81, 81.3 or last')
    .description('show a job’s tasks and attempts')
    .option('--offset <n>', 'skip this many tasks')
    .option('--limit <n>', 'number of tasks (100 on a terminal, otherwise 10,000)')
    .option('--csv', 'print a table of each task’s parameters, exit code, duration and machine')
    .option('--as-file', 'print the job as a job file for skein submit -f')
    .action(run((context, flags: ShowFlags, id: string) => show(context, flags, id)));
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
