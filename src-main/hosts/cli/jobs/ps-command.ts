import type { Command } from 'commander';
import type { Job } from '../../../../shared/contract/job-views.ts';
import type { CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { exitCodes } from '../exit-codes.ts';
import { formatTimeSpan } from '../terminal/format.ts';
import { formatTaskState } from '../terminal/terminal-colours.ts';
import { rulerFor } from '../terminal/text-width.ts';

/** In a terminal, one long command must not push the other columns out of sight. */
const nameColumnsMax = 32;

export function addPsCommand(program: Command, run: ActionFactory): void {
  program.command('ps').alias('ls').description('list jobs').action(run(listJobs));
}

async function listJobs(context: CliContext): Promise<number> {
  const { client } = await context.node();
  const frame = await client.tasks.list();
  const { jobs } = frame.view;
  const ruler = context.world.stdout.isTTY === true ? await rulerFor(jobs.map(nameOf)) : null;
  await context.list('TaskList', frame, jobs, {
    headers: ['ID', 'STATE', 'DONE', 'NAME', 'FROM', 'AGE', 'REASON'],
    rows: jobs.map((job) => jobRow(context, job, ruler?.truncate(nameOf(job), nameColumnsMax) ?? nameOf(job))),
    names: jobs.map((job) => String(job.id)),
    empty: 'No jobs yet. Submit one: skein run -- echo hello',
  });
  if (context.format !== 'table') return exitCodes.done;
  for (const { id, question, hint } of jobs)
    if (question !== undefined) context.note(`Job ${id} waits for you. ${hint}`);
  await printPendingSteps(context);
  return exitCodes.done;
}

/** Lists the workflow steps that this machine will submit once their dependencies finish. */
async function printPendingSteps(context: CliContext): Promise<void> {
  const { client } = await context.node();
  const { view } = await client.plans.list();
  for (const { name, command, step } of view.plans)
    if (step !== undefined && step.waits !== '')
      context.note(`Upcoming: ${name === '' ? command : name}. ${step.waits}`);
}

const nameOf = ({ name, command }: Job): string => (name === '' ? command : name);

const jobRow = (context: CliContext, job: Job, name: string): string[] => [
  String(job.id),
  formatTaskState(job.status.kind, context.paint),
  `${job.counts.succeeded}/${job.taskCount}${job.counts.failed > 0 ? ` (${job.counts.failed} failed)` : ''}`,
  name,
  job.submitter.name,
  formatTimeSpan(context.world.wall() - job.submittedAt),
  job.status.text,
];
