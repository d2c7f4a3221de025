/** Extracts the invitation link from pasted text, ignoring what surrounds it; null if there is none. */
export function findInvitation(text: string): string | null {
  return /skein:\/\/join\/[a-z2-7]+/i.exec(text)?.[0] ?? null;
}
