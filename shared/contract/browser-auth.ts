/**
 * The endpoint where the web UI exchanges the one-time token in its URL for a `BrowserPass`, and checks whether it is
 * signed in.
 */
export const sessionPath = '/api/session';

/**
 * The credential that the web UI keeps in its origin's storage to sign in again. It is not a cookie, because cookies
 * are also sent to servers on every other port of this machine.
 */
export interface BrowserPass {
  readonly name: string;
  /**
   * Never sent by the page. The page sends a proof instead: the hex HMAC-SHA256 of the node's run id, with this secret
   * as the key.
   */
  readonly secret: string;
}

/** The response to `GET`, and to `POST` with a valid token. */
export interface SessionResponse {
  readonly signedIn: boolean;
  /** Identifies this run of the node process; a proof for one run is invalid in the next. */
  readonly run: string;
  readonly pass?: BrowserPass;
}

/** `GET` on `sessionPath` with `Authorization: Skein-Pass NAME.PROOF` reports whether the pass is valid. */
export const passScheme = 'Skein-Pass ';

/**
 * A browser can send only subprotocol names with a WebSocket handshake, so the page sends two: the actual protocol,
 * then its pass.
 */
export const pageProtocol = 'skein';
export const passProtocol = 'skein.pass.';
