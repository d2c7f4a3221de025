import type { Command } from 'commander';
import type { SkeinClient } from '../../../../shared/contract/client.ts';
import type { ConsentRequest, Policy } from '../../../../shared/contract/peers.ts';
import { filesPerSecondMin, sharedMemoryMin, parseSavedJobEntry } from '../../../../shared/domain/accept-limits.ts';
import { isCommandLauncher } from '../../../../shared/domain/command-launchers.ts';
import { toSizeOption } from '../../../../shared/domain/byte-sizes.ts';
import { parseIntegerOption } from '../../../../shared/domain/parse-integer.ts';
import { usage, type CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { parseSizeArgument } from '../arguments/option-values.ts';
import { exitCodes } from '../exit-codes.ts';
import { reportRunningForOthers } from './running-for-others.ts';
import { parseSharingTerms } from './sharing-terms.ts';
import { resolveMachineId } from '../arguments/resolve-machine.ts';
import { describeAllowedSavedJobs, launcherWarnings } from './allowed-saved-jobs.ts';
import { formatCountOf } from '../terminal/format.ts';
import { machineFlag, machineOption, onMachine } from '../arguments/machine-option.ts';
import { formatMachines, formatPolicy } from './format-policy.ts';
import { networkAdvice, offerPasta } from './sandbox-network.ts';

interface AcceptFlags extends AnswerFlags {
  readonly from?: string[];
  readonly fullRights?: string[];
  readonly only?: string[];
  readonly ask?: boolean;
  readonly askAgain?: boolean;
  readonly wake?: boolean;
  readonly cores?: string;
  readonly memory?: string;
  readonly network?: string;
  readonly slots?: string;
  readonly when?: string;
}

interface AnswerFlags {
  readonly always?: boolean;
  readonly alwaysProgram?: boolean;
}

type Accepts = Policy['accepts'];

const acceptHelp = `
--when takes a comma-separated list of conditions:
  on mains     not on battery
  nobody here  no keyboard, mouse or terminal activity for five minutes
  22:00-07:00  a time range, such as “mon-fri 18:00-08:00” or “weekends”;
               with several ranges, one must match
  always       no conditions

Your own jobs run at any time. When the conditions are no longer met, other
members’ tasks are suspended. After five minutes they move to another machine
as soon as one has capacity.
`;

/** Adds `skein accept` and `skein refuse`, which set what this machine runs for others and answer approval requests. */
export function addAcceptCommand(program: Command, run: ActionFactory): void {
  program
    .command('accept')
    .argument('[what]', '“commands”, “management”, “nothing”, or the id of a job waiting for approval')
    .description(
      'choose what this machine runs for others; at first it runs nothing. Accepted commands run in the sandbox where there is one (Linux), and otherwise as your user, with access to your files',
    )
    .summary('choose what this machine runs for others')
    .option('--from <who...>', 'whose jobs to run: “everyone”, or machine names')
    .option('--full-rights <machine...>', 'run these machines’ tasks outside the sandbox, or “none”')
    .option(
      '--only <program...>',
      'allow only these programs or saved jobs (saved:NAME); “any” removes the restriction',
    )
    .option('--ask', 'ask for approval before running a job')
    .option('--no-ask', 'run jobs without asking')
    .option('--ask-again', 'forget the answers given with --always and --always-program')
    .option('--wake', 'let other members wake this machine when work is waiting for it')
    .option('--no-wake', 'do not let other members wake this machine')
    .option('--cores <n>', 'total CPU cores that other members can use, or “all”')
    .option('--memory <size>', 'total memory that other members can use, such as 8G, or “all”')
    .option('--network <size>', 'limit file transfers, including your own, to this size per second; “all” for no limit')
    .option('--slots <n>', 'number of tasks to run at the same time')
    .option(
      '--when <terms>',
      'run others’ tasks only under these conditions, such as “on mains, nobody here, 22:00-07:00”, or “always”',
    )
    .option('--always', 'with a job id: also approve future jobs from the same machine')
    .option('--always-program', 'with a job id: also approve future jobs that run the same program')
    .addOption(machineOption())
    .addHelpText('after', acceptHelp)
    .action(run(onMachine(accept)));
  program
    .command('refuse')
    .argument('<job>', 'job id, from skein accept, or “management”')
    .description('refuse to run another member’s job here')
    .option('--always', 'also refuse future jobs from the same machine')
    .option('--always-program', 'also refuse future jobs that run the same program')
    .action(
      run((context, flags: AnswerFlags, job: string) =>
        job === 'management' ? setManagement(context, flags, false) : answerRequest(context, flags, job, false),
      ),
    );
}

async function accept(context: CliContext, flags: AcceptFlags, what: string | undefined): Promise<number> {
  if (what === undefined && Object.keys(flags).length === 0) return showPolicy(context);
  if (what === 'management') return setManagement(context, flags, true);
  if (what !== undefined && /^\d+$/.test(what)) return answerRequest(context, flags, what, true);
  if (flags.always === true || flags.alwaysProgram === true)
    throw usage('a job id is required', 'For example: skein accept 81 --always. To list waiting jobs: skein accept');
  const slots = parseIntegerOption('--slots', flags.slots, 0, 1_024);
  const { client } = await context.node();
  const { when, wake, only, ask, askAgain, cores, memory, network } = flags;
  const changesTerms = [flags.fullRights, when, wake, only, ask, askAgain, cores, memory, network, slots].some(
    (flag) => flag !== undefined,
  );
  const keepsFrom = (what ?? 'commands') === 'commands' && flags.from === undefined && changesTerms;
  const accepts = keepsFrom ? undefined : await resolveAccepts(client, what ?? '', flags.from ?? []);
  const fullRights = flags.fullRights && (await resolveFullRights(client, flags.fullRights));
  const asks = flags.askAgain === true ? true : flags.ask;
  const choices = flags.only === undefined ? undefined : parseAllowList(flags.only);
  // Naming a saved job approves its current version, which is then shown to the user.
  const anew = (choices ?? []).flatMap((choice) => parseSavedJobEntry(choice.trim()) ?? []).map((name) => ({ name }));
  const policy = await client.policy.set({
    accepts,
    fullRights,
    only: choices,
    ...(anew.length === 0 ? {} : { anew }),
    asks,
    ...(flags.askAgain === true ? { answers: [] } : {}),
    wakes: flags.wake,
    cores: parseLimit(cores, (input) => parseIntegerOption('--cores', input, 1, 1_024)),
    memoryBytes: parseLimit(memory, sizeParser('--memory', sharedMemoryMin)),
    filesPerSecond: parseLimit(network, sizeParser('--network', filesPerSecondMin)),
    slots,
    ...(flags.when === undefined ? {} : { when: parseSharingTerms(flags.when) }),
  });
  if ((accepts ?? fullRights ?? choices ?? asks) !== undefined) await reportRunningForOthers(context);
  if (context.outJson('Policy', policy)) return exitCodes.done;
  context.note(await formatPolicy(context, policy));
  await noteIfInNoSwarm(context);
  if (flags.wake === true)
    context.note('Wake-on-LAN must also be enabled in this machine’s BIOS and operating system.');
  if (choices !== undefined || flags.from !== undefined)
    for (const line of describeAllowedSavedJobs(policy.saved ?? [], policy.only ?? [])) context.note(line);
  if (choices !== undefined) {
    for (const line of launcherWarnings(policy.saved ?? [])) context.note(line);
    warnAboutLaunchers(context, policy.only ?? []);
  }
  if ((accepts ?? fullRights ?? choices) !== undefined) await warnAboutSandbox(context, policy);
  if (policy.accepts.from === 'listed') await noteUnaccepted(context, fullRights ?? [], policy.accepts.members);
  if (keepsFrom && policy.accepts.from === 'nobody')
    context.note(`Also choose whose commands to run: skein accept commands --from everyone${machineFlag(context)}`);
  return exitCodes.done;
}

async function setManagement(context: CliContext, flags: object, management: boolean): Promise<number> {
  if (Object.keys(flags).length > 0)
    throw usage('“management” takes no options', 'Set those with: skein accept commands');
  const { client } = await context.node();
  const policy = await client.policy.set({ management });
  if (!context.outJson('Policy', policy))
    context.note(
      management
        ? 'Admins can now manage this machine from theirs, and so run commands on it. To see what they change: skein daemon changes. To withdraw it: skein refuse management'
        : 'This machine can be managed only here.',
    );
  await noteIfInNoSwarm(context);
  return exitCodes.done;
}

async function noteIfInNoSwarm(context: CliContext): Promise<void> {
  const { client } = await context.node();
  if (context.machine === undefined && (await client.swarm.overview()).view.swarm === null)
    context.note('This applies to the next swarm that this machine joins or creates.');
}

/** `skein accept` without arguments: shows the current policy and the jobs that await the owner's approval. */
async function showPolicy(context: CliContext): Promise<number> {
  const { client } = await context.node();
  const policy = await client.policy.get();
  const questions = policy.asks === true ? await client.policy.questions() : [];
  if (context.outJson('Policy', { ...policy, questions })) return exitCodes.done;
  context.out(await formatPolicy(context, policy));
  await noteIfInNoSwarm(context);
  for (const line of describeAllowedSavedJobs(policy.saved ?? [], policy.only ?? [])) context.out(line);
  for (const { name, yes } of policy.answers ?? []) context.out(`Always ${yes ? 'yes' : 'no'}: ${name}`);
  for (const question of questions) context.out(formatApprovalRequest(question));
  if (questions.length > 0)
    context.note('Run skein accept JOB or skein refuse JOB. Add --always to remember the answer.');
  else if (policy.asks === true) context.note('No jobs are waiting for approval.');
  return exitCodes.done;
}

export const formatApprovalRequest = ({ id, jobs, machine, command, tasks }: ConsentRequest): string =>
  `job ${id}${jobs.length === 1 ? '' : ` and ${jobs.length - 1} more`}: ${machine.name} wants to run ${formatCountOf(tasks, 'task')} here: ${command}`;

async function answerRequest(
  context: CliContext,
  { always, alwaysProgram }: AnswerFlags,
  input: string,
  yes: boolean,
): Promise<number> {
  if (context.machine !== undefined)
    throw usage('only the owner of a machine approves its jobs', `Run this on ${context.machine.name}.`);
  const job = parseIntegerOption('the job', input, 1, Number.MAX_SAFE_INTEGER) ?? 0;
  if (always === true && alwaysProgram === true)
    throw usage('--always and --always-program cannot be used together', 'Run the command once with each.');
  const about = always === true ? 'machine' : alwaysProgram === true ? 'program' : undefined;
  const { client } = await context.node();
  const policy = await client.policy.answer({ job, yes, always: about });
  if (context.outJson('Policy', policy)) return exitCodes.done;
  const undo = about === undefined ? '' : ' To be asked again: skein accept commands --ask-again';
  context.note(`${yes ? 'It may run here.' : 'It does not run here.'}${undo}`);
  const program = policy.answers?.findLast((each) => each.about === 'program')?.value;
  if (yes && about === 'program' && program !== undefined) {
    warnAboutLaunchers(context, [program]);
    await warnAboutSandbox(context, policy);
  }
  return exitCodes.done;
}

/** Warns about what an allow list of programs does not protect against. */
function warnAboutLaunchers(context: CliContext, programs: readonly string[]): void {
  const starters = programs.filter(isCommandLauncher);
  if (starters.length > 0)
    context.note(
      `${starters.join(' and ')} can start any other program, so anyone allowed to use ${starters.length === 1 ? 'it' : 'them'} can run anything on this machine.`,
    );
}

async function warnAboutSandbox(context: CliContext, { accepts, sandboxed }: Policy): Promise<void> {
  // The sandbox of another machine can be neither tested nor changed from here.
  if (accepts.from === 'nobody' || context.machine !== undefined) return;
  const { client } = await context.node();
  const state = await client.sandbox.get();
  const { flaw } = state;
  if (sandboxed) {
    if (flaw !== null) context.note(`The sandbox does not work, so other members’ tasks cannot run here. ${flaw}`);
    // An old pasta is no reason to interrupt a yes.
    const advice = state.networkFlaw === undefined ? [] : networkAdvice(await offerPasta(context, state));
    if (advice.length > 0) context.note(advice.join('\n'));
    return;
  }
  const remedy = flaw === null ? 'To prevent that: skein sandbox on' : `There is no sandbox here. ${flaw}`;
  context.note(`Other members’ tasks can read and write your files. ${remedy}`);
}

async function noteUnaccepted(
  context: CliContext,
  trusted: readonly string[],
  accepted: readonly string[],
): Promise<void> {
  const others = trusted.filter((id) => !accepted.includes(id));
  if (others.length === 0) return;
  const { client } = await context.node();
  context.note(`Commands from ${await formatMachines(client, others)} do not run here until you add them to --from.`);
}

/** Parses a resource limit; "all" gives null, meaning unlimited. */
const parseLimit = (input: string | undefined, read: (input: string) => number | undefined) =>
  input === undefined ? undefined : input.trim().toLowerCase() === 'all' ? null : read(input);

const sizeParser =
  (flag: string, least: number) =>
  (input: string): number => {
    const bytes = parseSizeArgument(input);
    if (bytes >= least) return bytes;
    throw usage(`${flag} cannot be “${input}”`, `Give at least ${toSizeOption(least)}, or “all”.`);
  };

const parseAllowList = (input: readonly string[]): string[] => {
  const choices = input.flatMap((each) => each.split(',')).filter((each) => each.trim() !== '');
  if (choices.length === 0)
    throw usage('--only needs at least one program', 'Name programs, such as --only ffmpeg, or --only any.');
  return choices.some((each) => each.trim().toLowerCase() === 'any') ? [] : choices;
};

async function resolveFullRights(client: SkeinClient, machines: readonly string[]): Promise<string[]> {
  if (machines.includes('everyone'))
    throw usage('full rights are for named machines', 'Name them, or turn the sandbox off for all: skein sandbox off');
  if (machines.includes('none')) return [];
  return Promise.all(machines.map((machine) => resolveMachineId(client, machine)));
}

async function resolveAccepts(client: SkeinClient, what: string, from: readonly string[]): Promise<Accepts> {
  if (what === 'nothing') return { from: 'nobody' };
  if (what !== 'commands')
    throw usage(
      what === '' ? '“commands” or “nothing” is required' : `“${what}” cannot be accepted`,
      'Use: skein accept commands --from everyone, or skein accept nothing',
    );
  if (from.length === 0)
    throw usage('--from is required', 'Use: skein accept commands --from everyone, or name machines after --from');
  if (from.includes('everyone')) return { from: 'everyone' };
  return { from: 'listed', members: await Promise.all(from.map((machine) => resolveMachineId(client, machine))) };
}
