import type { ContentHash, FencingToken, JobId, LockName, NodeId, QueueName, SessionId, WallTime } from './ids.ts';

/** The one vocabulary of task states: the same in the log, the window and the command line. */
export const taskStates = [
  'waiting',
  'assigned',
  'fetching',
  'running',
  'uploading',
  'succeeded',
  'failed',
  'cancelled',
  'timed-out',
  'lost',
  'rejected',
  'unknown',
] as const;
export type TaskState = (typeof taskStates)[number];

/** A task in one of these will not run again unless a person asks. */
export const finalTaskStates: ReadonlySet<TaskState> = new Set<TaskState>([
  'succeeded',
  'failed',
  'cancelled',
  'timed-out',
]);

export const placementPolicies = ['least-loaded', 'round-robin', 'fastest', 'pack', 'spread'] as const;
export type PlacementPolicy = (typeof placementPolicies)[number];

/** Arguments of one command, the program included. */
export const commandWordsMax = 1_024;

/** Whose waiting tasks are placed before those of others. */
export const jobPriorities = ['low', 'high'] as const;
export type JobPriority = (typeof jobPriorities)[number];

/** From this feature level on the files and the output of a job may be kept from machines that have no part in it. */
export const privateJobsLevel = 11;

/** From this feature level on a job may say what it needs of a machine, where it must not run, and where it had better. */
export const needsLevel = 16;

/** From this feature level on a job may fill one machine after the other, or have as many tasks on each. */
export const packLevel = 26;

/** From this feature level on a job may stop after some failures, or a success. */
export const stopAfterLevel = 17;

/** From this feature level on a job may wait for the end of others. */
export const afterLevel = 18;

/** From this feature level on a job may have one task for each of some machines. */
export const eachMachineLevel = 19;

/** From this feature level on a job may go where it is done soonest (`fastest`). */
export const fastestLevel = 20;

/**
 * From this feature level on a job may be held back, or go before others, once it is there; and have so many tasks at once, or such as
 * never run twice.
 */
export const arrangedLevel = 20;

/** No program takes less: a smaller number has the wrong unit. */
export const taskMemoryMin = 1_024 ** 2;

/** From this feature level on a job may say how many cores and how much memory each of its tasks takes. */
export const roomLevel = 22;

/** Who assigns tasks instead of the coordinator: each worker for itself, or the submitter. */
export const assigners = ['decentralized', 'balanced'] as const;
export type Assigner = (typeof assigners)[number];

/** Messages that were claimed for a job: its tasks have them, each the one with its index, whatever becomes of the session. */
export interface JobMessages {
  readonly queue: QueueName;
  readonly session: SessionId;
  readonly claim: string;
}

/** How much its tasks get, for whoever chooses their machines. */
export interface JobFiles {
  /** Stands for what all tasks get: jobs with the same files have the same one. */
  readonly id: string;
  readonly sharedBytes: number;
  /** What one task gets beside that, on average. */
  readonly ownBytes: number;
  /** Jobs whose results are among the shared ones. */
  readonly gathered?: readonly JobId[] | undefined;
}

/** What a job asks for, as it stands in the log. Everything large is in the manifest, by hash. */
export interface JobSpec {
  readonly name: string;
  /** Program and arguments with placeholders `{file} {name} {stem} {ext} {index} {line}`; never a shell line. */
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** Globs, relative to the attempt's own folder, of the files to bring back. */
  readonly outputs: readonly string[];
  /** In place of `outputs`: whatever a task created or changed. Understood from feature level 34 on. */
  readonly createdFiles?: boolean | undefined;
  readonly lock: LockName | null;
  /** Further attempts after a failure, 0 to 100. A lost machine or a refusal does not use one up. */
  readonly retries: number;
  readonly timeoutMs: number | null;
  /** Run only there. */
  readonly on: NodeId | null;
  /** Run on one of these only; `on` is null then. Understood from feature level 4 on. */
  readonly among?: readonly NodeId[] | undefined;
  /** Each of those has one task, the one with its place in `among`. Understood from `eachMachineLevel` on. */
  readonly eachMachine?: boolean | undefined;
  readonly policy: PlacementPolicy;
  /** Slots the task takes on its machine, 1 or more. */
  readonly slots: number;
  /** Cores that a task uses; one for each of its slots where nothing is said. Understood from `roomLevel` on, as is the next. */
  readonly cores?: number | undefined;
  /** Memory that a task uses at most: it is ended when it takes more. */
  readonly memoryBytes?: number | undefined;
  /** Absent: neither. Understood from feature level 2 on. */
  readonly priority?: JobPriority | undefined;
  /**
   * Only machines that have part in it are given its files, results and output: the submitter, and those it runs on. Understood
   * from `privateJobsLevel` on.
   */
  readonly private?: boolean | undefined;
  /** What its machine must have, as `needs.ts` reads it. Understood from `needsLevel` on, as are the next two. */
  readonly needs?: readonly string[] | undefined;
  /** Never there. */
  readonly notOn?: readonly NodeId[] | undefined;
  /** Machines by their ids, and needs: whoever is or has one of these comes first. */
  readonly prefer?: readonly string[] | undefined;
  /** Tasks that run at the same time, wherever. Understood from `arrangedLevel` on. */
  readonly atOnce?: number | undefined;
  /** It is stopped after so many times as long as its tasks usually take. Understood from `arrangedLevel` on. */
  readonly timeoutUsual?: number | undefined;
  /** A task whose program may have begun does not run again by itself. Understood from `arrangedLevel` on. */
  readonly once?: boolean | undefined;
  /** When it ends though tasks are left, as `stop-after.ts` reads it. Understood from `stopAfterLevel` on. */
  readonly stopAfter?: string | undefined;
  /** Jobs that must have ended before it begins, as `after-jobs.ts` writes them. Understood from `afterLevel` on. */
  readonly after?: readonly string[] | undefined;
  /** Absent where they are small, or nobody may know. Understood from `roomLevel` on. */
  readonly files?: JobFiles | undefined;
  /** Absent: the coordinator. Understood from `privateJobsLevel` on, too. */
  readonly assign?: Assigner | undefined;
  /** Each is done when its task has succeeded, and goes back when that failed for good. Understood from feature level 15 on. */
  readonly messages?: JobMessages | undefined;
}

/**
 * A file as it travels. Paths of all three are relative, with `/`, without `..`; a name that is not UTF-8 is written as
 * `file-names.ts` says.
 */
export interface StagedFile {
  readonly type: 'file';
  readonly path: string;
  /** The content that holds its bytes, and where they begin in it: small files share one. */
  readonly hash: ContentHash;
  readonly at: number;
  readonly bytes: number;
  /** Permission bits, as in `chmod`. */
  readonly mode: number;
  /** Null where nobody said. */
  readonly modifiedMs: number | null;
}

export interface StagedLink {
  readonly type: 'link';
  readonly path: string;
  readonly target: string;
}

/** A folder of whose own properties something is to be kept: that it is there though empty, its mode or its date. */
export interface StagedFolder {
  readonly type: 'folder';
  readonly path: string;
  readonly mode: number;
  readonly modifiedMs: number | null;
}

/** What is placed into the folder of an attempt before the program starts, or brought back from it. */
export type StagedEntry = StagedFile | StagedLink | StagedFolder;

/** One element of a job: what its placeholders stand for and the files it alone needs. */
export interface TaskItem {
  readonly file?: string | undefined;
  readonly line?: string | undefined;
  readonly index: number;
  /**
   * What further placeholders stand for, by name: columns of a row, parts of a file's path. Understood from feature level
   * 4 on; in a job without them such words are no placeholders.
   */
  readonly named?: Readonly<Record<string, string>> | undefined;
  readonly inputs: readonly StagedEntry[];
}

/** The elements of a long job, without an item for each: numbers, or lines in one text. */
export type WholeList =
  /** `digits`: the width of `{index}` with leading zeros, from feature level 34 on. */
  | {
      readonly type: 'range';
      readonly from: number;
      readonly step: number;
      readonly count: number;
      readonly digits?: number;
    }
  | { readonly type: 'lines'; readonly text: string; readonly count: number };

/** All of them, or those at some places, from feature level 27 on. */
export type LongList =
  | WholeList
  | { readonly type: 'some'; readonly of: WholeList; readonly places: readonly number[]; readonly count: number };

/** The content-addressed document that holds what does not belong in the log. */
export interface JobManifest {
  readonly version: 1;
  /** Unique to one submission: two equal submissions are two documents, each with its own output folder. */
  readonly submission: string;
  /** Placed into every attempt's folder. */
  readonly shared: readonly StagedEntry[];
  /** The content that lists `shared`, where that is long: the next job with the same files has it as well. */
  readonly sharedIn?: ContentHash | undefined;
  /**
   * What every task reads as its standard input: a file, which is among `shared`, or what the submitter gives while it
   * runs. Absent: nothing. Understood from feature level 4 on.
   */
  readonly stdin?: 'file' | 'fed' | undefined;
  /** Somebody follows the output of its one task from the first byte. Earlier programs pass over this. */
  readonly isFollowed?: boolean | undefined;
  readonly items: readonly TaskItem[];
  /** Stands in place of `items`, from feature level 23 on. */
  readonly long?: LongList | undefined;
}

/**
 * How an attempt ended, as its machine reports it. `peakBytes`: the most memory that it took at a time, where that was seen; from
 * `roomLevel` on.
 */
export type AttemptOutcome =
  | { readonly type: 'exited'; readonly exitCode: number; readonly peakBytes?: number | undefined }
  | { readonly type: 'signalled'; readonly signal: string; readonly peakBytes?: number | undefined }
  | { readonly type: 'timed-out' }
  | { readonly type: 'cancelled' }
  | { readonly type: 'rejected'; readonly reason: string }
  /** Handed back by its machine, at no cost to the task. From feature level 33 on, as is the next. */
  | { readonly type: 'returned'; readonly reason: string }
  /** Its machine restarted while it was unreachable. */
  | { readonly type: 'lost' }
  /**
   * The attempt could not start or deliver: inputs missing, no such program, disk full. `retryable` ones go elsewhere.
   * `exitCode` is what a shell would answer: 127 for a program that is not there, 126 for one that may not be executed. Where
   * that is `retryable`, too, it is the machine that lacks the program: from feature level 12 on the job goes past it.
   */
  | {
      readonly type: 'broken';
      readonly reason: string;
      readonly retryable: boolean;
      readonly exitCode?: number | undefined;
      /** Its program never started, so even a task that is to run once may go elsewhere. From feature level 33 on. */
      readonly unstarted?: boolean | undefined;
    };

/** One run of a task on one machine. `number` counts from 1 within its task. */
export interface Attempt {
  readonly number: number;
  readonly node: NodeId;
  readonly session: SessionId;
  /** The slot of the assignment: a result that carries another token is refused. */
  readonly token: FencingToken;
  readonly assignedAt: WallTime;
  readonly startedAt: WallTime | null;
  readonly endedAt: WallTime | null;
  readonly state: TaskState;
  readonly outcome: AttemptOutcome | null;
  /** Why the scheduler chose this machine, in one sentence. */
  readonly reason: string;
  /** When contact with its machine was last lost; absent if it never was. */
  readonly silentSince?: WallTime | undefined;
  /** The number that its machine knows it by, if it was renumbered when two partitions were merged. */
  readonly assignedAs?: number | undefined;
}

/** Names a task: `81` or, in a job of many, `81.3` with the index counted from 0. */
export interface TaskKey {
  readonly job: JobId;
  readonly index: number;
}
