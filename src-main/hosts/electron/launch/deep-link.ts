/** The longest invitation link that is passed on. The node validates its content. */
const linkCharsMax = 4_096;
const invitationShape = /^skein:\/\/join\/[\w\-.~%+=,:@/?&#]+$/i;

/** The URL scheme of invitation links. */
export const linkScheme = 'skein';

/**
 * Finds an invitation link in the arguments of a second instance, or in a URL that the system opened; null if there is
 * none. A link only fills in the join screen, so clicking one never joins a swarm by itself.
 */
export function findInvitationLink(candidates: readonly string[]): string | null {
  for (const candidate of candidates) {
    if (candidate.length <= linkCharsMax && invitationShape.test(candidate)) return candidate;
  }
  return null;
}

/** Returns the route of the join screen with this link filled in. */
export const joinRoute = (invitation: string): string => `#/overview?invitation=${encodeURIComponent(invitation)}`;
