/** Turns the environment that a caller sends with a submission into the part of it that the job keeps. */
import type { CheckedSubmission } from '../../../shared/contract/submission.ts';
import { formatNameList } from '../../../shared/domain/format-name-list.ts';
import { quoteShellArgument } from '../../../shared/domain/shell-quote.ts';
import { isTimeZone } from '../../../shared/domain/time-zone.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { SkeinServices } from '../../api/service-interfaces.ts';
import { localTimeZone } from '../../os/local-time-zone.ts';
import type { Locales } from '../../ports/locales.ts';
import type { LoginEnvironment } from '../../ports/login-environment.ts';
import { tokenizeCommand } from '../common/command-words/command-tokenizer.ts';
import { isSecretVariable } from '../common/secret-text.ts';
import type { RememberedAnswers } from '../files/projects/remembered-answers.ts';
import { needsOnlyNamedFiles } from './submit/questions/folder-question.ts';
import { possiblePrograms } from './submit/guess/possible-programs.ts';
import type { Answers, OpenQuestionError } from './submit/questions/answers.ts';
import { questionAboutProfile, questionAboutVariables } from './submit/questions/variable-question.ts';
import {
  findActivatedProgram,
  findProgramInHome,
  findProgramOfLocalEnvironment,
} from './variables/activated-environment.ts';
import { callerLocale } from './variables/caller-locale.ts';
import { inheritedVariables, type Consent } from './variables/inherited-variables.ts';
import { describesMachine } from './variables/machine-variables.ts';
import { findOwnPrograms, mentionedOwnPrograms } from './variables/own-programs.ts';
import { isBuiltIn, mentionsOf, startsOtherPrograms } from './named-variables.ts';

type Services = Pick<SkeinServices, 'tasks' | 'plans'>;

interface Sources {
  readonly login: LoginEnvironment;
  readonly locales: Locales;
  readonly answersFor: (submission: CheckedSubmission) => Promise<Answers>;
  readonly remembered: () => Pick<RememberedAnswers, 'aboutProfile'>;
  /** Whether `--on` names only this machine. */
  readonly isOnlyHere: (submission: CheckedSubmission) => boolean;
}

interface Resolved {
  readonly submission: CheckedSubmission;
  readonly warnings: readonly Text[];
  /** The submission lacks the variables that this asks about. */
  readonly open: OpenQuestionError | null;
  /** The same for a question that is only for a caller who can ask. */
  readonly offered: OpenQuestionError | null;
  /** What a caller who cannot ask is told in its place. */
  readonly notices: readonly Text[];
}

/** Whether a Python script prints to the log of a background job, which is there to be watched, and not into a file or a pipe. */
const printsOnlyToLog = ({
  argv: [program = ''],
  isFollowed,
  stdoutTo,
  split,
  interactive,
}: CheckedSubmission): boolean =>
  /(^|[\\/])(python[\d.]*|py)(\.exe)?$|\.py$/i.test(program) &&
  isFollowed !== true &&
  (stdoutTo ?? split ?? interactive) === undefined;

/** Of the secrets that a command names, those that the user has agreed to send, and the question about the unanswered ones. */
async function agreedSecrets(
  secrets: Readonly<Record<string, string>>,
  submission: CheckedSubmission,
  answersFor: Sources['answersFor'],
): Promise<{ readonly agreed: Record<string, string>; readonly open: Resolved['open'] }> {
  const wanted = Object.entries(secrets).filter(([name]) => !Object.hasOwn(submission.env, name));
  if (wanted.length === 0) return { agreed: {}, open: null };
  const answers = await answersFor(submission);
  const wasSent = (name: string): boolean => Object.hasOwn(submission.surroundings?.env ?? {}, name);
  const isAgreed = (name: string): boolean => wasSent(name) || answers.travels({ type: 'variable', name }) === true;
  const others = wanted.map(([name]) => name).filter((name) => !isAgreed(name));
  return {
    agreed: Object.fromEntries(wanted.filter(([name]) => isAgreed(name))),
    open: questionAboutVariables(answers, others),
  };
}

/** An answer for the folder counts before that about the profile. A program that reads only the files that it names gets no secret. */
async function consentFor(submission: CheckedSubmission, { answersFor, remembered }: Sources): Promise<Consent> {
  const [answers, profile] = await Promise.all([answersFor(submission), remembered().aboutProfile()]);
  const getsSecrets = !needsOnlyNamedFiles(submission) && !isBuiltIn(submission);
  return (name, isSecret) => {
    const travels = answers.travels({ type: 'variable', name });
    return isSecret ? getsSecrets && travels : (travels ?? profile.get(name));
  };
}

/** Asks about the variables that stay for lack of an answer, or else reports them. `staying` are those of `profile` that stay. */
async function aboutUnanswered(
  { profile, staying, secrets }: Readonly<Record<'profile' | 'staying' | 'secrets', readonly string[]>>,
  submission: CheckedSubmission,
  { answersFor }: Sources,
): Promise<Pick<Resolved, 'offered' | 'notices'>> {
  if (profile.length + secrets.length === 0) return { offered: null, notices: [] };
  const answers = await answersFor(submission);
  if (submission.canAsk === true)
    return {
      offered: questionAboutProfile(answers, profile) ?? questionAboutVariables(answers, secrets, 'files'),
      notices: [],
    };
  const flags = secrets.flatMap((name) => ['--send', quoteShellArgument(`$${name}`)]).join(' ');
  const notices = [
    ...(staying.length > 0 ? [msg('submit.profileVariablesStay', { names: staying.join(',') })] : []),
    ...(secrets.length > 0 ? [msg('submit.secretsInFilesStay', { names: formatNameList(secrets), flags })] : []),
  ];
  return { offered: null, notices };
}

/** A submission that is made again keeps the variables that it had, unless the caller now has other values. */
async function resolveSurroundings(
  { callerEnv, ...submission }: CheckedSubmission,
  sources: Sources,
): Promise<Resolved> {
  const { login, locales, answersFor } = sources;
  const earlier = submission.surroundings;
  const programInHome = await findProgramInHome(submission.argv[0] ?? '', submission.cwd, callerEnv ?? {});
  const mentions = await mentionsOf(submission, programInHome);
  const caller = callerEnv ?? (isBuiltIn(submission) ? {} : await login.all());
  const inherited = await inheritedVariables(caller, mentions, process.env, login, () =>
    consentFor(submission, sources),
  );
  const { env, optionalEnv, ofLogin, secrets, loginNames } = inherited;
  const isOnlyHere = sources.isOnlyHere(submission);
  const namedSecrets = Object.entries(inherited.namedSecrets).filter(
    ([name]) => !(isOnlyHere && loginNames.includes(name)),
  );
  const { agreed, open } = await agreedSecrets(Object.fromEntries(namedSecrets), submission, answersFor);
  const isMissed = (name: string): boolean => !isOnlyHere && !isBuiltIn(submission) && !(name in submission.env);
  const earlierOptional = Object.fromEntries(
    Object.entries(earlier?.optionalEnv ?? {}).filter(([name]) => !inherited.kept.includes(name)),
  );
  const sent = { ...earlier?.env, ...earlierOptional, ...ofLogin, ...optionalEnv };
  const stays = (name: string): boolean => isMissed(name) && !(name in sent);
  const unanswered = {
    profile: inherited.unanswered.filter(isMissed),
    staying: inherited.unanswered.filter(stays),
    secrets: inherited.secretsInFiles.filter(stays),
  };
  const kept = inherited.kept.filter(stays);
  const loginSecrets = Object.entries(caller)
    .filter((entry) => loginNames.includes(entry[0]) && isSecretVariable(...entry) && !describesMachine(...entry, true))
    .flatMap(([name]) => (stays(name) && !(name in agreed) ? name : []));
  const stayed = [...new Set([...unanswered.staying, ...unanswered.secrets, ...kept, ...loginSecrets.sort()])];
  const keptButNamed = kept.filter((name) => mentions.words.has(name));
  const programs = possiblePrograms(tokenizeCommand(submission.argv));
  const started = startsOtherPrograms(submission) ? await mentionedOwnPrograms(mentions, callerEnv ?? process.env) : [];
  const zone = localTimeZone(callerEnv);
  const locale = await callerLocale(callerEnv, earlier?.locale, locales);
  const surroundings = {
    timeZone: isTimeZone(zone) ? zone : 'UTC',
    locale,
    env: { ...ofLogin, ...earlier?.env, ...agreed, ...env },
    // Python flushes each line only to a terminal, and a task has none.
    optionalEnv: {
      ...((submission.isOnTerminal === true || printsOnlyToLog(submission)) && { PYTHONUNBUFFERED: '1' }),
      ...earlierOptional,
      ...optionalEnv,
    },
    activated:
      (await findProgramOfLocalEnvironment(programs, submission)) ??
      (await findActivatedProgram(programs, submission.cwd, callerEnv ?? {}, startsOtherPrograms(submission))),
    ...(loginNames.length > 0 && { loginNames: [...loginNames] }),
    ...(stayed.length > 0 && { stayedVariables: stayed }),
    programInHome,
    ownPrograms: await findOwnPrograms([...programs, ...started], submission, callerEnv ?? process.env),
  };
  const staying = secrets.filter((name) => submission.env[name] === undefined);
  const doubtful = inherited.isLoginUnknown
    ? Object.keys({ ...env, ...optionalEnv }).filter((name) => !mentions.words.has(name))
    : [];
  return {
    submission: { ...submission, surroundings },
    warnings: [
      ...(staying.length > 0 ? [msg('submit.secretVariablesStay', { names: formatNameList(staying) })] : []),
      ...(doubtful.length > 0 ? [msg('submit.loginUnknown', { names: formatNameList(doubtful) })] : []),
      ...(keptButNamed.length > 0 ? [msg('submit.profileVariablesStay', { names: keptButNamed.join(',') })] : []),
    ],
    open,
    ...(await aboutUnanswered(unanswered, submission, sources)),
  };
}

/** Resolves the surroundings wherever a submission enters the node, so that the caller's whole environment is never stored. */
export function withCallerSurroundings({ tasks, plans }: Services, sources: Sources): Services {
  const answered = async (given: CheckedSubmission): Promise<Resolved> => {
    const result = await resolveSurroundings(given, sources);
    const open = result.open ?? result.offered;
    if (open !== null) throw open;
    return result;
  };
  const resolved = async (given: CheckedSubmission): Promise<CheckedSubmission> => (await answered(given)).submission;
  const resolvedSteps = <Step extends { readonly submission: CheckedSubmission }>(
    steps: readonly Step[],
  ): Promise<Step[]> =>
    Promise.all(steps.map(async (step) => ({ ...step, submission: await resolved(step.submission) })));
  const submit: Services['tasks']['submit'] = async (given, call) => {
    const result = await answered(given);
    const submitted = await tasks.submit(result.submission, call);
    return { ...submitted, warnings: [...result.warnings, ...result.notices, ...submitted.warnings] };
  };
  return {
    tasks: {
      ...tasks,
      submit,
      submitPrivate: (given, call) => submit({ ...given, private: true }, call),
      preview: async (given, call) => tasks.preview((await resolveSurroundings(given, sources)).submission, call),
      questions: async (given, call) => {
        const { submission, open, offered } = await resolveSurroundings(given, sources);
        const question = (open ?? offered)?.question;
        return question === undefined ? tasks.questions(submission, call) : { questions: [question] };
      },
      dryRun: async (given, call) => tasks.dryRun(await resolved(given), call),
    },
    plans: {
      ...plans,
      add: async (plan, call) => {
        const result = await answered(plan.submission);
        const added = await plans.add({ ...plan, submission: result.submission }, call);
        return { ...added, warnings: [...result.warnings, ...result.notices, ...added.warnings] };
      },
      edit: async (plan, call) =>
        plans.edit({ ...plan, submission: plan.submission && (await resolved(plan.submission)) }, call),
      addWorkflow: async (plan, call) => plans.addWorkflow({ ...plan, steps: await resolvedSteps(plan.steps) }, call),
      follow: async (plan, call) => plans.follow({ ...plan, steps: await resolvedSteps(plan.steps) }, call),
    },
  };
}
