import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import type { TreeAnswers, TreeOrder, TreeReply } from './tree-orders.ts';

interface Asked {
  readonly thread: Thread;
  readonly resolve: (value: TreeAnswers[TreeOrder['type']]) => void;
  readonly reject: (error: Error) => void;
}

interface Thread {
  readonly worker: Worker;
  asked: number;
}

const threadsMax = Math.min(2, availableParallelism());
/** Starting a thread takes some 50 ms; one that rests takes some 10 MB. */
const idleMs = 60_000;

/** The thread's program beside this file: its source where this is source, its bundle where this is bundled. */
const threadScript = (): URL =>
  new URL(import.meta.url.endsWith('.ts') ? './tree-thread.ts' : './tree-thread.js', import.meta.url);

/** Threads for hashing and for many small files, started when they are needed and ended after a while without work. */
export class TreeHands {
  readonly #asked = new Map<number, Asked>();
  #threads: Thread[] = [];
  #last = 0;
  #idle: NodeJS.Timeout | null = null;

  /** Rejects with an error as the system gives it: with `code` and `path`. */
  do<Type extends TreeOrder['type']>(order: TreeOrder & { readonly type: Type }): Promise<TreeAnswers[Type]> {
    const id = ++this.#last;
    const thread = this.#leastAsked(order.type === 'pass-on' ? 1 : threadsMax);
    thread.asked += 1;
    return new Promise<TreeAnswers[TreeOrder['type']]>((resolve, reject) => {
      this.#asked.set(id, { thread, resolve, reject });
      thread.worker.postMessage({ id, order });
    }) as Promise<TreeAnswers[Type]>;
  }

  /** SHA-256. */
  digest(bytes: Uint8Array<SharedArrayBuffer>): Promise<Uint8Array> {
    return this.do({ type: 'digest', bytes });
  }

  /** Starts another one only where there are fewer than `worth`. */
  #leastAsked(worth: number): Thread {
    if (this.#idle !== null) clearTimeout(this.#idle);
    this.#idle = null;
    const free = this.#threads.find((thread) => thread.asked === 0);
    const thread =
      free ??
      (this.#threads.length < worth
        ? this.#start()
        : this.#threads.reduce((least, other) => (other.asked < least.asked ? other : least)));
    if (thread.asked === 0) thread.worker.ref();
    return thread;
  }

  #start(): Thread {
    const thread: Thread = { worker: new Worker(threadScript()), asked: 0 };
    thread.worker.on('message', (reply: TreeReply) => this.#replied(reply));
    thread.worker.on('error', (error: Error) => this.#gone(thread, error));
    thread.worker.on('exit', () => this.#gone(thread, new Error('a thread for files ended')));
    this.#threads.push(thread);
    return thread;
  }

  #replied(reply: TreeReply): void {
    const asked = this.#asked.get(reply.id);
    if (asked === undefined) return;
    this.#asked.delete(reply.id);
    asked.thread.asked -= 1;
    if (reply.ok) asked.resolve(reply.value);
    else
      asked.reject(Object.assign(new Error(reply.error.message), { code: reply.error.code, path: reply.error.path }));
    if (asked.thread.asked === 0) asked.thread.worker.unref();
    if (this.#asked.size === 0) this.#idle = setTimeout(() => this.#rest(), idleMs).unref();
  }

  #rest(): void {
    for (const { worker } of this.#threads.splice(0)) void worker.terminate();
  }

  #gone(thread: Thread, error: Error): void {
    this.#threads = this.#threads.filter((other) => other !== thread);
    for (const [id, asked] of this.#asked) {
      if (asked.thread !== thread) continue;
      this.#asked.delete(id);
      asked.reject(error);
    }
  }
}
