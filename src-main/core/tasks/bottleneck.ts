import { formatApproximateDuration } from '../../../shared/domain/approximate-duration.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import type { Attempt } from '../../../shared/domain/task.ts';
import type { Text } from '../../../shared/language/message.ts';
import { msg } from '../../../shared/language/msg.ts';
import { CostModel, rateFreshMs } from './cost-model.ts';
import { traitsOf } from './job-kinds.ts';
import { liveCount } from './job.ts';
import { describeMemoryLimits, describeMemoryWait } from './memory/describe-memory.ts';
import type { MutableJob } from './mutable-job.ts';
import { whyIneligible, type PlacementView, type Worker } from './placement.ts';

/** Nothing is said about a job or a delay that is shorter than this. */
const noticeableMs = 3_000;
/** From this share on, traffic fills a link, and a task fills its job's time. */
const fullShare = 0.9;
const mainShare = 0.5;
/** A machine that takes this many times as long as another is named as slow. */
const slowFactor = 2;
/** In a larger job one straggler hardly matters, and finding it takes long. */
const scannedTasksMax = 10_000;

export interface Bottleneck {
  /** What limits the job's speed, in one sentence. */
  readonly bottleneck?: Text | undefined;
  /** Present if the job does not race, and would be faster if it did. */
  readonly raceHint?: Text | undefined;
}

/** Explains a job's speed with the cost model that places it. `isOwnWifi` is whether the reader submitted it over Wi-Fi. */
export function findBottleneck(view: PlacementView, job: MutableJob, isOwnWifi: () => boolean): Bottleneck {
  const { spec, counts, endedAt, submittedAt } = job;
  const now = view.timeFor(job) ?? submittedAt;
  if ((endedAt ?? now) - submittedAt < noticeableMs || traitsOf(spec).isService || spec.eachMachine === true) return {};
  // The measurements describe the present, not the time of an old job.
  if (endedAt === null ? liveCount(counts) === 0 : job.state !== 'succeeded' || now - endedAt > rateFreshMs) return {};
  // The job's status says this.
  if (describeMemoryWait(view, job) !== null) return {};
  const model = new CostModel(view, job);
  const workers = view.workers.filter((worker) => whyIneligible(job, worker) === null);
  const straggler = findStraggler(job, model, workers, endedAt ?? now);
  const link = describeFullLink(view, model, workers, isOwnWifi);
  if (straggler === null) return { bottleneck: link ?? describeSlots(job, workers, endedAt ?? now) };
  const { slow, fast, gainMs } = straggler;
  const mayRace = spec.race !== true && job.attended !== true && traitsOf(spec).whyNoRace === null;
  const hint =
    endedAt === null
      ? msg('placement.raceWouldHelp', { slow, fast })
      : msg('placement.raceWouldHaveHelped', { slow, fast, duration: formatApproximateDuration(gainMs) });
  return {
    bottleneck: link ?? msg('placement.limitedByMachine', { slow, fast }),
    raceHint: mayRace ? hint : undefined,
  };
}

function describeSlots(job: MutableJob, workers: readonly Worker[], end: number): Text | undefined {
  const { spec, taskCount, where } = job;
  if (taskCount === 1 || workers.length === 0) return undefined;
  const slotsOf = (some: readonly Worker[]): number =>
    some.reduce((sum, { slots }) => sum + Math.floor(slots / spec.slots), 0);
  if (traitsOf(spec).isExclusive && (spec.atOnce ?? 1) < Math.min(taskCount, slotsOf(workers)))
    return msg('placement.limitedByOption', { option: spec.lock === null ? '--at-once' : '--lock' });
  const limits = describeMemoryLimits(job, workers);
  if (limits !== null) return msg('placement.limitedByMemory', { limits });
  const slots = slotsOf(workers.filter(({ node }) => where.has(node)));
  // Its machines have been paused or have left since.
  if (slots === 0) return undefined;
  // The log counts a set-up as part of the task that ran it.
  const longest = msg(spec.setup === undefined ? 'placement.limitedByLongestTask' : 'placement.limitedBySetupOrTask');
  // Otherwise its tasks have waited for something other than each other, such as an installation.
  if (taskCount <= slots) return hasTaskThatSpansJob(job, end, mainShare) ? longest : undefined;
  return hasTaskThatSpansJob(job, end, fullShare) ? longest : msg('placement.limitedBySlots', { slots });
}

function hasTaskThatSpansJob(
  { counts, taskCount, touched, submittedAt }: MutableJob,
  end: number,
  share: number,
): boolean {
  if (counts.waiting + counts.assigned + counts.fetching > 0 || taskCount > scannedTasksMax) return false;
  return [...touched.values()]
    .flatMap(({ attempts }) => attempts.slice(-1))
    .some(({ startedAt, endedAt }) => (endedAt ?? end) - (startedAt ?? end) >= share * (end - submittedAt));
}

/** A link limits the job if the machines behind it could process more bytes than it carries. */
function describeFullLink(
  view: PlacementView,
  model: CostModel,
  workers: readonly Worker[],
  isOwnWifi: () => boolean,
): Text | null {
  const { submitter, spec, taskCount, where } = model.job;
  const home = view.workers.find(({ node }) => node === submitter);
  const others = workers.filter((worker) => worker !== home);
  if (home === undefined || (taskCount <= home.slots && !others.some(({ node }) => where.has(node)))) return null;
  const links = others.flatMap(({ node, name, slots }) => {
    const attempts = model.attempts.filter((attempt) => attempt.node === node);
    const isWaiting = attempts.length > 0 && attempts.every(({ state }) => state !== 'running');
    const sent = model.meanInputBytes + (spec.files?.sharedBytes ?? 0) / taskCount;
    const returned = model.resultBytes(node, null);
    const { measured } = view;
    const outward = measured.rateOf(submitter, node) ?? measured.rateOf(submitter);
    const rate = sent >= returned ? outward : (measured.rateOf(node, submitter) ?? outward);
    if (rate === null || !(model.isCertain || isWaiting)) return [];
    const demand = (Math.min(taskCount, slots / spec.slots) * Math.max(sent, returned)) / model.runMs(node, null);
    return { name, demand, rate: Math.min(rate.bytesPerMs, sent >= returned ? model.sharedInputRate() : Infinity) };
  });
  const shared = Math.max(view.measured.rateOf(submitter)?.bytesPerMs ?? 0, ...links.map(({ rate }) => rate));
  const carried = links.reduce((sum, { demand, rate }) => sum + Math.min(demand, rate), 0);
  const isSharedFull = carried > fullShare * shared;
  if (isSharedFull && isOwnWifi()) return msg('placement.limitedByOwnWifi', { rate: formatRate(shared) });
  if (isSharedFull && links.length > 1)
    return msg('placement.limitedByLink', { machine: home.name, rate: formatRate(shared) });
  const full = links.find(({ demand, rate }) => demand > fullShare * rate);
  return full === undefined
    ? null
    : msg('placement.limitedByPath', { from: home.name, to: full.name, rate: formatRate(full.rate) });
}

const formatRate = (bytesPerMs: number): number =>
  bytesPerMs < 1_000 ? Number((bytesPerMs / 1_000).toPrecision(1)) : Math.round(bytesPerMs / 1_000);

/** Finds a slow machine that the job's end waits for, and an idle one that could have repeated its task by `end`. */
function findStraggler(
  job: MutableJob,
  model: CostModel,
  workers: readonly Worker[],
  end: number,
): { readonly slow: string; readonly fast: string; readonly gainMs: number } | null {
  if (job.counts.waiting > 0 || job.taskCount > scannedTasksMax || !model.isCertain) return null;
  const latest = new Map<NodeId, { readonly index: number; readonly attempt: Attempt; readonly until: number }>();
  for (const { index, attempts } of job.touched.values())
    for (const attempt of attempts) {
      const until = attempt.endedAt ?? end;
      if (until > (latest.get(attempt.node)?.until ?? -1)) latest.set(attempt.node, { index, attempt, until });
    }
  const slow = workers.find(({ node }) => latest.get(node)?.until === end);
  const last = slow && latest.get(slow.node);
  if (slow === undefined || last === undefined || last.attempt.state === 'fetching') return null;
  const msOn = ({ node }: Worker): number => model.runMs(node, last.index) + model.transferMs(node, last.index);
  const [best] = workers
    .filter((worker) => model.isProven(worker.node) && slowFactor * msOn(worker) < msOn(slow))
    .map((fast) => {
      const from = Math.max(latest.get(fast.node)?.until ?? 0, last.attempt.startedAt ?? 0);
      return { slow: slow.name, fast: fast.name, gainMs: end - from - msOn(fast) };
    })
    .sort((one, other) => other.gainMs - one.gainMs);
  return best !== undefined && best.gainMs >= noticeableMs ? best : null;
}
