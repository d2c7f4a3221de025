/** Tells the user about the schedules and watched folders that a machine takes from one swarm into the next. */
import type { SkeinClient } from '../../../../shared/contract/client.ts';
import { formatNameList } from '../../../../shared/domain/format-name-list.ts';
import { english } from '../../../../shared/language/message.ts';
import type { CliContext } from '../cli-context.ts';

/** Empty if there are none. Failing to list them must not fail joining or leaving. */
export async function keptPlanNames(client: SkeinClient): Promise<string> {
  const plans = (await client.plans.list().catch(() => null))?.view.plans ?? [];
  const kept = plans.filter(({ step, state }) => step === undefined && state !== 'over');
  return english(formatNameList(kept.map(({ id, name }) => name || `plan ${id}`)));
}

export async function notePausedPlans(context: CliContext, client: SkeinClient): Promise<void> {
  const names = await keptPlanNames(client);
  if (names !== '')
    context.note(
      `Paused, since they would send files to this swarm: ${names}. Next: skein plans, skein plan resume PLAN`,
    );
}
