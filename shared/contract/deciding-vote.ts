import type { Overview } from './swarm.ts';

/** Whether the others may lose their majority if this machine stops. One of several voters always leaves them one. */
export const hasDecidingVote = ({ self, members, quorum }: Overview): boolean =>
  members.total > 1 && quorum.voters.length === 1 && quorum.voters[0]?.node.id === self.id;
