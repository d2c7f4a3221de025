import { asList } from '../../../shared/domain/as-list.ts';
import type { Build } from '../../../shared/domain/environment.ts';
import { toResult, failureError } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { BlobPin } from '../../ports/content-store.ts';
import type { RunTool } from '../../ports/local-tool.ts';
import type { ProcessRunner } from '../../ports/process-runner.ts';
import type { ProgramRegistry } from '../programs/program-registry.ts';
import type { EnvironmentLease, Environments } from './environments.ts';
import { activated } from './install-environment.ts';
import { installerFiles } from './micromamba-release.ts';
import { ownPlatform } from './package-downloader.ts';
import type { PackageExchange } from './package-exchange.ts';

export interface OwnEnvironmentOptions {
  readonly self: NodeId;
  readonly packages: PackageExchange;
  readonly environments: Environments;
  readonly runner: Pick<ProcessRunner, 'start'>;
  /** The variables that every task gets. */
  readonly env: Readonly<Record<string, string>>;
}

export interface OwnToolsOptions extends OwnEnvironmentOptions {
  readonly programs: ProgramRegistry;
  readonly runTool: RunTool;
}

/** Installs packages for Skein's own use. Without `gather`, they must be on this machine. Throws a FailureError. */
export const useOwnEnvironment = (
  { self, packages, environments, runner, env }: OwnEnvironmentOptions,
  { program, specs, build }: { readonly program: string; readonly specs: readonly string[]; readonly build: Build },
  signal: AbortSignal,
  gather?: (needsInstaller: boolean, hold: BlobPin) => Promise<void>,
): Promise<EnvironmentLease> =>
  environments.use(
    {
      submitter: self,
      build,
      specs,
      checks: [],
      env,
      isConfined: false,
      runnerIn: () => runner,
      fetch: async (needsInstaller, hold) => {
        await gather?.(needsInstaller, hold);
        const stored = await packages.stored(build.packages, hold);
        const installer = needsInstaller ? await packages.stored(installerFiles[build.platform], hold) : [];
        if (stored !== null && installer !== null) return { ...build, packages: stored, installer };
        throw failureError('not-found', msg('run.programMissing', { program }));
      },
    },
    signal,
  );

/** Runs the tools that cut and join files. One that is not installed is taken from packages that were downloaded earlier. */
export const withDownloadedTools =
  (own: OwnToolsOptions): RunTool =>
  async (command, options) => {
    const { programs, runTool, packages, env } = own;
    const result = await runTool(command, options);
    if (result.ok || result.failure.code !== 'not-found' || ownPlatform === null) return result;
    const [program = ''] = asList(command);
    const specs = programs.packagesFor(program);
    const build = packages.lockedBuilds(specs, [ownPlatform])?.find(({ platform }) => platform === ownPlatform);
    if (build === undefined) return result;
    const used = await toResult(async () => {
      const signal = options.signal ?? new AbortController().signal;
      using environment = await useOwnEnvironment(own, { program, specs, build }, signal);
      const variables = activated(
        { PATH: env['PATH'] ?? '', ...options.env },
        environment.prefix,
        environment.variables,
      );
      return await runTool(command, { ...options, env: variables });
    });
    return used.ok ? used.value : used;
  };
