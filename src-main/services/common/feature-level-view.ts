import type { LevelView } from '../../core/node/level-gate.ts';
import { type SwarmStateView } from '../../core/state-machine/state.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';

export interface LevelViewDependencies {
  readonly membership: MembershipSet;
  readonly replica: { state(): SwarmStateView };
}

/** The state and member set from which the swarm's feature level is determined. */
export const levelViewOf = ({ replica, membership }: LevelViewDependencies): LevelView => ({
  state: replica.state(),
  members: new Set(membership.members().map(({ id }) => id)),
});
