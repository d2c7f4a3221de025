/** Decides about a link among a task's results that leads out of the job's folder. A worker must not choose its target freely. */
import { dirname, resolve } from 'node:path';
import type { StagedLink } from '../../../../../shared/domain/task.ts';
import { resolveExisting } from '../../paths/real-path.ts';
import type { PlacingContext } from './placing-context.ts';
import type { TaskResults } from './task-results.ts';

/** A `..` after a name may lead anywhere, because that name may be another link. */
const hasLateParent = (target: string): boolean => /(^|\/)(?!\.\.?\/)[^/]+\/(.*\/)?\.\.(\/|$)/.test(target);

/** Whether the link may be created at `path` without `skein apply`. Throws on disk errors. */
export async function mayLeadOutside(
  { records }: Pick<PlacingContext, 'records'>,
  { job, task, manifest, view }: Pick<TaskResults, 'job' | 'task' | 'manifest' | 'view'>,
  { target }: StagedLink,
  path: string,
): Promise<boolean> {
  // Without a view, the task had other paths than this machine.
  if (task.hadView !== true || job.record.view === undefined) return false;
  if (task.isOnSubmitter === true || (await records.served.hasLinkTo(job.manifest, target))) return true;
  if (
    [view.given, manifest.shared].some((given) => given.some((each) => each.type === 'link' && each.target === target))
  )
    return true;

  const reached = resolve(dirname(path), target);
  // A slash in a command is rarely meant as the whole disk.
  if (hasLateParent(target) || reached === dirname(reached)) return false;
  const { typed } = job.record.view;
  return typed.includes(reached) || typed.includes(await resolveExisting(reached).catch(() => reached));
}
