import { describe, expect, it } from 'vitest';
import {
  FailureSummaries,
  type FailedTask,
  type ReadErrorLine,
} from '../../../../../src-main/services/jobs/output/failure-summary.ts';
import { Log, machine } from '../../../core/state-machine/harness.ts';

const names = ['anna', 'berta', 'carl'];
const patient = new AbortController().signal;

/** Tasks that have exited with 1, on the three machines in turn. */
function failedTasks(count: number): FailedTask[] {
  const log = new Log();
  log.open('a');
  log.submit(1);
  log.assignAll();
  const attempt = log.task(1, 0).attempts[0] ?? expect.unreachable();
  return Array.from({ length: count }, (_, index) => {
    const name = names[index % names.length] ?? '';
    const latest = { attempt: { ...attempt, node: machine(name) }, machine: { id: machine(name), name } };
    return { index, name: `item${index}`, reason: 'exit code 1', exitCode: 1, latest };
  });
}

const reading =
  (textOf: (task: number) => string): ReadErrorLine =>
  (task) =>
    Promise.resolve({ text: textOf(task), isUnreadable: false });

describe('the summary of failures', () => {
  it('counts all tasks, and gives each cause its own machines', async () => {
    const read = reading((task) => (task === 199 ? 'disk full' : `item${task}: no such column`));
    const { causes, otherTasks } = await new FailureSummaries().of(failedTasks(200), read, patient);
    expect(causes).toMatchObject([
      { text: 'item0: no such column', taskCount: 199, nameCount: 199, machines: names.map((name) => ({ name })) },
      { text: 'disk full', firstTask: 199, names: ['item199'], machines: [{ name: 'berta' }], exit: { code: 1 } },
    ]);
    expect(otherTasks).toBe(0);
  });

  it('says what the causes of a group have in common', async () => {
    const read = reading((task) => (task < 3 ? `cat: 'in/item${task}.txt': No such file` : 'disk full'));
    const { causes } = await new FailureSummaries().of(failedTasks(5), read, patient);
    expect(causes.map(({ commonText }) => commonText)).toEqual(["cat: '…': No such file", undefined]);
  });

  it('keeps the most frequent causes, and counts the tasks of the others', async () => {
    const read = reading((task) => (task < 12 ? `error ${task}` : 'common'));
    const { causes, otherTasks } = await new FailureSummaries().of(failedTasks(15), read, patient);
    expect([causes.length, causes[0]?.text, otherTasks]).toEqual([10, 'common', 3]);
  });

  it('does not wait for a sleeping machine, and later reads only what it lacks', async () => {
    const summaries = new FailureSummaries();
    const tasks = failedTasks(60);
    const patience = new AbortController();
    let answered = 0;
    const withoutAnna: ReadErrorLine = (task, signal) => {
      if (task % 3 === 0)
        return new Promise((_, reject) => signal.addEventListener('abort', () => reject(new Error('aborted'))));
      if ((answered += 1) === 40) patience.abort();
      return reading(() => 'broken')(task, signal);
    };
    expect(await summaries.of(tasks, withoutAnna, patience.signal)).toMatchObject({
      causes: [
        { text: 'broken', taskCount: 40 },
        { text: 'exit code 1', machines: [{ name: 'anna' }] },
      ],
      isIncomplete: true,
    });
    const onlyAnna = reading((task) => (task % 3 === 0 ? 'broken' : expect.unreachable()));
    expect(await summaries.of(tasks, onlyAnna, patient)).toMatchObject({
      causes: [{ taskCount: 60 }],
      isIncomplete: false,
    });
  });
});
