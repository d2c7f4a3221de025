import { passScheme, sessionPath, type BrowserPass, type SessionResponse } from '../../shared/contract/browser-auth.ts';

const storageKey = 'skein.pass';

/** Authenticates a browser page to the node that served it. Every method rejects if the node is unreachable. */
export class BrowserSession {
  readonly #page: Window;
  /** A fallback for when browser storage is disabled; the pass then lasts as long as the page. */
  #inMemoryPass: string | null = null;

  constructor(page: Window) {
    this.#page = page;
  }

  /** Exchanges a one-time token for a pass. Returns false if the token was already used or has expired. */
  async signIn(token: string): Promise<boolean> {
    const response = await fetch(sessionPath, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ token }),
    });
    if (!response.ok) return false;
    const { pass } = (await response.json()) as SessionResponse;
    this.#inMemoryPass = JSON.stringify(pass);
    try {
      this.#page.localStorage.setItem(storageKey, this.#inMemoryPass);
    } catch {
      // Storage is disabled or full; the in-memory pass is used instead.
    }
    return true;
  }

  /** Proves possession of the pass to the current run of the node; null if there is no pass that the node accepts. */
  async proof(): Promise<string | null> {
    const pass = this.#pass();
    if (pass === null) return null;
    const { run } = await fetchSession();
    const proof = `${pass.name}.${await hmac(pass.secret, run)}`;
    return (await fetchSession({ authorization: `${passScheme}${proof}` })).signedIn ? proof : null;
  }

  #pass(): BrowserPass | null {
    try {
      // Another tab may have signed in since.
      return JSON.parse(
        this.#page.localStorage.getItem(storageKey) ?? this.#inMemoryPass ?? 'null',
      ) as BrowserPass | null;
    } catch {
      return JSON.parse(this.#inMemoryPass ?? 'null') as BrowserPass | null;
    }
  }
}

async function fetchSession(headers: Record<string, string> = {}): Promise<SessionResponse> {
  return (await (await fetch(sessionPath, { headers })).json()) as SessionResponse;
}

async function hmac(secret: string, text: string): Promise<string> {
  const encoder = new TextEncoder();
  const algorithm = { name: 'HMAC', hash: 'SHA-256' };
  const key = await crypto.subtle.importKey('raw', encoder.encode(secret), algorithm, false, ['sign']);
  const bytes = new Uint8Array(await crypto.subtle.sign('HMAC', key, encoder.encode(text)));
  return [...bytes].map((byte) => byte.toString(16).padStart(2, '0')).join('');
}
