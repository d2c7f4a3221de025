/** Percent-encodes a path and query entered by the user. Existing escapes are left unchanged. */
export function encodeTarget(input: string): string {
  // The URL parser would drop tabs, line breaks and trailing spaces, and leave a lone “%” as it is.
  const escaped = input.replace(/[\0- ]|%(?![0-9A-Fa-f]{2})/g, encodeURIComponent);
  const { pathname, search } = new URL(`http://localhost${escaped.startsWith('/') ? '' : '/'}${escaped}`);
  return `${pathname}${search}`;
}

/** Encodes a machine's name for an HTTP header. Latin-1 is valid there as it is. */
export const encodeMachine = (name: string): string => name.replace(/[^ -\xff]+/g, encodeURIComponent);
