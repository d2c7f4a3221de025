import type { SkeinServices } from '../../../api/services.ts';
import type { CheckedSubmission } from '../../../../shared/contract/tasks.ts';
import { returnsFiles } from '../../../../shared/domain/created-files.ts';
import { FailureError, fail, type FailureCode, valueOf } from '../../../../shared/domain/failure.ts';
import { eitherLevel, hasAlternatives } from '../../../../shared/domain/needs.ts';
import type { ContentHash, NodeId } from '../../../../shared/domain/ids.ts';
import { inputLevel, longJobsLevel, longResultsLevel, namesLevel } from '../../../core/levels/feature-levels.ts';
import { pieceBytes, tasksPerJobMax } from '../../../core/machine/limits.ts';
import { tooEarlyFor } from '../../../core/node/level-gate.ts';
import { commandTable } from '../../../core/state-machine/command-table.ts';
import { notAllowed } from '../../../core/state-machine/rights.ts';
import { isLong } from '../../../core/tasks/long-jobs.ts';
import { unfinishedWarning } from '../../../file-writers.ts';
import type { StagingOptions } from '../../../ports/content-store.ts';
import type { MembershipSet } from '../../../swarm/membership-set.ts';
import type { Signer } from '../../../swarm/signature.ts';
import { levelViewOf } from '../../common/level-view.ts';
import { memberNamed } from '../../common/names.ts';
import type { PlaceholderValues } from '../../common/placeholders.ts';
import type { ContentExchange } from '../../files/content-exchange.ts';
import type { JobUploads } from '../../files/job-uploads.ts';
import { filesOf } from '../../files/staged-entries.ts';
import { itemOf } from '../../files/long-list.ts';
import {
  longFolder,
  longOutputsCollide,
  outputsCollide,
  patternsForAll,
  taskFolders,
} from '../../files/task-folders.ts';
import type { ResultMessages } from '../result-messages.ts';
import type { ProposeOptions } from '../../log/replica.ts';
import { withMessages, type ClaimedMessages, type ClaimedMessagesDependencies } from './claimed-messages.ts';
import { withCreatedFiles } from './created-files.ts';
import { withCurrentInputs, withCurrentList } from './current-inputs.ts';
import { withoutDone } from './done-before.ts';
import { forEachMachine, withAll, withTheirMachines, type EachMachineDependencies } from './each-machine.ts';
import { withoutEarlierResults } from './earlier-results.ts';
import { filesOfJob } from './files-of-job.ts';
import { checkFirst, firstAlone } from './first-only.ts';
import { following } from './following.ts';
import { signJob } from '../job-signature.ts';
import { outlookOf, outlookWarnings, passedOver, type ProgramQuestions } from '../program-questions.ts';
import { gatheredFiles } from './gathered.ts';
import { withList } from './listed.ts';
import { checkOlderWorkers } from './older-workers.ts';
import type { Readings } from './readings.ts';
import type { ResultsPeer } from './recorded-results.ts';
import { withResults } from './results-placeholder.ts';
import { checkAssigner, planSubmission, storePlan, valuesOfItem, type SubmissionPlan } from './submission.ts';
import { upstreamOf } from './upstream.ts';
import { withPolicy } from './usual-policy.ts';

const warningsShown = 20;
const valuesOfLong = 20;
/** Failures after which a proposal may yet be chosen. */
const mayStillHappen: ReadonlySet<FailureCode> = new Set([
  'unknown-outcome',
  'no-coordinator',
  'timed-out',
  'cancelled',
]);

/** How a submission is watched and waited for. */
export interface SubmitOptions extends ProposeOptions {
  readonly signal: AbortSignal;
  readonly readings: Readings;
  /** Told on the way to the log, when only its answer is missing. The job is not asked for before it resolves. */
  readonly recorded?: (manifest: ContentHash) => Promise<void>;
}

export interface SubmitDependencies extends SubmissionPlanDependencies, ClaimedMessagesDependencies {
  readonly signer: Signer;
  readonly programs: ProgramQuestions;
  readonly exchange: ContentExchange;
  readonly resultMessages: ResultMessages;
}

/** Submits a job with the files as they are now. Throws a FailureError. */
export async function submitJob(
  peer: SubmitDependencies,
  asked: CheckedSubmission,
  options: SubmitOptions,
): ReturnType<SkeinServices['tasks']['submit']> {
  const input = await withList(await withCurrentList(peer, asked));
  checkAssigner(input);
  checkFirst(input);
  return withMessages(peer, input, options.signal, (messages) => submit(peer, input, messages, options));
}

/** Before any file is read: throws `not-authorised` for machines that were admitted to look on. */
export function requireSubmitter(peer: { readonly self: NodeId; readonly membership: MembershipSet }): void {
  const role = peer.membership.member(peer.self)?.role;
  const failure = role === undefined ? null : notAllowed(role, commandTable['job-submitted'].right);
  if (failure !== null) throw new FailureError(failure);
}

/** The submitter may be off when others need the files. */
async function tellOfInputs({ manifests, exchange }: SubmitDependencies, manifest: ContentHash): Promise<void> {
  const list = await manifests.read(manifest).catch(() => null);
  const files = filesOf([...(list?.shared ?? []), ...(list?.items ?? []).flatMap(({ inputs }) => inputs)]);
  for (const { hash, bytes } of files) if (bytes > pieceBytes) exchange.holders.tell(hash);
}

async function submit(
  peer: SubmitDependencies,
  { stdin, ticket, ...input }: CheckedSubmission,
  messages: ClaimedMessages | null,
  { signal, timeoutMs, readings, recorded }: SubmitOptions,
): ReturnType<SkeinServices['tasks']['submit']> {
  requireSubmitter(peer);
  const hasInput = stdin !== undefined && peer.replica.state().levels.level >= inputLevel;
  const submission = hasInput ? { ...input, stdin } : input;
  const plan = await planFor(peer, submission, messages);
  const asking = outlookOf(peer, plan.spec, valuesOf(plan)[0], plan.isFollowed);
  const restless: string[] = [];
  // Whoever asks for it again says anew what is to be left out.
  const { isFollowed: _isFollowed, newOnly: _newOnly, ...asked } = input;
  const manifest = await readings.follow(ticket, plan.inputBytes, (progress) =>
    record(peer, plan, asked, { signal, progress, restless: (path) => restless.push(path) }),
  );
  const outlook = await asking;
  const lacking = passedOver(peer, outlook);
  const spec = { ...plan.spec, ...(await filesOfJob(peer, plan.spec, manifest, input.gather)) };
  const job = { submitter: peer.self, spec, taskCount: plan.taskCount, manifest, lacking };
  if (plan.resultsTo !== undefined) peer.resultMessages.expect(manifest);
  await recorded?.(manifest);
  const signature = signJob(peer.signer, peer.membership.swarm, job);
  const attended = plan.isFollowed || undefined;
  const proposed = await peer.jobs.submit(
    { type: 'job-submitted', ...job, signature, attended },
    { signal, ...(timeoutMs === undefined ? {} : { timeoutMs }) },
  );
  // Its files may go: on a full disk they would be in the way of whatever makes room.
  if (!proposed.ok && !mayStillHappen.has(proposed.failure.code)) await peer.submissions.forget(manifest);
  const answer = valueOf(proposed);
  if (answer.type !== 'job-accepted')
    throw new FailureError(fail('internal', 'The log gave the job no number.').failure);
  const { taskCount, inputBytes } = plan;
  if (plan.spec.private !== true && inputBytes > pieceBytes) void tellOfInputs(peer, manifest);
  return {
    job: answer.job,
    taskCount,
    inputBytes,
    stdin: hasInput,
    warnings: [
      ...warningsOf(plan),
      ...outlookWarnings(peer, outlook),
      ...restless.slice(0, warningsShown).map(unfinishedWarning),
    ],
  };
}

export interface SubmissionPlanDependencies extends ResultsPeer, EachMachineDependencies {
  readonly jobUploads: JobUploads;
}

/** The plan of a submission that the whole swarm can carry out. */
export async function planFor(
  peer: SubmissionPlanDependencies,
  asked: CheckedSubmission,
  messages: ClaimedMessages | null,
): Promise<SubmissionPlan> {
  const typed = await peer.jobUploads.settled(asked);
  const upstream = await upstreamOf(peer, typed);
  const results = await gatheredFiles(peer, upstream);
  const submission = withPolicy(
    peer,
    withAll(peer, results.length === 0 ? typed : { ...typed, argv: withResults(typed, results) }),
  );
  const whole = await planSubmission(
    submission,
    peer.store.looks,
    (text) => memberNamed(peer.membership, text),
    messages,
    results,
  );
  const { level } = peer.replica.state().levels;
  const selected = await withCreatedFiles(whole, submission, level);
  const current = await withCurrentInputs(peer, submission, selected, { upstream, gathered: results });
  const all = forEachMachine(peer, submission, await withoutEarlierResults(peer, current));
  const wanted =
    submission.newOnly === true
      ? withTheirMachines(await withoutDone(peer, { ...all, isPerTask: collides(all) }))
      : all;
  const few = submission.firstOnly === true ? firstAlone(peer, wanted) : wanted;
  const plan = following(peer, submission, few);
  if (plan.long !== undefined) requireLevel(peer, `A job of more than ${tasksPerJobMax} tasks`, longJobsLevel);
  if (plan.long !== undefined && returnsFiles(plan.spec))
    requireLevel(peer, `A job of more than ${tasksPerJobMax} tasks with results`, longResultsLevel);
  if (plan.long?.type === 'some') requireLevel(peer, 'To leave out some of so many elements', longResultsLevel);
  if (hasAlternatives(plan.spec.needs ?? [])) requireLevel(peer, 'A need with alternatives', eitherLevel);
  if (plan.items.some((item) => item.named !== undefined))
    requireLevel(
      peer,
      submission.each.type === 'rows' ? 'A job over rows' : 'A job with {dir}, {noext} or the like',
      namesLevel,
    );
  checkOlderWorkers(plan, levelViewOf(peer));
  return plan;
}

/** Throws a FailureError that names the machines whose update is missing. */
function requireLevel(peer: SubmissionPlanDependencies, what: string, level: number): void {
  const failure = tooEarlyFor(what, level, levelViewOf(peer));
  if (failure !== null) throw new FailureError(failure);
}

/** Those of a job, from which on it matters what is written for each. */
const manyTasks = 50;

/** Stores what the job needs, and notes on disk that it does. Answers the manifest. */
async function record(
  peer: SubmitDependencies,
  plan: SubmissionPlan,
  asked: CheckedSubmission,
  options: Pick<StagingOptions, 'signal' | 'progress' | 'restless'>,
): Promise<ContentHash> {
  const hold = peer.store.hold();
  try {
    const { level } = peer.replica.state().levels;
    const manifest = await storePlan(plan, peer, { ...options, hold, level, submitter: peer.self });
    const { sharedIn } = (await peer.manifests.read(manifest)) ?? {};
    const { folder, overwrite, resultsTo } = plan;
    await Promise.all([
      peer.submissions.write(manifest, {
        folder,
        perTask: collides(plan),
        named: true,
        overwrite,
        submittedAt: Date.now(),
        umask: asked.umask,
        resultsTo,
        sharedIn,
        listsResults: isLong(plan),
        listsFew: plan.taskCount >= manyTasks && level >= longResultsLevel,
      }),
      peer.submissions.writeAsked(manifest, { ...asked, reused: plan.reused }),
    ]);
    return manifest;
  } finally {
    hold.release();
  }
}

export function warningsOf(plan: SubmissionPlan): string[] {
  const { remarks } = plan;
  const more = remarks.length - warningsShown;
  const warnings = [...remarks.slice(0, warningsShown), ...(more > 0 ? [`And ${more} more like these.`] : [])];
  if (!collides(plan)) return warnings;
  const names = plan.long === undefined ? taskFolders(valuesOf(plan)) : valuesOf(plan).map(longFolder);
  const folders = names.slice(0, 3).join(', ');
  const forAll = patternsForAll(plan.spec.outputs, valuesOf(plan))?.join(' ');
  return [
    ...warnings,
    `Tasks may bring back files of the same names: each gets a folder in ${plan.folder}, such as ${folders}.`,
    ...(forAll === undefined ? [] : [`If their names differ, ask for “${forAll}”: then all lie in one folder.`]),
  ];
}

/** What the placeholders of its tasks stand for; of a long job those of the first tasks. */
export const valuesOf = (plan: SubmissionPlan): readonly PlaceholderValues[] =>
  plan.long === undefined
    ? plan.items.map(valuesOfItem)
    : Array.from({ length: valuesOfLong }, (_, at) => itemOf({ items: [], long: plan.long }, at)).filter(
        (item) => item !== undefined,
      );

const collides = (plan: SubmissionPlan): boolean =>
  plan.isPerTask ??
  (plan.long === undefined
    ? outputsCollide(plan.spec.outputs, valuesOf(plan))
    : longOutputsCollide(plan.spec.outputs, plan.long));
