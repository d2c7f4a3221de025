/** Replaces the `~` at the start of a path with the home folder, if that is known. */
export const withHomeExpanded = (path: string, home: string | undefined): string =>
  path.replace(/^~(?=[/\\]|$)/, (tilde) => home ?? tilde);
