import { homedir } from 'node:os';
import type { Answer } from '../../../../shared/contract/questions.ts';
import type { JobId } from '../../../../shared/domain/ids.ts';
import type { ViewScope } from '../../../formats/job-records.ts';
import type { RunTool } from '../../../ports/local-tool.ts';
import { readGitRules } from '../inputs/git-rules.ts';
import type { GitRules } from '../inputs/ignore-rules.ts';
import { jobFileNamesFor } from '../inputs/secret-files.ts';
import { realFolder } from '../paths/real-path.ts';
import type { Variables } from '../paths/xdg-folders.ts';

/** What a submission says about the files that its tasks may have. Paths are absolute, and may lead through links. */
export interface JobScope {
  readonly job: JobId;
  readonly isSingleTask: boolean;
  /** The folder in which the command runs. */
  readonly folder: string;
  /** The repository that contains it, or else that folder. Answers are remembered for it. */
  readonly root: string;
  /** The files and folders that the command or an option names. They need not exist. */
  readonly typed: readonly string[];
  /** The values of `--exclude`, and the folder to which they are relative. */
  readonly exclude: { readonly base: string; readonly patterns: readonly string[] };
  /** The user has answered "only the named files" for this folder and program, which makes the folder wide. */
  readonly isOnlyNamed?: boolean;
  /** The user has answered that the project travels, which counts like “its folder” for `root`. */
  readonly isProjectAnswered?: boolean;
  /** The submission's answers about secrets, git's patterns and `.git`. */
  readonly answers: readonly Answer[];
  /** Whether the job has `--gitignore`. */
  readonly keepsIgnored?: boolean;
  /** Tells tracked files from ignored ones, if some of those stay. */
  readonly gitRules?: GitRules | undefined;
  /** The files that are searched for a webhook. See `findSecrets`. */
  readonly jobFileNames?: RegExp | undefined;
}

/** The submitter's folders that have rules of their own. */
export interface MachineFolders {
  /** The user's home. */
  readonly home: string;
  readonly nodeHome: string;
  /** `/tmp`; null on Windows. */
  readonly temporary: string | null;
  readonly env: Variables;
}

/** Throws a FailureError for an unreadable ignore file. */
export async function jobScopeOf(
  job: { readonly id: JobId; readonly taskCount: number },
  scope: ViewScope,
  { runTool }: { readonly runTool: RunTool },
): Promise<JobScope> {
  const {
    folder,
    root,
    typed,
    exclude,
    answers,
    isOnlyNamed = false,
    keepsIgnored = false,
    hasWebhook = false,
  } = scope;
  const keepsSome = keepsIgnored || answers.some(({ subject, travels }) => subject.type === 'pattern' && !travels);
  return {
    job: job.id,
    isSingleTask: job.taskCount === 1,
    folder,
    root,
    typed,
    exclude,
    isOnlyNamed,
    isProjectAnswered: scope.isProjectAnswered === true,
    answers,
    keepsIgnored,
    gitRules: keepsSome ? await readGitRules(runTool, [await realFolder(root)]) : undefined,
    jobFileNames: jobFileNamesFor(hasWebhook),
  };
}

export const machineFoldersOf = (nodeHome: string): MachineFolders => ({
  home: homedir(),
  nodeHome,
  temporary: process.platform === 'win32' ? null : '/tmp',
  env: process.env,
});
