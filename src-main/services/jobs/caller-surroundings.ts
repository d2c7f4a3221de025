/** Turns the environment that a caller sends with a submission into the part of it that the job keeps. */
import type { CheckedSubmission } from '../../../shared/contract/submission.ts';
import { formatNameList } from '../../../shared/domain/format-name-list.ts';
import { isTimeZone } from '../../../shared/domain/time-zone.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { SkeinServices } from '../../api/service-interfaces.ts';
import { localTimeZone } from '../../os/local-time-zone.ts';
import type { Locales } from '../../ports/locales.ts';
import type { LoginEnvironment } from '../../ports/login-environment.ts';
import { tokenizeCommand } from '../common/command-words/command-tokenizer.ts';
import { possiblePrograms } from './submit/guess/wrapper-programs.ts';
import type { Answers, OpenQuestionError } from './submit/questions/answers.ts';
import { questionAboutVariables } from './submit/questions/variable-question.ts';
import {
  findActivatedProgram,
  findProgramInHome,
  findProgramOfLocalEnvironment,
} from './variables/activated-environment.ts';
import { callerLocale } from './variables/caller-locale.ts';
import { inheritedVariables, namedLoginVariables } from './variables/inherited-variables.ts';
import { findOwnPrograms } from './variables/own-programs.ts';
import { mentionsOf, startsOtherPrograms } from './named-variables.ts';

type Services = Pick<SkeinServices, 'tasks' | 'plans'>;

interface Sources {
  readonly login: LoginEnvironment;
  readonly locales: Locales;
  readonly answersFor: (submission: CheckedSubmission) => Promise<Answers>;
}

interface Resolved {
  readonly submission: CheckedSubmission;
  readonly warnings: readonly Text[];
  /** The submission lacks the variables that this asks about. */
  readonly open: OpenQuestionError | null;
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

/** A submission that is made again keeps the variables that it had, unless the caller now has other values. */
async function resolveSurroundings(
  { callerEnv, ...submission }: CheckedSubmission,
  { login, locales, answersFor }: Sources,
): Promise<Resolved> {
  const earlier = submission.surroundings;
  const programInHome = await findProgramInHome(submission.argv[0] ?? '', submission.cwd, callerEnv ?? {});
  const mentions = await mentionsOf(submission, programInHome);
  const caller = callerEnv ?? (await namedLoginVariables(mentions, login));
  const inherited = await inheritedVariables(caller, mentions, process.env, login);
  const { env, optionalEnv, ofLogin, secrets } = inherited;
  const { agreed, open } = await agreedSecrets(inherited.namedSecrets, submission, answersFor);
  const programs = possiblePrograms(tokenizeCommand(submission.argv));
  const zone = localTimeZone(callerEnv);
  const locale = await callerLocale(callerEnv, earlier?.locale, locales);
  const surroundings = {
    timeZone: isTimeZone(zone) ? zone : 'UTC',
    locale,
    env: { ...ofLogin, ...earlier?.env, ...agreed, ...env },
    // Python flushes each line only to a terminal, and a task has none.
    optionalEnv: {
      ...((submission.isOnTerminal === true || printsOnlyToLog(submission)) && { PYTHONUNBUFFERED: '1' }),
      ...earlier?.optionalEnv,
      ...optionalEnv,
    },
    activated:
      (await findProgramOfLocalEnvironment(programs, submission)) ??
      (await findActivatedProgram(programs, submission.cwd, callerEnv ?? {}, startsOtherPrograms(submission))),
    programInHome,
    ownPrograms: await findOwnPrograms(programs, submission, callerEnv ?? process.env),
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
    ],
    open,
  };
}

/** Resolves the surroundings wherever a submission enters the node, so that the caller's whole environment is never stored. */
export function withCallerSurroundings({ tasks, plans }: Services, sources: Sources): Services {
  const answered = async (given: CheckedSubmission): Promise<Resolved> => {
    const result = await resolveSurroundings(given, sources);
    if (result.open !== null) throw result.open;
    return result;
  };
  const resolved = async (given: CheckedSubmission): Promise<CheckedSubmission> => (await answered(given)).submission;
  const resolvedSteps = <Step extends { readonly submission: CheckedSubmission }>(
    steps: readonly Step[],
  ): Promise<Step[]> =>
    Promise.all(steps.map(async (step) => ({ ...step, submission: await resolved(step.submission) })));
  const submit: Services['tasks']['submit'] = async (given, call) => {
    const { submission, warnings } = await answered(given);
    const submitted = await tasks.submit(submission, call);
    return { ...submitted, warnings: [...warnings, ...submitted.warnings] };
  };
  return {
    tasks: {
      ...tasks,
      submit,
      submitPrivate: (given, call) => submit({ ...given, private: true }, call),
      preview: async (given, call) => tasks.preview((await resolveSurroundings(given, sources)).submission, call),
      questions: async (given, call) => {
        const { submission, open } = await resolveSurroundings(given, sources);
        return open === null ? tasks.questions(submission, call) : { questions: [open.question] };
      },
      dryRun: async (given, call) => tasks.dryRun(await resolved(given), call),
    },
    plans: {
      ...plans,
      add: async (plan, call) => {
        const { submission, warnings } = await answered(plan.submission);
        const added = await plans.add({ ...plan, submission }, call);
        return { ...added, warnings: [...warnings, ...added.warnings] };
      },
      edit: async (plan, call) =>
        plans.edit({ ...plan, submission: plan.submission && (await resolved(plan.submission)) }, call),
      addWorkflow: async (plan, call) => plans.addWorkflow({ ...plan, steps: await resolvedSteps(plan.steps) }, call),
      follow: async (plan, call) => plans.follow({ ...plan, steps: await resolvedSteps(plan.steps) }, call),
    },
  };
}
