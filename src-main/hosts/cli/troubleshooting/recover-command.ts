import type { Command } from 'commander';
import type { SkeinClient } from '../../../../shared/contract/client.ts';
import { quoteShellCommand } from '../../../../shared/domain/shell-quote.ts';
import type { CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { promptUser, canPrompt, requireTerminal, askYesOrNo, confirmChange } from '../terminal/prompt.ts';
import { parseDuration } from '../../../../shared/domain/duration.ts';
import { exitCodes } from '../exit-codes.ts';
import { describePendingRecovery, waitForEpoch, type OpenedEpoch } from './wait-for-recovery.ts';
import { formatTimeSpan, formatCountOf } from '../terminal/format.ts';

interface RecoverFlags {
  readonly abandon?: readonly string[];
  readonly yes?: boolean;
  readonly wait: boolean;
  readonly timeout: string;
}

interface ReviewFlags {
  readonly done?: boolean;
}

type RecoveryPlan = Awaited<ReturnType<SkeinClient['swarm']['recoverPlan']>>;

/**
 * Adds `skein recover`, which forces a new quorum after a majority of voters is lost and reviews the requests that were
 * dropped.
 */
export function addRecoverCommand(program: Command, run: ActionFactory): void {
  const recover = program
    .command('recover')
    .description(
      'make a swarm work again after it has permanently lost the majority of its voters, the machines that confirm changes (admins only). Changes that only the lost machines had are dropped',
    )
    .summary('restore a swarm that has lost its majority')
    .option('--abandon <name...>', 'voters to give up on; without this flag, only show what would happen')
    .option('-y, --yes', 'do not ask for confirmation')
    .option('--no-wait', 'fail immediately (exit code 6) if a second admin must confirm')
    .option('--timeout <duration>', 'maximum time to wait for a second admin', '10m')
    .action(run((context, flags: RecoverFlags) => recoverSwarm(context, flags)));
  recover
    .command('object')
    .alias('withdraw')
    .description('block another admin’s recovery request, or withdraw your own')
    .action(run(objectToRecovery));
  recover
    .command('new-swarm')
    .argument('<name>', 'name of the new swarm')
    .description(
      'if no admin is left: leave the swarm and create a new one. This machine keeps its schedules, saved jobs and result files, but loses the job list, values, queues and locks',
    )
    .summary('leave and create a new swarm, if no admin is left')
    .option('--force', 'discard unfinished jobs and results that have not been copied back')
    .action(
      run((context, flags: { force?: boolean }, name: string) =>
        startOver(context, name, { ...recover.opts<RecoverFlags>(), ...flags }),
      ),
    );
  recover
    .command('review')
    .description('list this machine’s requests that were dropped by a recovery')
    .option('--done', 'mark them all as reviewed and delete them')
    .action(run((context, flags: ReviewFlags) => review(context, flags)));
}

async function recoverSwarm(context: CliContext, flags: RecoverFlags): Promise<number> {
  const timeoutMs = parseDuration(flags.timeout, '--timeout');
  const { client } = await context.node();
  const plan = await client.swarm.recoverPlan();
  const names = flags.abandon ?? [];
  if (names.length > 0) {
    if (flags.yes === true || (await confirmByNames(context, plan)))
      return executeRecovery(context, names, flags.wait ? timeoutMs : 0);
    context.note('Nothing was changed.');
    return exitCodes.interrupted;
  }
  if (context.outJson('RecoveryPlan', plan)) return exitCodeForPlan(plan);
  await showPlan(context, plan);
  const asked = plan.obstacle === null ? plan.orders.find(({ mayConfirm }) => mayConfirm) : undefined;
  if (asked === undefined || !canPrompt(context)) return exitCodeForPlan(plan);
  const question = 'Confirm the recovery so that the swarm continues now?';
  if (await askYesOrNo(context, question))
    return executeRecovery(
      context,
      asked.abandon.map(({ id }) => id),
      timeoutMs,
    );
  context.note('Nothing was changed. To block the recovery: skein recover object');
  return exitCodes.interrupted;
}

const exitCodeForPlan = ({ obstacle }: RecoveryPlan): number =>
  obstacle === null ? exitCodes.done : exitCodes.preconditionFailed;

/**
 * Signs the recovery order and, if a second admin's signature is needed, waits up to `timeoutMs` for it (0 does not
 * wait).
 */
async function executeRecovery(context: CliContext, abandon: readonly string[], timeoutMs: number): Promise<number> {
  const { client } = await context.node();
  const { opened, order } = await client.swarm.recover({ abandon: [...abandon] });
  if (opened !== null) return reportRecovered(context, opened);
  const lacks = describePendingRecovery(order);
  if (timeoutMs === 0) {
    if (!context.outJson('RecoveryOrder', order)) for (const line of lacks) context.note(line);
    return exitCodes.preconditionFailed;
  }
  context.note('This machine has signed. Nothing has changed yet.');
  for (const line of lacks) context.note(line);
  context.note(
    `Waiting up to ${formatTimeSpan(timeoutMs)}. Ctrl+C stops waiting; “skein recover object” withdraws the request.`,
  );
  const ending = await waitForEpoch(context, order, timeoutMs);
  if (ending.type === 'opened') return reportRecovered(context, ending.opened);
  context.outJson('RecoveryOrder', order);
  if (ending.type === 'over') {
    context.note(ending.why);
    return exitCodes.preconditionFailed;
  }
  context.note('The recovery is still waiting for confirmation. Check it with: skein recover');
  return ending.type === 'timed-out' ? exitCodes.timedOut : exitCodes.interrupted;
}

function reportRecovered(context: CliContext, opened: OpenedEpoch): number {
  if (context.outJson('Recovery', opened)) return exitCodes.done;
  context.note(
    `The swarm continues in epoch ${opened.epoch}, from entry ${opened.from}. Voters: ${nameList(opened.voters)}.`,
  );
  context.note(
    'A machine that returns adopts this log. To see entries that only it had, run on that machine: skein recover review',
  );
  return exitCodes.done;
}

async function showPlan(context: CliContext, plan: RecoveryPlan): Promise<void> {
  const rows = plan.survivors.map((machine) => [
    machine.node.name,
    String(machine.epoch),
    String(machine.config),
    String(machine.committed),
    String(machine.votedThrough),
  ]);
  const headers = ['CAN BE REACHED', 'EPOCH', 'CONFIG', 'ENTRIES', 'VOTED THROUGH'];
  await context.table(headers, rows);
  for (const order of plan.orders) {
    context.note(`${order.by.name} asks ${formatPurpose(order.abandon)}.`);
    for (const line of order.mayConfirm ? [] : describePendingRecovery(order)) context.note(line);
  }
  if (plan.obstacle !== null) {
    context.note(plan.obstacle);
    return;
  }
  const { removed = [] } = plan;
  const offline = plan.abandon.filter(({ id }) => !removed.some((voter) => voter.id === id));
  if (removed.length > 0) context.note(`Voters that no longer belong to the swarm: ${nameList(removed)}.`);
  if (offline.length > 0)
    context.note(
      `Voters that cannot be reached: ${nameList(offline)}. Turn them on if you can; ${removed.length > 0 ? 'they may have later changes' : 'then no recovery is needed'}.`,
    );
  if (renewedOf(plan).length > 0)
    context.note(
      `These voters lost their disk or were restored from a backup: ${nameList(renewedOf(plan))}. They are online and will vote again.`,
    );
  context.note(plan.warning);
  const names = quoteShellCommand(machinesToConfirm(plan).map(({ name }) => name));
  const command = `skein recover --abandon ${names}`;
  const condition =
    offline.length > 0
      ? 'If they are gone for good'
      : renewedOf(plan).length > 0
        ? 'If the original disks cannot be restored'
        : 'To continue without them';
  const asked = plan.orders.find(({ waitMs }) => waitMs !== null);
  if (asked === undefined) {
    if (plan.aloneAfterMs > 0) {
      const others = plan.otherAdmins.map(({ node, reachable }) =>
        reachable ? node.name : `${node.name}, currently offline`,
      );
      const second = others.length === 0 ? 'and no other is left' : `the other on ${others.join(' or ')}`;
      context.note(
        `This needs two admins, ${second}; or one admin and a wait of ${formatTimeSpan(plan.aloneAfterMs)}.`,
      );
    }
    context.note(`${condition}: ${command}`);
  } else {
    if (asked.mayConfirm) context.note(`${condition}, confirm it: ${command}`);
    else if (asked.waitMs === 0) context.note(`${condition}, carry it out: ${command}`);
    if (asked.mayObject) context.note('To block the recovery: skein recover object');
  }
}

const formatPurpose = (abandon: RecoveryPlan['abandon']): string =>
  abandon.length === 0 ? 'for a new quorum with the current disks' : `to continue without ${nameList(abandon)}`;

const renewedOf = ({ renewed = [] }: RecoveryPlan): RecoveryPlan['abandon'] => renewed;

/** The machines whose names the user must type to show that the consequences are understood. */
const machinesToConfirm = (plan: RecoveryPlan): RecoveryPlan['abandon'] => [...plan.abandon, ...renewedOf(plan)];

const nameList = (nodes: readonly { readonly name: string }[]): string => nodes.map(({ name }) => name).join(', ');

/** Asks the user to retype the machines' names. Scripts pass `--yes` instead. */
async function confirmByNames(context: CliContext, plan: RecoveryPlan): Promise<boolean> {
  requireTerminal(context, 'In a script, use --yes with --abandon NAME….');
  context.note(plan.warning);
  const expected = machinesToConfirm(plan)
    .map(({ name }) => name)
    .join(' ');
  const input = await promptUser(context, `Type the names of the machines to give up (${expected}): `);
  return input.split(/\s+/).sort().join(' ') === expected.split(/\s+/).sort().join(' ');
}

async function startOver(context: CliContext, name: string, { yes = false, force = false }): Promise<number> {
  const { client } = await context.node();
  const question = `Leave this swarm and create “${name}”? Its list of jobs, values, queues and locks stay behind, and files kept here for other machines may be lost.`;
  if (!yes && !(await confirmChange(context, question))) return exitCodes.interrupted;
  const swarm = await client.swarm.startOver({ name, force });
  if (context.outJson('Swarm', swarm)) return exitCodes.done;
  context.note(
    `Created “${name}” with ${formatCountOf(swarm.schedules, 'schedule')} and ${formatCountOf(swarm.savedJobs, 'saved job')}. Results stay in their folders.`,
  );
  context.note('Next, on each other machine: skein leave, then skein join');
  context.note(
    'Permissions ended with the old swarm. On each machine, this one too: skein accept commands --from everyone',
  );
  return exitCodes.done;
}

async function objectToRecovery(context: CliContext): Promise<number> {
  const { client } = await context.node();
  const { objected } = await client.swarm.recoverObject();
  if (context.outJson('RecoveryObjection', { objected })) return exitCodes.done;
  context.note(
    objected === 0
      ? 'Nobody has asked for a new quorum.'
      : 'The recovery is cancelled. A new quorum now needs a new request.',
  );
  return exitCodes.done;
}

async function review(context: CliContext, flags: ReviewFlags): Promise<number> {
  const { client } = await context.node();
  const { items } = await client.swarm.recoverReview({ done: flags.done === true });
  if (context.outJson('RecoveryReview', { items })) return exitCodes.done;
  if (items.length === 0) context.note('Nothing to review.');
  const rows = items.map(({ epoch, by, what }) => [String(epoch), by.name, what]);
  await context.table(['EPOCH', 'FROM', 'WHAT'], rows);
  if (flags.done === true) context.note('The reviewed requests were deleted.');
  else if (items.length > 0)
    context.note(
      'None of these requests took effect. Repeat those you still need, then run: skein recover review --done',
    );
  return exitCodes.done;
}
