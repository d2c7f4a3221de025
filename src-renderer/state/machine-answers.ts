/** The output of a command on all machines, with equal answers grouped as by `clush -b`. */
import type { SkeinClient } from '../../shared/contract/client.ts';
import type { Task } from '../../shared/contract/job-views.ts';
import { finalTaskStates } from '../../shared/domain/task.ts';
import { t } from '../../shared/language/i18n.ts';
import { OutputLines, plainText } from '../format/output-lines.ts';
import { taskRemark } from './task-text.ts';
import { append } from './task-output.svelte.ts';

export interface Answer {
  readonly task: Task;
  readonly text: string;
  /** How it failed, or why it has not answered. */
  readonly remark: string;
  /** Only the start was read, so it cannot be compared. */
  readonly isCut: boolean;
}

interface Printed extends Pick<Answer, 'text' | 'isCut'> {
  readonly isLost: boolean;
}

const answerBytesMax = 65_536;
const tasksMax = 1_000;

export class MachineAnswers {
  /** By task and attempt, the output that cannot change any more. A task's status still can, as its results arrive. */
  readonly #final = new Map<string, Printed>();

  /** Returns the groups, the largest first. */
  async read(client: SkeinClient, job: number): Promise<readonly (readonly Answer[])[]> {
    const { view } = await client.tasks.show({ selector: String(job), limit: tasksMax });
    const answers = await Promise.all(view.tasks.map((task) => this.#answerOf(client, task)));
    const groups = Map.groupBy(answers, ({ task, text, remark, isCut }) =>
      isCut ? task.index : [task.status.kind, remark, text].join('\0'),
    );
    return [...groups.values()].sort((one, other) => other.length - one.length);
  }

  async #answerOf(client: SkeinClient, task: Task): Promise<Answer> {
    const { text, isCut, isLost } = await this.#printedBy(client, task);
    const isSilent = finalTaskStates.has(task.state) && text === '';
    const remark = taskRemark(task) || (isLost ? t('jobs.outputGone') : isSilent ? t('jobs.itWroteNothing') : '');
    return { task, text, remark, isCut };
  }

  async #printedBy(client: SkeinClient, task: Task): Promise<Printed> {
    const attempt = task.attempts.at(-1);
    const key = `${task.index}.${attempt?.number}`;
    const known = this.#final.get(key);
    if (known !== undefined) return known;
    // One machine that cannot be reached must not hide the others.
    const output =
      attempt === undefined || task.unconfirmed === true
        ? null
        : await client.tasks
            .readOutput({ selector: `${task.job}.${task.index}`, bytesMax: answerBytesMax })
            .catch(() => null);
    const lines = new OutputLines();
    if (output !== null) append(lines, output);
    // The order in which the two streams arrived differs between machines.
    const text = plainText(lines.all.sort((one, other) => other.stream.localeCompare(one.stream)));
    const hasEnded = finalTaskStates.has(task.state);
    const isLost = hasEnded && attempt !== undefined && (output === null || output.source === 'none');
    const isCut =
      output !== null &&
      (output.next.stdout + output.next.stderr < output.totalBytes ||
        output.parts.some(({ missingBytes }) => missingBytes > 0));
    const printed = { text, isCut, isLost };
    if (hasEnded && output !== null && !isLost && (output.ended || isCut)) this.#final.set(key, printed);
    return printed;
  }
}

export const machineOf = ({ task }: Answer): string => task.label ?? task.attempts.at(-1)?.node.name ?? '';
