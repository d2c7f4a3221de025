import type { Command } from 'commander';
import { OutdatedNodeError } from '../../../../shared/contract/supported-node.ts';
import { failureError } from '../../../../shared/domain/failure.ts';
import type { CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { exitCodes } from '../exit-codes.ts';
import { createAutostart } from './autostart.ts';
import { makeHome } from '../../make-home.ts';
import { extractNodeFlags } from '../../node-flags.ts';
import { waitUntilReady, runningNode, stopNode } from './node-process.ts';

/** Adds `skein service`, which controls whether Skein starts when the user logs in. */
export function addAutostartCommand(program: Command, run: ActionFactory): void {
  const service = program.command('service').description('start Skein automatically at login');
  service
    .command('on')
    .description('start Skein now and at every login; after an update, this replaces the running version')
    .summary('start Skein now and at every login')
    .option('--next-login', 'start at the next login and leave the running node alone')
    .action(run((context, flags: { nextLogin?: boolean }) => on(context, flags.nextLogin === true)));
  service.command('off').description('stop starting Skein at login; a running node keeps running').action(run(off));
  service.command('status').description('show whether Skein starts at login').action(run(status));
}

async function on(context: CliContext, atNextLogin: boolean): Promise<number> {
  const { home } = context;
  // The service replaces the running node, and must not use the cards or networks that were hidden from it.
  const replaced = await context
    .node()
    .then(({ client }) => client.host.process())
    .catch((error: unknown) => (error instanceof OutdatedNodeError ? error.process : null));
  const flags = extractNodeFlags(replaced?.args ?? []).filter((flag) => /^--(listen=|no-mdns)/.test(flag));
  const service = createAutostart(home, { ...replaced?.gpuVariables, ...context.world.env }, flags);
  await makeHome(home);
  await service.turnOn();
  if (flags.length > 0)
    context.note(`The service keeps ${flags.join(' ')}. To drop that, run skein daemon stop, then skein service on.`);
  if (atNextLogin) return report(context, true, `Skein starts when you log in. ${service.describeLimitation()}`.trim());
  const running = await runningNode(home);
  if (running !== null) await stopNode(home, running);
  await service.start();
  const problem = await waitUntilReady(home);
  if (problem !== null)
    throw failureError(
      'internal',
      `Skein will start at login, but is not running now: ${problem}`,
      'To see why, run: skein daemon run',
    );
  return report(context, true, `Skein is running and starts when you log in. ${service.describeLimitation()}`.trim());
}

async function off(context: CliContext): Promise<number> {
  const service = createAutostart(context.home, context.world.env);
  if (service.isOn()) await service.turnOff();
  return report(context, false, 'Skein does not start when you log in. To stop it now, too: skein daemon stop');
}

async function status(context: CliContext): Promise<number> {
  const isOn = createAutostart(context.home, context.world.env).isOn();
  if (!context.outJson('Service', { on: isOn })) context.out(isOn ? 'on' : 'off');
  return exitCodes.done;
}

function report(context: CliContext, isOn: boolean, message: string): number {
  if (!context.outJson('Service', { on: isOn })) context.note(message);
  return exitCodes.done;
}
