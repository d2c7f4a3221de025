import type { Command } from 'commander';
import type { SkeinClient } from '../../../../shared/contract/client.ts';
import { jobPriorities } from '../../../../shared/domain/task.ts';
import { usage, type CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { exitCodes } from '../exit-codes.ts';

const priorities = ['normal', ...jobPriorities] as const;
type JobChange = Omit<Parameters<SkeinClient['tasks']['arrange']>[0], 'selector'>;

/** Adds `skein hold`, `release` and `priority`, which change the scheduling of an existing job. */
export function addJobControlCommands(program: Command, run: ActionFactory): void {
  program
    .command('hold')
    .argument('<job>')
    .description('begin no more tasks of a job for now; those that run go on')
    .action(run((context, _flags: object, job: string) => changeJob(context, job, { held: true })));
  program
    .command('release')
    .argument('<job>')
    .description('let a job go on that was held')
    .action(run((context, _flags: object, job: string) => changeJob(context, job, { held: false })));
  program
    .command('priority')
    .argument('<job>')
    .argument(`<${priorities.join('|')}>`)
    .description('place its waiting tasks before those of other jobs or after them')
    .action(
      run((context, _flags: object, job: string, word: string) =>
        changeJob(context, job, { priority: parsePriority(word) }),
      ),
    );
}

function parsePriority(word: string): (typeof priorities)[number] {
  const found = priorities.find((priority) => priority === word.toLowerCase());
  if (found === undefined) throw usage(`“${word}” is no priority`, `Say one of: ${priorities.join(', ')}`);
  return found;
}

async function changeJob(context: CliContext, selector: string, change: JobChange): Promise<number> {
  const { client } = await context.node();
  const job = await client.tasks.arrange({ selector, ...change });
  if (context.outJson('Job', job)) return exitCodes.done;
  const state = job.held === true ? 'is held' : 'may run';
  context.note(`Job ${job.id} ${state}, with ${job.priority ?? 'normal'} priority.`);
  return exitCodes.done;
}
