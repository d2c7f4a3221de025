/** A path and query as a person types them, percent-encoded for a request. Escapes that are already there stay as they are. */
export function encodeTarget(typed: string): string {
  // The URL parser would drop tabs, line breaks and trailing spaces, and leave a lone “%” as it is.
  const escaped = typed.replace(/[\0- ]|%(?![0-9A-Fa-f]{2})/g, encodeURIComponent);
  const { pathname, search } = new URL(`http://localhost${escaped.startsWith('/') ? '' : '/'}${escaped}`);
  return `${pathname}${search}`;
}

/** A machine's name for a header. Latin-1 stays as it is, which older nodes understand too. */
export const encodeMachine = (name: string): string => name.replace(/[^ -\xff]+/g, encodeURIComponent);
