import { join } from 'node:path';
import { restrictsCommands } from '../../shared/domain/accept-limits.ts';
import type { NodeId } from '../../shared/domain/ids.ts';
import { runTool } from '../adapters/process/local-tool.ts';
import { glibcVersion } from '../adapters/system/glibc-version.ts';
import { systemClock as clock } from '../adapters/system/system-clock.ts';
import type { EnvironmentParts } from '../services/environments/environment-parts.ts';
import { Environments } from '../services/environments/environments.ts';
import { PackageCache } from '../services/environments/package-cache.ts';
import { PackageDownloader } from '../services/environments/package-downloader.ts';
import { PackageExchange } from '../services/environments/package-exchange.ts';
import { ProgramChecker } from '../services/environments/program-checker.ts';
import type { BlobExchange } from '../services/files/transfer/blob-exchange.ts';
import { policyRejectionReason } from '../services/jobs/run/admit/admission.ts';
import type { MachineContext } from './consensus.ts';
import type { StackWithJobs } from './job-logs.ts';
import { createExecutableLookup } from './programs.ts';

export function createEnvironmentParts(
  { options, store, logger, disk, policy, confinement, workspaces, changes, programs }: MachineContext,
  { self, rpc, network, membership }: StackWithJobs,
  home: string,
  exchange: BlobExchange,
): EnvironmentParts {
  const cache = new PackageCache(home, store, logger);
  const common = {
    self,
    store,
    cache,
    rpc,
    clock,
    programs,
    programPath: createExecutableLookup({ programs, confinement }).programPath,
    runTool,
    takes: (bytes: number) => disk.canAccept(bytes),
  };
  const downloader = new PackageDownloader({
    ...common,
    folder: join(home, '.skein-downloads'),
    bundledFolder: options.micromambaFolder,
  });
  // A pause does not change whom the owner trusts.
  const accepts = (id: NodeId): boolean =>
    policyRejectionReason(
      { accepts: policy.current.accepts, slots: 1 },
      { id, role: membership.member(id)?.role ?? null },
      self,
    ) === null;
  return {
    rpc,
    programs,
    checker: new ProgramChecker({ ...common, accepts }),
    environments: new Environments({ ...common, downloader, workspaces, glibc: glibcVersion }),
    packages: new PackageExchange({
      ...{ ...common, home, downloader, exchange, logger },
      connected: () => network.transport.connected(),
      trusts: (id) => accepts(id) && !restrictsCommands(policy.current.limits) && !confinement.isOn,
      changed: () => changes.changed(),
    }),
  };
}
