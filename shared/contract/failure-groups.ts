import type { Task } from './job-views.ts';

/** How many failed tasks are asked for their last error line. */
export const failuresRead = 50;
const groupsMax = 5;

export interface FailureGroup {
  /** Its cause stands for the others. */
  readonly first: Task;
  readonly cause: string;
  readonly names: string[];
  taskCount: number;
}

export const failedTasksOf = (tasks: readonly Task[]): readonly Task[] =>
  tasks.filter(({ state }) => state === 'failed' || state === 'timed-out').slice(0, failuresRead);

/** Groups failed tasks whose causes differ only in the task's own name. The pieces of a file count as one name. */
export function groupFailures(tasks: readonly Task[], causeOf: (task: Task) => string): readonly FailureGroup[] {
  const groups = new Map<string, FailureGroup>();
  for (const task of tasks) {
    const cause = causeOf(task);
    const name = task.label ?? `${task.job}.${task.index}`;
    const own = new Set(wordsOf(name));
    const common = wordsOf(cause.replace(/0x[\da-f]+/g, '')).filter((word) => !own.has(word));
    const key = [task.attempts.at(-1)?.exitCode, ...common].join(' ');
    const group = [...groups.values()].find((known) => known.cause === cause) ?? groups.get(key);
    if (group === undefined) groups.set(key, { first: task, cause, names: [name], taskCount: 1 });
    else {
      group.taskCount += 1;
      if (!group.names.includes(name)) group.names.push(name);
    }
  }
  return [...groups.values()].slice(0, groupsMax);
}

const wordsOf = (text: string): readonly string[] => text.match(/[\p{L}\p{N}]+/gu) ?? [];
