import fc from 'fast-check';
import { expect, it } from 'vitest';
import { nodeId, sessionId, slot } from '../../../shared/domain/ids.ts';
import { parcelsOf, tallied, type Heartbeat } from '../../../src-main/runtime/relay/tally.ts';
import { decodeFrame, encodeFrames } from '../../../src-main/wire/frame.ts';
import type { Parcel, RelayMessage } from '../../../src-main/wire/relayed.ts';

const ballot = { epoch: 0, config: 1, round: 2, rank: 100, voter: nodeId('coordinator') };
const heartbeat: Heartbeat = { type: 'heartbeat', ballot, committed: slot(40), beat: 7, level: 32 };

const usual = { round: 2, beat: 7, committed: 40, incarnation: 'i1', seated: false, run: 'i1.1', session: 'i1.1' };

function answerOf(machine: string, differs: Partial<typeof usual> = {}, requests = 1): Parcel {
  const { round, beat, committed, incarnation, seated, run, session } = { ...usual, ...differs };
  const command = { type: 'session-renewed', session: sessionId(`${machine}#${session}`), renewal: 9 } as const;
  const request = { client: `${machine}#${run}`, sequence: 12, answeredBelow: 11, command };
  const messages: Parcel['messages'] = [
    { type: 'heartbeat-ack', ballot: { ...ballot, round }, beat, committed: slot(committed), incarnation, seated },
    { type: 'propose', requests: Array.from({ length: requests }, () => request) },
  ];
  return { from: nodeId(machine), messages: messages.slice(0, requests === 0 ? 1 : 2) };
}

/** What a coordinator reads of them. */
const carried = (messages: readonly RelayMessage[]): Parcel[] =>
  encodeFrames(messages)
    .map(decodeFrame)
    .flatMap((frame) => (frame.ok ? frame.value.messages : []))
    .flatMap((message) =>
      message.type === 'tally' ? parcelsOf(message) : message.type === 'passed-on' ? message.parcels : [],
    );

it('a coordinator reads the very answers that the voter got, however they differ', () => {
  const text = fc.string({ unit: fc.constantFrom('i', '1', '.', '#'), maxLength: 4 });
  const count = fc.nat(50);
  const all = {
    round: count,
    beat: count,
    committed: count,
    incarnation: text,
    seated: fc.boolean(),
    run: text,
    session: text,
  };
  const differs = fc.oneof(
    fc.constant({}),
    ...Object.entries(all).map(([field, value]) => fc.record({ [field]: value })),
  );
  fc.assert(
    fc.property(fc.array(fc.tuple(differs, fc.constantFrom(1, 1, 1, 0, 2)), { maxLength: 9 }), (kinds) => {
      const answers = kinds.map(([kind, requests], at) => answerOf(`machine-${at}`, kind, requests));
      expect(carried(tallied(heartbeat, answers)).sort((a, b) => a.from.localeCompare(b.from))).toEqual(answers);
    }),
    { seed: 32, numRuns: 300 },
  );
});

it('the usual answer is a line, also of a machine that has opened another session since its start', () => {
  const answers = [answerOf('a'), answerOf('b', { session: 'i1.2' }), answerOf('c', { committed: 39 })];
  expect(tallied(heartbeat, answers)).toMatchObject([
    { type: 'tally', lines: [{ session: undefined }, { session: 'b#i1.2' }] },
    { type: 'passed-on', parcels: [{ from: 'c' }] },
  ]);
});
