import { existsSync } from 'node:fs';
import { readFile, readdir } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { Option, type Command } from 'commander';
import { FailureError, failureError, type Failure } from '../../../../shared/domain/failure.ts';
import { installationAt, type Installation } from '../../../../shared/domain/installation.ts';
import { english } from '../../../../shared/language/message.ts';
import { menuFiles, setMenuFile } from '../../desktop-menu-files.ts';
import { writeAutostartChoice } from '../../autostart-choice.ts';
import { desktopAutostartEntry, homeFiles } from '../../home-folder.ts';
import { createAutostart, ifOtherHome } from './autostart.ts';
import type { CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { exitCodes } from '../exit-codes.ts';
import { actOnHome, runningNode, stopNode } from './node-process.ts';
import { canPrompt, askYesOrNo } from '../terminal/prompt.ts';
import { isProcessAlive } from '../../process-alive.ts';
import { removeFile } from '../../../os/single-files.ts';
import { formatNameList } from '../../../../shared/domain/format-name-list.ts';
import { quoteShellCommand } from '../../../../shared/domain/shell-quote.ts';

interface UninstallFlags {
  readonly deleteData?: boolean;
  readonly keepData?: boolean;
  readonly force?: boolean;
}

export function addUninstallCommand(program: Command, run: ActionFactory): void {
  program
    .command('uninstall')
    .summary('stop Skein and optionally delete its data')
    .description(
      'stop the node, turn off its start at login, and ask whether to leave the swarm and delete Skein’s data: this machine’s key, settings, schedules and cache. Result files are kept. Then prints how to remove the program',
    )
    .addOption(new Option('--delete-data', 'leave the swarm and delete the data without asking').conflicts('keepData'))
    .option('--keep-data', 'keep the data without asking, as in a script')
    .option('--force', 'delete the data even if the swarm still needs this machine')
    .action(run(uninstall));
}

const lastSteps: Readonly<Record<Installation, string>> = {
  desktop: 'quit the app, and remove it like any other',
  deb: 'sudo apt remove skein',
  npm: 'npm uninstall --global skein',
  archive: 'delete the folder that you unpacked, and any link to it',
  source: 'delete the clone',
};

async function uninstall(context: CliContext, flags: UninstallFlags): Promise<number> {
  const { home, world } = context;
  const question = `Also leave the swarm, and delete this machine’s key, settings, schedules and cache in ${home}? Result files stay.`;
  const isAsked = flags.keepData !== true && canPrompt(context);
  const deletes = existsSync(home) && (flags.deleteData ?? (isAsked && (await askYesOrNo(context, question))));
  const running = await runningNode(home);
  if (running === null) await refuseIfHung(home);
  if (deletes) await depart(context, { isRunning: running !== null, force: flags.force === true });
  const service = createAutostart(home, world.env);
  const other = service.isOn() ? await ifOtherHome(service.registeredHome(), home) : null;
  if (other === null && service.isOn()) await service.turnOff();
  await writeAutostartChoice(home, null);
  if (process.platform === 'linux') {
    await removeFile(join(world.env['XDG_CONFIG_HOME'] || join(homedir(), '.config'), desktopAutostartEntry));
    for (const file of Object.values(menuFiles)) await setMenuFile(file, null, world.env);
  }
  if (running !== null) await stopNode(home, running);
  const failure = await actOnHome(context, deletes ? 'deleteData' : 'checkDeparture');
  if (deletes && failure !== null) throw new FailureError(failure);
  if (context.outJson('Uninstalled', { home, dataDeleted: deletes })) return exitCodes.done;
  context.note(other === null ? 'Skein has stopped, and does not start at login.' : `No node runs on ${home} now.`);
  if (deletes) context.note(await describeDeletion(home));
  else if (failure?.code === 'precondition-failed')
    context.note(
      `Its data stays in ${home}, and the swarm still needs it. ${english(failure.message)} ${whileStopped(failure)}`,
    );
  else if (existsSync(home)) context.note(`Its data stays in ${home}. To delete it: skein uninstall --delete-data`);
  if (deletes && running === null)
    context.note('If this machine was in a swarm, an admin can remove it there: skein peer revoke');
  if (other !== null)
    context.note(
      `Another home still starts at login. Next: ${quoteShellCommand(['skein', '--home', other, 'uninstall'])}`,
    );
  else context.note(`To remove the program: ${lastSteps[installationAt(import.meta.dirname)]}`);
  return exitCodes.done;
}

/** Leaves the swarm if the node runs. Either way, throws without `force` if the swarm still needs this machine. */
async function depart(
  context: CliContext,
  { isRunning, force }: { isRunning: boolean; force: boolean },
): Promise<void> {
  const failure = isRunning
    ? await context
        .node()
        .then(({ client }) => client.swarm.leave({ force }))
        .then(
          () => null,
          (error: unknown) => context.failureOf(error),
        )
    : await actOnHome(context, 'checkDeparture');
  if (failure === null || failure.code === 'not-a-member') return;
  if (force) return context.note(`Could not leave the swarm: ${english(failure.message)}`);
  const hint = !isRunning && failure.code === 'precondition-failed' ? whileStopped(failure) : (failure.hint ?? '');
  throw new FailureError({ ...failure, hint: `${english(hint)} To uninstall anyway, add --force.`.trim() });
}

const whileStopped = ({ hint = '' }: Failure): string =>
  `${english(hint)} For that, start it with “skein daemon start”.`;

async function describeDeletion(home: string): Promise<string> {
  const rest = await readdir(home).catch(() => []);
  if (rest.length === 0) return 'Its data is deleted.';
  return `Its data is deleted. Other files, links and mounted folders stay in ${home}: ${english(formatNameList(rest))}`;
}

/** A node that does not answer may still be running tasks. */
async function refuseIfHung(home: string): Promise<void> {
  const lock = join(home, homeFiles.lock);
  const pid = Number(/\d+/.exec(await readFile(lock, 'utf8').catch(() => ''))?.[0]);
  if (pid > 0 && isProcessAlive(pid))
    throw failureError(
      'timed-out',
      `the node (process ${pid}) does not answer, so nothing was changed`,
      `End that process and try again. If it is not Skein, delete ${lock}.`,
    );
}
