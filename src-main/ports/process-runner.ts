import type { Result } from '../../shared/domain/failure.ts';
import type { Text } from '../../shared/language/message.ts';

/** Resource limits that several processes share. Not supported on macOS. */
export interface SharedResourceLimits {
  readonly cores?: number | undefined;
  readonly memoryBytes?: number | undefined;
}

export interface PathRewrite {
  readonly from: string;
  readonly to: string;
}

/** A folder or file that a sandboxed process sees at `path`. */
export interface FolderMount {
  readonly folder: string;
  readonly path: string;
}

export interface ProcessRequest {
  /** The executable and its arguments; never interpreted by a shell. */
  readonly argv: readonly string[];
  readonly cwd: string;
  /** The process itself changes into this folder before it runs `argv`, so that no process of Skein's touches it. Linux only. */
  readonly entersFolder?: string | undefined;
  /** The whole environment: nothing is inherited. */
  readonly env: Readonly<Record<string, string>>;
  /**
   * The process's standard input: the path of a file, or a stream that is pulled as the process reads. Absent for no
   * input. If the stream fails, the process is killed.
   */
  readonly input?: string | AsyncIterable<Uint8Array> | undefined;
  /**
   * Standard output and error are written to these paths and to files next to them. Beyond `outputBytesMax` the middle
   * is dropped, but never what a follower has not read: the process blocks instead. If both streams were written,
   * `STDOUT_PATH.order` records their interleaving.
   */
  readonly stdoutPath: string;
  readonly stderrPath: string;
  readonly outputBytesMax: number;
  /** An earlier process may have written to the same output files. */
  readonly appendsOutput?: boolean;
  /** Takes standard output in place of its file. The process is slowed down while the promises are pending. */
  readonly output?: (bytes: Uint8Array) => Promise<void>;
  /** Runs the process in a pseudo-terminal. `input` then consists of `TerminalInput` lines. */
  readonly hasTerminal?: boolean;
  /** A folder to replace in the output. */
  readonly rewrite?: PathRewrite;
  /** The folders that a sandboxed process may use, instead of `cwd`. */
  readonly folders?: readonly string[];
  /** More folders or paths for a sandboxed process. It starts in the first of them that contains `cwd`. */
  readonly mounts?: readonly FolderMount[];
  /** A file that a sandboxed process leaves at the top of `/tmp` may be meant for its user, so `TMPDIR` is another folder. */
  readonly mayLeaveResultInTmp?: boolean;
  /** A folder that a sandboxed process has as its root, below the system and the mounts. It must have the `mountPoints` of the sandbox. */
  readonly root?: string | undefined;
  /** The real path of a folder, as the process sees it. When the process has exited, those that it left are waited for while they write there or to its output. */
  readonly awaitsWritersIn?: string | undefined;
  /** A reader will follow the output from its first byte, and reports its position with `acknowledgeOutput`. */
  readonly isFollowed?: boolean;
  /** The run time limit. Time spent suspended does not count. */
  readonly timeoutMs: number | null;
  /** The process tree is killed if it uses more memory than this. Not supported on macOS. */
  readonly memoryBytes?: number | undefined;
  /** Takes the physical memory that the process tree uses, a few times a second. */
  readonly measured?: (bytes: number) => void;
  /** Restricts the process to this many cores, where the system supports it. */
  readonly cores?: number | undefined;
  /** Limits shared with all other processes that set this field. */
  readonly part?: SharedResourceLimits | undefined;
  /** The process keeps running when this machine loses contact with the swarm, which kills all others. */
  readonly outlivesLease?: boolean | undefined;
  /** Runs at idle priority: the process gets CPU and disk only when nothing else wants them. */
  readonly yields?: boolean;
}

export type ProcessExit =
  /** `killedWriter`: a process that it left was still writing when it was killed. */
  (
    | { readonly type: 'exited'; readonly exitCode: number; readonly killedWriter?: boolean }
    | { readonly type: 'signalled'; readonly signal: string }
    | { readonly type: 'timed-out' }
    /** `isShared`: the processes under the shared limit exceeded it together, though none did alone. */
    | { readonly type: 'over-memory'; readonly tookBytes: number; readonly isShared: boolean }
    /** `reason` is set if the caller did not request the kill. */
    | {
        readonly type: 'killed';
        readonly reason?: string;
        /** The process handled the signal and exited with code 0. */
        readonly isGraceful?: boolean;
      }
  ) & {
    /** Output dropped at the end of each stream because the disk was full. */
    readonly dropped: DroppedOutput;
    /** The output files are known to be empty. */
    readonly isSilent?: boolean;
    /** The peak memory observed; absent or 0 if it was not measured. */
    readonly peakBytes?: number;
    /** The process failed just after the system had killed one for lack of memory. */
    readonly followsOomKill?: boolean;
    /** The system seems to have killed it or a descendant for lack of memory, whatever the exit code says. */
    readonly lostProcess?: boolean;
    /** Files that another member's process has left in its home, and that were deleted. */
    readonly leftInHome?: readonly string[];
    /** Some of the files that it has left in its own temporary folders, which were deleted, or at paths that its command names. */
    readonly leftInTemporary?: readonly StrayFile[];
    /** The path of one of them that its command names as a result, and that the submitter does not have. */
    readonly lostResult?: string;
    /** It has tried to use the network in a sandbox that had none. */
    readonly missedNetwork?: MissedNetwork;
    /** How its surroundings, such as the sandbox, may have made it fail. */
    readonly failureRemarks?: readonly Text[];
    /** What its user should know even if it has succeeded. */
    readonly remarks?: readonly Text[];
    /** Set if it did not have the real home. */
    readonly homeUse?: HomeUse;
  };

/** Since when a sandbox has had no network. */
export type MissedNetwork = 'from-start' | 'midway';

/** A file outside a task's folder, at `path` in a `place` such as `/tmp` or `~`. */
export interface StrayFile {
  readonly place: string;
  readonly path: string;
}

export interface HomeUse {
  readonly path: string;
  /** Where the process finds it. */
  readonly shownAt: string;
  /** The folder to which the home's caches link. */
  readonly caches: string;
  /** When the process started, on the file system's clock. */
  readonly startedAt: number;
  readonly isConfined: boolean;
}

/** In bytes, for each stream. */
export interface DroppedOutput {
  readonly stdout: number;
  readonly stderr: number;
}

export interface RunningProcess {
  readonly pid: number;
  /** Resolves after the whole process tree is gone and its output is in the files. */
  readonly exit: Promise<ProcessExit>;
  /**
   * Stops the whole process tree: asks it to exit, then kills it after `graceMs`. With `interruptMs`, it first gets SIGINT
   * and that much more time. Idempotent.
   */
  kill(graceMs: number, interruptMs?: number): void;
  /** Suspends or resumes the whole process tree. Has no effect on Windows. */
  hold(isHeld: boolean): void;
  /** While the process waits for another machine or a person, its time limit does not run. */
  setWaiting(isWaiting: boolean): void;
}

/** Starts processes. When this process dies, for any reason, every process tree it started dies too. */
export interface ProcessRunner {
  /**
   * Fails with `not-found` (no such executable), `not-authorised` (not executable), `bad-input` (no machine could run
   * this request) or `internal`.
   */
  start(request: ProcessRequest): Promise<Result<RunningProcess>>;
  /**
   * Reports that a follower of the output at `path` has read everything before `offset`. A follower that is silent for
   * a minute is considered gone.
   */
  acknowledgeOutput(path: string, offset: number): void;
  stop(): Promise<void>;
}

/** Identifies a process and all its descendants. */
export interface ProcessTreeRef {
  /** The root process, which leads its process group and session; 0 while unknown. */
  readonly pid: number;
  /** A marker in the environment of all processes of the tree; empty if none was set. */
  readonly mark: string;
}

/**
 * Kills processes that clients started and that may run only under a lease of this node. Watched processes are killed
 * in time even if this process hangs, and immediately if it dies.
 */
export interface ProcessGuard {
  /** Creates the marker for a process that is about to start. */
  newMark(): string;
  watch(tree: ProcessTreeRef): void;
  /**
   * Stops watching a process that exited by itself. Descendants in their own sessions, such as a service, may keep
   * running.
   */
  forget(tree: ProcessTreeRef): void;
  /** Asks the tree to exit, kills what is left after `graceMs`, and resolves when all of it is gone. */
  end(tree: ProcessTreeRef, graceMs: number): Promise<void>;
}
