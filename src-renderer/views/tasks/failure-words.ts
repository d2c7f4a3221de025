import { describeFileFailure } from '../../../shared/contract/job-title.ts';
import type { FailureCause } from '../../../shared/contract/job-views.ts';
import { t } from '../../../shared/language/i18n.ts';
import { formatNameSummary } from '../../format/names.ts';
import { taskName } from '../../state/task-text.ts';

/** Shells report the end by a signal with a higher code. */
const ownExitCodeMax = 128;

/** The cause leads, unless plain words about the one file that failed say more than its program does. */
export function describeCause(cause: FailureCause, isAboutFiles: boolean): { headline: string; remarks: string[] } {
  const { text, names, nameCount, exit } = cause;
  const machines = cause.machines.map(({ name }) => name);
  const isSaid = exit === undefined && machines.every((name) => text.includes(name));
  const where = isSaid ? '' : ` ${t('jobs.onMachines', { names: formatNameSummary(machines, 4) })}`;
  // A program that a signal has ended cannot say why, whatever it wrote last.
  const killed = exit !== undefined && exit.code > ownExitCodeMax ? [exit.outcome] : [];
  if (isAboutFiles && nameCount === 1) {
    // The machine comes first, because the cause may end with advice.
    const remark = isSaid ? text : t('jobs.causeOn', { names: formatNameSummary(machines, 4), cause: text });
    return { headline: describeFileFailure(names.join(), exit?.isUnreadable), remarks: [remark, ...killed] };
  }

  const shown = names.map((label) => taskName({ index: 0, label }));
  const items =
    nameCount > shown.length
      ? t('common.listWithMore', { shown: shown.join(', '), count: nameCount - shown.length })
      : formatNameSummary(shown, shown.length);
  return { headline: headlineOf(cause), remarks: [t('jobs.itemsFailed', { names: items }) + where, ...killed] };
}

/** Many programs begin an error with the item, which differs between the tasks. Their number takes its place. */
const headlineOf = ({ text, commonText, taskCount }: FailureCause): string =>
  commonText === undefined
    ? text
    : t('jobs.tasksFailedWith', { count: taskCount, cause: commonText.replace(/^…: /, '') });

/** A task's last lines, or nothing if they would only repeat the cause. */
export const linesBeside = ({ text }: FailureCause, lines: string): string =>
  lines.split('\n').every((line) => line.trim() === '' || line.includes(text)) ? '' : lines;
