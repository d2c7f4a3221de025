import { dirname } from 'node:path';
import { formatPackageNames, specOn, versionIn, type Build } from '../../../../../shared/domain/environment.ts';
import { makeFailure } from '../../../../../shared/domain/failure.ts';
import type { JobManifest } from '../../../../../shared/domain/task.ts';
import { msg } from '../../../../../shared/language/msg.ts';
import type { ProcessRequest } from '../../../../ports/process-runner.ts';
import type { AttemptWork } from '../../../common/attempt-work.ts';
import {
  filesToInstall,
  InstallError,
  type EnvironmentLease,
  type EnvironmentRequest,
} from '../../../environments/environments.ts';
import { activated } from '../../../environments/install-environment.ts';
import { asStagedFile } from '../../../environments/package-cache.ts';
import { ownPlatform } from '../../../environments/package-downloader.ts';
import type { Launcher } from '../attempt/attempt-context.ts';
import { baseEnvironment } from '../attempt/task-environment.ts';
import type { PrepareContext } from './prepare-context.ts';

export interface AttemptEnvironment {
  /** Takes a copy of the environment, which belongs to the workspace `setupIn` if that is given. Throws a FailureError. */
  enter(setupIn?: string): Promise<EnteredEnvironment>;
}

export interface EnteredEnvironment extends Disposable {
  /** Finds the environment's programs first. */
  readonly launcher: Launcher;
  readonly lease: Pick<EnvironmentLease, 'installedAt' | 'setUp'>;
}

/** The same for the tasks that may see each other's changes to installed packages. */
export const writerOf = ({ key, manifest, round = 0 }: AttemptWork): string => `${key.job}/${manifest}/${round}`;

/** Installs a job's environment ahead of its turn, if it has no set-up. Null if the job needs none here. Throws a FailureError. */
export async function prepareEnvironment(
  work: AttemptWork,
  manifest: JobManifest,
  context: PrepareContext,
  signal: AbortSignal,
): Promise<AttemptEnvironment | null> {
  const specs = specOn(work.spec, context.self).environment?.packages;
  if (specs === undefined) return null;
  const { builds = [], checks = [], script } = manifest.environment ?? {};
  const build = builds.find(({ platform }) => platform === ownPlatform);
  if (build === undefined) {
    const message = msg('packages.noBuild', {
      names: formatPackageNames(specs),
      system: `${process.platform} ${process.arch}`,
    });
    throw new InstallError(makeFailure('precondition-failed', message));
  }
  const { argv, setup } = work.spec;
  // The converters that recipes run install nothing.
  const onlyReads = setup === undefined && context.programs.installationOf(argv[0])?.download !== undefined;
  const writer = onlyReads ? undefined : writerOf(work);
  const request: EnvironmentRequest = {
    submitter: work.submitter,
    build,
    specs,
    checks,
    env: baseEnvironment,
    ...context.installer,
    writer,
    fetch: async (needsInstaller, hold, installing) => {
      const files = filesToInstall(build, needsInstaller).map(asStagedFile);
      hold.keep(files.map(({ hash }) => hash));
      context.progressed('fetching');
      await context.fetcher.files(files, installing);
      return build;
    },
  };
  context.setActivity('installing');
  if (setup === undefined) await context.environments.preinstall(request, signal);
  context.setActivity('fetching');
  return {
    enter: async (setupIn) => {
      context.setActivity('installing');
      const lease = await context.environments.use({ ...request, setupIn }, signal);
      context.setActivity('starting');
      return {
        [Symbol.dispose]: lease[Symbol.dispose],
        lease,
        launcher: launcherIn(lease, { work, build, script }, context.launcher),
      };
    },
  };
}

function launcherIn(
  environment: EnvironmentLease,
  { work, build, script }: { readonly work: AttemptWork; readonly build: Build; readonly script: string | undefined },
  installed: Launcher,
): Launcher {
  const { prefix, variables } = environment;
  const inside = (request: ProcessRequest): ProcessRequest => ({
    ...request,
    argv:
      script !== undefined && request.argv[0] === work.spec.argv[0]
        ? ['python', '-c', script, ...request.argv.slice(1)]
        : request.argv,
    env: activated(request.env, prefix, variables),
    folders: [...(request.folders ?? [request.cwd]), dirname(prefix)],
  });
  return {
    ...installed,
    runner: { start: (request) => installed.runner.start(inside(request)) },
    hasProgram: async (program, path) =>
      (script !== undefined && program === work.spec.argv[0]) ||
      installed.hasProgram(program, activated({ PATH: path ?? '' }, prefix, variables)['PATH']),
    versionOf: async (program) => versionIn(build, program) ?? installed.versionOf(program),
    // The inventory knows only the machine's own programs.
    storedOutput: () => Promise.resolve(null),
  };
}
