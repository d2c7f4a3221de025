import type { SkeinClient } from '../../../../shared/contract/client.ts';
import type { CliContext } from '../cli-context.ts';
import { canPrompt, askYesOrNo } from '../terminal/prompt.ts';
import { exitCodes } from '../exit-codes.ts';
import type { NearbyMachine, PairingRequest } from '../../../../shared/contract/swarm.ts';
import { formatMachines, formatPolicy } from '../sharing/format-policy.ts';
import { formatAllowlist } from '../../../../shared/domain/accept-limits.ts';
import { notePausedPlans } from '../plans/kept-plans.ts';

/** A decision that needs no approval from the other machine returns sooner than this. */
const waitNoticeAfterMs = 700;

interface Approval {
  readonly asAdmin?: boolean;
  readonly fullRights?: boolean;
  readonly force?: boolean | undefined;
}

/**
 * Sends the user's decision on a join request to the node. An approval waits until the machine has joined.
 */
export async function decideJoinRequest(
  context: CliContext,
  id: string,
  admit: boolean,
  { asAdmin = false, fullRights = false, force = false }: Approval = {},
): Promise<number> {
  const { client } = await context.node();
  const { swarm, hasLink, name = '' } = (await client.swarm.requests()).find((request) => request.id === id) ?? {};
  const awaited =
    hasLink === true ? `“${name}” to join` : `approval on “${name}” too, in its window or with skein requests`;
  const waiting = setTimeout(() => context.note(`Waiting for ${awaited}…`), waitNoticeAfterMs);
  const { decided } = await client.swarm
    .decide({ id, admit, ...(asAdmin && { asAdmin }), ...(fullRights && { fullRights }), ...(force && { force }) })
    .finally(() => clearTimeout(waiting));
  if (context.outJson('Decision', { id, admit, decided })) return exitCodes.done;
  if (!admit) context.note('Request denied.');
  else if (swarm === undefined) context.note(asAdmin ? 'Admitted as an admin.' : 'Admitted.');
  else {
    context.note(`Joined the swarm “${swarm}”.`);
    await notePausedPlans(context, client);
    await promptSharingPolicy(context, client, swarm);
  }
  return exitCodes.done;
}

/**
 * After joining, asks whether other members may run work on this machine. A non-interactive session gets a hint
 * instead, and an owner who has answered before joining is reminded of the answer.
 */
export async function promptSharingPolicy(context: CliContext, client: SkeinClient, swarm: string): Promise<void> {
  const policy = await client.policy.get();
  if (policy.accepts.from !== 'nobody')
    return context.note(
      `${await formatPolicy(context, policy)} You allowed this before joining. To withdraw it: skein accept nothing`,
    );
  if (policy.management) context.note('Admins may manage this machine, as you allowed before joining.');
  if (!canPrompt(context)) {
    context.note(
      'It runs nothing for others yet. Next: skein accept commands --from everyone, or skein accept nothing',
    );
    return;
  }
  const how = await describeRights(client, policy.fullRights);
  const question = `Allow everyone in “${swarm}” to run commands on this machine${how}?`;
  const from = (await askYesOrNo(context, question)) ? 'everyone' : 'nobody';
  const management =
    policy.management ||
    (await askYesOrNo(
      context,
      'Let the swarm’s admins manage this machine from theirs? They can then run commands on it.',
    ));
  const { only = [] } = await client.policy.set({ accepts: { from }, management });
  if (from === 'everyone' && only.length > 0)
    context.note(`Your restriction still applies. Only: ${formatAllowlist(only)}.`);
  context.note(
    `${from === 'everyone' ? 'This machine now runs other members’ jobs.' : 'This machine runs only your own jobs.'} To change it: skein accept`,
  );
}

async function describeRights(client: SkeinClient, fullRights: readonly string[]): Promise<string> {
  if (!(await client.sandbox.get()).on) return ' with your permissions';
  if (fullRights.length === 0) return ', in a sandbox that hides your files';
  return `, ${await formatMachines(client, fullRights)} with your permissions and the others in a sandbox`;
}

/** The command that pairs with a nearby machine. Of two that are each alone, either may invite the other. */
export const pairingVerb = (isMember: boolean, { swarm, alone }: NearbyMachine): string =>
  isMember && (swarm === null || alone === true) ? 'invite' : 'join';

/** Asks a user who has just approved a request on a terminal what a machine of their own may do. */
export async function promptOwnMachine(context: CliContext, { name, role, swarm }: PairingRequest): Promise<Approval> {
  const { client } = await context.node();
  const offerFullRights = async (question: string): Promise<boolean> =>
    (await client.sandbox.get()).on &&
    askYesOrNo(context, `${question} Its tasks then run outside the sandbox, and can use your files.`);

  if (swarm !== undefined)
    return { fullRights: await offerFullRights(`Is “${name}” your own, and may it have full rights here?`) };
  if (role !== 'worker') return {};
  const asAdmin = await askYesOrNo(
    context,
    `Is “${name}” your own, and may it be an admin too? It can then take over if this machine is lost.`,
  );
  return { asAdmin, fullRights: asAdmin && (await offerFullRights('Give it full rights here?')) };
}
