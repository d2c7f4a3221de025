/** Chooses the variables that a job inherits from the program or shell that submits it. */
import type { Surroundings } from '../../../../shared/contract/submission.ts';
import type { LoginEnvironment } from '../../../ports/login-environment.ts';
import { isSecretVariable } from '../../common/secret-text.ts';
import { describesMachine } from './machine-variables.ts';

type Variables = Readonly<Record<string, string>>;

interface Inherited extends Pick<Surroundings, 'env' | 'optionalEnv'> {
  /** The names of variables that were set for this command, but stay here because they look like secrets. */
  readonly secrets: readonly string[];
}

/**
 * A variable travels if it differs from the login environment, unless it describes this machine or looks like a secret.
 * One that the node was started with too may be the user's or the session's, so it must not keep a job off any machine.
 */
export async function inheritedVariables(
  caller: Variables,
  node: NodeJS.ProcessEnv,
  login: LoginEnvironment,
): Promise<Inherited> {
  const isOfSession = ([name, value]: [string, string]): boolean => node[name] === value;
  const portable = Object.entries(caller).filter(
    ([name, value]) => /^[A-Za-z_]\w*$/.test(name) && !describesMachine(name, value, isOfSession([name, value])),
  );
  if (portable.length === 0) return { env: {}, optionalEnv: {}, secrets: [] };
  const loginValueOf = await login.read();
  const changed = portable.filter(([name, value]) => loginValueOf(name) !== value);
  const { secret = [], sent = [] } = Object.groupBy(changed, (entry) =>
    isSecretVariable(...entry) ? 'secret' : 'sent',
  );
  return {
    env: Object.fromEntries(sent.filter((entry) => !isOfSession(entry))),
    optionalEnv: Object.fromEntries(sent.filter(isOfSession)),
    secrets: secret.filter((entry) => !isOfSession(entry)).map(([name]) => name),
  };
}
