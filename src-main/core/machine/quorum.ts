/** The smallest quorum size at which any two quorums share a voter. */
export const majority = (voterCount: number): number => Math.floor(voterCount / 2) + 1;
