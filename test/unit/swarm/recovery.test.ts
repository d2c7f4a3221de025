import { describe, expect, it } from 'vitest';
import { swarmId, wallTime, type NodeId } from '../../../shared/domain/ids.ts';
import { english } from '../../../shared/language/message.ts';
import {
  confirmRecovery,
  mergeRecovery,
  objectToRecovery,
  parseRecovery,
  signRecovery,
  type SignedOrder,
} from '../../../src-main/swarm/recovery-order.ts';
import {
  singleAdminDelayMs,
  potentialConfirmers,
  remainingRecoveryWaitMs,
} from '../../../src-main/swarm/recovery-approval.ts';
import { createSigner } from './signers.ts';

const anna = createSigner();
const boris = createSigner();
const chloe = createSigner();
const dora = createSigner();
const swarm = swarmId('5a');
const order = { swarm, epoch: 3, opener: anna.id, abandoned: [chloe.id], issuedAt: wallTime(9) };
const record = signRecovery(anna, order);

function parsed(value: unknown): SignedOrder {
  const result = parseRecovery(swarm, value);
  if (!result.ok) throw new Error(english(result.failure.message));
  return result.value;
}

describe('a recovery order', () => {
  it('is valid only for its swarm and exactly as its admin signed it', () => {
    expect(parsed(record)).toEqual({ order: { ...order, admin: anna.id }, record });
    const forged = { ...record, text: record.text.replace('"epoch":3', '"epoch":4') };
    expect(parseRecovery(swarm, forged)).toMatchObject({ failure: { code: 'not-authorised' } });
    expect(parseRecovery(swarm, { text: '{}', signature: '' })).toMatchObject({ failure: { code: 'malformed' } });
    expect(parseRecovery(swarmId('ff'), record)).toMatchObject({ failure: { code: 'not-authorised' } });
  });

  it('accepts only confirmations and objections that were signed for exactly this order', () => {
    const other = signRecovery(anna, { ...order, abandoned: [chloe.id, dora.id] });
    const [moved] = confirmRecovery(boris, other).confirmations;
    const [objection] = objectToRecovery(boris, record).objections;
    expect(parsed({ ...record, confirmations: [moved, objection, null] }).record.confirmations).toEqual([]);
    expect(parsed({ ...record, objections: confirmRecovery(boris, record).confirmations }).record.objections).toEqual(
      [],
    );
    const confirmed = confirmRecovery(boris, record);
    expect(parsed(confirmed).record).toEqual(confirmed);
  });

  it('merges confirmations and objections from eligible signers, once each', () => {
    const one = confirmRecovery(boris, confirmRecovery(dora, record));
    const merged = mergeRecovery(one, objectToRecovery(chloe, confirmRecovery(boris, record)), (id) => id !== dora.id);
    expect(merged.confirmations.map(({ by }) => by)).toEqual([boris.id]);
    expect(merged.objections.map(({ by }) => by)).toEqual([chloe.id]);
  });
});

describe('how long a machine waits before it promises', () => {
  const admins = (now: readonly NodeId[], settled = now) => ({ now: new Set(now), settled: new Set(settled) });
  const alone = parsed(record);
  const confirmed = parsed(confirmRecovery(boris, record));

  it.each([
    ['not at all where there is one admin', alone, admins([anna.id]), 0, 0],
    ['a day where there are two', alone, admins([anna.id, boris.id]), 0, singleAdminDelayMs],
    ['the rest of the day', alone, admins([anna.id, boris.id]), singleAdminDelayMs - 5, 5],
    ['no more after it', alone, admins([anna.id, boris.id]), 2 * singleAdminDelayMs, 0],
    ['not at all once two have signed', confirmed, admins([anna.id, boris.id, dora.id]), 0, 0],
    ['a day when the second is no admin', confirmed, admins([anna.id, dora.id]), 0, singleAdminDelayMs],
    [
      'a day when the second was made one since',
      confirmed,
      admins([anna.id, boris.id], [anna.id, dora.id]),
      0,
      singleAdminDelayMs,
    ],
    ['a day when the others were removed since', alone, admins([anna.id], [anna.id, boris.id]), 0, singleAdminDelayMs],
  ])('%s', (_name, signed, known, knownMs, expected) => {
    expect(remainingRecoveryWaitMs(signed, known, knownMs)).toBe(expected);
  });

  it('is forever once another admin has objected, unless two have signed', () => {
    const all = admins([anna.id, boris.id, dora.id]);
    expect(remainingRecoveryWaitMs(parsed(objectToRecovery(dora, record)), all, 2 * singleAdminDelayMs)).toBeNull();
    expect(remainingRecoveryWaitMs(parsed(objectToRecovery(chloe, record)), all, 2 * singleAdminDelayMs)).toBe(0);
    expect(remainingRecoveryWaitMs(parsed(objectToRecovery(dora, confirmRecovery(boris, record))), all, 0)).toBe(0);
    // An objection cancels the same admin's earlier confirmation.
    expect(remainingRecoveryWaitMs(parsed(objectToRecovery(boris, confirmRecovery(boris, record))), all, 0)).toBeNull();
  });

  it('lists the admins that could still sign, excluding abandoned machines', () => {
    expect(potentialConfirmers(alone, admins([anna.id, boris.id, chloe.id]))).toEqual([boris.id]);
    expect(potentialConfirmers(parsed(objectToRecovery(dora, record)), admins([anna.id, boris.id, dora.id]))).toEqual(
      [],
    );
  });
});
