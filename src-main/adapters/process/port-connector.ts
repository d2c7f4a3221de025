/** Connects the node to a server in a task's network. A helper that runs there opens each socket and hands it over, so no data passes through it. */
import { spawn, type ChildProcess } from 'node:child_process';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { nodeExecutable, programFolder } from '../../os/program-files.ts';

export interface ConnectRequest {
  readonly id: number;
  readonly host: string;
  readonly port: number;
}

/** It comes with the socket, unless nothing listens there. */
export type ConnectReply = Pick<ConnectRequest, 'id'>;

export class PortConnector {
  readonly #helper: ChildProcess;
  readonly #waiting = new Map<number, (socket: Socket | undefined) => void>();
  #lastId = 0;

  /** `entry` are the words that run a command in the network. */
  constructor([program = '', ...entry]: readonly string[]) {
    const file = `port-helper.${import.meta.url.endsWith('.ts') ? 'ts' : 'js'}`;
    const script = join(programFolder(import.meta.dirname), file);
    this.#helper = spawn(program, [...entry, nodeExecutable(), script], {
      cwd: '/',
      env: { PATH: process.env['PATH'], LD_LIBRARY_PATH: process.env['LD_LIBRARY_PATH'] },
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
      detached: true,
    });
    this.#helper.on('message', ({ id }: ConnectReply, socket?: Socket) => {
      socket?.on('error', () => undefined);
      const answer = this.#waiting.get(id);
      if (answer === undefined) socket?.destroy();
      else answer(socket);
    });
    // A request that gets no reply ends with its signal.
    this.#helper.on('error', () => undefined);
  }

  connect(host: string, port: number, signal: AbortSignal): Promise<Socket> {
    const id = ++this.#lastId;
    return new Promise((resolve, reject) => {
      const abort = (): void => answer(undefined);
      const answer = (socket: Socket | undefined): void => {
        this.#waiting.delete(id);
        signal.removeEventListener('abort', abort);
        if (socket === undefined) return reject(new Error(`nothing answers on port ${port} of the task`));
        socket.allowHalfOpen = true;
        resolve(socket);
      };
      this.#waiting.set(id, answer);
      signal.addEventListener('abort', abort);
      this.#helper.send({ id, host, port } satisfies ConnectRequest, (error) => error && abort());
    });
  }

  stop(): void {
    this.#helper.kill('SIGKILL');
    for (const answer of this.#waiting.values()) answer(undefined);
  }
}
