import type { Submission } from '../../../../shared/contract/submission.ts';
import { formatNameList } from '../../../../shared/domain/format-name-list.ts';
import { english } from '../../../../shared/language/message.ts';
import type { CliContext } from '../cli-context.ts';
import { canPrompt, askYesOrNo } from '../terminal/prompt.ts';

/** On a terminal, asks whether to download a program without which the job cannot run. Returns the submission to make. */
export async function offerDownload(context: CliContext, submission: Submission): Promise<Submission> {
  if ((submission.uses ?? submission.split) === undefined || submission.download === true || !canPrompt(context))
    return submission;
  const { client } = await context.node();
  // The submission itself reports what is wrong with it.
  const { offer } = await client.tasks.preview(submission).catch(() => ({ offer: undefined }));
  if (offer?.isRequired !== true) return submission;
  const machines = formatNameList(offer.machines.map(({ name }) => name));
  const size = `${Math.round(offer.bytes / 1_000_000)} MB`;
  const question = `${offer.name} is missing on ${english(machines)}. Get it from conda-forge (${size})?`;
  return (await askYesOrNo(context, question)) ? { ...submission, download: true } : submission;
}
