/** The feature levels of releases, and of the next one. Tests keep their own list, since the product's table is what they check. */
export const level32 = 32;
export const level34 = 34;
export const level35 = 35;
export const level36 = 36;
export const level38 = 38;
export const level39 = 39;
export const level40 = 40;
export const level41 = 41;

/** Releases up to 0.8 start a job log at this level. */
export const firstJobLogLevel = 19;
