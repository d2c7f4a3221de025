import { describe, expect, it } from 'vitest';
import { nodeId } from '../../../../shared/domain/ids.ts';
import { english } from '../../../../shared/language/message.ts';
import { resolveMember } from '../../../../src-main/services/common/name-resolution.ts';
import type { MembershipSet } from '../../../../src-main/swarm/membership-set.ts';

const members = [
  { id: nodeId('12D3KooWabcdef'), name: 'Studio' },
  { id: nodeId('12D3KooWghijkl'), name: 'studio' },
  { id: nodeId('12D3KooWmnopqr'), name: 'Berta’s Mac' },
];
const membership = { members: () => members, onceNamed: () => [], formerMembers: () => [] } as unknown as MembershipSet;

describe('a machine', () => {
  it.each([
    ['Studio', 0],
    ['studio', 1],
    ['berta’s mac', 2],
    ['ghijkl', 1],
    ['12D3KooWabcdef', 0],
  ])('is found as %s', (text, at) => {
    expect(resolveMember(membership, text)).toEqual({ ok: true, value: members[at]?.id });
  });

  it('named like the id of another is never selected in its place', () => {
    const [first, second] = members;
    const sly = { id: nodeId('12D3KooWxyzxyz'), name: '12D3KooWabcdef' };
    const slyer = { id: nodeId('12D3KooWuvwuvw'), name: 'ghijkl' };
    const among = { members: () => [sly, slyer, ...members] } as unknown as MembershipSet;
    expect(resolveMember(among, '12D3KooWabcdef')).toEqual({ ok: true, value: first?.id });
    expect(english(resolveMember(among, 'ghijkl'))).toMatchObject({
      failure: { hint: 'Use the id of the one you mean.' },
    });
    expect(resolveMember(among, '12D3KooWghijkl')).toEqual({ ok: true, value: second?.id });
  });

  it('is not resolved when several members match, or none', () => {
    expect(english(resolveMember(membership, 'STUDIO'))).toMatchObject({
      failure: { message: 'Several members are called STUDIO.' },
    });
    expect(resolveMember(membership, 'cellar')).toMatchObject({ failure: { code: 'not-found' } });
  });
});
