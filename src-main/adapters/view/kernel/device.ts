import { closeSync, writevSync } from 'node:fs';
import { noBody, outHeader } from './replies.ts';
import { parseRequest, transferBytesMax, type KernelRequest } from './requests.ts';
import type { SystemCalls } from './system-calls.ts';

/** After this many requests, the node's messages get a turn. */
const requestsPerTurn = 64;

/**
 * The connection to the kernel. It sends no notifications: writing one waits for locks that a process holds while it waits for this
 * server, and that deadlock survives SIGKILL.
 */
export class FuseDevice {
  readonly #descriptor: number;
  readonly #calls: SystemCalls;
  /** The kernel wants room for its largest write with the headers. */
  readonly #input = Buffer.alloc(transferBytesMax + 4_096);
  #stopWatching = (): void => undefined;
  #isClosed = false;

  constructor(descriptor: number, calls: SystemCalls) {
    this.#descriptor = descriptor;
    this.#calls = calls;
  }

  /** A request's memory is reused after `onRequest` returns. `onLost` means that the file system was unmounted or aborted. */
  serve(onRequest: (request: KernelRequest) => void, onLost: () => void): void {
    this.#stopWatching = this.#calls.watch(this.#descriptor, () => {
      for (let turn = 0; turn < requestsPerTurn && !this.#isClosed; turn++) {
        const length = this.#read();
        if (length === null) return onLost();
        const request = parseRequest(this.#input.subarray(0, length));
        if (request === null) return;
        onRequest(request);
      }
    });
  }

  reply(unique: bigint, errno: number, body: Buffer = noBody): void {
    if (this.#isClosed) return;
    try {
      writevSync(this.#descriptor, [outHeader(unique, errno, body.length), body]);
    } catch (error) {
      // ENOENT means that the kernel has given the request up.
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    }
  }

  /** The kernel then fails every request, present and future. */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#stopWatching();
    closeSync(this.#descriptor);
  }

  #read(): number | null {
    try {
      return this.#calls.readAvailable(this.#descriptor, this.#input);
    } catch (error) {
      const { code } = error as NodeJS.ErrnoException;
      if (code === 'ENODEV') return null;
      if (code === 'EINTR' || code === 'ENOENT') return 0;
      throw error;
    }
  }
}
