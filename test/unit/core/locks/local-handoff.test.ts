import { describe, expect, it } from 'vitest';
import { lockName, slot, wallTime } from '../../../../shared/domain/ids.ts';
import type { LockMode } from '../../../../src-main/core/locks/commands.ts';
import { LockTable } from '../../../../src-main/core/locks/lock-table.ts';
import type { LockClaim } from '../../../../src-main/core/locks/records.ts';
import { isTokenAheadOfLog, findLocalHolder } from '../../../../src-main/core/locks/local-handoff.ts';
import type { LogMoment } from '../../../../src-main/core/machine/time.ts';
import { machine, run, token } from '../state-machine/harness.ts';

const x = lockName('x');
const moment = (at: number): LogMoment => ({ slot: slot(at), at: wallTime(at) });
const claim = (name: string, owner: string): LockClaim => ({
  session: run(name),
  node: machine(name),
  owner,
  label: '',
});

/** Returns a table with one lock that was requested in this order, in consecutive slots from 1. */
function tableWithClaims(
  ...asked: { name: string; owner: string; ticketed?: boolean; mode?: LockMode; delayMs?: number }[]
): LockTable {
  const table = new LockTable();
  asked.forEach(({ name, owner, ticketed = true, mode = { type: 'exclusive' }, delayMs = 0 }, at) => {
    const wishes = [{ name: x, mode }];
    table.requestAll(
      { claim: claim(name, owner), wishes, wait: true, delayMs, keeps: false, ticketed },
      moment(at + 1),
    );
  });
  return table;
}

const localHolder = (table: LockTable, name: string, ...ended: string[]): string | null => {
  const turn = findLocalHolder(table.get(x), run(name), (owner) => ended.includes(owner));
  return turn === null ? null : `${turn.owner}@${turn.token}`;
};

describe('handing a lock over locally on one machine', () => {
  it('passes the lock to the next claim of the same machine, with the token that the log will assign', () => {
    const table = tableWithClaims({ name: 'a', owner: '1' }, { name: 'a', owner: '2' }, { name: 'a', owner: '3' });
    expect(localHolder(table, 'a')).toBe('1@1');
    expect(localHolder(table, 'a', '1')).toBe('2@2');
    expect(localHolder(table, 'a', '1', '2')).toBe('3@3');
    expect(localHolder(table, 'a', '1', '2', '3')).toBeNull();
    table.abandon(x, run('a'), '1', moment(10));
    expect(table.get(x)?.holders).toMatchObject([{ owner: '2', token: 2 }]);
  });

  it('may be ahead of the log, and others can tell which tokens may be in use', () => {
    const table = tableWithClaims({ name: 'a', owner: '1' }, { name: 'a', owner: '2' }, { name: 'b', owner: '3' });
    const ahead = [1, 2, 3].filter((at) => isTokenAheadOfLog(table.get(x), token(at)));
    expect(ahead).toEqual([2]);
  });

  it('never skips a claim of another machine', () => {
    const table = tableWithClaims({ name: 'a', owner: '1' }, { name: 'b', owner: '2' }, { name: 'a', owner: '3' });
    expect(localHolder(table, 'a', '1')).toBeNull();
    expect(localHolder(table, 'b')).toBeNull();
  });

  it('is left to the log when the token is not known in advance or readers are involved', () => {
    const plain = { name: 'a', owner: '2', ticketed: false };
    expect(localHolder(tableWithClaims({ name: 'a', owner: '1' }, plain), 'a', '1')).toBeNull();
    const reader = { name: 'a', owner: '2', mode: { type: 'shared' } } as const;
    expect(localHolder(tableWithClaims({ name: 'a', owner: '1' }, reader), 'a', '1')).toBeNull();
    expect(localHolder(tableWithClaims({ ...reader, owner: '1' }, { name: 'a', owner: '2' }), 'a', '1')).toBeNull();
  });

  it('issues no ticket behind an unticketed claim, whose token will be larger', () => {
    const table = tableWithClaims(
      { name: 'a', owner: '1' },
      { name: 'a', owner: '2', ticketed: false },
      { name: 'a', owner: '3' },
    );
    table.abandon(x, run('a'), '1', moment(10));
    expect(table.get(x)?.holders).toMatchObject([{ owner: '2', token: 10 }]);
    table.abandon(x, run('a'), '2', moment(11));
    expect(table.get(x)?.holders).toMatchObject([{ owner: '3', token: 11 }]);
  });

  it('blocks the lock for the delay of every claim that a lost machine may have handed it to', () => {
    const table = tableWithClaims(
      { name: 'a', owner: '1', delayMs: 1_000 },
      { name: 'a', owner: '2', delayMs: 5_000 },
      { name: 'b', owner: '3' },
    );
    const changes = table.endSession(run('a'), true, moment(10));
    expect(changes.map(({ type, holder }) => `${type} ${holder.owner}`)).toEqual(['ended 2', 'ended 1']);
    expect(table.get(x)?.delays.map(({ delayMs }) => delayMs)).toEqual([5_000, 1_000]);
    table.endDelay(x, slot(10), moment(11));
    expect(table.get(x)?.holders).toMatchObject([{ owner: '3', token: 3 }]);
  });

  it('also blocks the lock when the previous holder was force-released', () => {
    const table = tableWithClaims(
      { name: 'a', owner: '1', delayMs: 1_000 },
      { name: 'a', owner: '2', delayMs: 1_000 },
      { name: 'b', owner: '3' },
    );
    const first = findLocalHolder(table.get(x), run('a'), () => false);
    if (first === null) throw new Error('the first has it');
    table.forceRelease(x, first.token, '', moment(9));
    table.endSession(run('a'), true, moment(10));
    table.endDelay(x, slot(9), moment(11));
    expect(table.get(x)?.holders).toEqual([]);
    table.endDelay(x, slot(10), moment(12));
    expect(table.get(x)?.holders).toMatchObject([{ owner: '3' }]);
  });
});
