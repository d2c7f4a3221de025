import { RPCLink as MessagePortLink } from '@orpc/client/message-port';
import { RPCLink as WebSocketLink } from '@orpc/client/websocket';
import { pageProtocol, passProtocol, passScheme } from '../../shared/contract/browser-auth.ts';
import { createSkeinClient, windowHeader, type SkeinClient } from '../../shared/contract/client.ts';
import { portMessage, type DesktopBridge } from '../../shared/contract/desktop-bridge.ts';
import { OutdatedNodeError, requireSupportedNode } from '../../shared/contract/supported-node.ts';
import { uploadPath, type UploadPart } from '../../shared/contract/uploads.ts';
import { fail, FailureError, isFailure, ok, storedFailure, type Result } from '../../shared/domain/failure.ts';
import { BrowserSession } from './browser-session.ts';
import { currentLanguage, currentLocale, t } from '../../shared/language/i18n.ts';
import { explainingLoss } from './explaining-loss.ts';

const windowHeaders = () => ({ [windowHeader]: `${currentLanguage()} ${currentLocale()}` });

/** An open connection to the node process. `ended` resolves once, with the reason as text. */
export interface WindowConnection {
  readonly client: SkeinClient;
  readonly ended: Promise<string>;
  /** Uploads the bytes of a file whose path the page cannot know. Not needed in the desktop app. */
  readonly upload?: Upload;
  close(): void;
}

export type Upload = (part: UploadPart, bytes: Blob, signal?: AbortSignal) => Promise<void>;

/**
 * Opens a connection. Fails with `not-running` (nobody answers), `timed-out` or `not-authorised` (the page has no
 * session).
 */
export type Connect = () => Promise<Result<WindowConnection>>;

declare global {
  interface Window {
    /** Exposed by the preload script in the desktop app; undefined in a browser. */
    readonly skein?: DesktopBridge;
  }
}

const openTimeoutMs = 8_000;

/**
 * Connects through the preload's message port in the desktop app, and otherwise through a WebSocket to the page's own
 * origin.
 */
export function chooseConnect(page: Window): Connect {
  const bridge = page.skein;
  if (bridge !== undefined) return () => connectPort(page, bridge);
  const session = new BrowserSession(page);
  return () => connectWebSocket(page, session);
}

async function connectPort(page: Window, bridge: DesktopBridge): Promise<Result<WindowConnection>> {
  const port = await receivePort(page, bridge);
  if (port === null) {
    return fail('timed-out', t('app.nodeDidNotAnswer'), t('app.nodeStartHint'));
  }
  const ended = Promise.withResolvers<string>();
  port.addEventListener('close', () => ended.resolve(t('app.nodeStopped')));
  const client = createSkeinClient(explainingLoss(new MessagePortLink({ port, headers: windowHeaders() })));
  port.start();
  return ok({ client, ended: ended.promise, close: () => port.close() });
}

function receivePort(page: Window, bridge: DesktopBridge): Promise<MessagePort | null> {
  return new Promise((resolve) => {
    const finish = (port: MessagePort | null): void => {
      clearTimeout(timer);
      page.removeEventListener('message', receive);
      resolve(port);
    };
    const receive = (event: MessageEvent): void => {
      // Accept a port only from the page itself (the preload shares its window), never from a frame.
      if (event.source !== page || event.data !== portMessage) return;
      finish(event.ports[0] ?? null);
    };
    const timer = setTimeout(() => finish(null), openTimeoutMs);
    page.addEventListener('message', receive);
    bridge.requestPort();
  });
}

async function connectWebSocket(page: Window, session: BrowserSession): Promise<Result<WindowConnection>> {
  const proof = await proveSession(page, session).catch(() => notAnswering);
  if (!proof.ok) return proof;
  const url = new URL('/api/ws', page.location.href);
  url.protocol = url.protocol === 'https:' ? 'wss:' : 'ws:';
  const socket = new WebSocket(url, [pageProtocol, `${passProtocol}${proof.value}`]);
  const ended = Promise.withResolvers<string>();
  const link = new WebSocketLink({ websocket: quietWhileClosing(socket), headers: windowHeaders() });
  // After the link's own listener, so that its calls have ended before the pages cancel them.
  socket.addEventListener('close', (event) => ended.resolve(describeClose(event)));
  if (!(await waitForOpen(socket))) {
    socket.close();
    return notAnswering;
  }
  const client = createSkeinClient(explainingLoss(link));
  try {
    // The node serves this page from the installed files, which an update may have replaced.
    await requireSupportedNode(() => client.host.process());
  } catch (error) {
    socket.close();
    return error instanceof OutdatedNodeError ? outdated() : notAnswering;
  }
  return ok({
    client,
    upload: (part, bytes, signal) =>
      putUpload(proof.value, part, { method: 'PUT', body: bytes, signal: signal ?? null }),
    ended: ended.promise,
    close: () => socket.close(),
  });
}

/** The link throws an error that nobody can catch if a call is cancelled on a closing socket. The close ends all calls anyway. */
const quietWhileClosing = (socket: WebSocket) => ({
  addEventListener: socket.addEventListener.bind(socket),
  removeEventListener: socket.removeEventListener.bind(socket),
  get readyState() {
    return socket.readyState === socket.CLOSING ? socket.OPEN : socket.readyState;
  },
  send(data: Parameters<WebSocket['send']>[0]): void {
    if (socket.readyState === socket.OPEN) socket.send(data);
  },
});

async function putUpload(
  proof: string,
  { offset, modifiedMs, ...part }: UploadPart,
  request: RequestInit,
): Promise<void> {
  const query = new URLSearchParams({ ...part, offset: String(offset), modifiedMs: String(modifiedMs) });
  const headers = { authorization: `${passScheme}${proof}` };
  const response = await fetch(`${uploadPath}?${query}`, { ...request, headers });
  if (response.ok) return;
  const { error } = (await response.json()) as { readonly error: unknown };
  throw new FailureError(isFailure(error) ? storedFailure(error) : notAnswering.failure);
}

const notAnswering = fail('not-running', t('app.nodeNotAnswering'), t('app.nodeStatusHint'));

const outdated = () => fail('unsupported-version', t('desktop.olderVersionRunning'), t('app.nodeOutdatedHint'));

/** Signs in with the one-time token in the URL, if there is one, and removes it from the address bar. */
async function proveSession(page: Window, session: BrowserSession): Promise<Result<string>> {
  const token = new URLSearchParams(page.location.hash.replace(/^#\/?/, '')).get('token');
  if (token !== null) page.history.replaceState(null, '', `${page.location.pathname}${page.location.search}#/`);
  const refused = token !== null && !(await session.signIn(token));
  // A token that was already used is not fatal: the pass that this browser got for it may still be valid.
  const proof = await session.proof();
  if (proof !== null) return ok(proof);
  return refused
    ? fail('not-authorised', t('app.keyInvalid'), t('app.keyInvalidHint'))
    : fail('not-authorised', t('app.pageNotSignedIn'), t('app.signInHint'));
}

function waitForOpen(socket: WebSocket): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(false), openTimeoutMs);
    const settle = (isOpen: boolean) => () => {
      clearTimeout(timer);
      resolve(isOpen);
    };
    socket.addEventListener('open', settle(true), { once: true });
    socket.addEventListener('error', settle(false), { once: true });
    socket.addEventListener('close', settle(false), { once: true });
  });
}

function describeClose(event: CloseEvent): string {
  return event.reason === '' ? t('app.connectionLost') : t('app.connectionClosed', { reason: event.reason });
}
