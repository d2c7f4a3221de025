/**
 * How a job's files travel. Each deliberate difference between the modes is a column of this table. Other code reads a column,
 * and never asks which mode a job has.
 */
import type { JobManifest, JobSpec } from './task.ts';

export interface FileMode {
  /** The tasks get the submitter's whole folder, and not only the files that are named. */
  readonly sendsFolder: boolean;
  /** The command is searched for files to send, so a task may miss one that it does not name. */
  readonly findsFilesInCommand: boolean;
  /** Output patterns only add to the files that a task changes. Otherwise they are all that it returns. */
  readonly addsOutputsToChanges: boolean;
  /** Names travel in composed Unicode, as git stores them. */
  readonly composesNames: boolean;
  /** Tasks whose results would have the same name get a results folder each. */
  readonly separatesTaskResults: boolean;
  /** The ledger has its tasks even without `newOnly`, so that a later run with it can skip them. */
  readonly recordsTasks: boolean;
  /** The files of a failed task arrive at their own paths, and not in a folder that is marked as failed. */
  readonly placesFailedResults: boolean;
  /** A worker keeps a folder for the job's successors. */
  readonly keepsWorkspace: boolean;
  /** Each task's own file is also among the files that all tasks get. */
  readonly sharesTaskFiles: boolean;
  /** The command runs in that workspace, where ignore rules apply, and not in a new folder. */
  readonly runsInWorkspace: boolean;
  /** A task fails if an output pattern matches nothing. Otherwise the user is only told. */
  readonly needsEveryOutput: boolean;
  /** An output may be a link to a file elsewhere on the worker, which is then returned in its place. */
  readonly followsOutputLinks: boolean;
  /** A wildcard in an output pattern also selects files that earlier commands have left in the workspace. */
  readonly selectsLeftovers: boolean;
  /**
   * A task that has failed still returns its edits and lists its deletions. `placesFailedResults` says where the edits go; the
   * deletions are not carried out. It does not run again for a full disk.
   */
  readonly keepsChangesOfFailure: boolean;
}

const inNewFolder = {
  sendsFolder: false,
  findsFilesInCommand: true,
  addsOutputsToChanges: false,
  composesNames: false,
  separatesTaskResults: true,
  recordsTasks: true,
  placesFailedResults: false,
  sharesTaskFiles: false,
  runsInWorkspace: false,
  needsEveryOutput: true,
  followsOutputLinks: true,
  selectsLeftovers: false,
  keepsChangesOfFailure: false,
} as const;
const inWorkspace = {
  sendsFolder: true,
  findsFilesInCommand: false,
  addsOutputsToChanges: true,
  composesNames: true,
  separatesTaskResults: false,
  keepsWorkspace: true,
  runsInWorkspace: true,
  followsOutputLinks: false,
  keepsChangesOfFailure: true,
} as const;

export const fileModes = {
  /** Each task gets the named files in a new folder. */
  files: { ...inNewFolder, keepsWorkspace: false },
  /** The same, beside what a set-up has installed. */
  filesWithSetup: { ...inNewFolder, keepsWorkspace: true },
  /** One command in a mirror of the folder. */
  project: {
    ...inWorkspace,
    sharesTaskFiles: false,
    needsEveryOutput: false,
    selectsLeftovers: true,
    recordsTasks: false,
    placesFailedResults: true,
  },
  /** A list of tasks in mirrors of the folder. */
  projectList: {
    ...inWorkspace,
    sharesTaskFiles: true,
    needsEveryOutput: true,
    selectsLeftovers: false,
    recordsTasks: true,
    placesFailedResults: false,
  },
} as const satisfies Record<string, FileMode>;

/** Decodes the fields in which a job's specification and manifest store its mode. */
export function fileModeOf(
  { workdir, workspace }: Pick<JobSpec, 'workdir' | 'workspace'>,
  { isProjectList }: Pick<JobManifest, 'isProjectList'> = {},
): FileMode {
  if (workdir === undefined) return workspace === undefined ? fileModes.files : fileModes.filesWithSetup;
  return isProjectList === true ? fileModes.projectList : fileModes.project;
}

/** The folder of a project in which a submission's command runs. It is `.` until the node has located the project. */
export const workdirOf = ({
  project,
}: {
  readonly project?: boolean | { readonly workdir: string } | undefined;
}): string => (typeof project === 'object' ? project.workdir : '.');

/**
 * Whether a task must return all its changes at once, or fail. The submitters of releases up to 0.8 do not expect that. Only a
 * job that maps paths has `roots` (`FileRules.mapsPaths`).
 */
export const expectsEveryChange = ({ roots }: Pick<JobManifest, 'roots'>): boolean => roots !== undefined;
