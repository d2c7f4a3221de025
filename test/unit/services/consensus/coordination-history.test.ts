import { describe, expect, it } from 'vitest';
import { nodeId, slot } from '../../../../shared/domain/ids.ts';
import type { Failure } from '../../../../shared/domain/failure.ts';
import { english } from '../../../../shared/language/message.ts';
import type { NodeEvent } from '../../../../src-main/core/node/messages.ts';
import { newChain } from '../../../../src-main/core/paxos/hash-chain.ts';
import type { Journal } from '../../../../src-main/ports/journal.ts';
import { CoordinationHistory, recentEntriesMax } from '../../../../src-main/services/consensus/coordination-history.ts';
import { DiskTiming, timedJournal } from '../../../../src-main/services/disk/sync-latency.ts';
import { ManualClock } from '../fakes.ts';

const ada = nodeId('ada');
const bob = nodeId('bob');
const ballot = { epoch: 0, config: 1, round: 3, rank: 100, voter: bob };

const coordinates = (coordinator: typeof ada | null, reason: string): NodeEvent => ({
  type: 'coordinator-changed',
  coordinator,
  ballot: coordinator === null ? null : ballot,
  reason,
});
const applied = (at: number): NodeEvent => ({
  type: 'applied',
  slot: slot(at),
  request: null,
  result: { type: 'done' },
  events: [],
});

describe('the coordination history', () => {
  it('records each coordinator, the reason, and the preceding time without one', async () => {
    const clock = new ManualClock();
    const record = new CoordinationHistory(nodeId('self'), clock, String, null);
    record.record(coordinates(ada, 'no voter of higher rank answered'));
    await clock.advance(5_000);
    record.record(coordinates(null, 'its connection was closed'));
    await clock.advance(700);
    record.record(coordinates(null, 'still nobody'));
    await clock.advance(300);
    record.record(coordinates(bob, 'ada is gone'));
    expect(english(record.events().map(({ text, reason, silentMs }) => [text, reason, silentMs]))).toEqual([
      ['bob is the coordinator', 'ada is gone', 1_000],
      ['There is no coordinator', 'still nobody', null],
      ['Lost contact with the coordinator ada', 'its connection was closed', null],
      ['ada is the coordinator', 'no voter of higher rank answered', 0],
    ]);
  });

  it('keeps the latest divergence of each machine and explains its consequence', () => {
    const record = new CoordinationHistory(nodeId('self'), new ManualClock(), String, null);
    const checkpoint = { epoch: 0, slot: slot(1_000), chain: newChain(slot(0)), state: '' };
    const found = (at: number, settled: boolean): NodeEvent => ({
      type: 'diverged',
      divergence: { slot: slot(at), node: ada, which: 'state', own: checkpoint, theirs: checkpoint, settled },
    });
    record.record(found(1_000, false));
    record.record(found(2_000, true));
    expect(record.divergences().map((one) => [one.slot, one.settled])).toEqual([[2_000, true]]);
    expect(english(record.events().map(({ kind, text, reason }) => [kind, text, reason]))).toEqual([
      [
        'divergence',
        'ada has a different state than the others at slot 2000',
        'a majority agrees, so it sets its own state aside and copies theirs',
      ],
      [
        'divergence',
        'ada and another machine differ in their state at slot 1000',
        'there is no third copy to decide which is right; both continue and nothing is discarded',
      ],
    ]);
  });

  it('keeps a bounded number of events and entries, the newest first', () => {
    const record = new CoordinationHistory(nodeId('self'), new ManualClock(), String, 7);
    for (let at = 1; at <= 1_000; at++) {
      record.record(coordinates(at % 2 === 0 ? ada : null, String(at)));
      record.record(applied(at));
    }
    expect(record.events()).toHaveLength(100);
    expect(english(record.events()[0]?.reason)).toBe('1000');
    expect(record.entries(3).map((entry) => entry.slot)).toEqual([1_000, 999, 998]);
    expect(record.entries(10_000)).toHaveLength(recentEntriesMax);
    expect(record.snapshot).toEqual({ slot: 7, at: null });
  });
});

describe('disk sync timing', () => {
  it('measures from the append until the write is durable, and only for synced appends', async () => {
    const clock = new ManualClock();
    const timing = new DiskTiming();
    const waiting: ((failure?: Failure) => void)[] = [];
    const journal: Journal = {
      append: (_records, _options, done) => void waiting.push(done),
      replaceHead: (_head, done) => done(),
      bytes: 12,
      close: async () => undefined,
    };
    const timed = timedJournal(journal, clock, timing);
    expect(timing.percentiles()).toBeNull();
    for (let tookMs = 1; tookMs <= 100; tookMs++) {
      timed.append([], { sync: true }, () => undefined);
      await clock.advance(tookMs);
      waiting.pop()?.();
    }
    timed.append([], { sync: false }, () => undefined);
    await clock.advance(9_999);
    waiting.pop()?.();
    expect(timing.percentiles()).toEqual({ p50Ms: 51, p99Ms: 100, worstMs: 100, writes: 100 });
    expect(timed.bytes).toBe(12);
  });
});

it('does not say that a machine has lost contact with itself', () => {
  const anna = nodeId('anna');
  const history = new CoordinationHistory(anna, new ManualClock(), String, null);
  for (const coordinator of [anna, null])
    history.record({ type: 'coordinator-changed', coordinator, ballot: null, reason: '' });
  expect(english(history.events()[0]?.text)).toBe('anna ended its term as coordinator');
});
