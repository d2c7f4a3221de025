import type { PlansView } from '../../../shared/contract/plans.ts';
import type { CheckedSubmission } from '../../../shared/contract/tasks.ts';
import { FailureError, fail, failureIn, valueOf } from '../../../shared/domain/failure.ts';
import type { WallTime, NodeId } from '../../../shared/domain/ids.ts';
import type { Call, SkeinServices } from '../../api/services.ts';
import type { Clock } from '../../ports/clock.ts';
import type { MembershipSet } from '../../swarm/membership-set.ts';
import type { Changes } from '../common/live-view.ts';
import { requirePeer, type PeerHolder } from '../common/peer-holder.ts';
import { requireSubmitter } from '../jobs/submit/submit-job.ts';
import { similarScheduleWarnings } from './duplicates.ts';
import { jobNameOf } from './new-steps.ts';
import type { Plans } from './plans.ts';
import { timesToCome } from './times.ts';

const timesShown = 3;

export interface PlansServiceOptions {
  readonly clock: Clock;
  readonly preview: SkeinServices['tasks']['preview'];
}

export interface PlansDependencies {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly plans: Plans;
}

/** Jobs that this machine submits when their time comes. */
export function createPlansService(
  holder: PeerHolder<PlansDependencies>,
  changes: Changes,
  { clock, preview }: PlansServiceOptions,
): SkeinServices['plans'] {
  const view = () => ({
    sequence: changes.sequence,
    // This machine's own truth: no coordinator is asked for it.
    provenance: { consistency: 'local' as const, ageMs: 0, slot: 0 },
    view: { plans: [...(holder.current?.plans.list() ?? [])] } satisfies PlansView,
  });
  const plans = () => requirePeer(holder).plans;
  return {
    add: async ({ submission, when, missed, overlap }, call) => {
      requireSubmitter(requirePeer(holder));
      valueOf(timesToCome(when, clock.wall()));
      const { ticket: _ticket, isFollowed: _isFollowed, ...asked } = submission;
      const warnings = await hindrances(preview, { ...asked, skipOwnResults: true }, call);
      const { plan, existing } = await plans().add({ submission: asked, when, missed, overlap });
      if (existing)
        return { plan, existing, warnings: [`This is already plan ${plan.id}; nothing was added.`, ...warnings] };
      return { plan, warnings: [...similarScheduleWarnings(plan, plans().list()), ...warnings] };
    },
    follow: async (asked, call) => {
      requireSubmitter(requirePeer(holder));
      const warnings: string[] = [];
      const workflow = { jobNames: asked.steps.map((step) => jobNameOf(asked.name, step)), upstream: [] };
      for (const { name, submission, after } of asked.steps) {
        const { gather = [], ...alone } = submission;
        const isFirst = after.length === 0 && gather.length === 0;
        // A list that is not made yet says nothing of its elements.
        const found =
          !isFirst && alone.list
            ? []
            : await hindrances(preview, isFirst ? { ...alone, workflow } : alone, call, isFirst);
        // The others miss files that are not made yet.
        if (isFirst) warnings.push(...found.map((text) => (name === '' ? text : `${name}: ${text}`)));
      }
      const { plans: made, going } = await plans().follow(asked);
      return { plans: [...made], going, warnings };
    },
    times: async (when) => {
      const now = clock.wall();
      const times = valueOf(timesToCome(when, now));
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
    show: async ({ selector }) => plans().find(selector),
    pause: async ({ selector }) => plans().pause(selector),
    resume: async ({ selector }) => plans().resume(selector),
    now: async ({ selector }) => plans().now(selector),
    remove: async ({ selector }) => plans().remove(selector),
  };
}

/**
 * What would be in its way if it ran now, in sentences: files may come until then, and machines. Throws what will never be right, and
 * all but the lack of machines where it is to run now.
 */
async function hindrances(
  preview: PlansServiceOptions['preview'],
  submission: CheckedSubmission,
  call: Call,
  isNow = false,
): Promise<string[]> {
  if (submission.stdin?.type === 'fed')
    throw new FailureError(
      fail('bad-input', 'Nobody feeds a job that runs later.', 'Give its standard input as a file.').failure,
    );
  try {
    const { obstacle, warnings = [] } = await preview(submission, call);
    return [...(obstacle === undefined ? [] : [`Now it would wait: ${obstacle}.`]), ...warnings];
  } catch (error) {
    const failure = failureIn(error);
    if (isNow && failure.code === 'already-exists') return [];
    if (isNow || failure.code === 'bad-input' || failure.code === 'not-authorised') throw error;
    return [`Now it could not run: ${failure.message}`];
  }
}
