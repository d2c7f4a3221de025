/** Chooses the variables that a job inherits from the program or shell that submits it. */
import type { Surroundings } from '../../../../shared/contract/submission.ts';
import { definedVariables } from '../../../../shared/domain/job-variables.ts';
import type { LoginEnvironment } from '../../../ports/login-environment.ts';
import { isSecretVariable } from '../../common/secret-text.ts';
import { describesMachine } from './machine-variables.ts';

type Variables = Readonly<Record<string, string>>;

/** Where a command may name the variables that it reads. */
export interface Mentions {
  /** Those of the command, its set-up and its scripts. */
  readonly words: ReadonlySet<string>;
  /** The matches of a global pattern in the other files that it may run. */
  readonly inFiles: (pattern: RegExp) => Promise<ReadonlySet<string>>;
}

interface Inherited extends Pick<Surroundings, 'env' | 'optionalEnv'> {
  /** Those of the login environment that the command names. */
  readonly ofLogin: Variables;
  /** Those that the command names, but that look like secrets. */
  readonly namedSecrets: Variables;
  /** The names of other variables that were set for this command or that its files name, but stay here because they look like secrets. */
  readonly secrets: readonly string[];
  /** The login environment is unknown, so its variables are among those that travel. */
  readonly isLoginUnknown: boolean;
}

/**
 * A variable travels if it differs from the login environment or is mentioned, unless it describes this machine
 * or looks like a secret. One that is no word of the command, and that the node was started with too, may be the user's or the session's. So it must
 * not keep a job off any machine. The rest of the login environment stays, since any of it may be a secret with a harmless name.
 */
export async function inheritedVariables(
  caller: Variables,
  { words, inFiles }: Mentions,
  node: NodeJS.ProcessEnv,
  login: LoginEnvironment,
): Promise<Inherited> {
  const isOfSession = ([name, value]: [string, string]): boolean => node[name] === value;
  const portable = Object.entries(caller).filter(
    ([name, value]) => /^[A-Za-z_]\w*$/.test(name) && !describesMachine(name, value, isOfSession([name, value])),
  );
  const loginValueOf = portable.length === 0 ? undefined : await login.read();
  const groupOf = (entry: [string, string]) => {
    const [name, value] = entry;
    const isOfLogin = loginValueOf?.(name) === value;
    const isSecret = isSecretVariable(name, value);
    if (words.has(name)) return isSecret ? 'namedSecrets' : isOfLogin ? 'ofLogin' : 'env';
    if (isOfLogin) return 'staying';
    if (isOfSession(entry)) return isSecret ? 'staying' : 'optionalEnv';
    return isSecret ? 'secrets' : 'env';
  };
  // Most users have none of these, and need not wait for a search.
  const staying = portable.flatMap((entry) => (groupOf(entry) === 'staying' ? entry[0] : []));
  const found = staying.length === 0 ? null : await inFiles(new RegExp(`\\b(?:${staying.join('|')})\\b`, 'g'));
  // The command may never read the file, so a mention there neither stops the job with a question nor keeps it off a machine.
  const groups = Object.groupBy(portable, (entry) => {
    if (found?.has(entry[0]) !== true) return groupOf(entry);
    return isSecretVariable(...entry) ? 'secrets' : 'optionalEnv';
  });
  const { env = [], optionalEnv = [], ofLogin = [], namedSecrets = [], secrets = [] } = groups;
  return {
    env: Object.fromEntries(env),
    optionalEnv: Object.fromEntries(optionalEnv),
    ofLogin: Object.fromEntries(ofLogin),
    namedSecrets: Object.fromEntries(namedSecrets),
    secrets: secrets.map(([name]) => name),
    isLoginUnknown: loginValueOf === null,
  };
}

/** Stands in for the environment of a caller that has none, such as the window: the login variables that are mentioned. */
export async function namedLoginVariables({ words, inFiles }: Mentions, login: LoginEnvironment): Promise<Variables> {
  // A command without a word in capitals need not wait for a login shell.
  const capitals = /\b[A-Z][A-Z\d_]+\b/g;
  const names = [...([...words].join(' ').match(capitals) ?? []), ...(await inFiles(capitals))];
  const loginValueOf = names.length === 0 ? null : await login.read();
  return definedVariables(Object.fromEntries(names.map((name) => [name, loginValueOf?.(name)])));
}
