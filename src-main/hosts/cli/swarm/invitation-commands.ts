import type { Command } from 'commander';
import { failureOf, type SkeinClient } from '../../../../shared/contract/client.ts';
import { invitationMachinesMax, type Invitation } from '../../../../shared/contract/swarm.ts';
import { isLoopbackOnly } from '../../../../shared/domain/address.ts';
import { roles } from '../../../../shared/domain/member.ts';
import { english } from '../../../../shared/language/message.ts';
import type { CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { parseChoice } from '../arguments/option-values.ts';
import { canPrompt, askYesOrNo } from '../terminal/prompt.ts';
import { parseDuration } from '../../../../shared/domain/duration.ts';
import { decideJoinRequest, promptOwnMachine } from './join-approval.ts';
import { exitCodes } from '../exit-codes.ts';
import { parseIntegerOption } from '../../../../shared/domain/parse-integer.ts';
import { formatTimeSpan } from '../terminal/format.ts';

const requestPollMs = 500;

/** Adds the commands that invite machines and approve or deny their join requests. */
export function addInvitationCommands(program: Command, run: ActionFactory): void {
  program
    .command('invite')
    .argument('[machine]', 'name or address of a nearby machine to invite without a link (see skein nearby)')
    .description('create an invitation and print its link, or invite a nearby machine')
    .summary('invite a machine to the swarm')
    .option(
      '--role <role>',
      'role of the new machine: an observer only watches, a submitter also submits jobs, a worker (default) also runs tasks, and an admin also invites and removes machines',
    )
    .option('--machines <n>', 'how many machines can use the invitation (default: 1)')
    .option('--ttl <duration>', 'how long the invitation is valid (default: 10m)')
    .option('-y, --yes', 'admit anyone who has the link, without asking')
    .option('--qr', 'also show the link as a QR code')
    .action(
      run((context, flags: InviteFlags, machine?: string) =>
        machine === undefined ? invite(context, flags) : inviteNearby(context, machine),
      ),
    );
  program.command('invitations').description('list this machine’s open invitations').action(run(invitations));
  program
    .command('uninvite')
    .argument('<id>', 'invitation id, from skein invitations')
    .description('revoke an invitation')
    .action(run((context, _flags, id: string) => uninvite(context, id)));
  program.command('requests').description('list pending join requests').action(run(requests));
  const answer = (verb: string): Command =>
    program.command(verb).argument('<id>', 'request id, from skein requests').description(`${verb} a join request`);
  answer('approve')
    .option(
      '--force',
      'if the request invites this machine into another swarm: join it, and leave the current swarm with its jobs, values and queues',
    )
    .action(
      run((context, { force }: { force?: boolean }, id: string) => decideJoinRequest(context, id, true, { force })),
    );
  answer('deny').action(run((context, _flags, id: string) => decideJoinRequest(context, id, false)));
}

async function inviteNearby(context: CliContext, machine: string): Promise<number> {
  const { client } = await context.node();
  const { pairWithNearby: meetNearby } = await import('./nearby-command.ts');
  return meetNearby(context, client, machine, false);
}

interface InviteFlags {
  readonly role?: string;
  readonly machines?: string;
  readonly ttl?: string;
  readonly yes?: boolean;
  readonly qr?: boolean;
}

async function invite(context: CliContext, flags: InviteFlags): Promise<number> {
  const role = parseChoice('--role', flags.role ?? 'worker', roles);
  const machines = parseIntegerOption('--machines', flags.machines, 1, invitationMachinesMax) ?? 1;
  const ttlMs = parseDuration(flags.ttl ?? '10m', '--ttl');
  const { client } = await context.node();
  const invitation = await client.swarm.invite({ role, ttlMs, autoApprove: flags.yes === true, machines });
  if (!context.outJson('Invitation', invitation)) context.out(invitation.link);
  if (flags.qr === true) {
    const { renderQrCode: codeLines } = await import('./qr-code.ts');
    for (const line of codeLines(invitation.link)) context.note(context.paint('paper', line));
  }
  const whom = isForMany(invitation) ? `${invitation.machines} machines` : 'one machine';
  context.note(`For ${whom}, as ${role}, for ${formatTimeSpan(ttlMs)}. There: skein join LINK`);
  if (isForMany(invitation))
    context.note(`To see its use: skein invitations. To revoke it: skein uninvite ${invitation.id}`);
  if (isLoopbackOnly(invitation.addresses))
    context.note('The link only works on this machine, which is offline or listens only on localhost.');
  if (flags.yes === true) return exitCodes.done;
  if (canPrompt(context) && context.format === 'table') return askUntilDecided(context, client, invitation);
  context.note('When it asks: skein requests, then skein approve ID or skein deny ID');
  return exitCodes.done;
}

const isForMany = ({ machines }: Invitation): boolean => machines > 1;

/**
 * Shows each joining machine's verification words and prompts for approval, until the invitation is used up or expires.
 * Ctrl+C leaves the invitation valid.
 */
async function askUntilDecided(context: CliContext, client: SkeinClient, invitation: Invitation): Promise<number> {
  const many = isForMany(invitation);
  context.note(`Waiting for ${many ? 'them' : 'it'} to ask…`);
  let decided = 0;
  while (context.world.wall() < invitation.expiresAt) {
    const request = (await client.swarm.requests()).find(({ swarm, agreed }) => swarm === undefined && !agreed);
    if (request === undefined) {
      if (many && !(await hasUsesLeft(client, invitation))) return exitCodes.done;
      await new Promise((resolve) => setTimeout(resolve, requestPollMs));
      continue;
    }
    if (request.caution !== undefined) context.note(request.caution);
    const question = `“${request.name}” (${request.os}) asks to join as ${request.role}. Its screen shows: ${request.words.join(' ')}. Admit it?`;
    const admit = await askYesOrNo(context, question);
    const approval = admit ? await promptOwnMachine(context, request) : {};
    if (!many) return decideJoinRequest(context, request.id, admit, approval);
    try {
      await decideJoinRequest(context, request.id, admit, approval);
      decided += 1;
    } catch (error) {
      const { code, message } = failureOf(error);
      if (code !== 'not-found' && code !== 'peer-unreachable') throw error;
      context.note(english(message));
    }
  }
  if (decided > 0) return exitCodes.done;
  context.note('No machine asked to join in time. Create another invitation: skein invite');
  return exitCodes.timedOut;
}

/** Returns false once the invitation is used up or withdrawn. */
async function hasUsesLeft(client: SkeinClient, { id }: Invitation): Promise<boolean> {
  const open = (await client.swarm.invitations()).find((invitation) => invitation.id === id);
  return open !== undefined && open.used < open.machines;
}

async function invitations(context: CliContext): Promise<number> {
  const { client } = await context.node();
  const items = await client.swarm.invitations();
  if (context.outJson('InvitationList', { items })) return exitCodes.done;
  if (context.format === 'name') {
    for (const { id } of items) context.out(id);
    return exitCodes.done;
  }
  if (items.length === 0) context.note('This machine has no open invitations.');
  const now = context.world.wall();
  const rows = items.map(({ id, role, used, machines, expiresAt }) => [
    id,
    role,
    `${used} of ${machines}`,
    formatTimeSpan(expiresAt - now),
  ]);
  await context.table(['ID', 'ROLE', 'USED', 'ENDS IN'], rows);
  return exitCodes.done;
}

async function uninvite(context: CliContext, id: string): Promise<number> {
  const { client } = await context.node();
  const { withdrawn } = await client.swarm.uninvite({ id });
  if (!context.outJson('Uninvited', { id, withdrawn })) context.note('Invitation revoked.');
  return exitCodes.done;
}

async function requests(context: CliContext): Promise<number> {
  const { client } = await context.node();
  const waiting = await client.swarm.requests();
  if (context.outJson('RequestList', { items: waiting })) return exitCodes.done;
  if (context.format === 'name') {
    for (const { id } of waiting) context.out(id);
    return exitCodes.done;
  }
  if (waiting.length === 0) context.note('No pending join requests.');
  const rows = waiting.map(({ id, name, os, role, words, swarm }) => [
    id,
    name,
    os,
    swarm === undefined ? `joins as ${role}` : `lets this one into “${swarm}”`,
    words.join(' '),
  ]);
  await context.table(['ID', 'NAME', 'SYSTEM', 'WHAT', 'WORDS'], rows);
  for (const { name, caution, leaves } of waiting)
    for (const warning of [caution, leaves?.notice]) if (warning !== undefined) context.note(`${name}: ${warning}`);
  return exitCodes.done;
}
