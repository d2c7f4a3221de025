import { expect, it } from 'vitest';
import { lockStatus } from '../../../../shared/domain/lock-status.ts';
import { english } from '../../../../shared/language/message.ts';

type Facts = Parameters<typeof lockStatus>[0];

const holder = { node: { name: 'nas' }, label: 'backup', keeps: false, mode: 'exclusive', reachable: true } as const;
const waiter = { node: { name: 'desk' }, names: ['disk'] };
const delay = { node: { name: 'laptop' }, delayMs: 15_000 };

function shown(facts: Partial<Facts>, hasCoordinator = true): string {
  const lock = { name: 'disk', permits: null, holders: [], delays: [], waiters: [], ...facts };
  const { kind, text } = english(lockStatus(lock, hasCoordinator));
  return `${kind}: ${text}`;
}

it.each<[string, Partial<Facts>]>([
  ['free: Nobody holds it.', {}],
  ['held: Held by a program on nas (backup); desk waits for it.', { holders: [holder], waiters: [waiter] }],
  [
    'held: Held by a task of job 7 on nas (backup); 2 wait for it: desk, job 8.',
    { holders: [{ ...holder, job: 7 }], waiters: [waiter, { ...waiter, job: 8 }] },
  ],
  [
    'held: Held for reading by nas, desk.',
    { holders: [holder, waiter].map(({ node }) => ({ ...holder, node, mode: 'shared' })) },
  ],
  [
    'held-offline: Held by someone at nas, until it is released; nas is asleep.',
    { holders: [{ ...holder, label: '', keeps: true, reachable: false, away: 'asleep' }] },
  ],
  [
    'held-offline: Held by a program on nas (backup); nas cannot be reached from here.',
    { holders: [{ ...holder, reachable: false }] },
  ],
  ['delayed: Blocked for up to 15 s, because laptop lost it and may still be working.', { delays: [delay] }],
  ['delayed: The share that laptop lost is blocked for up to 15 s.', { delays: [delay], permits: 2 }],
  ['awaited: Nobody holds it; job 8 gets it as soon as its task starts.', { waiters: [{ ...waiter, job: 8 }] }],
  [
    'awaited: Nobody holds it; desk is next, but also needs “tape”.',
    { waiters: [{ ...waiter, names: ['disk', 'tape'] }] },
  ],
])('%s', (expected, facts) => {
  expect(shown(facts)).toBe(expected);
});

it('is uncertain without a coordinator, even if it was free', () => {
  expect(shown({}, false)).toMatch(/^uncertain: .*nobody held it when last seen/);
  expect(shown({ holders: [holder] }, false)).toMatch(/^uncertain: .*last held by a program on nas/);
});

it('calls the user who took a lock by hand “you”, on their machine only', () => {
  const own = { ...holder, node: { id: 'n1', name: 'nas' }, label: '', keeps: true };
  const seenFrom = (self: string, ...holders: Facts['holders']) =>
    english(lockStatus({ name: 'disk', permits: null, holders, delays: [], waiters: [] }, true, self).text);
  expect(seenFrom('n1', own)).toBe('Held by you, until it is released.');
  expect(seenFrom('n2', own)).toBe('Held by someone at nas, until it is released.');
  expect(seenFrom('n1', { ...own, keeps: false })).toBe('Held by a program on nas.');
  expect(seenFrom('n1', own, { ...holder, node: waiter.node })).toBe('Held by you, desk.');
});
