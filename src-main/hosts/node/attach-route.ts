import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { attachChannels, attachPath, attachProtocol } from '../../../shared/domain/attach.ts';
import type { AttachToTask } from '../../ports/task-attachment.ts';

/** Joins the sockets of clients to their tasks. */
export class AttachRoute {
  readonly #attach: AttachToTask | undefined;
  readonly #sockets = new Set<Duplex>();

  constructor(attach: AttachToTask | undefined) {
    this.#attach = attach;
  }

  async serve({ url = '' }: IncomingMessage, socket: Duplex): Promise<void> {
    const [selector = '', name] = url.slice(attachPath.length).split('/');
    const channel = attachChannels.find((known) => known === name);
    const gone = new AbortController();
    this.#sockets.add(socket);
    socket
      .on('end', () => gone.abort())
      .on('close', () => {
        this.#sockets.delete(socket);
        gone.abort();
      });
    const task = await (channel && this.#attach?.(selector, channel, gone.signal).catch(() => undefined));
    if (task === undefined)
      return void socket.end('HTTP/1.1 404 Not Found\r\nconnection: close\r\ncontent-length: 0\r\n\r\n');
    socket.write(`HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: ${attachProtocol}\r\n\r\n`);
    if (task === null) return void socket.end();
    const toTask = async (): Promise<void> => {
      try {
        for await (const bytes of socket.iterator({ destroyOnReturn: false })) await task.write(bytes as Buffer);
      } finally {
        await task.closeWrite();
      }
    };
    const toClient = async (): Promise<void> => {
      // Output is taken even if the client has gone, so that the task can end.
      for await (const bytes of task.chunks) {
        if (socket.destroyed && channel === 'port') break;
        await new Promise((resolve) => socket.write(bytes, resolve));
      }
    };
    await Promise.allSettled([toTask(), toClient().finally(() => socket.end())]);
    task.abort('the client has gone');
    socket.destroy();
  }

  stop(): void {
    for (const socket of this.#sockets) socket.destroy();
  }
}
