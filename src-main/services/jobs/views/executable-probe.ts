/** Finds out which workers have a job's executables before any task has tried them, for previews, warnings and placement. */
import { awaitsConsent } from '../../../../shared/domain/accept-limits.ts';
import type { Surroundings } from '../../../../shared/contract/submission.ts';
import type { NodeId } from '../../../../shared/domain/ids.ts';
import { executableRequirements } from '../../../../shared/domain/job-requirements.ts';
import type { JobSpec } from '../../../../shared/domain/task.ts';
import { phrase, type Text } from '../../../../shared/language/message.ts';
import { msg } from '../../../../shared/language/msg.ts';
import type { Job } from '../../../core/tasks/job.ts';
import { describeExecutableAvailability } from '../../../core/tasks/missing-executable.ts';
import { hasCapacityFor, whyIneligible, type Worker } from '../../../core/tasks/placement.ts';
import type { MembershipSet } from '../../../swarm/membership-set.ts';
import type { PlaceholderValues } from '../../common/placeholders.ts';
import type { ProgramQueries } from '../../programs/program-queries.ts';
import type { Replica } from '../../replica/replica.ts';
import type { JobManager } from '../assign/job-manager.ts';
import { canBeFetched, describeOwnPrograms } from '../variables/own-programs.ts';
import { workersOf } from './jobs-view.ts';
import { probeRequiredExecutables } from '../run/prepare/required-executables.ts';
import { findUnmetRequirements } from './unmet-requirements.ts';
import { namesInstalledExecutable } from '../run/attempt/executable-name.ts';
import { requiredExecutables } from '../../../core/tasks/job-requirements.ts';

/** A job that is not in the log yet, with the machines known to have or lack its executable. */
export type PlacementOutlook = Pick<Job, 'spec' | 'submitter' | 'rejectedBy' | 'lacking' | 'where'>;

export interface OutlookDependencies {
  readonly self: NodeId;
  readonly membership: MembershipSet;
  readonly replica: Replica;
  readonly jobs: JobManager;
  readonly programQueries: ProgramQueries;
}

/**
 * Probes which workers have the executables that a job needs. `sample` holds the placeholder values of one of its tasks.
 * With `isUrgent`, no other machine is asked if this one has them. `missing` lists the programs that an earlier check found
 * to be missing or unsuitable on each machine.
 */
export async function probePlacementOutlook(
  peer: OutlookDependencies,
  spec: JobSpec,
  sample: PlaceholderValues | undefined,
  {
    isUrgent = false,
    missing = new Map(),
    ownPrograms = {},
    hasView = false,
  }: {
    readonly isUrgent?: boolean;
    readonly missing?: ReadonlyMap<NodeId, string[]>;
    readonly ownPrograms?: Surroundings['ownPrograms'];
    readonly hasView?: boolean;
  } = {},
): Promise<PlacementOutlook> {
  const lacking = new Set<NodeId>();
  const where = new Set<NodeId>();
  const job = { spec, submitter: peer.self, rejectedBy: new Map<NodeId, string>(), lacking, where };
  if (spec.environment !== undefined) return job;
  for (const [node, { length }] of missing) if (length > 0) lacking.add(node);

  // A job with its own PATH or Python environment may find other executables than a probe would.
  const canProbe = (spec.env['PATH'] ?? spec.env['VIRTUAL_ENV']) === undefined;
  const [program = ''] = spec.argv;
  const runsInstalled = sample !== undefined && spec.setup === undefined && namesInstalledExecutable(spec.argv, sample);
  const [own] =
    (await describeOwnPrograms(Object.fromEntries(Object.entries(ownPrograms).filter(([name]) => name === program)))) ??
    [];
  const isFetched = hasView && own !== undefined && canBeFetched(own);
  const ofCommand = runsInstalled && !isFetched ? [{ type: 'program', program, wanted: null } as const] : [];
  const needed = [...ofCommand, ...executableRequirements(spec.needs ?? [])];
  if (!canProbe || needed.length === 0) return job;

  if (isUrgent && lacking.size === 0) {
    const localAnswer = await probeRequiredExecutables(peer.programQueries, needed, [peer.self]);
    if (localAnswer.get(peer.self) === true) return job;
  }

  // No owner should be asked to approve a program that their machine does not have.
  const eligible = workersOf(peer).filter((worker) => {
    const why = whyIneligible(job, worker);
    return why === null || awaitsConsent(why);
  });
  const answers = await probeRequiredExecutables(
    peer.programQueries,
    needed,
    eligible.map(({ node }) => node),
  );
  for (const [node, hasAll] of answers) {
    // The node's own PATH may lack the folder, but its tasks get it.
    if (hasAll || (node === peer.self && own !== undefined && (spec.needs ?? []).length === 0)) where.add(node);
    else lacking.add(node);
  }
  return job;
}

/** For each machine that cannot run the job's executables, those that it lacks or has in the wrong version. */
export async function missingExecutables(
  peer: OutlookDependencies,
  { spec, lacking }: PlacementOutlook,
): Promise<ReadonlyMap<NodeId, string[]>> {
  const required = requiredExecutables(spec);
  const answers = await Promise.all(
    required.map((text) => probeRequiredExecutables(peer.programQueries, executableRequirements([text]), [...lacking])),
  );
  const missingOn = (node: NodeId): string[] => required.filter((_, at) => answers[at]?.get(node) !== true);
  return new Map([...lacking].map((node) => [node, missingOn(node)]));
}

/**
 * Warnings for the submitter: that the job will wait or can never run, or where its executable is. Empty if no machine
 * is known to be unsuitable.
 */
export function outlookWarnings(peer: OutlookDependencies, job: PlacementOutlook): readonly Text[] {
  const unmet = findUnmetRequirements(peer, job);
  if (unmet !== null)
    return [phrase`${unmet.isHopeless ? msg('status.cannotRun') : msg('status.waits')}: ${unmet.reason}.`];
  const availability = describeExecutableAvailability(job, workersOf(peer));
  return availability === '' ? [] : [msg('placement.jobStatus', { state: availability })];
}

/** Says how the user's own program at `path` can travel, if no worker has it. */
export const ownProgramHint = ({ lacking, where }: PlacementOutlook, path: string | undefined): readonly Text[] =>
  path !== undefined && lacking.size > 0 && where.size === 0 ? [msg('submit.typeProgramPath', { path })] : [];

/**
 * The machines that the job should skip because they lack its executable. If no machine has it, one is left in (a free
 * one that needs no approval, if possible) to report the failure. With `eachMachine` none is skipped, since each reports for itself.
 */
export function machinesToSkip(peer: OutlookDependencies, job: PlacementOutlook): readonly NodeId[] | undefined {
  if (job.spec.eachMachine === true) return undefined;
  const workers = workersOf(peer);
  const lacking = workers.filter(({ node }) => job.lacking.has(node));
  const hasNoEligibleWorker = !workers.some((worker) => whyIneligible(job, worker) === null);
  const isFree = (worker: Worker): boolean =>
    hasCapacityFor(job, worker, peer.replica.state().tasks.takenOn(worker.node));
  const withoutApproval = lacking.filter(
    (worker) => !awaitsConsent(whyIneligible({ ...job, lacking: new Set() }, worker)),
  );
  const reporter = hasNoEligibleWorker ? (withoutApproval.find(isFree) ?? withoutApproval[0] ?? lacking[0]) : undefined;
  const nodes = lacking.map(({ node }) => node).filter((node) => node !== reporter?.node);
  return nodes.length === 0 ? undefined : nodes;
}
