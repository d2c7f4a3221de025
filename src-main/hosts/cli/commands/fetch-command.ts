import type { Command } from 'commander';
import { createdFilesLimits, deferredDays } from '../../../../shared/domain/created-files.ts';
import type { CliContext } from '../cli-context.ts';
import type { Run } from '../command-action.ts';
import { exitCodes } from '../exit-codes.ts';
import { isDelivering } from '../job-outcome.ts';
import { noteResults, waitForJob } from '../waiting.ts';
import { bytesWords } from '../words.ts';

const help = `
Without --output, the files that a task creates come back by themselves up to ${bytesWords(createdFilesLimits.bytes)} and
${createdFilesLimits.fileCount} files. Larger results stay on the machine that made them for ${deferredDays} days.`;

export function addFetchCommand(program: Command, run: Run): void {
  program
    .command('fetch')
    .argument('<job>')
    .description('bring back large results that stayed on the machines that made them')
    .addHelpText('after', help)
    .action(run((context, _flags, selector: string) => fetchResults(context, selector)));
}

async function fetchResults(context: CliContext, selector: string): Promise<number> {
  const { client } = await context.node();
  const { job, tasks } = await client.results.fetch({ selector });
  const detail = await waitForJob(context, String(job), null, (latest) => !isDelivering(latest));
  if (!context.outJson('Job', detail.job)) {
    if (tasks === 0) context.note(`No results of job ${job} are waiting to be fetched.`);
    noteResults(context, detail.job);
  }
  return detail.job.delivery?.error ? exitCodes.error : exitCodes.done;
}
