import { beforeEach, expect, it } from 'vitest';
import type { JobSpec } from '../../../../shared/domain/task.ts';
import { english } from '../../../../shared/language/message.ts';
import { placementViewOf } from '../../../../src-main/core/state-machine/state.ts';
import { explainJob } from '../../../../src-main/core/tasks/explain-placement.ts';
import { localeNotices } from '../../../../src-main/services/jobs/views/job-notices.ts';
import { firstJobLogLevel } from '../../../released-levels.ts';
import { Log, machine, run } from '../state-machine/harness.ts';

const gibibyte = 1_024 ** 3;
let log: Log;

/** Three machines with two slots each: ada has a graphics card, ben has a lot of memory, and cleo has neither. */
beforeEach(() => {
  log = new Log();
  const plain: string[] = [];
  const card = ['NVIDIA GeForce RTX 3060'];
  for (const [name, memory, graphics, tags] of [
    ['ada', 8, card, ['studio']],
    ['ben', 64, plain, ['studio']],
    ['cleo', 8, plain, []],
  ] as const) {
    log.open(name, 2);
    const facts = { os: 'linux', arch: 'x64', processor: '', cores: 4, memoryBytes: memory * gibibyte, diskBytes: 1 };
    log.do({ type: 'machine-described', session: run(name), facts: { ...facts, graphics, tags } });
  }
});

function placesOf(taskCount: number, change: Partial<JobSpec>): readonly string[] {
  log.submit(taskCount, change);
  return log.place().assignments.map(({ node }) => node);
}

it('a task is placed only on machines that meet its requirements', () => {
  expect(placesOf(3, { needs: ['gpu'] })).toEqual(['ada', 'ada']);
  expect(placesOf(3, { needs: ['ram>=32G'], policy: 'round-robin' }).filter((name) => name !== 'ada')).toEqual([
    'ben',
    'ben',
  ]);
});

it('a job is kept off excluded machines, and the log enforces that too', () => {
  log.submit(1, { notOn: [machine('ada'), machine('ben')] });
  const [assignment] = log.place().assignments;
  expect(assignment?.node).toBe('cleo');
  if (assignment === undefined) throw new Error('nothing was placed');
  const elsewhere = { ...assignment, node: machine('ada'), session: run('ada') };
  expect(log.do({ type: 'tasks-assigned', assignments: [elsewhere] })).toEqual({ type: 'tasks-changed', count: 0 });
});

it.each(['least-loaded', 'round-robin'] as const)(
  'preferred machines fill up first, then the others (%s)',
  (policy) => {
    expect(placesOf(4, { prefer: [machine('cleo')], policy }).slice(0, 2)).toEqual(['cleo', 'cleo']);
    const { reason } = log.place().assignments[0] ?? {};
    expect(reason).toMatch(/^preferred by the job, /);
  },
);

it('prefers machines by their attributes', () => {
  expect([...placesOf(6, { prefer: ['tag:studio'] })].slice(0, 4).sort()).toEqual(['ada', 'ada', 'ben', 'ben']);
  expect(log.place().assignments).toHaveLength(6);
});

it('prefers machines with the job’s locale, and names another only once it has run a task', () => {
  const locales = ['de_DE.UTF-8'];
  for (const name of ['ben', 'cleo']) {
    const facts = log.state.inventory.attributesOf(machine(name)) ?? expect.unreachable();
    log.do({ type: 'machine-described', session: run(name), facts: { ...facts, locales } });
  }
  const places = placesOf(5, { locales });
  expect([places.slice(0, 4).sort(), places[4]]).toEqual([['ben', 'ben', 'cleo', 'cleo'], 'ada']);

  const notices = () => english(localeNotices(log.state.tasks.record(log.job(1).id), log.state.inventory, String));
  const keys = log.assignAll();
  expect(notices()).toEqual([]);
  for (const [at, key] of keys.entries()) log.finish(places[at] ?? '', key, { type: 'exited', exitCode: 0 });
  expect(notices()).toEqual([expect.stringContaining('Tasks on ada ran without the locale de_DE.UTF-8')]);
});

it('a job does not fail for a missing executable while a machine has not yet reported its attributes', () => {
  log.open('new', 2);
  log.submit(1, { needs: ['gpu', 'loom'] });
  log.state.levels.initialize(firstJobLogLevel);
  const [key] = log.assignAll();
  if (key === undefined) throw new Error('nothing began');
  log.finish('ada', key, { type: 'broken', reason: 'there is no loom', retryable: true, exitCode: 127 });
  expect(log.job(1).state).toBe('waiting');
});

it('explains what each machine lacks', () => {
  log.submit(1, { needs: ['gpu', 'ram>=32G'] });
  const view = placementViewOf(log.state);
  expect(english(explainJob(view, log.job(1)).machines.map(({ verdict }) => verdict))).toEqual([
    'has 8 of 32 GiB memory',
    'has no graphics card',
    'has no graphics card, has 8 of 32 GiB memory',
  ]);
});
