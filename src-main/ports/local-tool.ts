import type { Result } from '../../shared/domain/failure.ts';

export interface ToolOptions {
  readonly cwd?: string;
  /** Added to the node's own environment. */
  readonly env?: Readonly<Record<string, string>>;
  readonly input?: string;
  /** The program describes a failure on its standard output, which is then returned whatever the exit code. */
  readonly reportsFailure?: boolean;
  /** Receives the standard error once the program has ended. */
  readonly onLog?: ((log: string) => void) | undefined;
  /** Receives each line of the standard output as it is printed. */
  readonly onLine?: ((line: string) => void) | undefined;
  /** Runs the program at a low priority. */
  readonly isBackground?: boolean;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Runs a program, or a line for the system's shell, on this machine for its own user, and returns its standard output.
 * Fails with `not-found` if the program is missing, and with `precondition-failed` and its last error line otherwise.
 */
export type RunTool = (command: readonly string[] | string, options: ToolOptions) => Promise<Result<string>>;
