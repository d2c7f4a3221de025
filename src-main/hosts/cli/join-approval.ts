import type { SkeinClient } from '../../../shared/contract/client.ts';
import type { CliContext } from './cli-context.ts';
import { promptUser, canPrompt, isYes } from './prompt.ts';
import { exitCodes } from './exit-codes.ts';

/** A decision that needs no approval from the other machine returns sooner than this. */
const waitNoticeAfterMs = 700;

/**
 * Sends the user's decision on a join request to the node. When pairing with a nearby machine, an approval waits for
 * the other side's.
 */
export async function decideJoinRequest(context: CliContext, id: string, admit: boolean): Promise<number> {
  const { client } = await context.node();
  const { swarm, name = '' } = (await client.swarm.requests()).find((request) => request.id === id) ?? {};
  const waiting = setTimeout(
    () => context.note(`Waiting for approval on “${name}” too, in its window or with skein requests…`),
    waitNoticeAfterMs,
  );
  const { decided } = await client.swarm.decide({ id, admit }).finally(() => clearTimeout(waiting));
  if (context.outJson('Decision', { id, admit, decided })) return exitCodes.done;
  if (!admit) context.note('Request denied.');
  else if (swarm === undefined) context.note('Admitted.');
  else {
    context.note(`Joined the swarm “${swarm}”.`);
    await promptSharingPolicy(context, client, swarm);
  }
  return exitCodes.done;
}

/**
 * After joining, asks whether other members may run work on this machine. A non-interactive session gets a hint
 * instead.
 */
export async function promptSharingPolicy(context: CliContext, client: SkeinClient, swarm: string): Promise<void> {
  if (!canPrompt(context)) {
    context.note(
      'It runs nothing for others yet. Next: skein accept commands --from everyone, or skein accept nothing',
    );
    return;
  }
  const question = `Allow everyone in “${swarm}” to run commands on this machine with your permissions? [y/N] `;
  const from = isYes(await promptUser(context, question)) ? 'everyone' : 'nobody';
  await client.policy.set({ accepts: { from } });
  context.note(
    `${from === 'everyone' ? 'This machine now runs other members’ jobs.' : 'This machine runs only your own jobs.'} To change it: skein accept`,
  );
}
