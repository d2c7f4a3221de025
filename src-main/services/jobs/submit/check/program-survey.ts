/**
 * Finds out which machines lack the programs that a job uses, and which packages would supply them.
 * `job-environment.ts` then gets those packages.
 */
import { formatPackageNames, platformOf, type Platform } from '../../../../../shared/domain/environment.ts';
import type { NodeId } from '../../../../../shared/domain/ids.ts';
import { programUsesMax, type ProgramUse } from '../../../../../shared/domain/program-use.ts';
import type { JobSpec } from '../../../../../shared/domain/task.ts';
import { unmetJobRequirements } from '../../../../core/tasks/job-requirements.ts';
import { isJobAllowedOn } from '../../../../core/tasks/job.ts';
import type { EnvironmentParts } from '../../../environments/environment-parts.ts';
import { ownPlatform } from '../../../environments/package-downloader.ts';
import type { PackageRequest } from '../../../environments/package-request.ts';
import type { ProgramRegistry } from '../../../programs/program-registry.ts';
import type { OutlookDependencies } from '../../views/executable-probe.ts';
import { unsolvedEnvironment } from '../plan/package-plan.ts';
import { workerMembersOf, wouldRun } from '../plan/possible-workers.ts';
import { filesOfItem, type SubmissionPlan } from '../plan/submission-plan.ts';

export type JobEnvironmentDependencies = OutlookDependencies & EnvironmentParts;

/** Packages that a job needs, or that would let more machines run it. */
export interface PackageNeed {
  readonly title: string;
  readonly specs: readonly string[];
  readonly platforms: readonly Platform[];
  /** An estimate for one platform. */
  readonly megabytes: number;
  /** Present for the packages of `--with`. */
  readonly request?: PackageRequest;
}

export interface ProgramSurvey {
  /** The job's programs that each machine lacks. Machines that did not answer have no entry. */
  readonly missing: ReadonlyMap<NodeId, string[]>;
  readonly uses: readonly ProgramUse[];
  /** The packages for the tasks. */
  readonly forTasks: (PackageNeed & { readonly nodes: readonly NodeId[]; readonly script?: string | undefined }) | null;
  /** The packages with which this machine cuts and joins files. */
  readonly forSplit: readonly PackageNeed[];
}

export const platformOfMember = ({ replica, self }: OutlookDependencies, node: NodeId): Platform | null => {
  const attributes = replica.state().inventory.attributesOf(node);
  return node === self ? ownPlatform : attributes && platformOf(attributes);
};

export const platformsOf = (peer: OutlookDependencies, nodes: readonly NodeId[]): readonly Platform[] => [
  ...new Set(nodes.flatMap((node) => platformOfMember(peer, node) ?? [])),
];

/** Asks the machines about the programs that a job uses. Downloads nothing. Throws `bad-input`. */
export async function surveyPrograms(peer: JobEnvironmentDependencies, plan: SubmissionPlan): Promise<ProgramSurvey> {
  const { spec, job } = plan;
  const { uses: declared, download, split } = job.submission;
  const [program = ''] = spec.argv;
  const { programs } = peer;
  const installation = programs.installationOf(program);
  // `--download` implies that the job uses the command's program, unless only a substitute can be downloaded.
  const isImplied = download === true && installation !== undefined && installation.download?.substitute === undefined;
  const impliedUses = isImplied ? [program] : [];
  const named = spec.environment === undefined ? (declared ?? impliedUses) : [];
  const files = named.length > 0 || split !== undefined ? plan.items.flatMap(filesOfItem) : [];
  const paths = files.map(({ path }) => path);
  const parsed = named.slice(0, programUsesMax).map(programs.parseUse);
  const uses = await Promise.all(parsed.map((use) => programs.completeUse(use, files)));
  const forSplit = split === undefined ? [] : await splitTools(peer, paths, split);
  if (job.packages !== null)
    return { missing: new Map(), uses, forSplit, forTasks: requestedPackages(peer, spec, job.packages) };
  // With its own PATH or a set-up, a job may bring the programs itself.
  if (uses.length === 0 || spec.env['PATH'] !== undefined || spec.setup !== undefined)
    return { missing: new Map(), uses, forSplit, forTasks: null };

  const workers = peer.jobs.view.workers().filter((worker) => wouldRun(peer, spec, worker));
  const missing = await peer.programQueries.askMissing(
    uses,
    workers.map(({ node }) => node),
  );
  const downloads = uses.map((use) => programs.installationOf(use.program)?.download);
  const specs = [...new Set(downloads.flatMap((source) => source?.packages ?? []))];
  const installing = { ...spec, environment: unsolvedEnvironment(specs) };
  const lacksPrograms = (node: NodeId): boolean => (missing.get(node)?.length ?? 0) > 0;
  const nodes = workers
    .filter((worker) => lacksPrograms(worker.node) && wouldRun(peer, installing, worker))
    .map(({ node }) => node);
  const script = installation?.download?.substitute?.script;
  // A substitute's results differ in detail from the real program's, so it is not used if any machine has the real one.
  const isMixed = script !== undefined && [...missing.values()].some(({ length }) => length === 0);
  if (nodes.length === 0 || downloads.includes(undefined) || isMixed)
    return { missing, uses, forSplit, forTasks: null };
  const needs = uses.map((use) => needOf(programs, use.program, platformsOf(peer, nodes)));
  const forTasks = {
    specs,
    nodes,
    script,
    platforms: platformsOf(peer, nodes),
    title: [...new Set(needs.map(({ title }) => title))].join(', '),
    megabytes: needs.reduce((sum, { megabytes }) => sum + megabytes, 0),
  };
  return { missing, uses, forSplit, forTasks };
}

function needOf(programs: ProgramRegistry, program: string, platforms: readonly Platform[]): PackageNeed {
  const { title = program, download } = programs.installationOf(program) ?? {};
  return {
    title: download?.substitute?.title ?? title,
    specs: download?.packages ?? [],
    megabytes: download?.megabytes ?? 0,
    platforms,
  };
}

/** The packages of `--with`. Offline machines get a build too, since they may return while the job runs. */
function requestedPackages(
  peer: OutlookDependencies,
  spec: JobSpec,
  request: PackageRequest,
): ProgramSurvey['forTasks'] {
  const { specs } = request;
  // Machines of unlisted platforms are left out later, with a notice.
  const anywhere = { ...spec, environment: unsolvedEnvironment(specs) };
  const online = new Map(peer.jobs.view.workers().map((worker) => [worker.node, worker]));
  const allowed = workerMembersOf(peer).filter(
    (node) =>
      isJobAllowedOn(spec, node) &&
      unmetJobRequirements(spec, peer.replica.state().inventory.attributesOf(node)).length === 0,
  );
  const willing = allowed.filter((node) => {
    const worker = online.get(node);
    return worker === undefined || worker.slots === 0 || wouldRun(peer, anywhere, worker);
  });
  let nodes = willing.length > 0 ? willing : allowed;
  if (nodes.length === 0) nodes = [peer.self];
  return { title: formatPackageNames(specs), specs, request, nodes, platforms: platformsOf(peer, nodes), megabytes: 0 };
}

/** The programs that this machine lacks for cutting and joining these files. */
async function splitTools(
  peer: JobEnvironmentDependencies,
  paths: readonly string[],
  split: string,
): Promise<PackageNeed[]> {
  const tools = peer.programs.all.filter(({ format }) =>
    paths.some((path) => (split === 'auto' ? format?.isWorthSplitting?.(path) : format?.matches(path))),
  );
  const uses = tools.map(({ name }) => ({ program: name, features: [] }));
  const missing = (await peer.programQueries.askMissing(uses, [peer.self])).get(peer.self) ?? [];
  return missing.map((program) => needOf(peer.programs, program, ownPlatform === null ? [] : [ownPlatform]));
}
