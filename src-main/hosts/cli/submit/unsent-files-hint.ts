import { posix } from 'node:path';
import { type Submission, projectOf } from '../../../../shared/contract/submission.ts';
import { quoteShellArgument } from '../../../../shared/domain/shell-quote.ts';
import type { CliContext } from '../cli-context.ts';
import type { Submitted } from './submit-job.ts';

const tailBytes = 16_384;
const saysMissing =
  /no such|not found|not exist|cannot|can't|could ?n.t|unable|no rule|no module|missing|ENOENT|failed to|not a git|there is no/i;

/** After a command in a project has failed, names the ignored files that its errors mention. */
export async function hintAtUnsentFiles(
  context: CliContext,
  { job, unsent = [] }: Submitted,
  submission: Submission,
): Promise<void> {
  if (unsent.length === 0) return;
  const { client } = await context.node();
  const [task] = (await client.tasks.show({ selector: String(job), failedFirst: true, limit: 1 })).view.tasks;
  if (task?.state !== 'failed') return;
  const tailOf = async (stream: 'stdout' | 'stderr'): Promise<string> => {
    const read = (offset: number) => client.tasks.readLog({ selector: `${job}.${task.index}`, stream, offset });
    const { totalBytes, text } = await read(0);
    return totalBytes > tailBytes ? (await read(totalBytes - tailBytes)).text : text;
  };
  const output = [task.reason, ...(await Promise.all([tailOf('stdout'), tailOf('stderr')]).catch(() => []))].join('\n');
  const errors = output.split('\n').filter((line) => saysMissing.test(line));
  const words = new Set(errors.flatMap((line) => line.split(/[\s/\\'"`‘’“”:,;()<>[\]]+|\.$/)));
  if (output.includes('not a git repository')) words.add('.git');
  const isMentioned = ({ base, name, ext }: { base: string; name: string; ext: string }): boolean =>
    words.has(base) ||
    (/^\.(py|[jt]s)$/.test(ext) && words.has(name)) ||
    (base.includes(' ') && errors.some((line) => line.includes(base)));
  for (const path of unsent.filter((each) => isMentioned(posix.parse(each))).slice(0, 3)) {
    const typed = quoteShellArgument(posix.relative(`/${projectOf(submission)?.workdir ?? ''}`, `/${path}`));
    context.note(`skein: ${typed} was not sent. If the command needs it, add: --input ${typed}`);
  }
}
