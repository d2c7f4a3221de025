import { readFile } from 'node:fs/promises';
import type { Text } from '../../../../../shared/language/message.ts';
import { formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { holdsSecret } from '../../../common/secret-text.ts';
import type { Tasks } from '../plan/submission-plan.ts';

const jobFilesMax = 50;
const jobFileBytesMax = 65_536;

/** Warns of secrets that other members can read: in the command, or in a job file among the inputs. */
export async function secretWarnings(plan: Tasks): Promise<readonly Text[]> {
  const { argv, setup = '', webhook } = plan.job.submission;
  const files = webhook === undefined ? [] : await jobFilesContaining(webhook, plan);
  return [
    ...(holdsSecret([...argv, setup].join(' ')) ? [msg('jobFile.secretShared')] : []),
    ...(files.length > 0
      ? [msg('submit.sendingSecrets', { secrets: formatNameList(files), remedy: '.skeinignore' })]
      : []),
  ];
}

/**
 * The small YAML and JSON inputs that contain the text. The shortest paths are tried first, as a job file is usually
 * near the top.
 */
async function jobFilesContaining(text: string, { shared }: Tasks): Promise<readonly string[]> {
  const candidates = shared
    .filter((entry) => entry.type === 'file')
    .filter(({ path, bytes }) => /\.(ya?ml|json)$/.test(path) && bytes <= jobFileBytesMax)
    .sort((a, b) => a.path.length - b.path.length)
    .slice(0, jobFilesMax);
  const texts = await Promise.all(candidates.map(({ absolute }) => readFile(absolute, 'utf8').catch(() => '')));
  return candidates.filter((_, index) => texts[index]?.includes(text)).map(({ path }) => path);
}
