import { describe, expect, it } from 'vitest';
import { nodeId, slot, type NodeId } from '../../../../shared/domain/ids.ts';
import { instant } from '../../../../src-main/core/machine/time.ts';
import type { Departure } from '../../../../src-main/core/membership/voter-selection-input.ts';
import type { Clock } from '../../../../src-main/ports/clock.ts';
import { handOverVote } from '../../../../src-main/services/consensus/voter-handover.ts';

const a = nodeId('a');
const b = nodeId('b');

interface VoterState {
  voters: readonly NodeId[];
  configId: number;
  /** Configuration of the ballot that is followed; null when no coordinator is heard. */
  followed: number | null;
  /** The coordinator has answered that this machine keeps its seat. */
  isSeatKept?: boolean;
}

/** Fakes a peer whose swarm reacts to its departure, and a clock that advances only while the handover waits. */
function setUp(begins: VoterState, reaction: (state: VoterState) => void, connected = true) {
  const state = begins;
  const said: (Departure | null)[] = [];
  let now = 0;
  const clock = {
    now: () => instant(now),
    wall: () => 0,
    setTimer: (afterMs: number, fire: () => void) => {
      now += afterMs;
      reaction(state);
      queueMicrotask(fire);
      return () => undefined;
    },
  } as unknown as Clock;
  const voter = (node: NodeId) => ({ node, incarnation: 'i', rank: 100 });
  const peer = {
    self: a,
    replica: {
      status: () => ({
        isSeatKept: state.isSeatKept ?? false,
        config: { epoch: 0, id: state.configId, firstSlot: slot(1), voters: state.voters.map(voter), cuts: [] },
        coordinator: state.followed === null ? null : b,
        ballot: state.followed === null ? null : { epoch: 0, config: state.followed, round: 1, rank: 1, voter: b },
      }),
    },
    network: { peers: () => [{ id: b, connected, addresses: [] }] },
    announceDeparture: (departure: Departure | null) => said.push(departure),
  } as unknown as Parameters<typeof handOverVote>[0];
  return { peer, clock, said, elapsedMs: () => now };
}

const three = [a, b, nodeId('c')];

describe('handing over a seat', () => {
  it('ends when the next configuration has a coordinator, not when the stop-sign is seen', async () => {
    let statReader = 0;
    const { peer, clock, said, elapsedMs } = setUp({ voters: three, configId: 1, followed: 1 }, (state) => {
      statReader += 1;
      if (statReader === 2) Object.assign(state, { voters: [b], configId: 2, followed: null });
      if (statReader === 5) state.followed = 2;
    });
    expect(await handOverVote(peer, { departure: 'shutdown', withinMs: 2_000, clock })).toBe(true);
    expect(said).toEqual(['shutdown']);
    expect(elapsedMs()).toBe(250);
  });

  it('ends as soon as the coordinator says that the seat is kept', async () => {
    const { peer, clock, elapsedMs } = setUp({ voters: three, configId: 1, followed: 1 }, (state) => {
      state.isSeatKept = true;
    });
    expect(await handOverVote(peer, { departure: 'shutdown', withinMs: 2_000, clock })).toBe(true);
    expect(elapsedMs()).toBe(50);
  });

  it('gives up in time when nobody takes the seat', async () => {
    const { peer, clock, elapsedMs } = setUp({ voters: three, configId: 1, followed: 1 }, () => undefined);
    expect(await handOverVote(peer, { departure: 'leave', withinMs: 1_000, clock })).toBe(false);
    expect(elapsedMs()).toBe(1_000);
  });

  it('does not wait when the machine is not a voter or has no connected peers', async () => {
    const cases = [
      setUp({ voters: [b], configId: 1, followed: 1 }, () => undefined),
      setUp({ voters: three, configId: 1, followed: 1 }, () => undefined, false),
    ];
    for (const { peer, clock, said, elapsedMs } of cases) {
      expect(await handOverVote(peer, { departure: 'suspend', withinMs: 1_000, clock })).toBe(true);
      expect(elapsedMs()).toBe(0);
      expect(said).toEqual([]);
    }
  });

  it('announces its departure as the only voter too, and waits only if another machine takes over', async () => {
    const kept = setUp({ voters: [a], configId: 1, followed: 1, isSeatKept: true }, () => undefined);
    expect(await handOverVote(kept.peer, { departure: 'shutdown', withinMs: 1_000, clock: kept.clock })).toBe(true);
    expect(kept.said).toEqual(['shutdown']);
    expect(kept.elapsedMs()).toBe(0);

    const taken = setUp({ voters: [a], configId: 1, followed: 1 }, (state) =>
      Object.assign(state, { voters: [b], configId: 2, followed: 2 }),
    );
    expect(await handOverVote(taken.peer, { departure: 'shutdown', withinMs: 1_000, clock: taken.clock })).toBe(true);
    expect(taken.elapsedMs()).toBe(50);
  });

  it('hands over even the only seat when the machine leaves for good', async () => {
    const { peer, clock } = setUp({ voters: [a], configId: 1, followed: 1 }, (state) =>
      Object.assign(state, { voters: [b], configId: 2, followed: 2 }),
    );
    expect(await handOverVote(peer, { departure: 'leave', withinMs: 1_000, clock })).toBe(true);
  });
});
