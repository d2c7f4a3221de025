import { asList } from '../../../shared/domain/as-list.ts';
import { toResult, failureError } from '../../../shared/domain/failure.ts';
import type { NodeId } from '../../../shared/domain/ids.ts';
import { msg } from '../../../shared/language/msg.ts';
import type { RunTool } from '../../ports/local-tool.ts';
import type { ProcessRunner } from '../../ports/process-runner.ts';
import type { ProgramRegistry } from '../programs/program-registry.ts';
import type { Environments } from './environments.ts';
import { activated } from './install-environment.ts';
import { installerFiles } from './micromamba-release.ts';
import { ownPlatform } from './package-downloader.ts';
import type { PackageExchange } from './package-exchange.ts';

export interface OwnToolsOptions {
  readonly programs: ProgramRegistry;
  readonly self: NodeId;
  readonly runTool: RunTool;
  readonly packages: PackageExchange;
  readonly environments: Environments;
  readonly runner: Pick<ProcessRunner, 'start'>;
  /** The variables that every task gets. */
  readonly env: Readonly<Record<string, string>>;
}

/** Runs the tools that cut and join files. One that is not installed is taken from packages that were downloaded earlier. */
export const withDownloadedTools =
  ({ self, programs, runTool, packages, environments, runner, env }: OwnToolsOptions): RunTool =>
  async (command, options) => {
    const result = await runTool(command, options);
    if (result.ok || result.failure.code !== 'not-found' || ownPlatform === null) return result;
    const [program = ''] = asList(command);
    const specs = programs.packagesFor(program);
    const build = packages.lockedBuilds(specs, [ownPlatform])?.find(({ platform }) => platform === ownPlatform);
    if (build === undefined) return result;
    const used = await toResult(async () => {
      using environment = await environments.use(
        {
          submitter: self,
          build,
          specs,
          checks: [],
          env,
          isConfined: false,
          runnerIn: () => runner,
          fetch: async (needsInstaller, hold) => {
            const stored = await packages.stored(build.packages, hold);
            const installer = needsInstaller ? await packages.stored(installerFiles[build.platform], hold) : [];
            if (stored !== null && installer !== null) return { ...build, packages: stored, installer };
            throw failureError('not-found', msg('run.programMissing', { program }));
          },
        },
        options.signal ?? new AbortController().signal,
      );
      const variables = activated(
        { PATH: env['PATH'] ?? '', ...options.env },
        environment.prefix,
        environment.variables,
      );
      return await runTool(command, { ...options, env: variables });
    });
    return used.ok ? used.value : used;
  };
