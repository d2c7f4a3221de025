import type { Text } from '../../../shared/language/message.ts';
import type { LevelView } from '../../core/node/level-gate.ts';
import { type SwarmStateView } from '../../core/state-machine/state.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import { msg } from '../../../shared/language/msg.ts';

export interface LevelViewDependencies {
  readonly membership: MembershipSet;
  readonly replica: { state(): SwarmStateView };
}

/** The state and member set from which the swarm's feature level is determined. */
export const levelViewOf = ({ replica, membership }: LevelViewDependencies): LevelView => ({
  state: replica.state(),
  members: new Set(membership.members().map(({ id }) => id)),
});

/** A message for users about what still works without a majority. */
export const noMajorityMessage = (state: SwarmStateView): Text =>
  state.levels.can.resilientJobs ? msg('node.onlyJobsContinue') : msg('node.everythingWaits');
