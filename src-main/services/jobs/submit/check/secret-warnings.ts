import { readFile } from 'node:fs/promises';
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
import { formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { holdsSecret } from '../../../common/secret-text.ts';
import type { SubmissionPlan } from '../plan/submission-plan.ts';

const jobFilesMax = 50;
const jobFileBytesMax = 65_536;

/** Warns of secrets that other members can read: in the command, or in a job file among the inputs. */
export async function withSecretWarnings(
  plan: SubmissionPlan,
  { argv, setup = '', webhook }: CheckedSubmission,
): Promise<SubmissionPlan> {
  const files = webhook === undefined ? [] : await jobFilesContaining(webhook, plan);
  return {
    ...plan,
    remarks: [
      ...(holdsSecret([...argv, setup].join(' ')) ? [msg('jobFile.secretShared')] : []),
      ...(files.length > 0
        ? [msg('submit.sendingSecrets', { secrets: formatNameList(files), remedy: '.skeinignore' })]
        : []),
      ...plan.remarks,
    ],
  };
}

/**
 * The small YAML and JSON inputs that contain the text. The shortest paths are tried first, as a job file is usually
 * near the top.
 */
async function jobFilesContaining(text: string, { shared }: SubmissionPlan): Promise<readonly string[]> {
  const candidates = shared
    .filter((entry) => entry.type === 'file')
    .filter(({ path, bytes }) => /\.(ya?ml|json)$/.test(path) && bytes <= jobFileBytesMax)
    .sort((a, b) => a.path.length - b.path.length)
    .slice(0, jobFilesMax);
  const texts = await Promise.all(candidates.map(({ absolute }) => readFile(absolute, 'utf8').catch(() => '')));
  return candidates.filter((_, index) => texts[index]?.includes(text)).map(({ path }) => path);
}
