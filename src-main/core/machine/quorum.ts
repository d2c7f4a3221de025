/** The smallest quorum size at which any two quorums share a voter. */
export const majority = (voterCount: number): number => Math.floor(voterCount / 2) + 1;

/** 1, 3 or 5 voters: an even number needs a larger quorum without tolerating more failures. */
export const voterCounts: readonly number[] = [1, 3, 5];
