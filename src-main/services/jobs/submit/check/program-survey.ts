/** Finds out which packages a job needs, and for which machines. */
import type { CheckedSubmission } from '../../../../../shared/contract/submission.ts';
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
export interface Need {
  readonly title: string;
  readonly specs: readonly string[];
  readonly platforms: readonly Platform[];
  /** An estimate for one platform. */
  readonly megabytes: number;
  /** Present for the packages of `--with`. */
  readonly request?: PackageRequest;
}

export interface ProgramSurvey {
  /** What the machines lack of the programs that the job uses. Those that did not answer are left out. */
  readonly missing: ReadonlyMap<NodeId, string[]>;
  readonly uses: readonly ProgramUse[];
  /** The packages for the tasks. */
  readonly forTasks: (Need & { readonly nodes: readonly NodeId[]; readonly script?: string | undefined }) | null;
  /** The packages with which this machine cuts and joins files. */
  readonly forSplit: readonly Need[];
}

export const platformOfMember = ({ replica, self }: OutlookDependencies, node: NodeId): Platform | null => {
  const attributes = replica.state().inventory.attributesOf(node);
  return node === self ? ownPlatform : attributes && platformOf(attributes);
};

export const platformsOf = (peer: OutlookDependencies, nodes: readonly NodeId[]): readonly Platform[] => [
  ...new Set(nodes.flatMap((node) => platformOfMember(peer, node) ?? [])),
];

/** Asks the machines about the programs that a job uses. Downloads nothing. Throws `bad-input`. */
export async function surveyPrograms(
  peer: JobEnvironmentDependencies,
  plan: SubmissionPlan,
  { uses: declared, download, split }: CheckedSubmission,
): Promise<ProgramSurvey> {
  const { spec } = plan;
  const [program = ''] = spec.argv;
  const { programs } = peer;
  const own = programs.installationOf(program);
  const implied = download === true && own !== undefined && own.download?.substitute === undefined;
  const named = spec.environment === undefined ? (declared ?? (implied ? [program] : [])) : [];
  const files = named.length > 0 || split !== undefined ? plan.items.flatMap(filesOfItem) : [];
  const paths = files.map(({ path }) => path);
  const parsed = named.slice(0, programUsesMax).map(programs.parseUse);
  const uses = await Promise.all(parsed.map((use) => programs.completeUse(use, files)));
  const isSupported = peer.replica.state().levels.can.packages;
  const forSplit = split === undefined || !isSupported ? [] : await splitTools(peer, paths, split);
  if (plan.packages !== undefined)
    return { missing: new Map(), uses, forSplit, forTasks: requestedPackages(peer, spec, plan.packages) };
  // With its own PATH or a set-up, a job may bring the programs itself.
  if (uses.length === 0 || spec.env['PATH'] !== undefined || spec.setup !== undefined)
    return { missing: new Map(), uses, forSplit, forTasks: null };

  const workers = peer.jobs.view.workers().filter((worker) => wouldRun(peer, spec, worker));
  const missing = await peer.programQueries.askMissing(
    uses,
    workers.map(({ node }) => node),
  );
  const downloads = uses.map((use) => programs.installationOf(use.program)?.download);
  const specs = [...new Set(downloads.flatMap((each) => each?.packages ?? []))];
  const installing = { ...spec, environment: unsolvedEnvironment(specs) };
  const nodes = workers.flatMap((worker) =>
    missing.get(worker.node)?.length && wouldRun(peer, installing, worker) ? worker.node : [],
  );
  const script = own?.download?.substitute?.script;
  // A substitute's results differ in detail, so it never works beside the real program.
  const isMixed = script !== undefined && [...missing.values()].some(({ length }) => length === 0);
  if (!isSupported || nodes.length === 0 || downloads.includes(undefined) || isMixed)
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

function needOf(programs: ProgramRegistry, program: string, platforms: readonly Platform[]): Need {
  const { title = program, download } = programs.installationOf(program) ?? {};
  return {
    title: download?.substitute?.title ?? title,
    specs: download?.packages ?? [],
    megabytes: download?.megabytes ?? 0,
    platforms,
  };
}

/** A machine that sleeps gets a build too, since it may wake up while the job runs. */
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
  const nodes = [willing, allowed].find(({ length }) => length > 0) ?? [peer.self];
  return { title: formatPackageNames(specs), specs, request, nodes, platforms: platformsOf(peer, nodes), megabytes: 0 };
}

async function splitTools(peer: JobEnvironmentDependencies, paths: readonly string[], split: string): Promise<Need[]> {
  const tools = peer.programs.all.filter(({ format }) =>
    paths.some((path) => (split === 'auto' ? format?.isWorthSplitting?.(path) : format?.matches(path))),
  );
  const uses = tools.map(({ name }) => ({ program: name, features: [] }));
  const missing = (await peer.programQueries.askMissing(uses, [peer.self])).get(peer.self) ?? [];
  return missing.map((program) => needOf(peer.programs, program, ownPlatform === null ? [] : [ownPlatform]));
}
