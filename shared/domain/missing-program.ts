/**
 * Whether an exit code says that a program is missing (127, and 9009 from cmd.exe) or cannot be executed (126). That is a
 * fault of the machine, and not of the message that the program was to process.
 */
export const reportsMissingProgram = (exitCode: unknown): boolean =>
  exitCode === 126 || exitCode === 127 || exitCode === 9_009;
