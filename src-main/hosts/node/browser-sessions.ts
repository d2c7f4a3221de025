import { createHash, createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import type { BrowserPass } from '../../../shared/contract/browser-auth.ts';

/** How long a browser stays signed in. `tokenMs` is how long a sign-in URL stays valid. */
const sessionMs = 7 * 24 * 3_600_000;
const tokenMs = 12 * 3_600_000;
/** The limit on unused tokens; the oldest is evicted first. */
const tokensMax = 32;

/**
 * Signs browsers in. A page is opened with a one-time token in the URL fragment, which browsers do not send to servers,
 * and exchanges it for a pass. Passes are derived from the home's API token, so they survive a restart of the node. A
 * page sends only a proof that is bound to one run and one port, so a process that takes over the port while the node
 * is down cannot reuse what open pages send it.
 */
export class BrowserSessions {
  /** Identifies this run of the node to the pages. */
  readonly run = randomBytes(16).toString('hex');
  readonly #key: Buffer;
  readonly #wall: () => number;
  /** Maps each token's hash to its expiry time. */
  readonly #tokens = new Map<string, number>();

  constructor(apiToken: string, port: number, wall: () => number = Date.now) {
    this.#key = createHmac('sha256', apiToken).update(`skein browser sessions 2 ${port}`).digest();
    this.#wall = wall;
  }

  /** Issues a one-time token for a URL fragment. */
  issueToken(): string {
    const token = randomBytes(32).toString('base64url');
    while (this.#tokens.size >= tokensMax) {
      const oldest = this.#tokens.keys().next();
      if (oldest.done === true) break;
      this.#tokens.delete(oldest.value);
    }
    this.#tokens.set(hashOf(token), this.#wall() + tokenMs);
    return token;
  }

  /** Exchanges an unused, unexpired token for a pass. Returns null for anything else. */
  exchange(token: string): BrowserPass | null {
    // Look up by hash, so that the timing reveals nothing about the tokens.
    const hash = hashOf(token);
    const expiresAt = this.#tokens.get(hash);
    this.#tokens.delete(hash);
    if (expiresAt === undefined || expiresAt < this.#wall()) return null;
    const name = `${this.#wall() + sessionMs}.${randomBytes(16).toString('hex')}`;
    return { name, secret: this.#secretOf(name) };
  }

  /** Whether `NAME.PROOF` proves, for this run, possession of an unexpired pass issued by this node. */
  isSignedIn(credential: string): boolean {
    const at = credential.lastIndexOf('.');
    const name = credential.slice(0, Math.max(at, 0));
    const proof = createHmac('sha256', this.#secretOf(name)).update(this.run).digest('hex');
    return constantTimeEquals(credential.slice(at + 1), proof) && Number(name.split('.', 1)[0]) > this.#wall();
  }

  #secretOf(name: string): string {
    return createHmac('sha256', this.#key).update(name).digest('hex');
  }
}

/** Compares two strings in a time that does not depend on where they differ. */
export function constantTimeEquals(left: string, right: string): boolean {
  return timingSafeEqual(createHash('sha256').update(left).digest(), createHash('sha256').update(right).digest());
}

const hashOf = (text: string): string => createHash('sha256').update(text).digest('hex');
