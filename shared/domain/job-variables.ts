/** How a job's environment variables appear where every member can look: in the log and in the manifest. */

type Variables = Readonly<Record<string, string>>;

/** A job's variables or its command, encrypted with a random key. All texts are base64. */
export interface EncryptedText {
  readonly data: string;
  /** The key, encrypted for the submitter and for each machine that may read the text, by machine id. */
  readonly keys: Readonly<Record<string, string>>;
}

const hiddenPrefix = 'skein-hidden:';

/**
 * The variables as the log has them: their names, for the rules of placement, with a marker for each value. The marker
 * keeps `commandHash`, by which the submitter recognises runs of the same command.
 */
export const withHiddenValues = (env: Variables, commandHash: string): Variables =>
  Object.fromEntries(Object.keys(env).map((name) => [name, `${hiddenPrefix}${commandHash}`]));

export const isHiddenValue = (value: string): boolean => value.startsWith(hiddenPrefix);

/** The hash that `withHiddenValues` was given; undefined if no value is hidden. */
export const commandHashIn = (env: Variables): string | undefined =>
  Object.values(env).find(isHiddenValue)?.slice(hiddenPrefix.length);

/** A process's environment as a submission's `callerEnv`. */
export const definedVariables = (env: Readonly<Record<string, string | undefined>>): Record<string, string> =>
  Object.fromEntries(Object.entries(env).flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])));

/** Separates the variables whose values can be shown from the names of the others. */
export function visibleVariables(env: Variables): { env: Record<string, string>; hiddenVariables?: string[] } {
  const hiddenVariables = Object.entries(env).flatMap(([name, value]) => (isHiddenValue(value) ? name : []));
  const visible = Object.fromEntries(Object.entries(env).filter(([, value]) => !isHiddenValue(value)));
  return hiddenVariables.length === 0 ? { env: visible } : { env: visible, hiddenVariables };
}
