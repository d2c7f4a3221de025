import type { Command } from 'commander';
import { formatApproximateDuration } from '../../../../shared/domain/approximate-duration.ts';
import { isPlanNumber } from '../../../../shared/domain/plan-number.ts';
import { describePlanTrigger } from '../../../../shared/domain/plan.ts';
import { english } from '../../../../shared/language/message.ts';
import type { CliContext } from '../cli-context.ts';
import type { ActionFactory } from '../command-action.ts';
import { exitCodes } from '../exit-codes.ts';

export function addExplainCommand(program: Command, run: ActionFactory): void {
  program
    .command('explain')
    .argument('<id>', 'job or task id, or the name of a step from skein plans')
    .description('explain why a job is waiting or where it ran')
    .action(run((context, _flags, id: string) => explain(context, id)));
}

async function explain(context: CliContext, selector: string): Promise<number> {
  const { client } = await context.node();
  if (isPlanNumber(selector) || !/^(last|\d+)(\.|$)/.test(selector)) {
    const { plan } = await client.plans.show({ selector });
    const [run] = plan.runs;
    const sentence = plan.step?.waits || run?.reason || `It runs ${english(describePlanTrigger(plan.when))}.`;
    if (!context.outJson('Explanation', { selector, sentence, machines: [], history: [] })) context.out(sentence);
    return exitCodes.done;
  }
  const explanation = await client.tasks.explain({ selector });
  if (context.outJson('Explanation', { selector, ...explanation })) return exitCodes.done;
  context.out(explanation.sentence);
  const isTimed = explanation.machines.some(({ doneInMs }) => doneInMs !== undefined);
  const isFar = explanation.machines.some(({ distance }) => distance !== undefined);
  const rows = explanation.machines.map(({ node, verdict, eligible, doneInMs, distance }) => [
    context.paint(eligible ? 'good' : 'quiet', `${eligible ? '✓' : '✗'} ${node.name}`),
    ...(isTimed ? [doneInMs === undefined ? '' : formatApproximateDuration(doneInMs)] : []),
    ...(isFar ? [distance?.toFixed(3) ?? ''] : []),
    verdict,
  ]);
  await context.table(
    ['MACHINE', ...(isTimed ? ['DONE IN'] : []), ...(isFar ? ['DISTANCE'] : []), 'VERDICT'],
    english(rows),
  );
  for (const line of explanation.history) context.out(`· ${line}`);
  return exitCodes.done;
}
