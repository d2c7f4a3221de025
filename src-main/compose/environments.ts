import { join } from 'node:path';
import { mayProbeVersion, restrictsCommands } from '../../shared/domain/accept-limits.ts';
import type { NodeId } from '../../shared/domain/ids.ts';
import { runTool } from '../adapters/process/local-tool.ts';
import { glibcVersion } from '../adapters/system/glibc-version.ts';
import { systemClock as clock } from '../adapters/system/system-clock.ts';
import type { EnvironmentParts } from '../services/environments/environment-parts.ts';
import { Environments } from '../services/environments/environments.ts';
import { PackageCache } from '../services/environments/package-cache.ts';
import { PackageDownloader } from '../services/environments/package-downloader.ts';
import { PackageExchange } from '../services/environments/package-exchange.ts';
import type { BlobExchange } from '../services/files/transfer/blob-exchange.ts';
import { policyRejectionReason } from '../services/jobs/run/admit/admission.ts';
import { ProgramQueries } from '../services/programs/program-queries.ts';
import { effectivePolicy } from '../services/swarm/owner-policy.ts';
import type { MachineContext } from './machine.ts';
import type { StackWithJobs } from './job-logs.ts';

export function createEnvironmentParts(
  { options, store, logger, disk, policy, sandboxPolicy, workspaces, changes, programs, inventory }: MachineContext,
  { self, rpc, membership, home: { root: home }, connected }: StackWithJobs,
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
    programPath: inventory.programPath,
    runTool,
    glibc: glibcVersion,
    hasSpaceFor: (bytes: number) => disk.canAccept(bytes),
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
  const runsAnyCommand = (id: NodeId): boolean => accepts(id) && !restrictsCommands(policy.current.limits);
  return {
    rpc,
    programs,
    programQueries: new ProgramQueries({
      self,
      rpc,
      programs,
      accepts,
      inventory,
      connected,
      isSandboxed: (id) => sandboxPolicy.appliesTo(id),
      isBlocked: (program, id) => sandboxPolicy.blocks(id, program),
      mayStart: (program, id) =>
        effectivePolicy(policy.current, clock.wall()).slots > 0 &&
        mayProbeVersion(policy.current.limits, id, program) &&
        sandboxPolicy.mayProbeVersion(id, program),
    }),
    environments: new Environments({ ...common, downloader, workspaces }),
    packages: new PackageExchange({
      ...common,
      home,
      downloader,
      exchange,
      logger,
      connected,
      downloadsFor: (id) => runsAnyCommand(id) && sandboxPolicy.allowsNetwork(id),
      trusts: (id) => runsAnyCommand(id) && !sandboxPolicy.appliesTo(id),
      changed: () => changes.changed(),
    }),
  };
}
