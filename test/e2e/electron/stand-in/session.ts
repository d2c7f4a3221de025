import { EventEmitter } from 'node:events';
import { requireReady } from './app.ts';
import { record } from './recorded-calls.ts';

type Invoked = (event: unknown, ...args: unknown[]) => unknown;
const handlers = new Map<string, Invoked>();

/** Stands in for `ipcMain`. */
export const ipcMain = Object.assign(new EventEmitter(), {
  handle(channel: string, handler: Invoked) {
    if (handlers.has(channel)) throw new Error(`Attempted to register a second handler for '${channel}'`);
    handlers.set(channel, handler);
    record('handle', channel);
  },
});

export async function answerInvoke(channel: string, event: unknown, args: readonly unknown[]): Promise<unknown> {
  const handler = handlers.get(channel);
  if (handler === undefined) throw new Error(`No handler registered for '${channel}'`);
  return structuredClone(await handler(event, ...args));
}

type RequestFilter = (details: { url: string }, answer: (decision: { cancel?: boolean }) => void) => void;
type PermissionRequest = (
  contents: unknown,
  permission: string,
  decide: (granted: boolean) => void,
  details: unknown,
) => void;
type PermissionCheck = (contents: unknown, permission: string, origin: string) => boolean;

class StandInSession extends EventEmitter {
  filter: RequestFilter | null = null;
  permissionRequest: PermissionRequest | null = null;
  permissionCheck: PermissionCheck | null = null;
  devicePermission: (() => boolean) | null = null;
  readonly protocols = new Map<string, (request: Request) => Promise<Response>>();
  readonly protocol = {
    handle: (scheme: string, handler: (request: Request) => Promise<Response>) =>
      void this.protocols.set(scheme, handler),
  };
  readonly webRequest = { onBeforeRequest: (filter: RequestFilter) => void (this.filter = filter) };

  setPermissionRequestHandler(handler: PermissionRequest): void {
    this.permissionRequest = handler;
  }
  setPermissionCheckHandler(handler: PermissionCheck): void {
    this.permissionCheck = handler;
  }
  setDevicePermissionHandler(handler: () => boolean): void {
    this.devicePermission = handler;
  }
  setBluetoothPairingHandler(): void {}
}

/** Stands in for `session`. */
export const session = {
  get defaultSession(): StandInSession {
    requireReady('session');
    return defaultSession;
  },
};
const defaultSession = new StandInSession();
