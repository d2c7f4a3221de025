import { once } from 'node:events';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import type { Server } from 'node:http';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { restrictToUser } from '../windows/access-control.ts';
import { newPipeName } from './control-address.ts';

const prefix = 'skein-serve-';
const socketName = 's';

export interface PrivateSocket {
  /** The path of the socket file or pipe, accessible only to this user. */
  readonly path: string;
  close(): Promise<void>;
}

/** Makes a server listen on a socket that no other user or machine can reach. */
export async function listenPrivately(server: Server): Promise<PrivateSocket> {
  const folder = process.platform === 'win32' ? null : await newFolder();
  const path = folder === null ? newPipeName() : join(folder, socketName);
  server.listen(path);
  await once(server, 'listening');
  if (folder === null) restrictToUser(path);
  return {
    path,
    async close() {
      server.close();
      server.closeAllConnections();
      if (folder !== null) await rm(folder, { recursive: true, force: true });
    },
  };
}

async function newFolder(): Promise<string> {
  await removeAbandoned();
  return mkdtemp(join(tmpdir(), prefix));
}

/** Removes the socket folders left behind by killed processes, as after Ctrl+C. */
async function removeAbandoned(): Promise<void> {
  const names = await readdir(tmpdir()).catch(() => []);
  for (const name of names.filter((each) => each.startsWith(prefix))) {
    const folder = join(tmpdir(), name);
    // Other users' folders are inaccessible, and a folder without a socket is still being set up; both are left alone.
    if (await isAbandoned(join(folder, socketName))) await rm(folder, { recursive: true, force: true });
  }
}

function isAbandoned(path: string): Promise<boolean> {
  return new Promise((resolve) => {
    const probe = connect({ path });
    probe.once('connect', () => {
      probe.destroy();
      resolve(false);
    });
    probe.once('error', (error: NodeJS.ErrnoException) => resolve(error.code === 'ECONNREFUSED'));
  });
}
