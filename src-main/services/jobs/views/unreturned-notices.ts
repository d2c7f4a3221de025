import type { JobDetail } from '../../../../shared/contract/job-views.ts';
import { returnsFiles } from '../../../../shared/domain/created-files.ts';
import { quoteShellArgument } from '../../../../shared/domain/shell-quote.ts';
import type { Text, Unrendered } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { Job } from '../../../core/tasks/job.ts';

/** Says where the files are that a command in a project wrote before it was cancelled or lost. */
export function unreturnedNotices({ spec }: Job, tasks: Unrendered<JobDetail>['tasks']): Text[] {
  if (spec.workdir === undefined || !returnsFiles(spec)) return [];
  const stopped = tasks.filter(({ state }) => state === 'cancelled' || state === 'lost');
  const machines = stopped.flatMap(({ attempts }) =>
    attempts.flatMap(({ startedAt, node }) => (startedAt === null ? [] : node.name)),
  );
  return [...new Set(machines)].map((name) =>
    msg('status.filesInWorkspace', { name, machine: quoteShellArgument(name) }),
  );
}
