/** How long anything may take before the test gives up. */
export const patienceMs = 300_000;

/** The ways in which a message reaches a listener. */
export type Channel = 'topic' | 'mail' | 'queue';

/** A user's program on one machine, written for a release. It stays the same while its node is updated. */
export interface Client {
  put(key: string, value: string): Promise<void>;
  get(key: string): Promise<string | null>;
  /** Takes and releases a lock, and returns its fencing token. */
  lockToken(name: string): Promise<number>;
  /** Submits a task for each `*.txt` in `folder`, whose results go to its folder `out`. Returns the job's id. */
  submit(folder: string, command: readonly string[], output: string): Promise<number>;
  /** Waits until the job has ended and its results have arrived. */
  wait(job: number): Promise<void>;
  /** Runs a command in a copy of the project at `folder`, and waits for its results. */
  runInProject(folder: string, command: readonly string[]): Promise<void>;
  publish(topic: string, body: string): Promise<void>;
  send(machine: string, box: string, body: string): Promise<void>;
  enqueue(queue: string, body: string): Promise<void>;
  call(service: string, body: string): Promise<string>;
  /**
   * Until `close`, reads the topic, the mailbox and the queue of this name, and offers a service of this name that answers
   * in upper case.
   */
  listen(name: string, heard: (channel: Channel, body: string) => void): Promise<void>;
  close(): Promise<void>;
}

/** Connects the client in the package at `release` to the node of `home`. */
export type ClientKind = (release: string, home: string) => Promise<Client>;
