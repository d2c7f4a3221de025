import { english } from '../../../shared/language/message.ts';
import fc from '../../seeded-check.ts';
import { expect, test } from 'vitest';
import type { Result } from '../../../shared/domain/failure.ts';
import { wallTime } from '../../../shared/domain/ids.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Role } from '../../../shared/domain/member.ts';
import {
  decodeMembership,
  grantsForRenamingMax,
  membershipRecordsMax,
} from '../../../src-main/swarm/membership-set.ts';
import type { MembershipSet } from '../../../src-main/swarm/membership-set.ts';
import { signGrant, signRevocation } from '../../../src-main/swarm/signed-records.ts';
import type { SignedRecord } from '../../../src-main/swarm/signed-records.ts';
import type { Signer } from '../../../src-main/swarm/signature.ts';
import { foundSwarm } from '../../../src-main/swarm/membership-file.ts';
import { createSigner } from './signers.ts';

function must<Value>(result: Result<Value>): Value {
  if (!result.ok) throw new Error(`${result.failure.code}: ${english(result.failure.message)}`);
  return result.value;
}

const founder = createSigner();
const alice = createSigner();
const bob = createSigner();
const carol = createSigner();
const newSwarm = (): MembershipSet =>
  must(foundSwarm(founder, { name: 'home', founderName: 'desk', now: wallTime(100) }));
const copyOf = (set: MembershipSet): MembershipSet => must(decodeMembership(set.encode()));
const admit = (set: MembershipSet, by: Signer, member: NodeId, role: Role = 'worker'): Result<null> =>
  set.grant(by, { member, name: 'name', role, now: wallTime(0) });
const rolesOf = (set: MembershipSet): Record<string, Role> =>
  Object.fromEntries(
    set.members().map(({ id, role }) => [[founder, alice, bob, carol].findIndex((signer) => signer.id === id), role]),
  );

/** Encodes the set as another machine would send it, with arbitrary extra records. */
function withRecords(set: MembershipSet, records: readonly unknown[]): string {
  const document = JSON.parse(set.encode()) as { records: unknown[] };
  return JSON.stringify({ ...document, records: [...document.records, ...records] });
}
const recordsOf = (set: MembershipSet): SignedRecord[] =>
  (JSON.parse(set.encode()) as { records: SignedRecord[] }).records;

test('names that a member asks for never undo a concurrent change of its role, and are limited in number', () => {
  const set = newSwarm();
  must(admit(set, founder, alice.id, 'admin'));
  must(admit(set, founder, bob.id));
  const unaware = copyOf(set);
  must(admit(set, founder, bob.id, 'observer'));
  const rename = (name: string) => unaware.rename(alice, { member: bob.id, name, now: wallTime(0) });
  for (let count = 1; count < grantsForRenamingMax; count++) {
    must(rename(`name ${count}`));
    expect(unaware.member(bob.id)).toMatchObject({ name: `name ${count}`, role: 'worker' });
  }
  expect(rename('one more')).toMatchObject({ ok: false, failure: { code: 'limit-reached' } });
  must(set.merge(unaware.encode()));
  expect(set.member(bob.id)?.role).toBe('observer');
});

test('the founder is the first admin, and admins admit others', () => {
  const set = newSwarm();
  must(admit(set, founder, alice.id, 'admin'));
  must(admit(set, alice, bob.id));
  expect(rolesOf(set)).toEqual({ 0: 'admin', 1: 'admin', 2: 'worker' });
  expect(admit(set, bob, carol.id)).toMatchObject({ ok: false, failure: { code: 'not-authorised' } });
});

test('a grant signed by a non-admin changes nothing', () => {
  const set = newSwarm();
  must(admit(set, founder, bob.id));
  const forged = signGrant(bob, {
    swarm: set.swarm,
    member: carol.id,
    name: 'x',
    role: 'admin',
    issuedAt: wallTime(500),
    serial: 9,
  });
  expect(set.merge(withRecords(set, [forged]))).toEqual({ ok: true, value: false });
  expect(set.isMember(carol.id)).toBe(false);
});

test('a record whose text or signature was altered is ignored', () => {
  const set = newSwarm();
  const grant = signGrant(founder, {
    swarm: set.swarm,
    member: bob.id,
    name: 'x',
    role: 'worker',
    issuedAt: wallTime(500),
    serial: 1,
  });
  const altered = { ...grant, text: grant.text.replace('"worker"', '"admin"') };
  expect(set.merge(withRecords(set, [altered]))).toEqual({ ok: true, value: false });
  expect(set.merge(withRecords(set, [grant]))).toEqual({ ok: true, value: true });
});

test('a revocation wins over grants up to its serial, in whatever order they arrive, and a later grant readmits', () => {
  const set = newSwarm();
  must(admit(set, founder, bob.id));
  const before = copyOf(set);
  must(set.revoke(founder, { member: bob.id, reason: 'stolen', now: wallTime(0) }));
  must(before.merge(set.encode()));
  const replay = signGrant(founder, {
    swarm: set.swarm,
    member: bob.id,
    name: 'x',
    role: 'worker',
    issuedAt: wallTime(10_000),
    serial: 1,
  });
  must(set.merge(withRecords(set, [replay])));
  expect([set.isMember(bob.id), before.isMember(bob.id)]).toEqual([false, false]);
  must(admit(set, founder, bob.id, 'observer'));
  expect(set.member(bob.id)?.role).toBe('observer');
});

test('grants that an admin made before being revoked stay valid, but later ones do not', () => {
  const set = newSwarm();
  must(admit(set, founder, alice.id, 'admin'));
  must(admit(set, alice, bob.id));
  const apart = copyOf(set);
  must(set.revoke(founder, { member: alice.id, reason: 'gone', now: wallTime(1_000) }));
  must(apart.grant(alice, { member: carol.id, name: 'x', role: 'admin', now: wallTime(2_000) }));
  must(set.merge(apart.encode()));
  must(apart.merge(set.encode()));
  expect([rolesOf(set), rolesOf(apart)]).toEqual([
    { 0: 'admin', 2: 'worker' },
    { 0: 'admin', 2: 'worker' },
  ]);
});

test('a member may revoke itself, but not another member', () => {
  const set = newSwarm();
  must(admit(set, founder, bob.id));
  must(admit(set, founder, carol.id));
  const other = signRevocation(bob, {
    swarm: set.swarm,
    member: carol.id,
    reason: 'x',
    issuedAt: wallTime(900),
    serial: 9,
  });
  must(set.merge(withRecords(set, [other])));
  must(set.revoke(bob, { member: bob.id, reason: 'leaving', now: wallTime(0) }));
  expect(rolesOf(set)).toEqual({ 0: 'admin', 3: 'worker' });
});

test('a removed admin with a slow clock cannot remove its remover, stay, or admit others', () => {
  const set = newSwarm();
  must(admit(set, founder, alice.id, 'admin'));
  const apart = copyOf(set);
  must(set.revoke(founder, { member: alice.id, reason: 'gone', now: wallTime(9_000) }));
  must(apart.grant(alice, { member: carol.id, name: 'x', role: 'admin', now: wallTime(200) }));
  must(apart.revoke(alice, { member: founder.id, reason: 'x', now: wallTime(200) }));
  must(apart.grant(carol, { member: bob.id, name: 'x', role: 'admin', now: wallTime(200) }));
  must(apart.revoke(alice, { member: alice.id, reason: 'x', now: wallTime(200) }));
  must(set.merge(apart.encode()));
  must(apart.merge(set.encode()));
  expect([rolesOf(set), rolesOf(apart)]).toEqual([{ 0: 'admin' }, { 0: 'admin' }]);
});

test('when two admins concurrently remove each other, the one that admitted the other stays, regardless of clocks', () => {
  for (const [early, late] of [
    [200, 9_000],
    [9_000, 200],
  ] as const) {
    const set = newSwarm();
    must(admit(set, founder, alice.id, 'admin'));
    must(admit(set, alice, bob.id, 'admin'));
    const apart = copyOf(set);
    must(set.revoke(alice, { member: bob.id, reason: 'x', now: wallTime(early) }));
    must(apart.revoke(bob, { member: alice.id, reason: 'x', now: wallTime(late) }));
    must(apart.merge(set.encode()));
    expect(rolesOf(apart)).toEqual({ 0: 'admin', 1: 'admin' });
  }
});

test('a removal wins over a concurrent grant, and a grant made with knowledge of the removal readmits the machine', () => {
  const set = newSwarm();
  must(admit(set, founder, alice.id, 'admin'));
  must(admit(set, founder, bob.id));
  const apart = copyOf(set);
  must(apart.grant(alice, { member: bob.id, name: 'x', role: 'submitter', now: wallTime(9_000) }));
  must(set.revoke(founder, { member: bob.id, reason: 'stolen', now: wallTime(200) }));
  must(set.merge(apart.encode()));
  expect(set.isMember(bob.id)).toBe(false);
  must(apart.merge(set.encode()));
  must(admit(apart, alice, bob.id));
  must(set.merge(apart.encode()));
  expect(set.member(bob.id)?.role).toBe('worker');
});

test('an admin demoted to worker loses its authority, even with a slow clock', () => {
  const set = newSwarm();
  must(admit(set, founder, alice.id, 'admin'));
  const apart = copyOf(set);
  must(admit(set, founder, alice.id, 'worker'));
  must(admit(apart, alice, bob.id, 'admin'));
  must(set.merge(apart.encode()));
  expect(rolesOf(set)).toEqual({ 0: 'admin', 1: 'worker' });
});

test('a demoted admin is a member throughout, and of two that demote each other the senior stays', () => {
  const set = newSwarm();
  must(admit(set, founder, alice.id, 'admin'));
  const apart = copyOf(set);
  const seen: unknown[] = [];
  set.onChange(() => seen.push(set.member(alice.id)?.role));
  must(admit(set, founder, alice.id, 'worker'));
  expect(seen).toEqual(['worker']);
  must(admit(apart, alice, founder.id, 'worker'));
  expect(rolesOf(apart)).toEqual({ 0: 'worker', 1: 'admin' });
  must(apart.merge(set.encode()));
  expect(rolesOf(apart)).toEqual({ 0: 'admin', 1: 'worker' });
});

test('an admin that admitted more machines than a record can list can be removed, and those machines stay', () => {
  const set = newSwarm();
  must(admit(set, founder, alice.id, 'admin'));
  const others = Array.from({ length: 100 }, createSigner);
  for (const { id } of others) must(admit(set, alice, id));
  const apart = copyOf(set);
  must(admit(apart, alice, bob.id));
  must(set.revoke(founder, { member: alice.id, reason: '"\u0001\ud800'.repeat(66), now: wallTime(0) }));
  must(set.merge(apart.encode()));
  expect(set.members()).toHaveLength(101);
  expect([set.isMember(alice.id), set.isMember(bob.id)]).toEqual([false, false]);
  must(admit(set, founder, alice.id));
  expect(set.isMember(alice.id)).toBe(true);
});

test('extreme dates and floods of self-revocations do not prevent admitting and removing others', () => {
  const set = newSwarm();
  must(admit(set, founder, bob.id));
  const leaves = Array.from({ length: 1_000 }, (_, at) =>
    signRevocation(bob, {
      swarm: set.swarm,
      member: bob.id,
      reason: String(at),
      issuedAt: wallTime(2 ** 52 - at),
      serial: at % 2 === 0 ? 1 : 2 ** 52 - at,
    }),
  );
  must(set.merge(withRecords(set, leaves)));
  expect([rolesOf(set), recordsOf(set).length]).toEqual([{ 0: 'admin' }, 2]);
  must(admit(set, founder, carol.id));
  must(set.revoke(founder, { member: carol.id, reason: 'x', now: wallTime(0) }));
  must(admit(set, founder, bob.id));
  expect(rolesOf(set)).toEqual({ 0: 'admin', 2: 'worker' });
  const dates = recordsOf(set).map(({ text }) => (JSON.parse(text) as { issuedAt: number }).issuedAt);
  expect(dates.filter((date) => date > 1_000)).toHaveLength(1);
});

test('a list that an admin has filled up still accepts the removal of that admin', () => {
  const set = newSwarm();
  must(admit(set, founder, alice.id, 'admin'));
  const apart = copyOf(set);
  const grants = Array.from({ length: membershipRecordsMax - 1 }, (_, at) =>
    signGrant(alice, {
      swarm: set.swarm,
      member: carol.id,
      name: String(at),
      role: 'admin',
      issuedAt: wallTime(2 ** 52),
      serial: 1,
    }),
  );
  must(apart.merge(withRecords(apart, grants)));
  expect(recordsOf(apart)).toHaveLength(membershipRecordsMax);
  must(set.revoke(founder, { member: alice.id, reason: 'x', now: wallTime(0) }));
  must(apart.merge(set.encode()));
  must(admit(apart, founder, bob.id));
  expect(rolesOf(apart)).toEqual({ 0: 'admin', 2: 'worker' });
});

test('a list of another swarm is refused', () => {
  expect(newSwarm().merge(newSwarm().encode())).toMatchObject({ ok: false, failure: { code: 'invitation-foreign' } });
});

test('listeners are notified of changes only', () => {
  const set = newSwarm();
  let changes = 0;
  const stop = set.onChange(() => {
    changes += 1;
  });
  must(admit(set, founder, bob.id));
  must(set.merge(set.encode()));
  stop();
  must(admit(set, founder, carol.id));
  expect(changes).toBe(1);
});

test('machines that merge the same records in any order and grouping agree', async () => {
  const full = newSwarm();
  const empty = copyOf(full);
  must(admit(full, founder, alice.id, 'admin'));
  must(admit(full, alice, bob.id, 'admin'));
  must(admit(full, bob, carol.id));
  must(full.revoke(alice, { member: bob.id, reason: 'x', now: wallTime(0) }));
  must(admit(full, founder, carol.id, 'observer'));
  must(full.revoke(founder, { member: alice.id, reason: 'x', now: wallTime(0) }));
  const records = recordsOf(full);
  await fc.assert(
    fc.property(
      fc.shuffledSubarray(records, { minLength: records.length }),
      fc.integer({ min: 1, max: records.length }),
      (shuffled, cut) => {
        const set = copyOf(empty);
        // Merging a partial list drops records whose signer is not yet known as an admin. The full list, merged later,
        // adds them.
        must(set.merge(withRecords(empty, shuffled.slice(0, cut))));
        must(set.merge(withRecords(empty, shuffled)));
        expect(set.encode()).toBe(full.encode());
        expect(set.members()).toEqual(full.members());
      },
    ),
    { numRuns: 30 },
  );
});

test('nothing received makes decoding or merging throw', async () => {
  const set = newSwarm();
  must(admit(set, founder, bob.id));
  const text = set.encode();
  const mutated = fc
    .tuple(fc.nat(text.length - 1), fc.string({ maxLength: 6 }))
    .map(([at, insert]) => text.slice(0, at) + insert + text.slice(at + insert.length));
  await fc.assert(
    fc.property(
      fc.oneof(
        fc.string(),
        fc.json(),
        mutated,
        fc.json().map((record) => `{"version":1,"genesis":${record},"records":[${record}]}`),
      ),
      (received) => {
        decodeMembership(received);
        set.merge(received);
        expect(rolesOf(set)).toEqual({ 0: 'admin', 2: 'worker' });
      },
    ),
    { numRuns: 300 },
  );
});

test('a removed machine verifies the proof of its removal, and learns nothing that happened later', () => {
  const set = newSwarm();
  must(admit(set, founder, bob.id));
  const atBob = copyOf(set);
  expect([set.removalProof(bob.id), set.removalProof(carol.id)]).toEqual([null, null]);
  must(admit(set, founder, alice.id, 'admin'));
  must(set.revoke(alice, { member: bob.id, reason: 'it was sold', now: wallTime(0) }));
  must(admit(set, founder, carol.id));
  const proof = set.removalProof(bob.id) ?? '';

  must(atBob.merge(proof.replace('it was sold', 'it was lost')));
  expect(atBob.isMember(bob.id)).toBe(true);
  must(atBob.merge(proof));
  expect(atBob.formerMember(bob.id)?.revocation).toMatchObject({ admin: alice.id, reason: 'it was sold' });
  expect(proof).not.toContain(carol.id);
});
