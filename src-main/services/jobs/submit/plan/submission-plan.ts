/**
 * The stages of planning a job. Each has a type of its own and is built only from the one before, so the compiler keeps their order:
 *
 * `ResolvedJob` (what is asked) → `InputSet` (which files travel) → `Tasks` (what runs) → `SubmissionPlan` (what is stored)
 *
 * Each has a file in `stages`, and `steps/plan-job.ts` runs them. No stage writes anything for a preview.
 */
import type { ResolvedSubmission } from '../../../../../shared/contract/submission.ts';
import type { ReusedTasks } from '../../../../../shared/contract/workflow.ts';
import type { EnvironmentDetails } from '../../../../../shared/domain/environment.ts';
import type { FileMode } from '../../../../../shared/domain/file-modes.ts';
import type {
  CompactElementList,
  JobManifest,
  JobSpec,
  PlannedPlace,
  StagedFolder,
  WorkspaceDetails,
} from '../../../../../shared/domain/task.ts';
import type { Text } from '../../../../../shared/language/message.ts';
import type { SplitFile } from '../../../../formats/job-inputs.ts';
import type { AppendedFiles, ViewScope } from '../../../../formats/job-records.ts';
import type { AppendedTexts } from '../../../../formats/ledger.ts';
import type { PlaceholderValues } from '../../../common/placeholders.ts';
import type { SelectedEntry, SelectedFile } from '../../../files/inputs/folder-walk.ts';
import type { ProjectToEmpty } from '../../../files/projects/emptied-workspaces.ts';
import type { CopySelection } from '../../../files/view/select-copies.ts';
import type { PlannedItem } from '../../../programs/planning.ts';
import type { CommandTemplate } from '../parse/command-template.ts';
import type { ParsedTable } from '../parse/table-parser.ts';
import type { FileRules } from '../resolve/file-rules.ts';
import type { JobFolder } from '../resolve/job-folder.ts';
import type { UpstreamStep } from '../record/upstream-steps.ts';
import type { ClaimedMessages } from '../select/claimed-messages.ts';
import type { InputOptions } from '../select/input-files.ts';
import type { PackagePlan } from './package-plan.ts';
import type { Scope } from '../questions/folder-question.ts';

/** The first stage: a checked submission with all that it refers to. No input has been selected yet. */
export interface ResolvedJob {
  /** As it is stored, so that the job can be run again. */
  readonly asked: ResolvedSubmission;
  /** With the options that others imply, and with the names of gathered results in the command. */
  readonly submission: ResolvedSubmission;
  readonly mode: FileMode;
  readonly rules: FileRules;
  readonly folder: JobFolder;
  /** An absolute path. */
  readonly resultsFolder: string;
  /** How files are selected in `folder`. */
  readonly selecting: InputOptions;
  readonly template: CommandTemplate;
  readonly table: ParsedTable | null;
  readonly messages: ClaimedMessages | null;
  readonly upstream: readonly UpstreamStep[];
  /** The results of earlier jobs that this one gets. */
  readonly gathered: readonly SelectedFile[];
  readonly packages: PackagePlan | null;
  /** The specification as it was asked for. Later stages have their own, completed one. */
  readonly requestedSpec: JobSpec;
  /** Every task runs in a view. So only the named files, or the project, are sent ahead, and nothing is asked or checked about the rest. */
  readonly isOnDemand?: boolean;
  /** Some machines have a view, and get the job if it cannot be planned for the others. */
  readonly mayUseViews?: boolean;
  /** Set when a task's files are selected again: the paths that it was submitted with, and their parents. */
  readonly sentBefore?: ReadonlySet<string>;
}

/** Why an entry is sent to every task. */
export type InputReason =
  /** `--input` names it. */
  | 'declared'
  /** The command names it. */
  | 'named'
  /** The whole folder is sent. */
  | 'folder'
  /** It is one task's own file, in a mode that shares those. */
  | 'task-file'
  | 'gathered'
  | 'stdin'
  | 'setup'
  | 'packages'
  /** The planner of a program such as Blender has added it. */
  | 'program'
  /** A result is written into this folder. */
  | 'destination';

export type SharedInput = SelectedEntry & { readonly reason: InputReason };

/** The files that all tasks get, and the tasks with their own files. */
export interface TaskInputs {
  readonly shared: readonly SharedInput[];
  readonly items: readonly PlannedItem[];
}

/** What the command is known to write to. */
export interface Destinations {
  readonly appended: AppendedFiles | undefined;
  /** The folders that all tasks write into. One that contains no input is sent empty. */
  readonly folders: readonly StagedFolder[];
}

/** The folder that a worker keeps between jobs. */
export interface WorkspacePlan {
  readonly details: WorkspaceDetails;
  /** For a project: what decides whether its workspaces are emptied first. */
  readonly emptying?: ProjectToEmpty;
  /** The topmost paths of a project that are not sent. */
  readonly unsent?: readonly string[] | undefined;
  /** Those of which each machine has its own, whatever the command names. */
  readonly kept?: readonly string[];
  /** The installed dependencies that stay here although the job has no set-up, as the user would type them. */
  readonly dependencies?: readonly string[];
  /** The shared files that `newOnly` does not compare, because they are the tasks' own files or results. */
  readonly uncompared?: readonly string[];
  /** Whether earlier results were too large to be sent with the project. */
  readonly resultsStayed?: boolean;
}

/** The scopes for which a job is planned anew. */
export type OtherPlan = Extract<Scope, 'project' | 'on-demand'>;

/** What the stages after the first have in common. */
interface Stage extends TaskInputs {
  readonly job: ResolvedJob;
  readonly spec: JobSpec;
  /** A compact list that replaces `items` for jobs with very many tasks. */
  readonly long: CompactElementList | undefined;
  readonly scope: Exclude<Scope, OtherPlan>;
  readonly destinations: Destinations;
  readonly workspace: WorkspacePlan | undefined;
  /** What the user is told. */
  readonly remarks: readonly Text[];
}

/** The second stage: every file that may travel, in the version that this run gets. There is one item per element. */
export interface InputSet extends Stage {
  readonly stage: 'inputs';
}

/** What `newOnly` takes over from earlier runs. */
export interface Reuse {
  /** The up-to-date tasks that were left out. */
  readonly reused?: ReusedTasks;
  /** The text that earlier runs appended and that this run replaces, as pairs of a task's index and its text. */
  readonly superseded?: readonly (readonly [number, AppendedTexts])[];
  /** The names of the tasks' own results folders, if they depend on tasks that were left out. */
  readonly taskFolders?: readonly string[] | undefined;
}

/** The third stage: there is one item per task that will run. */
export interface Tasks extends Stage {
  readonly stage: 'tasks';
  /** Whether each task gets a results folder of its own, because several would return files of the same name. */
  readonly isPerTask: boolean;
  readonly reuse: Reuse;
  /** The files that a program needs, and that the user has yet to allow. */
  readonly withheld: string[] | undefined;
}

/** What the tasks may have in a view. */
export interface ViewPlan {
  readonly scope: ViewScope;
  /** The absolute paths that lead into the view, as the command and its variables spell them. */
  readonly spellings: readonly string[];
  /** See `ViewDetails`. */
  readonly ahead?: readonly string[];
  /** See `copy-plan.ts`. */
  readonly copies?: CopySelection['copies'];
  readonly uncopied?: CopySelection['uncopied'];
}

/** The last stage. Only the steps of a real submission add to it: the packages that were solved, and the pieces of split files. */
export interface SubmissionPlan extends Omit<Tasks, 'stage'> {
  readonly stage: 'plan';
  readonly taskCount: number;
  readonly inputBytes: number;
  readonly stdin: JobManifest['stdin'];
  /** A few of the files in the current folder that the tasks do not get, for a hint to the user. */
  readonly unseen: readonly string[] | undefined;
  readonly view?: ViewPlan;
  readonly environment?: EnvironmentDetails;
  readonly splits?: readonly SplitFile[];
  /** The machines for which the pieces of a split file were sized. */
  readonly places?: readonly PlannedPlace[] | undefined;
}

export const taskCountOf = ({ items, long }: Pick<Stage, 'items' | 'long'>): number => long?.count ?? items.length;

export const because = (reason: InputReason, entries: readonly SelectedEntry[]): SharedInput[] =>
  entries.map((entry) => ({ ...entry, reason }));

/** The input files of one task, with the task's own file first. */
export const filesOfItem = ({ file, sentAs, namedFiles = [] }: PlannedItem): readonly SelectedFile[] =>
  file === null ? namedFiles : [sentAs === undefined ? file : { ...file, path: sentAs }, ...namedFiles];

/** The values that a task's placeholders stand for. */
export const valuesOfItem = ({ index, file, line, named, more }: PlannedItem): PlaceholderValues => ({
  ...(more && { more }),
  index,
  named,
  ...(file === null ? {} : { file: file.path }),
  ...(line === null ? {} : { line }),
});
