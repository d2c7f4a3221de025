import { createHash, randomBytes } from 'node:crypto';
import { tmpdir, userInfo } from 'node:os';
import { join, resolve } from 'node:path';

/** The longest unix socket path that works on every platform: macOS allows 103 bytes, Linux 107. */
export const socketPathBytesMax = 100;

/** The address of the control socket, on which a home's node listens for its own user. */
export interface ControlAddress {
  /** Path of a unix socket, or name of a Windows pipe. */
  readonly path: string;
  /** The folder to create for the socket if the home's path is too long; null if none is needed. */
  readonly folder: string | null;
}

/** Pipes of all users share one namespace, so the name is random to keep another user from claiming it first. */
export const newPipeName = (): string => `\\\\.\\pipe\\skein-${randomBytes(16).toString('hex')}`;

/**
 * The control socket's address for a home. It is fixed, except on Windows, where each call returns a new name that
 * clients read from `control.json`.
 */
export function controlAddress(home: string, platform: NodeJS.Platform = process.platform): ControlAddress {
  if (platform === 'win32') return { path: newPipeName(), folder: null };
  const name = createHash('sha256').update(resolve(home)).digest('hex').slice(0, 16);
  const path = join(resolve(home), 'control.sock');
  if (Buffer.byteLength(path) <= socketPathBytesMax) return { path, folder: null };
  const folder = join(tmpdir(), `skein-${userInfo().uid}-${name}`);
  return { path: join(folder, 'control.sock'), folder };
}
