import type { Job } from '../../../../shared/contract/job-views.ts';
import { subjectLabel } from '../../../../shared/contract/subjects.ts';
import type { CliContext } from '../cli-context.ts';
import { canPrompt, promptUser } from '../terminal/prompt.ts';

/**
 * Asks on a terminal whether the new ignored results that a job has held back are wanted. Returns whether the job is finished
 * now: they are here, or the user has answered that such files stay on their machine.
 */
export async function offerHeldResults(context: CliContext, { id, delivery }: Job): Promise<boolean> {
  if (delivery?.heldPatterns === undefined || !canPrompt(context)) return false;
  const subjects = delivery.heldPatterns.map((pattern) => ({ type: 'pattern', ...pattern }) as const);
  const names = subjects.map(subjectLabel).join(', ');
  const answer = await promptUser(context, `Bring ${names} here? With “n”, such files stay there from now on. [y/n] `);
  const { client } = await context.node();
  if (/^y(es)?$/i.test(answer)) return (await client.results.apply({ selector: String(id) })).leftCount === 0;
  if (!/^no?$/i.test(answer)) return false;
  const answers = subjects.map((subject) => ({ subject, travels: false }));
  await client.files.storeAnswers({ folder: delivery.folder, answers });
  return true;
}
