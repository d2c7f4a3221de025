import type { Cancellable, Contract, Job, KvChange, Submission, Task } from './contract.ts';

/** Aborting `signal` cancels only the first attempt to connect. */
export interface ConnectOptions extends Cancellable {
  /** The node's home folder. Defaults to the same one as the command line: `SKEIN_HOME`, or the user's data folder. */
  readonly home?: string | undefined;
  /**
   * How long a single call waits for a stopped node to restart, in milliseconds. Defaults to 30 seconds. Whatever already
   * waits, watches, consumes or serves has no such limit.
   */
  readonly waitMs?: number | undefined;
  /** Called when whatever waits, watches, consumes or serves is cut off, and when it is connected again. */
  readonly onStatus?: ((status: Status) => void) | undefined;
  /** Called for an ignored field, a lost message and a latch's lost lock. Defaults to `process.emitWarning`. */
  readonly onWarning?: ((warning: string) => void) | undefined;
}

export type Status = 'connected' | 'node-stopped' | 'node-silent' | 'no-majority';

export interface FencingOptions extends Cancellable {
  /** Writes only if this lock is still held with this token; otherwise the call fails with `precondition-failed`. */
  readonly lock?: Pick<HeldLock, 'name' | 'token'> | undefined;
}

export interface PutOptions extends FencingOptions {
  /** Ties the key to this machine's session: the key is deleted when the node stops or is lost. */
  readonly withSession?: boolean | undefined;
}

export interface ChangesOptions extends Cancellable {
  readonly key?: string | undefined;
  /** Watches all keys that start with this prefix. */
  readonly prefix?: string | undefined;
  /** The first revision to report. By default only future changes are reported. */
  readonly fromRevision?: number | undefined;
}

/** Iterate it directly, or await it first to know that the watch has begun before another program writes. */
export type Changes = AsyncIterable<KvChange> & Promise<AsyncIterable<KvChange>>;

export interface HeldLock {
  readonly name: string;
  /**
   * The fencing token, which increases with each new holder. A resource that remembers the highest token it has seen
   * can reject requests from earlier holders.
   */
  readonly token: number;
  /**
   * Aborts as soon as the lock can no longer be relied on. Stop working immediately, because another machine may soon
   * acquire it.
   */
  readonly signal: AbortSignal;
}

/**
 * Options for `Skein.lock`. Aborting `signal` cancels the wait for the lock, but does not release a lock that is
 * already held.
 */
export type LockOptions = Cancellable & Omit<Parameters<Contract['locks']['hold']>[0], 'name'>;

export interface WaitOptions extends Cancellable {
  /** Fails with `timed-out` after this many milliseconds. */
  readonly waitMs?: number | undefined;
}

export type EnqueueOptions = Cancellable & Omit<Parameters<Contract['queues']['put']>[0]['messages'][number], 'body'>;

export type PublishOptions = Cancellable & Pick<Parameters<Contract['topics']['publish']>[0], 'order'>;

export interface SubscribeOptions extends Cancellable {
  /** Follows every topic that starts with the given name, including new ones. */
  readonly prefix?: boolean | undefined;
  /** Starts with the retained posts of this many past milliseconds. */
  readonly sinceMs?: number | undefined;
}

/** A post, or the number of posts that are lost for good. `from` names the machine, unless there were several. */
export type TopicEvent =
  | { readonly type: 'post'; readonly topic: string; readonly from: string; readonly at: Date; readonly body: string }
  | {
      readonly type: 'missed';
      readonly topic: string;
      readonly from: string | null;
      readonly count: number;
      /** Set if some of them may be older than `sinceMs`. */
      readonly isUpperBound?: boolean;
    };

type JobFields = Omit<
  Submission,
  'argv' | 'canAsk' | 'cwd' | 'isFollowed' | 'isOnTerminal' | 'surroundings' | 'ticket'
>;

export interface JobOptions extends JobFields, Cancellable {
  /**
   * Glob patterns such as `*.txt`. Creates one task per matching file; `{file}` in the command is replaced with its
   * name.
   */
  readonly files?: string | readonly string[] | undefined;
  /** Creates one task per string; `{line}` in the command is replaced with it. */
  readonly lines?: readonly string[] | undefined;
  /** The folder against which relative paths are resolved. Defaults to this process's working directory. */
  readonly cwd?: string | undefined;
}

export interface SubmittedJob {
  readonly id: number;
  /** Human-readable warnings about the submission, such as input files that were left out. */
  readonly warnings: readonly string[];
  /** Yields the job's status now and after every change, until the job has finished and its result files are delivered. */
  follow(options?: Cancellable): AsyncIterable<Job>;
  /**
   * Waits until the job has finished and its result files are delivered. Read the result's `state`: a failure that
   * the program never looks at makes it exit with code 1. Throws if results cannot be written, or the tasks' changes cannot be carried out here.
   */
  done(options?: WaitOptions): Promise<Job>;
  /** Yields the task results in task order, each as soon as that task has finished and its files are delivered. Then throws like `done`. */
  results(options?: Cancellable): AsyncIterable<TaskResult>;
  cancel(reason?: string, options?: Cancellable): Promise<void>;
}

export interface TaskResult {
  readonly index: number;
  /** The file or line that the task was created for, if any. */
  readonly label: string | null;
  readonly state: Task['state'];
  /** Why the task has this state, such as what it lacked; may be empty. */
  readonly reason: string;
  readonly exitCode: number | null;
  /** The name of the machine that ran the last attempt; null if there was no attempt. */
  readonly machine: string | null;
  /**
   * Returns the task's standard output (the default) or standard error. Throws like `bytes`, and if standard output
   * is not text.
   */
  text(stream?: 'stdout' | 'stderr', options?: Cancellable): Promise<string>;
  /**
   * Throws if part of the output was not retained or its machine is unreachable. The standard output of a task that has not
   * succeeded throws `task-failed`, unless `state`, `reason` or `exitCode` has been read.
   */
  bytes(stream?: 'stdout' | 'stderr', options?: Cancellable): Promise<Uint8Array>;
}

export interface TakenMessage {
  readonly id: number;
  /** The whole message. Reading this throws if it is not UTF-8 text, or too long for a string. */
  readonly body: string;
  bytes(): Promise<Uint8Array>;
  /**
   * For a message that is larger than 1 MiB or is not text, the path of a file with its content. Do not modify the file, and
   * read it, `body` and `bytes` only while handling the message.
   */
  readonly file?: string | undefined;
  /** How many times processing of this message has started, including this time. */
  readonly tries: number;
}

export interface SendOptions extends Cancellable {
  /** A second message from this machine to the same mailbox with this key is not delivered. */
  readonly key?: string | undefined;
  /** Makes a command read the message with a newline at its end. */
  readonly isLine?: boolean | undefined;
  /** Resolves only once the message has arrived, even if the recipient is currently offline. */
  readonly wait?: boolean | undefined;
}

export interface MailReceipt {
  readonly id: number;
  /**
   * True if the message is on the recipient's disk. Otherwise it is queued on this machine until it is
   * delivered, or withdrawn with `api.mail.withdraw`.
   */
  readonly arrived: boolean;
  /** Why the message has not arrived yet. */
  readonly reason: string;
}

export interface ReceivedMessage {
  readonly id: number;
  /** The name of the sending machine. */
  readonly from: string;
  readonly at: Date;
  readonly body: string;
  /** Acknowledges the message, which removes it from the mailbox. Await this before reading the next message. */
  confirm(options?: Cancellable): Promise<void>;
}

export interface CallOptions extends Cancellable {
  /** The request path, including any query string. Defaults to `/`. */
  readonly path?: string | undefined;
  /** The HTTP method. Defaults to `POST` if there is a body, otherwise `GET`. */
  readonly method?: string | undefined;
  readonly headers?: RequestInit['headers'] | undefined;
  readonly body?: RequestInit['body'] | AsyncIterable<Uint8Array> | undefined;
  /** Aborts the call after this many milliseconds, even if the response has already started. */
  readonly timeoutMs?: number | undefined;
  /** Sends the call only to the machine with this name or id. */
  readonly on?: string | undefined;
  readonly policy?: Parameters<Contract['services']['forward']>[0]['policy'];
}

type OfferFields = Omit<
  Parameters<Contract['services']['offer']>[0],
  'name' | 'target' | 'speaks' | 'checkPath' | 'isCommand'
>;

/** Aborting `signal` cancels the wait for the registration, but does not close an offer that has been made. */
export interface OfferOptions extends OfferFields, Cancellable {
  /** The maximum number of concurrent calls; further calls go to other machines or are queued. Defaults to 256. */
  readonly slots?: number | undefined;
  /**
   * Called with errors thrown by the handler; the caller only learns that the call failed. By default errors are
   * written to standard error.
   */
  readonly onError?: ((error: unknown) => void) | undefined;
}

export interface Offer {
  /**
   * Resolves when the offer is closed, and rejects if it fails, as when this machine leaves the swarm. Without this or
   * `onError`, such a failure sets the process's exit code.
   */
  wait(): Promise<void>;
  /** Unregisters the service. Calls in progress are aborted. */
  close(): Promise<void>;
}

/** A client for the swarm, connected through this machine's node. Failures are thrown as `SkeinError`. */
export interface Skein {
  /** The node's complete low-level API, for anything that the methods below do not cover. */
  readonly api: Contract;

  /** Returns a key's value, or null if the key does not exist. The read reflects every write that completed before it. */
  get(key: string, options?: Cancellable): Promise<string | null>;
  put(key: string, value: string, options?: PutOptions): Promise<void>;
  /**
   * Sets the key only if its current value is `before` (null: the key does not exist). Returns whether the write
   * happened.
   */
  compareAndSet(key: string, before: string | null, value: string, options?: Cancellable): Promise<boolean>;
  /** Deletes a key. Returns whether it existed. */
  delete(key: string, options?: FencingOptions): Promise<boolean>;
  /**
   * Yields a key's value (null if absent) now and whenever it changes. A slow reader may miss intermediate values, but
   * always gets the latest.
   */
  watch(key: string, options?: Cancellable): AsyncIterable<string | null>;
  /**
   * Yields every change after this call: to keys with a prefix, to one `key`, or to all keys. Fails with
   * `precondition-failed` if the changes since the last one read are no longer retained, for example after a long
   * disconnection.
   */
  changes(prefix?: string, options?: Omit<ChangesOptions, 'prefix'>): Changes;
  changes(options?: ChangesOptions): Changes;

  /**
   * Acquires the lock, runs `work`, releases the lock and returns the result of `work`. Fails with `unknown-outcome` if
   * the lock was lost before `work` finished. Skein's own writes in `work` carry the lock, and are refused after a loss.
   */
  lock<Result>(
    name: string,
    work: (lock: HeldLock) => Result | PromiseLike<Result>,
    options?: LockOptions,
  ): Promise<Result>;
  /**
   * Like `lock`, for keeping one copy running. After a loss, it waits for `work` to stop, queues for a new token and runs
   * `work` again. The lock's `signal` also aborts with that of the options.
   */
  latch<Result>(
    name: string,
    work: (lock: HeldLock) => Result | PromiseLike<Result>,
    options?: LockOptions,
  ): Promise<Result>;
  /** Runs `work` once `parties` participants have arrived, and returns its result once all have finished. */
  barrier<Result>(
    name: string,
    parties: number,
    work: () => Result | PromiseLike<Result>,
    options?: WaitOptions,
  ): Promise<Result>;

  /**
   * Submits a job that runs a command in the swarm: once, or once per file or line. Resolves when the job is accepted.
   * Throws a `NeedsAnswerError` if it is not clear which files to send.
   */
  submit(command: readonly string[], options?: JobOptions): Promise<SubmittedJob>;
  /** Returns a handle for a previously submitted job. */
  job(id: number): SubmittedJob;

  /** Adds a message to a queue. Returns false if the queue already has one with this `key`. */
  enqueue(queue: string, body: string, options?: EnqueueOptions): Promise<boolean>;
  /**
   * Consumes a queue's messages one at a time. A message is acknowledged when `work` returns, and retried later if
   * `work` throws. If it throws because a program or module is missing, the message uses no try and the error is passed on.
   * Aborting `signal` stops after the current message.
   */
  take(queue: string, work: (message: TakenMessage) => unknown, options?: Cancellable): Promise<void>;

  publish(topic: string, body: string, options?: PublishOptions): Promise<void>;
  /** Resolves once the subscription is active, so that it gets whatever is published afterwards. */
  subscribe(topic: string, options?: SubscribeOptions): Promise<AsyncIterable<TopicEvent>>;

  /** Sends a message to a mailbox on one machine. Fails if that machine has no capacity for it. */
  send(machine: string, box: string, body: string, options?: SendOptions): Promise<MailReceipt>;
  /**
   * Yields the messages in one of this machine's mailboxes, including future ones. Each must be confirmed before the
   * next is delivered.
   */
  receive(box: string, options?: Cancellable): AsyncIterable<ReceivedMessage>;

  /**
   * Calls a service on whichever machine provides it. As with `fetch`, responses with an error status are
   * returned, not thrown. So are redirects, which are not followed: check `ok`.
   */
  call(service: string, options?: CallOptions): Promise<Response>;
  /** Provides a service to the swarm, handling its calls in this process until the offer is closed or the process exits. */
  offer(
    service: string,
    handler: (request: Request) => Response | PromiseLike<Response>,
    options?: OfferOptions,
  ): Promise<Offer>;

  /**
   * Closes the connection and ends all open calls, subscriptions and offers. This is optional for a program that only
   * makes calls: an idle client does not keep the process alive.
   */
  close(): Promise<void>;
}
