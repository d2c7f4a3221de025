import type { Command } from 'commander';
import type { CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { exitCodes } from '../exit-codes.ts';
import { ProgressLine } from '../terminal/progress-line.ts';
import { canPrompt } from '../terminal/prompt.ts';
import { sendFoldersAhead } from './send-folders-ahead.ts';

export function addHandoverCommand(program: Command, run: ActionFactory): void {
  program
    .command('handover')
    .summary('prepare for turning this machine off while its jobs run')
    .description(
      'copy inputs and results to other machines now, so that jobs can go on while this machine is off or asleep, and wait until that is done (exit code 6 if this machine is still needed)',
    )
    .option('--send-folders', 'restart unfinished tasks with their folder sent ahead')
    .action(
      run(async (context, { sendFolders = false }: { sendFolders?: boolean }) => {
        const asks = canPrompt(context) && context.format !== 'json' && context.machine === undefined;
        if (sendFolders || asks) await sendFoldersAhead(context, sendFolders);
        const neededFor = await handOver(context);
        if (!context.outJson('Handover', { neededFor }) && neededFor.length === 0) {
          context.note('You can close this machine now.');
          await noteFilesOnDemand(context, !sendFolders && !asks);
        }
        return neededFor.length === 0 ? exitCodes.done : exitCodes.preconditionFailed;
      }),
    );
}

/** Names the jobs whose tasks may still wait for this machine. */
async function noteFilesOnDemand(context: CliContext, offersFlag: boolean): Promise<void> {
  const { client } = await context.node();
  const jobs = (await client.tasks.list()).view.jobs.filter(({ handover }) => handover?.sentAhead !== undefined);
  if (jobs.length === 0) return;
  const ids = new Intl.ListFormat('en', { type: 'disjunction' }).format(jobs.map(({ id }) => String(id)));
  context.note(`If a task of job ${ids} needs a file or folder that was not sent ahead, it waits until you are back.`);
  if (offersFlag && jobs.some(({ handover }) => handover?.maySendFolder === true))
    context.note('To send the folder ahead: skein handover --send-folders');
}

/** Shows the progress of a handover, and then prints and returns what still needs this machine. */
export async function handOver(context: CliContext): Promise<readonly string[]> {
  const { client } = await context.node();
  const line = new ProgressLine(context);
  const stop = new AbortController();
  const showProgress = async (): Promise<void> => {
    for await (const { view } of await client.tasks.watch(undefined, { signal: stop.signal }))
      line.show(view.jobs.find(({ handover }) => handover?.state === 'copying')?.handover?.words ?? 'Handing over…');
  };
  // The handover itself reports a lost connection.
  const showing = line.isVisible ? showProgress().catch(() => undefined) : null;
  const { neededFor } = await client.swarm.handOver().finally(async () => {
    stop.abort();
    await showing;
    line.show('');
  });
  if (context.machine !== undefined && neededFor.length > 0)
    context.note(`${context.machine.name} is still needed, and reports:`);
  for (const reason of neededFor) context.note(reason);
  return neededFor;
}
