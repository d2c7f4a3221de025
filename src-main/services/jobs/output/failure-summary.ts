/** Sums up all failed tasks of a job by cause, for the command line and the window alike. */
import type { FailureSummary } from '../../../../shared/contract/job-views.ts';
import type { NodeRef } from '../../common/name-resolution.ts';
import type { Attempt } from '../../../../shared/domain/task.ts';
import type { Text, Unrendered } from '../../../../shared/language/message.ts';
import { ConcurrencyLimiter } from '../../common/concurrency.ts';
import { commonCause, groupFailures, type TaskFailure } from './failure-groups.ts';
import type { ErrorLine } from './last-errors.ts';

const causesMax = 10;
const namesMax = 5;
const readsPerMachine = 8;

export interface FailedTask {
  readonly index: number;
  readonly name: string;
  /** What Skein knows about the failure without the task's output. */
  readonly reason: Text;
  readonly exitCode: number | null;
  /** Absent if the task never had a machine. */
  readonly latest?: { readonly attempt: Attempt; readonly machine: NodeRef } | undefined;
}

/** Null if the line cannot be read now. */
export type ReadErrorLine = (task: number, signal: AbortSignal) => Promise<ErrorLine | null>;

type Explained = FailedTask & TaskFailure & { readonly line: ErrorLine | undefined };

export class FailureSummaries {
  /** An attempt's output does not change after its end, so each line is read once, and forgotten with the attempt. */
  readonly #lines = new WeakMap<Attempt, ErrorLine>();

  /** Tasks whose line has not been read when `patience` ends go by their `reason`. */
  async of(
    tasks: readonly FailedTask[],
    read: ReadErrorLine,
    patience: AbortSignal,
  ): Promise<Unrendered<FailureSummary>> {
    await this.#readLines(tasks, read, patience);
    const groups = groupFailures(tasks.map((task) => this.#explain(task)));
    return {
      causes: groups.slice(0, causesMax).map(describeGroup),
      otherTasks: groups.slice(causesMax).flat().length,
      isIncomplete: patience.aborted,
    };
  }

  /** Each machine has its own queue, so that one that sleeps does not hide the causes on the others. */
  async #readLines(tasks: readonly FailedTask[], read: ReadErrorLine, patience: AbortSignal): Promise<void> {
    // Only a program that has exited with an error has had the chance to say why.
    const unread = tasks.flatMap(({ index, exitCode, latest }) =>
      exitCode && latest !== undefined && !this.#lines.has(latest.attempt) ? { index, attempt: latest.attempt } : [],
    );
    const reads = [...Map.groupBy(unread, ({ attempt }) => attempt.node).values()].flatMap((ofMachine) => {
      const limiter = new ConcurrencyLimiter(readsPerMachine);
      return ofMachine.map(({ index, attempt }) =>
        limiter.run(async () => {
          if (patience.aborted) return;
          const line = await read(index, patience).catch((error: unknown) => {
            if (patience.aborted) return null;
            throw error;
          });
          if (line !== null) this.#lines.set(attempt, line);
        }),
      );
    });
    await Promise.all(reads);
  }

  #explain(task: FailedTask): Explained {
    const known = task.latest && this.#lines.get(task.latest.attempt);
    const line = known?.text === '' ? undefined : known;
    return { ...task, line, cause: line?.text ?? task.reason };
  }
}

function describeGroup(group: readonly [Explained, ...Explained[]]): Unrendered<FailureSummary>['causes'][number] {
  const [{ index, cause, line, exitCode, reason }] = group;
  const names = [...new Set(group.map(({ name }) => name))];
  const machines = new Map(group.flatMap(({ latest }) => (latest ? [[latest.machine.id, latest.machine]] : [])));
  return {
    text: cause,
    commonText: commonCause(group),
    firstTask: index,
    taskCount: group.length,
    names: names.slice(0, namesMax),
    nameCount: names.length,
    machines: [...machines.values()],
    exit: line && exitCode ? { code: exitCode, outcome: reason, isUnreadable: line.isUnreadable } : undefined,
  };
}
