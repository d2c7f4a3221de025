/**
 * Converts milliseconds to a timestamp for `fs.utimes`, which accepts times before 1970 only as a Date, not as a
 * negative number.
 */
export const toFileTime = (ms: number): number | Date => (ms < 0 ? new Date(ms) : ms / 1_000);
