import { expect, it } from 'vitest';
import { noLimits } from '../../../shared/domain/accept-limits.ts';
import { nodeId, sessionId } from '../../../shared/domain/ids.ts';
import { english } from '../../../shared/language/message.ts';
import type { Worker } from '../../../src-main/core/tasks/placement.ts';
import { unschedulableReason } from '../../../src-main/services/jobs/views/unschedulable-reason.ts';
import { plainJob } from './fakes.ts';

const [ada, ben, carla] = [nodeId('ada'), nodeId('ben'), nodeId('carla')];
const worker = (node: typeof ada, changes: Partial<Worker> = {}): Worker => ({
  ...{ node, name: node, session: sessionId('s'), slots: 2, accepts: { from: 'everyone' } },
  ...changes,
});
const closed = { accepts: { from: 'nobody' } } as const;
const unavailable = new Set<typeof ada>();
const why = (workers: readonly Worker[], on: typeof ada | null = null) =>
  unschedulableReason(
    { spec: { ...plainJob, on }, submitter: ada, rejectedBy: new Map([[ben, 'refused: no GPU']]), lacking: new Set() },
    workers,
    (node) => node,
    (node) => (unavailable.has(node) ? { why: 'battery' } : null),
  );

it('reports why the requested machine cannot run a job, and whose owner can change that', () => {
  expect(english(why([worker(ada), worker(ben), worker(carla, closed)], carla))).toEqual({
    reason: 'carla may not run it: its owner does not accept work from the submitting machine',
    owner: carla,
  });
  expect(english(why([worker(ben), worker(carla, { slots: 0 })]))).toEqual({
    reason: 'no machine may run it (carla: runs no tasks; ben: refused: no GPU)',
    owner: carla,
  });
  expect(english(why([worker(ada)], carla))).toEqual({ reason: 'it requires carla, currently offline', owner: null });
  expect(why([worker(ben), worker(ada)])).toBeNull();
});

it('reports a pending approval in preference to the rejections of other machines', () => {
  const asks = { limits: { ...noLimits, asks: true } };
  expect(english(why([worker(ben), worker(carla, asks)]))).toEqual({
    reason: 'it waits for approval from the owner of carla',
    owner: null,
  });
  const answered = { limits: { ...asks.limits, answers: [{ about: 'machine', value: ada, yes: false }] } } as const;
  expect(english(why([worker(carla, answered)])?.reason)).toBe('carla may not run it: its owner declined');
});

it('reports an unavailable machine without referring the user to its owner', () => {
  unavailable.add(carla);
  expect(english(why([worker(carla, closed)]))).toEqual({
    reason: 'carla may not run it: runs on battery',
    owner: null,
  });
  expect(english(why([worker(carla, { ...closed, slots: 0 })])?.reason)).toBe('carla may not run it: runs no tasks');
  unavailable.clear();
});
