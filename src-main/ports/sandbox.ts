import type { FixedEntry } from './file-view.ts';
import type { OtherNetwork } from './local-sockets.ts';
import type { MissedNetwork, ProcessRequest } from './process-runner.ts';

/** Where a process finds the folder `temporary`. With a `root`, `/tmp` is part of that. */
export const temporaryPathIn = ({ root }: Pick<ProcessRequest, 'root'>): string =>
  root === undefined ? '/tmp' : '/var/tmp';

/** Where a sandboxed process may write besides its working folder. All of these paths exist. */
export interface SandboxPaths {
  /** The folder for temporary files. */
  readonly temporary: string;
  /** Its subfolder for `TMPDIR`, if that is not the folder itself. */
  readonly scratchName?: string | undefined;
  /** The folder for `/var/tmp`, unless `temporary` is there. */
  readonly varTemporary?: string | undefined;
  /** The folder for `/dev/shm`. */
  readonly sharedMemory: string;
  readonly files: readonly string[];
  /** A folder whose other contents are hidden from the process, wherever it is located. */
  readonly hidden: string;
  /** A path out of the process's reach, for the file that `hasStarted` reads. */
  readonly status?: string;
  /** Set if the process is Skein's own, which need not wait until the owner's private files in the system's folders are found. */
  readonly ownUse?: 'self-test' | 'inspection';
}

/** An installed program that cannot start in the sandbox. */
export interface UnusableProgram {
  readonly program: string;
  /** `file` is hidden, is the launcher of a Snap or Flatpak, or is a library that is not found. */
  readonly cause: 'hidden' | 'packaged' | 'library';
  readonly file: string;
}

export interface SandboxFlaw {
  readonly reason: string;
  /** Whether the system has said that it has no sandbox. A test that merely did not pass, as on a busy machine, does not show that. */
  readonly isAbsent: boolean;
}

/** Why `pasta` should be downloaded. */
export type PastaNeed = 'missing' | 'outdated';

export interface NetworkRequest {
  /** A network may serve the processes of one user in turn; with null, it is a new one. */
  readonly user: string | null;
  /** The owner allows no network. The process gets one without outgoing access, to show whether it tries. */
  readonly isClosed: boolean;
  /** The path of a `pasta` for a system that has none, or an old one. */
  readonly downloadedPasta: string | null;
}

/** What the kernel has counted in a network since it was lent. */
export interface NetworkUse {
  /** Set if a process has tried to reach another machine or a name server while the network had no outgoing access. */
  readonly missed: MissedNetwork | undefined;
  /** A connection to its own loopback was refused. */
  readonly wasRefusedLocally: boolean;
}

/** A network that one process has to itself until it is disposed of. It has outgoing access, and none to this machine's loopback. */
export interface OwnNetwork extends OtherNetwork, Disposable {
  /** Why it has no outgoing access, and the remedy; null if it has. */
  readonly flaw: string | null;
  /** The words that run a command in it; none if it could not be made. */
  readonly entry: readonly string[];
  /** The content of its `/etc/resolv.conf`, if it needs one. */
  readonly resolver: string | null;
  /** As requested. The sandbox must then hide the system's sockets for looking up names, as it does for `none`. */
  readonly isClosed: boolean;
  readonly pastaNeed: PastaNeed | null;
  use(): NetworkUse;
}

/** `shared` is this machine's network, with its servers. */
export type SandboxNetwork = 'none' | 'shared' | OwnNetwork;

/** Isolates processes from the user's files and from the network. */
export interface Sandbox {
  /** Tests the sandbox and returns why it does not work on this machine; null if it works. */
  flaw(): Promise<SandboxFlaw | null>;
  /** Starts, in the background, the work that the first task would wait for. */
  prepare(): void;
  /** Whether a task with this PATH would get a program of the node's PATH that cannot start in the sandbox. Throws a FailureError. */
  blocks(program: string, path: string): Promise<boolean>;
  /** The programs for which that was so when they were last asked for. */
  unusablePrograms(): readonly UnusableProgram[];
  /**
   * Those of the `wanted` paths at which a task's folder can be mounted without covering the system, the tools or one of the
   * `reserved` folders. None if the first cannot be used.
   */
  freePaths(wanted: readonly string[], reserved: readonly string[]): Promise<readonly string[]>;
  /** By absolute path, what the `root` of a request needs for the system and the tools. */
  mountPoints(): Promise<ReadonlyMap<string, FixedEntry>>;
  /** Never rejects. */
  lendNetwork(request: NetworkRequest): Promise<OwnNetwork>;
  /** Returns the request wrapped to run in the sandbox, where it can read the system-wide files. */
  confine(request: ProcessRequest, paths: SandboxPaths, network: SandboxNetwork): Promise<ProcessRequest>;
  /**
   * Whether the exit code is the command's own. Otherwise the sandbox could not be set up, as when a file vanishes just before it is
   * masked. `status` is that of the request's paths.
   */
  hasStarted(exitCode: number, status: string): boolean;
}
