import type { Command } from 'commander';
import { failureError } from '../../../../shared/domain/failure.ts';
import type { CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { controlRequest } from '../connection/control-request.ts';
import { exitCodes } from '../exit-codes.ts';
import { startNodeInBackground, runningNode } from './node-process.ts';
import { hasDesktop, openInWindow } from './open-browser.ts';

/** Adds `skein open`, which shows the UI as an app window. The desktop's menu entry runs this command. */
export function addOpenCommand(program: Command, run: ActionFactory): void {
  program
    .command('open')
    .description('open Skein in its own window or in the browser, starting the node if needed')
    .summary('open the Skein window')
    .action(run(open));
}

async function open(context: CliContext): Promise<number> {
  const { env } = context.world;
  if (!hasDesktop(env))
    throw failureError(
      'not-found',
      'there is no desktop to open a window on',
      'To get an address to open in a browser, run: skein daemon open',
    );
  const running = await runningNode(context.home);
  if (running === null) await startNodeInBackground(context, ['--home', context.home]);
  const { page } = await controlRequest(context.home, 'POST', '/control/ui-page');
  if (typeof page === 'string' && (await openInWindow(page, env))) return exitCodes.done;
  throw failureError(
    'not-found',
    'no browser could be started',
    'To get an address to open in a browser, run: skein daemon open',
  );
}
