import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { WebSocketServer } from 'ws';
import {
  pageProtocol,
  passProtocol,
  passScheme,
  sessionPath,
  type SessionResponse,
} from '../../../shared/contract/browser-auth.ts';
import { resultPath } from '../../../shared/contract/results.ts';
import { uploadPath } from '../../../shared/contract/uploads.ts';
import { serviceCallPath } from '../../../shared/contract/service-calls.ts';
import { failureError, type FailureError } from '../../../shared/domain/failure.ts';
import { isObject, parseJson } from '../../../shared/domain/json.ts';
import type { Logger } from '../../ports/logger.ts';
import { BrowserSessions, constantTimeEquals } from './browser-sessions.ts';
import type { CallRoute } from './call-route.ts';
import { ClientConnections, listenBacklog, type ClientLimits } from './client-connections.ts';
import { httpPaths, type HttpApi } from './http-api.ts';
import type { ResultDownload, UploadHandler } from '../../api/service-interfaces.ts';
import { sendResult } from './result-route.ts';
import { requestBytesMax, type RpcSockets } from './rpc-socket.ts';
import { serveStatic } from './static-files.ts';
import { stopServer } from './stop-server.ts';
import { receiveUpload } from './upload-route.ts';
import { readBody, checkHostAndOrigin, sendFailure, sendJson, setSecurityHeaders } from './web-guard.ts';
import type { SkeinServices } from '../../api/service-interfaces.ts';
import { attachProtocol } from '../../../shared/domain/attach.ts';
import type { AttachRoute } from './attach-route.ts';

/** The server listens on loopback only, so other machines cannot connect. */
const loopback = '127.0.0.1';
const socketsMax = 64;
const sessionRequestBytesMax = 4_096;

export interface WebServerOptions {
  readonly clientLimits: ClientLimits;
  readonly httpApi: HttpApi;
  readonly callRoute: CallRoute;
  readonly attachRoute: AttachRoute;
  readonly services: SkeinServices;
  readonly takeUpload: UploadHandler | undefined;
  readonly resultDownload: ResultDownload | undefined;
  readonly rpcSockets: RpcSockets;
  /** The token that clients send as `Authorization: Bearer …`. */
  readonly apiToken: string;
  /** 0 for any free port. */
  readonly port: number;
  /** Folder of the built user interface; null when there is none. */
  readonly uiFolder: string | null;
  readonly log: Logger;
}

export interface WebServer {
  readonly port: number;
  /** `http://127.0.0.1:<port>` */
  readonly origin: string;
  /** Returns a URL that signs in the first browser to open it. */
  newAddress(): string;
  stop(): Promise<void>;
}

/** Starts the server for browsers and scripts on this machine. Throws `port-in-use` when the port is taken. */
export async function startWebServer(options: WebServerOptions): Promise<WebServer> {
  const server = createServer({ headersTimeout: 10_000, requestTimeout: 0 });
  const clients = new ClientConnections(server, options.clientLimits);
  const port = await listen(server, options.port);
  const sessions = new BrowserSessions(options.apiToken, port);
  const site: Site = { ...options, port, sessions, clients };
  const webSockets = new WebSocketServer({
    noServer: true,
    maxPayload: requestBytesMax,
    perMessageDeflate: false,
    // Select only the page protocol. The pass is sent in the same header but must never be selected.
    handleProtocols: (offered) => offered.has(pageProtocol) && pageProtocol,
  });

  server.on('request', (request: IncomingMessage, response: ServerResponse) => {
    answer(site, request, response).catch((error: unknown) => {
      options.log.debug('a web request failed', { path: request.url?.slice(0, 200), error: String(error) });
      sendFailure(response, 500, 'internal', 'the request could not be answered');
    });
  });
  server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
    socket.on('error', () => socket.destroy());
    if (request.headers.upgrade === attachProtocol && hasBearer(site, request)) {
      if (clients.admitUpgrade(socket) === null) return;
      clients.countAsWaiting(socket);
      return void options.attachRoute.serve(request, socket);
    }
    const refused = refuseUpgrade(site, request, webSockets.clients.size);
    if (refused !== null) {
      socket.end(`HTTP/1.1 ${refused}\r\nconnection: close\r\ncontent-length: 0\r\n\r\n`);
      return;
    }
    const caller = clients.admitUpgrade(socket);
    if (caller === null) return;
    webSockets.handleUpgrade(request, socket, head, (webSocket) => options.rpcSockets.serve(webSocket, caller));
  });

  const origin = `http://${loopback}:${port}`;
  return {
    port,
    origin,
    newAddress: () => `${origin}/#token=${sessions.issueToken()}`,
    stop: () => stopServer(server, webSockets),
  };
}

interface Site extends WebServerOptions {
  readonly sessions: BrowserSessions;
  readonly clients: ClientConnections;
}

async function answer(site: Site, request: IncomingMessage, response: ServerResponse): Promise<void> {
  setSecurityHeaders(response);
  const caller = site.clients.admitRequest(request, response);
  if (caller === null) return;
  const refusal = checkHostAndOrigin(request, site.port);
  if (refusal !== null) {
    sendFailure(response, refusal.status, 'not-authorised', refusal.message, refusal.hint);
    return;
  }
  const path = (request.url ?? '/').split(/[?#]/, 1)[0] ?? '/';
  if (path === sessionPath) return handleSession(site, request, response);
  if (path === httpPaths.openApi) {
    // The document is the same for every node, so it needs no authentication.
    response.setHeader('content-type', 'application/json; charset=utf-8');
    response.end(await site.httpApi.document());
    return;
  }
  if (path === uploadPath && request.method === 'PUT') {
    if (!isSignedIn(site, request) && !hasBearer(site, request)) return refuseUnauthenticated(response);
    return receiveUpload(site.takeUpload, request, response);
  }
  // The download URL itself is the credential, because a browser sends no custom headers with a download.
  if (path.startsWith(resultPath) && request.method === 'GET')
    return sendResult(site.resultDownload, request, response);
  if (path === '/metrics') {
    if (!hasBearer(site, request)) return refuseUnauthenticated(response);
    const { renderMetrics, metricsContentType } = await import('./metrics.ts');
    const text = await renderMetrics(site.services, { signal: new AbortController().signal });
    return void response.setHeader('content-type', metricsContentType).end(text);
  }
  if (path.startsWith(serviceCallPath)) {
    if (!hasBearer(site, request)) return refuseUnauthenticated(response);
    if (site.clients.admitServiceCall(request, response)) await site.callRoute(request, response);
    return;
  }
  if (path.startsWith(`${httpPaths.rpc}/`) || path.startsWith(`${httpPaths.rest}/`)) {
    if (!hasBearer(site, request)) return refuseUnauthenticated(response);
    if (await site.httpApi.handle(request, response, caller)) return;
  }
  if (path === '/api' || path.startsWith('/api/')) {
    sendFailure(
      response,
      404,
      'not-found',
      `there is no ${path.slice(0, 200)}`,
      `${httpPaths.openApi} lists what there is.`,
    );
    return;
  }
  await serveStatic(request, response, site.uiFolder);
}

/** `POST {token}` signs in, `GET` says whether one is signed in, `DELETE` signs out. */
async function handleSession(site: Site, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const { run } = site.sessions;
  const answerWith = (answer: SessionResponse): void => sendJson(response, 200, answer);
  if (request.method === 'GET') {
    answerWith({ signedIn: isSignedIn(site, request), run });
    return;
  }
  if (request.method === 'DELETE') {
    response.setHeader('clear-site-data', '"storage"');
    answerWith({ signedIn: false, run });
    return;
  }
  if (request.method !== 'POST') {
    response.setHeader('allow', 'GET, POST, DELETE');
    sendFailure(response, 405, 'bad-input', 'a session is asked for with GET, POST or DELETE');
    return;
  }
  const body = parseJson((await readBody(request, sessionRequestBytesMax)) ?? '');
  const pass = isObject(body) && typeof body['token'] === 'string' ? site.sessions.exchange(body['token']) : null;
  if (pass === null) {
    const hint = 'Each address works once. Ask for a new one with: skein daemon open';
    sendFailure(
      response,
      401,
      'not-authorised',
      'this address was already used, is too old or belongs to another node',
      hint,
    );
    return;
  }
  answerWith({ signedIn: true, run, pass });
}

/** The status line with which to refuse a WebSocket, or null if it is allowed. */
function refuseUpgrade(site: Site, request: IncomingMessage, open: number): string | null {
  if (checkHostAndOrigin(request, site.port) !== null) return '403 Forbidden';
  if ((request.url ?? '').split('?', 1)[0] !== '/api/ws') return '404 Not Found';
  if (!hasPass(site, request) && !hasBearer(site, request)) return '401 Unauthorized';
  return open >= socketsMax ? '503 Service Unavailable' : null;
}

/** Checks the pass in the Authorization header. Requests from other origins have already been refused. */
function isSignedIn(site: Site, request: IncomingMessage): boolean {
  const pass = credentialsOf(request, passScheme.trim());
  return pass !== null && site.sessions.isSignedIn(pass);
}

function hasBearer(site: Site, request: IncomingMessage): boolean {
  const token = credentialsOf(request, 'Bearer');
  return token !== null && constantTimeEquals(token, site.apiToken);
}

/** The scheme is case-insensitive, and one or more spaces follow it (RFC 9110 §11.1 and §11.4). */
function credentialsOf(request: IncomingMessage, scheme: string): string | null {
  const [, given, credentials = ''] = /^(\S+) +(.*)$/.exec(request.headers.authorization ?? '') ?? [];
  return given?.toLowerCase() === scheme.toLowerCase() ? credentials : null;
}

/** Checks a WebSocket's pass. An Origin header is required, because only pages use passes and browsers always send it. */
function hasPass(site: Site, request: IncomingMessage): boolean {
  const protocols = (request.headers['sec-websocket-protocol'] ?? '').split(',', 3).map((name) => name.trim());
  const credential = protocols.find((name) => name.startsWith(passProtocol));
  return (
    request.headers.origin !== undefined &&
    credential !== undefined &&
    site.sessions.isSignedIn(credential.slice(passProtocol.length))
  );
}

function refuseUnauthenticated(response: ServerResponse): void {
  // Close the connection rather than wait for the rest of the body.
  response.setHeader('connection', 'close');
  const hint = 'Send the content of the file “api-token” in the home folder as “Authorization: Bearer …”.';
  sendFailure(response, 401, 'not-authorised', 'this needs the token of this node', hint);
}

function listen(server: Server, port: number): Promise<number> {
  return new Promise((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) => reject(listenFailure(error, port)));
    server.listen({ host: loopback, port, exclusive: true, backlog: listenBacklog }, () => {
      server.removeAllListeners('error');
      resolve((server.address() as AddressInfo).port);
    });
  });
}

function listenFailure(error: NodeJS.ErrnoException, port: number): FailureError {
  if (error.code === 'EADDRINUSE') {
    return failureError(
      'port-in-use',
      `port ${port} of ${loopback} is used by another program`,
      'Choose another with --web-port, or leave it out to get a free one.',
    );
  }
  if (error.code === 'EACCES') {
    return failureError(
      'not-authorised',
      `this user may not listen on port ${port}`,
      'Choose a port above 1023 with --web-port.',
    );
  }
  return failureError('internal', `cannot listen on ${loopback}:${port}: ${error.message}`, undefined, error);
}
