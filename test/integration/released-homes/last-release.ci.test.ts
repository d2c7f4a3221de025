import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { SkeinClient } from '../../../shared/contract/client.ts';
import { ClusterProcesses, overviewOf } from '../../e2e/cluster/node-processes.ts';
import { commandLine, contentsOf, poll, release9, startWithJobs, unpack, untilNewestLevel } from './released-home.ts';

const dayMs = 24 * 3_600_000;

/** The next 06:00 UTC on a day that matches. */
function nextMorning(matches: (day: Date) => boolean): number {
  let time = new Date().setUTCHours(6, 0, 0, 0);
  while (time <= Date.now() || !matches(new Date(time))) time += dayMs;
  return time;
}

// ada is the only voter, and is paused. bob is off. Jobs 1 to 6 have finished, and 7 to 10 wait. The tests run in order.
describe('a home of Skein 0.9', { timeout: 120_000 }, () => {
  let processes: ClusterProcesses;
  let work: string;
  let home: string;
  let client: SkeinClient;
  const skein = (words: string, ...rest: string[]) => commandLine(home, work)(words, ...rest);
  const folder = (name: string) => contentsOf(join(work, name));

  beforeAll(async () => {
    processes = await ClusterProcesses.create();
    work = await unpack(release9.commit, processes.folder, ['ada', 'bob']);
    ({ home, client } = await startWithJobs(processes, release9.jobCount));
  }, 120_000);
  afterAll(() => processes.dispose());

  it('has the copies to undo its jobs, and what they held back', async () => {
    for (const job of [1, 4]) skein(`undo ${job} --yes`);
    const originals = { 'edit.txt': 'old\n', 'gone.txt': 'gone\n' };
    expect(await folder('applied')).toEqual({ ...originals, drafts: null, 'drafts/one.txt': 'one\n' });
    expect(await folder('converted')).toEqual({ 'a.txt': 'alpha\n', 'b.txt': 'beta\n' });

    for (const job of [2, 3]) skein(`apply ${job}`);
    expect(await folder('held')).toEqual({ 'edit.txt': 'new\n' });
    expect(await folder('undone')).toEqual({ 'edit.txt': 'new\n', 'made.txt': 'made\n' });
  });

  it('finishes its waiting jobs as they were meant, while a member still has that release', async () => {
    await client.policy.resume();
    const states = async () => (await client.tasks.list()).view.jobs.map(({ state }) => state);
    await poll(states).toEqual(Array(release9.jobCount).fill('succeeded'));
    await poll(() => folder('waiting-plain')).toEqual({ 'edit.txt': 'sesame 0\n' });
    await poll(() => folder('waiting-rows')).toMatchObject({ 'ann.invoice': '3\n', 'ben.invoice': '4\n' });
    await poll(() => folder('waiting-locked')).toEqual({ 'number.txt': '101\n' });
    await poll(() => folder('waiting-project')).toEqual({ 'edit.txt': 'other\n', 'other.txt': 'other\n' });
  });

  it('keeps its unread mail, and delivers its outbox when the other member returns updated', async () => {
    const { messages } = await client.mail.show({ box: 'notes' });
    expect(messages.map(({ body }) => body)).toEqual(['hello', 'Grüße']);

    const bob = await processes.start('bob');
    await client.peers.connect({ address: (await overviewOf(bob)).self.addresses[0] ?? '' });
    const mailOfBob = async () => (await bob.connection.client.mail.show({ box: 'notes' })).messages;
    await poll(mailOfBob).toMatchObject([{ body: 'back on Monday' }]);
    await untilNewestLevel(client);
  });

  // The first two messages were added with `--each-line`, which that release did not record.
  it('hands out its values and queue messages with the bytes that were stored', async () => {
    expect((await client.kv.get({ key: 'colour' })).entry?.value).toBe('red');
    expect(skein('queue take chores --until-empty -- sh -c', 'cat; echo .')).toBe('dishes.\nlaundry.\nwindows.');
    expect(skein('queue take letters --until-empty -- cat')).toBe('x'.repeat(20_000));
  });

  it.for<[string, (day: Date) => boolean]>([
    ['monthly', (day) => day.getUTCDate() === 30],
    // The line is `0 6 */2 * 1`, for which that release took either day field.
    ['both-days', (day) => day.getUTCDate() % 2 === 1 || day.getUTCDay() === 1],
  ])('keeps the days of the schedule %s', async ([selector, matches]) => {
    await client.plans.pause({ selector });
    const before = nextMorning(matches);
    await client.plans.resume({ selector });
    expect([before, nextMorning(matches)]).toContain((await client.plans.show({ selector })).plan.nextAt);
  });

  it('runs a schedule with the placeholders that it had, and a watch only for new files', async () => {
    await client.plans.now({ selector: 'nightly' });
    await poll(() => readFile(join(work, 'planned', 'nightly-0.out'), 'utf8')).toBe('alpha\n');

    await writeFile(join(work, 'inbox', 'two.txt'), 'two');
    await poll(() => readdir(join(work, 'watched'))).toEqual(['one.out', 'two.out']);
    const { jobs } = (await client.tasks.list()).view;
    expect(jobs.filter(({ name }) => name === 'inbox').map(({ taskCount }) => taskCount)).toEqual([1, 1]);
  });

  it('sends the ignored files that the user has answered for, and no others', () => {
    expect(commandLine(home, join(work, 'answered'))('here -- sh -c', 'cat */file')).toBe('sent');
  });
});
