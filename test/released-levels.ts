/** The feature level of each release, and of the next one. Tests keep their own list, since the product's table is what they check. */
export const level3 = 3;
export const level32 = 32;
export const level34 = 34;
export const level35 = 35;
export const level36 = 36;
export const level37 = 37;
export const level38 = 38;
export const level39 = 39;
export const level40 = 40;

/** A job log starts at this level. */
export const firstJobLogLevel = 19;
