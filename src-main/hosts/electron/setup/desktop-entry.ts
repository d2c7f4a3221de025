/** The syntax of the Desktop Entry Specification. */

export const escapeValue = (text: string): string => text.replaceAll('\\', '\\\\').replaceAll('\n', '\\n');

/** See “The Exec key”. */
const quote = (argument: string): string => `"${argument.replaceAll(/["`$\\]/g, '\\$&').replaceAll('%', '%%')}"`;

export const execLine = (executable: string, args: string): string => `Exec=${escapeValue(quote(executable))} ${args}`;

/** `TryExec` makes the entry inert once the app is removed. */
export const launchLines = (executable: string, args: string): string =>
  `TryExec=${escapeValue(executable)}\n${execLine(executable, args)}\n`;

export const tryExecOf = (entry: string): string | undefined =>
  /^TryExec=(.*)$/m.exec(entry)?.[1]?.replaceAll('\\\\', '\\');
