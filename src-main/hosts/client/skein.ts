import type { Cancellable, Contract, Job, KvChange, Submission, Task } from './contract.ts';

export interface ConnectOptions {
  /** The home folder of the node; by default that of the command line: `SKEIN_HOME`, or the data folder of this user. */
  readonly home?: string | undefined;
  /** How long a call waits for a node that has stopped and may come back; 30 seconds by default. */
  readonly waitMs?: number | undefined;
}

export interface PutOptions extends Cancellable {
  /** Written only while this lock is held; otherwise it fails with `precondition-failed`. */
  readonly lock?: Pick<HeldLock, 'name' | 'token'> | undefined;
  /** The key is removed when the node of this machine ends. */
  readonly withSession?: boolean | undefined;
}

export interface ChangesOptions extends Cancellable {
  readonly key?: string | undefined;
  /** Keys that begin with this. */
  readonly prefix?: string | undefined;
  /** The first revision to tell; by default the next one. */
  readonly fromRevision?: number | undefined;
}

export interface HeldLock {
  readonly name: string;
  /** Grows from holder to holder: whatever remembers the largest one it saw can refuse who came too late. */
  readonly token: number;
  /** Aborts as soon as the lock can no longer be relied on: stop at once, another machine may have it soon. */
  readonly signal: AbortSignal;
}

/** `signal` ends the waiting, not the holding. */
export type LockOptions = Cancellable & Omit<Parameters<Contract['locks']['hold']>[0], 'name'>;

type JobFields = Omit<Submission, 'argv' | 'cwd' | 'isFollowed' | 'ticket'>;

export interface JobOptions extends JobFields, Cancellable {
  /** Patterns such as `*.txt`: one task for each file, which is `{file}` in the command. */
  readonly files?: string | readonly string[] | undefined;
  /** One task for each of them, which is `{line}` in the command. */
  readonly lines?: readonly string[] | undefined;
  /** The folder that paths are read against; by default that of this process. */
  readonly cwd?: string | undefined;
}

export interface SubmittedJob {
  readonly id: number;
  /** What is left out of its files, or may surprise, in sentences. */
  readonly warnings: readonly string[];
  /** How it stands, now and after each change, until it is over and its files are back. */
  follow(options?: Cancellable): AsyncIterable<Job>;
  /** Waits until it is over and its files are back. One failed task makes its `state` `failed`, which throws nothing. */
  done(options?: Cancellable): Promise<Job>;
  /** Its tasks in their order, each as soon as it is over. */
  results(options?: Cancellable): AsyncIterable<TaskResult>;
  cancel(reason?: string): Promise<void>;
}

export interface TaskResult {
  readonly index: number;
  /** Its file or line. */
  readonly label: string | null;
  readonly state: Task['state'];
  readonly exitCode: number | null;
  /** Where it ran last. */
  readonly machine: string | null;
  /** What its program wrote to standard output, or to standard error. */
  text(stream?: 'stdout' | 'stderr'): Promise<string>;
}

export interface TakenMessage {
  readonly id: number;
  readonly body: string;
  /** Where all of it lies meanwhile, to be read only, if it is above 1 MiB or no text: then `body` is its first line. */
  readonly file?: string | undefined;
  /** How often it was begun, this time included. */
  readonly tries: number;
}

export interface SendOptions extends Cancellable {
  /** Answer only when it has arrived, also while that machine is away. */
  readonly wait?: boolean | undefined;
}

export interface MailReceipt {
  readonly id: number;
  /** It is on the disk of the other machine. Otherwise it waits on this one, for up to a week, and goes by itself. */
  readonly arrived: boolean;
  /** Why it has not arrived. */
  readonly reason: string;
}

export interface ReceivedMessage {
  readonly id: number;
  /** The machine that sent it. */
  readonly from: string;
  readonly at: Date;
  readonly body: string;
  /** Has dealt with it: it goes, and the next one comes. */
  confirm(): Promise<void>;
}

export interface CallOptions extends Cancellable {
  /** `/` by default. */
  readonly path?: string | undefined;
  /** `POST` where there is a body, else `GET`. */
  readonly method?: string | undefined;
  readonly headers?: RequestInit['headers'] | undefined;
  readonly body?: RequestInit['body'] | AsyncIterable<Uint8Array> | undefined;
  /** The call is given up after this long, also where it is answered. */
  readonly timeoutMs?: number | undefined;
  /** Name or id of the one machine to use. */
  readonly on?: string | undefined;
  readonly policy?: Parameters<Contract['services']['forward']>[0]['policy'];
}

type OfferFields = Omit<Parameters<Contract['services']['offer']>[0], 'name' | 'target' | 'speaks' | 'checkPath'>;

export interface OfferOptions extends OfferFields {
  /** Calls at a time; more go to other machines, or wait their turn. 256 by default. */
  readonly slots?: number | undefined;
  /** Told what the handler threw; its caller hears only that it failed. By default it is written to standard error. */
  readonly onError?: ((error: unknown) => void) | undefined;
}

export interface Offer {
  /** Takes the offer back; calls under way are cut off. */
  close(): Promise<void>;
}

/** The swarm, as a program of one of its machines uses it. What goes wrong is thrown as `SkeinError`. */
export interface Skein {
  /** All that a node can be asked, procedure by procedure: what is missing below is here. */
  readonly api: Contract;

  /** The value of a key; null where there is none. Everything that was written before counts. */
  get(key: string, options?: Cancellable): Promise<string | null>;
  put(key: string, value: string, options?: PutOptions): Promise<void>;
  /** Writes only if the key still has the value `before` (null: does not exist), and answers whether it had. */
  compareAndSet(key: string, before: string | null, value: string, options?: Cancellable): Promise<boolean>;
  /** Answers whether there was such a key. */
  delete(key: string, options?: Cancellable): Promise<boolean>;
  /** The value of a key, now and whenever it changes. Of changes that come faster than they are read the last is always told. */
  watch(key: string, options?: Cancellable): AsyncIterable<string | null>;
  /**
   * Every change of a key, of a prefix or of all keys. Fails with `precondition-failed` where changes since the last one that
   * was read are no longer kept, as after a long absence.
   */
  changes(options?: ChangesOptions): AsyncIterable<KvChange>;

  /**
   * Waits for the lock, runs `work` and gives the lock back. Fails with `unknown-outcome` where the lock was lost before `work` had
   * ended.
   */
  lock<Result>(
    name: string,
    work: (lock: HeldLock) => Result | PromiseLike<Result>,
    options?: LockOptions,
  ): Promise<Result>;

  /** Runs a command on the machines of the swarm: once, or for each file or line. */
  submit(command: readonly string[], options?: JobOptions): Promise<SubmittedJob>;
  /** A job that was submitted before, by its number. */
  job(id: number): SubmittedJob;

  /**
   * Works on the messages of a queue, one after the other. A message is done when `work` returns; where that throws, it has another
   * turn later. Aborting ends it after the message at hand.
   */
  take(queue: string, work: (message: TakenMessage) => unknown, options?: Cancellable): Promise<void>;

  /** Sends a message to a box of one machine. Fails where that machine has no room for it. */
  send(machine: string, box: string, body: string, options?: SendOptions): Promise<MailReceipt>;
  /** The messages in a box of this machine, and those that come, each when the one before is confirmed. */
  receive(box: string, options?: Cancellable): AsyncIterable<ReceivedMessage>;

  /** Asks a service, wherever it runs. Answers of the program behind it, also those of status 400 and above, are returned. */
  call(service: string, options?: CallOptions): Promise<Response>;
  /** Answers the calls of all machines in this program, until the offer is closed or the program ends. */
  offer(
    service: string,
    handler: (request: Request) => Response | PromiseLike<Response>,
    options?: OfferOptions,
  ): Promise<Offer>;

  /** Ends everything that is open. A program that only asks need not: it ends by itself when its calls are over. */
  close(): Promise<void>;
}
