import { stat } from 'node:fs/promises';
import { posix, resolve } from 'node:path';
import type { PlansView } from '../../../shared/contract/plans.ts';
import type { CheckedSubmission } from '../../../shared/contract/submission.ts';
import { toFailure, unwrapResult, usageError } from '../../../shared/domain/failure.ts';
import type { NodeId, WallTime } from '../../../shared/domain/ids.ts';
import { phrase, type Text, type Unrendered } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { Call, SkeinServices } from '../../api/service-interfaces.ts';
import type { AutostartSetting } from '../../ports/autostart.ts';
import type { Clock } from '../../ports/clock.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import type { ChangeNotifier } from '../common/live-view.ts';
import { requirePeer, type PeerHolder } from '../common/peer-holder.ts';
import { localProvenance } from '../common/provenance.ts';
import { refuseTogether } from '../common/refuse-together.ts';
import type { RememberedAnswers } from '../files/projects/remembered-answers.ts';
import { withSampleFile } from '../jobs/submit/select/handed-files.ts';
import { requireSubmitter } from '../jobs/submit/steps/submit-request.ts';
import { ensureStartAtLogin } from './autostart-remarks.ts';
import { similarScheduleWarnings } from './duplicate-schedules.ts';
import { watchRoot, type WatchPeer } from './folder-feed.ts';
import { parseFutureSchedule } from './parse-schedule.ts';
import { skippedByWatch } from './plan-notices.ts';
import type { Plans } from './plans.ts';
import type { NewPlan } from './plan-times.ts';
import { dependenciesOf, jobNameOf, resolveStepDependencies } from './step-dependencies.ts';
import { checkStepInputs } from './step-handover.ts';
import type { NewWorkflow } from './workflow-steps.ts';
import { requireAbsolute } from '../common/require-absolute.ts';

const timesShown = 3;

export interface PlansServiceOptions {
  readonly clock: Clock;
  readonly login: AutostartSetting | null;
  readonly preview: SkeinServices['tasks']['preview'];
  /** Adds the answers about which files travel. Throws `needs-answer` if one is missing. */
  readonly withAnswers: (submission: CheckedSubmission) => Promise<CheckedSubmission>;
}

export interface PlansDependencies extends Pick<WatchPeer, 'store' | 'ledger' | 'runTool'> {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly plans: Plans;
  readonly answers: Pick<RememberedAnswers, 'add'>;
}

/** The API for this machine's schedules and workflows. */
export function createPlansService(
  holder: PeerHolder<PlansDependencies>,
  changes: ChangeNotifier,
  { clock, login, preview, withAnswers }: PlansServiceOptions,
): SkeinServices['plans'] {
  const view = () =>
    changes.frame<Unrendered<PlansView>>(localProvenance, { plans: [...(holder.current?.plans.list() ?? [])] });
  const plans = () => requirePeer(holder).plans;
  const schedule = async (wanted: NewPlan, warnings: Text[]) => {
    const { plan, existing } = await plans().add(wanted);
    warnings.push(
      ...(await skippedByWatch(requirePeer(holder), plan, wanted.submission)),
      ...plans().timeWarnings(plan.id),
    );
    warnings.push(...(await ensureStartAtLogin(login)));
    if (existing) return { plan, existing, warnings: [msg('schedule.alreadyPlanned', { id: plan.id }), ...warnings] };
    return { plan, warnings: [...similarScheduleWarnings(plan, plans().list()), ...warnings] };
  };
  const answered = async <Step extends { readonly submission: CheckedSubmission }>(steps: readonly Step[]) => {
    const found: Step[] = [];
    for (const step of steps) {
      // A step is the same whether or not its caller has a terminal, unless that caller waits for it without one.
      const { canAsk, isAwaited, ...submission } = await withAnswers(step.submission);
      found.push({
        ...step,
        submission: { ...submission, ...(isAwaited === true && canAsk !== true && { isAwaited }) },
      });
    }
    return found;
  };
  const checked = async ({ missed, overlap, ...asked }: NewPlan, call: Call) => {
    const isWatch = asked.when.type === 'watch';
    const { submission, when } = isWatch ? await asWatch(asked) : asked;
    if (!isWatch) unwrapResult(parseFutureSchedule(when, clock.wall()));
    const {
      ticket: _ticket,
      isFollowed: _isFollowed,
      isAwaited: _isAwaited,
      canAsk: _canAsk,
      isOnTerminal: _isOnTerminal,
      ...request
    } = await withAnswers(submission);
    const warnings = await previewWarnings(
      preview,
      isWatch ? withSampleFile(request) : { ...request, skipOwnResults: true },
      call,
    );
    return { wanted: { submission: request, when, missed, overlap }, warnings };
  };
  return {
    add: async (asked, call) => {
      requireSubmitter(requirePeer(holder));
      const { wanted, warnings } = await checked(asked, call);
      return schedule(wanted, warnings);
    },
    edit: async ({ selector, submission: given, ...times }, call) => {
      requireSubmitter(requirePeer(holder));
      const { plan, submission, workflow } = plans().find(selector);
      if (plan.step !== undefined || (workflow !== undefined && given !== undefined))
        throw usageError(msg('schedule.cannotEditSteps'), msg('schedule.submitNewPlan'));
      if (workflow !== undefined && times.when.type === 'watch')
        throw usageError(msg('schedule.workflowCannotWatch'), msg('schedule.repeatWorkflow'));
      const { wanted, warnings } =
        workflow === undefined
          ? await checked({ ...times, submission: given ?? submission }, call)
          : { wanted: { ...times, submission, workflow }, warnings: [] };
      const edited = await plans().edit(plan.id, wanted);
      return { plan: edited, warnings: [...warnings, ...plans().timeWarnings(plan.id)] };
    },
    addWorkflow: async ({ name, steps: given, ...times }, call) => {
      requireSubmitter(requirePeer(holder));
      const steps = await answered(given);
      const [first] = steps;
      if (times.when.type === 'watch' || first === undefined)
        throw usageError(msg('schedule.workflowCannotWatch'), msg('schedule.repeatWorkflow'));
      checkStepInputs(steps);
      resolveStepDependencies(steps, (job) => {
        throw usageError(msg('schedule.workflowFollowsJob', { job }), msg('schedule.makeItAStep'));
      });
      const workflow = { name, steps };
      return schedule(
        { ...times, submission: first.submission, workflow },
        await previewSteps(preview, workflow, call, false),
      );
    },
    follow: async (given, call) => {
      requireSubmitter(requirePeer(holder));
      const request = { ...given, steps: await answered(given.steps) };
      const warnings = await previewSteps(preview, request, call, true);
      const { plans: added, going } = await plans().addWorkflow(request);
      return { plans: [...added], going, warnings };
    },
    latest: async () => ({ number: await plans().latestStep() }),
    times: async (when) => {
      const now = clock.wall();
      const times = unwrapResult(parseFutureSchedule(when, now));
      const next: WallTime[] = [];
      for (let time = times.after(now); time !== null && next.length < timesShown; time = times.after(time))
        next.push(time);
      return { next };
    },
    list: async () => {
      requirePeer(holder);
      return view();
    },
    watch: ({ signal }) => changes.watch(view, signal),
    show: async ({ selector }) => {
      const found = plans().find(selector);
      const skipped = await skippedByWatch(requirePeer(holder), found.plan, found.submission);
      return { ...found, warnings: [...skipped, ...plans().timeWarnings(found.plan.id)] };
    },
    pause: async ({ selector }) => plans().pause(selector),
    resume: async ({ selector }) => plans().resume(selector),
    now: async ({ selector }) => plans().now(selector),
    retry: async ({ selector }) => plans().retry(selector),
    answer: async ({ selector, answers }) =>
      plans().answer(plans().find(selector).plan.id, answers, requirePeer(holder).answers),
    remove: async ({ selector }) => plans().remove(selector),
  };
}

/**
 * Previews a submission and returns warnings about what would block it now; files and machines may still appear before
 * it is due. Throws errors that time cannot fix and, with `isNow`, every error except a lack of machines.
 */
async function previewWarnings(
  preview: PlansServiceOptions['preview'],
  submission: CheckedSubmission,
  call: Call,
  isNow = false,
): Promise<Text[]> {
  if (submission.stdin?.type === 'fed') throw usageError(msg('schedule.cannotReadPipe'), msg('schedule.giveStdinFile'));
  try {
    const { obstacle, warnings = [] } = await preview(submission, call);
    return [...(obstacle === undefined ? [] : [msg('schedule.wouldWait', { reason: obstacle })]), ...warnings];
  } catch (error) {
    const failure = toFailure(error);
    if (isNow && failure.code === 'already-exists') return [];
    if (isNow || failure.code === 'bad-input' || failure.code === 'not-authorised') throw error;
    return [msg('schedule.couldNotRun', { message: failure.message })];
  }
}

/** Makes a job run over the files of its watch pattern. A folder stands for the files in it. Throws `bad-input`. */
async function asWatch({
  submission,
  when,
}: Pick<NewPlan, 'submission' | 'when'>): Promise<Pick<NewPlan, 'submission' | 'when'>> {
  const { cwd, each } = submission;
  requireAbsolute(cwd);
  refuseTogether('--watch', { '--each-…': each.type !== 'once' && each.type !== 'files' });
  const isFolder = (path: string): Promise<boolean> =>
    stat(path).then(
      (found) => found.isDirectory(),
      () => false,
    );
  const text = (await isFolder(resolve(cwd, when.text)))
    ? posix.join(when.text.replace(/[*?[(]/g, '[$&]'), '*')
    : when.text;
  const root = watchRoot(cwd, text);
  if (!(await isFolder(root))) throw usageError(msg('files.noSuchFolder', { path: root }), msg('files.checkSpelling'));
  return {
    when: { ...when, text },
    submission: { ...submission, each: { type: 'files', globs: [text] }, origin: undefined },
  };
}

async function previewSteps(
  preview: PlansServiceOptions['preview'],
  request: Omit<NewWorkflow, 'overlap'>,
  call: Call,
  isNow: boolean,
): Promise<Text[]> {
  const warnings: Text[] = [];
  const workflow = { jobNames: request.steps.map((step) => jobNameOf(request.name, step)), upstream: [] };
  for (const step of request.steps) {
    const { name, submission } = step;
    const { gather: _gather, after: _after, ...alone } = submission;
    const isFirst = dependenciesOf(step).length === 0;
    // A list that an earlier step has yet to create cannot be previewed.
    const found =
      !isFirst && alone.list
        ? []
        : await previewWarnings(preview, isFirst ? { ...alone, workflow } : alone, call, isFirst && isNow);
    // Later steps would only warn about files that have not been created yet.
    if (isFirst) warnings.push(...found.map((text) => (name === '' ? text : phrase`${name}: ${text}`)));
  }
  return warnings;
}
