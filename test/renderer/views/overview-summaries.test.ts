import { expect, it } from 'vitest';
import { translated } from '../../../shared/language/i18n.ts';
import { msg } from '../../../shared/language/msg.ts';
import {
  hasFreshFailure,
  reportsFailure,
  splitAtName,
  splitEntry,
} from '../../../src-renderer/views/overview/summaries.ts';
import { otherSubmitters, tasksByJob } from '../../../src-renderer/views/parts/assigned-tasks.ts';
import { holderNames } from '../../../src-renderer/views/parts/lock-labels.ts';
import { demoJobs } from '../fake/demo-swarm.ts';

const anna = { id: 'a', name: 'anna' };
const boris = { id: 'b', name: 'boris' };
const task = {
  job: 1,
  index: 0,
  name: 'make all',
  label: null,
  state: 'running',
  status: { kind: 'running', text: '' },
} as const;

it('counts a failure as fresh while its job runs, and briefly afterwards', () => {
  const now = Date.now();
  const { counts } = demoJobs('full', now)[0]!;
  const isFresh = (failed: number, endedAt: number | null): boolean =>
    hasFreshFailure([{ counts: { ...counts, failed }, endedAt }], now);
  expect([isFresh(1, null), isFresh(1, now - 60_000)]).toEqual([true, true]);
  expect([isFresh(0, null), isFresh(1, now - 3_600_000)]).toEqual([false, false]);
});

it('calls this machine “you” as the holder of a lock, unless a task holds it', () => {
  expect(holderNames([{ node: boris }, { node: anna }, { node: anna }], anna.id)).toBe('you +1');
  expect(holderNames([{ node: anna, job: 7 }], anna.id)).toBe('anna');
});

it('leaves only the reasons of an election to the explanation', () => {
  expect(splitEntry({ kind: 'coordinator', text: 'anna coordinates: it won' })).toEqual([
    'anna coordinates',
    ': it won',
  ]);
  expect(splitEntry({ kind: 'task', text: '“x” has ended: failed' })).toEqual(['“x” has ended: failed', '']);
});

const name = msg('term.quoted', { name: 'OCR: what failed' });
const ended = (state: string) => msg('swarm.endedAs', { state });

it.each([
  [msg('swarm.jobEnded', { name, outcome: 'succeeded', done: '' }), 'Succeeded · OCR: what failed', false],
  [msg('swarm.jobEnded', { name, outcome: ended('failed'), done: '' }), 'Failed · OCR: what failed', true],
  [
    msg('swarm.jobEnded', { name: msg('node.job', { job: 7 }), outcome: ended('cancelled'), done: '' }),
    'Cancelled · job 7',
    false,
  ],
  [
    msg('swarm.taskEnded', { name, number: 4, machine: 'anna', state: 'failed' }),
    'Task 4 failed · OCR: what failed',
    true,
  ],
  [msg('swarm.lateResultRefused', { name, number: 4 }), 'Late result · OCR: what failed', false],
])('puts the outcome first in an entry about a job (%#)', (message, line, isFailure) => {
  const entry = { kind: 'task', text: translated(message) } as const;
  expect(splitEntry(entry)[0]).toBe(line);
  expect(reportsFailure(entry)).toBe(isFailure);
});

it.each([
  [
    ['a.jpg', 'b.jpg'],
    ['a.jpg', 'b.jpg'],
  ],
  [
    ['#4', '#5'],
    ['Task 4', 'Task 5'],
  ],
  [
    [null, null],
    ['Task 1', 'Task 2'],
  ],
  [[null], ['make all']],
  [['anna'], ['make all']],
])('captions tasks with the labels %j as %j', (labels, captions) => {
  const first = labels.map((label, index) => ({ ...task, index, label }));
  const [job] = tasksByJob({ ...anna, assigned: { count: first.length, first } });
  expect(job?.tasks.map(({ caption }) => caption)).toEqual(captions);
});

it('names the job of every task on a machine once', () => {
  const first = [
    { ...task, job: 1, index: 0, name: 'Shrink', label: 'a.jpg' },
    { ...task, job: 2, index: 0, name: 'Backup', label: null },
    { ...task, job: 1, index: 1, name: 'Shrink', label: 'b.jpg' },
  ];
  const lines = tasksByJob({ ...anna, assigned: { count: 3, first } }).flatMap(({ name, needsHeading, tasks }) => [
    ...(needsHeading ? [name] : []),
    ...tasks.map(({ caption }) => caption),
  ]);
  expect(lines).toEqual(['Shrink', 'a.jpg', 'b.jpg', 'Backup']);
});

it('names each other member whose tasks are on a machine once', () => {
  const first = [anna, boris, boris].map((submitter) => ({ ...task, submitter }));
  expect(otherSubmitters({ ...anna, assigned: { count: 3, first } })).toEqual(['boris']);
});

it.each([
  ['Succeeded · ', 'صور “2026”!', ''],
  ['anna submitted “', 'صور · 2026!', '”'],
  ['anna hat „', 'صور!', '“ abgeschickt'],
  ['anna is online', '', ''],
])('sets the name apart from the sentence: %s%s%s', (...parts) => {
  expect(splitAtName(parts.join(''))).toEqual(parts);
});
