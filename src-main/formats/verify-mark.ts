/** Tells a worker to verify a task. It is one of the task's named values. */
import type { TaskItem } from '../../shared/domain/task.ts';

type Named = NonNullable<TaskItem['named']>;

export const withVerifyMark = (named: Named | undefined, unit: 'file' | 'damaged-file' | 'piece'): Named => ({
  ...named,
  _verify: unit,
});

/** Separates the mark from the values that define the task. */
export const readVerifyMark = ({ _verify: unit, ...named }: Named = {}) => ({ unit, named });
