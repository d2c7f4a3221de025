import type { TaskStatus } from '../../shared/contract/task-status.ts';
import type { Job, Task } from '../../shared/contract/job-views.ts';
import { t, taskStatusLabel, translated } from '../../shared/language/i18n.ts';
import { msg } from '../../shared/language/msg.ts';

/** A task's file or line, or else its number. The node labels a task that has only a number as `#3`. */
export const taskName = ({ index, label, combination = [] }: Pick<Task, 'index' | 'label' | 'combination'>): string =>
  label === null || /^#-?\d+$/.test(label)
    ? t('jobs.taskNumber', { number: label?.slice(1) ?? index + 1 })
    : [label, ...combination].join(', ');

/** The node labels a job's only task `#0` if it has no item, but people count from 1. */
export const taskNameIn = ({ taskCount }: Pick<Job, 'taskCount'>, task: Parameters<typeof taskName>[0]): string =>
  taskName(taskCount === 1 && task.label === '#0' ? { ...task, label: null } : task);

/** A status without the word that its badge shows. */
export function besideBadge({ kind, text }: TaskStatus): string {
  if (kind === 'held' && text === translated(msg('status.jobIsHeld', { held: msg('placement.held', { id: 0 }) })))
    return '';
  const [first = '', word = ''] = /^([^\s,:]+)(?:[,:]? |$)/.exec(text) ?? [];
  return word.toLowerCase() === taskStatusLabel(kind).toLowerCase() ? text.slice(first.length) : text;
}

/** What a task's badge and the name of its machine do not say. */
export function taskRemark(task: Task): string {
  const { kind, text } = task.status;
  const attempt = task.attempts.at(-1);
  if (attempt === undefined) return text;
  if (kind === 'failed' && attempt.state === 'failed') return attempt.outcome;
  return besideBadge({ kind, text: text.replace(` ${t('jobs.onMachines', { names: attempt.node.name })}`, '') });
}
