import { constants } from 'node:fs';
import { chmod, lstat, mkdir, open, type FileHandle } from 'node:fs/promises';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { connect } from 'node:net';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import { WebSocketServer } from 'ws';
import { resultPath } from '../../../shared/contract/results.ts';
import { lightweightRpcPath, callTextProtocol, pooledHeader } from '../../../shared/contract/rpc-frames.ts';
import { serviceCallPath } from '../../../shared/contract/service-calls.ts';
import { contractHeader, contractVersion } from '../../../shared/contract/version.ts';
import { failureError } from '../../../shared/domain/failure.ts';
import { records } from '../../formats/records.ts';
import type { Logger } from '../../ports/logger.ts';
import { version } from '../../../shared/domain/version.ts';
import { StoredRecord } from '../../store/record.ts';
import { controlAddress, type ControlAddress } from '../control-address.ts';
import { homeFiles } from '../home-folder.ts';
import { writeSignInRedirectPage } from '../sign-in-redirect-page.ts';
import { muxProtocol } from '../call-mux.ts';
import type { CallRoute } from './call-route.ts';
import type { CallSockets } from './call-socket.ts';
import type { CallerMuxServer } from './caller-mux-server.ts';
import { ClientConnections, listenBacklog, type ClientLimits } from './client-connections.ts';
import type { BulkOutput, ResultDownload } from '../../api/service-interfaces.ts';
import { httpPaths, type HttpApi } from './http-api.ts';
import { sendOutput } from './output-route.ts';
import { sendResult } from './result-route.ts';
import { requestBytesMax, type RpcSockets } from './rpc-socket.ts';
import { stopServer } from './stop-server.ts';
import { sendFailure, sendJson } from './web-guard.ts';
import { recordedControlPath } from '../control-record.ts';
import { restrictToUser } from '../../windows/access-control.ts';
import { attachProtocol } from '../../../shared/domain/attach.ts';
import type { AttachRoute } from './attach-route.ts';
import { folderIdentity } from '../../os/folder-identity.ts';
import { removeFile } from '../../os/single-files.ts';

/** Pooled connections stay open while they are idle, and their clients can do without them. */
const connectionsMaxForPools = 128;
const probeTimeoutMs = 1_000;
/** libuv's flag for opening a file without sharing on Windows, which Node passes on but does not name. */
const UV_FS_O_EXLOCK = 0x1000_0000;

export interface ControlSocketOptions {
  readonly home: string;
  readonly clientLimits: ClientLimits;
  readonly httpApi: HttpApi;
  readonly callRoute: CallRoute;
  readonly attachRoute: AttachRoute;
  readonly rpcSockets: RpcSockets;
  readonly callSockets: CallSockets;
  readonly callerTrunks: CallerMuxServer;
  readonly resultDownload: ResultDownload | undefined;
  readonly bulkOutput: BulkOutput | undefined;
  /** The web server's origin, without a token. */
  readonly webOrigin: string;
  /** When this node started. It identifies a run, even across a restart within the same process. */
  readonly since: number;
  /** Returns a new URL that signs in one browser. */
  readonly newAddress: () => string;
  /** Asks this process to exit. */
  readonly requestStop: () => void;
  readonly log: Logger;
}

export interface ControlSocket {
  readonly path: string;
  stop(): Promise<void>;
}

/**
 * Serves the API and the process control endpoints on a socket that only this user can open. Anyone who can read the
 * home folder may control its node, so no token is needed.
 */
export async function startControlSocket(options: ControlSocketOptions): Promise<ControlSocket> {
  const address = controlAddress(options.home);
  await prepareFolder(address);
  await removeDeadSocket(address.path, options.home);

  const server = createServer({ headersTimeout: 10_000, requestTimeout: 0 });
  const clients = new ClientConnections(server, options.clientLimits);
  const webSockets = new WebSocketServer({ noServer: true, maxPayload: requestBytesMax, perMessageDeflate: false });
  webSockets.on('headers', (headers) => headers.push(`${contractHeader}: ${contractVersion}`));
  server.on('request', (request: IncomingMessage, response: ServerResponse) => {
    handleRequest(options, clients, request, response).catch((error: unknown) => {
      options.log.debug('a control request failed', { error: String(error) });
      sendFailure(response, 500, 'internal', 'the request could not be answered');
    });
  });
  server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
    socket.on('error', () => socket.destroy());
    if (pooledHeader in request.headers && clients.count > connectionsMaxForPools) return refuseUpgrade(socket);
    const caller = clients.admitUpgrade(socket, { waits: request.headers.upgrade === muxProtocol });
    if (caller === null) return;
    if (request.headers.upgrade === attachProtocol) {
      clients.countAsWaiting(socket);
      return void options.attachRoute.serve(request, socket);
    }
    if (request.headers.upgrade === callTextProtocol) {
      socket.unshift(head);
      options.callSockets.serveText(socket, caller);
      return;
    }
    if (request.headers.upgrade === muxProtocol) return options.callerTrunks.serve(socket, head);
    const served = request.url === lightweightRpcPath ? options.callSockets : options.rpcSockets;
    webSockets.handleUpgrade(request, socket, head, (webSocket) => served.serve(webSocket, caller));
  });

  await listen(server, address.path);
  const record = new StoredRecord(records.control, options.home);
  const lock = process.platform === 'win32' ? await lockRecord(options.home) : null;
  if (lock === null) await chmod(address.path, 0o600);
  // By default other users cannot write to a pipe, but they can connect to it and use up its connections.
  else if (!restrictToUser(address.path)) options.log.info('the control pipe keeps the default permissions of Windows');
  // Either tells a copy of the home, which has this record too, from the home itself.
  const proof = lock === null ? { folder: folderIdentity(options.home) } : { locked: true };
  await record.write({ v: 1, path: address.path, pid: process.pid, web: options.webOrigin, version, ...proof });
  return {
    path: address.path,
    async stop() {
      await record.remove();
      await lock?.close();
      const destroyTextSockets = options.callSockets.endText();
      const destroyMuxes = options.callerTrunks.end();
      await stopServer(server, webSockets, () => {
        destroyTextSockets();
        destroyMuxes();
      });
    },
  };
}

function refuseUpgrade(socket: Duplex): void {
  socket.end('HTTP/1.1 503 Service Unavailable\r\nConnection: close\r\n\r\n', () => socket.destroy());
}

/** True when a node answers at the control socket of this home. */
export function isNodeAnswering(home: string): Promise<boolean> {
  return isListening((process.platform === 'win32' ? recordedControlPath(home) : null) ?? controlAddress(home).path);
}

/**
 * Takes the lock that makes the next `control.json` valid (see `control-record.ts`). A killed node's record is deleted
 * first, or it would become valid again.
 */
async function lockRecord(home: string): Promise<FileHandle> {
  const path = join(home, homeFiles.controlLock);
  await removeFile(join(home, homeFiles.control));
  await removeFile(path);
  return open(path, constants.O_CREAT | constants.O_WRONLY | UV_FS_O_EXLOCK);
}

async function handleRequest(
  options: ControlSocketOptions,
  clients: ClientConnections,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const caller = clients.admitRequest(request, response);
  if (caller === null) return;
  const route = `${request.method ?? ''} ${(request.url ?? '').split('?', 1)[0] ?? ''}`;
  if (route === 'GET /control/status') {
    sendJson(response, 200, {
      v: 1,
      pid: process.pid,
      home: options.home,
      web: options.webOrigin,
      contract: contractVersion,
      since: options.since,
    });
  } else if (route === 'POST /control/ui-address') {
    sendJson(response, 200, { v: 1, address: options.newAddress() });
  } else if (route === 'POST /control/ui-page') {
    // The node writes the page, because the CLI command would exit and delete it before the browser had read it.
    sendJson(response, 200, { v: 1, page: await writeSignInRedirectPage(options.newAddress()) });
  } else if (route === 'POST /control/stop') {
    sendJson(response, 202, { v: 1, stopping: true });
    options.requestStop();
  } else if (route === `GET ${httpPaths.openApi}`) {
    response.setHeader('content-type', 'application/json; charset=utf-8');
    response.end(await options.httpApi.document());
  } else if (route === 'GET /control/output') {
    await sendOutput(options.bulkOutput, request, response);
  } else if (route.startsWith(`GET ${resultPath}`)) {
    await sendResult(options.resultDownload, request, response);
  } else if (request.url?.startsWith(serviceCallPath) === true) {
    if (clients.admitServiceCall(request, response)) await options.callRoute(request, response);
  } else if (!(await options.httpApi.handle(request, response, caller))) {
    sendFailure(response, 404, 'not-found', `there is no ${route.slice(0, 200)}`);
  }
}

/**
 * Checks that a socket folder outside the home is private to this user, since anyone can create folders in the
 * temporary directory.
 */
async function prepareFolder(address: ControlAddress): Promise<void> {
  if (address.folder === null) return;
  await mkdir(address.folder, { mode: 0o700, recursive: true });
  const info = await lstat(address.folder);
  const uid = process.getuid?.();
  if (!info.isDirectory() || (uid !== undefined && (info.uid !== uid || (info.mode & 0o077) !== 0))) {
    throw failureError(
      'not-authorised',
      `${address.folder} is not a private folder of this user, so the control socket cannot be put there`,
      'Remove that folder, or choose a home with a shorter path (--home).',
    );
  }
}

async function removeDeadSocket(path: string, home: string): Promise<void> {
  if (await isNodeAnswering(home)) {
    throw failureError(
      'already-exists',
      `another node answers at ${recordedControlPath(home) ?? path}`,
      `Use that one, or stop it with: skein daemon stop --home ${home}`,
    );
  }
  // A Windows pipe disappears with its process.
  if (process.platform !== 'win32') await removeFile(path);
}

function isListening(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const probe = connect({ path });
    const settle = (listening: boolean): void => {
      clearTimeout(timer);
      probe.destroy();
      resolve(listening);
    };
    // A probe that neither connects nor fails in time counts as a running node.
    const timer = setTimeout(() => settle(true), probeTimeoutMs);
    probe.once('connect', () => settle(true));
    probe.once('error', () => settle(false));
  });
}

function listen(server: Server, path: string): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) => {
      reject(
        failureError(
          error.code === 'EADDRINUSE' ? 'already-exists' : 'disk-failed',
          `cannot open the control socket ${path}: ${error.code ?? error.message}`,
          'Check that the folder is writable and on a file system that can hold sockets, or choose another --home.',
          error,
        ),
      );
    });
    // The home may be open to other users, who could connect to a writable socket before its mode is set.
    const umask = process.umask(process.umask() | 0o022);
    server.listen({ path, backlog: listenBacklog }, () => {
      server.removeAllListeners('error');
      resolve();
    });
    process.umask(umask);
  });
}
