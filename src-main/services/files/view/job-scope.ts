import type { Answer } from '../../../../shared/contract/questions.ts';
import type { JobId } from '../../../../shared/domain/ids.ts';
import type { GitRules } from '../inputs/ignore-rules.ts';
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
