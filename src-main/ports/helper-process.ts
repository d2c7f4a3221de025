/** A Node.js process that this one has started. Messages are structured clones, and arrive in order. */
export interface HelperProcess<Command> {
  /** Has no effect once the helper has exited. */
  send(command: Command): void;
  /** Closes the channel, which tells the helper to clean up and exit. The death of this process does the same. */
  disconnect(): void;
  kill(): void;
  /** Resolves with the exit status and the end of its standard error, also if it could not be started. */
  readonly exited: Promise<string>;
}

export type ToolOutcome =
  | { readonly type: 'succeeded' | 'missing' | 'timed-out' }
  /** `detail` is the first line of its standard error. */
  | { readonly type: 'failed'; readonly detail: string };

/** Runs a short system tool with `env` added to the PATH, and with `descriptor` as its descriptor 3. */
export type RunTool = (
  argv: readonly string[],
  options: { readonly env?: Readonly<Record<string, string>>; readonly descriptor?: number },
) => Promise<ToolOutcome>;
