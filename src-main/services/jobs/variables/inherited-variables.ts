/** Chooses the variables that a job inherits from the program or shell that submits it. */
import type { Surroundings } from '../../../../shared/contract/submission.ts';
import { definedVariables } from '../../../../shared/domain/job-variables.ts';
import type { LoginEnvironment } from '../../../ports/login-environment.ts';
import { isSecretVariable } from '../../common/secret-text.ts';
import { describesMachine } from './machine-variables.ts';

type Variables = Readonly<Record<string, string>>;

interface Inherited extends Pick<Surroundings, 'env' | 'optionalEnv'> {
  /** Those of the login environment that the command names. */
  readonly ofLogin: Variables;
  /** Those that the command names, but that look like secrets. */
  readonly namedSecrets: Variables;
  /** The names of other variables that were set for this command, but stay here because they look like secrets. */
  readonly secrets: readonly string[];
  /** The login environment is unknown, so its variables are among those that travel. */
  readonly isLoginUnknown: boolean;
}

/**
 * A variable travels if it differs from the login environment or is one of the command's `words`, unless it describes this machine
 * or looks like a secret. One that is no such word, and that the node was started with too, may be the user's or the session's. So it must
 * not keep a job off any machine.
 */
export async function inheritedVariables(
  caller: Variables,
  words: ReadonlySet<string>,
  node: NodeJS.ProcessEnv,
  login: LoginEnvironment,
): Promise<Inherited> {
  const isOfSession = ([name, value]: [string, string]): boolean => node[name] === value;
  const portable = Object.entries(caller).filter(
    ([name, value]) => /^[A-Za-z_]\w*$/.test(name) && !describesMachine(name, value, isOfSession([name, value])),
  );
  const loginValueOf = portable.length === 0 ? undefined : await login.read();
  const groups = Object.groupBy(portable, (entry) => {
    const [name, value] = entry;
    const isOfLogin = loginValueOf?.(name) === value;
    const isSecret = isSecretVariable(name, value);
    if (words.has(name)) return isSecret ? 'namedSecrets' : isOfLogin ? 'ofLogin' : 'env';
    if (isOfLogin) return 'staying';
    if (isOfSession(entry)) return isSecret ? 'staying' : 'optionalEnv';
    return isSecret ? 'secrets' : 'env';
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

/** Stands in for the environment of a caller that has none, such as the window: the login variables among the command's `words`. */
export async function namedLoginVariables(words: ReadonlySet<string>, login: LoginEnvironment): Promise<Variables> {
  // Most commands have no word in capitals, and need not wait for a login shell.
  const names = [...words].filter((word) => /^[A-Z][A-Z\d_]+$/.test(word));
  const loginValueOf = names.length === 0 ? null : await login.read();
  return definedVariables(Object.fromEntries(names.map((name) => [name, loginValueOf?.(name)])));
}
