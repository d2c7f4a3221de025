import type { Submission } from '../../../../shared/contract/submission.ts';
import { failureError } from '../../../../shared/domain/failure.ts';
import type { CliContext } from '../cli-context.ts';

/** Returns the original submission of one of this machine's jobs. Throws `not-found` if the node does not have it. */
export async function originalSubmission(context: CliContext, selector: string): Promise<Submission> {
  const { client } = await context.node();
  const { submission } = await client.tasks.asked({ selector });
  if (submission !== null) return submission;
  throw failureError(
    'not-found',
    `This machine does not have the original submission of job ${selector}.`,
    `Run this on the machine that submitted it, or see its command: skein show ${selector}`,
  );
}
