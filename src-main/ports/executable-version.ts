/**
 * Runs a local executable to get its version, such as `6.1.1`, with no input and no other arguments. Returns null if it
 * reports none in time.
 */
export type ExecutableVersionProbe = (program: string) => Promise<string | null>;

/** The same without any cache. `argument` is the one that prints the version, if that is known. */
export type VersionQuery = (program: string, argument?: string, isBackground?: boolean) => Promise<string | null>;
