/** One of several clients that want the same lock. */
export interface LockContender {
  /** Resolves once the lock is held, with the handle needed to release it. */
  acquire(): Promise<unknown>;
  /** Resolves once the release is durable. */
  release(held: unknown): Promise<void>;
}

export type FaultSignal = 'SIGKILL' | 'SIGSTOP' | 'SIGTERM';

/** Fault injection and probing for measuring a system's failover time. Servers are numbered from 0. */
export interface FailoverSubject {
  /** Waits until all servers are healthy and returns the leader. */
  leader(): Promise<number>;
  sendSignal(server: number, signal: FaultSignal): Promise<void>;
  /** Makes one write on `server`. Rejects if the write is not acknowledged within `timeoutMs`. */
  probe(server: number, timeoutMs: number): Promise<void>;
  /** Restarts or resumes a signalled server and waits until it is a follower again. */
  restore(server: number, signal: FaultSignal): Promise<void>;
}

/** A system under measurement: three servers on this machine and a public client in this process. */
export interface SystemUnderTest {
  readonly name: string;
  /** Server version, client library, and caveats needed for a fair comparison. */
  readonly facts: { readonly server: string; readonly client: string; readonly caveats: readonly string[] };
  readonly serverCount: number;
  /** Process ids of the running servers. */
  pids(): readonly number[];
  /** Makes one acknowledged, replicated write of 256 bytes. `client` is the caller's index. */
  write(client: number): Promise<unknown>;
  /** Makes one linearizable read. Absent if the system has no comparable read. */
  readonly read?: (client: number) => Promise<unknown>;
  /** Creates `count` clients that compete for one lock. Absent if the system has no safe lock. */
  readonly contenders?: (lock: string, count: number) => Promise<readonly LockContender[]>;
  readonly failover: FailoverSubject;
  /** Stops the servers and deletes their data. */
  stop(): Promise<void>;
}

/** A competitor that is not installed. `missing` says how to install it. */
export interface MissingTool {
  readonly name: string;
  readonly missing: string;
}

export const valueBytes = 256;
/** Writes cycle through this many keys. */
export const keyCount = 1_000;
