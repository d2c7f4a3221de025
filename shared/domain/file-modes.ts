/**
 * How a job's files travel. Each deliberate difference between the modes is a column of this table. Other code reads a column,
 * and never asks which mode a job has.
 */
import type { JobManifest, JobSpec } from './task.ts';

export interface FileMode {
  /** The tasks get the submitter's whole folder, and not only the files that are named. */
  readonly sendsFolder: boolean;
  /** A worker keeps a folder for the job's successors. */
  readonly keepsWorkspace: boolean;
}

export const fileModes = {
  /** Each task gets the named files in a new folder. */
  files: { sendsFolder: false, keepsWorkspace: false },
  /** The same, beside what a set-up has installed. */
  filesWithSetup: { sendsFolder: false, keepsWorkspace: true },
  /** One command in a mirror of the folder. */
  project: { sendsFolder: true, keepsWorkspace: true },
  /** A list of tasks in mirrors of the folder. */
  projectList: { sendsFolder: true, keepsWorkspace: true },
} as const satisfies Record<string, FileMode>;

/** Decodes the fields in which a job's specification and manifest store its mode. */
export function fileModeOf(
  { workdir, workspace }: Pick<JobSpec, 'workdir' | 'workspace'>,
  { isProjectList }: Pick<JobManifest, 'isProjectList'> = {},
): FileMode {
  if (workdir === undefined) return workspace === undefined ? fileModes.files : fileModes.filesWithSetup;
  return isProjectList === true ? fileModes.projectList : fileModes.project;
}
