import type { MachineMemory } from '../../../shared/domain/machine-memory.ts';
import type { ProcessTreeRef, ProcessRequest } from '../../ports/process-runner.ts';

/** The messages between the node and its spawn helper, sent as one JSON document per line. */
export interface StartProcessCommand extends Omit<
  ProcessRequest,
  'input' | 'output' | 'measured' | 'hasTerminal' | 'folders'
> {
  readonly type: 'start';
  readonly id: number;
  /** The source of stdin: nothing, a file, or (`fed`) the data of later `input` commands. */
  readonly input: { readonly type: 'none' | 'fed' } | { readonly type: 'file'; readonly path: string };
  /** Standard output is reported instead of written to its file. */
  readonly forwardsOutput?: boolean;
  readonly isFollowed: boolean;
}

export interface KillProcessCommand {
  readonly type: 'kill';
  readonly id: number;
  readonly graceMs: number;
  /** The time between a first SIGINT and SIGTERM. 0 or absent for no SIGINT. */
  readonly interruptMs?: number;
}

/** Suspends (`isHeld`) or resumes a process. */
export interface SuspendProcessCommand {
  readonly type: 'hold';
  readonly id: number;
  readonly isHeld: boolean;
}

/** Pauses (`isWaiting`) or resumes a process's time limit. */
export interface SetWaitingCommand {
  readonly type: 'waiting';
  readonly id: number;
  readonly isWaiting: boolean;
}

/** The next chunk of a process's stdin; an empty chunk closes it. The helper replies `taken` when it is ready for more. */
export interface WriteStdinCommand {
  readonly type: 'input';
  readonly id: number;
  readonly base64: string;
}

/** Reports that the reader of an output file has read everything before `offset`. */
export interface AcknowledgeOutputCommand {
  readonly type: 'heed';
  readonly path: string;
  readonly offset: number;
}

/** A process tree that a client started under the node's lease. */
export interface GuardedTree extends ProcessTreeRef {
  /** The start time of the root process, which detects pid reuse after the whole group has exited. */
  readonly birth: string;
  /** Whether the tree has already been asked to terminate. */
  readonly isAsked: boolean;
}

/**
 * The node's lease is valid until `untilMs` on the `uptimeMs` clock. Unless it is renewed, the helper then sends every
 * process SIGTERM, and SIGKILL after `graceMs`.
 */
export interface HelperLeaseCommand {
  readonly type: 'lease';
  readonly untilMs: number;
  readonly graceMs: number;
  /** All guarded trees, apart from those that the helper started itself. */
  readonly trees: readonly GuardedTree[];
}

export type HelperCommand =
  | StartProcessCommand
  | KillProcessCommand
  | SuspendProcessCommand
  | SetWaitingCommand
  | WriteStdinCommand
  | AcknowledgeOutputCommand
  | HelperLeaseCommand;

export type HelperExit =
  | { readonly type: 'exited'; readonly exitCode: number; readonly killedWriter?: boolean }
  | { readonly type: 'signalled'; readonly signal: string }
  | { readonly type: 'timed-out' }
  | { readonly type: 'over-memory'; readonly tookBytes: number; readonly isShared: boolean }
  | { readonly type: 'killed'; readonly reason?: string; readonly isGraceful?: boolean };

export type HelperReport =
  | { readonly type: 'ready' }
  | {
      readonly type: 'memory';
      readonly machine: MachineMemory;
      readonly trees: readonly { readonly id: number; readonly bytes: number }[];
    }
  | { readonly type: 'output'; readonly id: number; readonly base64: string }
  /** Acknowledges a `kill`. */
  | { readonly type: 'ending'; readonly id: number }
  | { readonly type: 'started'; readonly id: number; readonly pid: number }
  | { readonly type: 'taken'; readonly id: number }
  | {
      readonly type: 'refused';
      readonly id: number;
      readonly code: 'not-found' | 'not-authorised' | 'bad-input' | 'internal';
      readonly message: string;
    }
  | {
      readonly type: 'ended';
      readonly id: number;
      readonly exit: HelperExit;
      readonly dropped: { readonly stdout: number; readonly stderr: number };
      readonly isSilent: boolean;
      readonly peakBytes: number;
      readonly followsOomKill: boolean;
      readonly lostProcess: boolean;
    };

/**
 * Splits a text stream into lines. A line's pieces are joined only at its end, which keeps the cost of long lines
 * linear.
 */
export function lineReader(onLine: (line: string) => void): (chunk: string) => void {
  let pieces: string[] = [];
  return (chunk) => {
    let from = 0;
    for (let end = chunk.indexOf('\n'); end !== -1; end = chunk.indexOf('\n', from)) {
      pieces.push(chunk.slice(from, end));
      const line = pieces.join('');
      pieces = [];
      from = end + 1;
      onLine(line);
    }
    if (from < chunk.length) pieces.push(chunk.slice(from));
  };
}
