import { expect, test } from 'vitest';
import { RowSelection } from '../../../src-renderer/state/row-selection.svelte.ts';
import { filterMachines, parseOrder, sortMachines } from '../../../src-renderer/views/peers/machine-list.ts';
import { roomPeers } from '../fake/demo-room.ts';

const peers = roomPeers(20);
const listed = (filter: string, order = ''): string =>
  sortMachines(filterMachines(peers, filter), parseOrder(order))
    .map(({ name }) => name)
    .join(' ');

test('machines are ordered by name, with numbers by value, also if the route names no known column', () => {
  expect(listed('')).toMatch(/^ada-desk lab-1 lab-2 .* lab-9 lab-10 .* studio-mac$/);
  expect(listed('', 'constructor')).toBe(listed(''));
});

test.each(['memory', '-memory', 'processor', '-processor'])('offline machines come last by %s', (order) => {
  expect(listed('', order)).toMatch(/ lab-4 lab-7 lab-9 lab-14 lab-17$/);
});

test.each([
  ['Paused', 'lab-2 lab-8 studio-mac'],
  [' north  windows ', 'lab-4 lab-8'],
  ['south offline', 'lab-14 lab-17'],
  ['coordinator', 'render-box'],
  ['12', 'lab-12'],
])('the filter “%s” finds %s', (filter, names) => {
  expect(listed(filter)).toBe(names);
});

test('a selection never includes hidden rows, and its ranges follow the shown order', () => {
  const all = [1, 2, 3, 4, 5].map((id) => ({ id }));
  let shown = all;
  const selection = new RowSelection(() => shown);
  const ids = () => selection.rows.map(({ id }) => id);
  selection.toggle({ id: 2 });
  shown = [5, 3, 1].map((id) => ({ id }));
  expect(ids()).toEqual([]);
  selection.toggle({ id: 1 }, true);
  expect(ids()).toEqual([1]);
  selection.toggle({ id: 5 }, true);
  expect(selection.isAll).toBe(true);
  shown = all;
  expect(ids()).toEqual([1, 2, 3, 5]);
  selection.toggle({ id: 3 }, true);
  expect(ids()).toEqual([1, 2]);
});
