import { expect, test } from 'vitest';
import type { SkeinClient } from '../../../shared/contract/client.ts';
import type { Submission } from '../../../shared/contract/submission.ts';
import { english } from '../../../shared/language/message.ts';
import { TrialRun } from '../../../src-renderer/state/trial-run.svelte.ts';

const whole: Submission = {
  argv: ['gzip', '-k', '{file}'],
  cwd: '/home/ada',
  each: { type: 'files', globs: ['*.txt'] },
  name: 'pack',
  outputs: ['*.gz'],
  after: ['81'],
  resultsTo: 'done',
  retries: 3,
  needs: 'gpu',
};

/** Returns a fake node that immediately reports the trial job in `answer.state`, and records submit and cancel calls. */
function fakeNode(answer: { readonly state: string; readonly submit?: () => Promise<{ job: number }> }) {
  const calls: [string, unknown][] = [];
  const tasks = {
    submit: (asked: unknown) => {
      calls.push(['submit', asked]);
      return answer.submit?.() ?? Promise.resolve({ job: 82 });
    },
    watchSubmission: async function* () {
      yield { view: { job: null } };
    },
    watchOne: async function* (_input: unknown, { signal }: { readonly signal: AbortSignal }) {
      yield { sequence: 1, provenance: null, view: { job: { state: answer.state }, tasks: [] } };
      await new Promise((resolve) => signal.addEventListener('abort', resolve));
    },
    readOutput: async () => ({
      parts: [],
      next: {},
      totalBytes: 0,
      droppedBytes: 0,
      ended: answer.state !== 'running',
    }),
    unaskedFiles: async () => ({ files: ['a.txt.gz'], patterns: ['{file}.gz'] }),
    cancel: async (asked: unknown) => void calls.push(['cancel', asked]),
  };
  return { calls, client: { tasks } as unknown as SkeinClient };
}

test('a trial runs only the first element, without dependencies or a results queue', async () => {
  const { calls, client } = fakeNode({ state: 'succeeded' });
  const trial = new TrialRun();
  await trial.run(client, 'Trial: pack', whole);
  const { argv, cwd, each, needs } = whole;
  const alone = {
    mayReadInPlace: true,
    canAsk: true,
    firstOnly: true,
    outputs: [],
    noOutput: true,
    retries: 0,
    priority: 'high',
  };
  expect(calls).toEqual([
    ['submit', { argv, cwd, each, needs, ...alone, name: 'Trial: pack', ticket: expect.any(String) }],
  ]);
  await expect.poll(() => trial.state).toBe('succeeded');
  expect(trial.made?.patterns).toEqual(['{file}.gz']);
  // Changing only the outputs does not make the trial stale.
  expect([trial.isOf({ ...whole, outputs: ['{file}.gz'] }), trial.isOf({ ...whole, argv: ['xz'] })]).toEqual([
    true,
    false,
  ]);
  await trial.leave(client);
  expect([trial.job, calls.length]).toEqual([null, 1]);
});

test('a trial that is left while it runs is cancelled, and its state is cleared', async () => {
  const { calls, client } = fakeNode({ state: 'running' });
  const trial = new TrialRun();
  const running = trial.run(client, 'Trial: pack', whole);
  await expect.poll(() => trial.state).toBe('running');
  await trial.leave(client);
  await running;
  expect(calls.at(-1)).toEqual(['cancel', { selector: '82' }]);
  expect([trial.job, trial.made, trial.failure]).toEqual([null, undefined, null]);
});

test('a trial that cannot start reports why', async () => {
  const submit = () => Promise.reject(new Error('Nothing matches *.txt.'));
  const trial = new TrialRun();
  await trial.run(fakeNode({ state: 'waiting', submit }).client, 'Trial: pack', whole);
  expect(english([trial.isOver, trial.failure?.message])).toEqual([true, 'Nothing matches *.txt.']);
});

test('a trial that could not be cancelled stays open, and says why', async () => {
  const { client } = fakeNode({ state: 'running' });
  const trial = new TrialRun();
  const running = trial.run(client, 'Trial: pack', whole);
  await expect.poll(() => trial.state).toBe('running');
  const offline = { tasks: { cancel: () => Promise.reject(new Error('No answer.')) } } as unknown as SkeinClient;
  await expect(trial.leave(offline)).rejects.toThrow('No answer.');
  expect(trial.job).toEqual({ id: 82 });
  trial.clear();
  await running;
});
