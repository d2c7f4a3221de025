import { describe, expect, it } from 'vitest';
import { nodeId, type NodeId } from '../../../../shared/domain/ids.ts';
import { chooseVoters } from '../../../../src-main/core/membership/voter-selection.ts';
import type {
  VoterCandidate,
  Departure,
  VoterSeat,
} from '../../../../src-main/core/membership/voter-selection-input.ts';
import type { RankPin } from '../../../../src-main/core/ranks/rank-table.ts';

const timing = { voterSettleMs: 1_000, voterSilentMs: 10_000, voterStableMs: 600_000 };
const seat = (node: string, incarnation = `${node}1`): VoterSeat => ({ node: nodeId(node), incarnation, rank: 100 });
const seats = (nodes: string): VoterSeat[] => [...nodes].map((node) => seat(node));

interface Known {
  readonly lag?: number;
  readonly incarnation?: string;
  readonly steadyMs?: number;
  readonly rank?: number;
  readonly pin?: RankPin;
}

const candidate = (node: string, known: Known = {}): VoterCandidate => ({
  node: nodeId(node),
  incarnation: known.incarnation ?? `${node}1`,
  rank: known.rank ?? 100,
  pin: known.pin ?? 'none',
  lag: known.lag ?? 0,
  steadyMs: known.steadyMs ?? 2_000,
});
const candidates = (nodes: string, known: Known = {}): VoterCandidate[] =>
  [...nodes].map((node) => candidate(node, known));

function choose(
  present: readonly VoterSeat[],
  heard: readonly VoterCandidate[],
  more: {
    readonly members?: string;
    readonly departing?: Readonly<Record<string, Departure>>;
    readonly absentMs?: Readonly<Record<string, number>>;
    readonly self?: string;
    /** Per machine, the hours of recent weeks in which the coordinator saw it online. */
    readonly hours?: Readonly<Record<string, number>>;
  } = {},
): string | null {
  const members = more.members ?? 'abcdefgh';
  const self = nodeId(more.self ?? 'a');
  const chosen = chooseVoters({
    self,
    seats: present,
    // The coordinator always regards itself as steady.
    candidates: heard.map((one) => (one.node === self ? { ...one, steadyMs: Number.POSITIVE_INFINITY } : one)),
    isMember: (node) => members.includes(node),
    memberCount: members.length,
    departing: new Map(Object.entries(more.departing ?? {}) as [NodeId, Departure][]),
    absentMs: (node) => more.absentMs?.[node] ?? 0,
    hoursOf: (node) => more.hours?.[node] ?? 0,
    timing,
  });
  return (
    chosen
      ?.map(({ node }) => node)
      .sort()
      .join('') ?? null
  );
}

describe('voter selection', () => {
  it('stays with one voter while there are fewer than three machines', () => {
    expect(choose(seats('a'), candidates('ab'))).toBeNull();
  });

  it('grows to three as soon as three machines have the log and have settled', () => {
    expect(choose(seats('a'), candidates('abc'))).toBe('abc');
    expect(choose(seats('a'), [...candidates('ab'), candidate('c', { steadyMs: 900 })])).toBeNull();
  });

  it('does not promote a machine that lags or is silent', () => {
    expect(choose(seats('a'), [...candidates('ac'), candidate('b', { lag: 251 })])).toBeNull();
    expect(choose(seats('a'), candidates('ac'))).toBeNull();
  });

  it('keeps a voter that is merely asleep', () => {
    expect(choose(seats('abc'), candidates('abd'), { absentMs: { c: 599_000 } })).toBeNull();
  });

  it('replaces a long-silent voter with a machine that has long been steady', () => {
    const steady = [...candidates('ab'), candidate('d', { steadyMs: 600_000 })];
    expect(choose(seats('abc'), steady, { absentMs: { c: 600_000 } })).toBe('abd');
    expect(choose(seats('abc'), candidates('abd'), { absentMs: { c: 600_000 } })).toBeNull();
  });

  it('replaces a voter that left the swarm or has a new incarnation', () => {
    expect(choose(seats('abc'), candidates('abd'), { members: 'abd' })).toBe('abd');
    expect(choose(seats('abc'), [...candidates('abd'), candidate('c', { incarnation: 'c2' })])).toBe('abc');
  });

  it('waits for a machine that is about to settle before reducing the number of voters', () => {
    const settling = [...candidates('ab'), candidate('c', { incarnation: 'c2', steadyMs: 10 })];
    expect(choose(seats('abc'), settling)).toBeNull();
  });

  it('never selects two voters: without a third, the coordinator votes alone', () => {
    expect(choose(seats('abc'), candidates('ab'), { members: 'ab' })).toBe('a');
  });

  it('grows to five only with seven steady machines, and falls back to three without five', () => {
    const steady = candidates('abcdefg', { steadyMs: 600_000 });
    expect(choose(seats('abc'), steady)).toBe('abcde');
    expect(choose(seats('abc'), steady.slice(1))).toBeNull();
    expect(choose(seats('abcde'), candidates('abcd'), { members: 'abcd' })).toBe('abc');
  });

  it.each(['suspend', 'shutdown'] as const)('replaces a voter that announces a %s, or else keeps it', (departure) => {
    expect(choose(seats('abc'), candidates('abcd'), { departing: { b: departure } })).toBe('acd');
    expect(choose(seats('abc'), candidates('abc'), { departing: { b: departure } })).toBeNull();
    expect(choose(seats('abc'), candidates('abc'), { departing: { a: departure } })).toBeNull();
    expect(choose(seats('abcde'), candidates('abcde'), { departing: { d: departure, e: departure } })).toBeNull();
  });

  it('takes the seat from a voter that leaves for good', () => {
    expect(choose(seats('abc'), candidates('abc'), { departing: { b: 'leave' } })).toBe('a');
    expect(choose(seats('abc'), candidates('abc'), { departing: { a: 'suspend', b: 'leave' } })).toBe('c');
  });

  it('shrinks for the departure that would end the majority, and no further than it must', () => {
    const two = { b: 'suspend', c: 'shutdown' } as const;
    expect(choose(seats('abc'), candidates('abc'), { departing: two })).toBe('a');
    expect(choose(seats('abc'), candidates('ab'), { departing: { a: 'suspend' }, absentMs: { c: 1_000 } })).toBe('b');
    expect(choose(seats('abc'), candidates('abcd'), { departing: two })).toBe('abd');
    const three = { ...two, d: 'suspend' } as const;
    expect(choose(seats('abcde'), candidates('abcde'), { departing: three })).toBe('abe');
    expect(choose(seats('abcde'), candidates('abcdefgh'), { departing: three })).toBe('aef');
  });

  it('does not shrink before it could have heard from every voter, nor once the quorum is gone', () => {
    expect(choose(seats('abc'), candidates('ab'), { departing: { b: 'suspend' }, absentMs: { c: 999 } })).toBeNull();
    expect(choose(seats('abc'), candidates('a'), { departing: { b: 'suspend' }, absentMs: { c: 1_000 } })).toBeNull();
  });

  it('keeps a sole voter that goes to sleep, unless a much higher-ranked machine is awake or the voter leaves for good', () => {
    expect(choose(seats('a'), candidates('ab'), { departing: { a: 'suspend' } })).toBeNull();
    const above = (rank: number): VoterCandidate[] => [candidate('a'), candidate('b', { rank })];
    expect(choose(seats('a'), above(199), { departing: { a: 'suspend' } })).toBeNull();
    expect(choose(seats('a'), above(200), { departing: { a: 'suspend' } })).toBe('b');
    expect(choose(seats('a'), candidates('ab'), { departing: { a: 'leave' } })).toBe('b');
  });

  it('never makes a machine without the log the sole voter', () => {
    expect(choose(seats('abc'), candidates('ab'), { departing: { a: 'leave' }, members: 'ac' })).toBeNull();
  });
});

const steadyMs = 600_000;
const homeBase = (node: string, known: Known = {}): VoterCandidate =>
  candidate(node, { pin: 'home-base', rank: 200, ...known });

describe('voter selection with a home base', () => {
  it('shrinks to the home base when a voter is silent, while a quorum remains to decide it', () => {
    const heard = [candidate('a'), homeBase('b', { steadyMs: 10_000 })];
    expect(choose(seats('abc'), heard, { absentMs: { c: 10_000 } })).toBe('b');
    expect(choose(seats('abc'), heard, { absentMs: { c: 9_999 } })).toBeNull();
  });

  it('replaces the silent voter instead if another machine has long been steady', () => {
    const heard = [homeBase('a'), candidate('b'), candidate('d', { steadyMs })];
    expect(choose(seats('abc'), heard, { absentMs: { c: 10_000 } })).toBe('abd');
  });

  it('does not shrink to a machine that just came back, lags, lost its disk or is about to leave', () => {
    const absentMs = { c: 10_000 };
    const to = (base: VoterCandidate, departing: Readonly<Record<string, Departure>> = {}): string | null =>
      choose(seats('abc'), [candidate('a'), base], { absentMs, departing });
    expect(to(homeBase('b', { steadyMs: 9_999 }))).toBeNull();
    expect(to(homeBase('b', { lag: 251 }))).toBeNull();
    expect(to(homeBase('b', { incarnation: 'b2', steadyMs }))).not.toBe('b');
    expect(to(homeBase('b'), { b: 'suspend' })).toBe('a');
    expect(
      choose(seats('abc'), [...candidates('ac'), homeBase('b', { steadyMs })], { departing: { b: 'suspend' } }),
    ).toBeNull();
  });

  it('keeps the home base rather than the coordinator when voters announce their departure', () => {
    const heard = [...candidates('ac'), homeBase('b', { steadyMs: 10_000 })];
    expect(choose(seats('abc'), heard, { departing: { c: 'suspend' } })).toBe('b');
  });

  it('grows again to three only when two others have long been steady', () => {
    const steady = [homeBase('a'), candidate('b', { steadyMs })];
    expect(choose(seats('a'), [...steady, candidate('c', { steadyMs: steadyMs - 1 })])).toBeNull();
    expect(choose(seats('a'), [...steady, candidate('c', { steadyMs })])).toBe('abc');
  });

  it('promotes the home base once it has long been steady, replacing the sole voter or the least preferred one', () => {
    expect(choose(seats('a'), [candidate('a'), homeBase('b', { steadyMs: steadyMs - 1 })])).toBeNull();
    expect(choose(seats('a'), [candidate('a'), homeBase('b', { steadyMs })])).toBe('b');
    const heard = [candidate('a', { rank: 50 }), candidate('b', { rank: 150 }), candidate('c', { rank: 100 })];
    expect(choose(seats('abc'), [...heard, homeBase('d', { steadyMs })])).toBe('abd');
  });

  it('does not move the vote back and forth between two home bases', () => {
    expect(choose(seats('b'), [homeBase('a', { steadyMs }), homeBase('b')], { self: 'b' })).toBeNull();
  });
});

describe('voter selection by observed uptime', () => {
  it('shrinks to a top-band machine that is two bands above all others', () => {
    const absentMs = { c: 10_000 };
    const standing = (rank: number, others: number): string | null => {
      const three = [seat('a'), seat('b'), { ...seat('c'), rank: others }];
      return choose(three, [candidate('a', { rank: others }), candidate('b', { rank, steadyMs })], { absentMs });
    };
    expect(standing(200, 100)).toBe('b');
    expect(standing(200, 101)).toBeNull();
    expect(standing(150, 0)).toBeNull();
  });

  it('keeps a silent voter when the machines have similar ranks', () => {
    expect(choose(seats('abc'), candidates('ab', { rank: 200 }), { absentMs: { c: 599_000 } })).toBeNull();
  });

  it('moves the sole vote off a machine that is pinned never to coordinate', () => {
    const never = candidate('a', { pin: 'never', rank: 0 });
    expect(choose(seats('a'), [never, candidate('b', { steadyMs })])).toBe('b');
    expect(choose(seats('abc'), [never, candidate('b')], { members: 'ab' })).toBe('b');
  });

  it('shrinks five voters to three when one more silent voter would lose the quorum', () => {
    const absentMs = { d: 10_000, e: 10_000 };
    expect(choose(seats('abcde'), candidates('abc'), { absentMs })).toBe('abc');
    expect(choose(seats('abcde'), candidates('abcd'), { absentMs: { e: 10_000 } })).toBeNull();
  });
});

describe('voter selection by overlapping online hours', () => {
  const suspends = { departing: { a: 'suspend' } } as const;

  it('passes the sole vote of a machine going to sleep to one that is awake in most of its hours', () => {
    expect(choose(seats('a'), candidates('abc'), { ...suspends, hours: { a: 100, b: 75, c: 80 } })).toBe('c');
    expect(choose(seats('a'), candidates('ab'), { ...suspends, hours: { a: 100, b: 75 } })).toBe('b');
    expect(choose(seats('a'), candidates('ab'), { ...suspends, hours: { a: 100, b: 74 } })).toBeNull();
  });

  it('prefers a machine with overlapping hours to a slightly higher-ranked one that rarely overlaps', () => {
    const two = [candidate('a'), candidate('b', { rank: 150 }), candidate('c')];
    expect(choose(seats('a'), two, { ...suspends, hours: { a: 100, b: 10, c: 80 } })).toBe('c');
  });

  it('does not pass the vote to a machine of far lower rank, or to one pinned as never', () => {
    const hours = { a: 100, b: 100 };
    expect(choose(seats('a'), [candidate('a'), candidate('b', { rank: 1 })], { ...suspends, hours })).toBe('b');
    expect(choose(seats('a'), [candidate('a'), candidate('b', { rank: 0 })], { ...suspends, hours })).toBeNull();
    expect(choose(seats('a'), [candidate('a'), candidate('b', { pin: 'never' })], { ...suspends, hours })).toBeNull();
  });

  it('leaves the vote with a sleeping home base, and passes it to one that is awake', () => {
    const hours = { a: 100, b: 100 };
    const plain = (node: string) => candidate(node);
    const base = (node: string) => homeBase(node, { rank: 150 });
    expect(choose(seats('a'), [base('a'), plain('b')], { ...suspends, hours })).toBeNull();
    expect(choose(seats('a'), [plain('a'), base('b')], { ...suspends, hours: { a: 100, b: 10 } })).toBe('b');
    expect(choose(seats('a'), [candidate('a', { pin: 'never', rank: 0 }), plain('b')], suspends)).toBe('b');
  });

  it('shrinks to the machine seen online most, discounting the hours in which the coordinator saw itself', () => {
    const departing = { c: 'leave' } as const;
    const kept = (b: number): string | null =>
      choose(seats('abc'), candidates('abc'), { departing, hours: { a: 100, b, c: 100 } });
    expect([kept(91), kept(90), kept(89)]).toEqual(['b', 'a', 'a']);
  });

  describe('when the desktop shuts down before the last laptop', () => {
    const evening = { departing: { a: 'shutdown' }, absentMs: { c: 60_000 }, hours: { a: 100, b: 40 } } as const;

    it('leaves the vote with the desktop', () => {
      expect(choose(seats('abc'), candidates('ab'), evening)).toBe('a');
    });

    it('keeps all seats in a swarm of three, so that any two can go on', () => {
      expect(choose(seats('abc'), candidates('ab'), { ...evening, members: 'abc' })).toBeNull();
    });

    it('gives the vote to the laptop if that is on about as much, or too little is known', () => {
      for (const hours of [{ a: 100, b: 75 }, { a: 11, b: 2 }, {}])
        for (const members of ['abc', 'abcd'])
          expect(choose(seats('abc'), candidates('ab'), { ...evening, hours, members })).toBe('b');
    });

    it('gives the vote to the laptop if the desktop leaves for good', () => {
      expect(choose(seats('abc'), candidates('ab'), { ...evening, departing: { a: 'leave' } })).toBe('b');
    });
  });

  it('keeps the coordinator when several voters remain', () => {
    const hours = { a: 100, b: 90, c: 90, d: 90, e: 90 };
    expect(choose(seats('abcde'), candidates('abcde'), { departing: { e: 'leave' }, hours })).toBe('abc');
  });

  it('promotes the machines that are seen online most', () => {
    expect(choose(seats('a'), candidates('abcd'), { hours: { a: 100, b: 10, c: 50, d: 40 } })).toBe('acd');
  });
});
