/** Turns the environment that a caller sends with a submission into the part of it that the job keeps. */
import type { CheckedSubmission } from '../../../shared/contract/submission.ts';
import { formatNameList } from '../../../shared/domain/format-name-list.ts';
import { isTimeZone } from '../../../shared/domain/time-zone.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { SkeinServices } from '../../api/service-interfaces.ts';
import { localTimeZone } from '../../os/local-time-zone.ts';
import type { LoginEnvironment } from '../../ports/login-environment.ts';
import { tokenizeCommand } from '../common/command-words/command-tokenizer.ts';
import { possiblePrograms } from './submit/guess/wrapper-programs.ts';
import {
  findActivatedProgram,
  findProgramInHome,
  findProgramOfLocalEnvironment,
} from './variables/activated-environment.ts';
import { inheritedVariables } from './variables/inherited-variables.ts';

type Services = Pick<SkeinServices, 'tasks' | 'plans'>;

interface Resolved {
  readonly submission: CheckedSubmission;
  readonly warnings: readonly Text[];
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

/** A submission that is made again keeps the variables that it had, unless the caller now has other values. */
async function resolveSurroundings(
  { callerEnv, ...submission }: CheckedSubmission,
  login: LoginEnvironment,
): Promise<Resolved> {
  const earlier = submission.surroundings;
  const { env, optionalEnv, secrets } = await inheritedVariables(callerEnv ?? {}, process.env, login);
  const programs = possiblePrograms(tokenizeCommand(submission.argv));
  const zone = localTimeZone(callerEnv);
  const surroundings = {
    timeZone: isTimeZone(zone) ? zone : 'UTC',
    env: { ...earlier?.env, ...env },
    // Python flushes each line only to a terminal, and a task has none.
    optionalEnv: {
      ...((submission.isOnTerminal === true || printsOnlyToLog(submission)) && { PYTHONUNBUFFERED: '1' }),
      ...earlier?.optionalEnv,
      ...optionalEnv,
    },
    activated:
      (await findProgramOfLocalEnvironment(programs, submission)) ??
      (await findActivatedProgram(programs, submission.cwd, callerEnv ?? {})),
    programInHome: await findProgramInHome(submission.argv[0] ?? '', submission.cwd, callerEnv ?? {}),
  };
  const staying = secrets.filter((name) => submission.env[name] === undefined);
  return {
    submission: { ...submission, surroundings },
    warnings: staying.length > 0 ? [msg('submit.secretVariablesStay', { names: formatNameList(staying) })] : [],
  };
}

/** Resolves the surroundings wherever a submission enters the node, so that the caller's whole environment is never stored. */
export function withCallerSurroundings({ tasks, plans }: Services, login: LoginEnvironment): Services {
  const resolved = async (given: CheckedSubmission): Promise<CheckedSubmission> =>
    (await resolveSurroundings(given, login)).submission;
  const resolvedSteps = <Step extends { readonly submission: CheckedSubmission }>(
    steps: readonly Step[],
  ): Promise<Step[]> =>
    Promise.all(steps.map(async (step) => ({ ...step, submission: await resolved(step.submission) })));
  const submit: Services['tasks']['submit'] = async (given, call) => {
    const { submission, warnings } = await resolveSurroundings(given, login);
    const submitted = await tasks.submit(submission, call);
    return { ...submitted, warnings: [...warnings, ...submitted.warnings] };
  };
  return {
    tasks: {
      ...tasks,
      submit,
      submitPrivate: (given, call) => submit({ ...given, private: true }, call),
      preview: async (given, call) => tasks.preview(await resolved(given), call),
      dryRun: async (given, call) => tasks.dryRun(await resolved(given), call),
    },
    plans: {
      ...plans,
      add: async (plan, call) => {
        const { submission, warnings } = await resolveSurroundings(plan.submission, login);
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
