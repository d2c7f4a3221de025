import { Option, type Command } from 'commander';
import type { Finding } from '../../../../shared/contract/diagnosis.ts';
import { failureError } from '../../../../shared/domain/failure.ts';
import type { CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { controlRequest } from '../connection/control-request.ts';
import { exitCodes } from '../exit-codes.ts';
import { waitUntilReady } from '../daemon/node-process.ts';
import { confirmChange } from '../terminal/prompt.ts';
import type { Tone } from '../terminal/terminal-colours.ts';

const findingStyles: Readonly<Record<Finding['state'], readonly [glyph: string, tone: Tone]>> = {
  good: ['✓', 'good'],
  notice: ['!', 'warn'],
  bad: ['✗', 'bad'],
};

interface DoctorFlags {
  readonly newKey?: boolean;
  readonly keepKey?: boolean;
  readonly yes?: boolean;
}

export function addDoctorCommand(program: Command, run: ActionFactory): void {
  program
    .command('doctor')
    .description(
      'diagnose why machines cannot find or reach each other, and test files on demand (exit code 1 if there is a problem)',
    )
    .summary('diagnose network problems')
    .option('--new-key', 'replace a cloned machine’s key; it must then join the swarm again')
    .addOption(new Option('--keep-key', 'make this the cloned machine that keeps the key').conflicts('newKey'))
    .option('-y, --yes', 'with --new-key: do not ask for confirmation')
    .action(
      run((context, flags: DoctorFlags) => {
        if (flags.newKey === true) return renewKey(context, flags);
        return flags.keepKey === true ? keepKey(context) : diagnose(context);
      }),
    );
}

async function keepKey(context: CliContext): Promise<number> {
  const { client } = await context.node();
  const { kept } = await client.swarm.keepKey();
  if (!context.outJson('KeyKept', { kept }))
    context.note('This machine keeps its key. Its mail is delivered here while no copy of it is connected.');
  return exitCodes.done;
}

async function renewKey(context: CliContext, { yes = false }: DoctorFlags): Promise<number> {
  const { client } = await context.node();
  const { swarm, self } = (await client.swarm.overview()).view;
  const members = swarm === null ? [] : (await client.peers.list()).view.peers;
  const admins = members.filter(({ role }) => role === 'admin');
  if (members.length > 1 && admins.length === 1 && admins[0]?.id === self.id)
    context.note(
      `This key is that of the only admin. Unless another machine has a copy, nobody can invite or remove machines any more. It moves to the folder “left” in ${context.home}.`,
    );
  if (!yes) {
    const consequence =
      swarm === null ? '' : ` It will then be in no swarm; the machine it was cloned from stays in “${swarm.name}”.`;
    if (!(await confirmChange(context, `Make a new key for this machine?${consequence}`))) return exitCodes.interrupted;
  }
  const before = await controlRequest(context.home, 'GET', '/control/status');
  const { renewed, notice } = await client.swarm.renew();
  if (notice !== undefined) context.note(notice);
  const problem = await waitUntilReady(context.home, ({ since }) => since !== before['since']);
  if (problem !== null)
    throw failureError('timed-out', `Skein did not start again: ${problem}.`, 'Start it: skein daemon start');
  if (!context.outJson('Renewed', { renewed, notice })) context.note('This machine has a new key. Next: skein nearby');
  return exitCodes.done;
}

async function diagnose(context: CliContext): Promise<number> {
  const { client } = await context.node();
  context.note('Checking the network; this takes a few seconds.');
  const { findings } = await client.swarm.diagnose();
  const code = findings.some(({ state }) => state === 'bad') ? exitCodes.error : exitCodes.done;
  if (context.outJson('Diagnosis', { findings })) return code;
  for (const { state, text, next, rules = [] } of findings) {
    const [glyph, tone] = findingStyles[state];
    context.out(`${context.paint(tone, glyph)} ${text}`);
    if (next !== '') context.out(`  ${next}`);
    for (const { firewall, commands } of rules) {
      context.out(`    ${context.paint('quiet', firewall)}`);
      for (const command of commands) context.out(`      ${command}`);
    }
  }
  return code;
}
