import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { programFolder } from '../../../os/program-files.ts';
import {
  deserializeError,
  type FileWorkerResults,
  type FileWorkerRequest,
  type FileWorkerReply,
} from './file-worker-messages.ts';

interface PendingRequest {
  readonly thread: Thread;
  readonly resolve: (value: FileWorkerResults[FileWorkerRequest['type']]) => void;
  readonly reject: (error: Error) => void;
}

interface Thread {
  readonly worker: Worker;
  asked: number;
}

const threadsMax = Math.min(2, availableParallelism());
/** Starting a thread takes about 50 ms, and an idle one uses about 10 MB. */
const idleMs = 60_000;
/** A scan makes much short-lived garbage, for which V8 would grow each thread's young generation to well over 100 MB. */
const resourceLimits = { maxYoungGenerationSizeMb: 24 };

/** The worker's script next to this file: TypeScript when running from source, JavaScript when bundled. */
const threadScript = (): string =>
  join(programFolder(import.meta.dirname), import.meta.url.endsWith('.ts') ? './file-worker.ts' : './file-worker.js');

const runningWorkers = new Set<Worker>();

/**
 * Ends the threads of all pools, once the node has stopped. That unloads their native modules, whose files Windows
 * cannot delete before.
 */
export async function stopFileWorkers(): Promise<void> {
  await Promise.all([...runningWorkers].map((worker) => worker.terminate()));
}

/** Worker threads for hashing and for operations on many small files. They start on demand and stop when idle. */
export class FileWorkerPool {
  readonly #pending = new Map<number, PendingRequest>();
  #threads: Thread[] = [];
  #lastId = 0;
  #idleTimer: NodeJS.Timeout | null = null;

  /** Rejects with an error that has `code` and `path`, like a system error. */
  run<Type extends FileWorkerRequest['type']>(
    order: FileWorkerRequest & { readonly type: Type },
  ): Promise<FileWorkerResults[Type]> {
    const id = ++this.#lastId;
    const thread = this.#leastBusy(order.type === 'pass-on' ? 1 : threadsMax);
    thread.asked += 1;
    return new Promise<FileWorkerResults[FileWorkerRequest['type']]>((resolve, reject) => {
      this.#pending.set(id, { thread, resolve, reject });
      thread.worker.postMessage({ id, order });
    }) as Promise<FileWorkerResults[Type]>;
  }

  /** Starts a thread ahead of the first request. */
  prepare(): void {
    if (this.#threads.length > 0) return;
    this.#start().worker.unref();
    this.#stopWhenIdle();
  }

  /** Computes a SHA-256 digest. */
  digest(bytes: Uint8Array<SharedArrayBuffer>): Promise<Uint8Array> {
    return this.run({ type: 'digest', bytes });
  }

  /** Picks the thread with the fewest requests. Starts another only if all are busy and there are fewer than `poolSize`. */
  #leastBusy(poolSize: number): Thread {
    if (this.#idleTimer !== null) clearTimeout(this.#idleTimer);
    this.#idleTimer = null;
    const free = this.#threads.find((thread) => thread.asked === 0);
    const thread =
      free ??
      (this.#threads.length < poolSize
        ? this.#start()
        : this.#threads.reduce((least, other) => (other.asked < least.asked ? other : least)));
    if (thread.asked === 0) thread.worker.ref();
    return thread;
  }

  #start(): Thread {
    const thread: Thread = { worker: new Worker(threadScript(), { resourceLimits }), asked: 0 };
    thread.worker.on('message', (reply: FileWorkerReply) => this.#onReply(reply));
    thread.worker.on('error', (error: Error) => this.#onWorkerExit(thread, error));
    thread.worker.on('exit', () => this.#onWorkerExit(thread, new Error('a file worker thread exited')));
    this.#threads.push(thread);
    runningWorkers.add(thread.worker);
    return thread;
  }

  #onReply(reply: FileWorkerReply): void {
    const asked = this.#pending.get(reply.id);
    if (asked === undefined) return;
    this.#pending.delete(reply.id);
    asked.thread.asked -= 1;
    if (reply.ok) asked.resolve(reply.value);
    else asked.reject(deserializeError(reply.error));
    if (asked.thread.asked === 0) asked.thread.worker.unref();
    if (this.#pending.size === 0) this.#stopWhenIdle();
  }

  #stopWhenIdle(): void {
    if (this.#idleTimer !== null) clearTimeout(this.#idleTimer);
    this.#idleTimer = setTimeout(() => this.#stopAll(), idleMs).unref();
  }

  #stopAll(): void {
    for (const { worker } of this.#threads.splice(0)) void worker.terminate();
  }

  #onWorkerExit(thread: Thread, error: Error): void {
    runningWorkers.delete(thread.worker);
    this.#threads = this.#threads.filter((other) => other !== thread);
    for (const [id, asked] of this.#pending) {
      if (asked.thread !== thread) continue;
      this.#pending.delete(id);
      asked.reject(error);
    }
  }
}
