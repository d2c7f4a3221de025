import { expect, it } from 'vitest';
import { fail, ok } from '../../../shared/domain/failure.ts';
import {
  MessageBodyReplicator,
  type MessageBodyReplicatorOptions,
} from '../../../src-main/services/queues/body-replicator.ts';
import { ManualClock, silentLogger } from './fakes.ts';

const hourMs = 3_600_000;

it('retains the copy of a finished message while there is no quorum, and releases it soon after the quorum returns', async () => {
  const copy = { hash: 'a'.repeat(64), ticket: 'b'.repeat(32) };
  const clock = new ManualClock();
  const logged = new Set([copy.ticket]);
  const forgotten: unknown[] = [];
  const aged: unknown[] = [];
  let isMajority = true;
  let hear: (event: object) => void = () => undefined;
  const replicator = await MessageBodyReplicator.open({
    clock,
    logger: silentLogger,
    streams: { handle: () => undefined },
    copies: { all: () => [copy], forget: (one: unknown) => forgotten.push(one) },
    store: { age: (hashes: unknown, byMs: number) => aged.push([hashes, byMs]) },
    replica: {
      onEvent: (listener: typeof hear) => void (hear = listener),
      readIndex: () => (isMajority ? ok(1) : fail('no-coordinator', 'nobody answers')),
      state: () => ({ queues: { tickets: () => logged } }),
    },
  } as unknown as MessageBodyReplicatorOptions);
  replicator.start();
  await clock.advance(2_000);

  isMajority = false;
  logged.clear();
  hear({ type: 'state-replaced' });
  await clock.advance(60_000);
  expect([forgotten, aged]).toEqual([[], []]);

  isMajority = true;
  await clock.advance(11_000);
  expect(forgotten).toEqual([copy]);
  expect(aged).toEqual([[[copy.hash], 23 * hourMs]]);
});
