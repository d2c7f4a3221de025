import { nodeId, wallTime, type NodeId } from '../../../shared/domain/ids.ts';
import { MembershipSet, type Member } from '../../../src-main/swarm/membership-set.ts';

/** A fixed list of admins with arbitrary ids. Real members need key pairs and signed grants. */
export class FakeMembership extends MembershipSet {
  readonly #members: readonly Member[];

  constructor(members: readonly Pick<Member, 'id' | 'name'>[]) {
    const createdAt = wallTime(0);
    super(
      { version: 1, name: 'test', founder: nodeId('founder'), founderName: 'founder', createdAt, nonce: '' },
      { text: '', signature: '' },
    );
    this.#members = members.map((member) => ({ ...member, role: 'admin', joinedAt: createdAt }));
  }

  override isMember(id: NodeId): boolean {
    return this.member(id) !== undefined;
  }

  override member(id: NodeId): Member | undefined {
    return this.#members.find((member) => member.id === id);
  }

  override members(): readonly Member[] {
    return this.#members;
  }
}
