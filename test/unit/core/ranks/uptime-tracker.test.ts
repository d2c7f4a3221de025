import { describe, expect, it } from 'vitest';
import { nodeId, wallTime, type NodeId } from '../../../../shared/domain/ids.ts';
import { membersMax } from '../../../../src-main/core/machine/limits.ts';
import { instant } from '../../../../src-main/core/machine/time.ts';
import { UptimeTracker } from '../../../../src-main/core/ranks/uptime-tracker.ts';
import { RankTable } from '../../../../src-main/core/ranks/rank-table.ts';

const self = nodeId('self');
const present = nodeId('present');
const absent = nodeId('absent');
const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
const epoch = 1_800_000_000_000;

/**
 * Simulates a machine that is awake between two hours and samples every ten minutes. `others` returns the connected
 * peers.
 */
function watch(evidence: UptimeTracker, from: number, to: number, others: (hour: number) => readonly NodeId[]): void {
  evidence.woke();
  for (let ms = from * hourMs; ms < to * hourMs; ms += 10 * minuteMs)
    evidence.sample(instant(ms), wallTime(epoch + ms), others(Math.floor(ms / hourMs)));
}

const hours = (evidence: UptimeTracker): number[] =>
  [self, present, absent].map((node) => Number(evidence.hoursOf(node).toFixed(1)));

describe('the uptime tracker', () => {
  it('counts the hours in which it was awake, and those in which each peer was connected', () => {
    const evidence = new UptimeTracker(self);
    watch(evidence, 0, 10, (hour) => (hour < 6 ? [present] : []));
    expect(hours(evidence)).toEqual([9.9, 5.9, 0]);
  });

  it('reports nothing before it has observed two hours', () => {
    const evidence = new UptimeTracker(self);
    watch(evidence, 0, 2, () => [present]);
    expect(hours(evidence)).toEqual([0, 0, 0]);
  });

  it('ignores connections that may be left over from before it slept', () => {
    const evidence = new UptimeTracker(self);
    watch(evidence, 0, 10, () => []);
    evidence.woke();
    for (let ms = 0; ms < 20_000; ms += 250)
      evidence.sample(instant(10 * hourMs + ms), wallTime(epoch + 10 * hourMs + ms), [present]);
    expect(evidence.hoursOf(present)).toBe(0);
    evidence.sample(instant(10 * hourMs + 20_000), wallTime(epoch + 10 * hourMs + 20_000), [present]);
    expect(evidence.hoursOf(present)).toBe(1);
  });

  it('returns a record to persist once an hour', () => {
    const evidence = new UptimeTracker(self);
    const statReader = Array.from({ length: 18 }, (_, look) =>
      evidence.sample(instant(look * 10 * minuteMs), wallTime(epoch + look * 10 * minuteMs), [present]),
    );
    // The first sample only starts the wait for connections.
    expect(statReader.flatMap((kept, look) => (kept === null ? [] : [look]))).toEqual([1, 6, 12]);
    expect(statReader[12]?.met.map(({ node }) => node)).toEqual([self, present]);
  });

  it('survives a restart, counting downtime as sleep', () => {
    const whole = new UptimeTracker(self);
    watch(whole, 0, 10, () => [present]);
    const restarted = new UptimeTracker(self, whole.record);
    for (const evidence of [whole, restarted]) watch(evidence, 30, 40, () => [absent]);
    expect(restarted.record).toEqual(whole.record);
    expect(hours(restarted)).toEqual([18.9, 9, 9.9]);
  });

  it('counts an hour once, however often the node restarts in it', () => {
    let evidence = new UptimeTracker(self);
    watch(evidence, 0, 3, () => [present]);
    const before = evidence.record;
    for (let start = 0; start < 3; start++) {
      evidence = new UptimeTracker(self, evidence.record);
      for (const ms of [0, 20_000])
        evidence.sample(instant(ms), wallTime(epoch + 2 * hourMs + 50 * minuteMs + ms), [present]);
    }
    expect(evidence.record).toEqual(before);
  });

  it('proposes no rank changes after a restart until it has sampled another hour', () => {
    const before = new UptimeTracker(self);
    watch(before, 0, 20, () => [present]);
    const evidence = new UptimeTracker(self, before.record);
    expect(evidence.moves(new RankTable(), [present])).toEqual([]);
    watch(evidence, 20, 21, () => [present]);
    expect(evidence.moves(new RankTable(), [present])).toEqual([{ node: present, band: 3 }]);
  });

  it('remembers as many machines as a swarm can have', () => {
    const evidence = new UptimeTracker(self);
    watch(evidence, 0, 1, () => Array.from({ length: membersMax + 10 }, (_, index) => nodeId(`n${index}`)));
    expect(evidence.record?.met).toHaveLength(membersMax);
  });

  it('decays old observations over weeks', () => {
    const evidence = new UptimeTracker(self);
    watch(evidence, 0, 10, () => [present]);
    watch(evidence, 14 * 24, 14 * 24 + 10, () => []);
    expect(evidence.hoursOf(present)).toBeCloseTo(10 / Math.E, 0);
  });

  it('proposes no rank changes before it has observed twelve hours', () => {
    const movesAfter = (until: number): number => {
      const evidence = new UptimeTracker(self);
      watch(evidence, 0, until, () => [present]);
      return evidence.moves(new RankTable(), [present]).length;
    };
    expect([movesAfter(12), movesAfter(13)]).toEqual([0, 1]);
  });

  it('moves machines one band per hour: up if nearly always seen, down if never seen', () => {
    const evidence = new UptimeTracker(self);
    const ranks = new RankTable();
    watch(evidence, 0, 20, () => [present]);
    const moves = [
      { node: present, band: 3 },
      { node: absent, band: 1 },
    ];
    expect(evidence.moves(ranks, [self, present, absent])).toEqual(moves);
    expect(evidence.moves(ranks, [self, present, absent])).toEqual([]);
    watch(evidence, 20, 21, () => [present]);
    expect(evidence.moves(ranks, [self, present, absent])).toEqual(moves);
  });

  it('leaves a machine in its band unless it is clearly outside it', () => {
    const evidence = new UptimeTracker(self);
    watch(evidence, 0, 100, (hour) => (hour % 10 < 6 ? [present] : []));
    expect(evidence.moves(new RankTable(), [present])).toEqual([]);
  });

  it('moves itself up when it has been awake around the clock for a day, and never down', () => {
    const movesOf = (until: number, awake: number): number[] => {
      const evidence = new UptimeTracker(self);
      for (let day = 0; 24 * day < until; day++) watch(evidence, 24 * day, 24 * day + awake, () => []);
      return evidence.moves(new RankTable(), [self]).map(({ band }) => band);
    };
    expect(movesOf(24, 23)).toEqual([]);
    expect(movesOf(72, 24)).toEqual([3]);
    expect(movesOf(72, 8)).toEqual([]);
  });
});
