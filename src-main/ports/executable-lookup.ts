/**
 * Whether this machine has an executable, looking its name up in the folders of `path` as the system would. Also true
 * if this cannot be determined.
 */
export type ExecutableCheck = (program: string, path: string | undefined) => Promise<boolean>;

/**
 * Returns the path of the named executable (null if absent) and the folders of `path` that were searched. Relative
 * folders are skipped, because they could resolve into a task's folder.
 */
export type ExecutableResolver = (
  program: string,
  path: string,
) => Promise<{ readonly file: string | null; readonly folders: string }>;
