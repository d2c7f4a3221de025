import { describe, expect, it } from 'vitest';
import type { Operation } from './history.ts';
import { AckLedger } from './ack-ledger.ts';
import { checkFencedWrites, checkTenures, type Tenure } from './fencing.ts';
import { checkWitness } from './log-order-witness.ts';

const held = (client: string, token: number, start: number, end: number | null): Tenure => ({
  resource: 'lock',
  client,
  token,
  start,
  end,
});

describe('the lock tenure check', () => {
  it('accepts holders that follow one another', () => {
    expect(checkTenures([held('b', 2, 11, 20), held('a', 1, 0, 10)], { exclusive: true })).toEqual([]);
  });

  it('reports overlapping holders only when exclusivity is required', () => {
    const timeline = [held('a', 1, 0, 10), held('b', 2, 9, 20)];
    expect(checkTenures(timeline, { exclusive: true })).toHaveLength(1);
    expect(checkTenures(timeline, { exclusive: false })).toEqual([]);
  });

  it('reports a token that was granted twice, and one that decreased', () => {
    expect(checkTenures([held('a', 1, 0, 10), held('b', 1, 11, 20)], { exclusive: true })[0]).toContain(
      'granted to a and to b',
    );
    expect(checkTenures([held('a', 7, 0, 10), held('b', 3, 11, 20)], { exclusive: false })).toHaveLength(1);
  });

  it('reports a resource that accepted a write with a stale token', () => {
    const write = (token: number, at: number, accepted = true) => ({
      resource: 'file',
      client: 'a',
      token,
      at,
      accepted,
    });
    expect(checkFencedWrites([write(1, 0), write(2, 1), write(1, 2, false)])).toEqual([]);
    expect(checkFencedWrites([write(1, 0), write(2, 1), write(1, 2)])).toHaveLength(1);
  });
});

describe('the acknowledgement ledger', () => {
  it('reports items that are lost, duplicated or completed twice', () => {
    const ledger = new AckLedger();
    for (const id of ['1', '2', '3']) ledger.acknowledge(id, 0);
    const found = (id: string, completions = 1) => ({ id, completions, state: 'succeeded' });
    expect(ledger.problems([found('1'), found('2', 0), found('3'), found('never acknowledged')])).toEqual([]);
    const problems = ledger.problems([found('1'), found('1'), found('2', 2)]);
    expect(problems).toHaveLength(3);
    expect(problems.join('; ')).toMatch(/1 is there 2 times.*3, acknowledged.*lost|3.*lost/);
  });
});

describe('the witness check', () => {
  const put = (index: number, value: string, start: number, end: number): Operation => ({
    client: 'a',
    kind: 'put',
    key: 'x',
    arguments: { value },
    result: {},
    start,
    end,
    index,
  });
  const get = (index: number, value: string | null, start: number, end: number): Operation => ({
    ...put(index, '', start, end),
    kind: 'get',
    arguments: {},
    result: { value },
  });

  it('replays replies in log order', () => {
    expect(checkWitness([get(1, '1', 5, 6), put(2, '2', 0, 9), put(1, '1', 0, 3), get(2, '2', 7, 8)])).toEqual([]);
  });

  it('reports a reply that is inconsistent with its log position', () => {
    expect(checkWitness([put(1, '1', 0, 1), put(2, '2', 2, 3), get(2, '1', 4, 5)])).toHaveLength(1);
  });

  it('reports a read of an old position that started after a newer one was acknowledged', () => {
    expect(checkWitness([put(1, '1', 0, 1), put(2, '2', 2, 3), get(1, '1', 4, 5)])).toHaveLength(1);
  });

  it('uses an unanswered write to explain a reply only once', () => {
    const lost: Operation = {
      client: 'b',
      kind: 'put',
      key: 'x',
      arguments: { value: '2' },
      result: null,
      start: 0,
      end: null,
    };
    expect(checkWitness([lost, put(1, '1', 1, 2), get(3, '2', 3, 4)])).toEqual([]);
    expect(
      checkWitness([lost, put(1, '1', 1, 2), get(3, '2', 3, 4), put(4, '1', 5, 6), get(5, '2', 7, 8)]),
    ).toHaveLength(1);
  });
});
