/** Chooses the variables that a job inherits from the program or shell that submits it. */
import type { Surroundings } from '../../../../shared/contract/submission.ts';
import type { LoginEnvironment } from '../../../ports/login-environment.ts';
import { isSecretVariable } from '../../common/secret-text.ts';
import { describesMachine, isTakenFromLogin } from './machine-variables.ts';

type Variables = Readonly<Record<string, string>>;

/** Where a command may name the variables that it reads. */
export interface Mentions {
  /** Those of the command, its set-up and its scripts. */
  readonly words: ReadonlySet<string>;
  /** The matches of a global pattern in the other files that it may run, also those in the search paths among `sent`. */
  readonly inFiles: (pattern: RegExp, sent?: Variables) => Promise<ReadonlySet<string>>;
}

interface Inherited extends Pick<Surroundings, 'env' | 'optionalEnv'> {
  /** Those of the login environment that the command names. */
  readonly ofLogin: Variables;
  /** Those that the command names, but that look like secrets. */
  readonly namedSecrets: Variables;
  /** The names of other variables that were set for this command, but stay here because they look like secrets. */
  readonly secrets: readonly string[];
  /** The names of those without an answer that look like secrets, and that only another file names. */
  readonly secretsInFiles: readonly string[];
  /** The names of the login environment's other variables that have no answer. Those that are mentioned travel. */
  readonly unanswered: readonly string[];
  /** The names of those that stay because of an answer. */
  readonly kept: readonly string[];
  readonly loginNames: readonly string[];
  /** The login environment is unknown, so its variables are among those that travel. */
  readonly isLoginUnknown: boolean;
}

/** Whether the user lets a variable travel. Undefined without an answer. */
export type Consent = (name: string, isSecret: boolean) => boolean | undefined;

/**
 * A variable travels if it differs from the login environment, unless it describes this machine or looks like a secret. One of the
 * login environment may be a secret with a harmless name, so it travels if the user has agreed or, without an answer, if it is
 * mentioned. One that is no word of the command may have nothing to do with it, and must not keep a job off any machine.
 */
export async function inheritedVariables(
  caller: Variables,
  { words, inFiles }: Mentions,
  node: NodeJS.ProcessEnv,
  login: Pick<LoginEnvironment, 'read'>,
  readConsent: () => Promise<Consent>,
): Promise<Inherited> {
  const isOfSession = ([name, value]: [string, string]): boolean => node[name] === value;
  const entries = Object.entries(caller).filter(([name]) => /^[A-Za-z_]\w*$/.test(name));
  const portable = entries.filter((entry) => !describesMachine(...entry, isOfSession(entry)));
  const forOwnTasks = entries.filter(([name]) => isTakenFromLogin(name));
  const loginValueOf = portable.length + forOwnTasks.length === 0 ? undefined : await login.read();
  const isOfLogin = ([name, value]: [string, string]): boolean => loginValueOf?.(name) === value;
  const consent = portable.length === 0 ? undefined : await readConsent();
  const groupOf = (entry: [string, string]) => {
    const [name] = entry;
    const isSecret = isSecretVariable(...entry);
    if (isSecret && words.has(name)) return 'namedSecrets';
    if (isOfLogin(entry) || (isSecret && isOfSession(entry))) {
      const travels = consent?.(name, isSecret);
      if (travels === false) return isSecret ? 'staying' : 'kept';
      return words.has(name) ? 'ofLogin' : travels === true ? 'optionalEnv' : 'staying';
    }
    if (isSecret) return 'secrets';
    return isOfSession(entry) && !words.has(name) ? 'optionalEnv' : 'env';
  };
  const open = portable.filter((entry) => consent?.(entry[0], isSecretVariable(...entry)) === undefined);
  // Most users have none of these, and need not wait for a search.
  const searched = open.flatMap((entry) => (groupOf(entry) === 'staying' ? entry[0] : []));
  const sent = Object.fromEntries(
    portable.filter((entry) => ['env', 'optionalEnv', 'ofLogin'].includes(groupOf(entry))),
  );
  const found = searched.length === 0 ? null : await inFiles(new RegExp(`\\b(?:${searched.join('|')})\\b`, 'g'), sent);
  const groups = Object.groupBy(portable, (entry) => {
    if (found?.has(entry[0]) !== true) return groupOf(entry);
    return isSecretVariable(...entry) ? 'secretsInFiles' : 'optionalEnv';
  });
  const namesOf = (group: readonly [string, string][] = []): string[] => group.map(([name]) => name).sort();
  return {
    env: Object.fromEntries(groups.env ?? []),
    optionalEnv: Object.fromEntries(groups.optionalEnv ?? []),
    ofLogin: Object.fromEntries(groups.ofLogin ?? []),
    namedSecrets: Object.fromEntries(groups.namedSecrets ?? []),
    secrets: namesOf(groups.secrets),
    secretsInFiles: namesOf(groups.secretsInFiles),
    unanswered: namesOf(open.filter((entry) => isOfLogin(entry) && !isSecretVariable(...entry))),
    kept: namesOf(groups.kept),
    loginNames: namesOf(forOwnTasks.filter(isOfLogin)),
    isLoginUnknown: loginValueOf === null,
  };
}
