/**
 * `skein submit` prints the number of a job or of a plan, so the two must never be equal. Plans are counted from here, far
 * above any number that the consensus log gives a job, and below the ten digits of jobs submitted without a majority. Plans
 * that Skein 0.6 or earlier created keep their small numbers.
 */
export const planNumberBase = 900_000_000;

export const isPlanNumber = (text: string): boolean => /^9\d{8}$/.test(text);

/** 3 for plan 900000003. Commands that take only plans accept this too. */
export const shortPlanNumber = (id: number): number => id % planNumberBase;
