import { describe as group, expect, it } from 'vitest';
import { nodeId, slot, wallTime } from '../../../../shared/domain/ids.ts';
import { instant } from '../../../../src-main/core/machine/time.ts';
import { lanTiming } from '../../../../src-main/core/machine/timing.ts';
import { CoordinatorMonitor } from '../../../../src-main/core/node/coordinator-monitor.ts';
import type { VoterConfig } from '../../../../src-main/core/paxos/voters.ts';
import { RankTable } from '../../../../src-main/core/ranks/rank-table.ts';

const anna = nodeId('anna');
const boris = nodeId('boris');
const chloe = nodeId('chloe');
const incarnation = 'i1';
const seat = (node: typeof anna): VoterConfig['voters'][number] => ({ node, incarnation, rank: 100 });
const three: VoterConfig = {
  epoch: 0,
  id: 2,
  firstSlot: slot(5),
  voters: [seat(anna), seat(boris), seat(chloe)],
  cuts: [],
};
const members = new Set([anna, boris, chloe]);
const hoursOf = (): number => 0;

/** Returns the monitor of coordinator Anna, and a helper that makes instants. */
function atWork(): { duties: CoordinatorMonitor; at: (ms: number) => ReturnType<typeof instant> } {
  const duties = new CoordinatorMonitor({ node: anna, incarnation }, lanTiming);
  return { duties, at: (ms) => instant(ms) };
}

function answerUntil(duties: CoordinatorMonitor, fromMs: number, toMs: number): void {
  for (let ms = fromMs; ms <= toMs; ms += lanTiming.heartbeatMs) {
    for (const node of [boris, chloe]) duties.recordAck(instant(ms), node, { committed: slot(9), incarnation });
  }
}

group('a coordinator', () => {
  it('removes a voter that announces that it leaves', () => {
    const { duties, at } = atWork();
    duties.beginTerm(at(0));
    answerUntil(duties, 0, 30_000);
    duties.recordDeparture(boris, 'leave');
    const voters = duties.voters(at(30_000), {
      config: three,
      committed: slot(9),
      members,
      ranks: new RankTable(),
      leaving: [],
      hoursOf,
    });
    expect(voters?.map(({ node }) => node)).toEqual([anna]);
  });

  it('forgets the departures of its previous term when a new term starts', () => {
    const { duties, at } = atWork();
    duties.beginTerm(at(0));
    duties.recordDeparture(boris, 'suspend');
    duties.recordDeparture(anna, 'suspend');
    duties.beginTerm(at(60_000));
    answerUntil(duties, 60_000, 90_000);
    expect(
      duties.voters(at(90_000), {
        config: three,
        committed: slot(9),
        members,
        ranks: new RankTable(),
        leaving: [],
        hoursOf,
      }),
    ).toBeNull();
  });

  it('takes voter ranks from the log, so a sleeping home base stays the sole voter', () => {
    const { duties, at } = atWork();
    const alone: VoterConfig = { ...three, voters: [seat(anna)] };
    const ranks = new RankTable();
    ranks.move([{ node: boris, band: 3 }], wallTime(1_800_000_000_000));
    ranks.move([{ node: boris, band: 4 }], wallTime(1_800_100_000_000));
    const choose = () =>
      duties.voters(at(30_000), { config: alone, committed: slot(9), members, ranks, leaving: [], hoursOf });
    duties.beginTerm(at(0));
    for (let ms = 0; ms <= 30_000; ms += lanTiming.heartbeatMs)
      duties.recordAck(at(ms), boris, { committed: slot(9), incarnation });
    duties.recordDeparture(anna, 'suspend');
    expect(choose()?.map(({ node }) => node)).toEqual([boris]);
    ranks.pin(anna, 'home-base');
    expect(choose()).toBeNull();
  });

  it('counts a voter that announced its departure as gone until it answers again', () => {
    const { duties, at } = atWork();
    const choose = (ms: number) =>
      duties.voters(at(ms), {
        config: three,
        committed: slot(9),
        members,
        ranks: new RankTable(),
        leaving: [],
        hoursOf,
      });
    duties.beginTerm(at(0));
    answerUntil(duties, 0, 30_000);
    duties.recordDeparture(boris, 'suspend');
    duties.forget(boris);
    expect(choose(30_000)).toBeNull();
    duties.recordDeparture(chloe, 'suspend');
    expect(choose(30_000)?.map(({ node }) => node)).toEqual([anna]);
    for (let ms = 40_000; ms <= 50_000; ms += lanTiming.heartbeatMs)
      for (const node of [boris, chloe]) duties.recordAck(at(ms), node, { committed: slot(9), incarnation });
    expect(choose(50_000)).toBeNull();
  });
});
