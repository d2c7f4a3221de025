import type { LevelView } from '../../core/node/level-gate.ts';
import { rulesOf, type KnownState } from '../../core/state-machine/state.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';

export interface LevelViewDependencies {
  readonly membership: MembershipSet;
  readonly replica: { state(): KnownState };
}

/** What tells whether every machine of the swarm understands something new. */
export const levelViewOf = ({ replica, membership }: LevelViewDependencies): LevelView => ({
  state: replica.state(),
  members: new Set(membership.members().map(({ id }) => id)),
});

/** What works without a majority, for people. */
export const withoutMajority = (state: KnownState): string =>
  rulesOf(state).isResilient
    ? 'Jobs go on with the machines that are here; locks, queues and values wait.'
    : 'New tasks, locks, queues and values wait.';
