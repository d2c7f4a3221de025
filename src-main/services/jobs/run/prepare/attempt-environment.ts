/** Installs the packages that a job asks for, and provides a launcher that starts processes in that environment. */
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
  /**
   * Leases a copy of the environment. For a job with a set-up, `setupIn` is the directory of the workspace that the
   * copy belongs to. Throws a FailureError.
   */
  enter(setupIn?: string): Promise<EnteredEnvironment>;
}

export interface EnteredEnvironment extends Disposable {
  /** Prefers the environment's executables to those installed on the machine. */
  readonly launcher: Launcher;
  readonly lease: Pick<EnvironmentLease, 'installedAt' | 'setUp'>;
}

/**
 * Identifies one round of one job. Only tasks with the same writer may see each other's changes to installed packages.
 */
export const writerOf = ({ key, manifest, round = 0 }: AttemptWork): string => `${key.job}/${manifest}/${round}`;

/**
 * Returns the job's environment, or null if it needs none on this machine. Unless the job has a set-up, the packages
 * are installed now, before the task has a slot. Throws a FailureError.
 */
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
  // The converters that Skein downloads for recipes never change their environment, so all jobs can share one copy.
  const isReadOnly = setup === undefined && context.programs.installationOf(argv[0])?.download !== undefined;
  const writer = isReadOnly ? undefined : writerOf(work);
  const request: EnvironmentRequest = {
    submitter: work.submitter,
    build,
    specs,
    checks,
    env: baseEnvironment,
    ...context.installer,
    writer,
    fetch: async (needsInstaller, hold, installSignal) => {
      const files = filesToInstall(build, needsInstaller).map(asStagedFile);
      hold.keep(files.map(({ hash }) => hash));
      context.progressed('fetching');
      await context.fetcher.files(files, installSignal);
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

/**
 * Wraps the machine's launcher so that it activates the environment. If `script` is set, Python runs it in place of the
 * job's executable.
 */
function launcherIn(
  environment: EnvironmentLease,
  { work, build, script }: { readonly work: AttemptWork; readonly build: Build; readonly script: string | undefined },
  machineLauncher: Launcher,
): Launcher {
  const { prefix, variables } = environment;
  const activate = (request: ProcessRequest): ProcessRequest => ({
    ...request,
    argv:
      script !== undefined && request.argv[0] === work.spec.argv[0]
        ? ['python', '-c', script, ...request.argv.slice(1)]
        : request.argv,
    env: activated(request.env, prefix, variables),
    folders: [...(request.folders ?? [request.cwd]), dirname(prefix)],
  });
  return {
    ...machineLauncher,
    runner: { start: (request) => machineLauncher.runner.start(activate(request)) },
    hasProgram: async (program, path) =>
      (script !== undefined && program === work.spec.argv[0]) ||
      machineLauncher.hasProgram(program, activated({ PATH: path ?? '' }, prefix, variables)['PATH']),
    versionOf: async (program) => versionIn(build, program) ?? machineLauncher.versionOf(program),
    // The inventory knows only the machine's own programs.
    storedOutput: () => Promise.resolve(null),
  };
}
