import type { Command } from 'commander';
import type { Frame } from '../../../../shared/contract/common-schemas.ts';
import { taskTotalsOf } from '../../../../shared/contract/task-status.ts';
import { formatIecSize } from '../../../../shared/domain/byte-sizes.ts';
import type { DiskUsage } from '../../../../shared/contract/disk.ts';
import type { Overview } from '../../../../shared/contract/swarm.ts';
import { quoteShellArgument } from '../../../../shared/domain/shell-quote.ts';
import { warnIfStale, outViewJson, type CliContext } from '../cli-context.ts';
import { exitCodes } from '../exit-codes.ts';
import { formatFields } from '../terminal/format-table.ts';
import { pairingVerb } from './join-approval.ts';
import { followUntilInterrupted } from '../connection/reconnect.ts';
import type { ActionFactory } from '../command-action.ts';
import { formatApprovalRequest } from '../sharing/accept-command.ts';
import { formatCountOf, formatTimeSpan } from '../terminal/format.ts';

/** The most join or approval requests that the status shows; their own commands list the rest. */
const requestsMax = 3;

export function addStatusCommand(program: Command, run: ActionFactory): void {
  program
    .command('status')
    .description('show the status of this machine and the swarm')
    .option('-w, --watch', 'keep updating the status')
    .action(run((context, flags: { watch?: boolean }) => (flags.watch === true ? watch(context) : once(context))));
}

async function once(context: CliContext): Promise<number> {
  const { client } = await context.node();
  await print(context, await client.swarm.overview());
  return exitCodes.done;
}

async function watch(context: CliContext): Promise<number> {
  const redraw = context.world.stdout.isTTY === true && context.format === 'table';
  let before = '';
  await followUntilInterrupted(context, async (client, signal) => {
    for await (const frame of await client.swarm.watch(undefined, { signal })) {
      const lines = await statusLines(context, frame.view);
      const text = lines.join('\n');
      if (text === before && context.format !== 'json') continue;
      before = text;
      if (redraw) context.world.stdout.write('\u001B[H\u001B[2J');
      await print(context, frame);
    }
  });
  return exitCodes.interrupted;
}

async function print(context: CliContext, frame: Frame<Overview>): Promise<void> {
  if (outViewJson(context, 'Status', frame, frame.view)) return;
  warnIfStale(context, frame);
  for (const line of await statusLines(context, frame.view)) context.out(line);
}

/** Formats the status with one item per line. Unknown values are shown as “—”, never as 0. */
export async function statusLines(context: CliContext, view: Overview): Promise<string[]> {
  const { self, swarm, coordinator, quorum, members, log, tasks, locks, kept } = view;
  const now = context.world.wall();
  const tone = view.state === 'healthy' || view.state === 'alone' ? 'good' : 'warn';
  const [only] = quorum.voters.length === 1 && members.total > 1 ? quorum.voters : [];
  const reliance = only === undefined ? '' : `: the swarm relies on ${only.node.name}`;
  const counted = quorum.voters.some(({ lostVote }) => lostVote === true) ? 'can vote' : 'reachable';
  const rows: [string, string][] = [
    [
      'machine',
      `${self.name} (${self.role}), up ${formatTimeSpan(now - self.startedAt)}, skein ${view.version}. ${self.status.text}`,
    ],
    [
      'swarm',
      swarm === null
        ? view.removed === true
          ? 'removed: skein join LINK with a new invitation, or skein init NAME'
          : 'none yet: skein init NAME, or skein join LINK'
        : `${swarm.name} · ${context.paint(tone, view.state)}`,
    ],
    [
      'coordinator',
      coordinator === null
        ? '—'
        : `${coordinator.node.name} for ${formatTimeSpan(now - coordinator.since)}, ballot ${coordinator.ballot}`,
    ],
    [
      'voters',
      `${quorum.reachable} of ${quorum.voters.length} ${counted}, ${quorum.needed} needed, ${quorum.mayFail} may fail${reliance}`,
    ],
    ['members', `${members.reachable} of ${members.total} reachable`],
    ...(view.versions === null ? [] : [['versions', view.versions.words] as [string, string]]),
    ['log', `${log.committed} committed, ${log.applied} applied here`],
    ['tasks', `${formatUnfinished(taskTotalsOf(tasks))}, ${tasks.succeeded} succeeded, ${tasks.failed} failed`],
    [
      'slots',
      `${tasks.slotsUsed} of ${tasks.slotsTotal} in use${self.slots === 0 ? '' : `, ${self.running} of ${self.slots} here`}`,
    ],
    ...(view.rights === undefined ? [] : [['sandbox', formatRights(view.rights)] as [string, string]]),
    ...filesRows(view.filesOnDemand),
    ...(self.rests === undefined ? [] : [['for others', self.rests] as [string, string]]),
    ['locks', `${locks.held} held, ${formatCountOf(locks.waiting, 'waiter')}`],
    ...inboxRows(view.inbox),
    ['home', kept === null ? self.home : `${self.home}, files kept: ${formatDiskUsage(kept)}`],
  ];
  const painted = rows.map(([name, value]) => [context.paint('quiet', name), value]);
  const lines = await formatFields(painted, context.paint);
  for (const { id, name, os, words, caution, leaves, swarm: offered } of view.requests.slice(0, requestsMax))
    lines.push(
      context.paint(
        'warn',
        `“${name}” (${os}) ${offered === undefined ? 'asks to join' : `lets this machine into “${offered}”`}. Does its screen show: ${words.join(' ')}?`,
      ),
      ...(leaves === undefined ? [] : [`  ${leaves.notice}`]),
      `  skein approve ${id}, or skein deny ${id}${caution === undefined ? '' : `. ${caution}`}`,
    );
  if (view.requests.length > requestsMax) lines.push(`More machines ask to join: skein requests`);
  for (const question of (view.questions ?? []).slice(0, requestsMax))
    lines.push(
      context.paint('warn', `Waiting for your approval: ${formatApprovalRequest(question)}`),
      `  skein accept ${question.id}, or skein refuse ${question.id}`,
    );
  for (const { job, text, root, command } of (view.taskQuestions ?? []).slice(0, requestsMax))
    lines.push(
      context.paint('warn', `Job ${job} waits for your answer: ${text}`),
      `  skein answers, or in ${root}: ${command}`,
    );
  if (self.undecided)
    lines.push('May the others run work here? skein accept commands --from everyone, or skein accept nothing');
  if (view.message !== '') lines.push(context.paint('warn', view.message));
  if (kept !== null && kept.stays.length > 0)
    lines.push(context.paint('warn', `Cached files exceed the disk limit: ${kept.stays.join(' ')}`));
  for (const sentence of kept?.lostCopies ?? []) lines.push(context.paint('warn', sentence));
  for (const { id, name, reason } of view.stuckPlans ?? [])
    lines.push(
      context.paint('warn', `Plan ${id}${name === '' ? '' : ` (${name})`} cannot run: ${reason}`),
      `  skein plan show ${id}`,
    );
  if (view.insight !== '') lines.push(view.insight);
  const near = view.nearby.filter((machine) => swarm !== null || machine.swarm !== null);
  const [first] = near;
  if (first !== undefined && view.requests.length === 0)
    lines.push(
      `Nearby: ${near.map((one) => (one.swarm === null ? one.name : `${one.name}, in “${one.swarm}”`)).join('; ')}. Next: skein ${pairingVerb(swarm !== null, first)} ${quoteShellArgument(first.name)}`,
    );
  return lines;
}

function formatRights({ sandboxed, fullRights }: NonNullable<Overview['rights']>): string {
  if (!sandboxed) return 'off: other members’ tasks can read and change your files';
  return fullRights.length === 0 ? 'on' : `on, but full rights for ${fullRights.map(({ name }) => name).join(', ')}`;
}

function filesRows(onDemand: Overview['filesOnDemand']): [string, string][] {
  if (onDemand === undefined) return [];
  const { isOn, reason = '', remedy = '' } = onDemand;
  return [['task files', isOn ? 'fetched on demand' : `sent ahead. ${reason} ${remedy}`.trim()]];
}

const inboxRows = ([first, ...others]: readonly string[]): [string, string][] =>
  first === undefined
    ? []
    : [['inbox', `${first}${others.length === 0 ? '' : `, and ${others.length} more`}: skein inbox`]];

const formatDiskUsage = ({ bytes, limitBytes }: DiskUsage): string =>
  `${formatIecSize(bytes)} of at most ${formatIecSize(limitBytes)}`;

const formatUnfinished = ({ running, waiting, delivering }: ReturnType<typeof taskTotalsOf>): string =>
  `${running} running, ${waiting} waiting${delivering === 0 ? '' : `, ${delivering} delivering`}`;
