/** The variables that the user has in every new session, before they set any for a command. */
export interface LoginEnvironment {
  /** Returns a lookup by name. Null if the system cannot be asked. */
  read(): Promise<((name: string) => string | undefined) | null>;
  /** Empty if the system cannot be asked. */
  all(): Promise<Readonly<Record<string, string>>>;
}
