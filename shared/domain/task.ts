import type { ContentHash, FencingToken, JobId, LockName, NodeId, QueueName, SessionId, WallTime } from './ids.ts';
import type { EnvironmentDetails, JobEnvironment } from './environment.ts';
import { jobFields, type SpecFields } from './job-fields.ts';
import type { interactiveModes } from './attach.ts';
import type { CommandDigests } from './hidden-command.ts';
import type { EncryptedText } from './job-variables.ts';
import type { Locale } from './locale.ts';
import type { ViewDetails } from './view.ts';

/** The task states, shared by the log, the window and the command line. */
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

/** A task in one of these states does not run again unless a user retries it. */
export const finalTaskStates: ReadonlySet<TaskState> = new Set<TaskState>([
  'succeeded',
  'failed',
  'cancelled',
  'timed-out',
]);

export const placementPolicies = jobFields.policy.kind.words;
export type PlacementPolicy = (typeof placementPolicies)[number];

/** The maximum number of arguments in a command, including the executable. */
export const argvLengthMax = 1_024;

/** Priorities for placing a job's waiting tasks after or before those of other jobs. */
export const jobPriorities = ['low', 'high'] as const;
export type JobPriority = (typeof jobPriorities)[number];

/** The lowest memory limit for a task. No process needs less, so a smaller number has the wrong unit. */
export const taskMemoryMin = 1_024 ** 2;

/** Alternatives to assignment by the coordinator: each worker picks its own tasks, or the submitter assigns them. */
export const [, ...assigners] = jobFields.assign.kind.words;
export type Assigner = (typeof assigners)[number];

/** Queue messages claimed for a job. Each task owns the message with its index, even after the claiming session ends. */
export interface JobMessages {
  readonly queue: QueueName;
  readonly session: SessionId;
  readonly claim: string;
}

/** The size of one task's own inputs. */
export interface TaskSize {
  readonly index: number;
  readonly bytes: number;
}

/** The size of a job's input files, for the scheduler. */
export interface JobFiles {
  /** Identifies the set of shared input files: jobs with the same files have the same id. */
  readonly id: string;
  readonly sharedBytes: number;
  /** The average size of one task's own inputs. */
  readonly ownBytes: number;
  /** The tasks whose size differs most from the average. */
  readonly sizes?: readonly TaskSize[] | undefined;
  /** The machines for which tasks were sized. Such tasks start in order. */
  readonly places?: readonly PlannedPlace[] | undefined;
  /** Jobs whose results are among the shared inputs. */
  readonly gathered?: readonly JobId[] | undefined;
}

export interface PlannedPlace {
  readonly node: NodeId;
  readonly tasks: readonly number[];
}

export const handOnModes = ['only', 'also'] as const;

/** How long a program with `--state` gets to save before a planned move. Copying what it saved may take as long again. */
export const saveStateMs = 30_000;

/** A job's specification as stored in the log. Large data is in the manifest, referenced by hash. */
export interface JobSpec extends Readonly<SpecFields> {
  readonly name: string;
  /**
   * The executable and its arguments, with the placeholders `{file} {name} {stem} {ext} {index} {line}`. Never
   * interpreted by a shell.
   */
  readonly argv: readonly string[];
  /**
   * Only in the log: the real name, command, set-up and paths, whose own fields are then redacted. A machine that may know
   * them puts them back: see `services/jobs/variables/job-secrets.ts`.
   */
  readonly encrypted?: EncryptedText | undefined;
  /** Present if the log has the command encrypted. */
  readonly digests?: CommandDigests | undefined;
  /** In the log, the values are hidden: see `job-variables.ts`. */
  readonly env: Readonly<Record<string, string>>;
  /** Globs of the result files to return, relative to the attempt's folder. */
  readonly outputs: readonly string[];
  /** Instead of `outputs`, returns whatever a task created or changed. */
  readonly createdFiles?: boolean | undefined;
  /** Only the submitter and admins read the job. New jobs are, unless they are `--public`; see `mayReadJob`. */
  readonly restricted?: boolean | undefined;
  /** The tasks search pieces of one input, so exit code 1, which means no match, counts as 0. */
  readonly isSearch?: boolean | undefined;
  /**
   * The command has no side effects, so a task that fails is tried on another machine. A task with a pipe is only
   * requeued for memory. The user's `--repeatable` promises less, and only leaves out `mayHaveEffects`.
   */
  readonly repeatable?: boolean | undefined;
  /** The job is no computation, and does not say that it may be repeated. Jobs of releases up to 0.8 never have this. */
  readonly mayHaveEffects?: boolean | undefined;
  /** A schedule or watch has started the job by itself, so `last` passes it over. */
  readonly isScheduled?: boolean | undefined;
  /** Only machines with `hasView` may run the job. */
  readonly needsView?: boolean | undefined;
  /** Machines that have these locales installed are preferred. */
  readonly locales?: readonly string[] | undefined;
  /** Identifies, among those of the submitter, the folder that workers keep between jobs. */
  readonly workspace?: string | undefined;
  /** Present if the inputs are a project: the folder within it in which the command runs. */
  readonly workdir?: string | undefined;
  /** Packages that a worker installs first. */
  readonly environment?: JobEnvironment | undefined;
  readonly interactive?: (typeof interactiveModes)[number] | undefined;
  /** A later workflow step takes the results from the workers: `only` there, or `also` besides the submitter. */
  readonly handOn?: (typeof handOnModes)[number] | undefined;
  readonly lock: LockName | null;
  /** Additional attempts after a failure, 0 to 100. A lost machine or a refusal does not count as a retry. */
  readonly retries: number;
  readonly timeoutMs: number | null;
  /** The only machine that may run the job. */
  readonly on: NodeId | null;
  /** The only machines that may run the job; `on` is then null. */
  readonly among?: readonly NodeId[] | undefined;
  /** Task i runs on machine i of `among`. */
  readonly eachMachine?: boolean | undefined;
  readonly policy: PlacementPolicy;
  /** Slots the task takes on its machine, 1 or more. */
  readonly slots: number;
  /** The memory limit per task; a task that exceeds it is killed. */
  readonly memoryBytes?: number | undefined;
  /** A recipe's first estimate of a task's memory, which is no limit. */
  readonly assumedBytes?: number | undefined;
  /** Absent for normal priority. */
  readonly priority?: JobPriority | undefined;
  /** Requirements on the machine, parsed by `job-requirements.ts`. */
  readonly needs?: readonly string[] | undefined;
  /** Machines that must not run the job. */
  readonly notOn?: readonly NodeId[] | undefined;
  /** Machine ids and requirements: machines that match any of them are preferred. */
  readonly prefer?: readonly string[] | undefined;
  /** When the job stops although tasks remain, parsed by `stop-after.ts`. */
  readonly stopAfter?: string | undefined;
  /** Jobs that must finish before this one starts, encoded by `job-dependencies.ts`. */
  readonly after?: readonly string[] | undefined;
  /** Absent if the inputs are small. */
  readonly files?: JobFiles | undefined;
  /** Absent if the coordinator assigns the tasks. */
  readonly assign?: Assigner | undefined;
  /** Each message is completed when its task succeeds, and requeued when the task fails permanently. */
  readonly messages?: JobMessages | undefined;
}

/**
 * A file to transfer. The paths of staged files, links and folders are relative, use `/` and contain no `..`. Names
 * that are not UTF-8 are escaped as in `file-name-encoding.ts`.
 */
export interface StagedFile {
  readonly type: 'file';
  readonly path: string;
  /** The blob that holds the file's bytes, starting at offset `at`. Small files share a blob. */
  readonly hash: ContentHash;
  readonly at: number;
  readonly bytes: number;
  /** Permission bits, as in `chmod`. */
  readonly mode: number;
  /** Null if unknown. */
  readonly modifiedMs: number | null;
  /** Equal for as long as the submitter's file is unchanged, even if its blob is not. Only in a job with a workspace. */
  readonly version?: string | undefined;
  /** Equal for the files of a job that are hard links to each other on the submitter. Only in a job with a workspace. */
  readonly linkGroup?: string | undefined;
  /** For a result that an earlier command left in the workspace: what this one did to it. */
  readonly leftover?: 'untouched' | 'extended' | undefined;
  /** Only in the stored results of release 0.8: the command has written this ignored file without having its earlier version. */
  readonly lackedEarlier?: true | undefined;
  /** For a task that was meant to get a piece of this file. */
  readonly isWhole?: true | undefined;
  /** For a result of one of several tasks: its view has seen the task do nothing to the file but append. */
  readonly isAppended?: true | undefined;
  /** For a result: it has only the bytes that the task has appended to a file in its view. */
  readonly isTail?: true | undefined;
}

export interface StagedLink {
  readonly type: 'link';
  readonly path: string;
  readonly target: string;
}

/** A folder that is listed to preserve its mode or date, or because it is empty. */
export interface StagedFolder {
  readonly type: 'folder';
  readonly path: string;
  readonly mode: number;
  readonly modifiedMs: number | null;
}

/** An entry that is placed in an attempt's folder before the process starts, or returned from it afterwards. */
export type StagedEntry = StagedFile | StagedLink | StagedFolder;

/**
 * A change that a task made, and for which it returns no content: an input that it `deleted`, or a file that it wrote and that
 * is `withheld`, because it is ignored or no output pattern names it.
 */
export interface AbsentEntry {
  readonly type: 'deleted' | 'withheld';
  readonly path: string;
  /** A folder that marks itself as a cache, which nobody wants back. */
  readonly isCache?: boolean;
  /** The submitter has left it out, because its ignore pattern stays. */
  readonly isIgnored?: boolean;
  /** `path` is not in the task's folder, but in this one on the worker, such as `/tmp` or `~`. */
  readonly place?: string;
}

/** The `place` of a deleted input that the task may have put anywhere on the worker. */
export const unknownPlace = '…';

/** An entry of the difference between what a task was given and what it left. */
export type ResultEntry = StagedEntry | AbsentEntry;

/** One element of a job: the values of its placeholders and its own input files. */
export interface TaskItem {
  readonly file?: string | undefined;
  readonly line?: string | undefined;
  readonly index: number;
  /**
   * Values of additional placeholders by name: the columns of a row, or parts of a file's path. If absent, such names
   * are not treated as placeholders.
   */
  readonly named?: Readonly<Record<string, string>> | undefined;
  /** The further elements of a task that handles several. */
  readonly more?: readonly Omit<TaskItem, 'inputs' | 'unread' | 'more'>[] | undefined;
  readonly inputs: readonly StagedEntry[];
  /** Further inputs, whose hashes follow in the task's part of the manifest. */
  readonly unread?: readonly UnreadFile[] | undefined;
}

/** An input file as it was listed, before it was read. The size of a piece that is still to be cut is an estimate. */
export type UnreadFile = Pick<StagedFile, 'path' | 'bytes'>;

/** The elements of a large job in compact form, without a `TaskItem` each: a range of numbers, or lines in one string. */
export type FullElementList =
  /** `digits` is the zero-padded width of `{index}`. */
  | {
      readonly type: 'range';
      readonly from: number;
      readonly step: number;
      readonly count: number;
      readonly digits?: number | undefined;
    }
  | { readonly type: 'lines'; readonly text: string; readonly count: number };

/** A full list or the elements at the indexes `places` of one. */
export type CompactElementList =
  | FullElementList
  | { readonly type: 'some'; readonly of: FullElementList; readonly places: readonly number[]; readonly count: number };

/** The content-addressed document with the parts of a job that are too large for the log. */
export interface JobManifest {
  readonly version: 1;
  /** Unique per submission, so that two identical submissions have different manifests and separate output folders. */
  readonly submission: string;
  /** Input files placed into every attempt's folder. */
  readonly shared: readonly StagedEntry[];
  /** The blob that lists `shared` if that list is long, so that later jobs with the same files can reuse it. */
  readonly sharedIn?: ContentHash | undefined;
  /** The same in several blobs, of which an edit changes one. */
  readonly sharedChunks?: readonly ContentHash[] | undefined;
  /**
   * The standard input of every task: a file among `shared`, or data that the submitter streams while the task runs.
   * Absent for no input.
   */
  readonly stdin?: 'file' | 'fed' | undefined;
  /** A client follows the output of the job's only task from the first byte. */
  readonly isFollowed?: boolean | undefined;
  /**
   * The job's `apply` flag, under the name with which it is stored and sent: tasks return their edits of inputs, also
   * those that no output pattern names.
   */
  readonly returnsEdits?: boolean | undefined;
  /** The tasks are a list in a project. What earlier ones have left in a workspace is no result of later ones. */
  readonly isProjectList?: boolean | undefined;
  /**
   * The absolute paths of the submitter's folder that a task's folder stands for: as the user spelled it, and its real path.
   * Absent in jobs of releases up to 0.8, whose submitters expect only the kinds of results that those releases had.
   */
  readonly roots?: readonly string[] | undefined;
  /** The submitter's home, if a command on every machine names it. The user's shell has put it in the place of `~`. */
  readonly submitterHome?: string | undefined;
  /**
   * Only release 0.9 writes these five. They told a worker to watch for signs that a task needed more than was sent, which
   * none does any more: see `services/jobs/run/admit/outdated-jobs.ts`.
   */
  readonly partialFolders?: readonly string[] | undefined;
  readonly mayRunUnwatched?: boolean | undefined;
  readonly unsentFolders?: readonly string[] | undefined;
  readonly lacksGit?: boolean | undefined;
  readonly rootNamedIn?: { readonly script: string; readonly line: number } | undefined;
  /** A worker that has views runs the tasks in one. */
  readonly view?: ViewDetails | undefined;
  /** The submitter's time zone, as a name or a POSIX rule. */
  readonly timeZone?: string | undefined;
  /** The submitter's locale. Without it, tasks have that of their machine. */
  readonly locale?: Locale | undefined;
  readonly ownPrograms?: readonly OwnProgram[] | undefined;
  readonly variables?: EncryptedText | undefined;
  readonly workspace?: WorkspaceDetails | undefined;
  readonly environment?: EnvironmentDetails | undefined;
  /** The submitter has no copy of the inputs, and reads them when a task needs them. */
  readonly inPlace?: boolean | undefined;
  /** A task asks the submitter for its files as they are when it has the job's lock. */
  readonly refreshesInputs?: boolean | undefined;
  /** How to join the results of split files. Only the submitter reads this, if it has lost its own record. */
  readonly splits?: unknown;
  readonly items: readonly TaskItem[];
  /** Replaces `items`. */
  readonly long?: CompactElementList | undefined;
}

/** How an attempt ended, as reported by its worker. `peakBytes` is its peak memory if that was observed. */
export type AttemptOutcome =
  | { readonly type: 'exited'; readonly exitCode: number; readonly peakBytes?: number | undefined }
  | { readonly type: 'signalled'; readonly signal: string; readonly peakBytes?: number | undefined }
  | { readonly type: 'timed-out' }
  | { readonly type: 'cancelled' }
  | { readonly type: 'rejected'; readonly reason: string }
  /** The worker handed the attempt back, which does not use up a retry. */
  | {
      readonly type: 'returned';
      readonly reason: string;
      /** If the process was stopped for lack of memory, the least that it needs. */
      readonly neededBytes?: number | undefined;
    }
  /** The worker restarted while it was unreachable. */
  | { readonly type: 'lost' }
  /**
   * The attempt could not start or deliver its results: inputs missing, executable not found, disk full. A `retryable`
   * attempt moves to another machine. `exitCode` is the shell's code: 127 for a missing executable, 126 for one that
   * may not be executed. If such an outcome is also `retryable`, this machine lacks the executable, and the job
   * skips the machine.
   */
  | {
      readonly type: 'broken';
      readonly reason: string;
      readonly retryable: boolean;
      readonly exitCode?: number | undefined;
      /** The process never started, so even an at-most-once task may move to another machine. */
      readonly unstarted?: boolean | undefined;
      /** The job's set-up failed, so the command itself did not start. */
      readonly inSetup?: boolean | undefined;
      /** The task ran out of memory alone on the best machine, which is not that machine's fault. */
      readonly fitsNowhere?: boolean | undefined;
    };

/** One run of a task on one machine. `number` counts from 1 within its task. */
export interface Attempt {
  readonly number: number;
  readonly node: NodeId;
  readonly session: SessionId;
  /** The fencing token, which is the log slot of the assignment. A result with another token is rejected. */
  readonly token: FencingToken;
  readonly assignedAt: WallTime;
  readonly startedAt: WallTime | null;
  readonly endedAt: WallTime | null;
  readonly state: TaskState;
  readonly outcome: AttemptOutcome | null;
  /** Why the scheduler chose this machine, in one sentence. */
  readonly reason: string;
  /** When contact with the worker was last lost; absent if it never was. */
  readonly silentSince?: WallTime | undefined;
  /** The number that the worker knows this attempt by, if it was renumbered when two partitions were merged. */
  readonly assignedAs?: number | undefined;
}

/** Names a task: `81` or, in a job of many, `81.3` with the index counted from 0. */
export interface TaskKey {
  readonly job: JobId;
  readonly index: number;
}

/** Patterns in `.gitignore` syntax: those of `--exclude`, and those in git's settings. */
export interface IgnorePatterns {
  readonly exclude: readonly string[];
  readonly git: readonly string[];
  /** The repositories inside the project, which a worker cannot tell from other folders, each with what replaces `git` there. */
  readonly nested?: readonly { readonly path: string; readonly git: readonly string[] }[] | undefined;
  /**
   * The patterns of git whose files stay, so that each side has its own. The files of every other pattern travel both ways.
   * Absent in jobs of releases up to 0.8, in which all of them stay.
   */
  readonly staying?: readonly IgnorePattern[] | undefined;
}

/** A line of a `.gitignore` file or of git's settings. */
export interface IgnorePattern {
  /** The folder to which the line applies, `.` for the top one. */
  readonly folder: string;
  readonly line: string;
}

export interface WorkspaceDetails {
  /** The project's folder on the submitter. */
  readonly root: string;
  readonly ignore: IgnorePatterns;
  /** The folder in which the set-up runs. */
  readonly setupDir: string;
  /** A hash of the set-up command and of the files that it depends on. */
  readonly setupKey: string;
  readonly followed?: FollowedState | undefined;
}

/** When a project's workspaces were last asked to be emptied. */
export interface FollowedState {
  /** A workspace remembers the highest that it has seen, and is emptied for a higher one. */
  readonly serial: number;
  /** Equal to `serial`. Workers of release 0.9 require it. */
  readonly emptiedAt: number;
}

/** A program that the submitter has in a personal folder, at `path` below the home. */
export interface OwnProgram {
  readonly name: string;
  readonly path: string;
  readonly hash: string;
  readonly isScript: boolean;
}
