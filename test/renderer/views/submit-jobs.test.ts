import { expect, test } from 'vitest';
import { submitJobs, type JobsToSubmit } from '../../../src-renderer/views/tasks/submit-jobs.ts';

const submission = {
  argv: ['sort', '{file}'],
  cwd: '/home/ada',
  mayReadInPlace: true,
  canAsk: true,
  awaitsWriters: true,
};

/** Runs `submitJobs` against a fake app, and returns the API calls and navigations that it made. */
async function recordCalls(wanted: JobsToSubmit) {
  const calls: unknown[][] = [];
  const noted =
    (name: string, answer: object) =>
    (input: unknown): Promise<object> => {
      calls.push([name, input]);
      return Promise.resolve(answer);
    };
  const app = {
    client: {
      tasks: {
        watchSubmission: async () =>
          (async function* () {
            yield { job: null };
          })(),
        submit: noted('submit', { job: 81, taskCount: 2, inputBytes: 0, warnings: [] }),
      },
      plans: {
        add: noted('plan', { plan: { nextAt: null }, warnings: [] }),
        follow: noted('follow', { going: false, warnings: [] }),
      },
    },
    notices: { good: () => undefined },
    router: { route: { place: 'tasks', item: 'new' }, go: (...place: unknown[]) => calls.push(['go', ...place]) },
  };
  await submitJobs(app as unknown as Parameters<typeof submitJobs>[0], wanted);
  return calls;
}

test('a job from the window sends the files that it names and returns those that it creates', async () => {
  const { argv, cwd } = submission;
  const [call] = await recordCalls({ name: '', steps: [{ name: '', submission: { argv, cwd } }] });
  expect(call).toEqual(['submit', { ...submission, ticket: expect.any(String) as string }]);
});

test('a job runs now, at the time given in its file, or after other jobs', async () => {
  const one = { name: '', steps: [{ name: '', submission }] };
  expect(await recordCalls(one)).toEqual([
    ['submit', { ...submission, ticket: expect.any(String) as string }],
    ['go', 'tasks', '81', {}],
  ]);

  const later = { when: { type: 'every', text: 'day at 02:00' }, missed: 'skip', overlap: false } as const;
  const { timeZone } = Intl.DateTimeFormat().resolvedOptions();
  expect(await recordCalls({ ...one, later })).toEqual([
    ['plan', { submission, ...later, when: { ...later.when, timeZone } }],
    ['go', 'tasks'],
  ]);

  const gathering = { name: '', steps: [{ name: '', submission: { ...submission, gather: ['81', {}] } }] };
  const steps = { name: 'report', steps: [{ name: 'pieces', submission }] };
  for (const wanted of [gathering, steps])
    expect(await recordCalls(wanted)).toEqual([
      ['follow', wanted],
      ['go', 'tasks'],
    ]);
});
