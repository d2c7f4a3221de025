/**
 * Provides the packages that `program-survey.ts` has found a job to need: solves and downloads them, and adds them to
 * the plan. For a preview, it only reports what would be downloaded.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { DownloadOffer } from '../../../../../shared/contract/tasks.ts';
import {
  platformNames,
  platforms as allPlatforms,
  type Build,
  type Pin,
  type Platform,
  type StoredBuild,
} from '../../../../../shared/domain/environment.ts';
import { FailureError, fallbackOnFailure, usageError, toResult } from '../../../../../shared/domain/failure.ts';
import { formatNameList } from '../../../../../shared/domain/format-name-list.ts';
import type { NodeId } from '../../../../../shared/domain/ids.ts';
import { formatProgramUse } from '../../../../../shared/domain/program-use.ts';
import type { JobSpec } from '../../../../../shared/domain/task.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import { requests } from '../../../../formats/requests.ts';
import type { BlobPin } from '../../../../ports/content-store.ts';
import { nodeRef } from '../../../common/name-resolution.ts';
import { idOfBuild } from '../../../environments/environments.ts';
import { installerFiles } from '../../../environments/micromamba-release.ts';
import { totalBytes } from '../../../environments/package-downloader.ts';
import type { SolveOptions, PackageLock } from '../../../environments/package-exchange.ts';
import { inexactPackages } from '../../../environments/package-specs.ts';
import { scriptsFolderOf } from '../../../programs/scripts-folder.ts';
import { unsolvedEnvironment } from '../plan/package-plan.ts';
import { workerMembersOf } from '../plan/possible-workers.ts';
import type { SubmissionPlan } from '../plan/submission-plan.ts';
import {
  platformOfMember,
  platformsOf,
  type JobEnvironmentDependencies,
  type PackageNeed,
  type ProgramSurvey,
} from './program-survey.ts';

/** The builds, if their packages are on this machine already. */
async function storedBuilds(
  peer: JobEnvironmentDependencies,
  need: PackageNeed,
  hold?: BlobPin,
): Promise<Build[] | null> {
  const builds = peer.packages
    .lockedBuilds(need.specs, need.platforms)
    ?.filter(({ platform }) => need.platforms.includes(platform));
  if (builds === undefined) return null;
  const packages = builds.flatMap((build) => build.packages);
  const stored = await peer.packages.stored(packages, hold);
  return stored && builds.length > 0 ? builds : null;
}

/** What a submission would run with if it downloads nothing, and the download that the user may be asked about. */
export async function previewEnvironment(
  peer: JobEnvironmentDependencies,
  { spec, job }: SubmissionPlan,
  { missing, forTasks, forSplit }: ProgramSurvey,
): Promise<{ readonly spec: JobSpec; readonly offer?: DownloadOffer }> {
  if (spec.environment !== undefined) return { spec };
  const { download, split } = job.submission;
  const suitable = suitableNodes(missing);
  if (forTasks !== null) {
    const platforms =
      download === true ? allPlatforms : (await storedBuilds(peer, forTasks))?.map(({ platform }) => platform);
    if (platforms !== undefined) {
      const environment = { ...unsolvedEnvironment(forTasks.specs), platforms, ownProgramsOn: suitable };
      return { spec: { ...spec, environment } };
    }
  }

  // Offer the tasks' packages, or else the program with which this machine would cut the files.
  let need: PackageNeed | null = forTasks;
  const splitTool = download === true || split === 'auto' ? undefined : forSplit[0];
  if (need === null && splitTool !== undefined && (await storedBuilds(peer, splitTool)) === null) need = splitTool;
  if (need === null) return { spec };
  const offer = {
    name: need.title,
    bytes: need.megabytes * need.platforms.length * 1_000_000,
    machines: (forTasks?.nodes ?? [peer.self]).map((node) => nodeRef(peer.membership, node)),
    isRequired: forTasks === null || suitable.length === 0,
  };
  return { spec, offer };
}

/** The machines that already have all of the job's programs. */
const suitableNodes = (missing: ProgramSurvey['missing']): NodeId[] =>
  [...missing].filter(([, programs]) => programs.length === 0).map(([node]) => node);

interface Operation extends SolveOptions {
  readonly hold: BlobPin;
}

/** Adds the environment to a plan, and downloads what is missing if the submission allows it. Throws a FailureError. */
export async function withEnvironment(
  peer: JobEnvironmentDependencies,
  plan: SubmissionPlan,
  { missing, uses, forTasks, forSplit }: ProgramSurvey,
  { download, ...operation }: Operation & { readonly download: boolean },
): Promise<SubmissionPlan> {
  const isRequested = plan.spec.environment !== undefined;
  const provide = (need: PackageNeed, nodes: readonly NodeId[]) =>
    provideBuilds(peer, need, nodes, download || isRequested, operation);
  const provided =
    forTasks &&
    (await provide(forTasks, forTasks.nodes).catch((error: unknown) => {
      // Without a build for the others, the machines that have the program can still do the work.
      const hasNoBuild = error instanceof FailureError && error.failure.code === 'bad-input';
      if (hasNoBuild && suitableNodes(missing).length > 0) return error;
      throw error;
    }));
  for (const tool of forSplit) await provide(tool, [peer.self]);
  if (forTasks === null) return plan;
  if (provided instanceof FailureError) {
    const reason = provided.failure.message;
    const names = forTasks.nodes.map((node) => nodeRef(peer.membership, node).name);
    return { ...plan, remarks: [...plan.remarks, ...names.map((name) => msg('packages.leftOut', { name, reason }))] };
  }
  if (provided === null) {
    const size = forTasks.megabytes * forTasks.platforms.length;
    return { ...plan, remarks: [...plan.remarks, msg('packages.couldDownload', { name: forTasks.title, size })] };
  }

  const { builds, readyOn, solvedAt } = provided;
  const { workspace } = plan;
  const request = plan.job.packages;
  const inexact = [...new Set(builds.flatMap((build) => inexactPackages(request?.specs ?? [], build)))];
  const leftOut = forTasks.nodes.flatMap((node) => {
    const platform = platformOfMember(peer, node);
    if (platform === null || builds.some((build) => build.platform === platform)) return [];
    const system = platformNames[platform];
    const reason =
      request?.platforms.includes(platform) === false
        ? msg('packages.notListed', { system })
        : msg('packages.noBuild', { names: forTasks.title, system });
    return msg('packages.leftOut', { name: nodeRef(peer.membership, node).name, reason });
  });

  const program = plan.spec.argv[0] ?? '';
  const script = forTasks.script && (await readFile(join(scriptsFolderOf(program), forTasks.script), 'utf8'));
  const usesPip = request !== null && request.pip.length > 0;
  const environment = {
    packages: plan.spec.environment?.packages ?? forTasks.specs,
    platforms: builds.map(({ platform }) => platform),
    bytes: Math.max(...builds.map(({ packages }) => totalBytes(packages))),
    readyOn,
    ...(!isRequested && { ownProgramsOn: suitableNodes(missing) }),
  };
  return {
    ...plan,
    spec: { ...plan.spec, environment },
    environment: { builds, checks: uses.map(formatProgramUse), script },
    // The time in the key makes pip install its packages again whenever conda's have been solved again.
    ...(workspace &&
      usesPip && {
        workspace: {
          ...workspace,
          details: { ...workspace.details, setupKey: `${workspace.details.setupKey}${solvedAt}` },
        },
      }),
    remarks: [
      ...plan.remarks,
      ...(inexact.length === 0 ? [] : [msg('packages.otherBuilds', { names: formatNameList(inexact) })]),
      ...leftOut,
      ...(script ? [msg('packages.substituted', { program, name: forTasks.title })] : []),
    ],
  };
}

/** The pieces of a file must all come from one encoder. So if some machines use the downloaded one, all of them do. */
export function withOneEncoder(plan: SubmissionPlan): SubmissionPlan {
  const { environment } = plan.spec;
  const isSplit = (plan.splits?.length ?? 0) > 0;
  if (environment?.ownProgramsOn === undefined || !isSplit) return plan;
  return { ...plan, spec: { ...plan.spec, environment: { ...environment, ownProgramsOn: [] } } };
}

/** Puts the packages for these machines into the store. Returns null if that needs a download which is not allowed. */
async function provideBuilds(
  peer: JobEnvironmentDependencies,
  need: PackageNeed,
  nodes: readonly NodeId[],
  mayDownload: boolean,
  { hold, signal, again }: Operation,
): Promise<{
  readonly builds: readonly StoredBuild[];
  readonly readyOn: readonly NodeId[];
  readonly solvedAt: number;
} | null> {
  const { packages, self } = peer;
  const { builds: solved, solvedAt } = mayDownload
    ? await solveNeed(peer, need, { again, signal })
    : { builds: await storedBuilds(peer, need, hold), solvedAt: 0 };
  if (solved === null) return null;
  const builds = solved.filter(({ platform }) => need.platforms.includes(platform));
  if (builds.length === 0) {
    const system = need.platforms.map((platform) => platformNames[platform]).join(', ');
    throw usageError(msg('packages.noBuild', { names: need.title, system }), msg('packages.loosenVersions'));
  }

  const ids = builds.map(idOfBuild);
  const online = new Set(peer.jobs.view.workers().map(({ node }) => node));
  const statuses = await peer.rpc.askAll(
    requests.environmentStatus,
    nodes.filter((node) => node !== self && online.has(node)),
    { ids },
  );
  statuses.set(self, await peer.environments.status(self, ids));
  const installerFor = (platform: Platform): readonly Pin[] =>
    nodes.some((node) => platformOfMember(peer, node) === platform && statuses.get(node)?.hasInstaller !== true)
      ? installerFiles[platform]
      : [];
  await packages.gather(need.title, new Map(builds.map((build) => [build.platform, build.packages])), { hold, signal });
  // A failed download of micromamba is not fatal: it only leaves out the machines that do not have it yet.
  for (const { platform } of builds)
    await packages
      .gather('micromamba', new Map([[platform, installerFor(platform)]]), { hold, signal })
      .catch(fallbackOnFailure(undefined));
  const stored: StoredBuild[] = [];
  for (const build of builds) {
    const installer = (await packages.stored(installerFor(build.platform), hold)) ?? [];
    stored.push({ ...build, packages: (await packages.stored(build.packages, hold)) ?? [], installer });
  }
  return { builds: stored, solvedAt, readyOn: [...statuses].flatMap(([node, { isReady }]) => (isReady ? node : [])) };
}

/** Solves packages for the platforms that their environment file allows. Throws a FailureError. */
async function solveNeed(
  peer: JobEnvironmentDependencies,
  { title, specs, platforms, request }: PackageNeed,
  options: SolveOptions,
): Promise<PackageLock> {
  const isListed = (platform: Platform): boolean => request?.platforms.includes(platform) ?? true;
  if (platforms.length > 0 && !platforms.some(isListed)) {
    const system = platforms.map((platform) => platformNames[platform]).join(', ');
    throw usageError(
      msg('packages.notListed', { system }),
      msg('packages.addPlatform', { names: platforms.join(', ') }),
    );
  }
  // Solving for all members keeps the versions the same when the next job is for other machines.
  const platformsToSolve = [...new Set([...platformsOf(peer, workerMembersOf(peer)), ...platforms])].filter(isListed);
  const { fallback, otherChannels = [] } = request ?? {};
  const solved = await toResult(() => peer.packages.solve(title, specs, platformsToSolve, { ...options, fallback }));
  if (solved.ok) return { ...solved.value, builds: solved.value.builds.filter(({ platform }) => isListed(platform)) };
  if (solved.failure.code !== 'bad-input' || otherChannels.length === 0) throw new FailureError(solved.failure);
  throw usageError(solved.failure.message, msg('packages.mayNeedChannel', { names: otherChannels.join(', ') }));
}
