import { expect, it, vi } from 'vitest';
import type { SkeinClient } from '../../../shared/contract/client.ts';
import type { TaskStatus } from '../../../shared/contract/task-status.ts';
import { MachineAnswers } from '../../../src-renderer/state/machine-answers.ts';

it('groups equal answers once their results have arrived, without reading the output again', async () => {
  const arrived: TaskStatus = { kind: 'succeeded', text: 'succeeded' };
  const pending: TaskStatus = { kind: 'delivering', text: 'the results are not in their folder yet' };
  let statuses = [arrived, pending];
  const attempts = [{ number: 1, state: 'succeeded', node: { name: 'desk' } }];
  const tasks = () => statuses.map((status, index) => ({ job: 1, index, state: 'succeeded', status, attempts }));
  const readOutput = vi.fn<() => Promise<unknown>>().mockResolvedValue({
    parts: [],
    source: 'worker',
    next: { stdout: 0, stderr: 0 },
    totalBytes: 0,
    ended: true,
  });
  const show = () => Promise.resolve({ view: { tasks: tasks() } });
  const client = { tasks: { show, readOutput } } as unknown as SkeinClient;
  const answers = new MachineAnswers();

  expect(await answers.read(client, 1)).toHaveLength(2);
  statuses = [arrived, arrived];
  expect((await answers.read(client, 1)).map((group) => group.length)).toEqual([2]);
  expect(readOutput).toHaveBeenCalledTimes(2);
});
