import type { Overview } from './swarm.ts';

/** Whether the other machines lose their majority if this one stops without handing over its vote. */
export const hasDecidingVote = ({ self, members, quorum }: Overview): boolean =>
  members.total > 1 && quorum.reachable === quorum.needed && quorum.voters.some(({ node }) => node.id === self.id);
