import { randomBytes } from 'node:crypto';
import { FailureError } from '../../../shared/domain/failure.ts';
import { createProcedureTable } from '../../api/procedure-table.ts';
import { createRouter } from '../../api/router.ts';
import type {
  BulkOutput,
  ResultDownload,
  ServiceCalls,
  SkeinServices,
  UploadHandler,
} from '../../api/service-interfaces.ts';
import { records } from '../../formats/records.ts';
import type { Logger } from '../../ports/logger.ts';
import { StoredRecord } from '../../store/record.ts';
import { createCallRoute } from './call-route.ts';
import { createCallSockets } from './call-socket.ts';
import { CallerMuxServer } from './caller-mux-server.ts';
import { defaultClientLimits, type ClientLimits } from './client-connections.ts';
import { startControlSocket, type ControlSocket } from './control-socket.ts';
import { createHttpApi } from './http-api.ts';
import { ServiceHttpAgent } from './service-http-agent.ts';
import { InstanceMuxPool } from './instance-mux-pool.ts';
import { createRpcSockets } from './rpc-socket.ts';
import { startWebServer, type WebServer, type WebServerOptions } from './web-server.ts';
import { AttachRoute } from './attach-route.ts';
import type { AttachToTask } from '../../ports/task-attachment.ts';

export interface NodeHostOptions {
  readonly home: string;
  readonly services: SkeinServices;
  readonly bulkOutput?: BulkOutput;
  readonly serviceCalls?: ServiceCalls;
  readonly attachToTask?: AttachToTask;
  readonly takeUpload?: UploadHandler;
  readonly resultDownload?: ResultDownload;
  /** The web server's port; null for the last one used, or any free one. */
  readonly webPort: number | null;
  readonly uiFolder: string | null;
  /** For each of the two servers. */
  readonly clientLimits?: ClientLimits;
  /** Called when a client asks this process to exit. */
  readonly requestStop: () => void;
  readonly log: Logger;
}

/** The servers through which local clients reach the node. */
export interface NodeHost {
  readonly web: WebServer;
  readonly control: ControlSocket;
  stop(): Promise<void>;
}

/**
 * Starts the web server and the control socket for a node's services. Throws a `FailureError` that names what could not
 * be opened.
 */
export async function startNodeHost(options: NodeHostOptions): Promise<NodeHost> {
  const { home, log, clientLimits = defaultClientLimits() } = options;
  const router = createRouter(options.services, log);
  const httpApi = createHttpApi(router);
  const rpcSockets = createRpcSockets(router, log);
  const { serviceCalls: calls = () => [] } = options;
  const agent = new ServiceHttpAgent();
  const apiToken = await readApiToken(home);
  const callRoute = createCallRoute(calls, agent, apiToken);
  const attachRoute = new AttachRoute(options.attachToTask);
  const web = await startWeb(options.webPort, home, {
    clientLimits,
    httpApi,
    rpcSockets,
    callRoute,
    attachRoute,
    apiToken,
    uiFolder: options.uiFolder,
    log,
    takeUpload: options.takeUpload,
    resultDownload: options.resultDownload,
    services: options.services,
  });
  try {
    const control = await startControlSocket({
      home,
      clientLimits,
      httpApi,
      callRoute,
      attachRoute,
      rpcSockets,
      callSockets: createCallSockets(createProcedureTable(options.services), log),
      callerTrunks: new CallerMuxServer({ calls, agent, apiToken, programs: new InstanceMuxPool(agent) }),
      bulkOutput: options.bulkOutput,
      resultDownload: options.resultDownload,
      webOrigin: web.origin,
      since: Date.now(),
      newAddress: () => web.newAddress(),
      requestStop: options.requestStop,
      log,
    });
    return {
      web,
      control,
      async stop() {
        attachRoute.stop();
        await Promise.all([control.stop(), web.stop()]);
      },
    };
  } catch (error) {
    await web.stop();
    throw error;
  }
}

/** An explicit port must be available; a remembered one falls back to any free port. */
async function startWeb(
  requestedPort: number | null,
  home: string,
  options: Omit<WebServerOptions, 'port'>,
): Promise<WebServer> {
  if (requestedPort !== null) return startWebServer({ ...options, port: requestedPort });
  const lastPort = new StoredRecord(records.webPort, home);
  const remembered = (await lastPort.read())?.port ?? null;
  const web =
    remembered === null
      ? await startWebServer({ ...options, port: 0 })
      : await startOnPortOrAnyFree(remembered, options);
  if (web.port !== remembered) await lastPort.write({ v: 1, port: web.port });
  return web;
}

async function startOnPortOrAnyFree(port: number, options: Omit<WebServerOptions, 'port'>): Promise<WebServer> {
  try {
    return await startWebServer({ ...options, port });
  } catch (error) {
    if (!(error instanceof FailureError)) throw error;
    options.log.info('the previous web port is in use; using another', { port });
    return startWebServer({ ...options, port: 0 });
  }
}

/** Reads the token with which local clients authenticate to the web server. It is created on first use. */
export async function readApiToken(home: string): Promise<string> {
  const file = new StoredRecord(records.apiToken, home);
  const present = await file.read();
  if (present !== null) return present;
  const token = randomBytes(32).toString('base64url');
  await file.write(token);
  return token;
}
