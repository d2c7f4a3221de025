/** What a program sees of a job while it is planned, on the submitter. */
import type { CheckedSubmission } from '../../../shared/contract/submission.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { JobSpec, StagedFile, StagedFolder, TaskItem } from '../../../shared/domain/task.ts';
import type { Text } from '../../../shared/language/message.ts';
import type { FileStatReader } from '../../ports/file-stats.ts';
import type { SelectedEntry, SelectedFile } from '../files/inputs/folder-walk.ts';
import type { GitRules } from '../files/inputs/ignore-rules.ts';

/** One task. `file` is its own input file, if it has one. */
export interface PlannedItem {
  readonly file: SelectedFile | null;
  /** The file's path in a project, if the command runs in a subfolder and `file` has the path from there. */
  readonly sentAs?: string | undefined;
  readonly line: string | null;
  readonly index: number;
  readonly named?: TaskItem['named'];
  readonly more?: TaskItem['more'];
  /** Files that the command names through the placeholders of this task. */
  readonly namedFiles?: readonly SelectedFile[];
  /** Likewise, the folders that it writes into. */
  readonly folders?: readonly StagedFolder[];
  /** The task's standard input, already in the content store. */
  readonly input?: StagedFile | null;
}

/** The part of a job's plan that a program may change. */
export interface TaskPlan {
  readonly spec: JobSpec;
  readonly shared: readonly SelectedEntry[];
  readonly items: readonly PlannedItem[];
  /** The files that the job needs, and that the user has yet to allow. */
  readonly withheld?: string[];
  /** Whether each task gets its own results folder, decided before any task was left out. */
  readonly isPerTask?: boolean;
  /** Warnings for the user about what is left out or will not work. */
  readonly remarks: readonly Text[];
}

export interface Planner {
  /** The variables that the command line passes on from the user's environment. */
  readonly callerVariables?: readonly string[];
  /** Narrows the inputs that are selected before `plan`. */
  inputsOf?(submission: CheckedSubmission): string[];
  /** Throws a FailureError. */
  plan(plan: TaskPlan, context: PlanningContext): Promise<TaskPlan>;
}

export interface PlanningContext {
  readonly submission: CheckedSubmission;
  readonly gitignore?: GitRules | undefined;
  readonly stats: FileStatReader;
  /** Whether a path lies in a copy that a browser has uploaded. */
  readonly isUpload: (path: string) => boolean;
  readonly machines: Machines;
  /** Absent for a preview, which sends nothing. */
  readonly submitting: Submitting | undefined;
}

export interface Machines {
  readonly self: NodeId;
  /** The members that may run tasks, including those that are away. */
  members(): readonly NodeId[];
  /** The slots of the online machines that would run this job. */
  slotsFor(spec: JobSpec): ReadonlyMap<NodeId, number>;
  versionsOf(
    program: string,
    nodes: readonly NodeId[],
  ): Promise<ReadonlyMap<NodeId, { readonly version: string | null }>>;
  nameOf(node: NodeId): string;
}

export interface Submitting {
  readonly signal: AbortSignal;
  /** Returns what its tasks have printed, or null if it was cancelled. Throws a FailureError. */
  runHelperJob(job: HelperJob): Promise<string | null>;
}

/** An ordinary job, so the owners' rules and sandboxes apply. It runs only where the planned job may, and is then deleted. */
export interface HelperJob extends Pick<TaskPlan, 'shared' | 'items'> {
  readonly name: string;
  readonly argv: readonly string[];
  readonly uses: readonly string[];
  /** In addition to those of the planned job. */
  readonly needs: string;
}

/** A placeholder whose value depends on what is in a task's file. */
export interface FilePlaceholder {
  readonly name: string;
  /** All possible values. A restricted worker accepts them, although they may not be plain text. */
  readonly values: readonly string[];
  /** Returns one value for each file. */
  fill(
    files: readonly SelectedFile[],
  ): Promise<{ readonly values: readonly string[]; readonly remarks: readonly Text[] }>;
}
