import { describe, expect, it } from 'vitest';
import { nodeId } from '../../../../shared/domain/ids.ts';
import { explainTask } from '../../../../src-main/core/tasks/explain-placement.ts';
import {
  hashDistance,
  sortByHashDistance,
  hashOfNode,
  hashOfTask,
} from '../../../../src-main/core/tasks/hash-distance.ts';
import { placementViewOf } from '../../../../src-main/core/state-machine/state.ts';
import { Log, run } from '../state-machine/harness.ts';

const ownTasks = (log: Log, session: string) => log.place().assignments.filter((each) => each.session === session);

describe('decentralized assignment', () => {
  it('spreads many tasks evenly, and moves only the tasks of a machine that leaves', () => {
    const nodes = ['ada', 'ben', 'cleo', 'dora', 'emil'].map((name) => ({ name, place: hashOfNode(nodeId(name)) }));
    const nearest = (index: number, among: typeof nodes): string | undefined => {
      const task = hashOfTask('photos', { index });
      return among.toSorted((left, right) => hashDistance(task, left.place) - hashDistance(task, right.place))[0]?.name;
    };
    const tasks = Array.from({ length: 5_000 }, (_, index) => index);
    for (const { name } of nodes) {
      const share = tasks.filter((index) => nearest(index, nodes) === name).length;
      expect(share).toBeGreaterThan(800);
      expect(share).toBeLessThan(1_200);
    }
    const left = nodes.slice(1);
    const moved = tasks.filter((index) => nearest(index, nodes) !== nearest(index, left));
    expect(moved.every((index) => nearest(index, nodes) === 'ada')).toBe(true);
  });

  it('has every machine take its own part of one plan, each task once, without the coordinator assigning any', () => {
    const log = new Log();
    const names = ['a', 'b', 'c'];
    for (const name of names) log.open(name, 2);
    log.submit(5, { assign: 'decentralized' });

    const shares = names.map((name) => ownTasks(log, run(name)));
    expect(
      shares
        .flat()
        .map(({ index }) => index)
        .sort(),
    ).toEqual([0, 1, 2, 3, 4]);
    names.forEach((name, at) => log.do({ type: 'tasks-taken', session: run(name), tasks: shares[at] ?? [] }));
    expect(log.job(1).counts.assigned).toBe(5);
    expect(log.task(1, 0).attempts[0]?.reason).toMatch(
      /^nearest with free capacity of 3 machines \(\d of 2 slots used\)$/,
    );
  });

  it('gives a task to the first machine that takes it, and lets none take a coordinator-assigned task', () => {
    const log = new Log();
    for (const name of ['a', 'b']) log.open(name, 2);
    log.submit(1, { assign: 'decentralized' });
    log.submit(1);
    const wanted = [1, 2].map((job) => ({ job: log.job(job).id, index: 0, attempt: 1, reason: '' }));
    expect(log.do({ type: 'tasks-taken', session: run('a'), tasks: wanted })).toEqual({
      type: 'tasks-changed',
      count: 1,
    });
    expect(log.do({ type: 'tasks-taken', session: run('b'), tasks: wanted })).toEqual({
      type: 'tasks-changed',
      count: 0,
    });
    expect(log.task(2, 0).state).toBe('waiting');
  });

  it('explains the distance of each machine from a task, nearest first', () => {
    const log = new Log();
    for (const name of ['a', 'b', 'c']) log.open(name, 2);
    log.submit(1, { assign: 'decentralized' });
    const { machines } = explainTask(placementViewOf(log.state), log.job(1), log.task(1, 0));
    const distances = machines.map(({ distance }) => distance ?? -1);
    expect(distances).toEqual([...distances].sort((left, right) => left - right));
    expect(machines[0]?.node).toBe(sortByHashDistance('job', { index: 0 }, ['a', 'b', 'c'].map(nodeId))[0]?.node);
    log.submit(1);
    expect(explainTask(placementViewOf(log.state), log.job(2), log.task(2, 0)).machines[0]?.distance).toBeNull();
  });

  it('passes the tasks of a machine that is lost or full to the next nearest', () => {
    const log = new Log();
    for (const name of ['a', 'b', 'c']) log.open(name, 8);
    log.submit(8, { assign: 'decentralized' });
    const before = ownTasks(log, run('a'));
    log.do({ type: 'session-closed', session: run('b') });
    const after = ['a', 'c'].map((name) => ownTasks(log, run(name)));
    expect(after.flat()).toHaveLength(8);
    expect(after[0]?.map(({ index }) => index)).toEqual(expect.arrayContaining(before.map(({ index }) => index)));
  });
});
