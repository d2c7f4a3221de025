import { expect, it } from 'vitest';
import { unwrapResult } from '../../../shared/domain/failure.ts';
import { wallTime } from '../../../shared/domain/ids.ts';
import type { Role } from '../../../shared/domain/member.ts';
import { departedSince } from '../../../src-main/swarm/departures.ts';
import { foundSwarm } from '../../../src-main/swarm/membership-file.ts';
import { decodeMembership, type MembershipSet } from '../../../src-main/swarm/membership-set.ts';
import type { Signer } from '../../../src-main/swarm/signature.ts';
import { createSigner } from './signers.ts';

const desk = createSigner();
const anna = createSigner();
const ben = createSigner();
const now = wallTime(1_000);
const admit = (set: MembershipSet, { id }: Signer, role: Role, more = {}, by = desk) =>
  unwrapResult(set.grant(by, { member: id, name: id.slice(-8), role, now, ...more }));
const revoke = (set: MembershipSet, by: Signer, { id }: Signer) =>
  unwrapResult(set.revoke(by, { member: id, reason: '', now }));
const copyOf = (set: MembershipSet) => unwrapResult(decodeMembership(set.encode()));

function swarmWithAnna(): MembershipSet {
  const set = unwrapResult(foundSwarm(desk, { name: 'home', founderName: 'desk', now }));
  admit(set, anna, 'admin');
  return set;
}

it.each([
  ['leaves', anna],
  ['is removed', desk],
])('one who was off notices each time that a machine %s and returns', (_, by) => {
  const set = swarmWithAnna();
  for (let round = 0; round < 2; round++) {
    const before = set.departures;
    revoke(set, by, anna);
    const whileGone = set.departures;
    admit(set, anna, 'worker');
    expect(departedSince(before, copyOf(set).departures)).toEqual([anna.id]);
    expect(departedSince(whileGone, set.departures)).toEqual([]);
  }
});

it('another name or role is no departure', () => {
  const set = swarmWithAnna();
  admit(set, anna, 'admin', { name: 'annie' });
  admit(set, anna, 'worker');
  expect(set.departures).toEqual({});
});

it('a machine that has left unseen departs when it joins again, and only once', () => {
  const set = swarmWithAnna();
  const annas = copyOf(set);
  revoke(annas, anna, anna);
  admit(set, anna, 'worker', { rejoins: true });
  const before = copyOf(set).departures;
  expect(departedSince({}, before)).toEqual([anna.id]);
  unwrapResult(set.merge(annas.encode()));
  expect(set.departures).toEqual(before);
});

it('a machine whose admission has become void has departed', () => {
  const set = swarmWithAnna();
  const annas = copyOf(set);
  admit(annas, ben, 'worker', {}, anna);
  revoke(set, desk, anna);
  unwrapResult(set.merge(annas.encode()));
  admit(set, ben, 'worker');
  expect(departedSince(annas.departures, set.departures)).toContain(ben.id);
});
