import { Option, type Command } from 'commander';
import { OutdatedNodeError } from '../../../../shared/contract/supported-node.ts';
import { failureError } from '../../../../shared/domain/failure.ts';
import type { CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { exitCodes } from '../exit-codes.ts';
import { createAutostart } from './autostart.ts';
import { ensureAutostart } from './ensure-autostart.ts';
import { writeAutostartChoice } from '../../autostart-choice.ts';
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
    .addOption(new Option('--unless-set', 'used by the node when a schedule is created').hideHelp())
    .action(run(on));
  service
    .command('off')
    .description('stop starting Skein at login, even for schedules; a running node keeps running')
    .summary('stop starting Skein at login')
    .action(run(off));
  service.command('status').description('show whether Skein starts at login').action(run(status));
}

interface OnFlags {
  readonly nextLogin?: boolean;
  readonly unlessSet?: boolean;
}

async function on(context: CliContext, { nextLogin = false, unlessSet = false }: OnFlags): Promise<number> {
  const { home } = context;
  // The service replaces the running node, and must not use the cards or networks that were hidden from it.
  const replaced = await context
    .node()
    .then(({ client }) => client.host.process())
    .catch((error: unknown) => (error instanceof OutdatedNodeError ? error.process : null));
  const flags = extractNodeFlags(replaced?.args ?? []).filter((flag) => /^--(listen=|no-mdns)/.test(flag));
  const env = { ...replaced?.gpuVariables, ...context.world.env };
  if (unlessSet) {
    context.out(JSON.stringify(await ensureAutostart(home, env, flags)));
    return exitCodes.done;
  }
  const service = createAutostart(home, env, flags);
  await makeHome(home);
  await service.turnOn();
  await writeAutostartChoice(home, 'service');
  if (flags.length > 0)
    context.note(`The service keeps ${flags.join(' ')}. To drop that, run skein daemon stop, then skein service on.`);
  if (nextLogin) return report(context, true, `Skein starts when you log in. ${service.describeLimitation()}`.trim());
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
  await makeHome(context.home);
  await writeAutostartChoice(context.home, 'off');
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
