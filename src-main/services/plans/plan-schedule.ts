/** What is stored for a schedule or a watched folder when it is added or edited. */
import { isDeepStrictEqual } from 'node:util';
import { unwrapResult } from '../../../shared/domain/failure.ts';
import { quoteShellCommand } from '../../../shared/domain/shell-quote.ts';
import type { StoredPlan } from '../../formats/job-records.ts';
import { resultsFolderOf } from '../files/results/placing/destination.ts';
import { stampsOf, watchedFiles } from './folder-feed.ts';
import { parseFutureSchedule } from './parse-schedule.ts';
import type { PlanStore } from './plan-store.ts';
import type { NewPlan } from './plan-times.ts';
import { destinationOf } from './results-disk.ts';
import { withLastResolved } from './source-jobs.ts';
import type { RunSubmitting } from './submit-run.ts';

type Planned = Pick<StoredPlan, 'submission' | 'workflow' | 'since' | 'dayRules' | 'seen' | 'mount' | 'existing'> & {
  readonly shown: Pick<StoredPlan['shown'], 'name' | 'command' | 'folder' | 'when' | 'nextAt' | 'missed' | 'overlap'>;
};

/** Throws `bad-input` for a time that is invalid or never occurs. */
export async function planSchedule(
  options: RunSubmitting,
  { when, missed, overlap, workflow, ...asked }: NewPlan,
): Promise<Planned> {
  const submission = when.type === 'at' ? withLastResolved(options, asked.submission) : asked.submission;
  const since = options.clock.wall();
  const isWatch = when.type === 'watch';
  const seen =
    isWatch && missed === 'skip' ? stampsOf(await watchedFiles(options.peer(), submission, when.text)) : undefined;
  const destination = await destinationOf({ submission });
  const nextAt = isWatch ? null : unwrapResult(parseFutureSchedule(when, since)).after(since);
  const { name = '' } = workflow ?? submission;
  const command = workflow?.steps.map((step) => step.name).join(', ') ?? quoteShellCommand(submission.argv);
  const shown = { name, command, folder: submission.cwd, when, nextAt, missed, overlap };
  return { shown, submission, workflow, since, dayRules: 'current', seen, ...destination };
}

/** The change that makes a stored schedule the planned one. What it knows of unchanged times and folders stays. */
export function editOf(before: StoredPlan, planned: Planned): Parameters<PlanStore['change']>[1] {
  const { when, state, folder, watch, runs } = before.shown;
  const { shown, submission } = planned;
  const isSameRule = when.type !== 'at' && isDeepStrictEqual(when, shown.when);
  const isWatch = shown.when.type === 'watch';
  const isSameWatch = isWatch && when.type === 'watch' && when.text === shown.when.text && folder === shown.folder;
  const hasSameResults = resultsFolderOf(before.submission) === resultsFolderOf(submission);
  return {
    ...planned,
    ...(isSameRule && { since: before.since, dayRules: before.dayRules }),
    ...(hasSameResults && { mount: before.mount, existing: before.existing }),
    // Files that wait to be processed must not count as seen, and processed ones must not count as new.
    seen: isSameWatch ? before.seen : isWatch ? { ...planned.seen, ...before.seen } : undefined,
    shown: {
      ...shown,
      state: state === 'over' ? 'active' : state,
      nextAt: isSameRule || state === 'paused' ? before.shown.nextAt : shown.nextAt,
      watch: isWatch ? watch : undefined,
      question: undefined,
      runs: runs.map((run) => (run.state === 'refused' ? { ...run, isOutdated: true } : run)),
    },
  };
}
